/** Commands about the nodes of a cluster: who comes, goes, and follows whom. */

import { isIP } from "node:net";
import { BUS_PORT_DISTANCE, PORT_MAX } from "../../base/address.ts";
import type { ClusterRequest } from "../topology/changes.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  replyUnknownSubcommand,
  unknownSubcommand,
} from "../../framework/help.ts";
import {
  block,
  type CommandSpec,
  integer,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import { changeHandler, inCluster } from "./_in_cluster.ts";
import type { ClusterNode } from "../node/cluster_node.ts";
import type { ChangeSpec } from "../node/queued_requests.ts";
import { optionsOf } from "../options.ts";

/** `CLUSTER MEET` */
export const clusterMeet: CommandSpec = {
  name: "meet",
  summary: "Joins this node and the node at an address in one cluster.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: -4,
  flags: ["admin", "stale", "no_async_loading"],
  history: [["4.0.0", "Takes the bus port."]],
  arguments: [
    string("ip"),
    integer("port"),
    integer("cluster-bus-port", { since: "4.0.0", optional: true }),
  ],
  traits: { scope: "cluster" },
  handler: inCluster(meetHandler),
};

/** `CLUSTER FORGET` */
export const clusterForget: ChangeSpec = {
  name: "forget",
  summary: "Takes a node out of the cluster.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 3,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [string("node-id")],
  clusterRequest: (call) => ({ kind: "forget", node: call.argPrinted(2) }),
  traits: { scope: "cluster" },
  handler: changeHandler,
};

/** `CLUSTER RESET` */
export const clusterReset: ChangeSpec = {
  name: "reset",
  summary: "Makes this node leave its cluster. HARD also gives it a new ID.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(N) for N nodes and keys dropped",
  arity: -2,
  flags: ["admin", "noscript", "stale"],
  arguments: [
    oneOf(
      "reset-type",
      [token("hard", "HARD"), token("soft", "SOFT")],
      OPTIONAL,
    ),
  ],
  clusterRequest: readReset,
  handler: changeHandler,
};

/** `CLUSTER REPLICATE` */
export const clusterReplicate: ChangeSpec = {
  name: "replicate",
  summary:
    "Makes this node a replica of another or, with NO ONE, an empty master.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: -3,
  flags: ["admin", "stale", "no_async_loading"],
  history: [["9.0.0", "Accepts `NO ONE`."]],
  arguments: [
    oneOf("args", [
      string("node-id"),
      block("no-one", [token("no", "NO"), token("one", "ONE")]),
    ]),
  ],
  clusterRequest: readReplicate,
  traits: { scope: "cluster" },
  handler: changeHandler,
};

/** `CLUSTER FAILOVER` */
export const clusterFailover: CommandSpec = {
  name: "failover",
  summary:
    "Promotes this replica. FORCE does not wait for the master; TAKEOVER can lose writes.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: -2,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [
    oneOf(
      "options",
      [token("force", "FORCE"), token("takeover", "TAKEOVER")],
      OPTIONAL,
    ),
  ],
  traits: { scope: "cluster" },
  handler: inCluster(failoverHandler),
};

/** `CLUSTER PREFERRED` */
export const clusterPreferred: CommandSpec = {
  name: "preferred",
  summary: "Records whether a node is the preferred master of its shard.",
  since: "0.3.0",
  group: "cluster",
  complexity: "O(N) for N nodes",
  arity: 3,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [oneOf("choice", [token("yes", "YES"), token("no", "NO")])],
  handler: inCluster(preferredHandler),
};

/** `CLUSTER BUMPEPOCH` */
export const clusterBumpepoch: ChangeSpec = {
  name: "bumpepoch",
  summary: "Gives this node the highest configuration epoch.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "stale", "no_async_loading"],
  tips: ["nondeterministic_output"],
  clusterRequest: () => ({ kind: "bump epoch" }),
  handler: changeHandler,
};

/** `CLUSTER SET-CONFIG-EPOCH` */
export const clusterSetConfigEpoch: ChangeSpec = {
  name: "set-config-epoch",
  summary: "Chooses the first configuration epoch of this node.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 3,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [integer("config-epoch")],
  clusterRequest: readEpoch,
  handler: changeHandler,
};

/** `CLUSTER SAVECONFIG` */
export const clusterSaveconfig: CommandSpec = {
  name: "saveconfig",
  summary: "Writes this node's identity file again.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "stale", "no_async_loading"],
  handler: inCluster(saveconfigHandler),
};

const HOST_NAME = /^[A-Za-z0-9][\w.-]{0,252}$/;

function meetHandler(call: Call, cluster: ClusterNode): void {
  if (call.argc > 5) return replyUnknownSubcommand(call);
  const port = call.argInteger(3);
  if (port === undefined) {
    return call.reply.error(
      `ERR Invalid base port specified: ${call.argPrinted(3)}`,
    );
  }
  const busPort = call.argc === 5
    ? call.argInteger(4)
    : port + BigInt(BUS_PORT_DISTANCE);
  if (busPort === undefined) {
    return call.reply.error(
      `ERR Invalid bus port specified: ${call.argPrinted(4)}`,
    );
  }
  const host = call.argPrinted(2);
  const arePorts = [port, busPort].every((each) =>
    each > 0n && each <= PORT_MAX
  );
  // Redis takes only IP addresses. Nodes that go by names may have certificates only for those.
  const own = optionsOf(call.services).clusterAnnounceIp;
  const isName = !!own && isIP(own) === 0 && HOST_NAME.test(host);
  if (isIP(host) === 0 && !isName || !arePorts) {
    return call.reply.error(
      `ERR Invalid node address specified: ${host}:${call.argPrinted(3)}`,
    );
  }
  cluster.meet(call, { host, port: Number(port), busPort: Number(busPort) });
}

function readReplicate(call: Call): ClusterRequest | string {
  if (call.argc === 3) return { kind: "replicate", master: call.argPrinted(2) };
  if (call.argc > 4) return unknownSubcommand(call);
  return call.argIs(2, "no") && call.argIs(3, "one")
    ? { kind: "replicate nobody" }
    : errors.SYNTAX;
}

function readReset(call: Call): ClusterRequest | string {
  if (call.argc > 3) return unknownSubcommand(call);
  const isHard = call.argc === 3 && call.argIs(2, "hard");
  return call.argc === 3 && !isHard && !call.argIs(2, "soft")
    ? errors.SYNTAX
    : { kind: "reset", isHard };
}

function preferredHandler(call: Call, cluster: ClusterNode): void {
  const choice = call.argWord(2);
  if (choice !== "yes" && choice !== "no") {
    return call.reply.error(errors.SYNTAX);
  }
  cluster.tracker.prefer(choice === "yes");
  call.reply.ok();
}

function failoverHandler(call: Call, cluster: ClusterNode): void {
  if (call.argc > 3) return replyUnknownSubcommand(call);
  const mode = call.argc === 2 ? undefined : call.argWord(2);
  if (mode !== undefined && mode !== "force" && mode !== "takeover") {
    return call.reply.error(errors.SYNTAX);
  }
  const { shard } = cluster;
  const goesOnAlone = mode === "takeover" && shard.lacksCopies &&
    optionsOf(call.services).clusterMinInSync === 0;
  // Nobody is as fast as a replica whose master is gone: what is asked for is done.
  if (mode !== undefined && shard.hasTakenOver && !goesOnAlone) {
    return call.reply.ok();
  }
  const isNeeded = goesOnAlone || mode !== undefined && shard.awaitsTakeover;
  if (cluster.view.isMaster && !isNeeded) {
    return call.reply.error(
      "ERR You should send CLUSTER FAILOVER to a replica",
    );
  }
  // As in Redis, a handover is acknowledged at once, but only if nothing speaks against it.
  if (shard.mayTakeHandover && (mode === undefined || !call.canBlock)) {
    shard.failOver(mode);
    return call.reply.ok();
  }
  if (!call.canBlock) {
    return call.reply.error(
      "ERR This failover may fail, so it is not allowed in a transaction or script",
    );
  }
  UnfinishedCommand.replyAfter(call, async () => {
    shard.failOver(mode);
    const aborted = await shard.failoverOutcome(mode);
    const text = [aborted, shard.problem].filter(Boolean).join(". ");
    return ({ reply }) => aborted ? reply.error(`ERR ${text}`) : reply.ok();
  });
}

function readEpoch(call: Call): ClusterRequest | string {
  const epoch = call.argInteger(2);
  if (epoch === undefined) return errors.NOT_AN_INTEGER;
  return epoch >= 0n && epoch <= Number.MAX_SAFE_INTEGER
    ? { kind: "set epoch", epoch: Number(epoch) }
    : `ERR Invalid config epoch specified: ${epoch}`;
}

function saveconfigHandler(call: Call, cluster: ClusterNode): void {
  const { identity } = cluster.tracker;
  const problem = identity.become(identity.ids);
  if (problem === undefined) call.reply.ok();
  else {
    call.reply.error(`ERR error saving the cluster node config: ${problem}`);
  }
}
