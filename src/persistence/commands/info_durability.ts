/** INFO: what is on the disk, and on its way there. */

import type { Services } from "../../framework/services.ts";
import type { AofFigures } from "../mod.ts";
import type { PersistenceFigures } from "../node/figures.ts";
import { Storage } from "../node/storage.ts";

/** `# Persistence` */
export function persistenceLines(services: Services): string[] {
  const { appendOnly, snapshots, watermark } = services.get(Storage);
  const now = snapshots.figures();
  const { figures: aof } = appendOnly;
  // A snapshot or a rewrite: both count their keys here, and only one is under way.
  const keysTotal = now.keysTotal || aof.keysTotal;
  const keysDone = now.keysTotal > 0 ? now.keysDone : aof.keysDone;
  const percent = keysTotal === 0 ? 0 : keysDone / keysTotal * 100;
  const isPersistent = watermark.isLogged || snapshots.saving.hasSavePoints;
  return [
    `loading:${Number(now.loading?.isAside === false)}`,
    `async_loading:${Number(now.loading?.isAside === true)}`,
    `current_cow_peak:${now.keptBytes}`,
    `current_cow_size:${now.keptBytes}`,
    "current_cow_size_age:0",
    `current_fork_perc:${percent.toFixed(2)}`,
    `current_save_keys_processed:${keysDone}`,
    `current_save_keys_total:${keysTotal}`,
    `rdb_changes_since_last_save:${now.changesSinceSave}`,
    `rdb_bgsave_in_progress:${now.currentDurationSeconds < 0 ? 0 : 1}`,
    `rdb_last_save_time:${now.lastSaveSeconds}`,
    `rdb_last_bgsave_status:${now.lastStatus}`,
    `rdb_last_bgsave_time_sec:${now.lastDurationSeconds}`,
    `rdb_current_bgsave_time_sec:${now.currentDurationSeconds}`,
    `rdb_saves:${services.stats.saves}`,
    `rdb_saves_consecutive_failures:${now.failures}`,
    `rdb_last_cow_size:${now.lastKeptBytes}`,
    `rdb_last_load_keys_expired:${now.lastExpiredKeys}`,
    `rdb_last_load_keys_loaded:${now.lastLoadedKeys}`,
    ...aofLines(aof),
    "module_fork_in_progress:0",
    "module_fork_last_cow_size:0",
    ...aofSizeLines(aof),
    ...loadingLines(now),
    `aikv_disk_state:${watermark.state}`,
    `aikv_persistent:${Number(isPersistent)}`,
  ];
}

function aofLines(aof: AofFigures): string[] {
  return [
    `aof_enabled:${Number(aof.isEnabled)}`,
    `aof_rewrite_in_progress:${Number(aof.isRewriting)}`,
    `aof_rewrite_scheduled:${Number(aof.isRewriteScheduled)}`,
    `aof_last_rewrite_time_sec:${aof.lastRewriteSeconds}`,
    `aof_current_rewrite_time_sec:${aof.currentRewriteSeconds}`,
    `aof_last_bgrewrite_status:${aof.isLastRewriteOk ? "ok" : "err"}`,
    `aof_rewrites:${aof.rewrites}`,
    `aof_rewrites_consecutive_failures:${aof.consecutiveFailures}`,
    `aof_last_write_status:${aof.isLastWriteOk ? "ok" : "err"}`,
    "aof_last_cow_size:0",
  ];
}

function aofSizeLines(aof: AofFigures): string[] {
  if (!aof.isEnabled) return [];
  return [
    `aof_current_size:${aof.currentBytes}`,
    `aof_base_size:${aof.baseBytes}`,
    `aof_pending_rewrite:${Number(aof.isRewriteScheduled)}`,
    `aof_buffer_length:${aof.bufferedBytes}`,
    `aof_pending_bio_fsync:${aof.pendingSyncs}`,
    `aof_delayed_fsync:${aof.delayedSyncs}`,
  ];
}

function loadingLines({ loading }: PersistenceFigures): string[] {
  if (loading === undefined) return [];
  const { startedSeconds, loadedBytes, elapsedSeconds } = loading;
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
  return [
    `loading_start_time:${startedSeconds}`,
    `loading_total_bytes:${loading.totalBytes}`,
    `loading_rdb_used_mem:${loading.usedMemoryBytes}`,
    `loading_loaded_bytes:${loadedBytes}`,
    `loading_loaded_perc:${(share * 100).toFixed(2)}`,
    `loading_eta_seconds:${etaSeconds}`,
  ];
}
