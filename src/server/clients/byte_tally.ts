/** Bytes that clients hold under a common limit. */

/** The bytes of each owner, and their sum. */
export class ByteTally {
  totalBytes = 0;
  readonly #bytes = new Map<object, number>();

  get meanBytes(): number {
    return this.totalBytes / this.#bytes.size;
  }

  /** Replaces the owner's bytes, unless the sum would exceed `totalMax`. Then it forgets the owner, and returns false. */
  put(owner: object, bytes: number, totalMax: number = Infinity): boolean {
    this.remove(owner);
    if (this.totalBytes + bytes > totalMax) return false;
    this.#bytes.set(owner, bytes);
    this.totalBytes += bytes;
    return true;
  }

  remove(owner: object): void {
    if (this.#bytes.size === 0) return;
    this.totalBytes -= this.#bytes.get(owner) ?? 0;
    this.#bytes.delete(owner);
  }
}
