/**
 * Decides when a packed document is expanded, by the break-even rule of the ski rental problem:
 * as soon as the work on its text has cost as much as parsing it would. So no use of a document
 * takes much more than twice the time of the better choice.
 *
 * The accounts are a direct-mapped table. A document that is used too rarely for its tree to
 * stay cached loses its account to another.
 */

const ACCOUNT_BITS = 10;
/** The cost, in bytes parsed, of a tree's way through the cache. */
const TREE_COST = 256;

/** What recently used documents may still spend, by the addresses of their entries. */
export class Rents {
  readonly #entries = new Int32Array(2 ** ACCOUNT_BITS);
  readonly #credits = new Float64Array(2 ** ACCOUNT_BITS);

  /** The account of a document that a command begins to use. */
  open(entry: number, textBytes: number): number {
    const account = accountOf(entry);
    const price = TREE_COST + textBytes;
    const isKnown = this.#entries[account] === (entry | 0);
    this.#entries[account] = entry;
    this.#credits[account] = isKnown
      ? Math.min(price, this.#credits[account])
      : price;
    return account;
  }

  /** Forgets a document that has got its tree. */
  close(entry: number): void {
    this.#entries[accountOf(entry)] = 0;
  }

  pay(account: number, cost: number): void {
    this.#credits[account] -= cost;
  }

  isSpent(account: number): boolean {
    return this.#credits[account] < 0;
  }
}

function accountOf(entry: number): number {
  return Math.imul(entry, 0x9e3779b1) >>> 32 - ACCOUNT_BITS;
}
