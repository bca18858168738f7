/** Which of the indexed series a client may be shown. */

import { READ } from "../../../acl/mod.ts";
import type { Call } from "../../../framework/call.ts";
import { putText } from "../settings.ts";
import type { IndexedSeries } from "./finder.ts";

/** Whether a series has expired, although the index still has it. */
export function hasExpired(
  call: Call,
  { key, mayExpire }: IndexedSeries,
): boolean {
  return mayExpire &&
    call.keyspace.peek(call.db, putText(call, key), key.length) === 0;
}

/** Tests whether the client may read a key with the command `name`; undefined if it may read all. */
export function readableKeys(
  { client, services: { access, table } }: Call,
  name: string,
): ((key: string) => boolean) | undefined {
  if (client.user.runsEverything) return undefined;
  const entry = table.entries.find(({ fullName }) => fullName === name)!;
  return access.usableKeys(client, entry, READ);
}
