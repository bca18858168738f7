/** Waiting until what a client has written is safe elsewhere, or on the disk. */

import type { Reply } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import { everywhere } from "../../framework/forwarding_policy.ts";
import { type CommandSpec, integer } from "../../framework/spec.ts";
import { readTimeoutMs } from "../../framework/timeout.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Replication } from "../node/replication.ts";
import type { ReplicaFigures } from "../protocol/mod.ts";

/** `WAIT` */
export const wait: CommandSpec = {
  name: "wait",
  summary: "Waits for replicas to acknowledge this connection's writes.",
  since: "3.0.0",
  group: "generic",
  complexity: "O(1)",
  arity: 3,
  flags: ["blocking"],
  acl: ["connection"],
  tips: ["request_policy:all_shards", "response_policy:agg_min"],
  arguments: [integer("numreplicas"), integer("timeout")],
  traits: {
    scope: "cluster",
    forwarding: everywhere("least"),
    isLocalInTransaction: true,
  },
  handler: waitHandler,
};

/** `WAITAOF` */
export const waitaof: CommandSpec = {
  name: "waitaof",
  summary:
    "Waits for this connection's writes to reach the disk, here or on replicas.",
  since: "7.2.0",
  group: "generic",
  complexity: "O(1)",
  arity: 4,
  flags: ["blocking"],
  acl: ["connection"],
  tips: ["request_policy:all_shards", "response_policy:agg_min"],
  arguments: [integer("numlocal"), integer("numreplicas"), integer("timeout")],
  traits: {
    scope: "cluster",
    forwarding: everywhere("least of each"),
    isLocalInTransaction: true,
  },
  handler: waitaofHandler,
};

/** Only a master knows how far replicas are. */
function notOnReplica(name: string, more: string): string {
  return `ERR ${name} cannot be used with replica instances. Please also note that ${more}`;
}

function waitHandler(call: Call): void {
  const { client, reply, services: { blocking } } = call;
  const replication = call.services.get(Replication);
  if (replication.master !== undefined) {
    reply.error(notOnReplica(
      "WAIT",
      "since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.",
    ));
    return;
  }
  const wanted = call.needInteger(1);
  if (wanted === undefined) return;
  const timeoutMs = readTimeoutMs(call, 2);
  if (timeoutMs === undefined) return;
  const { writtenOffset } = writtenBy(call);
  const count = () =>
    countOnline(replication, ({ offset }) => offset >= writtenOffset);
  if (count() >= wanted || !call.canBlock) {
    reply.integer(count());
    return;
  }
  blocking.block(call, {
    keys: [],
    reason: "replicas",
    timeoutMs,
    onTimeout: (late) => late.integer(count()),
  });
  replication.awaitCopies(client, () => count() >= wanted);
}

/**
 * How far the client has written. A script runs commands for it, and so does whichever
 * proxy client is free on another node: for these, everything counts.
 */
function writtenBy(
  { client, services }: Call,
): Pick<Client, "writtenOffset" | "writtenPosition"> {
  const { offset } = services.get(Replication).stream;
  if (client.origin !== undefined || client.isScript) {
    return { writtenOffset: offset, writtenPosition: services.effects.offset };
  }
  return {
    // The stream may have restarted at a lower offset since, as after CLUSTER RESET.
    writtenOffset: Math.min(client.writtenOffset, offset),
    writtenPosition: client.writtenPosition,
  };
}

/** How many replicas that are sent the stream have got somewhere. */
function countOnline(
  { replicas }: Replication,
  isThere: (replica: ReplicaFigures) => boolean,
): number {
  return replicas.filter((one) => one.state === "online" && isThere(one))
    .length;
}

function waitaofHandler(call: Call): void {
  const { client, reply, services: { blocking } } = call;
  const replication = call.services.get(Replication);
  const local = call.needInteger(1);
  if (local === undefined) return;
  if (local !== 0n && local !== 1n) {
    return reply.error("ERR value is out of range, value must between 0 and 1");
  }
  const wanted = call.argInteger(2);
  if (wanted === undefined || wanted < 0n) {
    return reply.error("ERR value is out of range, must be positive");
  }
  const timeoutMs = readTimeoutMs(call, 3);
  if (timeoutMs === undefined) return;
  if (replication.master !== undefined) {
    reply.error(notOnReplica(
      "WAITAOF",
      "writes to replicas are just local and are not propagated.",
    ));
    return;
  }
  const { writtenOffset, writtenPosition } = writtenBy(call);
  const { watermark } = call.services.get(Storage);
  const isOnDisk = () => watermark.covers(writtenPosition);
  const count = () =>
    countOnline(replication, (one) => one.syncedOffset >= writtenOffset);
  /** The file that the client waits for has been turned off. */
  const isInVain = () => local > 0n && !watermark.isLogged;
  const isDone = () =>
    isInVain() || (count() >= wanted && (local === 0n || isOnDisk()));
  const write = (to: Reply) => {
    if (isInVain()) {
      to.error(
        "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.",
      );
      return;
    }
    to.array(2);
    to.integer(isOnDisk() ? 1 : 0);
    to.integer(count());
  };
  if (isDone() || !call.canBlock) {
    write(reply);
    return;
  }
  blocking.block(call, {
    keys: [],
    reason: "replicas",
    timeoutMs,
    onTimeout: write,
  });
  replication.awaitCopies(client, isDone);
}
