/** Time series as module values of the type `TSDB-TYPE` (docs/internals/formats/rdb.md). */
import { allocBuffer, free } from "../../base/memory";
import { entryKey, entryKeyLength } from "../../keyspace/entry";
import { CURSOR_BYTES } from "../../paged/cursor";
import { putModuleBytes, putModuleDouble, putModuleEnd, putModuleId, putModuleString, putModuleUnsigned } from "../../rdb/module_value";
import { outFail } from "../../rdb/out";
import { PIECE_BYTES } from "../../rewrite/progress";
import { NO_TIME } from "./accumulator";
import { Chunk, CHUNK_OVERHEAD_BYTES, chunkBytes, dataBytes, NO_WINDOW, writeData } from "./chunk";
import { TS_CHUNK_BYTES_MIN } from "./constants";
import { nextRule, Series, seriesOf, TEXT_HEADER_BYTES, textBytes, textEnd } from "./layout";
import { MODULE_TYPE, OPTION_COMPRESSED, OPTION_UNCOMPRESSED, VERSION } from "./rdb_fields";
import { saveRule } from "./rdb_rules";
import { chunkAfter, sealedCount } from "./sealed";
import { ruleCount } from "./series";

/** A series may be saved in the middle of a command, so this is not a cursor of the commands. */
const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
/** Redis expects a chunk even in an empty series. */
const emptyChunk: Chunk = changetype<Chunk>(memory.data(CHUNK_OVERHEAD_BYTES, 8));

function saveText(text: u32): void {
  putModuleString(text + TEXT_HEADER_BYTES, textBytes(text));
}

function saveLabels(labels: u32): void {
  const end = textEnd(labels);
  let texts: u32 = 0;
  for (let text = labels + TEXT_HEADER_BYTES; text < end; text = textEnd(text)) texts++;
  putModuleUnsigned(texts >> 1);
  for (let text = labels + TEXT_HEADER_BYTES; text < end; text = textEnd(text)) saveText(text);
}

/** Writes what precedes the chunks. */
function saveHead(series: Series, key: u32, keyLength: u32, sampleCount: u64, chunkCount: u32): void {
  const tail = series.tail;
  putModuleString(key, keyLength);
  putModuleUnsigned(<u64>series.retentionMs);
  putModuleUnsigned(series.chunkSize);
  putModuleUnsigned(series.isUncompressed ? OPTION_UNCOMPRESSED : OPTION_COMPRESSED);
  putModuleUnsigned(tail ? <u64>tail.last : 0);
  putModuleDouble(tail ? reinterpret<f64>(tail.lastValue) : 0);
  putModuleUnsigned(sampleCount);
  putModuleUnsigned(series.policy);
  putModuleUnsigned(<u64>(series.source != 0));
  if (series.source != 0) saveText(series.source);
  putModuleUnsigned(<u64>series.ignoreMs);
  putModuleDouble(series.ignoreValue);
  saveLabels(series.labels);
  putModuleUnsigned(ruleCount(series));
  for (let rule = series.rules; rule; rule = nextRule(rule)) saveRule(rule);
  putModuleUnsigned(chunkCount);
}

/** Writes a chunk with little free space: Redis starts another when it is full. */
function saveChunk(chunk: Chunk): void {
  const size = max<u32>(dataBytes(chunk) + 7 & ~7, TS_CHUNK_BYTES_MIN);
  const data = allocBuffer(size);
  if (data == 0) return outFail();
  writeData(chunk, data, size);
  if (chunk.isUncompressed) {
    putModuleUnsigned(<u64>chunk.first);
    putModuleUnsigned(chunk.count);
    putModuleUnsigned(size);
    putModuleString(data, size);
  } else {
    putModuleUnsigned(size);
    putModuleUnsigned(chunk.count);
    putModuleUnsigned(chunk.bits);
    putModuleUnsigned(chunk.firstValue);
    putModuleUnsigned(<u64>chunk.first);
    putModuleUnsigned(<u64>chunk.last);
    putModuleUnsigned(<u64>chunk.lastDelta);
    putModuleUnsigned(chunk.lastValue);
    putModuleUnsigned(chunk.leading);
    putModuleUnsigned(chunk.trailing);
    putModuleBytes(data, size);
  }
  free(data);
}

/** Writes the tail, and ends the value. */
function saveTail(series: Series): void {
  const tail = series.tail;
  emptyChunk.leading = emptyChunk.trailing = <u8>NO_WINDOW;
  emptyChunk.isUncompressed = series.isUncompressed;
  saveChunk(tail ? tail : emptyChunk);
  putModuleEnd();
}

/** Writes a series as if it had no sealed chunks, without the module ID. It reads no page. */
export function saveUnsealed(series: Series, key: u32, keyLength: u32): void {
  const tail = series.tail;
  saveHead(series, key, keyLength, tail ? tail.count : 0, 1);
  saveTail(series);
}

/**
 * Writes a piece of a series: the chunks that start after a timestamp, or the beginning for
 * NO_TIME. Returns the argument for the next piece, or NO_TIME after the last.
 */
export function savePieceAfter(entry: u32, timestamp: i64): i64 {
  const series = seriesOf(entry);
  if (timestamp == NO_TIME) {
    putModuleId(MODULE_TYPE, VERSION);
    saveHead(series, entryKey(entry), entryKeyLength(entry), series.sampleCount, sealedCount(series) + 1);
  }
  for (let bytes: u32 = 0; bytes < PIECE_BYTES;) {
    const chunk = chunkAfter(cursor, series, timestamp);
    if (chunk == series.tail) {
      saveTail(series);
      return NO_TIME;
    }
    const sealed = changetype<Chunk>(chunk);
    saveChunk(sealed);
    bytes += chunkBytes(sealed);
    timestamp = sealed.first;
  }
  return timestamp;
}
