/** The memory that the indexes of a server share: where the pages of segments are, and how large segments get. */

import type { PageFile, PageFiles } from "../../base/page_file.ts";
import type { SearchCore, SearchPages } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Work } from "../../base/work.ts";
import { MemoryFile } from "./memory_file.ts";

const MIB = 1024 * 1024;
/** Sealing does not yield, so this bounds the pause for one mutable segment, and a snapshot's for all. */
const MUTABLE_BYTES_MAX = 4 * MIB;
const ALL_MUTABLE_BYTES_MAX = 16 * MIB;
const MUTABLE_BYTES_MIN = 16 * 1024;
const SEGMENT_BYTES_MIN = 256 * 1024;
const FILE_SEGMENT_BYTES_MIN = 16 * MIB;
/** Work pauses after it has fetched this many pages, each of which may have waited for a device. */
const STEP_FETCHES = 32;

/** Thrown through a call of the module that has fetched its share of pages. */
const PAUSE = Symbol("pause");

/** The server's side of a pool. */
export interface PoolSettings {
  /** With the LSM engine, the place of all sealed segments. */
  readonly files: PageFiles | undefined;
  /** With the LSM engine, the budget of the indexes. Otherwise `maxmemory`, or `Infinity`. */
  readonly bytesMax: number;
}

export interface PoolLimits {
  /** A mutable segment is sealed at this size. */
  readonly mutableBytes: number;
  /** Merges make no segment larger than this, nor the index of a vector field, which is built in memory. */
  readonly segmentBytes: number;
  readonly vectorBytes: number;
  /** Whether merges write to a disk. */
  readonly hasFiles: boolean;
  /** Running merges set aside no more than this for their output together. */
  readonly reservedBytes: number;
  /** The cache takes what the rest of the module leaves of `moduleBytes`, and at least `cacheBytes`. */
  readonly moduleBytes: number;
  readonly cacheBytes: number;
}

export class Pool implements SearchPages {
  /** By the handle of a segment whose pages are not pinned, their file. */
  readonly #files = new Map<number, PageFile>();
  readonly #settings: () => PoolSettings;
  limits!: PoolLimits;
  indexCount = 0;
  /** The memory that running merges have set aside for vectors. */
  buildingBytes = 0;
  /** The memory that running merges have set aside for their output, and what they have taken so far. */
  reservedBytes = 0;
  mergingBytes = 0;
  /** The estimated bytes of the removed documents in all indexes. */
  garbageBytes = 0;
  /** Above this, the segments with the most garbage are rewritten. */
  garbageBytesMax = Infinity;
  fetchCount = 0;
  #fileBytes = 0;
  #fetchCountAtTrim = 0;
  #fetchCountMax = Infinity;

  constructor(readonly core: SearchCore, settings: () => PoolSettings) {
    this.#settings = settings;
    core.pages = this;
    this.configure();
  }

  /** Follows the settings and the number of indexes. */
  configure(): void {
    const { files, bytesMax } = this.#settings();
    const heapBytes = this.core.x.memoryDataMax();
    const budget = Math.min(bytesMax, heapBytes * 3 / 4);
    // Without files, a merge holds its inputs and its output in memory.
    const copyBytes = Math.max(
      Math.max(bytesMax, this.usedBytes) / 16,
      SEGMENT_BYTES_MIN,
    );
    const segmentBytes = Math.min(
      files === undefined
        ? copyBytes
        : Math.max(budget * 2, FILE_SEGMENT_BYTES_MIN),
      heapBytes / 8,
    );
    // Without files, keys are evicted while the mutable segments fill.
    const allMutableBytes = budget / (files === undefined ? 64 : 16);
    const shareBytes = Math.min(ALL_MUTABLE_BYTES_MAX, allMutableBytes) /
      Math.max(this.indexCount, 1);
    this.limits = {
      mutableBytes: Math.min(
        Math.max(shareBytes, MUTABLE_BYTES_MIN),
        MUTABLE_BYTES_MAX,
      ),
      segmentBytes,
      vectorBytes: Math.min(segmentBytes, budget * 3 / 8),
      hasFiles: files !== undefined,
      reservedBytes: files === undefined ? copyBytes * 5 / 4 : Infinity,
      moduleBytes: files === undefined ? 0 : budget,
      cacheBytes: files === undefined ? heapBytes / 8 : budget / 4,
    };
  }

  get files(): PageFiles | undefined {
    return this.#settings().files;
  }

  /** The memory of all indexes and of their running queries in the module. O(1). */
  get usedBytes(): number {
    return this.core.usedBytes + this.#fileBytes;
  }

  /** The same without the cache of pages. */
  get ownedBytes(): number {
    return this.#uncachedBytes + this.#fileBytes;
  }

  /** How far the garbage is above `garbageBytesMax`, as a share of that. */
  get garbageExcess(): number {
    return Math.max(0, this.garbageBytes / this.garbageBytesMax - 1);
  }

  get cacheBytesMax(): number {
    const { moduleBytes, cacheBytes } = this.limits;
    return Math.max(cacheBytes, moduleBytes - this.#uncachedBytes);
  }

  get #uncachedBytes(): number {
    return this.core.usedBytes - this.core.x.pagesCachedBytes();
  }

  /** The file for a new segment of about this size; undefined if its pages are to stay in the module. */
  newFile(bytes: number): PageFile | undefined {
    const { files } = this;
    if (files !== undefined) return files.create();
    const fits = this.#uncachedBytes + bytes <= this.core.x.memoryDataMax() / 2;
    return fits ? undefined : new MemoryFile();
  }

  attach(handle: number, file: PageFile): void {
    this.#files.set(handle, file);
  }

  detach(handle: number): void {
    this.#fileBytes -= this.#files.get(handle)?.memoryBytes ?? 0;
    this.#files.delete(handle);
  }

  /** Writes a page of a segment. */
  store(handle: number, number: number, page: Uint8Array): void {
    const file = this.#files.get(handle);
    if (file === undefined) return this.#install(handle, number, page);
    const bytesBefore = file.memoryBytes;
    file.write(number, page);
    this.#fileBytes += file.memoryBytes - bytesBefore;
  }

  outOfMemory(): never {
    throw new OutOfMemory();
  }

  fetch(handle: number, number: number): void {
    if (this.fetchCount === this.#fetchCountMax) throw PAUSE;
    this.fetchCount++;
    this.#files.get(handle)!
      .read(number, (page) => this.#install(handle, number, page));
  }

  #install(handle: number, number: number, page: Uint8Array): void {
    const room = this.core.x.pageRoom(handle, number, page.length) >>> 0;
    this.core.u8.set(page, room);
  }

  /** Evicts the pages that exceed the cache. No call of the module may be under way. */
  trim(): void {
    this.#fetchCountAtTrim = this.fetchCount;
    if (this.#files.size > 0) this.core.x.pagesTrim(this.cacheBytesMax);
  }

  /** Whether work should yield, because it has fetched many pages since it was resumed. */
  get isPauseDue(): boolean {
    return this.fetchCount - this.#fetchCountAtTrim >= STEP_FETCHES;
  }

  /**
   * Runs a call that only reads but cannot be suspended. After its share of fetches it is
   * abandoned, and repeated with those pages in the cache. The share grows, so that it ends.
   */
  *inSteps<Result>(read: () => Result): Work<Result> {
    for (let share = STEP_FETCHES;; share += share >> 3) {
      this.#fetchCountMax = this.fetchCount + share;
      try {
        return read();
      } catch (error) {
        if (error !== PAUSE) throw error;
      } finally {
        this.#fetchCountMax = Infinity;
      }
      yield;
    }
  }
}
