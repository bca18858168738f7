/**
 * A file for reads at random on Linux: from the page cache what that has, and the rest
 * straight from the device (docs/internals/decisions/0064-reads-that-do-not-block.md).
 */

import fs from "node:fs";
import type { DirectReader, PositionedFile } from "../../base/interfaces.ts";
import { DescriptorFile } from "../_descriptor_file.ts";
import type { DirectFile, DirectReads } from "./_direct_reads.ts";
import type { CachedFile, OpenCached } from "./_page_cache.ts";

/** After so many hits in a row, a read does not ask first whether it will hit. */
const SURE_HITS = 32;
/** After so many misses in a row in one file, only one read in `ASKING_PERIOD` asks. */
const SURE_MISSES = 16;
const ASKING_PERIOD = 8;
/** A miss that begins this close behind the last is sequential, and so many bytes are read ahead. */
const SEQUENTIAL_GAP_BYTES = 8 * 1024;
const READAHEAD_BYTES = 256 * 1024;
/** One direct read in so many brings the bytes around it into the page cache, so that free memory fills. */
const WARMING_PERIOD = 64;
const WARMING_BYTES = 64 * 1024;
/** The period doubles, up to so many times, whenever the size of a file has been brought in and it still misses. */
const WARMING_DOUBLINGS_MAX = 2;

/** The system calls that such files need. */
export interface DeviceCalls {
  readonly openCached: OpenCached;
  readonly directReads: DirectReads;
}

/** Of all files of this thread. */
let hitsInARow = 0;
let directReadCount = 0;

export class DeviceFile extends DescriptorFile implements PositionedFile {
  readonly #calls: DeviceCalls;
  #cached: CachedFile | undefined = undefined;
  #direct: DirectFile | undefined = undefined;
  /** The end of the last miss, or of what was read ahead of it. */
  #requestedEnd = -Infinity;
  /** How many misses in a row have each followed the one before. */
  #sequentialMisses = 0;
  #missesInARow = 0;
  #warmedBytes = 0;

  constructor(path: string, calls: DeviceCalls) {
    super(path, "r");
    this.#calls = calls;
  }

  get #cache(): CachedFile {
    return this.#cached ??= this.#calls.openCached(
      this.descriptor,
      this.stat().sizeBytes,
    );
  }

  readCachedAt(
    target: Uint8Array,
    at: number,
    length: number,
    offset: number,
  ): boolean {
    if (
      this.#mayHit(offset, length) &&
      this.#cache.read(target, at, length, offset)
    ) {
      if (hitsInARow < SURE_HITS) hitsInARow++;
      this.#missesInARow = 0;
      return true;
    }
    hitsInARow = 0;
    this.#missesInARow++;
    this.#noteMiss(offset, offset + length);
    return false;
  }

  /** A read that misses would start the device, in addition to the direct read. A direct read of cached bytes is only slower. */
  #mayHit(offset: number, length: number): boolean {
    if (hitsInARow === SURE_HITS) return true;
    const misses = this.#missesInARow;
    const isSure = misses >= SURE_MISSES && misses % ASKING_PERIOD !== 0 &&
      this.#direct?.isRefused === false;
    return !isSure && this.#cache.has(offset, length);
  }

  #noteMiss(offset: number, end: number): void {
    const requested = this.#requestedEnd;
    if (end <= requested && end > requested - READAHEAD_BYTES) return;
    const follows = end > requested &&
      offset <= requested + SEQUENTIAL_GAP_BYTES;
    this.#sequentialMisses = follows ? this.#sequentialMisses + 1 : 0;
    this.#requestedEnd = end;
    // In a small file, one miss often follows another by chance.
    if (this.#sequentialMisses < 2) return;
    this.#requestedEnd += READAHEAD_BYTES;
    this.readAhead(end, READAHEAD_BYTES);
  }

  readAhead(offset: number, length: number): void {
    this.#missesInARow = 0;
    this.#cache.fill(offset, length);
  }

  /** The bytes will be in the page cache, so the next read must ask. */
  override async readAtInBackground(
    bytes: Uint8Array,
    offset: number,
  ): Promise<number> {
    const count = await super.readAtInBackground(bytes, offset);
    this.#missesInARow = 0;
    return count;
  }

  readDirect(offset: number, length: number, reader: DirectReader): boolean {
    const { directReads } = this.#calls;
    const cache = this.#cache;
    if (!cache.isMapped || !directReads.accepts(length)) return false;
    const direct = this.#direct ??= this.#openDirect();
    if (direct.isRefused) return false;
    directReads.start(direct, offset, length, reader);
    const doublings = Math.min(
      this.#warmedBytes / cache.sizeBytes,
      WARMING_DOUBLINGS_MAX,
    );
    if (++directReadCount % (WARMING_PERIOD << doublings) === 0) {
      this.#warmedBytes += WARMING_BYTES;
      cache.fill(offset - offset % WARMING_BYTES, WARMING_BYTES);
    }
    return true;
  }

  /** `O_DIRECT` belongs to the open file, so other reads cannot share the descriptor. */
  #openDirect(): DirectFile {
    try {
      const { O_DIRECT, O_RDONLY } = fs.constants;
      const descriptor = fs.openSync(this.path, O_RDONLY | O_DIRECT);
      return { descriptor, isRefused: false };
    } catch {
      // The file system has no such reads, or the process no further descriptor.
      return { descriptor: -1, isRefused: true };
    }
  }

  override close(): void {
    this.#cached?.close();
    const descriptor = this.#direct?.descriptor ?? -1;
    this.#direct = { descriptor: -1, isRefused: true };
    if (descriptor >= 0) fs.closeSync(descriptor);
    super.close();
  }
}
