/** Participants run statements with all permissions, so the coordinator checks the keys that those do not name. */

import type { User } from "../../../acl/mod.ts";
import { upperCase } from "../../../base/byte_string.ts";
import type { Client } from "../../../framework/client.ts";
import type { CommandEntry } from "../../../framework/entries.ts";
import type { Server } from "../../../server/server.ts";
import { sortLookupsOf } from "../statements/gather.ts";
import { FORBIDDEN_KEY } from "../../../commands/generic/scan.ts";
import type { Statement } from "../statement.ts";
import {
  bulkOf,
  elementEnd,
  elementsOf,
  errorReply,
  isError,
} from "../statements/resp.ts";

const LISTING = ["keys", "scan", "randomkey", "bless|scan"];

/** A statement's reply without the keys that a user may not see. */
export function visibleReply(
  user: User,
  { db, name }: Statement,
  reply: string,
): string {
  const isVisible = LISTING.includes(name) ? user.visibleKeys(db) : undefined;
  if (isVisible === undefined || isError(reply)) return reply;
  if (name === "bless|scan") return errorReply(FORBIDDEN_KEY);
  if (name === "randomkey") {
    const key = bulkOf(reply);
    const isHidden = key !== undefined && !isVisible(key);
    return isHidden ? errorReply(FORBIDDEN_KEY) : reply;
  }
  const filtered = (array: string): string => {
    const kept = elementsOf(array).filter((one) => isVisible(bulkOf(one)!));
    return `*${kept.length}\r\n${kept.join("")}`;
  };
  if (name === "keys") return filtered(reply);
  const cursorEnd = elementEnd(reply, reply.indexOf("\n") + 1);
  return reply.slice(0, cursorEnd) + filtered(reply.slice(cursorEnd));
}

/** Why a SORT in the current frame may not follow its patterns. */
export function sortRefusal(
  { access }: Server,
  client: Client,
  entry: CommandEntry,
  args: readonly string[],
): string | undefined {
  const [[option] = []] = sortLookupsOf(entry.traits, args);
  if (!option || access.mayReadAllKeys(client, entry)) return undefined;
  const name = upperCase(option);
  return `ERR ${name} option of SORT denied due to insufficient ACL permissions.`;
}
