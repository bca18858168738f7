/** The recent history of a migration, from which its lag and its rates are derived. */

import { count, megabytes } from "../common/words.ts";

const SAMPLES_MAX = 2000;
/** A rate is that of this long, so that it does not jump about. */
const RATE_MS = 5000;
const IN_SYNC_LAG_MS_MAX = 1000;
const IN_SYNC_SAMPLES = 3;

/** Samples in the order of their times. */
export class Samples<Sample extends { readonly nowMs: number }> {
  readonly #samples: Sample[] = [];
  #closeCount = 0;

  get last(): Sample {
    return this.#samples.at(-1)!;
  }

  add(sample: Sample): void {
    this.#samples.push(sample);
    if (this.#samples.length > SAMPLES_MAX) this.#samples.shift();
  }

  /** The age of the latest sample that passes a test, or else of the oldest. */
  ageMs(test: (sample: Sample) => boolean): number {
    return this.last.nowMs -
      (this.#samples.findLast(test) ?? this.#samples[0]).nowMs;
  }

  /** A value's recent growth per second, since it last fell or was undefined. */
  rate(valueOf: (sample: Sample) => number | undefined): number {
    const { last } = this;
    let first = last;
    for (const sample of this.#samples.toReversed()) {
      const isEarlier = (valueOf(sample) ?? Infinity) <= valueOf(first)!;
      if (!isEarlier || last.nowMs - sample.nowMs > RATE_MS) break;
      first = sample;
    }
    const durationMs = last.nowMs - first.nowMs;
    return durationMs && 1000 * (valueOf(last)! - valueOf(first)!) / durationMs;
  }

  /** Takes the last sample's lag, and returns whether the lag has been short for a while. */
  noteLag(lagMs: number): boolean {
    this.#closeCount = lagMs < IN_SYNC_LAG_MS_MAX ? this.#closeCount + 1 : 0;
    return this.#closeCount >= IN_SYNC_SAMPLES;
  }
}

/** `1,100 bytes (2.0 s) behind` */
export function lagText(lagBytes: number, lagMs: number): string {
  return `${count(lagBytes, "byte")} (${(lagMs / 1000).toFixed(1)} s) behind`;
}

/** The status line of a migration that has all keys. */
export function replicatingText(
  keys: number,
  lag: string,
  bytesPerSecond: number,
): string {
  return `Replicating: ${count(keys, "key")}, ${lag}, ${
    megabytes(bytesPerSecond)
  }/s`;
}
