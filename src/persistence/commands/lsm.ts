/** The LSM store: a container command of AiKv's own. */

import type { Call } from "../../framework/call.ts";
import { helpHandler } from "../../framework/help.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import type { LsmEngine } from "../node/lsm_engine.ts";
import { Storage } from "../node/storage.ts";
import { figureLines } from "./info_lsm.ts";

/** A subcommand; all are for administrators. */
function subcommand(
  name: string,
  summary: string,
  run: (call: Call, engine: LsmEngine) => void,
  more: Partial<CommandSpec> = {},
): CommandSpec {
  return {
    name,
    summary,
    since: "0.1.0",
    group: "lsm",
    complexity: "O(1)",
    arity: 2,
    flags: ["admin", "noscript", "no_async_loading"],
    handler: (call) => {
      const { engine } = call.services.get(Storage);
      if (engine !== undefined) run(call, engine);
      else call.reply.error(NO_STORE);
    },
    ...more,
  };
}

const NO_STORE = "ERR LSM commands require storage-engine lsm";

const NO_BACKUP =
  'ERR LSM BACKUP command not allowed. If the enable-protected-configs option is set to "local", you can run it from a local connection, otherwise you need to set this option in the configuration file, and then restart the server.';

const CHECKPOINT_REPLIES = {
  started: "Checkpoint started",
  scheduled: "Checkpoint scheduled",
} as const;

function lsmCheckpoint(call: Call): void {
  const start = call.services.get(Storage).appendOnly.rewrite();
  if (start === "running") {
    call.reply.error("ERR A checkpoint is already in progress");
  } else if (start === "failed") {
    call.reply.error(
      "ERR Can't start a checkpoint. Please check the server logs for more information.",
    );
  } else call.reply.simple(CHECKPOINT_REPLIES[start]);
}

function lsmBackup(call: Call, engine: LsmEngine): void {
  const { config } = call.services;
  // As CONFIG SET dir: who may administer data need not be let at the machine.
  if (
    !config.allows("enable-protected-configs", call.client.port.isLoopback)
  ) return call.reply.error(NO_BACKUP);
  const directory = call.argText(2);
  if (directory === "" || directory.includes("\0")) {
    return call.reply.error("ERR invalid directory");
  }
  const problem = engine.maintenance.backUp(directory);
  if (problem === undefined) call.reply.simple("Background backup started");
  else call.reply.error(`ERR ${problem}`);
}

function lsmCompact(call: Call, engine: LsmEngine): void {
  const problem = engine.maintenance.compact();
  if (problem === undefined) call.reply.simple("Background compaction started");
  else call.reply.error(`ERR ${problem}`);
}

function lsmScrub(call: Call, engine: LsmEngine): void {
  if (engine.maintenance.scrub()) call.reply.simple("Background scrub started");
  else call.reply.error("ERR A scrub is already in progress");
}

function lsmStats(call: Call, engine: LsmEngine): void {
  const lines = figureLines(engine.figures());
  call.reply.map(lines.length);
  for (const [name, value] of lines) {
    call.reply.text(name);
    if (Number.isSafeInteger(value)) call.reply.integer(Number(value));
    else if (typeof value === "number") call.reply.double(value);
    else call.reply.text(value);
  }
}

/** `LSM` */
export const lsm: CommandSpec = {
  name: "lsm",
  summary: "Inspects and maintains the LSM store.",
  since: "0.1.0",
  group: "lsm",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    subcommand(
      "backup",
      "Backs up the LSM store in the background, using hard links where possible.",
      lsmBackup,
      {
        complexity: "O(N) for N SSTables",
        arity: 3,
        arguments: [string("directory")],
      },
    ),
    subcommand(
      "checkpoint",
      "Writes all changed keys to the LSM store in the background.",
      lsmCheckpoint,
    ),
    subcommand(
      "compact",
      "Compacts all SSTables in the background.",
      lsmCompact,
    ),
    subcommand(
      "evict",
      "Removes from memory all keys that are unchanged since they were stored.",
      (call, engine) => call.reply.integer(engine.evictAll()),
      { complexity: "O(N) for N keys in memory" },
    ),
    subcommand(
      "help",
      "Lists the subcommands.",
      () => {},
      {
        flags: ["loading", "stale"],
        handler: helpHandler,
      },
    ),
    subcommand(
      "scrub",
      "Verifies the checksums of all SSTables in the background.",
      lsmScrub,
    ),
    subcommand("stats", "Returns statistics of the LSM store.", lsmStats, {
      tips: ["nondeterministic_output"],
    }),
  ],
};
