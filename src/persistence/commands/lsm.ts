/** The LSM store: a container command of AiKv's own. */

import type { Call } from "../../framework/call.ts";
import { replyHelp } from "../../framework/help.ts";
import type { LsmControl, LsmFigures } from "../../framework/services.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";

/** A subcommand; all are for administrators. */
function subcommand(
  name: string,
  summary: string,
  run: (call: Call, lsm: LsmControl) => void,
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
      const { lsm } = call.services;
      if (lsm !== undefined) run(call, lsm);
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

function lsmCheckpoint(call: Call, lsm: LsmControl): void {
  const start = lsm.checkpoint();
  if (start === "running") {
    call.reply.error("ERR A checkpoint is already in progress");
  } else if (start === "failed") {
    call.reply.error(
      "ERR Can't start a checkpoint. Please check the server logs for more information.",
    );
  } else call.reply.simple(CHECKPOINT_REPLIES[start]);
}

function lsmBackup(call: Call, lsm: LsmControl): void {
  const { config } = call.services;
  // As CONFIG SET dir: who may administer data need not be let at the machine.
  if (
    !config.allows("enable-protected-configs", call.client.port.isLoopback)
  ) return call.reply.error(NO_BACKUP);
  const directory = call.argText(2);
  if (directory === "" || directory.includes("\0")) {
    return call.reply.error("ERR invalid directory");
  }
  const problem = lsm.backUp(directory);
  if (problem === undefined) call.reply.simple("Background backup started");
  else call.reply.error(`ERR ${problem}`);
}

function lsmCompact(call: Call, lsm: LsmControl): void {
  const problem = lsm.compact();
  if (problem === undefined) call.reply.simple("Background compaction started");
  else call.reply.error(`ERR ${problem}`);
}

function lsmScrub(call: Call, lsm: LsmControl): void {
  if (lsm.scrub()) call.reply.simple("Background scrub started");
  else call.reply.error("ERR A scrub is already in progress");
}

function lsmStats(call: Call, lsm: LsmControl): void {
  const lines = figureLines(lsm.figures());
  call.reply.map(lines.length);
  for (const [name, value] of lines) {
    call.reply.text(name);
    if (Number.isSafeInteger(value)) call.reply.integer(Number(value));
    else if (typeof value === "number") call.reply.double(value);
    else call.reply.text(value);
  }
}

const HELP = [
  "BACKUP <directory>",
  "    Back up the store, including all changes so far, to a new directory.",
  "CHECKPOINT",
  "    Write pending changes to the store.",
  "COMPACT",
  "    Compact all SSTables, discarding overwritten and deleted entries.",
  "EVICT",
  "    Evict from memory all keys whose current value is in the store.",
  "SCRUB",
  "    Verify the checksums of all SSTables.",
  "STATS",
  "    Return statistics about the store.",
];

/** `LSM` */
export const lsm: CommandSpec = {
  name: "lsm",
  summary: "A container for LSM engine commands.",
  since: "0.1.0",
  group: "lsm",
  complexity: "Depends on subcommand.",
  arity: -2,
  flags: [],
  subcommands: [
    subcommand(
      "backup",
      "Backs up the LSM store in the background, using hard links where possible.",
      lsmBackup,
      {
        complexity: "O(N) where N is the number of tables",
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
      (call, control) => call.reply.integer(control.evictAll()),
      { complexity: "O(N) where N is the number of keys in memory" },
    ),
    subcommand(
      "help",
      "Returns helpful text about the different subcommands.",
      () => {},
      {
        flags: ["loading", "stale"],
        handler: (call) => replyHelp(call, HELP),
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

/** Figures by name, for INFO and LSM STATS. */
export function figureLines(
  { store, checkpoints, disk, ...figures }: LsmFigures,
): [name: string, value: string | number][] {
  const lines: [string, string | number][] = store.levels.flatMap(
    (level, index) =>
      level.tables === 0 ? [] : [
        [`level${index}_tables`, level.tables],
        [`level${index}_bytes`, level.fileBytes],
        [`level${index}_entries`, level.entries],
        [`level${index}_tombstones`, level.tombstones],
      ],
  );
  return [
    ...lines,
    ["file_bytes", store.fileBytes],
    ["log_bytes", checkpoints.currentBytes],
    ["max_disk_bytes", disk.limitBytes],
    ["live_bytes", disk.liveBytes],
    ["disk_evicted_keys", disk.evictedKeys],
    ["disk_limit_reached", Number(disk.isFull)],
    ["write_amplification", round(store.writeAmplification)],
    ["space_amplification", round(store.spaceAmplification)],
    ["memory_bytes", store.memoryBytes],
    ["cache_bytes", store.cacheBytes],
    ["cache_hits", store.cacheHits],
    ["cache_misses", store.cacheMisses],
    ["secondary_cache_max_bytes", store.secondaryCache.limitBytes],
    ["secondary_cache_bytes", store.secondaryCache.memoryBytes],
    ["secondary_cache_blocks", store.secondaryCache.blocks],
    ["secondary_cache_hits", store.secondaryCache.hits],
    ["secondary_cache_misses", store.secondaryCache.misses],
    ["fetches", figures.fetches],
    ["page_fetches", figures.pages.fetches],
    ["page_cached_pages", figures.pages.cachedPages],
    ["page_cached_bytes", figures.pages.cachedBytes],
    ["page_swap_bytes", figures.pages.swapBytes],
    ["lookups", store.lookups],
    ["lookups_found", store.found],
    ["filter_checks", store.filterChecks],
    ["filter_useful", store.filterUseful],
    ["filter_wrong", store.filterWrong],
    ["file_reads", store.reads],
    ["file_read_bytes", store.readBytes],
    ["evicted_keys", figures.evicted],
    ["stalled_commands", figures.stalls],
    ["checkpoints", store.batches],
    ["checkpoint_in_progress", Number(checkpoints.isRewriting)],
    ["last_checkpoint_status", checkpoints.isLastRewriteOk ? "ok" : "err"],
    ["last_checkpoint_sec", checkpoints.lastRewriteSeconds],
    ["checkpoint_stalls", store.stalls],
    ["checkpoint_stall_ms", Math.round(store.stallMs)],
    ["merge_in_progress", Number(store.isMerging)],
    ["compactions", store.compactions],
    ["compacted_bytes", store.compactedWrittenBytes],
    ["compact_in_progress", Number(figures.isCompacting)],
    ["scrubbed_tables", store.scrubbedTables],
    ["tables_to_scrub", figures.tablesToScrub],
    ["corrupt_tables", store.corruptTables.length],
    ["corrupt_table_names", store.corruptTables.join(",")],
    ["background_errors", store.backgroundErrors],
    ["last_background_error", store.lastBackgroundError],
    ["last_backup_status", figures.backupStatus],
    ["last_backup_sec", figures.backupSeconds],
  ];
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}
