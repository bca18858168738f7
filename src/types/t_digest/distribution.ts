/**
 * Estimates from the centroids of a t-digest (Dunning and Ertl). Half of a
 * centroid's weight lies on each side of its mean, spread evenly up to the next mean. A
 * centroid of weight 1 is an exact observation, and is not spread.
 */

import { assert } from "../../base/assert.ts";

/** The distribution that a digest describes. Every estimate but `trimmedMean` takes O(log n). */
export class Distribution {
  /** The number of observations. */
  readonly weight: number;
  readonly #means: number[] = [];
  /** The weight before each centroid, and then the total. */
  readonly #starts: number[] = [0];

  /** `centroids` holds a mean and a weight for each of at least one centroid, sorted by mean. */
  constructor(
    centroids: ArrayLike<number>,
    readonly min: number,
    readonly max: number,
  ) {
    assert(centroids.length >= 2 && centroids.length % 2 === 0);
    let weight = 0;
    for (let i = 0; i < centroids.length; i += 2) {
      this.#means.push(centroids[i]);
      this.#starts.push(weight += centroids[i + 1]);
    }
    this.weight = weight;
  }

  /** The value below which a fraction of the observations lie. */
  quantile(fraction: number): number {
    return this.valueAt(fraction * this.weight);
  }

  /** The value below which a number of observations lie. */
  valueAt(rank: number): number {
    const { max, min, weight } = this;
    const means = this.#means;
    const last = means.length - 1;
    if (rank < 1) return min;
    if (rank > weight - 1) return max;
    const next = firstIndex(means.length, (i) => this.#middle(i) > rank);
    if (next === 0) {
      return between(min, means[0], rank - 1, this.#middle(0) - rank);
    }
    if (next > last) {
      return between(
        means[last],
        max,
        rank - this.#middle(last),
        weight - 1 - rank,
      );
    }
    const above = rank - this.#middle(next - 1) - this.#exactHalf(next - 1);
    const below = this.#middle(next) - rank - this.#exactHalf(next);
    if (above < 0) return means[next - 1];
    if (below <= 0) return means[next];
    return between(means[next - 1], means[next], above, below);
  }

  /** The fraction of the observations that are below a value, with half of those equal to it. */
  cdf(value: number): number {
    return this.weightBelow(value) / this.weight;
  }

  /** The number of observations that are below a value, with half of those equal to it. */
  weightBelow(value: number): number {
    const { max, min, weight } = this;
    if (value < min) return 0;
    if (value > max) return weight;
    const means = this.#means;
    const starts = this.#starts;
    const last = means.length - 1;
    const next = firstIndex(means.length, (i) => means[i] >= value);
    if (means[next] === value) {
      const end = firstIndex(means.length, (i) => means[i] > value);
      return starts[next] + (starts[end] - starts[next]) / 2;
    }
    // The extremes are exact observations, even if they are part of a larger centroid.
    if (value === min) return 0.5;
    if (value === max) return weight - 0.5;
    if (next === 0) {
      return 1 + share(min, value, means[0]) * Math.max(this.#middle(0) - 1, 0);
    }
    if (next > last) {
      return weight - 1 -
        share(max, value, means[last]) *
          Math.max(weight - this.#middle(last) - 1, 0);
    }
    const from = this.#middle(next - 1) + this.#exactHalf(next - 1);
    const to = this.#middle(next) - this.#exactHalf(next);
    return from + (to - from) * share(means[next - 1], value, means[next]);
  }

  /** The mean of the observations between two fractions, which are widened to whole observations. */
  trimmedMean(low: number, high: number): number {
    const starts = this.#starts;
    const from = Math.floor(low * this.weight);
    const to = Math.ceil(high * this.weight);
    const sumOver = (divisor: number): number =>
      this.#means.reduce((sum, mean, i) => {
        const overlap = Math.min(starts[i + 1], to) - Math.max(starts[i], from);
        return overlap > 0 ? sum + mean * (overlap / divisor) : sum;
      }, 0);
    const sum = sumOver(1);
    return Number.isFinite(sum) ? sum / (to - from) : sumOver(to - from);
  }

  /** The weight below a centroid's mean. */
  #middle(index: number): number {
    return this.#starts[index] +
      (this.#starts[index + 1] - this.#starts[index]) / 2;
  }

  /** The weight on one side of a centroid's mean that is not spread. */
  #exactHalf(index: number): number {
    return this.#starts[index + 1] - this.#starts[index] === 1 ? 0.5 : 0;
  }
}

/** Binary search: the first index below `count` from which on `holds` is true, or `count`. */
function firstIndex(count: number, holds: (index: number) => boolean): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Linear interpolation, at the given distances from a low and a high value. */
function between(
  low: number,
  high: number,
  fromLow: number,
  fromHigh: number,
): number {
  const span = fromLow + fromHigh;
  if (span === 0) return high;
  let value = (low * fromHigh + high * fromLow) / span;
  if (!Number.isFinite(value)) {
    value = low * (fromHigh / span) + high * (fromLow / span);
  }
  return Math.max(low, Math.min(value, high));
}

/** How far a value is on the way from one number to another, from 0 to 1. */
function share(from: number, value: number, to: number): number {
  return Number.isFinite(to - from)
    ? (value - from) / (to - from)
    : (value / 2 - from / 2) / (to / 2 - from / 2);
}
