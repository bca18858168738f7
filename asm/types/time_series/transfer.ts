/**
 * Series on their way out in pieces, and the `rest` of a paged one in the store:
 *
 *   rest   length: the encoding version | length: the samples in all chunks |
 *          the series as in RDB without its module ID, its key's name and its sealed chunks
 *
 * Between pieces, `part` and `place` hold the first timestamp of the last chunk written.
 */
import { allocBuffer, free } from "../../base/memory";
import { entryKey, entryKeyLength } from "../../keyspace/entry";
import { CURSOR_BYTES } from "../../paged/cursor";
import { pagedRest } from "../../paged/layout";
import { readLength } from "../../rdb/input";
import { expect } from "../../rdb/module_checks";
import { loadRestInParts } from "../../rdb/module_loading";
import { putModuleId } from "../../rdb/module_value";
import { outFail, putLength } from "../../rdb/out";
import { bulk, bulkKey, bulkWord, command } from "../../rewrite/out";
import { goOnAt, part, place } from "../../rewrite/progress";
import { writeRestore } from "../../rewrite/restore";
import { NO_TIME } from "./accumulator";
import { chunkBytes, writeRecord } from "./chunk";
import { Series, seriesOf } from "./layout";
import { savePieceAfter, saveUnsealed } from "./rdb_encode";
import { MODULE_TYPE, VERSION } from "./rdb_fields";
import { chunkAfter } from "./sealed";
import { TYPE_TIME_SERIES } from "./tag";

/** A series in memory with more bytes than this is rewritten chunk by chunk. */
const WHOLE_BYTES_MAX: u64 = 4 * 1024 * 1024;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
/** Whether `saveSeries` leaves out the sealed chunks, because commands for them follow. */
let omitsSealed: bool = false;

function progress(): i64 {
  return part == 0 ? NO_TIME : <i64>(part - 1) << 32 | <i64>place;
}

/** Records the progress; false for NO_TIME, which is the end. */
function goOnAfter(timestamp: i64): bool {
  goOnAt(<u32>(timestamp >> 32) + 1, timestamp == NO_TIME ? 0 : <u32>timestamp);
  return timestamp != NO_TIME;
}

export function saveSeries(entry: u32): void {
  if (omitsSealed) {
    putModuleId(MODULE_TYPE, VERSION);
    return saveUnsealed(seriesOf(entry), entryKey(entry), entryKeyLength(entry));
  }
  let timestamp = NO_TIME;
  do timestamp = savePieceAfter(entry, timestamp);
  while (timestamp != NO_TIME);
}

export function saveSeriesPiece(entry: u32, _rdbType: u32): bool {
  return goOnAfter(savePieceAfter(entry, progress()));
}

/** Writes a RESTORE, which for a long series is followed by a TS.LOADCHUNK for each sealed chunk. */
export function rewriteSeries(entry: u32): bool {
  const series = seriesOf(entry);
  if (part == 0) {
    const isWhole = series.pages == 0 && series.treeBytes <= WHOLE_BYTES_MAX;
    omitsSealed = !isWhole;
    writeRestore(entry);
    omitsSealed = false;
    if (isWhole) return false;
  }
  const chunk = chunkAfter(cursor, series, progress());
  if (!chunk || chunk == series.tail) return false;
  const record = allocBuffer(chunkBytes(chunk));
  if (record == 0) {
    outFail();
    return false;
  }
  writeRecord(chunk, record);
  command(3);
  bulkWord("TS.LOADCHUNK");
  bulkKey(entry);
  bulk(record, chunkBytes(chunk));
  free(record);
  return goOnAfter(chunk.first);
}

export function saveRest(paged: u32): void {
  const series = changetype<Series>(pagedRest(paged));
  putLength(VERSION);
  putLength(series.sampleCount);
  saveUnsealed(series, 0, 0);
}

export function loadRest(paged: u32): u32 {
  const version = readLength();
  const sampleCount = readLength();
  const series = changetype<Series | null>(expect(version == VERSION) ? loadRestInParts(TYPE_TIME_SERIES, VERSION, 0) : 0);
  if (series) {
    series.sampleCount = sampleCount;
    series.pages = paged;
  }
  return changetype<u32>(series);
}
