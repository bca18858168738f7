/** The shards of a cluster, their nodes, and slots that move between them. */

import { type Info, numberOf, parseInfo } from "../overview/info.ts";
import type { Reply, Session } from "../session.ts";
import { addressOf } from "./replication.ts";

export const SLOTS = 16_384;

export interface ClusterNode {
  readonly id: string;
  readonly address: string;
  readonly isMaster: boolean;
  /** `loading` is also said of a replica that has no data yet, `silent` of one that may be down. */
  readonly health: "online" | "loading" | "silent" | "fail";
}

/** Slots from one to another, both included. */
export type SlotRange = readonly [first: number, last: number];

export interface Shard {
  readonly ranges: readonly SlotRange[];
  readonly slotCount: number;
  /** The master first. */
  readonly nodes: readonly ClusterNode[];
}

/** Slots on their way to or from the shard of the node that was asked. */
export interface Move {
  readonly id: string;
  readonly slots: string;
  readonly source: string;
  readonly target: string;
  readonly state: string;
  readonly problem: string;
}

export interface Cluster {
  readonly info: Info;
  /** Id of the node that was asked. */
  readonly me: string;
  readonly shards: readonly Shard[];
  readonly moves: readonly Move[];
}

export async function readCluster(session: Session): Promise<Cluster> {
  const [info, nodes, shards, moves] = await Promise.all([
    session.call("CLUSTER", "INFO"),
    session.call("CLUSTER", "NODES"),
    session.call("CLUSTER", "SHARDS"),
    // For administrators only.
    session.call("CLUSTER", "GETSLOTMIGRATIONS").catch((): Reply => []),
  ]);
  const flags = flagsOf(String(nodes));
  return {
    info: parseInfo(String(info)),
    me: [...flags].find(([, each]) => each.includes("myself"))?.[0] ?? "",
    shards: (shards as Fields[]).map((shard) => shardOf(shard, flags))
      .sort((a, b) => firstSlot(a) - firstSlot(b)),
    moves: (moves as Fields[]).map(moveOf),
  };
}

type Fields = ReadonlyMap<Reply, Reply>;

type Flags = ReadonlyMap<string, readonly string[]>;

/** Flags of each node: CLUSTER SHARDS does not tell of one that has fallen silent. */
function flagsOf(nodes: string): Flags {
  return new Map(
    nodes.split("\n").filter((line) => line !== "").map((line) => {
      const [id, , flags] = line.split(" ");
      return [id, flags.split(",")];
    }),
  );
}

function shardOf(shard: Fields, flags: Flags): Shard {
  const bounds = (shard.get("slots") as Reply[]).map(Number);
  const ranges = Array.from(
    { length: bounds.length / 2 },
    (_, i): SlotRange => [bounds[2 * i], bounds[2 * i + 1]],
  );
  return {
    ranges,
    slotCount: ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0),
    nodes: (shard.get("nodes") as Fields[])
      .map((node) => nodeOf(node, flags))
      .sort((a, b) => Number(b.isMaster) - Number(a.isMaster)),
  };
}

function nodeOf(node: Fields, flags: Flags): ClusterNode {
  const text = (name: string) => String(node.get(name) ?? "");
  return {
    id: text("id"),
    address: addressOf(
      text("hostname") || text("ip"),
      text("port") || text("tls-port"),
    ),
    isMaster: text("role") === "master",
    health: flags.get(text("id"))?.includes("fail?")
      ? "silent"
      : text("health") as ClusterNode["health"],
  };
}

function moveOf(move: Fields): Move {
  const text = (name: string) => String(move.get(name) ?? "");
  return {
    id: text("name"),
    slots: text("slot_ranges"),
    source: text("source_node"),
    target: text("target_node"),
    state: text("state"),
    problem: text("message"),
  };
}

function firstSlot({ ranges }: Shard): number {
  return ranges[0]?.[0] ?? SLOTS;
}

/** Troubles of a cluster in words, the worst first. */
export function clusterTroubles(
  { info, shards }: Cluster,
  storeState = "available",
): string[] {
  const served = numberOf(info, "cluster_slots_ok");
  const troubles = served === SLOTS ? [] : [
    `${
      SLOTS - served
    } of ${SLOTS} slots are not served by any node, so their keys are unavailable.`,
  ];
  if (storeState !== "available") {
    troubles.push(
      `The cluster store is ${storeState}: failover is not possible, and a shard that loses a node becomes unavailable. See the server log.`,
    );
  }
  for (const { slotCount, nodes } of shards) {
    for (const { address, health } of nodes) {
      if (health === "fail") troubles.push(`${address} is down.`);
      if (health === "silent") troubles.push(`${address} is not responding.`);
    }
    const [master, ...replicas] = nodes;
    if (slotCount > 0 && isUp(master) && !replicas.some(isUp)) {
      troubles.push(
        `${master.address} has no replica: if it fails, its slots become unavailable.`,
      );
    }
  }
  return troubles;
}

function isUp({ health }: ClusterNode): boolean {
  return health !== "fail" && health !== "silent";
}
