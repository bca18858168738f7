/**
 * The secondary cache: SSTable blocks as they are stored, in RAM outside the WASM heaps
 * (docs/internals/decisions/0069-secondary-block-cache.md).
 *
 * It is a log of records in segments of one size, with CLOCK replacement: the hand
 * consumes the oldest record, and appends it again if it is to stay.
 *
 *   record     u32 table | u32 offset | u32 length | u32 used | block | padding to 8 bytes
 *   position   the number of a segment times its size, plus the place in it
 *
 * A record is live while its table's index holds its position. Positions only grow.
 */

import { BlockPositions, NOWHERE } from "./block_positions.ts";
import type { Segment, SegmentAllocator } from "./segments.ts";

/** The words of a record's header. */
const TABLE = 0;
const OFFSET = 1;
const LENGTH = 2;
const USED = 3;
const HEADER_BYTES = 16;
/** V8 copies shared memory byte by byte unless both ends are aligned to a machine word. */
const RECORD_ALIGNMENT = 8;

/** A block is cached if its record takes at most this share of a segment. */
const RECORD_SHARE_MAX = 1 / 4;
/** The segments at the two ends of the log are partly empty. */
const PARTIAL_SEGMENTS = 2;
/** While live records fill less than this share, dead ones alone make room. */
const LIVE_SHARE_KEPT = 3 / 4;
/** The log is compacted while it is so many times as long as its live records. */
const SPARSE_FACTOR = 2;
/** The records that the hand visits for one insertion, or between two looks at the clock. */
const VISITS_MAX = 64;
/** An insertion may visit one more record for so many of its bytes. */
const BYTES_PER_VISIT = 256;

/** The metrics of a secondary cache. */
export interface SecondaryCacheFigures {
  readonly limitBytes: number;
  /** The segments and the indexes. */
  readonly memoryBytes: number;
  readonly blocks: number;
  readonly hits: number;
  /** Blocks that lookups read from files while the cache was on. */
  readonly misses: number;
}

interface CachedTable {
  readonly positions: BlockPositions;
  liveBytes: number;
}

function recordBytes(length: number): number {
  return HEADER_BYTES + Math.ceil(length / RECORD_ALIGNMENT) * RECORD_ALIGNMENT;
}

/** Blocks by table and offset. It does not verify them; the reader does. */
export class SecondaryCache {
  /** The most memory that it takes. After a decrease, `trim` frees the excess. */
  limitBytes = 0;
  readonly #allocator: SegmentAllocator;
  readonly #segmentBytes: number;
  /** The log, oldest first. */
  readonly #segments: Segment[] = [];
  /** A consumed segment, which a full cache reuses without page faults. */
  #spare: Segment | undefined = undefined;
  /** The number of the oldest segment. It starts at 1, so that no position is `NOWHERE`. */
  #first = 1;
  /** The place of the oldest record in the oldest segment. */
  #hand = 0;
  readonly #tables = new Map<number, CachedTable>();
  #liveBytes = 0;
  #indexBytes = 0;
  #blocks = 0;
  #hits = 0;
  #misses = 0;

  constructor(allocator: SegmentAllocator) {
    this.#allocator = allocator;
    this.#segmentBytes = allocator.segmentBytes;
  }

  /** Whether the limit leaves room for blocks. */
  get isOn(): boolean {
    return this.limitBytes > PARTIAL_SEGMENTS * this.#segmentBytes;
  }

  get figures(): SecondaryCacheFigures {
    return {
      limitBytes: this.limitBytes,
      memoryBytes: this.#memoryBytes,
      blocks: this.#blocks,
      hits: this.#hits,
      misses: this.#misses,
    };
  }

  get #memoryBytes(): number {
    const segments = this.#segments.length + (this.#spare ? 1 : 0);
    return segments * this.#segmentBytes + this.#indexBytes;
  }

  /** The length of the log, from the hand to its end. */
  get #logBytes(): number {
    const { length } = this.#segments;
    if (length === 0) return 0;
    const { end } = this.#segments[length - 1];
    return (length - 1) * this.#segmentBytes + end - this.#hand;
  }

  get #logBytesMax(): number {
    const overhead = this.#indexBytes + PARTIAL_SEGMENTS * this.#segmentBytes;
    return Math.max(0, this.limitBytes - overhead);
  }

  /** A view of a block, valid until the cache is changed; undefined if it is absent. */
  get(table: number, offset: number): Uint8Array | undefined {
    const position = this.#positionOf(table, offset);
    if (position === NOWHERE) return undefined;
    const { bytes, words } = this.#segmentAt(position);
    const at = position % this.#segmentBytes;
    words[at / 4 + USED] = 1;
    this.#hits++;
    const start = at + HEADER_BYTES;
    return bytes.subarray(start, start + words[at / 4 + LENGTH]);
  }

  /** Copies a block that a lookup has missed, unless making room would take long. */
  offer(table: number, offset: number, block: Uint8Array): void {
    if (this.#positionOf(table, offset) !== NOWHERE) return;
    this.#misses++;
    const size = recordBytes(block.length);
    if (size > this.#segmentBytes * RECORD_SHARE_MAX) return;
    let visits = VISITS_MAX + size / BYTES_PER_VISIT;
    while (this.#logBytes + size > this.#logBytesMax) {
      if (--visits < 0 || this.#segments.length === 0) return;
      this.#advanceHand(true);
    }
    const position = this.#append(table, offset, block);
    if (position === NOWHERE) return;
    let cached = this.#tables.get(table);
    if (cached === undefined) {
      cached = { positions: new BlockPositions(), liveBytes: 0 };
      this.#tables.set(table, cached);
    } else this.#indexBytes -= cached.positions.memoryBytes;
    cached.positions.set(offset, position);
    this.#indexBytes += cached.positions.memoryBytes;
    cached.liveBytes += size;
    this.#liveBytes += size;
    this.#blocks++;
  }

  /** Removes a block that is present. */
  delete(table: number, offset: number): void {
    const cached = this.#tables.get(table)!;
    const { positions } = cached;
    const position = positions.get(offset);
    const { words } = this.#segmentAt(position);
    const size = recordBytes(words[position % this.#segmentBytes / 4 + LENGTH]);
    this.#indexBytes -= positions.memoryBytes;
    positions.delete(offset);
    this.#indexBytes += positions.memoryBytes;
    cached.liveBytes -= size;
    this.#liveBytes -= size;
    this.#blocks--;
    if (positions.count === 0) this.deleteTable(table);
  }

  /** Removes all blocks of a table in constant time. */
  deleteTable(table: number): void {
    const cached = this.#tables.get(table);
    if (cached === undefined) return;
    this.#tables.delete(table);
    this.#indexBytes -= cached.positions.memoryBytes;
    this.#liveBytes -= cached.liveBytes;
    this.#blocks -= cached.positions.count;
  }

  /** Releases memory above the limit, and that of deleted blocks. True if more is to do. */
  trim(isTimeUp: () => boolean): boolean {
    for (let visits = 1; this.#needsTrim(); visits++) {
      this.#advanceHand(false);
      if (visits % VISITS_MAX === 0 && isTimeUp()) return true;
    }
    const isFull = this.#logBytes > 0 &&
      this.#logBytes + this.#segmentBytes >= this.#logBytesMax;
    if (!isFull || this.#memoryBytes > this.limitBytes) this.#releaseSpare();
    return false;
  }

  #releaseSpare(): void {
    if (this.#spare !== undefined) this.#allocator.release(this.#spare);
    this.#spare = undefined;
  }

  #needsTrim(): boolean {
    if (this.#liveBytes === 0) return this.#segments.length > 0;
    const sparseBytes = this.#liveBytes * SPARSE_FACTOR + this.#segmentBytes;
    return this.#logBytes > Math.min(this.#logBytesMax, sparseBytes);
  }

  #positionOf(table: number, offset: number): number {
    return this.#tables.get(table)?.positions.get(offset) ?? NOWHERE;
  }

  #segmentAt(position: number): Segment {
    const number = Math.floor(position / this.#segmentBytes);
    return this.#segments[number - this.#first];
  }

  /** Consumes the oldest record. `keepsUsed` gives it a second chance if it was read. */
  #advanceHand(keepsUsed: boolean): void {
    const segment = this.#segments[0];
    const { bytes, words } = segment;
    const at = this.#hand;
    const table = words[at / 4 + TABLE];
    const offset = words[at / 4 + OFFSET];
    const length = words[at / 4 + LENGTH];
    const position = this.#first * this.#segmentBytes + at;
    if (this.#positionOf(table, offset) === position) {
      const stays = (keepsUsed && words[at / 4 + USED] !== 0) ||
        this.#liveBytes < this.#logBytesMax * LIVE_SHARE_KEPT;
      const start = at + HEADER_BYTES;
      const moved = stays
        ? this.#append(table, offset, bytes.subarray(start, start + length))
        : NOWHERE;
      if (moved === NOWHERE) this.delete(table, offset);
      else this.#tables.get(table)!.positions.set(offset, moved);
    }
    this.#hand += recordBytes(length);
    if (this.#hand < segment.end) return;
    this.#segments.shift();
    this.#first++;
    this.#hand = 0;
    this.#releaseSpare();
    this.#spare = segment;
  }

  /** Writes a record and returns its position, or `NOWHERE` if there is no memory. */
  #append(table: number, offset: number, block: Uint8Array): number {
    const size = recordBytes(block.length);
    let segment = this.#segments.at(-1);
    if (segment === undefined || segment.end + size > this.#segmentBytes) {
      segment = this.#addSegment();
      if (segment === undefined) return NOWHERE;
    }
    const { bytes, words, end: at } = segment;
    words[at / 4 + TABLE] = table;
    words[at / 4 + OFFSET] = offset;
    words[at / 4 + LENGTH] = block.length;
    words[at / 4 + USED] = 0;
    bytes.set(block, at + HEADER_BYTES);
    segment.end += size;
    return (this.#first + this.#segments.length - 1) * this.#segmentBytes + at;
  }

  #addSegment(): Segment | undefined {
    const fits = this.#memoryBytes + this.#segmentBytes <= this.limitBytes;
    const segment = this.#spare ??
      (fits ? this.#allocator.allocate() : undefined);
    if (segment === undefined) return undefined;
    this.#spare = undefined;
    segment.end = 0;
    this.#segments.push(segment);
    return segment;
  }
}
