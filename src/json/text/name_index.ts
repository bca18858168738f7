/** The indexes of an object's members by their names, for one command. */

/** The memory that a name takes. */
export const NAME_BYTES = 14;
const SLOTS_PER_NAME = 1.5;

/** A hash table with linear probing, which keeps no names. Members can be removed, but not added. */
export class NameIndex {
  /** 1 + a member's rank, which is the index that it would have if none had been removed; 0 if free. */
  readonly #slots: Uint32Array;
  /** By rank: an odd hash, or 0 once the member is removed. */
  readonly #hashes: Int32Array;
  /** A Fenwick tree that counts the removed ranks. */
  #removed: Uint32Array | undefined = undefined;
  #lastRank = -1;

  /** @param hashAt gives the hash of the name at an index, in order */
  constructor(count: number, hashAt: (index: number) => number) {
    this.#slots = new Uint32Array(Math.floor(count * SLOTS_PER_NAME) + 1);
    this.#hashes = new Int32Array(count);
    for (let rank = 0; rank < count; rank++) {
      let slot = this.#firstSlot(this.#hashes[rank] = hashAt(rank) | 1);
      while (this.#slots[slot] !== 0) slot = (slot + 1) % this.#slots.length;
      this.#slots[slot] = rank + 1;
    }
  }

  #firstSlot(hash: number): number {
    return (hash >>> 1) % this.#slots.length;
  }

  /** The index of the member with a hash that `isNamed` accepts; -1 if there is none. */
  find(hash: number, isNamed: (index: number) => boolean): number {
    const slots = this.#slots;
    let slot = this.#firstSlot(hash |= 1);
    for (; slots[slot] !== 0; slot = (slot + 1) % slots.length) {
      const rank = slots[slot] - 1;
      if (this.#hashes[rank] !== hash) continue;
      const index = rank - this.#removedBefore(rank);
      if (!isNamed(index)) continue;
      this.#lastRank = rank;
      return index;
    }
    return -1;
  }

  #removedBefore(rank: number): number {
    const removed = this.#removed;
    let count = 0;
    for (let at = rank; removed && at > 0; at &= at - 1) count += removed[at];
    return count;
  }

  /** Removes the member that was found last, if it is at an index; false otherwise. */
  remove(index: number): boolean {
    const rank = this.#lastRank;
    if (rank < 0 || rank - this.#removedBefore(rank) !== index) return false;
    const removed = this.#removed ??= new Uint32Array(this.#hashes.length + 1);
    for (let at = rank + 1; at < removed.length; at += at & -at) removed[at]++;
    this.#hashes[rank] = 0;
    this.#lastRank = -1;
    return true;
  }
}
