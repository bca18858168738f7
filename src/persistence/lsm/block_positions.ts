/**
 * The index of one SSTable in the secondary cache: from a block's offset in the file to
 * its position in the cache. It is a hash table with linear probing and backward-shift
 * deletion. An SSTable has some thousand blocks, so a rehash is short.
 */

/** The position of an absent block, which also marks an empty slot. */
export const NOWHERE = 0;

const SLOTS_MIN = 8;
const SLOT_BYTES = 12;
/** An estimate of the objects in V8's heap. */
const OBJECT_BYTES = 512;
const LOAD_MAX = 3 / 4;
const LOAD_MIN = 1 / 4;
/** The multiplier of Fibonacci hashing. */
const GOLDEN_RATIO = 0x9e3779b1;

/** A map from 32-bit offsets to positions. */
export class BlockPositions {
  count = 0;
  #offsets = new Uint32Array(SLOTS_MIN);
  #positions = new Float64Array(SLOTS_MIN);

  get memoryBytes(): number {
    return OBJECT_BYTES + this.#offsets.length * SLOT_BYTES;
  }

  get(offset: number): number {
    return this.#positions[this.#slotOf(offset)];
  }

  set(offset: number, position: number): void {
    const slot = this.#slotOf(offset);
    if (this.#positions[slot] === NOWHERE) this.count++;
    this.#offsets[slot] = offset;
    this.#positions[slot] = position;
    const slots = this.#offsets.length;
    if (this.count > slots * LOAD_MAX) this.#rehash(slots * 2);
  }

  /** Removes an offset that is present. */
  delete(offset: number): void {
    const offsets = this.#offsets;
    const positions = this.#positions;
    const mask = offsets.length - 1;
    let hole = this.#slotOf(offset);
    for (
      let slot = hole + 1 & mask;
      positions[slot] !== NOWHERE;
      slot = slot + 1 & mask
    ) {
      const distance = slot - this.#homeOf(offsets[slot]) & mask;
      if (distance < (slot - hole & mask)) continue;
      offsets[hole] = offsets[slot];
      positions[hole] = positions[slot];
      hole = slot;
    }
    positions[hole] = NOWHERE;
    const slots = offsets.length;
    if (--this.count < slots * LOAD_MIN && slots > SLOTS_MIN) {
      this.#rehash(slots / 2);
    }
  }

  #homeOf(offset: number): number {
    const shift = Math.clz32(this.#offsets.length - 1);
    return Math.imul(offset, GOLDEN_RATIO) >>> shift;
  }

  /** The slot that holds an offset, or else the empty one where it belongs. */
  #slotOf(offset: number): number {
    const mask = this.#offsets.length - 1;
    let slot = this.#homeOf(offset);
    while (
      this.#positions[slot] !== NOWHERE && this.#offsets[slot] !== offset
    ) slot = slot + 1 & mask;
    return slot;
  }

  #rehash(slots: number): void {
    const offsets = this.#offsets;
    const positions = this.#positions;
    this.#offsets = new Uint32Array(slots);
    this.#positions = new Float64Array(slots);
    for (let from = 0; from < offsets.length; from++) {
      if (positions[from] === NOWHERE) continue;
      const slot = this.#slotOf(offsets[from]);
      this.#offsets[slot] = offsets[from];
      this.#positions[slot] = positions[from];
    }
  }
}
