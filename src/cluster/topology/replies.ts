/**
 * A view as clients and tools see it: the replies of CLUSTER SLOTS, SHARDS and LINKS,
 * whose shapes are Redis's, and of CLUSTER MEMBERS.
 */

import { type Approach, hostOf, portOf } from "./endpoints.ts";
import { array, map, NULL, repeated, type Reply } from "./resp.ts";
import type { ClusterView, NodeView, ShardView } from "./view.ts";

/** How far the copies of nodes are, as far as this node knows. */
export interface CopyMetrics {
  /** Position in the stream of replication; 0: the node has no data yet. */
  offsetOf(node: string): number;
}

/** A connection between this node and another. */
export interface LinkFacts {
  readonly direction: "to" | "from";
  /** Id of the other node. */
  readonly node: string;
  /** Unix time in milliseconds. */
  readonly createdMs: number;
  /** Bytes that wait to be sent. */
  readonly waitingBytes: number;
}

/** CLUSTER SLOTS: rows of slots, each with its master and the replicas that can be read from. */
export function slotsReply(
  shards: readonly ShardView[],
  approach: Approach,
  { offsetOf }: CopyMetrics,
): Reply {
  const rows = shards.flatMap((shard) => {
    const replicas = shard.replicas.filter(({ id, health }) =>
      health !== "failed" && offsetOf(id) !== 0
    );
    const nodes = [shard.master, ...replicas]
      .map((node) => repeated(endpointReply(node, approach)));
    return shard.slots.map(({ first, last }) => ({ first, last, nodes }));
  });
  rows.sort((left, right) => left.first - right.first);
  return array(
    rows.map(({ first, last, nodes }) => array([first, last, ...nodes])),
  );
}

/** Endpoint, port and id; then what else there is to know of the address. */
function endpointReply(
  { id, facts }: NodeView,
  approach: Approach,
): Reply {
  const { endpointType } = approach;
  const { ip, hostname } = facts;
  const others = map({
    ...endpointType !== "ip" && { ip },
    ...endpointType !== "hostname" && hostname !== "" && { hostname },
  });
  const host = endpointType === "unknown-endpoint"
    ? NULL
    : hostOf(facts, approach);
  return array([host, portOf(facts, approach), id, others]);
}

/** CLUSTER SHARDS. */
export function shardsReply(
  { shards }: ClusterView,
  approach: Approach,
  metrics: CopyMetrics,
): Reply {
  return array(shards.map(({ master, replicas, slots }) =>
    map({
      slots: array(slots.flatMap(({ first, last }) => [first, last])),
      nodes: array([
        nodeReply(master, "master", approach, metrics),
        ...replicas.map((node) =>
          nodeReply(node, "replica", approach, metrics)
        ),
      ]),
    })
  ));
}

function nodeReply(
  { id, facts, health }: NodeView,
  role: "master" | "replica",
  approach: Approach,
  { offsetOf }: CopyMetrics,
): Reply {
  const { ip, port, tlsPort, hostname, zone } = facts;
  const offset = offsetOf(id);
  const isLoading = role === "replica" && offset === 0;
  return map({
    id,
    ...port !== 0 && { port },
    ...tlsPort !== 0 && { "tls-port": tlsPort },
    ip,
    endpoint: hostOf(facts, approach),
    ...hostname !== "" && { hostname },
    role,
    "replication-offset": offset,
    health: health === "failed" ? "fail" : isLoading ? "loading" : "online",
    ...zone !== "" && { "availability-zone": zone },
  });
}

/** CLUSTER MEMBERS. Clients reject unknown fields in CLUSTER SHARDS, so these are not there. */
export function membersReply(
  { nodes, shardsByNode }: ClusterView,
  approach: Approach,
): Reply {
  return array([...nodes.values()].map(({ id, facts }) =>
    map({
      id,
      name: facts.nodename,
      endpoint: hostOf(facts, approach),
      port: portOf(facts, approach),
      release: facts.release,
      formats: facts.formats,
      preferred: Number(facts.preferredIn === shardsByNode.get(id)!.id),
    })
  ));
}

/** CLUSTER LINKS. */
export function linksReply(links: readonly LinkFacts[]): Reply {
  return array(links.map(({ direction, node, createdMs, waitingBytes }) =>
    map({
      direction,
      node,
      "create-time": createdMs,
      events: waitingBytes > 0 ? "rw" : "r",
      "send-buffer-allocated": waitingBytes,
      "send-buffer-used": waitingBytes,
    })
  ));
}
