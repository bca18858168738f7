/** Which of the indexed series a client may be shown. */

import { READ } from "../../../acl/mod.ts";
import { STEP_ITEMS, type Work } from "../../../base/work.ts";
import { TYPE_TIME_SERIES } from "../../../core/mod.ts";
import type { Call } from "../../../framework/call.ts";
import { putText } from "../settings.ts";
import type { IndexedSeries } from "./finder.ts";

/** Leaves out the series that have expired, although the index still has them. */
export function* unexpired(
  call: Call,
  all: readonly IndexedSeries[],
): Work<IndexedSeries[]> {
  const found: IndexedSeries[] = [];
  for (const series of all) {
    const { key, mayExpire } = series;
    // A lookup may read from disk.
    if (mayExpire || found.length % STEP_ITEMS === STEP_ITEMS - 1) yield;
    if (!mayExpire || findSeries(call, key, "peek") !== 0) found.push(series);
  }
  return found;
}

/** The entry of a series, or 0 if it is gone. It holds until the next lookup. */
export function findSeries(
  call: Call,
  key: string,
  how: "peek" | "lookupRead",
): number {
  const { db, keyspace, x } = call;
  x.coldDropSurplus();
  const entry = keyspace[how](db, putText(call, key), key.length);
  return entry !== 0 && x.entryType(entry) === TYPE_TIME_SERIES ? entry : 0;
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
