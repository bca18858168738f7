/**
 * Libraries as FUNCTION DUMP serialises them, which is what Redis writes into a
 * snapshot: for each the opcode 245 and its code as an RDB string, then the RDB
 * version (u16) and the CRC-64 of all before it (u64), little-endian.
 */

import { concatenated, fromBytes, toBytes } from "../base/byte_string.ts";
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
const LENGTH_32 = 0x80;
const LENGTH_64 = 0x81;
const ENCODED_INT8 = 0xc0;
const ENCODED_LZF = 0xc3;

/** A string of a payload that is not sound. */
class BadPayload extends Error {}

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
  const reader = new Reader(core, payload.subarray(0, end));
  while (reader.at < end) {
    const opcode = payload[reader.at++];
    if (opcode === OPCODE_FUNCTION_2) yield decoded(() => reader.string());
    else if (opcode === OPCODE_FUNCTION) yield decoded(() => reader.parts());
    else yield { error: "given type is not a function" };
  }
}

/**
 * The code of a library that is kept in parts (name, engine, an indicator, and
 * a description if it is not 0, code), as the last versions have it.
 */
export function joinParts(core: Core, parts: Uint8Array): Decoded {
  return decoded(() => new Reader(core, parts).parts());
}

function decoded(read: () => Uint8Array<ArrayBuffer>): Decoded {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof BadPayload)) throw error;
    return { error: error.message };
  }
}

function encodeLength(length: number): Uint8Array {
  if (length < 1 << 6) return Uint8Array.of(length);
  if (length < 1 << 14) return Uint8Array.of(0x40 | length >> 8, length & 255);
  const bytes = new Uint8Array(5);
  bytes[0] = LENGTH_32;
  new DataView(bytes.buffer).setUint32(1, length);
  return bytes;
}

/** Code is never a number, so it is never encoded as one. */
function encodeString(core: Core, bytes: Uint8Array): Uint8Array[] {
  const packed = bytes.length < COMPRESSED_BYTES_MIN
    ? undefined
    : compress(core, bytes);
  return packed === undefined ? [encodeLength(bytes.length), bytes] : [
    Uint8Array.of(ENCODED_LZF),
    encodeLength(packed.length),
    encodeLength(bytes.length),
    packed,
  ];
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

/** Reads RDB strings. */
class Reader {
  at = 0;
  readonly #core: Core;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;

  constructor(core: Core, bytes: Uint8Array) {
    this.#core = core;
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Name, engine, an optional description, code: made into code with a shebang. */
  parts(): Uint8Array<ArrayBuffer> {
    const name = this.string("Failed loading library name");
    const engine = this.string("Failed loading engine name");
    const indicator = "Failed loading library description indicator";
    if (this.#length(indicator) !== 0) {
      this.string("Failed loading library description");
    }
    const code = this.string("Failed loading library blob");
    const texts = [engine, name, code].map(fromBytes);
    return toBytes(`#!${texts[0]} name=${texts[1]}\n${texts[2]}`);
  }

  string(problem = "Failed loading library payload"): Uint8Array<ArrayBuffer> {
    const first = this.#bytes[this.at];
    if (!(first >= ENCODED_INT8)) {
      return this.#take(this.#length(problem), problem);
    }
    this.at++;
    if (first === ENCODED_LZF) return this.#unpack(problem);
    return toBytes(String(this.#integer(first - ENCODED_INT8, problem)));
  }

  /** The offset of the next `count` bytes, which are consumed. */
  #skip(count: number, problem: string): number {
    if (count > this.#bytes.length - this.at) throw new BadPayload(problem);
    return (this.at += count) - count;
  }

  #take(length: number, problem: string): Uint8Array<ArrayBuffer> {
    const start = this.#skip(length, problem);
    return new Uint8Array(this.#bytes.subarray(start, this.at));
  }

  #length(problem: string): number {
    const view = this.#view;
    const first = view.getUint8(this.#skip(1, problem));
    if (first < 0x40) return first;
    if (first < LENGTH_32) {
      return (first & 0x3f) << 8 | view.getUint8(this.#skip(1, problem));
    }
    if (first === LENGTH_32) return view.getUint32(this.#skip(4, problem));
    if (first !== LENGTH_64) throw new BadPayload(problem);
    return Number(view.getBigUint64(this.#skip(8, problem)));
  }

  /** The encodings 0 to 2 are integers of 1, 2 and 4 bytes. */
  #integer(encoding: number, problem: string): number {
    if (encoding > 2) throw new BadPayload(problem);
    const at = this.#skip(1 << encoding, problem);
    if (encoding === 0) return this.#view.getInt8(at);
    if (encoding === 1) return this.#view.getInt16(at, true);
    return this.#view.getInt32(at, true);
  }

  #unpack(problem: string): Uint8Array<ArrayBuffer> {
    const packedLength = this.#length(problem);
    const length = this.#length(problem);
    const packed = this.#take(packedLength, problem);
    // Three bytes give 264 at most: what says more lies.
    if (length > packedLength * 264) throw new BadPayload(problem);
    const core = this.#core;
    const ptr = core.scratch(packedLength + length);
    if (ptr === 0) throw new BadPayload(problem);
    core.u8.set(packed, ptr >>> 0);
    const target = (ptr + packedLength) | 0;
    const written = core.x.lzfDecompress(ptr, packedLength, target, length);
    if (written >>> 0 !== length) throw new BadPayload(problem);
    return core.bytes(target, length);
  }
}
