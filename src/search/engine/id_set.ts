/** A set of document ids, as a bitmap that grows. */
export class IdSet {
  #bits: Uint8Array | undefined;
  #count = 0;

  has(id: number): boolean {
    return ((this.#bits?.[id >> 3] ?? 0) >> (id & 7) & 1) !== 0;
  }

  add(id: number): void {
    if (this.has(id)) return;
    this.#count++;
    const at = id >> 3;
    if (this.#bits === undefined || at >= this.#bits.length) {
      const bits = new Uint8Array(2 * at + 1);
      bits.set(this.#bits ?? []);
      this.#bits = bits;
    }
    this.#bits[at] |= 1 << (id & 7);
  }

  /** The ids, ascending. */
  toArray(): Uint32Array {
    const ids = new Uint32Array(this.#count);
    for (let at = 0, count = 0; count < ids.length; at++) {
      for (let byte = this.#bits![at]; byte !== 0; byte &= byte - 1) {
        ids[count++] = 8 * at + 31 - Math.clz32(byte & -byte);
      }
    }
    return ids;
  }
}
