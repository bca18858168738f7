/** The conversation between a replica and its master. */

import type { Call } from "../../framework/call.ts";
import { type CommandSpec, integer, string } from "../../framework/spec.ts";
import { Replication, type SyncRequest } from "../node/replication.ts";
import { isOutdatedAikv } from "../protocol/mod.ts";
import { replconfHandler } from "./_traits.ts";

/** `PSYNC` */
export const psync: CommandSpec = {
  name: "psync",
  summary:
    "Requests the replication stream from an offset, or else a full sync.",
  since: "2.8.0",
  group: "server",
  arity: -3,
  flags: ["admin", "noscript", "no_async_loading", "no_multi"],
  arguments: [string("replicationid"), integer("offset")],
  traits: { replies: "irregular", scope: "node" },
  handler: psyncHandler,
};

/** `SYNC` */
export const sync: CommandSpec = {
  name: "sync",
  summary: "Requests a snapshot followed by the replication stream.",
  since: "1.0.0",
  group: "server",
  arity: 1,
  flags: ["admin", "noscript", "no_async_loading", "no_multi"],
  traits: { replies: "irregular", scope: "node" },
  handler: (call) => synchronize(call, () => ({ kind: "sync" })),
};

/** `REPLCONF` */
export const replconf: CommandSpec = {
  name: "replconf",
  summary:
    "Carries settings and acknowledgments between a replica and its master.",
  since: "3.0.0",
  group: "server",
  complexity: "O(1)",
  arity: -1,
  flags: ["admin", "noscript", "loading", "stale", "allow_busy"],
  docFlags: ["syscmd"],
  traits: {
    replies: "irregular",
    scope: "node",
    inStream: { role: "remark" },
    mayFailInStream: true,
  },
  handler: replconfHandler,
};

function psyncHandler(call: Call): void {
  const { client, reply, services: { log } } = call;
  const replication = call.services.get(Replication);
  if (client.isReplica) return;
  const id = call.argText(1);
  if (call.argc > 3 && call.argIs(3, "failover")) {
    if (replication.master === undefined) {
      reply.error("ERR PSYNC FAILOVER can't be sent to a master.");
      return;
    }
    if (id.toLowerCase() !== replication.stream.id) {
      reply.error("ERR PSYNC FAILOVER replid must match my replid.");
      return;
    }
    log.replication.notice(`Failover request received for replid ${id}.`);
    replication.follower.promote();
    log.replication.notice(
      `MASTER MODE enabled (failover request from '${client.address}')`,
    );
  }
  synchronize(call, () => {
    const offset = call.needInteger(2);
    if (offset !== undefined) {
      return { kind: "psync", id, offset: Number(offset) };
    }
    log.replication.warning(
      `Replica ${client.address} asks for synchronization but with a wrong offset`,
    );
    return undefined;
  });
}

/** Makes the client a replica, unless something is in the way, which it is told. */
function synchronize(
  call: Call,
  readRequest: () => SyncRequest | undefined,
): void {
  const { client, reply, services: { log } } = call;
  const replication = call.services.get(Replication);
  if (client.isReplica || client.isMonitor) return;
  const { master, failover } = replication;
  const traits = replication.traitsOf(client);
  const { content, capabilities } = traits;
  const look = call.services.cluster?.standaloneLookOf(client);
  const problem = look?.hasAllKeys === false
    ? `ERR this node has only one shard's keys. Use a tool for clusters, with port ${look.directPort}`
    : isOutdatedAikv(traits)
    ? "ERR this replica's release of AiKv lacks data types that its master has. Upgrade it"
    : failover !== "no-failover"
    ? "NOMASTERLINK Can't SYNC while failing over"
    : master !== undefined && master.state !== "connected"
    ? "NOMASTERLINK Can't SYNC while not connected with my master"
    : client.port.hasUnsentReplies
    ? "ERR SYNC and PSYNC are invalid with pending output"
    : content !== "all" && !capabilities.has("eof")
    ? "ERR Filtered replica requires EOF capability"
    : undefined;
  if (problem !== undefined) {
    reply.error(problem);
    return;
  }
  log.replication.notice(`Replica ${client.address} asks for synchronization`);
  const request = readRequest();
  if (request !== undefined) replication.synchronize(call, request);
}
