/**
 * The values that deferred lookups have found, until their commands run again and take them.
 * Without it, each would be looked up twice, and often read and decompressed twice.
 *
 * Rows are a key and its value in a ring buffer, where a new one overwrites the oldest.
 * The index is direct-mapped, so a row may also be lost to a collision.
 */

const RING_BYTES = 512 * 1024;
/** A larger row would displace many others. */
const ROW_BYTES_MAX = RING_BYTES / 32;
const SLOT_BITS = 12;
const EMPTY = -Infinity;

function slotOf(key: Uint8Array): number {
  let hash = 0;
  for (let i = 0; i < key.length; i++) {
    hash = Math.imul(hash ^ key[i], 0x9e3779b1);
  }
  return hash >>> 32 - SLOT_BITS;
}

/** Holds rows of one version of the store. */
export class RowCache {
  readonly #ring = new Uint8Array(RING_BYTES);
  /** By slot: the position of a row, counted in all bytes that the ring has ever taken. */
  readonly #positions = new Float64Array(1 << SLOT_BITS).fill(EMPTY);
  readonly #keyLengths = new Uint16Array(1 << SLOT_BITS);
  readonly #valueLengths = new Uint16Array(1 << SLOT_BITS);
  #end = 0;
  #version: object | undefined = undefined;

  /** Adds a row, and drops those of another version. */
  put(version: object, key: Uint8Array, value: Uint8Array): void {
    const bytes = key.length + value.length;
    if (bytes > ROW_BYTES_MAX) return;
    if (version !== this.#version) this.#positions.fill(EMPTY);
    this.#version = version;
    const left = RING_BYTES - this.#end % RING_BYTES;
    if (bytes > left) this.#end += left;
    const at = this.#end % RING_BYTES;
    this.#ring.set(key, at);
    this.#ring.set(value, at + key.length);
    const slot = slotOf(key);
    this.#positions[slot] = this.#end;
    this.#keyLengths[slot] = key.length;
    this.#valueLengths[slot] = value.length;
    this.#end += bytes;
  }

  /** Removes a row and returns its value, which is valid until the next `put`. */
  take(version: object, key: Uint8Array): Uint8Array<ArrayBuffer> | undefined {
    if (version !== this.#version || key.length > ROW_BYTES_MAX) {
      return undefined;
    }
    const slot = slotOf(key);
    const position = this.#positions[slot];
    const isOverwritten = this.#end - position > RING_BYTES;
    if (isOverwritten || this.#keyLengths[slot] !== key.length) {
      return undefined;
    }
    let at = position % RING_BYTES | 0;
    for (let i = 0; i < key.length; i++) {
      if (this.#ring[at++] !== key[i]) return undefined;
    }
    this.#positions[slot] = EMPTY;
    return this.#ring.subarray(at, at + this.#valueLengths[slot]);
  }
}
