/** Reads from the first bytes of a snapshot how many keys it has, without loading it. */

import {
  OPCODE_AUX,
  OPCODE_EOF,
  OPCODE_FUNCTION_2,
  OPCODE_RESIZEDB,
  OPCODE_SELECTDB,
} from "../../core/mod.ts";
import { MAGIC_BYTES } from "../../persistence/mod.ts";

const OPCODE_MODULE_AUX = 247;
const LENGTH_32 = 0x80;
const LENGTH_64 = 0x81;
/** A string's first byte from here on names an encoding: an integer of 1, 2 or 4 bytes, or LZF. */
const ENCODED = 0xc0;
const ENCODED_LZF = 0xc3;
const MODULE_OPCODE = { end: 0, float: 3, double: 4, string: 5 };

/** What a header says. AiKv counts the keys of all databases there, and Redis those of the first. */
export interface KeyCounts {
  readonly keys: number;
  /** They are all keys of the databases before this one. */
  readonly endDb: number;
}

/** Steps over the fields of an RDB. Throws `RangeError` at the end of the bytes. */
class Cursor {
  readonly #view: DataView;
  #at = MAGIC_BYTES;

  constructor({ buffer, byteOffset, length }: Uint8Array) {
    this.#view = new DataView(buffer, byteOffset, length);
  }

  byte(): number {
    return this.#view.getUint8(this.#at++);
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

  skipString(): void {
    const first = this.byte();
    const isInteger = first >= ENCODED && first !== ENCODED_LZF;
    const bytes = isInteger
      ? 2 ** (first - ENCODED)
      : this.length(first === ENCODED_LZF ? this.byte() : first);
    // The expanded length.
    if (first === ENCODED_LZF) this.length();
    this.#at += bytes;
  }

  skipModuleData(): void {
    // The ID of its type.
    this.length();
    for (let opcode; (opcode = this.length()) !== MODULE_OPCODE.end;) {
      if (opcode === MODULE_OPCODE.string) this.skipString();
      else if (opcode === MODULE_OPCODE.float) this.#at += 4;
      else if (opcode === MODULE_OPCODE.double) this.#at += 8;
      else this.length();
    }
  }
}

/** Undefined if `start` ends within the header. */
export function keyCountsIn(start: Uint8Array): KeyCounts | undefined {
  const cursor = new Cursor(start);
  let keys = 0;
  let db = 0;
  let endDb = 0;
  try {
    for (;;) {
      const opcode = cursor.byte();
      if (opcode === OPCODE_AUX) {
        cursor.skipString();
        cursor.skipString();
      } else if (opcode === OPCODE_FUNCTION_2) cursor.skipString();
      else if (opcode === OPCODE_MODULE_AUX) cursor.skipModuleData();
      else if (opcode === OPCODE_SELECTDB) {
        db = cursor.length();
        // Only a header that has counted all databases returns to one of them.
        if (db < endDb) return { keys, endDb: Infinity };
      } else if (opcode === OPCODE_RESIZEDB) {
        keys += cursor.length();
        // Those that expire.
        cursor.length();
        endDb = db + 1;
      } else return { keys, endDb: opcode === OPCODE_EOF ? Infinity : endDb };
    }
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
