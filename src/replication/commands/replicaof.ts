/** Choosing a master to follow. */

import { PORT_MAX } from "../../base/address.ts";
import { equalsIgnoringCase, untilNul } from "../../base/byte_string.ts";
import type { Call } from "../../framework/call.ts";
import { clientInfoLine } from "../../framework/client_info.ts";
import {
  block,
  type CommandSpec,
  integer,
  oneOf,
  string,
  token,
} from "../../framework/spec.ts";
import { Replication } from "../node/replication.ts";

/** `REPLICAOF` */
export const replicaof: CommandSpec = {
  name: "replicaof",
  summary: "Replicates from another server or, with NO ONE, becomes a master.",
  since: "5.0.0",
  group: "server",
  complexity: "O(1)",
  arity: 3,
  flags: ["admin", "noscript", "stale", "no_async_loading"],
  arguments: [
    oneOf("args", [
      block("host-port", [string("host"), integer("port")]),
      block("no-one", [token("no", "NO"), token("one", "ONE")]),
    ]),
  ],
  traits: { scope: "node", awaitsTransfers: true },
  handler: replicaofHandler,
};

/** `SLAVEOF` */
export const slaveof: CommandSpec = {
  ...replicaof,
  name: "slaveof",
  summary: "Is the older name of REPLICAOF.",
  since: "1.0.0",
  docFlags: ["deprecated"],
  deprecatedSince: "5.0.0",
  replacedBy: "`REPLICAOF`",
};

function replicaofHandler(call: Call): void {
  const { client, reply, nowMs, services: { config, log, network } } = call;
  const replication = call.services.get(Replication);
  if (config.values.clusterEnabled) {
    reply.error("ERR REPLICAOF not allowed in cluster mode.");
    return;
  }
  if (replication.failover !== "no-failover") {
    reply.error("ERR REPLICAOF not allowed while failing over.");
    return;
  }
  const { master } = replication;
  const info = () => clientInfoLine(client, nowMs, client.port.argumentBytes());
  if (call.argIs(1, "no") && call.argIs(2, "one")) {
    if (master !== undefined) {
      replication.follower.promote();
      log.replication.notice(
        `MASTER MODE enabled (user request from '${info()}')`,
      );
    }
    reply.ok();
    return;
  }
  if (client.isReplica) {
    reply.error("ERR Command is not valid when client is a replica.");
    return;
  }
  if (network.refusal !== undefined) {
    reply.error(`ERR REPLICAOF not allowed: ${network.refusal}.`);
    return;
  }
  const port = call.argInteger(2);
  if (port === undefined || port < 0n || port > PORT_MAX) {
    reply.error("ERR Invalid master port");
    return;
  }
  const host = untilNul(call.argText(1));
  if (
    master !== undefined && equalsIgnoringCase(master.host, host) &&
    master.port === Number(port) && master.refusal === undefined
  ) {
    log.replication.notice(
      "REPLICAOF names the current master, and changes nothing.",
    );
    reply.simple("OK Already connected to specified master");
    return;
  }
  replication.follower.follow({ host, port: Number(port) });
  log.replication.notice(
    `REPLICAOF ${host}:${port} enabled (user request from '${info()}')`,
  );
  reply.ok();
}
