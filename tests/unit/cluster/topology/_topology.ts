/** Clusters for tests of their topology. */

import {
  change,
  type DocumentRequest,
} from "../../../../src/cluster/topology/changes.ts";
import type { NodeState } from "../../../../src/cluster/topology/node_state.ts";
import {
  type ClusterDocument,
  foundCluster,
} from "../../../../src/cluster/topology/document.ts";
import { joined } from "../../../../src/cluster/topology/members.ts";
import { UNKNOWN_FACTS } from "../../../../src/cluster/topology/node_facts.ts";
import {
  ClusterView,
  type ViewSources,
} from "../../../../src/cluster/topology/view.ts";

/** Ids that can be told apart. */
export const nodeId = (index: number) => String(index).repeat(40).slice(0, 40);
export const shardId = (index: number) => `a${nodeId(index)}`.slice(0, 40);

/** A node that is asked: it leads its shard, and has no keys. */
export function nodeState(
  index: number,
  facts: Partial<NodeState> = {},
): NodeState {
  return {
    node: nodeId(index),
    isMaster: () => true,
    keysIn: () => 0,
    otherDatabaseOf: () => undefined,
    hasKeys: () => false,
    isMoving: () => false,
    hasLeftOvers: () => false,
    hasLeft: () => false,
    ...facts,
  };
}

/** Does what a node is asked for; fails if it refuses. */
export function changed(
  document: ClusterDocument,
  index: number,
  request: DocumentRequest,
  facts: Partial<NodeState> = {},
): ClusterDocument {
  const result = change(document, request, nodeState(index, facts));
  if (typeof result === "string") throw new Error(result);
  return result.document;
}

/** Why a node refuses what it is asked for. */
export function refusal(
  document: ClusterDocument,
  index: number,
  request: DocumentRequest,
  facts: Partial<NodeState> = {},
): string {
  const result = change(document, request, nodeState(index, facts));
  if (typeof result === "string") return result;
  throw new Error(`it was done: ${result.reply}`);
}

/** A cluster of nodes 1, 2, …, each with its slots. */
export function clusterOf(
  ...slots: readonly (readonly [first: number, last: number])[]
): ClusterDocument {
  return slots.map(([first, last], at) => {
    const node = at + 1;
    const alone = foundCluster(shardId(node), nodeId(node));
    return changed(alone, node, {
      kind: "add slots",
      ranges: [{ first, last }],
    });
  }).reduce((all, one) => {
    const result = joined(all, one);
    if (typeof result === "string") throw new Error(result);
    return result;
  });
}

/** The view of node 1, all nodes running on 127.0.0.1:7001, 7002, … */
export function viewOfFirst(
  document: ClusterDocument,
  sources: Partial<ViewSources> = {},
): ClusterView {
  const nodes = [...document.shards.values()].flatMap(({ nodes }) => nodes);
  return new ClusterView({
    node: nodeId(1),
    document,
    leaders: new Map(),
    facts: new Map(nodes.map((node, at) => [node, {
      ...UNKNOWN_FACTS,
      ip: "127.0.0.1",
      port: 7001 + at,
      tlsPort: 8001 + at,
      busPort: 17001 + at,
    }])),
    livenessOf: () => ({ health: "online", sinceMs: 0 }),
    needsAllSlots: true,
    ...sources,
  });
}
