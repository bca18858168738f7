/** Bytes that have been deleted, and that a measurement of the store does not show yet. */

/** Without a disk limit nothing is measured, so the oldest batches beyond these are merged. */
const BATCHES_MAX = 16;

/** A ledger of uncompressed bytes, by the batch that deletes them. */
export class FreedBytes {
  /** Those that no checkpoint has begun to write. */
  #open = 0;
  /** Oldest first. */
  #batches: { readonly epoch: number; bytes: number }[] = [];

  add(bytes: number): void {
    this.#open += bytes;
  }

  /** A checkpoint begins. If it fails, the next one has the same epoch. */
  seal(epoch: number): void {
    if (this.#open === 0) return;
    const batches = this.#batches;
    batches.push({ epoch, bytes: this.#open });
    this.#open = 0;
    if (batches.length <= BATCHES_MAX) return;
    const { bytes } = batches.shift()!;
    batches[0].bytes += bytes;
  }

  /** The bytes deleted after the batch of an epoch. Earlier ones are forgotten. */
  after(epoch: number): number {
    this.#batches = this.#batches.filter((batch) => batch.epoch > epoch);
    return this.#batches.reduce((sum, { bytes }) => sum + bytes, this.#open);
  }
}
