/** Decodes the auxiliary data of modules, whose framing the core has checked. */

import { fromBytes } from "../../base/byte_string.ts";
import {
  MODULE_VERSION_BITS,
  type ModuleData,
  moduleTypeName,
} from "../../base/rdb_names.ts";
import type { Core } from "../../core/mod.ts";

/** The types under which RediSearch saves its index definitions and its dictionaries. */
const SEARCH_TYPES = ["ft_index0", "scdtype00"];
const OPCODE = { end: 0, float: 3, double: 4, string: 5 };
const LENGTH_32 = 0x80;
const LENGTH_64 = 0x81;
/** A string's first byte from here on names an encoding: an integer of 1, 2 or 4 bytes, or LZF. */
const ENCODED = 0xc0;
const ENCODED_LZF = 0xc3;
/** The most bytes of all compressed strings, once they are expanded. */
const EXPANDED_BYTES_MAX = 64 * 1024 * 1024;

class Reader {
  #at = 0;
  #expandedBytes = 0;
  readonly #view: DataView;

  constructor(readonly core: Core, readonly bytes: Uint8Array<ArrayBuffer>) {
    this.#view = new DataView(bytes.buffer);
  }

  /** The offset of the next `count` bytes, which are consumed. */
  #take(count: number): number {
    return (this.#at += count) - count;
  }

  #slice(count: number): Uint8Array {
    return this.bytes.subarray(this.#take(count), this.#at);
  }

  /** The ID of a module's type, which is a length of up to 64 bits. */
  id(): bigint {
    if (this.bytes[this.#at] !== LENGTH_64) return BigInt(this.length());
    return this.#view.getBigUint64(this.#take(9) + 1);
  }

  length(): number {
    const view = this.#view;
    const first = view.getUint8(this.#take(1));
    if (first === LENGTH_64) return Number(view.getBigUint64(this.#take(8)));
    if (first === LENGTH_32) return view.getUint32(this.#take(4));
    if (first < 0x40) return first;
    return (first & 0x3f) << 8 | view.getUint8(this.#take(1));
  }

  value(opcode: number): number | string {
    const view = this.#view;
    if (opcode === OPCODE.float) return view.getFloat32(this.#take(4), true);
    if (opcode === OPCODE.double) return view.getFloat64(this.#take(8), true);
    if (opcode !== OPCODE.string) return this.length();
    const first = view.getUint8(this.#at);
    if (first < ENCODED) return fromBytes(this.#slice(this.length()));
    this.#at++;
    if (first === ENCODED_LZF) return this.#expand();
    if (first === ENCODED) return String(view.getInt8(this.#take(1)));
    if (first === ENCODED + 1) {
      return String(view.getInt16(this.#take(2), true));
    }
    return String(view.getInt32(this.#take(4), true));
  }

  #expand(): string {
    const { core } = this;
    const [packedBytes, length] = [this.length(), this.length()];
    const packed = this.#slice(packedBytes);
    const ptr = (this.#expandedBytes += length) > EXPANDED_BYTES_MAX
      ? 0
      : core.scratch(packed.length + length) >>> 0;
    if (ptr === 0) throw new RangeError("a string is too long");
    core.u8.set(packed, ptr);
    const target = ptr + packed.length;
    if (core.x.lzfDecompress(ptr, packed.length, target, length) !== length) {
      throw new RangeError("a compressed string is corrupt");
    }
    return core.text(target, length);
  }
}

/** The data of the type with this ID, without its values. */
export function undecodedModuleData(id: bigint): ModuleData {
  const version = Number(BigInt.asUintN(MODULE_VERSION_BITS, id));
  return { type: moduleTypeName(id), version, values: undefined };
}

/**
 * Decodes the record behind its opcode. Only RediSearch's values are kept. Returns undefined
 * for a record with no values or only zeros, which a module writes when it holds nothing.
 */
export function decodeModuleData(
  core: Core,
  bytes: Uint8Array<ArrayBuffer>,
): ModuleData | undefined {
  const reader = new Reader(core, bytes);
  const data = undecodedModuleData(reader.id());
  const isSearch = SEARCH_TYPES.includes(data.type);
  const values: (number | string)[] = [];
  try {
    // The first value says whether the record stands before the keys or behind them.
    reader.value(reader.length());
    for (let opcode; (opcode = reader.length()) !== OPCODE.end;) {
      if (isSearch) values.push(reader.value(opcode));
      else if (opcode === OPCODE.string || reader.value(opcode) !== 0) {
        return data;
      }
    }
  } catch (error) {
    if (error instanceof RangeError) return data;
    throw error;
  }
  return values.some((value) => value !== 0) ? { ...data, values } : undefined;
}
