/**
 * An RDB that Valkey 9.2 has compressed as a whole: an envelope and one LZ4 frame. Numbers
 * are little-endian, and the flags say which of the parts in brackets are present.
 *
 *   envelope   "VCS" | version 1 | codec | 0 | kind 1
 *   header     u32 magic | flags | block size | [u64 content size] | checksum byte
 *   each block u32 length, with the high bit set if it is stored | bytes | [u32 checksum]
 *   end        u32 0 | [u32 checksum of the content]
 */

import type { Core } from "../../core/mod.ts";
import { Xxh32 } from "./xxh32.ts";

const ENVELOPE_BYTES = 7;
const CODEC = { lz4: 1, zstd: 2 };
const WORD_BYTES = 4;
const FRAME_MAGIC = 0x184d2204;
const DESCRIPTOR_AT = ENVELOPE_BYTES + WORD_BYTES;
/** The envelope and the longest header. */
export const HEADER_BYTES = DESCRIPTOR_AT + 11;
const FLAG = { contentChecksum: 0x04, contentSize: 0x08, blockChecksum: 0x10 };
/** The flags must say version 1, without a dictionary. */
const FIXED_FLAGS = { mask: 0xc3, value: 0x40 };
const STORED = 2 ** 31;
/** A match may begin so far before its block. */
const HISTORY_BYTES = 64 * 1024;

/** The compressed data is corrupt or of an unsupported kind. */
export class CompressionError extends Error {
  override readonly name = "CompressionError";
}

/** The compressed bytes. `read` returns 0 at their end, and undefined if none has arrived yet. */
interface Input {
  read(bytes: Uint8Array): number | undefined;
}

function corrupt(problem: string): CompressionError {
  return new CompressionError(
    `The LZ4-compressed RDB file is corrupt: ${problem}`,
  );
}

function wordOf(bytes: Uint8Array, at = 0): number {
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(at, true);
}

function checkEnvelope(
  [, , , version, codec, reserved, kind]: Uint8Array,
): void {
  const isKnown = version === 1 && reserved === 0 && kind === 1;
  if (isKnown && codec === CODEC.lz4) return;
  const advice = "Save it again in Valkey with 'rdbcompression yes'";
  throw new CompressionError(
    isKnown && codec === CODEC.zstd
      ? `Valkey compressed the file with Zstandard, which AiKv does not read. ${advice}, or replace it with the output of 'tail -c +8 FILE | zstd -d'`
      : `Valkey compressed the file in an unknown format (version ${version}, codec ${codec}, kind ${kind}). ${advice}`,
  );
}

/** Expands the frame one block at a time. The constructor and the methods throw `CompressionError`. */
export class CompressedSource {
  /** The number of the file's bytes that have been decoded. */
  consumedBytes: number;
  readonly #core: Core;
  readonly #input: Input;
  readonly #checks: boolean;
  readonly #flags: number;
  readonly #blockBytesMax: number;
  /** A block in the core: the history, an expanded block, and a compressed one. */
  #memory: number;
  readonly #blocks = this.#expandBlocks();
  /** Bytes that were read from the input together with the header. */
  #early: Uint8Array;
  /** The addresses of the expanded bytes that have not been read. */
  #start: number;
  #end: number;

  /** `head` is what has been read from `input`, at least `HEADER_BYTES`. */
  constructor(core: Core, head: Uint8Array, input: Input, checks: boolean) {
    checkEnvelope(head);
    const [flags, blockSize] = head.subarray(DESCRIPTOR_AT);
    const end = DESCRIPTOR_AT + (flags & FLAG.contentSize ? 10 : 2);
    const hash = new Xxh32().add(head.subarray(DESCRIPTOR_AT, end)).digest();
    if (
      wordOf(head, ENVELOPE_BYTES) !== FRAME_MAGIC ||
      (flags & FIXED_FLAGS.mask) !== FIXED_FLAGS.value ||
      head[end] !== (hash >>> 8 & 0xff)
    ) throw corrupt("its header is invalid");
    this.#core = core;
    this.#input = input;
    this.#checks = checks;
    this.#flags = flags;
    this.#blockBytesMax = 256 * 4 ** (blockSize >> 4 & 7);
    this.consumedBytes = end + 1;
    this.#early = head.subarray(end + 1);
    // `read` must not allocate, because its argument may be a view of the core's memory.
    this.#memory = core.x.alloc(HISTORY_BYTES + 2 * this.#blockBytesMax) >>> 0;
    if (this.#memory === 0) throw new CompressionError("Out of memory");
    this.#start = this.#end = this.#memory;
  }

  /** Whether the frame has checksums, which take the place of the RDB's own. */
  get hasChecksums(): boolean {
    return (this.#flags & (FLAG.blockChecksum | FLAG.contentChecksum)) !== 0;
  }

  /** As `Input.read`, for the expanded bytes. */
  read(bytes: Uint8Array): number | undefined {
    while (this.#start === this.#end) {
      const { done, value } = this.#blocks.next();
      if (done) return 0;
      if (value === "waiting") return undefined;
    }
    const count = Math.min(bytes.length, this.#end - this.#start);
    bytes.set(this.#core.view(this.#start, count));
    this.#start += count;
    return count;
  }

  /** Reads and verifies the end of the frame; false if that has not arrived yet. */
  finish(): boolean {
    const count = this.read(new Uint8Array(1));
    if (count === 1) throw corrupt("data follows the end of the snapshot");
    return count === 0;
  }

  /** Frees the memory. The input stays open. */
  close(): void {
    this.#core.x.free(this.#memory);
    this.#memory = 0;
  }

  *#expandBlocks(): Generator<"block" | "waiting", void> {
    const content = new Xxh32();
    const hasContentChecksum = (this.#flags & FLAG.contentChecksum) !== 0;
    for (let word; (word = wordOf(yield* this.#take(WORD_BYTES))) !== 0;) {
      const length = word % STORED;
      if (length > this.#blockBytesMax) throw corrupt("a block is too long");
      const block = yield* this.#take(length);
      if (this.#flags & FLAG.blockChecksum) {
        yield* this.#verify(new Xxh32().add(block));
      }
      const expanded = this.#expand(block, word >= STORED);
      if (hasContentChecksum) content.add(expanded);
      yield "block";
    }
    if (hasContentChecksum) yield* this.#verify(content);
  }

  /** Makes a block's content the unread bytes, and returns a view of them. */
  #expand(block: Uint8Array, isStored: boolean): Uint8Array {
    const { u8, x } = this.#core;
    const historyBytes = Math.min(HISTORY_BYTES, this.#end - this.#memory);
    u8.copyWithin(this.#memory, this.#end - historyBytes, this.#end);
    const target = this.#memory + historyBytes;
    const bytesMax = this.#blockBytesMax;
    const packed = target + bytesMax;
    u8.set(block, isStored ? target : packed);
    const length = isStored ? block.length : x.lz4DecompressLinked(
      packed,
      block.length,
      target,
      bytesMax,
      historyBytes,
    ) >>> 0;
    if (length > bytesMax) throw corrupt("a block cannot be expanded");
    this.#start = target;
    this.#end = target + length;
    return this.#core.view(target, length);
  }

  *#verify(hash: Xxh32): Generator<"waiting", void> {
    const stated = wordOf(yield* this.#take(WORD_BYTES));
    if (this.#checks && stated !== hash.digest()) {
      throw corrupt("a checksum is wrong");
    }
  }

  *#take(length: number): Generator<"waiting", Uint8Array> {
    const bytes = new Uint8Array(length);
    let filled = Math.min(length, this.#early.length);
    bytes.set(this.#early.subarray(0, filled));
    this.#early = this.#early.subarray(filled);
    while (filled < length) {
      const count = this.#input.read(bytes.subarray(filled));
      if (count === 0) throw corrupt("it is truncated");
      if (count === undefined) yield "waiting";
      else filled += count;
    }
    this.consumedBytes += length;
    return bytes;
  }
}
