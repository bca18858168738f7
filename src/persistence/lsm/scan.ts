/** Walks over entries in the order of their keys. */

import { type LsmCore, present } from "../../core/mod.ts";
import { type BlockFiles, invalidBlock, neededBlock } from "./block_files.ts";
import { ReadAhead } from "./read_ahead.ts";
import {
  CORRUPT,
  END,
  HEAT_SCAN,
  NEED,
  OUT_OF_MEMORY,
  OUTPUT,
  SPLIT,
} from "./codes.ts";
import { isReadFailure } from "./errors.ts";
import type { Version, Versions } from "./versions.ts";

/** Entries that are got at once: few at first, since a walk may be short. */
const CHUNK_BYTES_MIN = 1024;
const CHUNK_BYTES_MAX = 64 * 1024;
const HEAD_BYTES = 12;

/** May share its memory with other entries of a scan. */
export interface Entry {
  readonly key: Uint8Array<ArrayBuffer>;
  readonly value: Uint8Array<ArrayBuffer>;
  /** The length of the whole value, of which `value` may be only the start. */
  readonly valueBytes: number;
  /** It is a tombstone. Only a scan that asks for them gets any. */
  readonly isDeleted: boolean;
}

const NOTHING = new Uint8Array();

/**
 * Sees the store as it was when the scan was made, until it is closed: it must
 * be, since tables that it sees are not removed before.
 */
export class Scan {
  readonly #core: LsmCore;
  readonly #versions: Versions;
  readonly #version: Version;
  readonly #blocks: BlockFiles;
  readonly #ahead: ReadAhead;
  #merge: number;
  #pinned = 0;
  /** Entries that are not given yet begin at `at`. */
  #chunk = NOTHING;
  #view = new DataView(NOTHING.buffer);
  #at = 0;
  #chunkBytes = CHUNK_BYTES_MIN;

  /**
   * Of values, no more than `valueBytesMax` are given; up to 32, the blocks of large values
   * are not read. `withTombstones` bounds the work for each entry.
   */
  constructor(
    core: LsmCore,
    versions: Versions,
    blocks: BlockFiles,
    valueBytesMax = 0xffffffff,
    withTombstones = false,
  ) {
    this.#core = core;
    this.#versions = versions;
    this.#version = versions.hold();
    this.#blocks = blocks;
    this.#ahead = new ReadAhead(blocks);
    this.#merge = core.x.mergeNew(this.#version.ptr);
    if (this.#merge === 0) {
      versions.release(this.#version);
      present(0);
    }
    if (!core.x.mergeAddAll(this.#merge, HEAT_SCAN)) {
      this.close();
      present(0);
    }
    core.x.mergeCut(this.#merge, valueBytesMax, withTombstones ? 1 : 0);
    this.seek(NOTHING);
  }

  /** The version of the store that it sees, until it is closed. */
  get version(): Version {
    return this.#version;
  }

  /** Goes before the first key at or above `from`, to end before `end`; without it, at the last key. */
  seek(from: Uint8Array, end: Uint8Array = NOTHING): void {
    const keys = this.#core.put(from, end);
    const sought = this.#core.x.mergeSeek(
      this.#merge,
      keys,
      from.length,
      keys + from.length,
      end.length,
    );
    if (!sought) present(0);
    this.#chunk = NOTHING;
    this.#at = 0;
    this.#chunkBytes = CHUNK_BYTES_MIN;
  }

  /** The next entry, or `null` at the end. One call at a time. Rejects with `LsmCorruption` or `FileError`. */
  async next(): Promise<Entry | null> {
    for (;;) {
      const entry = this.#nextCached();
      if (entry !== undefined) return entry;
      this.#pinned = await this.#ahead.load(neededBlock(this.#core));
    }
  }

  /** {@linkcode next}, holding the loop up while it reads. */
  nextNow(): Entry | null {
    for (;;) {
      const entry = this.#nextCached();
      if (entry !== undefined) return entry;
      this.#pinned = this.#ahead.loadNow(neededBlock(this.#core));
    }
  }

  /** The next entry, `null` at the end, or undefined if the module needs a block first. */
  #nextCached(): Entry | null | undefined {
    while (this.#at >= this.#chunk.length) {
      const code = this.#fill();
      if (code === SPLIT) return this.#single();
      if (this.#chunk.length > 0) break;
      if (code === END) return null;
      if (code === NEED) return undefined;
    }
    return this.#take();
  }

  /**
   * {@linkcode nextNow} that reports blocks which cannot be read, and skips them.
   * It may then return entries that such a block has replaced or deleted.
   */
  nextReadable(onDamage: (error: Error) => void): Entry | null {
    return this.#skipDamage(() => this.nextNow(), onDamage);
  }

  /**
   * {@linkcode nextReadable}, or a promise of a read that is known to wait for a device,
   * after which to ask again. The scan may be closed meanwhile.
   */
  poll(onDamage: (error: Error) => void): Entry | null | Promise<void> {
    if (!this.#blocks.detectsMisses) return this.nextReadable(onDamage);
    return this.#skipDamage(() => this.#poll(), onDamage);
  }

  #poll(): Entry | null | Promise<void> {
    for (;;) {
      const entry = this.#nextCached();
      if (entry !== undefined) return entry;
      const block = this.#blocks.loadNeededOrPrefetch();
      if (typeof block !== "number") {
        const version = this.#versions.hold(this.#version);
        return block.finally(() => this.#versions.release(version));
      }
      this.#pinned = block;
    }
  }

  #skipDamage<T>(next: () => T, onDamage: (error: Error) => void): T {
    for (;;) {
      try {
        return next();
      } catch (error) {
        if (!isReadFailure(error)) throw error;
        onDamage(error);
        this.#core.x.mergeSkipBlock(this.#merge);
      }
    }
  }

  /** Gets entries into the chunk: OUTPUT, END, NEED, or SPLIT for one that is larger than a chunk. */
  #fill(): number {
    const { x } = this.#core;
    const target = this.#core.scratch(this.#chunkBytes);
    const code = x.mergeFill(this.#merge, target, this.#chunkBytes);
    x.cacheUnpin(this.#pinned);
    this.#pinned = 0;
    if (code === CORRUPT) throw invalidBlock(this.#core);
    if (code === OUT_OF_MEMORY) present(0);
    this.#chunk = this.#core.bytes(target, x.mergeFilled());
    this.#view = new DataView(this.#chunk.buffer);
    this.#at = 0;
    if (code === OUTPUT) {
      this.#chunkBytes = Math.min(2 * this.#chunkBytes, CHUNK_BYTES_MAX);
    }
    return code;
  }

  #take(): Entry {
    const keyAt = this.#at + HEAD_BYTES;
    const valueAt = keyAt + this.#view.getUint32(this.#at, true);
    const end = valueAt + this.#view.getUint32(this.#at + 4, true);
    const tag = this.#view.getUint32(this.#at + 8, true);
    this.#at = end;
    return {
      key: this.#chunk.subarray(keyAt, valueAt),
      value: this.#chunk.subarray(valueAt, end),
      valueBytes: tag >>> 1,
      isDeleted: (tag & 1) !== 0,
    };
  }

  #single(): Entry {
    const { x } = this.#core;
    const merge = this.#merge;
    const tag = x.mergeEntryTag(merge);
    const entry = {
      key: this.#core.bytes(x.mergeKey(merge), x.mergeKeyLength(merge)),
      value: this.#core.bytes(x.mergeValue(merge), x.mergeValueLength(merge)),
      valueBytes: tag >>> 1,
      isDeleted: (tag & 1) !== 0,
    };
    x.mergeReleaseValue(merge);
    return entry;
  }

  /** Lets go of what it sees. Closing again does nothing. */
  close(): void {
    if (this.#merge === 0) return;
    this.#core.x.cacheUnpin(this.#pinned);
    this.#core.x.mergeFree(this.#merge);
    this.#merge = 0;
    this.#versions.release(this.#version);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
