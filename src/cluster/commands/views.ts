/** Commands that tell how the cluster looks, as seen by the node that is asked. */

import type { ReadyReply } from "../topology/ready_replies.ts";
import type { Call } from "../../framework/call.ts";
import { helpHandler, helpSpec } from "../../framework/help.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import { inCluster, NO_CLUSTER } from "./_in_cluster.ts";
import type { ClusterNode } from "../node/cluster_node.ts";

/** `CLUSTER SLOTS` */
export const clusterSlots: CommandSpec = {
  name: "slots",
  summary: "Lists slot ranges with the nodes that serve them.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(N) for N slot ranges and nodes",
  arity: 2,
  flags: ["loading", "stale"],
  tips: ["nondeterministic_output"],
  docFlags: ["deprecated"],
  deprecatedSince: "7.0.0",
  replacedBy: "`CLUSTER SHARDS`",
  history: [
    ["4.0.0", "Each node has its ID."],
    ["7.0.0", "Each node has a map of further endpoints."],
  ],
  traits: { scope: "cluster" },
  handler: readyHandler("slots"),
};

/** `CLUSTER SHARDS` */
export const clusterShards: CommandSpec = {
  name: "shards",
  summary: "Lists each shard's slots and nodes.",
  since: "7.0.0",
  group: "cluster",
  complexity: "O(N) for N slot ranges and nodes",
  arity: 2,
  flags: ["loading", "stale"],
  tips: ["nondeterministic_output"],
  traits: { scope: "cluster" },
  handler: readyHandler("shards"),
};

/** `CLUSTER NODES` */
export const clusterNodes: CommandSpec = {
  name: "nodes",
  summary: "Describes every node in one line of text.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(N) for N slot ranges and nodes",
  arity: 2,
  flags: ["stale"],
  tips: ["nondeterministic_output"],
  traits: { scope: "cluster" },
  handler: readyHandler("nodes"),
};

/** `CLUSTER INFO` */
export const clusterInfo: CommandSpec = {
  name: "info",
  summary: "Reports the cluster's health, size and epochs.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 2,
  flags: ["stale"],
  tips: ["nondeterministic_output"],
  traits: { scope: "cluster" },
  handler: readyHandler("info"),
};

/** `CLUSTER LINKS` */
export const clusterLinks: CommandSpec = {
  name: "links",
  summary: "Lists this node's cluster bus connections.",
  since: "7.0.0",
  group: "cluster",
  complexity: "O(N) for N nodes",
  arity: 2,
  flags: ["stale"],
  tips: ["nondeterministic_output"],
  handler: readyHandler("links"),
};

/** `CLUSTER MEMBERS` */
export const clusterMembers: CommandSpec = {
  name: "members",
  summary: "Returns the name, release and formats of each node.",
  since: "0.3.0",
  group: "cluster",
  complexity: "O(N) for N nodes",
  arity: 2,
  flags: ["loading", "stale"],
  tips: ["nondeterministic_output"],
  traits: { scope: "cluster" },
  handler: readyHandler("members"),
};

/** `CLUSTER MYID` */
export const clusterMyid: CommandSpec = {
  name: "myid",
  summary: "Reports this node's ID.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 2,
  flags: ["stale"],
  handler: inCluster(({ reply }, { view }) => reply.text(view.me)),
};

/** `CLUSTER MYSHARDID` */
export const clusterMyshardid: CommandSpec = {
  name: "myshardid",
  summary: "Reports the ID of this node's shard.",
  since: "7.2.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 2,
  flags: ["stale"],
  tips: ["nondeterministic_output"],
  handler: inCluster(({ reply }, { view }) => reply.text(view.myShard.id)),
};

/** `CLUSTER REPLICAS` */
export const clusterReplicas: CommandSpec = {
  name: "replicas",
  summary: "Describes a master's replicas in the format of CLUSTER NODES.",
  since: "5.0.0",
  group: "cluster",
  complexity: "O(N) for N nodes",
  arity: 3,
  flags: ["admin", "stale"],
  tips: ["nondeterministic_output"],
  arguments: [string("node-id")],
  handler: inCluster(replicasHandler),
};

/** `CLUSTER SLAVES` */
export const clusterSlaves: CommandSpec = {
  ...clusterReplicas,
  name: "slaves",
  summary: "Is the older name of CLUSTER REPLICAS.",
  since: "3.0.0",
  docFlags: ["deprecated"],
  deprecatedSince: "5.0.0",
  replacedBy: "`CLUSTER REPLICAS`",
};

/** `CLUSTER COUNT-FAILURE-REPORTS` */
export const clusterCountFailureReports: CommandSpec = {
  name: "count-failure-reports",
  summary: "Returns 0 if a node is online, and 1 if not.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 3,
  flags: ["admin", "stale"],
  tips: ["nondeterministic_output"],
  arguments: [string("node-id")],
  handler: inCluster(countFailureReportsHandler),
};

/** `CLUSTER HELP` */
export const clusterHelp: CommandSpec = helpSpec("5.0.0", "cluster", {
  handler: inCluster(helpHandler),
});

/** The replies by which clients detect a cluster. */
const PROBES: readonly ReadyReply[] = ["info", "nodes", "shards", "slots"];

/** Libraries see an error, and a health check that looks for the state's text still finds it. */
function probeRefusal(
  name: ReadyReply,
  cluster: ClusterNode,
  directPort: number,
): string {
  if (name !== "info") return NO_CLUSTER;
  const [state] = cluster.infoLines();
  return `${NO_CLUSTER} for Sentinel's clients. Port ${directPort} reports ${state}`;
}

function readyHandler(name: ReadyReply) {
  return inCluster((call, cluster) => {
    const look = PROBES.includes(name) && cluster.standaloneLookOf(call.client);
    if (look) {
      return call.reply.error(probeRefusal(name, cluster, look.directPort));
    }
    const bytes = cluster.reply(name, call.client);
    const ptr = call.keyspace.need(call.core.putBytes(bytes));
    call.x.outputAppend(ptr, bytes.length);
  });
}

function replicasHandler(call: Call, cluster: ClusterNode): void {
  const node = call.argPrinted(2);
  const shard = cluster.view.shardsByNode.get(node);
  if (shard === undefined) call.reply.error(`ERR Unknown node ${node}`);
  else if (shard.master.id !== node) {
    call.reply.error("ERR The specified node is not a master");
  } else call.reply.texts(cluster.replicaLines(shard, call.client));
}

/** There is one opinion on whether a node runs: that of the store. */
function countFailureReportsHandler(
  call: Call,
  { view }: ClusterNode,
): void {
  const id = call.argPrinted(2);
  const node = view.nodes.get(id);
  if (node === undefined) call.reply.error(`ERR Unknown node ${id}`);
  else call.reply.integer(node.health === "online" ? 0 : 1);
}
