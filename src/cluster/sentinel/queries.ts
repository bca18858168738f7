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
  simple,
} from "../topology/resp.ts";

/** The node, as one client of its Sentinel port may use it. */
export interface SentinelNode {
  readonly id: string;
  readonly mayFailOver: boolean;
  readonly isStoreAvailable: boolean;
  readonly monitored: Monitored;
  /** Has the master offer its role to its replicas. Rejects if it cannot be reached. */
  handOver(master: string): Promise<void>;
}

const NO_SUCH_MASTER = error("ERR No such master with that name");
/** Clients take it as a reason to ask the next sentinel. */
const MASTER_UNKNOWN = error(
  "IDONTKNOW This node is not in touch with a master that serves",
);

function fieldsOf(
  kind: string,
  name: string,
  { host, port, runId, isDown }: Instance,
): Record<string, string> {
  const flags = isDown ? `s_down,${kind},disconnected` : kind;
  return { name, ip: host, port: String(port), runid: runId, flags };
}

function masterReply(monitored: Monitored): Reply {
  const { name, master, epoch, replicas, sentinels } = monitored;
  return map({
    ...fieldsOf("master", name, master),
    "role-reported": "master",
    "config-epoch": String(epoch),
    "num-slaves": String(replicas.length),
    "num-other-sentinels": String(sentinels.length),
  });
}

function replicasReply(
  { monitored: { master, replicas } }: SentinelNode,
): Reply {
  return array(replicas.map((replica) =>
    map({
      ...fieldsOf("slave", addressOf(replica), replica),
      "role-reported": "slave",
      "master-link-status": replica.isInSync ? "ok" : "err",
      "master-host": master.host,
      "master-port": String(master.port),
    })
  ));
}

function hasSuccessor({ replicas }: Monitored): boolean {
  return replicas.some((one) => one.isInSync && one.mayLead && !one.isDown);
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
      "NOPERM Set cluster-sentinel-password to allow failovers on this port, or send CLUSTER FAILOVER to a replica",
    );
  }
  if (monitored.master.isDown) return MASTER_UNKNOWN;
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
    ({ monitored: { master } }) =>
      master.isDown ? NULL_ARRAY : array([master.host, String(master.port)]),
  ],
  [
    "master",
    ({ monitored }) =>
      monitored.master.isDown ? MASTER_UNKNOWN : masterReply(monitored),
  ],
  ["replicas", replicasReply],
  ["slaves", replicasReply],
  [
    "sentinels",
    ({ monitored: { sentinels } }) =>
      array(sentinels.map((one) => map(fieldsOf("sentinel", one.id, one)))),
  ],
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
  ["masters", ({ monitored }) => array([masterReply(monitored)])],
  ["myid", ({ id }) => bulk(id)],
  ["help", () => array(HELP.map(simple))],
]);

export function wrongArity(name: string): Reply {
  return error(`ERR wrong number of arguments for '${name}' command`);
}

/** The reply to `SENTINEL` with these arguments. */
export function sentinelReply(
  node: SentinelNode,
  [word, ...names]: readonly string[],
): Reply | Promise<Reply> {
  const name = lowerCase(word);
  const subcommand = NAMED.get(name) ?? UNNAMED.get(name);
  if (subcommand === undefined) {
    return error(`ERR unknown subcommand '${word}'. Try SENTINEL HELP.`);
  }
  if (names.length !== (NAMED.has(name) ? 1 : 0)) {
    return wrongArity(`sentinel|${name}`);
  }
  if (names.every((one) => one === node.monitored.name)) {
    return subcommand(node);
  }
  return name === "get-master-addr-by-name" ? NULL_ARRAY : NO_SUCH_MASTER;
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
  return ["sentinel_masters:1", `master0:${fields.join()}`];
}
