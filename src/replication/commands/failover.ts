/** Handing the part of the master over to a replica. */

import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import { Replication } from "../node/replication.ts";
import type { FailoverRequest } from "../protocol/mod.ts";

/** `FAILOVER` */
export const failover: CommandSpec = {
  name: "failover",
  summary: "Swaps roles with a replica once it has caught up.",
  since: "6.2.0",
  group: "server",
  complexity: "O(1)",
  arity: -1,
  flags: ["admin", "noscript", "stale"],
  arguments: [
    block("target", [
      string("host"),
      integer("port"),
      token("force", "FORCE", OPTIONAL),
    ], { token: "TO", optional: true }),
    token("abort", "ABORT", OPTIONAL),
    integer("milliseconds", { token: "TIMEOUT", optional: true }),
  ],
  traits: { scope: "node", awaitsTransfers: true },
  handler: failoverHandler,
};

function failoverHandler(call: Call): void {
  const { reply, services: { cluster } } = call;
  const replication = call.services.get(Replication);
  if (cluster !== undefined) {
    reply.error(
      "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.",
    );
    return;
  }
  if (call.argc === 2 && call.argIs(1, "abort")) {
    if (replication.abortFailover()) reply.ok();
    else reply.error("ERR No failover in progress.");
    return;
  }
  const request = readRequest(call);
  if (request === undefined) return;
  const problem = problemOf(replication, request) ??
    replication.beginFailover(request);
  if (problem === undefined) reply.ok();
  else reply.error(`ERR ${problem}`);
}

/** The reason why this server cannot fail over, whoever the target is. */
function problemOf(
  { failover, master, replicas }: Replication,
  { target, timeoutMs, isForced }: FailoverRequest,
): string | undefined {
  if (failover !== "no-failover") return "FAILOVER already in progress.";
  if (master !== undefined) {
    return "FAILOVER is not valid when server is a replica.";
  }
  if (replicas.length === 0) return "FAILOVER requires connected replicas.";
  return isForced && (timeoutMs === undefined || target === undefined)
    ? "FAILOVER with force option requires both a timeout and target HOST and IP."
    : undefined;
}

/** The options, each of which may be there once; undefined after an error. */
function readRequest(call: Call): FailoverRequest | undefined {
  let target: FailoverRequest["target"] = undefined;
  let timeoutMs: number | undefined = undefined;
  let isForced = false;
  for (let i = 1; i < call.argc; i++) {
    const option = call.argWord(i);
    const valueCount = call.argc - i - 1;
    if (option === "timeout" && timeoutMs === undefined && valueCount >= 1) {
      const number = call.needInteger(++i);
      if (number === undefined) return undefined;
      if (number <= 0n) {
        return call.refuse("ERR FAILOVER timeout must be greater than 0");
      }
      timeoutMs = Number(number);
    } else if (option === "to" && target === undefined && valueCount >= 2) {
      const host = call.argText(++i);
      const port = call.needInteger(++i);
      if (port === undefined) return undefined;
      target = { host, port: Number(port) };
    } else if (option === "force" && !isForced) isForced = true;
    else return call.refuse(errors.SYNTAX);
  }
  return { target, timeoutMs, isForced };
}
