/** Point lookups in the store: they run the module's lookup and load the blocks that it needs. */

import { type LsmCore, present } from "../../core/mod.ts";
import { type BlockFiles, invalidBlock, neededBlock } from "./block_files.ts";
import { CORRUPT, END, FOUND, NEED, TOMBSTONE } from "./codes.ts";
import { isReadFailure, LsmCorruption } from "./errors.ts";
import { RowCache } from "./row_cache.ts";
import type { Counters } from "./statistics.ts";
import type { Version, Versions } from "./versions.ts";
import type { MissQueue } from "./miss_queue.ts";

/** Called before a lookup makes a read that is known to wait for a device; true defers the lookup. */
export type OnMiss = (key: Uint8Array) => boolean;

/** Whether a key was found; for a deferred lookup, a promise after which to repeat it. */
export type Visited = boolean | Promise<void>;

/** The lookups of one store. */
export class Lookups {
  /** Without it, each miss is read by a background thread. */
  missQueue: MissQueue | undefined = undefined;
  readonly #core: LsmCore;
  readonly #versions: Versions;
  readonly #blocks: BlockFiles;
  readonly #counters: Counters;
  readonly #rows = new RowCache();
  readonly #onCorruption: (error: LsmCorruption) => void;

  constructor(
    core: LsmCore,
    versions: Versions,
    blocks: BlockFiles,
    counters: Counters,
    onCorruption: (error: LsmCorruption) => void,
  ) {
    this.#core = core;
    this.#versions = versions;
    this.#blocks = blocks;
    this.#counters = counters;
    this.#onCorruption = onCorruption;
  }

  /** The value of a key, or `null`. Rejects with `LsmCorruption` or `FileError`. */
  async get(
    key: Uint8Array,
    held?: Version,
  ): Promise<Uint8Array<ArrayBuffer> | null> {
    const { x } = this.#core;
    const version = this.#versions.hold(held);
    const op = this.#beginLookup(version.ptr, key);
    let pinned = 0;
    try {
      for (;;) {
        const code = x.lookupRun(op);
        x.cacheUnpin(pinned);
        pinned = 0;
        if (code !== NEED) {
          let value: Uint8Array<ArrayBuffer> | null = null;
          this.#found(op, code, (view) => value = view.slice());
          return value;
        }
        pinned = await this.#blocks.load(...neededBlock(this.#core));
      }
    } finally {
      x.lookupFree(op);
      this.#versions.release(version);
    }
  }

  /**
   * Shows the value of a key to `visit`, before the store is used again, holding
   * the loop up while it reads; false if there is none.
   */
  visitNow(
    key: Uint8Array,
    visit: (value: Uint8Array<ArrayBuffer>) => void,
    version: Version,
    onMiss?: OnMiss,
  ): Visited {
    const row = this.#rows.take(version, key);
    if (row !== undefined) {
      this.#counters.found++;
      visit(row);
      return true;
    }
    const { x } = this.#core;
    const op = this.#beginLookup(version.ptr, key);
    let isDeferred = false;
    const defers = onMiss && ((): boolean => isDeferred = onMiss(key));
    try {
      for (let pinned = 0; !isDeferred;) {
        const code = x.lookupRun(op);
        x.cacheUnpin(pinned);
        if (code !== NEED) return this.#found(op, code, visit);
        pinned = this.#loadNeeded(op, defers);
      }
      return this.#defer(op, key, version);
    } finally {
      if (!isDeferred) x.lookupFree(op);
    }
  }

  /** The block that a look-up needs, pinned; 0 if it is deferred, or for a corrupt filter, which costs no key. */
  #loadNeeded(op: number, defers?: () => boolean): number {
    const { x } = this.#core;
    try {
      return this.#blocks.loadNeededNow(defers);
    } catch (error) {
      if (!(error instanceof LsmCorruption && x.lookupSkipFilter(op))) {
        throw error;
      }
      this.#onCorruption(error);
      return 0;
    }
  }

  /**
   * Reads what a look-up of a key needs into the cache: a promise of that, or
   * undefined if nothing is to be read. It never rejects: `visitNow` tells what is wrong.
   */
  warm(
    key: Uint8Array,
    version: Version = this.#versions.current,
  ): Promise<void> | undefined {
    const { x } = this.#core;
    const op = this.#beginLookup(version.ptr, key);
    if (this.#advance(op, key, version)) return void x.lookupFree(op);
    return this.#defer(op, key, version);
  }

  /** Continues a lookup as its blocks arrive, and frees it. */
  #defer(op: number, key: Uint8Array, version: Version): Promise<void> {
    const { x } = this.#core;
    const copy = key.slice();
    this.#versions.hold(version);
    const end = (): void => {
      x.lookupFree(op);
      this.#versions.release(version);
    };
    const miss = {
      advance: (): boolean => {
        const isDone = this.#advance(op, copy, version);
        if (isDone) end();
        return isDone;
      },
      handOver: (): Promise<void> => {
        const read = this.get(copy, version).then(() => {}, () => {});
        end();
        return read;
      },
    };
    const queue = this.#blocks.detectsMisses ? this.missQueue : undefined;
    return queue?.add(miss) ?? miss.handOver();
  }

  /** Has the device begin the first read that a lookup of a key would wait for. */
  hint(key: Uint8Array, version: Version = this.#versions.current): void {
    const op = this.#beginLookup(version.ptr, key);
    this.#advance(op, key, version);
    this.#core.x.lookupFree(op);
  }

  /** Runs a lookup as far as no read waits; true if it has ended or failed. */
  #advance(op: number, key: Uint8Array, version: Version): boolean {
    const { x } = this.#core;
    try {
      for (let pinned = 0;;) {
        const code = x.lookupRun(op);
        x.cacheUnpin(pinned);
        if (code === FOUND && version === this.#versions.current) {
          this.#rows.put(version, key, this.#valueOf(op));
        }
        if (code !== NEED) return true;
        pinned = this.#blocks.loadNeededCached();
        if (pinned === 0) return false;
      }
    } catch (error) {
      if (!isReadFailure(error)) throw error;
      return true;
    }
  }

  #beginLookup(version: number, key: Uint8Array): number {
    this.#counters.lookups++;
    return present(
      this.#core.x.lookupNew(version, this.#core.put(key), key.length),
    );
  }

  #valueOf(op: number): Uint8Array<ArrayBuffer> {
    const { x } = this.#core;
    return this.#core.view(x.lookupValue(op), x.lookupValueLength(op));
  }

  #found(
    op: number,
    code: number,
    visit: (value: Uint8Array<ArrayBuffer>) => void,
  ): boolean {
    if (code === END || code === TOMBSTONE) return false;
    if (code === FOUND) {
      this.#counters.found++;
      visit(this.#valueOf(op));
      return true;
    }
    if (code !== CORRUPT) present(0);
    throw invalidBlock(this.#core);
  }
}
