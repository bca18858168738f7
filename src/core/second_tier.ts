/**
 * The memory of the second tier: arenas outside the core's address space. The core
 * decides what goes where (asm/tier); this only copies.
 */

import type { ReleasePages } from "../base/interfaces.ts";
import { TIER_ARENA_PAGES, TIER_PAGE_BYTES } from "../../wasm/constants.ts";

const ARENA_SHIFT = Math.log2(TIER_ARENA_PAGES);
const PAGE_SHIFT = Math.log2(TIER_PAGE_BYTES);
const ARENA_BYTES = TIER_ARENA_PAGES * TIER_PAGE_BYTES;
const PAGE_MASK = TIER_ARENA_PAGES - 1;
/** Up to this length a loop is faster than making a view. A read from shared memory is slower still. */
const WRITE_LOOP_BYTES_MAX = 96;
const READ_LOOP_BYTES_MAX = 512;

/** The core, as its second tier uses it. */
interface TieredCore {
  readonly u8: Uint8Array<ArrayBuffer>;
  readonly i32: Int32Array<ArrayBuffer>;
  readonly dataView: DataView<ArrayBuffer>;
  readonly x: {
    tierDecay(isPurge: boolean): void;
    tierTakeDue(): number;
    tierVacate(): number;
  };
}

/**
 * A growable `SharedArrayBuffer`. It starts on a page, and costs nothing until it is
 * touched. V8 counts other buffers as garbage, and collects without pause above 8 GiB.
 */
interface Arena {
  readonly u8: Uint8Array;
  readonly i32: Int32Array;
  readonly view: DataView;
}

function copyWords(
  from: Int32Array,
  source: number,
  to: Int32Array,
  target: number,
  count: number,
): void {
  for (let i = 0; i < count; i++) to[target + i] = from[source + i];
}

function copyShort(
  from: DataView,
  source: number,
  to: DataView,
  target: number,
  length: number,
): void {
  let i = 0;
  for (; i + 4 <= length; i += 4) {
    to.setInt32(target + i, from.getInt32(source + i, true), true);
  }
  for (; i < length; i++) to.setUint8(target + i, from.getUint8(source + i));
}

/** The host's functions of asm/tier/host.ts, and the release of free pages. */
export class SecondTier {
  /** Called within the core, when free pages of the heap or of the arenas must not wait for the cron. */
  onSurplus: (ofHeap: boolean) => void = () => {};
  readonly #core: TieredCore;
  #arenas: Arena[] = [];
  /** Their bytes alone, for the loop of `prefetch`. */
  #bytes: Uint8Array[] = [];

  constructor(core: TieredCore) {
    this.#core = core;
  }

  /** Bytes of address space that the arenas take. */
  get mappedBytes(): number {
    return this.#arenas.length * ARENA_BYTES;
  }

  read(page: number, offset: number, to: number, length: number): void {
    const { u8, i32, view } = this.#arenas[page >>> ARENA_SHIFT];
    const start = ((page & PAGE_MASK) << PAGE_SHIFT) + offset;
    if (length > READ_LOOP_BYTES_MAX) {
      this.#core.u8.set(u8.subarray(start, start + length), to >>> 0);
    } else if (((start | to | length) & 3) === 0) {
      copyWords(i32, start >>> 2, this.#core.i32, to >>> 2, length >>> 2);
    } else copyShort(view, start, this.#core.dataView, to >>> 0, length);
  }

  write(page: number, offset: number, from: number, length: number): void {
    const { u8, view } = this.#arenas[page >>> ARENA_SHIFT];
    const start = ((page & PAGE_MASK) << PAGE_SHIFT) + offset;
    const source = from >>> 0;
    if (length <= WRITE_LOOP_BYTES_MAX) {
      copyShort(this.#core.dataView, source, view, start, length);
    } else u8.set(this.#core.u8.subarray(source, source + length), start);
  }

  prefetch(places: number, count: number): void {
    const { i32 } = this.#core;
    const bytes = this.#bytes;
    const first = places >> 2;
    const end = first + 2 * count | 0;
    let bits = 0;
    for (let at = first; at < end; at += 2) bits |= bytes[i32[at]][i32[at + 1]];
    // The store keeps the loads from being optimised away.
    i32[first] = bits;
  }

  /** Adds an arena; false if the system refuses. */
  grow(): boolean {
    try {
      // Most web pages have no shared memory.
      const buffer = typeof SharedArrayBuffer === "undefined"
        ? new ArrayBuffer(ARENA_BYTES)
        : new SharedArrayBuffer(ARENA_BYTES, { maxByteLength: ARENA_BYTES });
      this.#arenas.push({
        u8: new Uint8Array(buffer, 0, ARENA_BYTES),
        i32: new Int32Array(buffer, 0, ARENA_BYTES / 4),
        view: new DataView(buffer, 0, ARENA_BYTES),
      });
      this.#bytes = this.#arenas.map(({ u8 }) => u8);
      return true;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      return false;
    }
  }

  /** Returns the pages that `tierDecay` has made due; true if the time ran out first. */
  release(releasePages: ReleasePages, isTimeUp: () => boolean): boolean {
    const { x } = this.#core;
    for (let page = x.tierTakeDue(); page !== 0; page = x.tierTakeDue()) {
      const { u8 } = this.#arenas[page >>> ARENA_SHIFT];
      const start = (page & PAGE_MASK) << PAGE_SHIFT;
      const bytes: Uint8Array = u8.subarray(start, start + TIER_PAGE_BYTES);
      releasePages(bytes as Uint8Array<ArrayBuffer>);
      if (isTimeUp()) return true;
    }
    return false;
  }

  /** Leaves the arenas to the garbage collector if they are empty; true if it has. */
  vacate(): boolean {
    if (this.#core.x.tierVacate() === 0) return false;
    this.#arenas = [];
    this.#bytes = [];
    return true;
  }
}
