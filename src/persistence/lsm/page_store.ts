/**
 * The host's side of the buffer pool (asm/paged): it reads pages from the store, keeps
 * the swap file, and converts values that have grown large.
 */

import {
  type Core,
  PAGE_AWAITED,
  PAGE_KEY_BYTES,
  PAGE_NEEDED,
  type PageHost,
} from "../../core/mod.ts";
import { OutOfMemory, StoreUnreadable } from "../../keyspace/mod.ts";
import { WOULD_BLOCK } from "./deferred_reads.ts";
import type { Visited } from "./lookups.ts";
import type { SwapFile } from "./swap_file.ts";

/** Frames that one step of the cron frees. */
const TIDY_STEP = 1024;

/**
 * Shows the value of a key to `visit`. Throws `StoreUnreadable`.
 */
export type PageReader = (
  key: Uint8Array,
  visit: (value: Uint8Array<ArrayBuffer>) => void,
  urgency: number,
) => Visited;

/** Dependencies of a page store. */
export interface PageStoreParts {
  readonly core: Core;
  readonly swap: SwapFile;
  /** Reads from the current version of the store. */
  readonly read: PageReader;
  readonly whenSettled: (callback: () => void) => void;
}

export class PageStore implements PageHost {
  readonly swap: SwapFile;
  /** Pages read from the store. */
  fetches = 0;
  readonly #parts: PageStoreParts;
  /** By the numbers that `pagedSetReader` takes; 0 is the current version. */
  readonly #readers = new Map<number, PageReader>();
  #length = 0;

  constructor(parts: PageStoreParts) {
    this.#parts = parts;
    this.swap = parts.swap;
    this.#readers.set(0, parts.read);
  }

  /** Registers a reader of a fixed version of the store, and returns its number. */
  addReader(reader: PageReader): number {
    let number = 1;
    while (this.#readers.has(number)) number++;
    this.#readers.set(number, reader);
    return number;
  }

  removeReader(number: number): void {
    this.#readers.delete(number);
  }

  fetchPage(keyPtr: number, reader: number, urgency: number): number {
    const isOptional = urgency !== PAGE_NEEDED;
    const key = this.#parts.core.view(keyPtr, PAGE_KEY_BYTES);
    let visited: Visited = false;
    try {
      visited = this.#readers.get(reader)!(key, this.#take, urgency);
    } catch (error) {
      if (!isOptional || !isPageFailure(error)) throw error;
    }
    if (visited === "deferred") {
      if (isOptional) return PAGE_AWAITED;
      throw WOULD_BLOCK;
    }
    this.fetches++;
    return visited === true ? this.#length : -1;
  }

  readonly #take = (page: Uint8Array): void => {
    const { core } = this.#parts;
    const room = core.x.pageRoom(page.length);
    if (room === 0 && page.length > 0) throw new OutOfMemory();
    core.u8.set(page, room >>> 0);
    this.#length = page.length > 0 ? page.length : -1;
  };

  swapOut(ptr: number, length: number): number {
    return this.swap.append(this.#parts.core.view(ptr, length));
  }

  swapIn(ptr: number, length: number, offset: number): boolean {
    return this.swap.read(this.#parts.core.view(ptr, length), offset);
  }

  pagingDue(): void {
    queueMicrotask(() => this.#parts.whenSettled(() => this.convert()));
  }

  /** Pages the values that have grown large. One that fails stays whole until its next write. */
  convert(): void {
    const { x } = this.#parts.core;
    for (let hasMore = true; hasMore;) {
      try {
        hasMore = x.pagingRun() !== 0;
      } catch (error) {
        if (!isPageFailure(error)) throw error;
        x.pagedAbort();
      }
    }
  }

  /** Frees what checkpoints have made needless; true while more remains. */
  cron(isTimeUp: () => boolean): boolean {
    const { x } = this.#parts.core;
    x.scratchFreeAll();
    while (x.pagesTidy(TIDY_STEP) !== 0) if (isTimeUp()) return true;
    this.swap.retry();
    if (this.swap.bytes > 0 && x.pagesSwapped() === 0) this.swap.clear();
    return false;
  }

  /** Takes the IDs of the values that were freed since the last call, and may be garbage. */
  takeFreed(): bigint[] {
    const { core } = this.#parts;
    const { x } = core;
    const bytes = core.bytes(x.pagedFreedData(), x.pagedFreedCount() * 8);
    x.pagedFreedReset();
    return [...new BigUint64Array(bytes.buffer)];
  }
}

function isPageFailure(error: unknown): boolean {
  return error instanceof StoreUnreadable || error instanceof OutOfMemory;
}
