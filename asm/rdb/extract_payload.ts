/** Makes payloads of RESTORE (payload.ts) from values that are RDB already. */
import { crc64 } from "../base/crc64";
import { isTemplateReference, putInlineNames } from "../types/hash/rdb_templates";
import { streamFreeSome } from "../types/stream/mod";
import { takeConsumerTimes } from "../types/stream/rdb_consumer_times";
import { readNodes, readTrailer } from "../types/stream/rdb_decode";
import { encodeStream } from "../types/stream/rdb_encode";
import { streamNew } from "../types/stream/stream";
import { versionOfType } from "./dialect";
import { inputBegin, readCount } from "./input";
import { RDB_JSON, RDB_STREAM_2, RDB_STREAM_3, RDB_STRING } from "./layout";
import { outFailed, putByte, putRaw, rdbOutData, rdbOutLength, rdbOutReset } from "./out";
import { problem, PROBLEM_MEMORY, problemNote } from "./problem";

const CHECKSUM_BYTES: u32 = 8;
const FOOTER_BYTES: u32 = 2 + CHECKSUM_BYTES;
/** A payload is made in place, and begins so many bytes before its value. */
export const EXTRACT_MARGIN_BYTES: u32 = 1 + FOOTER_BYTES;

const EMPTY_FOOTER: u32 = <u32>memory.data(FOOTER_BYTES);

/** The checksum of the chunks that the host has had of a payload; 0 between payloads. */
let checksum: u64 = 0;

/** Adds bytes to the payload; returns their length << 32 | their address. */
export function makeChunk(ptr: u32, length: u32): u64 {
  checksum = crc64(checksum, ptr, length);
  return <u64>length << 32 | <u64>ptr;
}

/** Like `makeChunk`, for the last bytes, whose end is overwritten with the footer. */
function finish(type: u32, ptr: u32, length: u32): u64 {
  const footer = ptr + length - FOOTER_BYTES;
  store<u16>(footer, <u16>versionOfType(type));
  store<u64>(footer, crc64(checksum, ptr, length - CHECKSUM_BYTES), 2);
  checksum = 0;
  return <u64>length << 32 | <u64>ptr;
}

/** Like `makeChunk`, for the end of a value, which moves into the margin before it. */
export function makeLastChunk(type: u32, ptr: u32, length: u32): u64 {
  memory.copy(ptr - FOOTER_BYTES, ptr, length);
  return finish(type, ptr - FOOTER_BYTES, length + FOOTER_BYTES);
}

/** Writes the type and the footer of a payload; returns its length << 32 | its address. */
function seal(type: u32, ptr: u32, length: u32): u64 {
  store<u8>(ptr, <u8>type);
  return finish(type, ptr, length);
}

/** A payload has no templates to refer to, so it gets the field names inline. */
function makeInlinePayload(type: u32, value: u32, length: u32): u64 {
  rdbOutReset();
  inputBegin(value, length);
  const values = putInlineNames(type);
  if (problem != 0) return 0;
  putRaw(values, value + length - values);
  return sealOutput();
}

/** A payload has no AUX fields, so a stream takes the form that holds its consumers' active times. */
export function makeStreamPayload(value: u32, length: u32): u64 {
  const stream = streamNew();
  if (stream == 0) {
    problemNote(PROBLEM_MEMORY);
    return 0;
  }
  inputBegin(value, length);
  readNodes(stream, readCount());
  readTrailer(stream, RDB_STREAM_2);
  if (problem == 0) {
    takeConsumerTimes(stream);
    rdbOutReset();
    putByte(RDB_STREAM_3);
    encodeStream(stream, RDB_STREAM_3);
  }
  streamFreeSome(0, stream, u32.MAX_VALUE);
  return problem == 0 ? sealOutput() : 0;
}

/** Like `seal`, for the type and the value in the output (out.ts). */
function sealOutput(): u64 {
  putRaw(EMPTY_FOOTER, FOOTER_BYTES);
  if (!outFailed()) return seal(load<u8>(rdbOutData()), rdbOutData(), rdbOutLength());
  problemNote(PROBLEM_MEMORY);
  return 0;
}

/**
 * Makes the payload of a value, which it overwrites together with the margin before it.
 * Returns the payload's length << 32 | its address, unless there is a problem.
 */
export function makePayload(type: u32, value: u32, length: u32): u64 {
  if (isTemplateReference(type)) return makeInlinePayload(type, value, length);
  const payload = value - EXTRACT_MARGIN_BYTES;
  memory.copy(payload + 1, value, length);
  return seal(type, payload, length + EXTRACT_MARGIN_BYTES);
}

/** Whether a payload that begins with this byte holds a document in AiKv's own form. */
export function payloadIsDocument(firstByte: u32): bool {
  return firstByte == RDB_JSON;
}

/** Turns the payload of a document into that of a string with its text, in place. */
export function payloadToString(ptr: u32, length: u32): void {
  if (length > FOOTER_BYTES) seal(RDB_STRING, ptr, length);
}
