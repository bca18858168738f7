/** A session of HOTKEYS START: keys by CPU time and by bytes, as in Redis 8.6. */

import { HeavyKeys } from "./heavy_keys.ts";

/** Options of `HOTKEYS START`. */
export interface HotKeyOptions {
  readonly hasCpu: boolean;
  readonly hasNet: boolean;
  readonly count: number;
  /** 0: until it is stopped. */
  readonly durationMs: number;
  /** One command in so many counts, for that many. */
  readonly ratio: number;
  /** Only keys of these slots count; undefined: all. */
  readonly slots: ReadonlySet<number> | undefined;
}

/** Sums of a server that grow while it runs. */
export interface RunningTotals {
  readonly nowMs: number;
  /** Time of all commands. */
  readonly microseconds: number;
  readonly netBytes: number;
  readonly userSeconds: number;
  readonly systemSeconds: number;
}

export class HotKeySession {
  readonly options: HotKeyOptions;
  readonly byCpu: HeavyKeys;
  readonly byNet: HeavyKeys;
  /** Of the commands that counted, not of those that they stand for. */
  microseconds = 0;
  netBytes = 0;
  readonly #start: RunningTotals;
  #end: RunningTotals | undefined = undefined;

  constructor(options: HotKeyOptions, start: RunningTotals) {
    this.options = options;
    this.byCpu = new HeavyKeys(options.count);
    this.byNet = new HeavyKeys(options.count);
    this.#start = start;
  }

  get isActive(): boolean {
    return this.#end === undefined;
  }

  get startMs(): number {
    return this.#start.nowMs;
  }

  /** Whether its time is over. */
  isDue(nowMs: number): boolean {
    const { durationMs } = this.options;
    return this.isActive && durationMs !== 0 &&
      nowMs - this.startMs >= durationMs;
  }

  stop(end: RunningTotals): void {
    this.#end ??= end;
  }

  /** The growth of all sums since it began, or while it ran. */
  totals(now: RunningTotals): RunningTotals {
    const end = this.#end ?? now;
    const since = (name: keyof RunningTotals) =>
      Math.max(0, end[name] - this.#start[name]);
    return {
      nowMs: since("nowMs"),
      microseconds: since("microseconds"),
      netBytes: since("netBytes"),
      userSeconds: since("userSeconds"),
      systemSeconds: since("systemSeconds"),
    };
  }

  /** Counts a command and its keys, of which each has an equal part. */
  note(keys: readonly string[], microseconds: number, bytes: number): void {
    this.microseconds += microseconds;
    this.netBytes += bytes;
    const { ratio, hasCpu, hasNet } = this.options;
    for (const key of keys) {
      if (hasCpu) this.byCpu.add(key, microseconds * ratio / keys.length);
      if (hasNet) this.byNet.add(key, bytes * ratio / keys.length);
    }
  }
}
