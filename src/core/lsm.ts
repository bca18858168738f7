/**
 * The door to the LSM store's module (`asm/lsm`): loads it, keeps the view of
 * its memory fresh, and moves bytes in and out. Pointers as in `mod.ts`.
 */

import type { Exports } from "../../wasm/lsm_exports.d.ts";

export type LsmExports = Exports;

/** Pages of 64 KiB: the allocator's table and some room; it grows as needed. */
const INITIAL_PAGES = 64;
const MAXIMUM_PAGES = 65536;

/** Bytes of the area for keys and blocks on their way in. */
const SCRATCH_BYTES = 64 * 1024;

/** A running instance of the LSM store's module. */
export class LsmCore {
  /** Every export, raw. Unsigned results may arrive negative. */
  readonly x: LsmExports;
  /** All of the memory; replaced when the memory grows. */
  u8: Uint8Array<ArrayBuffer>;

  readonly #memory: WebAssembly.Memory;
  #scratch = 0;
  #scratchBytes = 0;

  private constructor(memory: WebAssembly.Memory, x: LsmExports) {
    this.#memory = memory;
    this.x = x;
    this.u8 = new Uint8Array(memory.buffer as ArrayBuffer);
  }

  /**
   * Instantiates the module.
   *
   * @param module compiled `wasm/aikv_lsm.wasm`
   * @param cacheBytes limit of the block cache
   */
  static async start(
    module: WebAssembly.Module,
    cacheBytes: number,
  ): Promise<LsmCore> {
    const memory = new WebAssembly.Memory({
      initial: INITIAL_PAGES,
      maximum: MAXIMUM_PAGES,
    });
    const started: { core?: LsmCore } = {};
    const instance = await WebAssembly.instantiate(module, {
      env: { memory, abort: () => {} },
      host: { grown: () => started.core?.refreshViews() },
    });
    const x = instance.exports as unknown as LsmExports;
    const core = new LsmCore(memory, x);
    started.core = core;
    x.memoryInit();
    core.refreshViews();
    if (!x.lsmInit()) throw new Error("out of memory creating the LSM store");
    x.cacheSetLimit(cacheBytes);
    return core;
  }

  /** The one place where the view is renewed after the memory has grown. */
  refreshViews(): void {
    this.u8 = new Uint8Array(this.#memory.buffer as ArrayBuffer);
  }

  /** A view of bytes; valid until the module is called again. */
  view(ptr: number, length: number): Uint8Array<ArrayBuffer> {
    const start = ptr >>> 0;
    return this.u8.subarray(start, start + (length >>> 0));
  }

  /** A copy of bytes. */
  bytes(ptr: number, length: number): Uint8Array<ArrayBuffer> {
    const start = ptr >>> 0;
    return this.u8.slice(start, start + (length >>> 0));
  }

  /**
   * An area of at least this size, the same each time, for what the next call
   * takes. Throws `RangeError` when out of memory.
   */
  scratch(bytes: number): number {
    if (bytes > this.#scratchBytes || this.#isFarTooLarge(bytes)) {
      this.x.free(this.#scratch);
      this.#scratch = 0;
      this.#scratchBytes = 0;
      const want = Math.max(bytes, SCRATCH_BYTES);
      this.#scratch = this.alloc(want);
      this.#scratchBytes = want;
    }
    return this.#scratch;
  }

  /** After a huge block, the area is not kept for small ones. */
  #isFarTooLarge(bytes: number): boolean {
    return this.#scratchBytes > 16 * SCRATCH_BYTES && bytes <= SCRATCH_BYTES;
  }

  /** A block of the allocator. Throws `RangeError` when out of memory. */
  alloc(bytes: number): number {
    // The module would take the size modulo 2^32.
    const ptr = bytes < 2 ** 32 ? this.x.alloc(bytes) : 0;
    if (ptr === 0) {
      throw new RangeError(
        `out of memory allocating ${bytes} bytes in the LSM store`,
      );
    }
    return ptr;
  }

  /** Puts byte strings one behind the other into the scratch area; returns its address. */
  put(first: Uint8Array, second?: Uint8Array): number {
    const ptr = this.scratch(first.length + (second?.length ?? 0));
    this.u8.set(first, ptr >>> 0);
    if (second !== undefined) {
      this.u8.set(second, (ptr >>> 0) + first.length);
    }
    return ptr;
  }

  crc32c(bytes: Uint8Array): number {
    return this.x.crc32c(0, this.put(bytes), bytes.length) >>> 0;
  }
}

/** An address that the module returned, checked: throws `RangeError` for 0. */
export function present(ptr: number): number {
  if (ptr === 0) throw new RangeError("out of memory in the LSM store");
  return ptr;
}
