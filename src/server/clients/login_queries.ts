/**
 * Queries of clients that have not logged in.
 *
 * As in Redis, such a client may send ten arguments of 16 KiB, which no AUTH
 * needs: thousands of them could fill the memory without a password. So all of
 * them together may hold no more than a few long queries; short ones always may.
 */

import {
  LOGIN_QUERIES_BYTES_MAX,
  LOGIN_QUERY_BYTES_FREE,
} from "../../base/limits.ts";

/** Limits the memory of those queries together. */
export class LoginQueries {
  /** Bytes of the queries that are not short. */
  readonly #held = new Map<object, number>();
  #total = 0;

  /** Whether the query of a client may become so long; forgets it if it may not. */
  admits(owner: object, bytes: number): boolean {
    this.remove(owner);
    if (bytes <= LOGIN_QUERY_BYTES_FREE) return true;
    if (this.#total + bytes > LOGIN_QUERIES_BYTES_MAX) return false;
    this.#held.set(owner, bytes);
    this.#total += bytes;
    return true;
  }

  /** The client has logged in, or is gone. */
  remove(owner: object): void {
    if (this.#held.size === 0) return;
    this.#total -= this.#held.get(owner) ?? 0;
    this.#held.delete(owner);
  }
}
