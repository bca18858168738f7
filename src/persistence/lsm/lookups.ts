/** Point lookups in the store: they run the module's lookup and load the blocks that it needs. */

import { type LsmCore, present } from "../../core/mod.ts";
import {
  type BlockFiles,
  type BlockWaiter,
  invalidBlock,
  neededBlock,
  WOULD_WAIT,
} from "./block_files.ts";
import { CORRUPT, END, FOUND, NEED, PRESENT, TOMBSTONE } from "./codes.ts";
import { isReadFailure, LsmCorruption } from "./errors.ts";
import type { Latch } from "./latch.ts";
import { Preloader } from "./preloader.ts";
import type { Counters } from "./statistics.ts";
import type { Version, Versions } from "./versions.ts";

/** Called before a lookup makes a read that is known to wait for a device. A latch defers the lookup. */
export type OnMiss = (key: Uint8Array) => Latch | undefined;

/** Whether a key was found; or that it has a fingerprint; or that the lookup is to be repeated when its latch opens. */
export type Visited = boolean | "present" | "deferred";

/** Flags of a lookup: "present" will do for a plain string. */
export const TAKES_PRESENT = 1;
/** A result that has waited for it stays for the next lookup: any, or only that there is no value. */
export const LEAVES_RESULT = 2;
export const LEAVES_ABSENCE = 4;
/** Its blocks go to the page cache, and its result is not kept. */
export const FILLS_PAGE_CACHE = 8;

/** A lookup that waits for a block. */
interface Deferred extends BlockWaiter {
  readonly op: number;
  readonly version: Version;
  readonly latch: Latch;
}

/** The lookups of one store. */
export class Lookups {
  readonly #core: LsmCore;
  readonly #versions: Versions;
  readonly #blocks: BlockFiles;
  readonly #preloader: Preloader;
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
    this.#preloader = new Preloader(core, versions, blocks);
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
    const op = this.#beginLookup(version.ptr, key, 0);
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
   * the loop up while it reads, unless `onMiss` defers it.
   */
  visitNow(
    key: Uint8Array,
    visit: (value: Uint8Array<ArrayBuffer>) => void,
    version: Version,
    onMiss?: OnMiss,
    flags: number = 0,
  ): Visited {
    const { x } = this.#core;
    const op = this.#beginLookup(version.ptr, key, flags);
    let code = NEED;
    let isDeferred = false;
    try {
      for (let pinned = 0, latch: Latch | undefined;;) {
        code = x.lookupRun(op);
        x.cacheUnpin(pinned);
        if (code === PRESENT) return "present";
        if (code !== NEED) return this.#found(op, code, visit);
        if (latch !== undefined) {
          isDeferred = true;
          this.#defer(op, version, latch, flags);
          return "deferred";
        }
        pinned = this.#loadNeeded(op, onMiss !== undefined);
        if (pinned !== WOULD_WAIT) continue;
        // `onMiss` may look up other keys, so the module is asked again what this one needs.
        latch = onMiss!(key);
        onMiss = undefined;
        pinned = 0;
      }
    } finally {
      const leaves = code === FOUND
        ? LEAVES_RESULT
        : LEAVES_RESULT | LEAVES_ABSENCE;
      if ((flags & leaves) !== 0) x.lookupLeaveRow(op);
      if (!isDeferred) x.lookupFree(op);
    }
  }

  /** The block that a look-up needs, pinned, or WOULD_WAIT; 0 for a corrupt filter, which costs no key. */
  #loadNeeded(op: number, mayDefer: boolean): number {
    const { x } = this.#core;
    try {
      return this.#blocks.loadNeededNow(mayDefer);
    } catch (error) {
      if (!(error instanceof LsmCorruption && x.lookupSkipFilter(op))) {
        throw error;
      }
      this.#onCorruption(error);
      return 0;
    }
  }

  /** Reads what a look-up of a key needs, and joins a latch if that takes time. `visitNow` tells what is wrong. */
  warm(key: Uint8Array, latch: Latch, version: Version, flags: number): void {
    const op = this.#beginLookup(version.ptr, key, flags);
    const isKept = (flags & FILLS_PAGE_CACHE) === 0;
    if (this.#advance(op, 0, isKept)) this.#core.x.lookupFree(op);
    else this.#defer(op, version, latch, flags);
  }

  /** Continues a lookup that has just returned NEED as its blocks arrive, and frees it. */
  #defer(op: number, version: Version, latch: Latch, flags: number): void {
    this.#versions.hold(version);
    latch.count++;
    const lookup: Deferred = {
      op,
      version,
      latch,
      isDirect: (flags & FILLS_PAGE_CACHE) === 0,
      onBlock: this.#onBlock,
      next: undefined,
    };
    this.#loadLater(lookup);
  }

  #loadLater(lookup: Deferred): void {
    this.#preloader.noteMiss(lookup.version);
    this.#blocks.loadNeededLater(lookup);
  }

  readonly #onBlock = (waiter: BlockWaiter, block: number): void => {
    const { op, version, latch, isDirect } = waiter as Deferred;
    if (block !== 0 && !this.#advance(op, block, isDirect)) {
      return this.#loadLater(waiter as Deferred);
    }
    this.#core.x.lookupFree(op);
    this.#versions.release(version);
    latch.countDown();
  };

  /** Has the device read the first block into the page cache that a lookup of a key would wait for. */
  hint(key: Uint8Array, version: Version = this.#versions.current): void {
    const op = this.#beginLookup(version.ptr, key, 0);
    if (!this.#advance(op, 0, false)) this.#blocks.readNeededAhead();
    this.#core.x.lookupFree(op);
  }

  /**
   * Runs a lookup as far as no read waits; true if it has ended or failed.
   *
   * @param pinned the block that it has asked for, or 0
   * @param isKept its result is left for the next lookup of the key, as one that it has found always is
   */
  #advance(op: number, pinned: number, isKept: boolean): boolean {
    const { x } = this.#core;
    try {
      for (;;) {
        const code = x.lookupRun(op);
        x.cacheUnpin(pinned);
        if (code >= 0 && isKept) x.lookupKeep(op, code);
        else if (code >= 0) x.lookupLeaveRow(op);
        if (code !== NEED) return true;
        pinned = this.#blocks.loadNeededCached();
        if (pinned === 0) return false;
      }
    } catch (error) {
      if (!isReadFailure(error) && !(error instanceof RangeError)) throw error;
      return true;
    }
  }

  #beginLookup(version: number, key: Uint8Array, flags: number): number {
    const core = this.#core;
    return present(
      core.x.lookupNew(
        version,
        core.put(key),
        key.length,
        flags & TAKES_PRESENT,
      ),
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
