/**
 * The chunks of a series in order of time, wherever they are. Sealed chunks never change:
 * an edit replaces them. They are heap blocks in an ID tree or, in a paged series, records
 * of the first tree, whose key is the first timestamp without a name.
 *
 * A search takes a cursor (paged/cursor.ts), and its result is valid until that cursor
 * moves or the series changes. With a paged series, any function may throw.
 */
import { undoFree, undoReserve } from "../../keyspace/undo";
import {
  CURSOR_BYTES,
  cursorNumber,
  cursorPrevious,
  cursorSettle,
  cursorValue,
  cursorValueLength,
  treeSeek,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import { treeInsert } from "../../paged/insert";
import { pagedTree, treeLength } from "../../paged/layout";
import { treeRemove } from "../../paged/remove";
import { idAdd, idAtOrAfter, idAtOrBefore, idRemove, thingSeq } from "../../structures/id_tree";
import { Chunk, chunkBytes, isRecord, writeRecord } from "./chunk";
import { remember, Series, SERIES_BYTES, STEP_RECORDS } from "./layout";

const writer: u32 = <u32>memory.data(CURSOR_BYTES, 8);

export function sealedCount(series: Series): u32 {
  return series.pages == 0 ? series.treeCount : treeLength(pagedTree(series.pages, 0));
}

function chunkUnder(cursor: u32): Chunk {
  const chunk = changetype<Chunk>(cursorValue(cursor));
  if (!isRecord(cursorValue(cursor), cursorValueLength(cursor)) || <u64>chunk.first != cursorNumber(cursor)) {
    hostPageFailed(PAGE_CORRUPT);
  }
  return chunk;
}

/** The last chunk that starts at or before a timestamp, which may be negative. */
export function chunkAtOrBefore(cursor: u32, series: Series, timestamp: i64): Chunk | null {
  if (timestamp < 0) return null;
  const tail = series.tail;
  if (tail && tail.first <= timestamp) return tail;
  if (series.pages == 0) {
    return changetype<Chunk | null>(idAtOrBefore(changetype<u32>(series), <u64>timestamp, u64.MAX_VALUE));
  }
  const isFound = treeSeek(cursor, pagedTree(series.pages, 0), <u64>timestamp, 0, 0) || cursorPrevious(cursor);
  return isFound ? chunkUnder(cursor) : null;
}

/** The first chunk that starts after a timestamp, which may be -1. */
export function chunkAfter(cursor: u32, series: Series, timestamp: i64): Chunk | null {
  const tail = series.tail;
  if (!tail || tail.first <= timestamp) return null;
  const from = <u64>(timestamp + 1);
  if (series.pages == 0) {
    const block = idAtOrAfter(changetype<u32>(series), from, 0);
    return block != 0 ? changetype<Chunk>(block) : tail;
  }
  return treeSeek(cursor, pagedTree(series.pages, 0), from, 0, 0) || cursorSettle(cursor) ? chunkUnder(cursor) : tail;
}

/** The first chunk with a sample at or after a timestamp. */
export function chunkReaching(cursor: u32, series: Series, timestamp: i64): Chunk | null {
  const chunk = chunkAtOrBefore(cursor, series, timestamp);
  if (chunk && chunk.last >= timestamp) return chunk;
  return chunkAfter(cursor, series, timestamp);
}

/** Adds a copy of a chunk to the pages of a series. */
export function sealInPages(series: Series, chunk: Chunk): void {
  if (treeSeek(writer, pagedTree(series.pages, 0), <u64>chunk.first, 0, 0)) hostPageFailed(PAGE_CORRUPT);
  writeRecord(chunk, treeInsert(writer, <u64>chunk.first, 0, 0, chunkBytes(chunk)));
}

/** Makes a heap block a sealed chunk, and takes it over; false, without doing so, when out of memory. */
export function seal(series: Series, chunk: Chunk): bool {
  if (series.pages != 0) {
    sealInPages(series, chunk);
    if (!undoReserve(STEP_RECORDS)) return false;
    undoFree(changetype<u32>(chunk));
    return true;
  }
  if (!remember(series, SERIES_BYTES) || !idAdd(changetype<u32>(series), changetype<u32>(chunk))) return false;
  series.treeBytes += <u64>chunkBytes(chunk);
  return true;
}

/** Removes and frees a sealed chunk; false when out of memory. */
export function sealedRemove(series: Series, chunk: Chunk): bool {
  if (series.pages != 0) {
    if (!treeSeek(writer, pagedTree(series.pages, 0), <u64>chunk.first, 0, 0)) hostPageFailed(PAGE_CORRUPT);
    treeRemove(writer);
    return true;
  }
  const block = changetype<u32>(chunk);
  if (!idRemove(changetype<u32>(series), <u64>chunk.first, thingSeq(block)) || !remember(series, SERIES_BYTES)) return false;
  series.treeBytes -= <u64>chunkBytes(chunk);
  undoFree(block);
  return true;
}
