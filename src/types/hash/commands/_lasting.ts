/** Sets of which no member has ever had an expiry: they have no place for one. */

import type { Call } from "../../../framework/call.ts";
import { type FieldList, indexesOf } from "./_field_list.ts";
import { isSet } from "../../set/tag.ts";

/** Whether the entry is such a set. */
export function isLasting({ x }: Call, entry: number): boolean {
  return isSet(x, entry) && x.setHasHadExpiry(entry) === 0;
}

/** Replies for each member that it does not expire, or is not there. */
export function replyLasting(
  call: Call,
  entry: number,
  members: FieldList,
): void {
  call.reply.array(members.count);
  for (const index of indexesOf(members)) {
    const ptr = call.argPtr(index);
    const has = call.x.setHas(entry, ptr, call.argLength(index));
    call.reply.integer(has ? -1 : -2);
  }
}
