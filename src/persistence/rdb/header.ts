/** Reads the header of an RDB from its first bytes, without a core to load it into. */

import { concatenated, fromBytes } from "../../base/byte_string.ts";
import {
  OPCODE_AUX,
  OPCODE_EOF,
  OPCODE_FUNCTION_2,
  OPCODE_RESIZEDB,
  OPCODE_SELECTDB,
} from "../../core/mod.ts";
import { LEDGER_AUX } from "./bytes.ts";
import { MAGIC_BYTES } from "./signature.ts";

const OPCODE_MODULE_AUX = 247;
const LENGTH_32 = 0x80;
const LENGTH_64 = 0x81;
/** A string's first byte from here on names an encoding: an integer of 1, 2 or 4 bytes, or LZF. */
const ENCODED = 0xc0;
const ENCODED_LZF = 0xc3;
const MODULE_OPCODE = { end: 0, float: 3, double: 4, string: 5 };

/** What a header says. AiKv counts the keys of all databases there, and Redis those of the first. */
export interface ScannedHeader {
  /** The ledger of transactions; empty if there is none. */
  readonly ledger: Uint8Array;
  readonly keys: number;
  /** They are all keys of the databases before this one. */
  readonly endDb: number;
}

/** Steps over the fields of an RDB. Throws `RangeError` at the end of the bytes. */
class Cursor {
  readonly #bytes: Uint8Array;
  #at = MAGIC_BYTES;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  byte(): number {
    if (this.#at >= this.#bytes.length) throw new RangeError();
    return this.#bytes[this.#at++];
  }

  length(first = this.byte()): number {
    if (first < 0x40) return first;
    if (first < LENGTH_32) return (first & 0x3f) * 256 + this.byte();
    let length = 0;
    for (let left = first === LENGTH_64 ? 8 : 4; left > 0; left--) {
      length = length * 256 + this.byte();
    }
    return length;
  }

  /** As it is stored: AiKv encodes none in a header. */
  string(): Uint8Array {
    const first = this.byte();
    const isInteger = first >= ENCODED && first !== ENCODED_LZF;
    const bytes = isInteger
      ? 2 ** (first - ENCODED)
      : this.length(first === ENCODED_LZF ? this.byte() : first);
    // The expanded length.
    if (first === ENCODED_LZF) this.length();
    return this.#bytes.subarray(this.#at, this.#at += bytes);
  }

  skipModuleData(): void {
    // The ID of its type.
    this.length();
    for (let opcode; (opcode = this.length()) !== MODULE_OPCODE.end;) {
      if (opcode === MODULE_OPCODE.string) this.string();
      else if (opcode === MODULE_OPCODE.float) this.#at += 4;
      else if (opcode === MODULE_OPCODE.double) this.#at += 8;
      else this.length();
    }
  }
}

/** Undefined if `start` ends within the header. */
export function scanHeader(start: Uint8Array): ScannedHeader | undefined {
  const cursor = new Cursor(start);
  const ledger: Uint8Array[] = [];
  let keys = 0;
  let db = 0;
  let endDb = 0;
  try {
    for (;;) {
      const opcode = cursor.byte();
      if (opcode === OPCODE_AUX) {
        const [name, value] = [cursor.string(), cursor.string()];
        if (fromBytes(name) === LEDGER_AUX) ledger.push(value);
      } else if (opcode === OPCODE_FUNCTION_2) cursor.string();
      else if (opcode === OPCODE_MODULE_AUX) cursor.skipModuleData();
      else if (opcode === OPCODE_SELECTDB) {
        db = cursor.length();
        // Only a header that has counted all databases returns to one of them.
        if (db < endDb) break;
      } else if (opcode === OPCODE_RESIZEDB) {
        keys += cursor.length();
        // Those that expire.
        cursor.length();
        endDb = db + 1;
      } else if (opcode === OPCODE_EOF) break;
      else return { ledger: concatenated(ledger), keys, endDb };
    }
    return { ledger: concatenated(ledger), keys, endDb: Infinity };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
