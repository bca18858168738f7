/**
 * Measures the garbage that a table causes: its tombstones, and the older entries
 * that its keys replace or delete. Each key is looked up, because an estimate from
 * average sizes would miss a few very large values among many small ones.
 */

import { present } from "../../core/mod.ts";
import { END, FOUND, HEAT_SCAN, NEED, TOMBSTONE } from "./codes.ts";
import { resume, versionsOf, type WalkParts } from "./table_walk.ts";
import type { MeasureJob } from "./table_worker.ts";

/** Keys between two turns of other work. */
const TURN_KEYS = 1024;

/** Returns the uncompressed bytes of the garbage. Rejects as `TableWorker` does. */
export async function measureGarbage(
  parts: WalkParts,
  job: MeasureJob,
): Promise<number> {
  const { core, core: { x } } = parts;
  const newer = versionsOf(parts, [[job.table]]);
  const older = versionsOf(parts, job.older);
  const merge = x.mergeNew(newer.current.ptr);
  let lookup = 0;
  let bytes = 0;
  try {
    present(merge);
    if (!x.mergeAddAll(merge, HEAT_SCAN) || !x.mergeSeek(merge, 0, 0, 0, 0)) {
      present(0);
    }
    const next = (): number => x.mergeNext(merge);
    const find = (): number => x.lookupRun(lookup);
    for (let keys = 1;; keys++) {
      let code = next();
      if (code === NEED) code = await resume(parts, next);
      if (code === END) return bytes;
      if (code !== FOUND && code !== TOMBSTONE) parts.fail(code);
      const key = core.bytes(x.mergeKey(merge), x.mergeKeyLength(merge));
      if (code === TOMBSTONE) bytes += key.length;
      lookup = present(
        x.lookupNew(older.current.ptr, core.put(key), key.length),
      );
      code = find();
      if (code === NEED) code = await resume(parts, find);
      if (code === FOUND) bytes += key.length + x.lookupValueLength(lookup);
      else if (code !== END && code !== TOMBSTONE) parts.fail(code);
      x.lookupFree(lookup);
      lookup = 0;
      if (keys % TURN_KEYS === 0) await parts.turn();
    }
  } finally {
    if (lookup !== 0) x.lookupFree(lookup);
    if (merge !== 0) x.mergeFree(merge);
    newer.release(newer.current);
    older.release(older.current);
  }
}
