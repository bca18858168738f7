/**
 * The time index of the replication stream, which itself has no timestamps. A mark says
 * that the stream up to an offset was executed by a millisecond. There is one mark per
 * millisecond with writes, and no mark is inside a command or a transaction.
 *
 * A replica marks the times at which it applies the stream, so the index outlives a
 * failover.
 */

/** A mark is a time and an offset. */
const MARK_NUMBERS = 2;

/** A clock that goes back by at most this is waited for. */
export const SETBACK_MS_MAX = 1000;

/** Marks in ascending order of both time and offset. */
export class StreamTimes {
  /** Called before each write is marked. */
  beforeMark: () => void = () => {};
  /** Called when the time has gone back, and all marks are forgotten. */
  onSetback: (fromMs: number, toMs: number) => void = () => {};
  /** The end of the last write that was marked. */
  lastOffset = 0;
  /** Every write after this offset has its mark. */
  startOffset = 0;
  readonly #clockMs: () => number;
  #numbers: number[] = [];
  /** The index of the first number that is still in use. */
  #first = 0;
  #latestMs = 0;

  constructor(clockMs: () => number) {
    this.#clockMs = clockMs;
  }

  /** Unix time in milliseconds. It stands still while the clock has been set back a little. */
  nowMs(): number {
    const clockMs = Math.floor(this.#clockMs());
    const latestMs = this.#latestMs;
    if (clockMs > latestMs) this.#latestMs = clockMs;
    else if (latestMs - clockMs > SETBACK_MS_MAX) {
      this.#latestMs = clockMs;
      this.restart(this.lastOffset);
      this.onSetback(latestMs, clockMs);
    }
    return this.#latestMs;
  }

  /** Forgets all marks: the stream continues at this offset. */
  restart(offset: number): void {
    this.#numbers = [];
    this.#first = 0;
    this.lastOffset = this.startOffset = offset;
  }

  /** Records that the stream up to an offset has been executed by now. */
  mark(offset: number): void {
    if (offset <= this.lastOffset) return;
    this.beforeMark();
    const nowMs = this.nowMs();
    this.lastOffset = offset;
    const numbers = this.#numbers;
    const last = numbers.length - MARK_NUMBERS;
    if (last >= this.#first && numbers[last] === nowMs) {
      numbers[last + 1] = offset;
    } else numbers.push(nowMs, offset);
  }

  /** Forgets the marks up to an offset, and the oldest of more than `countMax`. */
  trim(offset: number, countMax: number): void {
    const numbers = this.#numbers;
    const first = Math.max(
      this.#indexAfter(offset),
      numbers.length - countMax * MARK_NUMBERS,
    );
    if (first === this.#first) return;
    this.startOffset = numbers[first - 1];
    this.#first = first;
    if (2 * first < numbers.length) return;
    this.#numbers = numbers.slice(first);
    this.#first = 0;
  }

  /** The times and offsets of the marks after `start`, up to and including `end`. */
  between(start: number, end: number): number[] {
    return this.#numbers.slice(this.#indexAfter(start), this.#indexAfter(end));
  }

  /** The latest time whose writes are all before an offset, and will remain so. */
  completeMs(offset: number): number {
    return (this.#numbers[this.#indexAfter(offset)] ?? this.nowMs()) - 1;
  }

  /** The index of the first mark after an offset, by binary search. */
  #indexAfter(offset: number): number {
    let low = this.#first / MARK_NUMBERS;
    let high = this.#numbers.length / MARK_NUMBERS;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#numbers[middle * MARK_NUMBERS + 1] <= offset) low = middle + 1;
      else high = middle;
    }
    return low * MARK_NUMBERS;
  }
}
