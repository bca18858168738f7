/** A view of the cluster as forwarding needs it: which node runs the commands of which slot. */

import {
  ClusterMap,
  type MappedShard,
  NOBODY,
} from "../forwarding/cluster_map.ts";
import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import type { ClusterView } from "../topology/view.ts";

/** Returns the leader of each slot, and the health of the nodes. */
export function forwardingMap(view: ClusterView): ClusterMap {
  const shards = view.shards.map(({ id, master, replicas }): MappedShard => ({
    id,
    leader: master.id,
    nodes: [master, ...replicas].map((node) => node.id),
  }));
  const owners = view.fillBySlot(
    new Int16Array(SLOT_COUNT),
    (owner) => owner === undefined ? NOBODY : view.shards.indexOf(owner),
  );
  const gone = [...view.nodes.values()]
    .filter(({ health }) => health === "failed").map(({ id }) => id);
  const targets = view.shards.flatMap(({ migrating }) => [...migrating])
    .map(([slot, node]) =>
      [
        slot,
        view.shards.findIndex((one) => one === view.shardsByNode.get(node)),
      ] as const
    );
  return new ClusterMap({
    targets: new Map(targets),
    self: view.me,
    shards,
    owners,
    gone: new Set(gone),
    inSync: new Set(view.shards.flatMap(({ inSync }) => inSync)),
  });
}
