/**
 * Extracts the keys of an RDB file without loading them, so that the host can send them
 * to another server. A value is framed (measure.ts) and not decoded: the values of
 * unknown modules pass through, and the receiver validates them.
 *
 * The host moves a window over the file, as for load.ts. The core must be used for one
 * file and nothing else.
 */
import { isTemplateReference } from "../types/hash/rdb_templates";
import { forgetConsumerTimes, hasConsumerTimes } from "../types/stream/rdb_consumer_times";
import { makeChunk, makeLastChunk, makePayload, makeStreamPayload } from "./extract_payload";
import { piecesBegin, piecesNext } from "./extract_pieces";
import { at, inputBegin, readRaw, wantedEnd } from "./input";
import { RDB_STREAM_2 } from "./layout";
import {
  counter,
  idle,
  isBlessed,
  keyType,
  LOAD_END,
  OPCODE_MIN,
  readName,
  readRecord,
  RECORD_BLESSED,
  RECORD_KEY,
  requiredClass,
  whenMs,
} from "./load";
import { piecesUnread } from "./load_pieces";
import { canMeasure, loadCutSegment, measure, measureReset } from "./measure";
import { NO_CLASS } from "./module_data";
import { rdbOutData, rdbOutLength } from "./out";
import {
  problem,
  PROBLEM_KEY_META,
  PROBLEM_SHORT,
  PROBLEM_TYPE,
  problemNote,
  problemNoteAbout,
  problemReset,
} from "./problem";

// Results of `extractNext`. A key is at `loadName…`, in `loadDatabase`.

/** The window ends within the next record. */
export const EXTRACT_MORE: u32 = 0;
/** Bytes were consumed that hold nothing for the host. */
export const EXTRACT_SKIPPED: u32 = 1;
/** The payload for RESTORE, or its last chunk, is at `extractData…`. */
export const EXTRACT_PAYLOAD: u32 = 2;
/** Commands that add to a large collection are at `extractData…` (extract_pieces.ts). */
export const EXTRACT_PIECE: u32 = 3;
export const EXTRACT_LAST_PIECE: u32 = 4;
export const EXTRACT_END: u32 = 5;
/** The data have a problem (problem.ts). */
export const EXTRACT_BAD: u32 = 6;
/** The next chunk of a long payload is at `extractData…`. */
export const EXTRACT_CHUNK: u32 = 7;
/** An earlier key is exempt from eviction (blessed.ts). */
export const EXTRACT_BLESSED: u32 = 8;

const CHECKSUM_BYTES: u32 = 8;

let consumed: u32 = 0;
/** The window must have so many bytes before another attempt can succeed. */
let wantedBytes: u64 = 0;
let data: u32 = 0;
let dataLength: u32 = 0;
/** Whether the window begins within a payload, of which the host has had chunks. */
let isChunked: bool = false;

/** Bytes of the window that the last call has consumed. */
export function extractConsumed(): u32 {
  return consumed;
}

export function extractData(): u32 {
  return data;
}

export function extractDataLength(): u32 {
  return dataLength;
}

/** The Unix time at which the key expires; negative if it does not. */
export function extractExpiryMs(): f64 {
  return <f64>whenMs;
}

/** The idle time of the key; negative if the file has none. */
export function extractIdleSeconds(): f64 {
  return <f64>idle;
}

/** The LFU counter of the key; negative if the file has none. */
export function extractFrequency(): i32 {
  return counter;
}

/** Whether the key is exempt from eviction. */
export function extractIsBlessed(): bool {
  return isBlessed;
}

/** Reads the name of a key, and checks that its value can be extracted. */
function readKeyName(): bool {
  // The error for an unknown type waits for the name.
  if ((keyType & 255) < OPCODE_MIN && !readName()) return false;
  if (!canMeasure(keyType)) problemNoteAbout(PROBLEM_TYPE, keyType);
  else if (requiredClass != NO_CLASS) problemNoteAbout(PROBLEM_KEY_META, requiredClass);
  return problem == 0;
}

/** Offers the host the bytes of a span, which is their length << 32 | their address. */
function offer(result: u32, span: u64): u32 {
  data = <u32>span;
  dataLength = <u32>(span >> 32);
  isChunked = result == EXTRACT_CHUNK;
  forgetConsumerTimes();
  return result;
}

function extractRecord(ptr: u32, length: u32, wholeBytesMax: u32, isForAikv: bool): u32 {
  const recordBytes = measure(ptr, length);
  const framing = problem;
  const isShort = framing == PROBLEM_SHORT;
  if (isShort && length <= wholeBytesMax) return EXTRACT_MORE;
  problemReset();
  inputBegin(ptr, length);
  const record = readRecord(i32.MAX_VALUE);
  if (record == LOAD_END) readRaw(CHECKSUM_BYTES);
  if (record == RECORD_BLESSED) readName();
  const hasTimes = isForAikv && keyType == RDB_STREAM_2 && hasConsumerTimes();
  if (record == RECORD_KEY && readKeyName() && (isShort || recordBytes > wholeBytesMax)) {
    if (piecesBegin(isForAikv)) {
      consumed = at - ptr;
      return EXTRACT_SKIPPED;
    }
    if (problem == 0 && isShort && isForAikv && !hasTimes && !isTemplateReference(keyType)) {
      // The segment includes the key, whose last byte makes way for the type.
      consumed = loadCutSegment(1);
      store<u8>(at - 1, <u8>keyType);
      return offer(EXTRACT_CHUNK, makeChunk(at - 1, ptr + consumed - at + 1));
    }
  }
  problemNote(framing);
  if (problem != 0) return EXTRACT_BAD;
  // Short records have no pattern, and are consumed as far as they were read.
  consumed = max<u32>(recordBytes, at - ptr);
  if (record == RECORD_BLESSED) return EXTRACT_BLESSED;
  if (record != RECORD_KEY) return record == LOAD_END ? EXTRACT_END : EXTRACT_SKIPPED;
  const valueBytes = ptr + recordBytes - at;
  return offer(EXTRACT_PAYLOAD, hasTimes ? makeStreamPayload(at, valueBytes) : makePayload(keyType, at, valueBytes));
}

function extractChunk(ptr: u32, length: u32): u32 {
  consumed = measure(ptr, length);
  if (problem == 0) return offer(EXTRACT_PAYLOAD, makeLastChunk(keyType, ptr, consumed));
  consumed = problem == PROBLEM_SHORT ? loadCutSegment(1) : 0;
  if (consumed == 0) return EXTRACT_MORE;
  problemReset();
  return offer(EXTRACT_CHUNK, makeChunk(ptr, consumed));
}

function extractPiece(ptr: u32, length: u32): u32 {
  problemReset();
  consumed = piecesNext(ptr, length);
  data = rdbOutData();
  dataLength = rdbOutLength();
  return piecesUnread == 0 ? EXTRACT_LAST_PIECE : EXTRACT_PIECE;
}

/**
 * Reads the next record, or piece of one, from a window of the file; returns EXTRACT_*.
 * Consumed bytes, and EXTRACT_MARGIN_BYTES before the window, may be overwritten. A value
 * above `wholeBytesMax` is extracted in pieces if its type allows, or for AiKv in chunks.
 */
export function extractNext(ptr: u32, length: u32, wholeBytesMax: u32, isForAikv: bool): u32 {
  consumed = 0;
  if (<u64>length < wantedBytes) return EXTRACT_MORE;
  const result = piecesUnread > 0
    ? extractPiece(ptr, length)
    : isChunked
    ? extractChunk(ptr, length)
    : extractRecord(ptr, length, wholeBytesMax, isForAikv);
  if (problem == PROBLEM_SHORT) {
    wantedBytes = wantedEnd - <u64>ptr;
    return EXTRACT_MORE;
  }
  wantedBytes = 0;
  if (!isChunked) measureReset();
  return problem == 0 ? result : EXTRACT_BAD;
}
