/** Collects what the nodes of a cluster report about themselves and each other. */

import { BUS_PORT_DISTANCE, directPortOf } from "../../base/address.ts";
import { type Address, addressText } from "../common/address.ts";
import { isSaving } from "../common/disk.ts";
import { type NodeLine, parseNodeLines } from "../common/node_lines.ts";
import {
  byteStringOf,
  ifRefused,
  Info,
  recordOf,
  recordsOf,
  type Server,
  ServerError,
} from "../common/server.ts";
import { countOf } from "./balance.ts";
import type { Connections } from "./connections.ts";

/** An atomic slot migration that has not ended. */
export interface Migration {
  readonly slots: string;
  /** False while it waits for its first or next attempt. */
  readonly isCopying: boolean;
  readonly lastError: string;
}

/** The answers of one node. */
export interface Report {
  readonly address: Address;
  /** The name of a local node, or else the address, with `port` in place of a direct port. */
  readonly name: string;
  /** The distance from its `port` to the direct port that it advertises; 0 if there is none. */
  readonly directOffset: number;
  /** The IP address at which it answered. */
  readonly ip: string;
  /** Whether it was asked over TLS. */
  readonly isTls?: boolean;
  /** Its own line of `lines`. */
  readonly self: NodeLine;
  /** The cluster as it sees it. */
  readonly lines: readonly NodeLine[];
  /** By the IDs of the nodes in the store: whether each is a preferred master. */
  readonly preferences: ReadonlyMap<string, boolean>;
  readonly info: Info;
  readonly isClusterOk: boolean;
  /** It is deleting the keys of slots that it has given away. */
  readonly isTrimming: boolean;
  readonly migrations: readonly Migration[];
}

/** A node that gave no report. */
export interface ProbeFailure {
  readonly address: Address;
  /** A sentence that names the node. */
  readonly problem: string;
  /** The node is unreachable or busy, so waiting may help. */
  readonly isTemporary: boolean;
  /** It runs, but is loading its data or running a script. */
  readonly refusal?: "LOADING" | "BUSY";
}

/** A master and its replicas. */
export interface Shard {
  readonly master: NodeLine;
  /** All of its nodes, the master first. */
  readonly nodes: readonly NodeLine[];
  readonly slotCount: number;
}

const DIRECT_OFFSET = "cluster-direct-port-offset";
const ENDED = ["completed", "canceled", "failed"];

/** Asks one node. */
export async function ask(
  connections: Connections,
  address: Address,
): Promise<Report | ProbeFailure> {
  const server = connections.at(address);
  const name = address.name ?? addressText(address);
  try {
    const info = new Info(byteStringOf(await server.call("INFO")));
    if (!info.isAikv || info.get("cluster_enabled") !== "1") {
      const problem = info.isAikv
        ? `${name} is not a cluster node: start it with --cluster-enabled yes`
        : `${name} is ${info.product}, not AiKv`;
      return { address, problem, isTemporary: false };
    }
    // In this order, a migration that has ended is never missing from the slots.
    const migrations = await migrationsOf(server);
    const lines = parseNodeLines(
      byteStringOf(await server.call("CLUSTER", "NODES")),
    );
    const state = byteStringOf(await server.call("CLUSTER", "INFO"));
    const self = lines.find(({ isAsked }) => isAsked)!;
    const directOffset = await directOffsetOf(server, info, self);
    const port = address.port - (address.port === self.port ? directOffset : 0);
    return {
      address,
      name: address.name ?? addressText({ host: address.host, port }),
      directOffset,
      ip: connections.ipOf(address),
      isTls: connections.isTls,
      self,
      lines,
      preferences: await preferencesOf(server),
      info,
      isClusterOk: state.includes("cluster_state:ok"),
      isTrimming: state.includes("active_trim_running:1"),
      migrations,
    };
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    const problem = error.message.replace(/\.$/, "");
    const [, code] = /with: (\w+)/.exec(problem) ?? [];
    if (code === "LOADING" || code === "BUSY") {
      return { address, problem, isTemporary: true, refusal: code };
    }
    const isTemporary = error.isAbsence ||
      ["TRYAGAIN", "CLUSTERDOWN", "MASTERDOWN"].includes(code);
    return { address, problem, isTemporary };
  }
}

/** An advertised port that is not `port` is either the direct port or one behind NAT. */
async function directOffsetOf(
  server: Server,
  info: Info,
  self: NodeLine,
): Promise<number> {
  const port = info.number("tcp_port");
  if (self.port === port) return 0;
  // A user who may not run CONFIG sees the advertised port.
  const values = recordOf(
    await server.call("CONFIG", "GET", DIRECT_OFFSET).catch(ifRefused([])),
  );
  const directPort = directPortOf(port, {
    clusterEnabled: true,
    clusterForward: true,
    clusterDirectPortOffset: Number(values[DIRECT_OFFSET] ?? 0),
  });
  return directPort === self.port ? directPort - port : 0;
}

async function migrationsOf(server: Server): Promise<Migration[]> {
  const tasks = await server.call("CLUSTER", "MIGRATION", "STATUS", "ALL");
  return recordsOf(tasks).filter(({ state }) => !ENDED.includes(state))
    .map(({ slots, state, last_error: lastError }) => ({
      slots,
      isCopying: state !== "connecting",
      lastError,
    }));
}

async function preferencesOf(server: Server): Promise<Map<string, boolean>> {
  const members = recordsOf(await server.call("CLUSTER", "MEMBERS"));
  return new Map(members.map(({ id, preferred }) => [id, preferred === "1"]));
}

export function isReport(answer: Report | ProbeFailure): answer is Report {
  return "self" in answer;
}

/** Groups nodes into shards, in the order of their first slots; those without slots last. */
export function shardsOf(lines: readonly NodeLine[]): Shard[] {
  const start = ({ master }: Shard) =>
    master.slots[0]?.first ?? Number.MAX_SAFE_INTEGER;
  return lines.filter(({ master }) => master === undefined).map((master) => ({
    master,
    nodes: [master, ...lines.filter((line) => line.master === master.id)],
    slotCount: countOf(master.slots),
  })).sort((one, other) => start(one) - start(other));
}

/** The number of nodes that are in sync in a node's shard, its master included. */
export function inSyncCount({ info, self }: Report): number {
  const recorded = info.number("cluster_shard_nodes_in_sync");
  // The recorded set may be that of before a restart.
  return self.master === undefined
    ? Math.min(recorded, info.number("connected_slaves") + 1)
    : recorded;
}

/**
 * The address by which the user knows a node, with the ID of one that has failed.
 * @param reports those of all nodes that have answered
 */
export function nameOf(line: NodeLine, reports: readonly Report[]): string {
  const { id, ip, busPort, isFailed } = line;
  const report = reports.find(({ self }) => self.id === id);
  if (report !== undefined) return report.name;
  if (ip === "") return `node ${id}`;
  // A silent node has a direct port if its ports are as far apart as those of another.
  const usual = busPort - BUS_PORT_DISTANCE;
  const isDirect = reports.some((one) =>
    usual + one.directOffset === line.port
  );
  const address = addressText({ host: ip, port: isDirect ? usual : line.port });
  return isFailed ? `${address} (node ${id})` : address;
}

/** Whether a node is loading its data or receiving a full sync. */
export function isSyncing({ info }: Report): boolean {
  return info.get("master_sync_in_progress") === "1" ||
    info.get("loading") === "1";
}

/** Whether a node reads, writes, moves or deletes data in bulk, which may take any time. */
export function isMovingData(answer: Report | ProbeFailure): boolean {
  if (!isReport(answer)) return answer.refusal === "LOADING";
  return isSyncing(answer) || answer.isTrimming ||
    answer.migrations.some(({ isCopying }) => isCopying) ||
    isSaving(answer) && answer.self.master !== undefined;
}
