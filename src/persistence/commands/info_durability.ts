/** INFO: what is on the disk, and on its way there. */

import { hundredths, type InfoOutput } from "../../framework/info_text.ts";
import type { Services } from "../../framework/services.ts";
import type { MetricsText } from "../../monitoring/metrics_text.ts";
import type { AofFigures } from "../mod.ts";
import type { LoadProgress } from "../node/rdb_loading.ts";
import { Storage } from "../node/storage.ts";

/** `# Persistence` */
export function writePersistence(out: InfoOutput, services: Services): void {
  const { appendOnly, rollback, snapshots, watermark } = services.get(Storage);
  const { background, loading: { counts, progress }, saving } = snapshots;
  const { figures: aof } = appendOnly;
  // A snapshot or a rewrite: both count their keys here, and only one is under way.
  const { keysTotal, keysDone } = background.current?.keysTotal
    ? background.current
    : aof;
  const keptBytes = background.current?.keptBytes ?? 0;
  const percent = keysTotal === 0 ? 0 : keysDone / keysTotal * 100;
  const isPersistent = watermark.isLogged || saving.hasSavePoints;
  out.field("loading", Number(snapshots.isLoading));
  out.field("async_loading", Number(snapshots.isLoadingAside));
  out.field("current_cow_peak", keptBytes);
  out.field("current_cow_size", keptBytes);
  out.field("current_cow_size_age", 0);
  out.field("current_fork_perc", hundredths(percent));
  out.field("current_save_keys_processed", keysDone);
  out.field("current_save_keys_total", keysTotal);
  out.field("rdb_changes_since_last_save", saving.changesSinceSave);
  out.field("rdb_bgsave_in_progress", Number(background.isRunning));
  out.field("rdb_last_save_time", saving.lastSaveSeconds);
  out.field("rdb_last_bgsave_status", saving.lastStatus);
  out.field("rdb_last_bgsave_time_sec", background.lastDurationSeconds);
  out.field("rdb_current_bgsave_time_sec", background.durationSeconds);
  out.field("rdb_saves", services.stats.saves);
  out.field("rdb_saves_consecutive_failures", saving.failures);
  out.field("rdb_last_cow_size", background.lastKeptBytes);
  out.field("rdb_last_load_keys_expired", counts.expiredKeys);
  out.field("rdb_last_load_keys_loaded", counts.loadedKeys);
  writeAof(out, aof);
  out.field("module_fork_in_progress", 0);
  out.field("module_fork_last_cow_size", 0);
  writeAofSizes(out, aof);
  if (progress) writeLoading(out, progress, services.clock.nowMs());
  out.field("aikv_disk_state", watermark.state);
  out.field("aikv_persistent", Number(isPersistent));
  out.field("aikv_rollback_copies", rollback.directory.count);
  out.field("aikv_rollback_bytes", rollback.directory.bytes);
}

/** Adds the number and the size of the rollback copies. */
export function addRollbackMetrics(
  text: MetricsText,
  services: Services,
): void {
  const { count, bytes } = services.get(Storage).rollback.directory;
  text.gauge(
    "aikv_rollback_copies",
    "Copies of data that full syncs have set aside.",
    count,
  );
  text.gauge("aikv_rollback_bytes", "Size of the rollback copies.", bytes);
}

function writeAof(out: InfoOutput, aof: AofFigures): void {
  out.field("aof_enabled", Number(aof.isEnabled));
  out.field("aof_rewrite_in_progress", Number(aof.isRewriting));
  out.field("aof_rewrite_scheduled", Number(aof.isRewriteScheduled));
  out.field("aof_last_rewrite_time_sec", aof.lastRewriteSeconds);
  out.field("aof_current_rewrite_time_sec", aof.currentRewriteSeconds);
  out.field("aof_last_bgrewrite_status", aof.isLastRewriteOk ? "ok" : "err");
  out.field("aof_rewrites", aof.rewrites);
  out.field("aof_rewrites_consecutive_failures", aof.consecutiveFailures);
  out.field("aof_last_write_status", aof.isLastWriteOk ? "ok" : "err");
  out.field("aof_last_cow_size", 0);
}

function writeAofSizes(out: InfoOutput, aof: AofFigures): void {
  if (!aof.isEnabled) return;
  out.field("aof_current_size", aof.currentBytes);
  out.field("aof_base_size", aof.baseBytes);
  out.field("aof_pending_rewrite", Number(aof.isRewriteScheduled));
  out.field("aof_buffer_length", aof.bufferedBytes);
  out.field("aof_pending_bio_fsync", aof.pendingSyncs);
  out.field("aof_delayed_fsync", aof.delayedSyncs);
}

function writeLoading(
  out: InfoOutput,
  loading: LoadProgress,
  nowMs: number,
): void {
  const { startedSeconds, loadedBytes } = loading;
  const elapsedSeconds = Math.floor(nowMs / 1000) - startedSeconds;
  // Where the master does not say how much will come, memory is a rough guess.
  const totalBytes = loading.totalBytes || loading.usedMemoryBytes;
  const share = loading.totalBytes > 0
    ? loadedBytes / totalBytes
    : totalBytes === 0
    ? 0
    : Math.min(0.9999, loadedBytes / totalBytes);
  const etaSeconds = elapsedSeconds === 0
    ? 1
    : loadedBytes === 0
    ? -1
    : Math.floor(
      elapsedSeconds * Math.max(1, totalBytes - loadedBytes) / loadedBytes,
    );
  out.field("loading_start_time", startedSeconds);
  out.field("loading_total_bytes", loading.totalBytes);
  out.field("loading_rdb_used_mem", loading.usedMemoryBytes);
  out.field("loading_loaded_bytes", loadedBytes);
  out.field("loading_loaded_perc", (share * 100).toFixed(2));
  out.field("loading_eta_seconds", etaSeconds);
}
