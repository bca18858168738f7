/**
 * How the indexes count towards `maxmemory` with the memory engine. Removed documents and the
 * copies that merges make do not count, so that no key is evicted and no write refused for them.
 */

import type { Keyspace } from "../../keyspace/mod.ts";
import type { Pool } from "../engine/mod.ts";

/** Garbage is collected when it takes the free memory and this share of the limit besides. */
const GARBAGE_SHARE = 1 / 32;
/** Garbage above this share of the limit counts, so memory is bounded even if merges cannot run. */
const UNCOUNTED_GARBAGE_SHARE_MAX = 1 / 8;

/** Tells the key space what the pool uses, and the pool how much garbage it may keep. O(1). */
export function accountMemory(
  pool: Pool,
  keyspace: Keyspace,
  maxmemory: number,
): void {
  const { capacity, core } = keyspace;
  const { usedBytes } = pool;
  // The LSM engine has a budget for the indexes, and their garbage is on disk.
  const limit = keyspace.engine === undefined
    ? capacity.checkedLimit(maxmemory)
    : Infinity;
  const garbageBytes = Math.min(
    pool.garbageBytes,
    limit * UNCOUNTED_GARBAGE_SHARE_MAX,
  );
  // The limit of the machine's memory holds for garbage, too.
  const uncountedBytes = limit === Infinity ? 0 : Math.floor(
    Math.min(garbageBytes + pool.mergingBytes, capacity.systemBytesMax - limit),
  );
  capacity.uncountedIndexBytes = uncountedBytes;
  keyspace.indexBytes = usedBytes - uncountedBytes;
  const freeBytes = limit - core.x.memoryUsed() - keyspace.outsideBytes;
  // An index that exceeds the limit, as on a replica, would otherwise be rewritten without pause.
  pool.garbageBytesMax = Math.max(0, freeBytes) +
    Math.max(limit, usedBytes) * GARBAGE_SHARE;
}
