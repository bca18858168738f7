/**
 * The sockets that each thread has. Threads accept while the server is busy and refuses
 * nobody: without a limit, a crowd would take the descriptors that its files need.
 *
 * Memory: a word with the limit for all threads, then one for each thread.
 */

const LIMIT = 0;
const WORD_MAX = 2 ** 31 - 1;

/** Memory for threads with the numbers 1 to `threads`. */
export function newSocketCounts(
  threads: number,
  socketsMax: number,
): SharedArrayBuffer {
  const memory = new SharedArrayBuffer((1 + threads) * 4);
  new Int32Array(memory)[LIMIT] = Math.min(socketsMax, WORD_MAX);
  return memory;
}

/** The counts as one thread sees them. */
export class SocketCounts {
  readonly #words: Int32Array<SharedArrayBuffer>;
  readonly #thread: number;

  constructor(memory: SharedArrayBuffer, thread: number) {
    this.#words = new Int32Array(memory);
    this.#thread = thread;
    // A thread that has died under this number has left its count behind.
    this.set(0);
  }

  set(count: number): void {
    Atomics.store(this.#words, this.#thread, count);
  }

  /** Whether all threads together have fewer than they may. */
  get hasRoom(): boolean {
    return this.#freeCount > 0;
  }

  /** This thread's share of the free descriptors; the server's thread has one, too. */
  get handshakesMax(): number {
    return Math.ceil(this.#freeCount / this.#words.length);
  }

  get #freeCount(): number {
    const words = this.#words;
    let sum = 0;
    for (let i = 1; i < words.length; i++) sum += Atomics.load(words, i);
    return words[LIMIT] - sum;
  }
}
