/** Keys by how often they were accessed within a while, as in Valkey 9.2. */

import { HeavyKeys } from "./heavy_keys.ts";

/** An entry of `HOTKEYS GET`. */
export interface HotKey {
  readonly db: number;
  readonly key: string;
  readonly accessesASecond: number;
}

export class HotKeyWindows {
  /** `hotkeys-top-k`; 0: nothing is counted. */
  #count = 0;
  #windowMs = 1000;
  /** Of all accesses so many are counted. */
  fraction = 0.01;
  #live = new HeavyKeys(0);
  #startMs = 0;
  /** The hottest keys of the last window that is over. */
  last: readonly HotKey[] = [];

  get isOn(): boolean {
    return this.#count > 0;
  }

  /** Other options: what was counted under the old ones goes, but for the last window. */
  configure(
    count: number,
    percentage: number,
    seconds: number,
    nowMs: number,
  ): void {
    this.#count = count;
    this.fraction = percentage / 100;
    this.#windowMs = seconds * 1000;
    this.last = this.last.slice(0, count);
    this.#begin(nowMs);
  }

  reset(nowMs: number): void {
    this.last = [];
    this.#begin(nowMs);
  }

  #begin(nowMs: number): void {
    this.#live = new HeavyKeys(this.#count);
    this.#startMs = nowMs;
  }

  note(db: number, key: string): void {
    this.#live.add(`${db} ${key}`, 1);
  }

  /** Ends the window if its time is over. */
  tick(nowMs: number): void {
    const durationMs = nowMs - this.#startMs;
    if (!this.isOn || durationMs < this.#windowMs) return;
    // A server that stood still has not seen what its clients do in such a time.
    this.last = durationMs >= 2 * this.#windowMs
      ? []
      : this.#live.top(this.#count).map(([name, accesses]) => {
        const blank = name.indexOf(" ");
        return {
          db: Number(name.slice(0, blank)),
          key: name.slice(blank + 1),
          accessesASecond: Math.round(
            accesses / this.fraction / durationMs * 1000,
          ),
        };
      });
    this.#begin(nowMs);
  }
}
