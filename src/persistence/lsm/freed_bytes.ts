/** Bytes that have been deleted, and that a measurement of the store does not show yet. */

/** A ledger of uncompressed bytes, by the batch that deletes them. */
export class FreedBytes {
  /** Those that no checkpoint has begun to write. */
  #open = 0;
  readonly #byEpoch = new Map<number, number>();

  add(bytes: number): void {
    this.#open += bytes;
  }

  /** A checkpoint begins. If it fails, the next one has the same epoch. */
  seal(epoch: number): void {
    if (this.#open === 0) return;
    this.#byEpoch.set(epoch, (this.#byEpoch.get(epoch) ?? 0) + this.#open);
    this.#open = 0;
  }

  /** The bytes deleted after the batch of an epoch. Earlier ones are forgotten. */
  after(epoch: number): number {
    let sum = this.#open;
    for (const [each, bytes] of this.#byEpoch) {
      if (each <= epoch) this.#byEpoch.delete(each);
      else sum += bytes;
    }
    return sum;
  }
}
