/** The order of a catalog's deletions, of which only the latest must be kept. */

const DELETIONS_MAX = 1000;

interface Deletion {
  readonly id: string;
  readonly version: number;
}

/** A sorted list, which nearly always grows at its end. */
export class Deletions {
  readonly #sorted: Deletion[] = [];

  /** The number of deletions before this one. */
  #rankOf(id: string, version: number): number {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = low + high >> 1;
      const other = this.#sorted[middle];
      if (other.version === version ? other.id > id : other.version < version) {
        low = middle + 1;
      } else high = middle;
    }
    return low;
  }

  add(id: string, version: number): void {
    this.#sorted.splice(this.#rankOf(id, version), 0, { id, version });
  }

  remove(id: string, version: number): void {
    const rank = this.#rankOf(id, version);
    if (this.#sorted[rank]?.id === id) this.#sorted.splice(rank, 1);
  }

  isOld(id: string, version: number): boolean {
    const rank = this.#rankOf(id, version);
    return rank < this.#sorted.length - DELETIONS_MAX &&
      this.#sorted[rank].id === id;
  }

  /** The old deletions that have at least this version, the oldest first. */
  oldFrom(version: number): Deletion[] {
    return this.#sorted.slice(this.#rankOf("", version - 1), -DELETIONS_MAX);
  }
}
