/** The metrics of the LSM store, for INFO, LSM STATS and Prometheus. */

import type { InfoOutput } from "../../framework/info_text.ts";
import type { Services } from "../../framework/services.ts";
import { labels, type MetricsText } from "../../monitoring/metrics_text.ts";
import type { LsmFigures } from "../node/figures.ts";
import { Storage } from "../node/storage.ts";

/** Figures of the LSM store that only grow. */
const LSM_COUNTERS = new Set([
  ...["cache_hits", "cache_misses", "fetches", "lookups", "lookups_found"],
  ...["filter_checks", "filter_useful", "filter_wrong", "file_reads"],
  ...["file_read_bytes", "evicted_keys", "stalled_commands", "checkpoints"],
  ...["checkpoint_stalls", "checkpoint_stall_ms", "compactions"],
  ...["compacted_bytes", "scrubbed_tables", "background_errors"],
  ...["secondary_cache_hits", "secondary_cache_misses"],
  "page_fetches",
  "disk_evicted_keys",
]);

/** `# LSM` */
export function writeLsm(out: InfoOutput, services: Services): void {
  const { engine } = services.get(Storage);
  if (engine === undefined) return;
  for (const [name, value] of figureLines(engine.figures())) {
    out.field(`lsm_${name}`, value);
  }
}

/** Adds the `aikv_lsm_*` metrics, if there is a store. */
export function addLsmMetrics(text: MetricsText, services: Services): void {
  const figures = services.get(Storage).engine?.figures();
  if (figures === undefined) return;
  const { levels } = figures.store;
  const addLevels = (
    name: string,
    help: string,
    value: (level: typeof levels[number]) => number,
  ) =>
    text.add(
      `aikv_lsm_level_${name}`,
      "gauge",
      help,
      levels.map((level, index) => ({
        labels: labels({ level: String(index) }),
        value: value(level),
      })),
    );
  addLevels("tables", "Number of SSTables, by level.", ({ tables }) => tables);
  addLevels("bytes", "Bytes on disk, by level.", (level) => level.fileBytes);
  addLevels(
    "entries",
    "Number of entries, by level.",
    ({ entries }) => entries,
  );
  addLevels(
    "tombstones",
    "Number of tombstones, by level.",
    (one) => one.tombstones,
  );
  for (const [field, value] of figureLines(figures)) {
    if (!/^level\d/.test(field)) addLsmFigure(text, field, value);
  }
}

/** Words other than `ok` and `err` are no figures. */
function addLsmFigure(
  text: MetricsText,
  field: string,
  value: string | number,
): void {
  if (typeof value === "string" && value !== "ok" && value !== "err") return;
  const number = typeof value === "number" ? value : Number(value === "ok");
  const isInMs = field.endsWith("_ms");
  const name = `aikv_lsm_${field.replace(/_(?:ms|sec)$/, "_seconds")}`;
  const help = `The ${field} field of LSM STATS.`;
  const figure = isInMs ? number / 1000 : number;
  if (LSM_COUNTERS.has(field)) text.counter(`${name}_total`, help, figure);
  else text.gauge(name, help, figure);
}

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
    ["budget_runtime", Math.round(figures.budget.runtime)],
    ["budget_block_cache", Math.round(figures.budget.blockCache)],
    ["budget_secondary_cache", Math.round(figures.budget.secondaryCache)],
    ["budget_write_buffers", Math.round(figures.budget.writeBuffers)],
    ["budget_data", Math.round(figures.budget.data)],
    ["budget_search_indexes", Math.round(figures.budget.searchIndexes)],
    ["budget_queries", Math.round(figures.budget.queries)],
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
