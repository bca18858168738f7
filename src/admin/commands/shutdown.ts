/** Stopping the server. */

import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  type CommandSpec,
  oneOf,
  OPTIONAL,
  token,
} from "../../framework/spec.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Scripting } from "../../scripting/node/scripting.ts";

/** `SHUTDOWN` */
export const shutdown: CommandSpec = {
  name: "shutdown",
  summary:
    "Stops the server, after a snapshot if one is configured or requested.",
  since: "1.0.0",
  group: "server",
  complexity: "O(N) for N keys saved",
  arity: -1,
  flags: [
    "admin",
    "noscript",
    "loading",
    "stale",
    "sentinel",
    "no_multi",
    "allow_busy",
  ],
  history: [["7.0.0", "Accepts `NOW`, `FORCE` and `ABORT`."], [
    "9.0.0",
    "Accepts `SAFE` and `FAILOVER`.",
  ]],
  arguments: [
    oneOf(
      "save-selector",
      [token("nosave", "NOSAVE"), token("save", "SAVE")],
      OPTIONAL,
    ),
    token("now", "NOW", { since: "7.0.0", optional: true }),
    token("force", "FORCE", { since: "7.0.0", optional: true }),
    token("safe", "SAFE", { since: "9.0.0", optional: true }),
    token("failover", "FAILOVER", { since: "9.0.0", optional: true }),
    token("abort", "ABORT", { since: "7.0.0", optional: true }),
  ],
  traits: { scope: "node", awaitsTransfers: true },
  handler: shutdownHandler,
};

function shutdownHandler(call: Call): void {
  const given = {
    nosave: false,
    save: false,
    now: false,
    force: false,
    safe: false,
    failover: false,
  };
  let abort = false;
  for (let i = 1; i < call.argc; i++) {
    const word = call.argWord(i);
    if (word === "abort") abort = true;
    else if (Object.hasOwn(given, word)) {
      given[word as keyof typeof given] = true;
    } else return call.reply.error(errors.SYNTAX);
  }
  const { nosave, save, now, force, safe, failover } = given;
  if ((abort && Object.values(given).includes(true)) || (nosave && save)) {
    return call.reply.error(errors.SYNTAX);
  }
  const { cluster, lifecycle } = call.services;
  // In a cluster a master hands over to a replica without being asked to.
  if (failover && cluster === undefined) {
    return call.reply.error(
      "ERR SHUTDOWN FAILOVER is only supported in cluster mode.",
    );
  }
  if (abort) {
    if (lifecycle.abortShutdown()) call.reply.ok();
    else call.reply.error("ERR No shutdown in progress.");
    return;
  }
  const busyText = nosave ? undefined : call.services.get(Scripting).busyText();
  if (busyText !== undefined) return call.reply.error(busyText);
  const { appendOnly, snapshots } = call.services.get(Storage);
  const discards = !save && !snapshots.saving.hasSavePoints &&
    appendOnly.control.hasOnlyCopy;
  if (discards && !nosave && !force) return call.reply.error(ONLY_COPY);
  // A client that ends the server gets no reply. If it failed, the log has the reason.
  const outcome = lifecycle.shutdown({
    save: save ? true : nosave ? false : undefined,
    now,
    force,
    safe,
  });
  if (outcome === "failed") call.reply.error(FAILED);
  else if (outcome === "waiting") awaitEnd(call);
}

const ONLY_COPY =
  "ERR The AOF was deleted or replaced, so a shutdown would lose the data. The log says how to save it; SHUTDOWN NOSAVE discards it";
const FAILED = "ERR Errors trying to SHUTDOWN. Check logs.";

function awaitEnd(call: Call): void {
  const { client, services: { blocking, lifecycle } } = call;
  blocking.block(call, {
    keys: [],
    timeoutMs: 0,
    onTimeout: (reply) => reply.error(FAILED),
    reason: "shutdown",
  });
  const { wait } = client;
  lifecycle.awaitEnd(() => {
    if (client.wait === wait && wait?.state === "blocked") {
      wait.unblock("timeout");
    }
  });
}
