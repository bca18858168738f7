/**
 * Nodes that move into another shard without being asked to, as Redis's do with
 * `cluster-allow-replica-migration`: after the slots of their own, or to a master that
 * has lost its replicas. All nodes draw the same conclusions, so that one moves at a time.
 */

import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import type { ClusterView, ShardView } from "./view.ts";

/** The shard that has taken the last slots of a node's own since an earlier view. */
export function successorOf(
  view: ClusterView,
  before: ClusterView,
): ShardView | undefined {
  const { myShard } = view;
  const hasLostAll = myShard.id === before.myShard.id &&
    myShard.slotCount === 0 && before.myShard.slotCount > 0;
  if (!hasLostAll) return undefined;
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    const owner = view.ownerOf(slot);
    if (owner !== undefined && before.ownerOf(slot) === before.myShard) {
      return owner;
    }
  }
  return undefined;
}

/** Shards whose masters serve slots, ought to have replicas, and have none that runs. */
export function orphansOf({ document, shards }: ClusterView): ShardView[] {
  return shards.filter((shard) => {
    const { nodes, wantsReplicas } = document.shards.get(shard.id)!;
    return shard.slotCount > 0 && shard.master.health !== "failed" &&
      (nodes.length > 1 || wantsReplicas) && runningReplicas(shard) === 0;
  });
}

/**
 * The replica that goes to an orphan: of the shards with most of them, the one with the
 * smallest id. Undefined if none can be spared.
 *
 * @param barrier so many replicas stay with each master (`cluster-migration-barrier`)
 */
export function spareReplica(
  { shards }: ClusterView,
  barrier: number,
): string | undefined {
  const most = Math.max(...shards.map(runningReplicas));
  if (most < 2 || most <= barrier) return undefined;
  return shards.filter((shard) => runningReplicas(shard) === most)
    .flatMap(({ replicas }) => replicas)
    .filter(({ health }) => health !== "failed")
    .map(({ id }) => id)
    .sort()[0];
}

function runningReplicas({ replicas }: ShardView): number {
  return replicas.filter(({ health }) => health !== "failed").length;
}
