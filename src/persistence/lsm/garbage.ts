/**
 * Measures the garbage that a table causes: its tombstones, and the older entries
 * that its keys replace or delete. Each key is looked up, because an estimate from
 * average sizes would miss a few very large values among many small ones.
 */

import { KeyWalk, lookUp, versionOf, type WalkParts } from "./table_walk.ts";
import type { MeasureJob } from "./table_worker.ts";

/** Keys between two turns of other work. */
const TURN_KEYS = 1024;

/** Returns the uncompressed bytes of the garbage. Rejects as `TableWorker` does. */
export async function measureGarbage(
  parts: WalkParts,
  job: MeasureJob,
): Promise<number> {
  using newer = versionOf(parts, [[job.table]]);
  using older = versionOf(parts, job.older);
  using walk = new KeyWalk(parts, newer.ptr);
  walk.seek(new Uint8Array());
  let bytes = 0;
  for (let keys = 1;; keys++) {
    const key = await walk.next();
    if (key === undefined) return bytes;
    if (walk.isDeleted) bytes += key.length;
    const hidden = await lookUp(parts, older.ptr, key, ({ length }) => length);
    if (hidden !== undefined) bytes += key.length + hidden;
    if (keys % TURN_KEYS === 0) await parts.turn();
  }
}
