/** The number of copies that a write needs (R14a, R39). */

import type { ShardSettings } from "./events.ts";
import type { ShardState } from "./record.ts";

/** From so many nodes on, a shard can keep two copies and still survive a failure. */
const NODES_MIN = 3;

/** min-in-sync as it is configured, or else as it follows from the shard's nodes and record. */
export function minInSyncOf(
  { minInSync, others, isLeaving }: ShardSettings,
  record: ShardState | undefined,
): number {
  if (minInSync !== "auto") return minInSync;
  const nodeCount = others.length + (isLeaving ? 0 : 1);
  if (record === undefined || nodeCount < NODES_MIN) return 1;
  // Any other single copy is that of a new shard, or has an operator's consent.
  return record.inSync.length > 1 || record.awaitsCopy ? 2 : 1;
}
