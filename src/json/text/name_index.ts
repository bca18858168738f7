/** The indexes of an object's members by their names, for one command. */

/** The heap that a name takes, besides its characters. */
export const NAME_BYTES = 64;
/** More members than an object has, with those that a command adds. */
const RANKS = 2 ** 26;

/** Members are added at the end, and removed anywhere. */
export class NameIndex {
  /** The index that each member would have if none had been removed. */
  readonly #ranks = new Map<string, number>();
  /** A sparse Fenwick tree that counts the removed ranks. */
  readonly #removed = new Map<number, number>();
  #nextRank = 0;

  /** The index of a name; -1 if there is none. */
  get(name: string): number {
    const rank = this.#ranks.get(name) ?? -1;
    if (this.#removed.size === 0) return rank;
    let index = rank;
    for (let at = rank; at > 0; at &= at - 1) {
      index -= this.#removed.get(at) ?? 0;
    }
    return index;
  }

  add(name: string): void {
    this.#ranks.set(name, this.#nextRank++);
  }

  remove(name: string): void {
    for (let at = this.#ranks.get(name)! + 1; at < RANKS; at += at & -at) {
      this.#removed.set(at, (this.#removed.get(at) ?? 0) + 1);
    }
    this.#ranks.delete(name);
  }
}
