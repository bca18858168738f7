/**
 * A view as clients and tools see it: the replies of CLUSTER SLOTS, SHARDS and LINKS,
 * whose shapes are Redis's, and of CLUSTER MEMBERS.
 */

import { type Approach, hostOf, portOf } from "./endpoints.ts";
import type { ReplyValue } from "./resp.ts";
import type { ClusterView, NodeView } from "./view.ts";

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
  { shards }: Pick<ClusterView, "shards">,
  approach: Approach,
  { offsetOf }: CopyMetrics,
): ReplyValue {
  const rows = shards.flatMap((shard) => {
    const replicas = shard.replicas.filter(({ id, health }) =>
      health !== "failed" && offsetOf(id) !== 0
    );
    const nodes = [shard.master, ...replicas]
      .map((node) => ({ repeated: endpointReply(node, approach) }));
    return shard.slots.map(({ first, last }) => ({ first, last, nodes }));
  });
  return rows
    .toSorted((left, right) => left.first - right.first)
    .map(({ first, last, nodes }) => [first, last, ...nodes]);
}

/** Endpoint, port and id; then what else there is to know of the address. */
function endpointReply(
  { id, facts }: NodeView,
  approach: Approach,
): ReplyValue {
  const { endpointType } = approach;
  const others = new Map<string, ReplyValue>();
  if (endpointType !== "ip") others.set("ip", facts.ip);
  if (endpointType !== "hostname" && facts.hostname !== "") {
    others.set("hostname", facts.hostname);
  }
  const host = endpointType === "unknown-endpoint"
    ? null
    : hostOf(facts, approach);
  return [host, portOf(facts, approach), id, others];
}

/** CLUSTER SHARDS. */
export function shardsReply(
  { shards }: ClusterView,
  approach: Approach,
  metrics: CopyMetrics,
): ReplyValue {
  return shards.map(({ master, replicas, slots }) =>
    new Map<string, ReplyValue>([
      ["slots", slots.flatMap(({ first, last }) => [first, last])],
      ["nodes", [
        nodeReply(master, "master", approach, metrics),
        ...replicas.map((node) =>
          nodeReply(node, "replica", approach, metrics)
        ),
      ]],
    ])
  );
}

function nodeReply(
  { id, facts, health }: NodeView,
  role: "master" | "replica",
  approach: Approach,
  { offsetOf }: CopyMetrics,
): ReplyValue {
  const { ip, port, tlsPort, hostname, zone } = facts;
  const offset = offsetOf(id);
  const isLoading = role === "replica" && offset === 0;
  const fields: [string, ReplyValue][] = [["id", id]];
  if (port !== 0) fields.push(["port", port]);
  if (tlsPort !== 0) fields.push(["tls-port", tlsPort]);
  fields.push(["ip", ip], ["endpoint", hostOf(facts, approach)]);
  if (hostname !== "") fields.push(["hostname", hostname]);
  fields.push(
    ["role", role],
    ["replication-offset", offset],
    ["health", health === "failed" ? "fail" : isLoading ? "loading" : "online"],
  );
  if (zone !== "") fields.push(["availability-zone", zone]);
  return new Map(fields);
}

/** CLUSTER MEMBERS. Clients reject unknown fields in CLUSTER SHARDS, so these are not there. */
export function membersReply(
  { nodes, shardsByNode }: ClusterView,
  approach: Approach,
): ReplyValue {
  return [...nodes.values()].map(({ id, facts }) =>
    new Map<string, ReplyValue>([
      ["id", id],
      ["name", facts.nodename],
      ["endpoint", hostOf(facts, approach)],
      ["port", portOf(facts, approach)],
      ["release", facts.release],
      ["formats", facts.formats],
      ["preferred", Number(facts.preferredIn === shardsByNode.get(id)!.id)],
    ])
  );
}

/** CLUSTER LINKS. */
export function linksReply(links: readonly LinkFacts[]): ReplyValue {
  return links.map(({ direction, node, createdMs, waitingBytes }) =>
    new Map<string, ReplyValue>([
      ["direction", direction],
      ["node", node],
      ["create-time", createdMs],
      ["events", waitingBytes > 0 ? "rw" : "r"],
      ["send-buffer-allocated", waitingBytes],
      ["send-buffer-used", waitingBytes],
    ])
  );
}
