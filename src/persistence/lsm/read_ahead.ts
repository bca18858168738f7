/** Reading a table from front to back, in pieces of many blocks. */

import { MERGED_TABLES_MAX } from "../../base/limits.ts";
import {
  type Block,
  type BlockFiles,
  checkLength,
  HUGE_BYTES,
} from "./block_files.ts";
import { HEAT_PARTITION } from "./codes.ts";

/** Bytes read at once, at most, by whoever goes through a table from front to back. */
const AHEAD_BYTES_MAX = 256 * 1024;
/** The first step ahead, once a second block is read behind a first. */
const AHEAD_BYTES_MIN = 32 * 1024;

interface Ahead {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/**
 * Reads the blocks of tables in their order, the more at once the longer that
 * goes on. One user at a time. Filters and indexes lie apart from the data, so
 * they are read on their own and leave what was read ahead in place.
 */
export class ReadAhead {
  readonly #source: BlockFiles;
  readonly #isWhole: boolean;
  readonly #ahead = new Map<number, Ahead>();

  /** @param isWhole whether all of each table will be read */
  constructor(source: BlockFiles, isWhole = false) {
    this.#source = source;
    this.#isWhole = isWhole;
  }

  #bytesFor(number: number, offset: number, stored: number): number {
    if (this.#isWhole) return Math.max(stored, AHEAD_BYTES_MAX);
    const before = this.#ahead.get(number);
    if (before === undefined) return stored;
    const { length } = before.bytes;
    const start = offset - before.offset;
    // Behind what was read, or at a block that was read in part.
    if (start <= 0 || start > length) return stored;
    const wanted = Math.max(2 * length, AHEAD_BYTES_MIN);
    return Math.max(stored, Math.min(wanted, AHEAD_BYTES_MAX));
  }

  /** Where a table's next bytes are read to: in place of its last ones, if they fit. */
  #bufferFor(number: number, offset: number, stored: number): Uint8Array {
    const length = this.#bytesFor(number, offset, stored);
    const before = this.#ahead.get(number)?.bytes.buffer;
    this.#ahead.delete(number);
    return before?.byteLength === length
      ? new Uint8Array(before)
      : new Uint8Array(length);
  }

  /** As `BlockFiles.loadNow`. */
  loadNow([number, offset, stored, heat]: Block): number {
    const have = this.#find(number, offset, stored);
    if (have !== null) return this.#source.admit(number, offset, have, heat);
    if (heat >= HEAT_PARTITION || stored > HUGE_BYTES) {
      return this.#source.loadNow(number, offset, stored, heat);
    }
    const bytes = this.#bufferFor(number, offset, stored);
    const count = this.#source.aheadNow(number, offset, bytes);
    return this.#keep(number, offset, stored, bytes, count, heat);
  }

  /** As `BlockFiles.load`. */
  async load([number, offset, stored, heat]: Block): Promise<number> {
    const have = this.#find(number, offset, stored);
    if (have !== null) return this.#source.admit(number, offset, have, heat);
    if (heat >= HEAT_PARTITION || stored > HUGE_BYTES) {
      return await this.#source.load(number, offset, stored, heat);
    }
    const bytes = this.#bufferFor(number, offset, stored);
    const count = await this.#source.ahead(number, offset, bytes);
    return this.#keep(number, offset, stored, bytes, count, heat);
  }

  #find(number: number, offset: number, stored: number): Uint8Array | null {
    const ahead = this.#ahead.get(number);
    if (ahead === undefined) return null;
    const start = offset - ahead.offset;
    if (start < 0 || start + stored > ahead.bytes.length) return null;
    return ahead.bytes.subarray(start, start + stored);
  }

  #keep(
    number: number,
    offset: number,
    stored: number,
    bytes: Uint8Array,
    count: number,
    heat: number,
  ): number {
    checkLength(number, offset, stored, count);
    // The last one used stands at the end; a table that was left stands first.
    this.#ahead.set(number, { offset, bytes: bytes.subarray(0, count) });
    if (this.#ahead.size > MERGED_TABLES_MAX) {
      this.#ahead.delete(this.#ahead.keys().next().value!);
    }
    return this.#source.admit(number, offset, bytes.subarray(0, stored), heat);
  }
}
