/**
 * The operations with which a type's large values are paged, beside its branches for
 * ENCODING_PAGED in the table of types (types/table.ts).
 */
import { TAG_COUNT, tagIndex } from "../keyspace/entry";
import { Loading } from "../rdb/loading";
import { BulkLoad } from "./bulk_load";

/** A row of the table. */
@unmanaged
export class PagedOperations {
  /**
   * The bytes of a value that is not paged, estimated in constant time; 0 if its encoding
   * stays whole. It runs after every write, also on a value that is about to be deleted.
   */
  weight!: (entry: u32) => f64;
  /** An empty paged value (`pagedNew`), built with the undo log suspended. */
  create!: () => u32;
  /**
   * Adds the elements of a value in any other encoding after those of a paged value, until
   * the progress pauses, and leaves the source alone. False if they contradict each other,
   * as a duplicate does.
   */
  bulkLoad!: (paged: u32, entry: u32, progress: BulkLoad) => bool;
  /**
   * Writes the next piece of a value that is paged or has a weight, as `save` would
   * (rewrite/progress.ts); true while more remain. The value does not change between
   * pieces, but cursors are lost.
   */
  savePiece!: (entry: u32, rdbType: u32) => bool;

  /** Optional: reads the pages that a change of an element would. The score may be NaN. */
  probe: ((paged: u32, name: u32, length: u32, score: f64) => void) | null;
  /**
   * For a module's type: reads the next part of a value (rdb/module_loading.ts); true while more
   * remain. After PROBLEM_SHORT, it must be possible to read the same part again.
   */
  loadPart: ((loading: Loading) => bool) | null;
  /** Optional: writes the `rest` of a head for the store (rdb/out.ts), without reading pages. */
  saveRest: ((paged: u32) => void) | null;
  /** Optional: reads that back (rdb/input.ts), and returns the `rest`, or 0 after a problem. */
  loadRest: ((paged: u32) => u32) | null;
}

const ROW_BYTES: u32 = 64;
const rows: u32 = <u32>memory.data(TAG_COUNT * ROW_BYTES, 8);

/** The row of a tag, which a type fills when it is registered. */
// @ts-ignore: decorator
@inline
export function pagedOperations(tag: u32): PagedOperations {
  if (offsetof<PagedOperations>() > ROW_BYTES) ERROR("a row is too small");
  return changetype<PagedOperations>(rows + tagIndex(tag) * ROW_BYTES);
}

/** Whether values of a type can be paged. */
// @ts-ignore: decorator
@inline
export function isPageable(tag: u32): bool {
  return load<u32>(rows + tagIndex(tag) * ROW_BYTES) != 0;
}
