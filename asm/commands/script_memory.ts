/**
 * The memory of a running script. Nothing is evicted or checkpointed until it ends, so before
 * each of its commands, the undo log is compacted if it has grown enough, and the memory in
 * use is compared with the script's limit.
 */
import { bufferLength, bufferSpare } from "../base/buffer";
import { memoryDirty } from "../base/decay";
import { temporaryBytes, usedBytes } from "../base/memory";
import { coldOn } from "../keyspace/cold";
import { coldDropSurplus } from "../keyspace/cold_surplus_drop";
import { effectsJoinDeletions } from "../keyspace/effects_join";
import { effectsAreLarge, effectsBytes, effectsSpare } from "../keyspace/effects_log";
import { hasSlots } from "../keyspace/key_hash";
import { undoLog, undoOpen } from "../keyspace/undo";
import { undoCompact } from "../keyspace/undo_compact";
import { hostRelease } from "../tier/host";
import { memoryMax } from "./lane_common";

/** What a script may use beyond the limit on data. With the runtime, it fits in 250 MB. */
const OVERDRAFT_BYTES: i64 = 80 << 20;
/** Effects count only beyond this, so that a server with a log or replicas runs the same scripts. */
const EFFECTS_BYTES_FREE: i64 = 128 << 20;
/** The least growth between two compactions. In the invariants build, short scripts are compacted too. */
const STEP_BYTES_MIN: i64 = INVARIANTS ? 256 : 128 << 10;
/** The same near the limit, where the log is compacted before a write is refused. */
const STEP_BYTES_AT_LIMIT: i64 = 8 << 20;

/** The growth after which a script gives back the pages that its logs have outgrown. */
const RELEASE_BYTES: i64 = 8 << 20;

/** The footprint when the script began. */
let startBytes: i64 = 0;
/** The lowest footprint since the last compaction. */
let compactedBytes: i64 = 0;
/** The growth at which the next compaction is due. */
let stepBytes: i64 = 0;
let limitBytes: i64 = 0;
/** The memory in use, and the free pages that were resident, at the last release. */
let releasedAtBytes: i64 = 0;
let dirtyBytes: f64 = 0;

/** The memory in use, without the unused ends of the logs' buffers and the effects that are free. */
function footprint(): i64 {
  return <i64>usedBytes() - <i64>bufferSpare(undoLog) - effectsSpare() - min<i64>(effectsBytes(), EFFECTS_BYTES_FREE);
}

/** A script begins that has an undo log. */
export function scriptMemoryBegin(): void {
  startBytes = compactedBytes = footprint();
  stepBytes = STEP_BYTES_MIN;
  releasedAtBytes = <i64>usedBytes();
  dirtyBytes = memoryDirty();
  // Above a store, memory beyond the limit is what a transaction holds, so its scripts share one overdraft.
  const baseBytes = coldOn ? min<i64>(startBytes, <i64>(memoryMax + temporaryBytes)) : startBytes;
  limitBytes = memoryMax == 0 ? i64.MAX_VALUE : max<i64>(<i64>memoryMax, baseBytes) + OVERDRAFT_BYTES;
}

/** Steps grow with the log, so all compactions together cost a constant per record. */
function compact(): void {
  undoCompact();
  compactedBytes = footprint();
  const keptBytes = max<i64>(compactedBytes - startBytes, <i64>bufferLength(undoLog));
  const roomBytes = limitBytes - max<i64>(compactedBytes, 0);
  stepBytes = min<i64>(max<i64>(keptBytes >> 1, STEP_BYTES_MIN), max<i64>(roomBytes, STEP_BYTES_AT_LIMIT));
}

function releaseOutgrown(): void {
  releasedAtBytes = <i64>usedBytes();
  if (memoryDirty() - dirtyBytes < <f64>RELEASE_BYTES / 2) return;
  hostRelease(true);
  dirtyBytes = memoryDirty();
}

/**
 * Frees what the script's earlier commands no longer need; false if it is over its limit even
 * so. Its effects begin at `effectsMark`.
 */
export function scriptMakeRoom(effectsMark: u32): bool {
  coldDropSurplus();
  if (!undoOpen) return true;
  // A slot's effects may have to be told apart.
  if (effectsAreLarge() && !hasSlots) effectsJoinDeletions(effectsMark);
  if (<i64>usedBytes() - releasedAtBytes >= RELEASE_BYTES) releaseOutgrown();
  const bytes = footprint();
  compactedBytes = min<i64>(compactedBytes, bytes);
  if (bytes - compactedBytes < stepBytes) return bytes <= limitBytes;
  compact();
  return compactedBytes <= limitBytes;
}

/** Whether the script is over its limit. */
export function scriptIsOverLimit(): bool {
  return undoOpen && footprint() > limitBytes;
}
