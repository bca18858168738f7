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
  history: [
    ["7.0.0", "Accepts `NOW`, `FORCE` and `ABORT`."],
    ["9.0.0", "Accepts `SAFE` and `FAILOVER`."],
  ],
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

/** The options but for ABORT, which must be alone. */
const OPTIONS = new Set(["nosave", "save", "now", "force", "safe", "failover"]);

function shutdownHandler(call: Call): void {
  const given = new Set<string>();
  for (let i = 1; i < call.argc; i++) given.add(call.argWord(i));
  const abort = given.size === 1 && given.has("abort");
  const save = given.has("save");
  const nosave = given.has("nosave");
  const force = given.has("force");
  if (!(abort || given.isSubsetOf(OPTIONS)) || (nosave && save)) {
    return call.reply.error(errors.SYNTAX);
  }
  const { cluster, lifecycle } = call.services;
  // In a cluster a master hands over to a replica without being asked to.
  if (given.has("failover") && cluster === undefined) {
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
    now: given.has("now"),
    force,
    safe: given.has("safe"),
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
