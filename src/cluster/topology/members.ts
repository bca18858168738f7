/** Changes of a cluster's document that concern its nodes: who comes, goes, and moves. */

import {
  type ClusterDocument,
  generationsOf,
  newShard,
  type Shard,
  shardOf,
} from "./document.ts";
import { withOwners, withShard } from "./edits.ts";
import type { NodeState } from "./node_state.ts";

/** CLUSTER FORGET: the cluster goes on without a node. An error text if that may not be. */
export function forget(
  document: ClusterDocument,
  node: string,
  { node: me, isMaster, hasLeft }: NodeState,
): ClusterDocument | string {
  const shard = shardOf(document, node);
  if (shard === undefined) {
    // Tools send this to every node, and the first has done it for all.
    return hasLeft(node) ? document : `ERR Unknown node ${node}`;
  }
  if (node === me) return "ERR I tried hard but I can't forget myself...";
  if (shard.nodes.includes(me) && isMaster(node)) {
    return "ERR Can't forget my master!";
  }
  return withoutNode(document, node);
}

/** The document without a node. The slots of a shard that has no other node are unassigned. */
export function withoutNode(
  document: ClusterDocument,
  node: string,
): ClusterDocument {
  const shards = new Map<string, Shard>();
  for (const shard of document.shards.values()) {
    const nodes = shard.nodes.filter((each) => each !== node);
    if (nodes.length === 0) continue;
    shards.set(shard.id, {
      ...shard,
      nodes,
      migrating: without(shard.migrating, node),
      importing: without(shard.importing, node),
      // As in Redis, whoever takes the last replica away does not want it replaced.
      wantsReplicas: shard.wantsReplicas &&
        !(nodes.length === 1 && shard.nodes.length > 1),
    });
  }
  return withOwners(
    { ...document, shards },
    (_slot, owner) => owner && shards.has(owner) ? owner : undefined,
  );
}

function without(
  open: ReadonlyMap<number, string>,
  node: string,
): ReadonlyMap<number, string> {
  return new Map([...open].filter(([, each]) => each !== node));
}

/** CLUSTER REPLICATE: a node moves into the shard of a master. An error text if it may not. */
export function replicate(
  document: ClusterDocument,
  master: string,
  { node: me, isMaster, hasKeys }: NodeState,
): ClusterDocument | string {
  const target = shardOf(document, master);
  if (target === undefined) return `ERR Unknown node ${master}`;
  if (master === me) return "ERR Can't replicate myself";
  if (!isMaster(master)) {
    return "ERR I can only replicate a master, not a replica.";
  }
  const { id } = shardOf(document, me)!;
  if (isMaster(me) && (document.owners.includes(id) || hasKeys())) {
    return "ERR To set a master the node must be empty and without assigned slots.";
  }
  if (target.id === id) return document;
  const left = withoutNode(document, me);
  const shard = left.shards.get(target.id)!;
  return withShard(left, { ...shard, nodes: [...shard.nodes, me] });
}

/** CLUSTER REPLICATE NO ONE: a replica leaves its shard for a new one without slots. */
export function replicateNobody(
  document: ClusterDocument,
  { node: me, isMaster, newId }: NodeState,
): ClusterDocument {
  if (isMaster(me)) return document;
  return withShard(withoutNode(document, me), newShard(newId(), me));
}

/**
 * CLUSTER MEET: two clusters become one. An error text if both serve a slot: Redis
 * would let the higher config epoch win, and delete the keys of the other side.
 */
export function joined(
  first: ClusterDocument,
  second: ClusterDocument,
): ClusterDocument | string {
  const slot = first.owners.findIndex((owner, slot) =>
    owner !== undefined && second.owners[slot] !== undefined
  );
  if (slot >= 0) {
    return `ERR Slot ${slot} is assigned in both clusters: remove it from one of them first`;
  }
  const [ofFirst, ofSecond] = [generationsOf(first), generationsOf(second)];
  // An owner has to outrank whatever the journals of the other cluster say of its slot.
  const generations = ofFirst.map((generation, slot) =>
    Math.max(
      generation + Number(second.owners[slot] !== undefined),
      ofSecond[slot] + Number(first.owners[slot] !== undefined),
    )
  );
  return {
    generations,
    changes: Math.max(first.changes, second.changes),
    epoch: Math.max(first.epoch, second.epoch),
    shards: new Map([...first.shards, ...second.shards]),
    owners: first.owners.map((owner, slot) => owner ?? second.owners[slot]),
  };
}
