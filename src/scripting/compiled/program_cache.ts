/**
 * Bounds the compiled code of one machine. An application that writes values into its
 * scripts has any number of them, so those that have not run for a while lose their code.
 * Replacement is CLOCK.
 */

import { Queue } from "../../base/queue.ts";

/** Characters of generated code. V8 takes about three bytes for each. */
const LENGTH_MAX = 16 * 1024 * 1024;
/** Any program takes as much besides its code. */
const OVERHEAD_LENGTH = 1000;
const SWEEP_COUNT_MIN = 1024;

/** The owner of a program. */
export interface ProgramOwner {
  /** Set by the owner whenever the program runs again, and cleared by the cache. */
  isUsed: boolean;
  /** Lets go of the program. */
  evict(): void;
}

interface Entry {
  /** Weak, so that a script or library that is deleted takes its code with it. */
  readonly owner: WeakRef<ProgramOwner>;
  readonly length: number;
}

/** Evicts programs when their code exceeds a limit. */
export class ProgramCache {
  readonly #lengthMax: number;
  /** In the order in which the clock's hand reaches them. */
  #entries = new Queue<Entry>();
  /** The count of entries at which those of deleted owners are dropped. */
  #sweepCount = SWEEP_COUNT_MIN;
  #length = 0;

  constructor(lengthMax: number = LENGTH_MAX) {
    this.#lengthMax = lengthMax;
  }

  /** Makes room for a new program. Returns false if it alone exceeds the limit. */
  admit(owner: ProgramOwner, codeLength: number): boolean {
    const length = OVERHEAD_LENGTH + codeLength;
    if (length > this.#lengthMax) return false;
    if (this.#entries.length >= this.#sweepCount) this.#sweep();
    this.#shrinkTo(this.#lengthMax - length);
    this.#entries.push({ owner: new WeakRef(owner), length });
    this.#length += length;
    return true;
  }

  #sweep(): void {
    const live = [...this.#entries].filter(({ owner }) => owner.deref());
    this.#entries = new Queue(live);
    this.#length = live.reduce((sum, { length }) => sum + length, 0);
    this.#sweepCount = Math.max(2 * live.length, SWEEP_COUNT_MIN);
  }

  #shrinkTo(length: number): void {
    while (this.#length > length) {
      const entry = this.#entries.shift();
      const owner = entry.owner.deref();
      if (owner?.isUsed) {
        owner.isUsed = false;
        this.#entries.push(entry);
      } else {
        owner?.evict();
        this.#length -= entry.length;
      }
    }
  }
}
