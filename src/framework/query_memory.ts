/** The bound on `Keyspace.queries`: the memory in which queries hold rows, groups and samples. */

import type { Services } from "./services.ts";

/** Queries may hold so much when `maxmemory` is full. */
const QUERY_BYTES_MIN = 32 * 2 ** 20;
/** The JavaScript heap, garbage included, for a byte that a query holds. */
const HEAP_PER_BYTE = 3;

/** The most that all queries may hold now. They use free memory, and never evict a key for it. */
export function queryBytesMax({ config, core, keyspace }: Services): number {
  if (keyspace.engine !== undefined) return keyspace.queries.bytesMax;
  const freeBytes = keyspace.capacity.checkedLimit(config.values.maxmemory) -
    core.x.memoryUsed() - keyspace.outsideBytes;
  return QUERY_BYTES_MIN + Math.floor(Math.max(0, freeBytes) / HEAP_PER_BYTE);
}
