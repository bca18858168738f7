/**
 * The latest part of the replication stream, for all replicas together: those
 * that are connected send from it, each from its own offset, and those that come
 * back go on from it.
 *
 *   blocks:  [ b0 ][ b1 ][ b2 ][ b3 …   ]
 *            ^ start                 ^ end       offsets, in bytes of the stream
 *               ^ reader     ^ reader
 *
 * The oldest block goes when the rest is at least as long as `repl-backlog-size`
 * and no reader needs it. Blocks are never written again where somebody may read:
 * a socket may still send from one that is gone.
 */

import { assert } from "../../base/assert.ts";

/** The smallest block, as in Redis (PROTO_REPLY_CHUNK_BYTES). */
const BLOCK_BYTES_MIN = 16 * 1024;
/** Blocks that the backlog has room for, about. */
const BLOCKS_PER_BACKLOG = 16;
const BLOCK_BYTES_MAX = 1024 * 1024;

interface Block {
  /** Offset of its first byte. */
  readonly start: number;
  readonly bytes: Uint8Array<ArrayBuffer>;
  length: number;
}

/** One who reads the stream, at an offset of its own. */
export interface BacklogReader {
  /** Bytes before this are not needed any more. */
  readonly neededOffset: number;
}

/** The recent bytes of the replication stream, which all replicas read. */
export class ReplicationBacklog {
  /** The stream stays from the returned offset on, as it does for a reader. */
  keepFrom: () => number = () => Infinity;
  #blocks: Block[] = [];
  #start: number;
  #end: number;
  #sizeBytes: number;
  #heldBytes = 0;
  readonly #readers = new Set<BacklogReader>();

  /** @param offset where it begins, with nothing in it */
  constructor(offset: number, sizeBytes: number) {
    this.#start = offset;
    this.#end = offset;
    this.#sizeBytes = sizeBytes;
  }

  /** Offset of the first byte that is there. */
  get start(): number {
    return this.#start;
  }

  /** Offset behind the last byte. */
  get end(): number {
    return this.#end;
  }

  /** Bytes of history. */
  get length(): number {
    return this.#end - this.#start;
  }

  /** Memory of the blocks. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** `repl-backlog-size` */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  resize(sizeBytes: number): void {
    this.#sizeBytes = sizeBytes;
    this.trim();
  }

  /** All of it stands so many bytes further on in the stream, as has turned out. */
  shift(bytes: number): void {
    assert(this.#readers.size === 0, "offsets change under a reader");
    this.#start += bytes;
    this.#end += bytes;
    this.#blocks = this.#blocks.map((block) => ({
      ...block,
      start: block.start + bytes,
    }));
  }

  /** From now on the reader's bytes stay, until it leaves. */
  join(reader: BacklogReader): void {
    assert(
      reader.neededOffset >= this.#start && reader.neededOffset <= this.#end,
      "a reader wants what is not in the backlog",
    );
    this.#readers.add(reader);
  }

  leave(reader: BacklogReader): void {
    if (this.#readers.delete(reader)) this.trim();
  }

  /** Adds a copy of the bytes. */
  append(bytes: Uint8Array): void {
    for (let taken = 0; taken < bytes.length;) {
      const block = this.#tail();
      const room = block.bytes.length - block.length;
      const piece = taken === 0 && bytes.length <= room
        ? bytes
        : bytes.subarray(taken, taken + room);
      block.bytes.set(piece, block.length);
      block.length += piece.length;
      taken += piece.length;
    }
    this.#end += bytes.length;
    this.trim();
  }

  #tail(): Block {
    const last = this.#blocks.at(-1);
    if (last !== undefined && last.length < last.bytes.length) return last;
    // Small in any case: a block that is needed in part stays as a whole.
    const bytes = Math.min(
      BLOCK_BYTES_MAX,
      Math.max(
        BLOCK_BYTES_MIN,
        Math.floor(this.#sizeBytes / BLOCKS_PER_BACKLOG),
      ),
    );
    const start = last === undefined ? this.#end : last.start + last.length;
    const block = { start, bytes: new Uint8Array(bytes), length: 0 };
    this.#blocks.push(block);
    this.#heldBytes += bytes;
    return block;
  }

  /**
   * Bytes from an offset on, as many as stand together; none at the end. They
   * stay as they are for as long as somebody refers to them.
   */
  read(offset: number): Uint8Array<ArrayBuffer> {
    assert(
      offset >= this.#start && offset <= this.#end,
      "read outside of the backlog",
    );
    const block = this.#blocks[this.#indexOf(offset)];
    return block === undefined
      ? new Uint8Array(0)
      : block.bytes.subarray(offset - block.start, block.length);
  }

  /** At most so many of the last bytes. */
  latest(bytesMax: number): Uint8Array<ArrayBuffer> {
    const bytes = new Uint8Array(Math.min(bytesMax, this.length));
    for (let filled = 0; filled < bytes.length;) {
      const piece = this.read(this.#end - bytes.length + filled);
      bytes.set(piece, filled);
      filled += piece.length;
    }
    return bytes;
  }

  /** Index of the block with the byte at an offset; one too many at the end. */
  #indexOf(offset: number): number {
    let low = 0;
    let high = this.#blocks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { start, length } = this.#blocks[middle];
      if (start + length <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Lets go of what nobody needs; to be called when a reader has got further. */
  trim(): void {
    const blocks = this.#blocks;
    let count = 0;
    while (count < blocks.length - 1) {
      const { start, length } = blocks[count];
      const rest = this.#end - (start + length);
      if (rest < this.#sizeBytes || this.#isNeeded(start + length)) break;
      this.#heldBytes -= blocks[count].bytes.length;
      count++;
    }
    if (count === 0) return;
    blocks.splice(0, count);
    this.#start = blocks[0].start;
  }

  /** Whether somebody needs a byte before the offset. */
  #isNeeded(offset: number): boolean {
    for (const { neededOffset } of this.#readers) {
      if (neededOffset < offset) return true;
    }
    return this.keepFrom() < offset;
  }
}
