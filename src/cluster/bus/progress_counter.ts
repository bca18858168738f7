/**
 * The executing thread's signs of life, in memory that it shares with the heartbeat thread.
 * Unlike a message, a beat wakes nobody.
 */

const COUNT = 0;
/** The low 32 bits of the wall clock, which is the only one that all threads share. */
const TIME = 1;
const MUTED_COUNT = 2;
/** 1 from an interruption until the heartbeat thread has noticed it. */
const INTERRUPTED = 3;
const WORDS = 4;

/** One thread's view of the progress counter. */
export class ProgressCounter {
  readonly memory: SharedArrayBuffer;
  readonly #words: Int32Array;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(4 * WORDS)) {
    this.memory = memory;
    this.#words = new Int32Array(memory);
  }

  beat(nowMs: number): void {
    Atomics.store(this.#words, TIME, nowMs);
    Atomics.add(this.#words, COUNT, 1);
  }

  /** The beats so far; it wraps around. */
  get count(): number {
    return Atomics.load(this.#words, COUNT);
  }

  /** The time since the last beat, within bounds that hold even if the clock has jumped. */
  ageMs(nowMs: number, ageMsMax: number): number {
    const ageMs = nowMs - Atomics.load(this.#words, TIME) | 0;
    return Math.max(0, Math.min(ageMs, ageMsMax));
  }

  /** Blocks the heartbeat thread for a time; false if it was interrupted. */
  sleep(durationMs: number): boolean {
    Atomics.wait(this.#words, INTERRUPTED, 0, durationMs);
    return Atomics.exchange(this.#words, INTERRUPTED, 0) === 0;
  }

  /** Ends the present or next `sleep`. */
  interrupt(): void {
    Atomics.store(this.#words, INTERRUPTED, 1);
    Atomics.notify(this.#words, INTERRUPTED);
  }

  /** Nobody is to wait for a stall that begins before the next beat. */
  mute(): void {
    Atomics.store(this.#words, MUTED_COUNT, this.count);
  }

  get isMuted(): boolean {
    return Atomics.load(this.#words, MUTED_COUNT) === this.count;
  }
}
