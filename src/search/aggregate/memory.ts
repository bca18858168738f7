/** Bounds the JavaScript heap that rows, groups and cursors take. Sizes are estimates. */

import { SearchError } from "../model/errors.ts";

/** The most that one query or cursor holds. */
export const QUERY_BYTES_MAX = 256 * 1024 * 1024;
/** The most that all queries and cursors of a server hold together. */
const POOL_BYTES_MAX = 2 * QUERY_BYTES_MAX;

/** The error of a query that needs more than its own limit. */
export function queryTooLarge(): SearchError {
  return new SearchError(
    `The query needs more than ${QUERY_BYTES_MAX} bytes of memory. Narrow it, or use LIMIT or WITHCURSOR`,
  );
}

/** The memory that the queries of a server share. */
export class MemoryPool {
  usedBytes = 0;
}

/** One query's share of the pool. */
export class Budget {
  readonly #pool: MemoryPool;
  #usedBytes = 0;

  constructor(pool: MemoryPool) {
    this.#pool = pool;
  }

  /** Throws `SearchError` at either limit, after which the query must be closed. */
  hold(bytes: number): void {
    this.#usedBytes += bytes;
    this.#pool.usedBytes += bytes;
    if (this.#usedBytes > QUERY_BYTES_MAX) throw queryTooLarge();
    if (this.#pool.usedBytes > POOL_BYTES_MAX) {
      throw new SearchError(
        `Queries and cursors together need more than ${POOL_BYTES_MAX} bytes of memory`,
      );
    }
  }

  release(bytes: number): void {
    this.#usedBytes -= bytes;
    this.#pool.usedBytes -= bytes;
  }

  /** Releases everything. */
  close(): void {
    this.release(this.#usedBytes);
  }
}
