/** Point lookups in the store: they run the module's lookup and load the blocks that it needs. */

import { type LsmCore, present } from "../../core/mod.ts";
import {
  type Block,
  type BlockFiles,
  invalidBlock,
  neededBlock,
} from "./block_files.ts";
import { CORRUPT, END, FOUND, NEED, TOMBSTONE } from "./codes.ts";
import { isReadFailure, LsmCorruption } from "./errors.ts";
import type { Counters } from "./statistics.ts";
import type { Version, Versions } from "./versions.ts";

/** Called before a lookup makes a read that is known to wait for a device; true defers the lookup. */
export type OnMiss = (key: Uint8Array) => boolean;

/** Whether a key was found; for a deferred lookup, a promise after which to repeat it. */
export type Visited = boolean | Promise<void>;

/** The lookups of one store. */
export class Lookups {
  readonly #core: LsmCore;
  readonly #versions: Versions;
  readonly #blocks: BlockFiles;
  readonly #counters: Counters;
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
   *
   * @param isRepeated the lookup may come again soon, so a result that has waited for it stays
   */
  visitNow(
    key: Uint8Array,
    visit: (value: Uint8Array<ArrayBuffer>) => void,
    version: Version,
    onMiss?: OnMiss,
    isRepeated: boolean = false,
  ): Visited {
    const { x } = this.#core;
    const op = this.#beginLookup(version.ptr, key);
    let missed: Block | undefined;
    const defers = onMiss && ((): boolean => {
      // `onMiss` may look up other keys.
      const block = neededBlock(this.#core);
      if (onMiss(key)) missed = block;
      return missed !== undefined;
    });
    try {
      for (let pinned = 0; missed === undefined;) {
        const code = x.lookupRun(op);
        x.cacheUnpin(pinned);
        if (code !== NEED) return this.#found(op, code, visit);
        pinned = this.#loadNeeded(op, defers);
      }
      return this.#defer(op, version, missed);
    } finally {
      if (isRepeated) x.lookupLeaveRow(op);
      if (missed === undefined) x.lookupFree(op);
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
    if (this.#advance(op, 0)) return void x.lookupFree(op);
    return this.#defer(op, version, neededBlock(this.#core));
  }

  /** Continues a lookup that needs a block as its blocks arrive, and frees it. */
  #defer(op: number, version: Version, missed: Block): Promise<void> {
    this.#versions.hold(version);
    return new Promise((resolve) => {
      const onBlock = (block: number): void => {
        if (block !== 0 && !this.#advance(op, block)) {
          return this.#blocks.loadLater(neededBlock(this.#core), onBlock);
        }
        this.#core.x.lookupFree(op);
        this.#versions.release(version);
        resolve();
      };
      this.#blocks.loadLater(missed, onBlock);
    });
  }

  /** Has the device read the first block into the page cache that a lookup of a key would wait for. */
  hint(key: Uint8Array, version: Version = this.#versions.current): void {
    const op = this.#beginLookup(version.ptr, key);
    if (!this.#advance(op, 0, false)) this.#blocks.readNeededAhead();
    this.#core.x.lookupLeaveRow(op);
    this.#core.x.lookupFree(op);
  }

  /**
   * Runs a lookup as far as no read waits; true if it has ended or failed.
   *
   * @param pinned the block that it has asked for, or 0
   * @param isKept its result is left for the next lookup of the key
   */
  #advance(op: number, pinned: number, isKept: boolean = true): boolean {
    const { x } = this.#core;
    try {
      for (;;) {
        const code = x.lookupRun(op);
        x.cacheUnpin(pinned);
        if (isKept && (code === FOUND || code === TOMBSTONE || code === END)) {
          x.lookupKeep(op, code);
        }
        if (code !== NEED) return true;
        pinned = this.#blocks.loadNeededCached();
        if (pinned === 0) return false;
      }
    } catch (error) {
      if (!isReadFailure(error) && !(error instanceof RangeError)) throw error;
      return true;
    }
  }

  #beginLookup(version: number, key: Uint8Array): number {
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
