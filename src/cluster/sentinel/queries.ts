/** `SENTINEL`, and the other commands of the Sentinel port that report on the shard. */

import { lowerCase } from "../../base/byte_string.ts";
import { addressOf, type Instance, type Monitored } from "./monitored.ts";
import {
  array,
  bulk,
  error,
  map,
  NULL_ARRAY,
  OK,
  type Reply,
  sequence,
  simple,
} from "../topology/resp.ts";

/** The node, as one client of its Sentinel port may use it. */
export interface SentinelNode {
  readonly id: string;
  readonly mayFailOver: boolean;
  readonly isStoreAvailable: boolean;
  readonly monitored: Monitored;
  /** `cluster-failover-timeout` */
  readonly downAfterMs: number;
  readonly electionMsMax: number;
  /** The connection is closed after this command. */
  readonly isMasterUnknown: boolean;
  /** Resolves when the election that is under way has ended, or has taken too long. */
  readonly election: Promise<void> | undefined;
  /** Has the master offer its role to its replicas. Rejects if it cannot be reached. */
  handOver(master: string): Promise<void>;
}

const NO_SUCH_MASTER = error("ERR No such master with that name");
const MASTER_UNKNOWN = error(
  "IDONTKNOW This node is not in touch with a master that serves",
);

/** Numbers are sent as strings. */
function fieldsReply(fields: Record<string, string | number>): Reply {
  return map(Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, String(value)]),
  ));
}

/**
 * The fields of every instance, in Sentinel's order: some clients read them by position.
 * Nodes send no pings, so any message counts as a reply to one.
 */
function fieldsOf(
  kind: "master" | "slave" | "sentinel",
  name: string,
  { host, port, runId, isDown, silentMs, steadyMs }: Instance,
  { downAfterMs }: SentinelNode,
): Record<string, string | number> {
  return {
    name,
    ip: host,
    port,
    runid: runId,
    flags: isDown ? `s_down,${kind},disconnected` : kind,
    "link-pending-commands": 0,
    "link-refcount": 1,
    "last-ping-sent": 0,
    "last-ok-ping-reply": silentMs,
    "last-ping-reply": silentMs,
    ...isDown && { "s-down-time": silentMs },
    "down-after-milliseconds": downAfterMs,
    ...kind !== "sentinel" && {
      "info-refresh": silentMs,
      "role-reported": kind,
      "role-reported-time": steadyMs,
    },
  };
}

function masterReply(node: SentinelNode): Reply {
  const { name, master, epoch, replicas, sentinels } = node.monitored;
  return fieldsReply({
    ...fieldsOf("master", name, master, node),
    "config-epoch": epoch,
    "num-slaves": replicas.length,
    "num-other-sentinels": sentinels.length,
    // One replica starts an election, and all follow the winner at once.
    quorum: 1,
    "failover-timeout": node.electionMsMax,
    "parallel-syncs": Math.max(1, replicas.length),
  });
}

function replicasReply(node: SentinelNode): Reply {
  const { master, replicas } = node.monitored;
  const announced = replicas.filter(({ isAnnounced }) => isAnnounced);
  return array(announced.map((replica) =>
    fieldsReply({
      ...fieldsOf("slave", addressOf(replica), replica, node),
      "master-link-down-time": replica.isDown ? replica.steadyMs : 0,
      "master-link-status": replica.isInSync ? "ok" : "err",
      "master-host": master.host,
      "master-port": master.port,
      "slave-priority": replica.priority,
      "slave-repl-offset": replica.offset,
      "replica-announced": 1,
    })
  ));
}

function sentinelsReply(node: SentinelNode): Reply {
  return array(node.monitored.sentinels.map((one) =>
    fieldsReply({
      // A sentinel's name, run ID and `SENTINEL MYID` are the same.
      ...fieldsOf("sentinel", one.id, { ...one, runId: one.id }, node),
      "last-hello-message": one.silentMs,
      "voted-leader": "?",
      "voted-leader-epoch": 0,
    })
  ));
}

function hasSuccessor({ replicas }: Monitored): boolean {
  return replicas.some((one) =>
    one.isInSync && one.priority > 0 && !one.isDown
  );
}

function checkQuorum({ monitored, isStoreAvailable }: SentinelNode): Reply {
  if (!isStoreAvailable) {
    return error("NOQUORUM The cluster store is not available for an election");
  }
  return hasSuccessor(monitored)
    ? simple("OK An in-sync replica can be elected")
    : error("NOQUORUM No in-sync replica can be elected");
}

async function failOver(node: SentinelNode): Promise<Reply> {
  const { monitored } = node;
  if (!node.mayFailOver) {
    return error(
      "NOPERM A failover on this port needs cluster-sentinel-password, or a user that may run CLUSTER FAILOVER",
    );
  }
  if (node.election) return error("INPROG Failover already in progress");
  if (!hasSuccessor(monitored)) {
    return error("NOGOODSLAVE No suitable replica to promote");
  }
  if (!node.isStoreAvailable) return checkQuorum(node);
  return await node.handOver(monitored.master.id).then(
    () => OK,
    ({ message }) => error(`ERR The master cannot hand over: ${message}`),
  );
}

type Subcommand = (node: SentinelNode) => Reply | Promise<Reply>;

/** Those that take the master's name. */
const NAMED = new Map<string, Subcommand>([
  [
    "get-master-addr-by-name",
    ({ monitored: { master } }) => array([master.host, String(master.port)]),
  ],
  ["master", masterReply],
  ["replicas", replicasReply],
  ["slaves", replicasReply],
  ["sentinels", sentinelsReply],
  ["ckquorum", checkQuorum],
  ["failover", failOver],
]);

const HELP = [
  "SENTINEL <subcommand> [<name>]. Subcommands are:",
  "GET-MASTER-ADDR-BY-NAME <name>: the master's host and port.",
  "MASTER <name>, MASTERS: the master's address and state.",
  "REPLICAS <name>: the same for each replica.",
  "SENTINELS <name>: the Sentinel ports of the other nodes.",
  "CKQUORUM <name>: whether a replica could take over now.",
  "FAILOVER <name>: hands the master's role to a replica, and loses no write.",
  "MYID: this node's ID.",
];

const UNNAMED = new Map<string, Subcommand>([
  ["masters", (node) => array([masterReply(node)])],
  ["myid", ({ id }) => bulk(id)],
  ["help", () => array(HELP.map(simple))],
]);

/** These wait for an election: a client that is told of no master fails its request. */
const HELD = ["get-master-addr-by-name", "master", "masters"];

export function wrongArity(name: string): Reply {
  return error(`ERR wrong number of arguments for '${name}' command`);
}

/**
 * The reply to `SENTINEL` with these arguments.
 * @param nodeNow is called again after a wait
 */
export function sentinelReply(
  nodeNow: () => SentinelNode,
  args: readonly string[],
): Reply | Promise<Reply> {
  const [word, ...names] = args;
  const name = lowerCase(word);
  const subcommand = NAMED.get(name) ?? UNNAMED.get(name);
  if (subcommand === undefined) {
    return error(`ERR unknown subcommand '${word}'. Try SENTINEL HELP.`);
  }
  if (names.length !== (NAMED.has(name) ? 1 : 0)) {
    return wrongArity(`sentinel|${name}`);
  }
  const node = nodeNow();
  if (names.some((one) => one !== node.monitored.name)) {
    return name === "get-master-addr-by-name" ? NULL_ARRAY : NO_SUCH_MASTER;
  }
  if (!HELD.includes(name)) return subcommand(node);
  if (node.isMasterUnknown) {
    // redis-py goes on after a closed connection, but not after an error.
    return name === "masters" ? sequence([]) : MASTER_UNKNOWN;
  }
  return node.election?.then(() => sentinelReply(nodeNow, args)) ??
    subcommand(node);
}

/** The lines of `INFO sentinel`. */
export function sentinelLines(monitored: Monitored): string[] {
  const { name, master, replicas, sentinels } = monitored;
  const fields = [
    `name=${name}`,
    `status=${master.isDown ? "sdown" : "ok"}`,
    `address=${master.host}:${master.port}`,
    `slaves=${replicas.length}`,
    `sentinels=${sentinels.length + 1}`,
  ];
  return ["sentinel_masters:1", "sentinel_tilt:0", `master0:${fields.join()}`];
}
