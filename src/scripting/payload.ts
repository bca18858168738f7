/**
 * Libraries as FUNCTION DUMP serialises them, which is what Redis writes into a
 * snapshot: for each the opcode 245 and its code as an RDB string, then the RDB
 * version (u16) and the CRC-64 of all before it (u64), little-endian.
 */

import { concatenated, fromBytes, toBytes } from "../base/byte_string.ts";
import { ENCODED_LZF, lengthBytes, RdbReader } from "../base/rdb_fields.ts";
import {
  type Core,
  OPCODE_FUNCTION,
  OPCODE_FUNCTION_2,
  RDB_VERSION,
} from "../core/mod.ts";
import type { Problem } from "./shebang.ts";

const FOOTER_BYTES = 10;

/** Shorter strings are not compressed. */
const COMPRESSED_BYTES_MIN = 21;

/** Serialises the code of libraries. */
export function encodePayload(
  core: Core,
  codes: Iterable<Uint8Array>,
): Uint8Array<ArrayBuffer> {
  const parts: Uint8Array[] = [];
  for (const code of codes) {
    parts.push(Uint8Array.of(OPCODE_FUNCTION_2), ...encodeString(core, code));
  }
  parts.push(Uint8Array.of(RDB_VERSION & 255, RDB_VERSION >> 8));
  const body = concatenated(parts);
  const crc = core.x.crc64(0n, core.putBytes(body), body.length);
  const payload = concatenated([body, new Uint8Array(8)]);
  new DataView(payload.buffer).setBigUint64(body.length, crc, true);
  return payload;
}

/** The code of a library, or what is wrong with it. */
type Decoded = Uint8Array<ArrayBuffer> | Problem;

/** The libraries of a payload. The caller stops at the first problem. */
export function* decodePayload(
  core: Core,
  payload: Uint8Array,
): Iterable<Decoded> {
  if (core.x.payloadIsSound(core.putBytes(payload), payload.length, 1) === 0) {
    return yield { error: "DUMP payload version or checksum are wrong" };
  }
  const end = payload.length - FOOTER_BYTES;
  const reader = readerOf(core, payload.subarray(0, end));
  while (reader.at < end) {
    const opcode = reader.byte();
    if (opcode === OPCODE_FUNCTION_2) yield readCode(reader);
    else if (opcode === OPCODE_FUNCTION) yield readParts(reader);
    else yield { error: "given type is not a function" };
  }
}

/**
 * The code of a library that is kept in parts (name, engine, an indicator, and
 * a description if it is not 0, code), as the last versions have it.
 */
export function joinParts(core: Core, parts: Uint8Array): Decoded {
  return readParts(readerOf(core, parts));
}

function readerOf(core: Core, bytes: Uint8Array): RdbReader {
  return new RdbReader(bytes, (...lzf) => core.expandLzf(...lzf));
}

function readCode(reader: RdbReader): Decoded {
  try {
    return new Uint8Array(reader.string());
  } catch (error) {
    return problemOf(error, "library payload");
  }
}

/** Name, engine, an optional description, code: made into code with a shebang. */
function readParts(reader: RdbReader): Decoded {
  let part = "library name";
  try {
    const name = fromBytes(reader.string());
    part = "engine name";
    const engine = fromBytes(reader.string());
    part = "library description indicator";
    const hasDescription = reader.length() !== 0;
    part = "library description";
    if (hasDescription) reader.string();
    part = "library blob";
    return toBytes(`#!${engine} name=${name}\n${fromBytes(reader.string())}`);
  } catch (error) {
    return problemOf(error, part);
  }
}

function problemOf(error: unknown, part: string): Problem {
  if (error instanceof RangeError) return { error: `Failed loading ${part}` };
  throw error;
}

/** Code is never a number, so it is never encoded as one. */
function encodeString(core: Core, bytes: Uint8Array): Uint8Array[] {
  const packed = bytes.length < COMPRESSED_BYTES_MIN
    ? undefined
    : compress(core, bytes);
  const length = lengthBytes(bytes.length);
  if (packed === undefined) return [Uint8Array.from(length), bytes];
  const head = [ENCODED_LZF, ...lengthBytes(packed.length), ...length];
  return [Uint8Array.from(head), packed];
}

/** Undefined where it saves less than four bytes, or finds no memory. */
function compress(core: Core, bytes: Uint8Array): Uint8Array | undefined {
  const { length } = bytes;
  const ptr = core.scratch(2 * length);
  if (ptr === 0) return undefined;
  core.u8.set(bytes, ptr >>> 0);
  const target = (ptr + length) | 0;
  const packed = core.x.lzfCompress(ptr, length, target, length - 4);
  return packed === 0 ? undefined : core.bytes(target, packed);
}
