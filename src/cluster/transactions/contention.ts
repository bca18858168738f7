/**
 * Large batches of different nodes nearly always share a slot. A first attempt that asks all
 * shards at once is then refused and wasted, so it is better to queue in one after another (T2).
 */

const DECAY = 0.75;
const CONTENDED_SHARE = 0.5;
/** Under contention, every so many batches still ask all shards at once, to notice its end. */
const PROBE_INTERVAL = 32;

/** Remembers how the first attempts of one kind of batch have fared. */
export class Contention {
  /** The share of conflicts, as a moving average. */
  #share = 0;
  #count = 0;

  /** Whether the next batch takes its locks in order from the start. If not, `note` follows. */
  expectsConflict(): boolean {
    return this.#share > CONTENDED_SHARE &&
      ++this.#count % PROBE_INTERVAL !== 0;
  }

  note(hasConflicted: boolean): void {
    this.#share = DECAY * this.#share + (hasConflicted ? 1 - DECAY : 0);
  }
}
