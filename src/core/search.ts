/** Loads the search module (`asm/search`) and keeps views of its memory. Pointers are as in `mod.ts`. */

import { SEARCH_CHECKSUM_BYTES } from "../../wasm/constants.ts";
import type { Exports } from "../../wasm/search_exports.d.ts";
import { latin1FromBytes } from "../base/latin1.ts";
import type { Pieces } from "../base/pieces.ts";

/** Pages of 64 KiB. The memory grows as needed. */
const INITIAL_PAGES = 64;
const MAXIMUM_PAGES = 65536;

/** The host's side of `asm/search/pages.ts`. Its methods may throw through the module. */
export interface SearchPages {
  fetch(segment: number, number: number): void;
  store(segment: number, number: number, page: Uint8Array): void;
  outOfMemory(): never;
}

/** The instance of the search module, which all indexes of a server share. */
export class SearchCore {
  /** Every export, raw. Unsigned results may arrive negative. */
  readonly x: Exports;
  /** Views of the whole memory, replaced by any call that allocates. */
  u8!: Uint8Array<ArrayBuffer>;
  u32!: Uint32Array<ArrayBuffer>;
  f32!: Float32Array<ArrayBuffer>;
  f64!: Float64Array<ArrayBuffer>;
  /** Answers the module's question whether the running query may return a document. */
  accepts: ((id: number) => boolean) | undefined = undefined;
  pages!: SearchPages;

  readonly #memory = new WebAssembly.Memory({
    initial: INITIAL_PAGES,
    maximum: MAXIMUM_PAGES,
  });

  /**
   * Instantiates the module synchronously.
   *
   * @param module compiled `wasm/aikv_search.wasm`
   * @param seed 16 random bytes, the key of its hash tables
   */
  constructor(module: WebAssembly.Module, seed: Uint8Array) {
    const instance = new WebAssembly.Instance(module, {
      env: { memory: this.#memory, abort: () => {} },
      host: {
        grown: () => this.#refreshViews(),
        accepts: (id: number) => this.accepts!(id >>> 0),
        fetchPage: (segment: number, number: number) =>
          this.pages.fetch(segment, number),
        storePage: (segment: number, at: number, ptr: number, bytes: number) =>
          this.pages.store(segment, at, this.view(ptr, bytes)),
        outOfMemory: () => this.pages.outOfMemory(),
      },
    });
    this.x = instance.exports as unknown as Exports;
    this.x.memoryInit();
    this.#refreshViews();
    const key = new DataView(seed.buffer, seed.byteOffset);
    this.x.setHashSeed(key.getBigUint64(0, true), key.getBigUint64(8, true));
  }

  #refreshViews(): void {
    const buffer = this.#memory.buffer as ArrayBuffer;
    this.u8 = new Uint8Array(buffer);
    this.u32 = new Uint32Array(buffer);
    this.f32 = new Float32Array(buffer);
    this.f64 = new Float64Array(buffer);
  }

  /** Bytes allocated by all indexes and running queries. O(1). */
  get usedBytes(): number {
    return this.x.memoryUsed();
  }

  /** The CRC-32C of a byte string. It allocates nothing. */
  checksumOf(pieces: Pieces): number {
    const area = this.x.checksumArea();
    let crc = 0;
    for (const bytes of pieces) {
      for (let at = 0; at < bytes.length; at += SEARCH_CHECKSUM_BYTES) {
        const step = bytes.subarray(at, at + SEARCH_CHECKSUM_BYTES);
        this.u8.set(step, area);
        crc = this.x.crc32c(crc, area, step.length);
      }
    }
    return crc >>> 0;
  }

  /** A view of bytes; valid until the module is called again. */
  view(ptr: number, length: number): Uint8Array<ArrayBuffer> {
    const start = ptr >>> 0;
    return this.u8.subarray(start, start + (length >>> 0));
  }

  /** A copy of bytes, as a byte string. */
  text(ptr: number, length: number): string {
    const start = ptr >>> 0;
    return latin1FromBytes(this.u8, start, start + (length >>> 0));
  }
}
