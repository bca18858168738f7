/** Bounds the JavaScript heap that rows, groups and cursors take. Sizes are estimates. */

import { SearchError } from "../model/errors.ts";

/** The most that one query or cursor holds. */
export const QUERY_BYTES_MAX = 256 * 1024 * 1024;
/** The most that all queries and cursors of a server hold together. */
const POOL_BYTES_MAX = 2 * QUERY_BYTES_MAX;
/** Every server can spare this much, so that small queries need not ask. */
const UNCHECKED_BYTES_MAX = 1024 * 1024;
/** Less is not announced, so that small queries work while the heap is nearly full. */
const RESERVATION_BYTES_MIN = 64 * 1024;

/** The error of a query that needs more than its own limit. */
export function queryTooLarge(): SearchError {
  return new SearchError(
    `The query needs more than ${QUERY_BYTES_MAX} bytes of memory. Narrow it, or use LIMIT or WITHCURSOR`,
    "LIMIT_OVER",
  );
}

/** The place of the pool in the server's memory budget. */
export interface PoolAccount {
  usedBytes: number;
}

/** The memory that the queries of a server share. */
export class MemoryPool {
  readonly #account: PoolAccount;
  readonly #takeHeap: (bytes: number) => boolean;
  readonly #spareBytes: () => number;

  /** `takeHeap` announces an allocation, and returns whether the heap has room for it. `spareBytes` is the most that the server can spare now. */
  constructor(
    takeHeap: (bytes: number) => boolean,
    account: PoolAccount = { usedBytes: 0 },
    spareBytes: () => number = () => Infinity,
  ) {
    this.#takeHeap = takeHeap;
    this.#account = account;
    this.#spareBytes = spareBytes;
  }

  get usedBytes(): number {
    return this.#account.usedBytes;
  }

  set usedBytes(bytes: number) {
    this.#account.usedBytes = bytes;
  }

  get bytesMax(): number {
    return Math.min(POOL_BYTES_MAX, this.#spareBytes());
  }

  get isExceeded(): boolean {
    return this.usedBytes > UNCHECKED_BYTES_MAX &&
      this.usedBytes > this.bytesMax;
  }

  /** Announces memory that is not held for long. Throws `SearchError` if the heap is too full. */
  reserve(bytes: number): void {
    if (bytes < RESERVATION_BYTES_MIN || this.#takeHeap(bytes)) return;
    throw new SearchError("OOM not enough JavaScript heap for the query", null);
  }
}

/** One query's share of the pool. */
export class Budget {
  readonly #pool: MemoryPool;
  #usedBytes = 0;
  #unreservedBytes = 0;

  constructor(pool: MemoryPool) {
    this.#pool = pool;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** Throws `SearchError` at either limit or if the heap is full, after which the query must be closed. */
  hold(bytes: number): void {
    this.#usedBytes += bytes;
    this.#pool.usedBytes += bytes;
    if (this.#usedBytes > QUERY_BYTES_MAX) throw queryTooLarge();
    if (this.#pool.isExceeded) {
      throw new SearchError(
        `Queries and cursors together need more than ${this.#pool.bytesMax} bytes of memory. Narrow the query, use LIMIT or WITHCURSOR, or raise maxmemory`,
        "LIMIT_OVER",
      );
    }
    this.reserve(bytes);
  }

  /** See {@link MemoryPool.reserve}. */
  reserve(bytes: number): void {
    this.#unreservedBytes += Math.max(bytes, 0);
    this.#pool.reserve(this.#unreservedBytes);
    if (this.#unreservedBytes >= RESERVATION_BYTES_MIN) {
      this.#unreservedBytes = 0;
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
