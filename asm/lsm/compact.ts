/** Fills tables from what comes in order: a merge of others, or a batch that was sorted. */
import {
  mergeKey,
  mergeKeyLength,
  mergeLoadValue,
  mergeNext,
  mergeReleaseValue,
  mergeValue,
  mergeValueLength,
} from "./merge";
import { recentBegin } from "./recent_blocks";
import {
  LSM_BUDGET,
  LSM_FOUND,
  LSM_OUTPUT,
  LSM_SPLIT,
  LSM_TOMBSTONE,
} from "./status";
import {
  tableWriterAdd,
  tableWriterIsFull,
  tableWriterOutLength,
} from "./table_writer";

/** Bytes worth a write. */
export const OUTPUT_BYTES: u32 = 256 << 10;
/** Entries between two looks at what the writer holds. */
export const SLICE_ENTRIES: u32 = 4096;

/** The entry that the merge stands at has not been written yet. */
let heldMerge: u32 = 0;
let heldDeleted: bool = false;

/**
 * Goes on writing the entries of a merge: NEED, OUTPUT, SPLIT, BUDGET, END, or
 * a failure. With `isBottom` nothing older lies below, and tombstones are left
 * out. After SPLIT it goes on with another writer; one merge at a time.
 */
export function compactRun(
  merge: u32,
  writer: u32,
  isBottom: bool,
  tableBytes: u32,
): i32 {
  recentBegin();
  for (let i: u32 = 0; i < SLICE_ENTRIES; i++) {
    if (heldMerge != merge) {
      const code = mergeNext(merge);
      if (code != LSM_FOUND && code != LSM_TOMBSTONE) return code;
      heldDeleted = code == LSM_TOMBSTONE;
      if (heldDeleted && isBottom) continue;
      heldMerge = merge;
    }
    if (tableWriterIsFull(writer, tableBytes)) return LSM_SPLIT;
    const loaded = mergeLoadValue(merge);
    if (loaded != LSM_FOUND) return loaded;
    const code = tableWriterAdd(
      writer,
      mergeKey(merge),
      mergeKeyLength(merge),
      mergeValue(merge),
      mergeValueLength(merge),
      heldDeleted,
    );
    if (code != LSM_FOUND) return code;
    mergeReleaseValue(merge);
    heldMerge = 0;
    if (tableWriterOutLength(writer) >= OUTPUT_BYTES) return LSM_OUTPUT;
  }
  return LSM_BUDGET;
}

/** Forgets an entry that was held, when a compaction is given up. */
export function compactAbandon(): void {
  heldMerge = 0;
}
