/**
 * The only door to the WASM core: loads it, keeps the views of its memory
 * fresh, and moves byte strings in and out.
 *
 * Pointers are byte offsets. Those above 2 GiB arrive in JavaScript negative;
 * they may be handed back as they are, and whoever uses one as the offset of a
 * view converts it first (`>>> 0`).
 */

import type { SpillPlace } from "../base/spill_file.ts";
import { latin1FromBytes, writeLatin1 } from "../base/latin1.ts";
import type { Exports } from "../../wasm/exports.d.ts";
import { fastExports } from "./fast_exports.ts";
import { kernelsOf } from "./kernels.ts";
import { NameCache } from "./name_cache.ts";
import { SecondTier } from "./second_tier.ts";

export type { Exports };
// Results, flags and sizes of the core, as its sources have them.
export * from "../../wasm/constants.ts";
export { type DecayingHeap, releaseDue } from "./decay.ts";
export { LsmCore, present } from "./lsm.ts";
export { lastProblemText, problemText } from "./rdb_problems.ts";
export { RecordSegments } from "./record_segments.ts";
export { Reply } from "./reply.ts";
export { SearchCore, type SearchPages } from "./search.ts";

/** Bytes of the area for text on its way into the core. */
const SCRATCH_BYTES = 64 * 1024;

/** Pages of 64 KiB; untouched ones cost nothing. The ceiling is 4 GiB. */
const INITIAL_PAGES = 1024;
const MAXIMUM_PAGES = 65536;

/**
 * The store below the key space, of keys that are on disk only. The core calls it in
 * the midst of a look-up, so it may call `coldRoom` alone; what it throws ends
 * the command.
 */
export interface ColdStore {
  readonly pages: PageHost;
  /** Looks up a key of the store; asm/keyspace/cold_fetch.ts has the flags and results. */
  fetch(keyPtr: number, keyLength: number, flags: number): number;
  /** Stores the document of a text; its entry, or 0 when out of memory. */
  fetchDocument(
    db: number,
    keyPtr: number,
    keyLength: number,
    textPtr: number,
    textLength: number,
  ): number;
  /** A value cannot be had; 0 or the number of a problem of RDB. */
  fetchFailed(problem: number): never;
}

/** The errors that a lookup throws when a lower tier cannot give a key. */
export interface FetchErrors {
  outOfMemory(): Error;
  /** The error of a PAGE_* code. */
  ofPage(code: number): Error;
  /** Whether an error is one of them, after which the server continues. */
  has(error: unknown): boolean;
}

/** The host's functions for paged values; asm/paged/host.ts describes each function. */
export interface PageHost {
  fetchPage(keyPtr: number, reader: number, urgency: number): number;
  swapOut(ptr: number, length: number): number;
  swapIn(ptr: number, length: number, offset: number): boolean;
  pagingDue(): void;
}

/** A kernel fetches before it changes anything. */
function isKernelAbandonable(): boolean {
  return true;
}

/** A running WASM core. */
export class Core {
  readonly tier: SecondTier = new SecondTier(this);
  readonly names: NameCache = new NameCache(this);
  /** Set by the key space. */
  fetchErrors: FetchErrors | undefined = undefined;
  /** Set before `coldBegin`. */
  cold: ColdStore | undefined = undefined;
  /** Set while a client's command runs: whether a fetch may abandon it instead of blocking. */
  isAbandonable: (() => boolean) | undefined = undefined;
  /** The same for the commands of the running script, if that can be rolled back and run again. */
  isScriptAbandonable: (() => boolean) | undefined = undefined;
  /** With a store, while a kernel runs for a script or a transaction: the count of changes before it. */
  dirtyBeforeKernel: number | undefined = undefined;
  /** Set during a snapshot: takes the core's RDB output so far, and these bytes behind it. */
  spill: ((ptr: number, length: number) => void) | undefined = undefined;
  /** Set with `spill`: takes bytes that follow an unfinished record (asm/rdb/spill.ts). */
  spillDeferred:
    | ((ptr: number, length: number, isLast: boolean) => void)
    | undefined = undefined;
  /** Where the bytes of a long record can wait outside memory. Set by persistence. */
  spillPlace: SpillPlace | undefined = undefined;
  /** Set while a long record is loaded: gives the address of one of its segments. */
  pageIn: ((segment: number) => number) | undefined = undefined;
  /** Adds the text of a document that is being loaded to its pages (asm/rdb/module_loading.ts). */
  documentPiece: (
    head: number,
    ptr: number,
    length: number,
    isFirst: number,
    isLast: number,
  ) => boolean = () => false;
  /** The host's part of the kernel of PUBLISH (asm/commands/lane_keys.ts). */
  publish: (
    db: number,
    channel: number,
    channelLength: number,
    message: number,
    length: number,
  ) => number = () => -1;
  /** The host's part of the kernels that write JSON (asm/types/json/lane_write.ts). */
  announceJson: () => boolean = () => false;
  /** Whether a snapshot is under way. */
  hasSnapshot = false;
  /** Every export, raw. Unsigned results may arrive negative. */
  readonly x: Exports;
  /** All of the memory; replaced when the memory grows. */
  u8!: Uint8Array<ArrayBuffer>;
  i32!: Int32Array<ArrayBuffer>;
  u32!: Uint32Array<ArrayBuffer>;
  f64!: Float64Array<ArrayBuffer>;
  /** For words at any address. */
  dataView!: DataView<ArrayBuffer>;

  /** Whether keys are kept by slot: this is a node of a cluster. */
  readonly hasSlots: boolean;
  /** The numbers of the fast lane's kernels, by the names of their commands. */
  readonly kernels: ReadonlyMap<string, number>;
  /** The numbers of kernels are below this. */
  readonly kernelsEnd: number;
  readonly #memory: WebAssembly.Memory;
  /** Index of the word that holds the address of the current argument frame. */
  readonly #frameWord: number;
  #scratch = 0;
  #scratchBytes = SCRATCH_BYTES;

  private constructor(
    memory: WebAssembly.Memory,
    x: Exports,
    hasSlots: boolean,
  ) {
    this.hasSlots = hasSlots;
    this.#memory = memory;
    this.x = x;
    this.refreshViews();
    this.#frameWord = x.frameBaseWord() >>> 2;
    this.kernels = kernelsOf(x, this.u8.buffer);
    this.kernelsEnd = this.kernels.size + 1;
  }

  /**
   * Instantiates the core.
   *
   * @param module compiled `wasm/aikv.wasm`
   * @param databases how many databases
   * @param seed 24 random bytes: the hash key and the sampling seed
   * @param hasSlots whether keys are kept by slot: for a node of a cluster
   */
  static async start(
    module: WebAssembly.Module,
    databases: number,
    seed: Uint8Array<ArrayBuffer>,
    hasSlots = false,
  ): Promise<Core> {
    const memory = new WebAssembly.Memory({
      initial: INITIAL_PAGES,
      maximum: MAXIMUM_PAGES,
    });
    // The module calls none of these before `memoryInit`.
    const host: Record<string, (...args: number[]) => unknown> = {
      grown: () => core.refreshViews(),
      spill: (ptr, length) => core.spill!(ptr, length),
      spillDeferred: (ptr, length, isLast) =>
        core.spillDeferred!(ptr, length, isLast !== 0),
      pageIn: (segment) => core.pageIn!(segment),
      publish: (db, channel, channelLength, message, length) =>
        core.publish(db, channel, channelLength, message, length),
      documentPiece: (head, ptr, length, isFirst, isLast) =>
        core.documentPiece(head, ptr, length, isFirst, isLast),
      announceJson: () => core.announceJson(),
      fetch: (key, length, flags) => core.cold!.fetch(key, length, flags),
      fetchDocument: (db, key, keyLength, text, length) =>
        core.cold!.fetchDocument(db, key, keyLength, text, length),
      fetchFailed: (problem) => core.cold!.fetchFailed(problem),
      fetchPage: (key, reader, urgency) =>
        core.cold!.pages.fetchPage(key, reader, urgency),
      pageFailed: (code) => {
        throw core.fetchErrors!.ofPage(code);
      },
      attempt: () => core.#attempt(),
      swapOut: (ptr, length) => core.cold!.pages.swapOut(ptr, length),
      swapIn: (ptr, length, offset) =>
        core.cold!.pages.swapIn(ptr, length, offset),
      pagingDue: () => core.cold!.pages.pagingDue(),
      tierRead: (page, offset, to, length) =>
        core.tier.read(page, offset, to, length),
      tierWrite: (page, offset, from, length) =>
        core.tier.write(page, offset, from, length),
      tierPrefetch: (places, count) => core.tier.prefetch(places, count),
      tierRelease: (ofHeap) => core.tier.onSurplus(ofHeap !== 0),
      tierGrow: () => core.tier.grow(),
      tierFailed: () => {
        throw core.fetchErrors!.outOfMemory();
      },
    };
    const env = { memory, abort: () => {} };
    const instance = await WebAssembly.instantiate(module, { env, host });
    const x = fastExports<Exports>(instance);
    const core: Core = new Core(memory, x, hasSlots);
    const words = new DataView(seed.buffer, seed.byteOffset);
    x.memoryInit();
    core.refreshViews();
    x.setHashSeed(words.getBigUint64(0, true), words.getBigUint64(8, true));
    x.randomSeed(words.getBigUint64(16, true));
    if (!x.coreInit(databases, hasSlots)) {
      throw new Error("out of memory creating the keyspace");
    }
    core.#scratch = x.alloc(SCRATCH_BYTES);
    core.refreshViews();
    return core;
  }

  /** The one place where views are renewed after the memory has grown. */
  refreshViews(): void {
    const buffer = this.#memory.buffer as ArrayBuffer;
    this.u8 = new Uint8Array(buffer);
    this.i32 = new Int32Array(buffer);
    this.u32 = new Uint32Array(buffer);
    this.f64 = new Float64Array(buffer);
    this.dataView = new DataView(buffer);
  }

  /**
   * For whoever runs kernels and catches an error. If a fetch from the store has
   * thrown it, returns the id of the command, whose handler is to run instead, and
   * replies; any other error is thrown again.
   */
  abortKernel(error: unknown): number {
    if (!this.fetchErrors?.has(error)) throw error;
    return this.x.laneAbort();
  }

  /** `laneTurn`, through which no failed fetch escapes. */
  laneTurn(
    output: number,
    protocol: number,
    parser: number,
    ptr: number,
    length: number,
    db: number,
    mode: number,
  ): number {
    this.isAbandonable = isKernelAbandonable;
    try {
      return this.x.laneTurn(output, protocol, parser, ptr, length, db, mode);
    } catch (error) {
      return this.abortKernel(error);
    } finally {
      this.isAbandonable = undefined;
    }
  }

  /** `laneResume`, through which no failed fetch escapes. */
  laneResume(db: number, mode: number, mayWait: boolean = true): number {
    if (mayWait) this.isAbandonable = isKernelAbandonable;
    try {
      return this.x.laneResume(db, mode);
    } catch (error) {
      return this.abortKernel(error);
    } finally {
      this.isAbandonable = undefined;
    }
  }

  /** `laneRunQueued`, through which no failed fetch escapes. */
  laneRunQueued(kernel: number, db: number, mode: number): boolean {
    if (this.cold !== undefined) this.dirtyBeforeKernel = this.x.dirtyCount();
    try {
      return this.x.laneRunQueued(kernel, db, mode) !== 0;
    } catch (error) {
      this.abortKernel(error);
      return false;
    } finally {
      this.dirtyBeforeKernel = undefined;
    }
  }

  /** `scriptCall`, through which no failed fetch escapes. */
  scriptCall(count: number): number {
    if (this.cold !== undefined) {
      this.dirtyBeforeKernel = this.x.dirtyCount();
      this.isAbandonable = this.isScriptAbandonable;
    }
    try {
      return this.x.scriptCall(count);
    } catch (error) {
      return this.abortKernel(error);
    } finally {
      this.dirtyBeforeKernel = this.isAbandonable = undefined;
    }
  }

  /** The host's side of asm/base/attempt.ts. */
  #attempt(): boolean {
    try {
      this.x.attemptRun();
      return true;
    } catch (error) {
      if (!this.fetchErrors?.has(error)) throw error;
      return false;
    }
  }

  /** `find` for callers that have no client to report to; undefined if the fetch fails. */
  tryFind(db: number, key: string): number | undefined {
    return this.tryRead(() => this.x.find(db, this.putText(key), key.length));
  }

  /** The same for any reading of keys or their pages. */
  tryRead<Value>(read: () => Value): Value | undefined {
    const { isAbandonable } = this;
    this.isAbandonable = undefined;
    try {
      return read();
    } catch (error) {
      if (!this.fetchErrors?.has(error)) throw error;
      return undefined;
    } finally {
      this.isAbandonable = isAbandonable;
    }
  }

  /** Bytes of linear memory, used or not. */
  get memoryBytes(): number {
    return this.u8.length;
  }

  /** A view of bytes; valid until the core is called again. */
  view(ptr: number, length: number): Uint8Array<ArrayBuffer> {
    const start = ptr >>> 0;
    return this.u8.subarray(start, start + (length >>> 0));
  }

  /** A copy of bytes. */
  bytes(ptr: number, length: number): Uint8Array<ArrayBuffer> {
    const start = ptr >>> 0;
    return this.u8.slice(start, start + (length >>> 0));
  }

  /** Bytes as a byte string (one character a byte). */
  text(ptr: number, length: number): string {
    const start = ptr >>> 0;
    return latin1FromBytes(this.u8, start, start + (length >>> 0));
  }

  /** `x.argPtr`, without a call into the core. */
  argPtr(index: number): number {
    const { i32 } = this;
    return i32[(i32[this.#frameWord] >>> 2) + 2 * index];
  }

  /** `x.argLength`, without a call into the core. */
  argLength(index: number): number {
    const { i32 } = this;
    return i32[(i32[this.#frameWord] >>> 2) + 2 * index + 1];
  }

  load32(ptr: number): number {
    return this.u32[(ptr >>> 0) >>> 2];
  }

  /**
   * Puts a byte string into the scratch area and returns its address, valid
   * until the next call of this method or `scratch`. Returns 0 when a long
   * text finds no memory.
   */
  putText(text: string): number {
    const ptr = this.scratch(text.length);
    if (ptr !== 0) this.writeText(ptr, text);
    return ptr;
  }

  /** Writes a byte string to an address, and returns the offset behind it. */
  writeText(ptr: number, text: string): number {
    const start = ptr >>> 0;
    writeLatin1(text, this.u8, start);
    return start + text.length;
  }

  /** A secret for the hash tables of the host, derived from the core's own. */
  get hashSeed(): number {
    return Number(this.x.siphash(0, 0) >> 32n) | 0;
  }

  /** The hash slot of a key, a byte string. It overwrites the scratch area. */
  slotOf(key: string): number {
    return this.x.keySlot(this.putText(key), key.length);
  }

  /** Puts bytes into the scratch area, as `putText`. */
  putBytes(bytes: Uint8Array): number {
    const ptr = this.scratch(bytes.length);
    if (ptr !== 0) this.u8.set(bytes, ptr >>> 0);
    return ptr;
  }

  /** Expands LZF to `length` bytes. Throws `RangeError` if it is corrupt, or there is no memory. */
  expandLzf(packed: Uint8Array, length: number): Uint8Array {
    // Three bytes give 264 at most: what says more lies.
    const ptr = length > packed.length * 264
      ? 0
      : this.scratch(packed.length + length);
    if (ptr === 0) throw new RangeError("a string is too long");
    this.u8.set(packed, ptr >>> 0);
    const target = (ptr + packed.length) | 0;
    const written = this.x.lzfDecompress(ptr, packed.length, target, length);
    if (written >>> 0 !== length) throw new RangeError("a string is corrupt");
    return this.bytes(target, length);
  }

  /** A scratch area of at least this size; 0 when out of memory. */
  scratch(bytes: number): number {
    if (bytes > this.#scratchBytes) {
      // The core would take the size modulo 2^32.
      if (bytes >= 2 ** 32) return 0;
      const larger = this.x.resizeTemporary(this.#scratch, bytes);
      if (larger === 0) return 0;
      this.#scratch = larger;
      this.#scratchBytes = bytes;
    } else if (this.#scratchBytes > SCRATCH_BYTES && bytes <= SCRATCH_BYTES) {
      const smaller = this.x.resizeTemporary(this.#scratch, SCRATCH_BYTES);
      if (smaller !== 0) {
        this.#scratch = smaller;
        this.#scratchBytes = SCRATCH_BYTES;
      }
    }
    return this.#scratch;
  }
}
