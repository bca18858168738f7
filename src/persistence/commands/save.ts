/** Saving the data: SAVE, BGSAVE, LASTSAVE. */

import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { type CommandSpec, token } from "../../framework/spec.ts";
import { Storage } from "../node/storage.ts";

/** `SAVE` */
export const save: CommandSpec = {
  name: "save",
  summary: "Writes a snapshot while all clients wait.",
  since: "1.0.0",
  group: "server",
  complexity: "O(N) for N bytes of data",
  arity: 1,
  flags: ["admin", "noscript", "no_async_loading", "no_multi"],
  traits: { scope: "node" },
  handler: saveHandler,
};

/** `BGSAVE` */
export const bgsave: CommandSpec = {
  name: "bgsave",
  summary: "Starts, schedules or cancels a background snapshot.",
  since: "1.0.0",
  group: "server",
  complexity: "O(1)",
  arity: -1,
  flags: ["admin", "noscript", "no_async_loading"],
  history: [
    ["3.2.2", "Accepts `SCHEDULE`."],
    ["8.1.0", "Accepts `CANCEL`."],
  ],
  arguments: [
    token("schedule", "SCHEDULE", { since: "3.2.2", optional: true }),
    token("cancel", "CANCEL", { since: "8.1.0", optional: true }),
  ],
  traits: { scope: "node" },
  handler: bgsaveHandler,
};

/** `LASTSAVE` */
export const lastsave: CommandSpec = {
  name: "lastsave",
  summary: "Reports when a snapshot last succeeded, in Unix seconds.",
  since: "1.0.0",
  group: "server",
  complexity: "O(1)",
  arity: 1,
  flags: ["loading", "stale", "fast"],
  acl: ["admin", "dangerous"],
  tips: ["nondeterministic_output"],
  traits: { scope: "node" },
  handler: lastsaveHandler,
};

function saveHandler(call: Call): void {
  const { snapshots } = call.services.get(Storage);
  if (snapshots.isSavingInBackground) {
    return call.reply.error("ERR Background save already in progress");
  }
  if (snapshots.saving.save()) call.reply.ok();
  else call.reply.error("ERR");
}

function bgsaveHandler(call: Call): void {
  const { appendOnly, engine, snapshots } = call.services.get(Storage);
  if (call.argc === 2 && call.argIs(1, "cancel")) return cancelSave(call);
  if (call.argc > 2 || (call.argc === 2 && !call.argIs(1, "schedule"))) {
    return call.reply.error(errors.SYNTAX);
  }
  if (snapshots.isSavingInBackground) {
    return call.reply.error("ERR Background save already in progress");
  }
  const isOtherActive = engine === undefined && appendOnly.isRewriting;
  if (isOtherActive && call.canBlock && call.argc === 1) {
    return call.reply.error(
      "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE SCHEDULE in order to schedule a BGSAVE whenever possible.",
    );
  }
  // Half a transaction or script is not to be seen.
  if (isOtherActive || !call.canBlock) {
    snapshots.saving.isScheduled = true;
    call.reply.simple("Background saving scheduled");
  } else if (snapshots.saving.saveInBackground()) {
    call.reply.simple("Background saving started");
  } else call.reply.error("ERR");
}

/** Files written so far are removed; the last whole one stays. */
function cancelSave({ services, reply }: Call): void {
  const { snapshots } = services.get(Storage);
  if (snapshots.isSavingInBackground) {
    snapshots.saving.giveUp();
    reply.simple("Background saving cancelled");
  } else if (snapshots.saving.isScheduled) {
    snapshots.saving.isScheduled = false;
    reply.simple("Scheduled background saving cancelled");
  } else {
    reply.error(
      "ERR Background saving is currently not in progress or scheduled",
    );
  }
}

function lastsaveHandler(call: Call): void {
  call.reply.integer(
    call.services.get(Storage).snapshots.saving.lastSaveSeconds,
  );
}
