/** Queueing commands and running them as one. */

import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import type { CommandSpec } from "../../framework/spec.ts";

/** `MULTI` */
export const multi: CommandSpec = {
  name: "multi",
  summary: "Begins queuing commands for EXEC.",
  since: "1.2.0",
  group: "transactions",
  complexity: "O(1)",
  arity: 1,
  flags: ["noscript", "loading", "stale", "fast", "allow_busy"],
  acl: ["transaction"],
  traits: { scope: "node", inStream: { role: "multi" }, isNeverQueued: true },
  handler: multiHandler,
};

/** `EXEC` */
export const exec: CommandSpec = {
  name: "exec",
  summary:
    "Runs the queued commands atomically, unless a watched key has changed.",
  since: "1.2.0",
  group: "transactions",
  complexity: "The sum of the queued commands",
  arity: 1,
  flags: ["noscript", "loading", "stale", "skip_slowlog"],
  acl: ["transaction"],
  traits: { scope: "node", isNeverQueued: true, runsQueue: true },
  handler: execHandler,
};

/** `DISCARD` */
export const discard: CommandSpec = {
  name: "discard",
  summary: "Drops the queued commands and leaves the transaction.",
  since: "2.0.0",
  group: "transactions",
  complexity: "O(N) for N queued commands",
  arity: 1,
  flags: ["noscript", "loading", "stale", "fast", "allow_busy"],
  acl: ["transaction"],
  traits: { scope: "node", isNeverQueued: true },
  handler: discardHandler,
};

function multiHandler(call: Call): void {
  const { client } = call;
  if (client.inMulti) {
    call.reply.error("ERR MULTI calls can not be nested");
    return;
  }
  client.inMulti = true;
  call.reply.ok();
}

function execHandler(call: Call): void {
  const { client, services } = call;
  if (!client.inMulti) {
    call.reply.error("ERR EXEC without MULTI");
    return;
  }
  // The reply tells whether watched keys have changed.
  client.knowsData ||= client.watched.length > 0 || client.isDirtyCas;
  if (client.multiFailed) {
    call.reply.error(errors.execAbort(client.unseenRefusal));
  } else if (client.isDirtyCas || services.watches.anyExpired(client)) {
    call.reply.nullArray();
  } else {
    services.watches.unwatchAll(client);
    if (services.cluster === undefined) return begin(call);
    return services.cluster.beginTransaction(call, begin);
  }
  services.executor.discardTransaction(client);
}

function begin(call: Call): void {
  call.reply.array(call.client.queue.length);
  runQueue(call, 0);
}

/**
 * Runs what was queued, from a place on, and ends the transaction; all its
 * effects belong to one batch. A script that takes long interrupts it.
 */
function runQueue(call: Call, start: number): void {
  const { client, x, services } = call;
  const { queue } = client;
  // Nested calls change `call`, so nothing of it is kept across one.
  const hasFrame = x.framePush() !== 0;
  for (let i = start; i < queue.length; i++) {
    const { entry, frame } = queue[i];
    if (!hasFrame || x.frameLoad(frame) === 0) {
      call.reply.error(errors.OUT_OF_MEMORY);
      continue;
    }
    services.engine.evictBetweenCommands();
    services.executor.executeQueued(client, entry);
    if (!client.isBlocked) continue;
    x.framePop();
    call.suppressEffect();
    return runQueueLater(call, i + 1);
  }
  if (hasFrame) x.framePop();
  // The commands have propagated themselves.
  call.suppressEffect();
  services.executor.discardTransaction(client);
}

function runQueueLater(call: Call, start: number): void {
  call.services.executor.afterScript(call.client, () => runQueue(call, start));
}

function discardHandler(call: Call): void {
  const { client, services } = call;
  if (!client.inMulti) {
    call.reply.error("ERR DISCARD without MULTI");
    return;
  }
  services.executor.discardTransaction(client);
  call.reply.ok();
}
