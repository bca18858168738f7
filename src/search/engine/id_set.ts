/** A set of document ids, as a bitmap that grows. */
export class IdSet {
  #bits: Uint8Array | undefined;

  has(id: number): boolean {
    return ((this.#bits?.[id >> 3] ?? 0) >> (id & 7) & 1) !== 0;
  }

  add(id: number): void {
    const at = id >> 3;
    if (this.#bits === undefined || at >= this.#bits.length) {
      const bits = new Uint8Array(2 * at + 1);
      bits.set(this.#bits ?? []);
      this.#bits = bits;
    }
    this.#bits[at] |= 1 << (id & 7);
  }
}
