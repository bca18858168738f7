/**
 * Names that come again and again, of channels and of keys that clients wait for, as strings.
 * V8 takes longer to make and hash a new string than the server takes for the rest of a
 * PUBLISH, and a string that is used again knows its hash.
 */

import { isTextAt } from "../base/latin1.ts";

/** The core, as the cache uses it. */
interface Core {
  readonly u8: Uint8Array;
  text(ptr: number, length: number): string;
}

/** Slots of the cache; a power of two. */
const SLOTS = 4096;
/** Longer names are not kept. */
const NAME_BYTES_MAX = 64;

/** A direct-mapped cache of byte strings. A collision costs only a new string. */
export class NameCache {
  readonly #core: Core;
  readonly #names: string[] = new Array<string>(SLOTS).fill("");

  constructor(core: Core) {
    this.#core = core;
  }

  /** The same as `core.text`. */
  text(ptr: number, length: number): string {
    const core = this.#core;
    if (length >>> 0 > NAME_BYTES_MAX) return core.text(ptr, length);
    const { u8 } = core;
    const start = ptr >>> 0;
    let hash = 0;
    for (let i = 0; i < length; i++) {
      hash = Math.imul(hash, 31) + u8[start + i] | 0;
    }
    const slot = hash & SLOTS - 1;
    const known = this.#names[slot];
    if (isTextAt(known, u8, start, length)) return known;
    return this.#names[slot] = core.text(ptr, length);
  }
}
