/** The translation of a command that has none of its own: the new values of its keys. */

import { FORM_REDIS_7_0 } from "../../core/mod.ts";
import type { Effects } from "../../effects/mod.ts";
import { typeOfEntry } from "../../types/derived.ts";
import type { Call } from "../../framework/call.ts";
import { databaseOf, restoreOf } from "../../framework/effects_by_slot.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys } from "../../framework/key_positions.ts";

/** Tells what the keys hold that the command may have changed. */
export function tellValues(call: Call, effects: Effects): void {
  const { core, entry: { spec } } = call;
  for (const { index, flags } of getKeys(spec, new FrameArguments(core, 0))) {
    if (!flags.includes("RO")) tellValue(call, effects, index);
  }
}

/** The value as Redis 7.0 reads it, followed by what that form has no place for. */
function tellValue(call: Call, effects: Effects, index: number): void {
  const { keyspace, x } = call;
  const db = databaseOf(call, index);
  const key = call.effectArg(index);
  const entry = keyspace.lookupWrite(db, x.argPtr(index), x.argLength(index));
  if (entry === 0) return effects.emit(db, ["DEL", key]);
  effects.emit(db, restoreOf(call, key, entry, FORM_REDIS_7_0));
  x.dumpDone();
  typeOfEntry(x, entry).emitNewerState?.(call, db, key, entry);
}
