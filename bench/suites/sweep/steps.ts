/** The points of the sweep, and the steps between them. */

import { count, rounded } from "../../runner/format.ts";

/** The key of the peak memory among a point's costs. The others are microseconds per operation. */
export const MEMORY = "peak memory";

/** Steps above this are reported. */
export const STEP_AIM = 2;

/** A size and a number of hot values, and what was measured there. */
export interface Point {
  readonly bytes: number;
  readonly hot: number;
  readonly costs: Readonly<Record<string, number>>;
}

/** The growth of a cost between neighboring points, divided by the growth of their data. */
export interface Step {
  readonly cost: string;
  readonly from: Point;
  readonly to: Point;
  readonly value: number;
}

/** `length` whole numbers from `first` to `last` with equal factors between them. */
export function series(first: number, last: number, length: number): number[] {
  return Array.from(
    { length },
    (_, at) => Math.round(first * (last / first) ** (at / (length - 1))),
  );
}

/** The steps to a point from the next smaller size and from the next smaller number of values. */
export function stepsTo(to: Point, points: readonly Point[]): Step[] {
  const neighbors = [
    points.filter(({ bytes, hot }) => hot === to.hot && bytes < to.bytes)
      .sort((a, b) => b.bytes - a.bytes).at(0),
    points.filter(({ bytes, hot }) => bytes === to.bytes && hot < to.hot)
      .sort((a, b) => b.hot - a.hot).at(0),
  ];
  return neighbors.filter((from) => from !== undefined).flatMap((from) => {
    const growth = to.bytes * to.hot / (from.bytes * from.hot);
    return Object.keys(to.costs).map((cost) => ({
      ...{ cost, from, to },
      value: to.costs[cost] / from.costs[cost] / growth,
    }));
  });
}

/** A point's place, such as "16 × 1,200 bytes". */
export function placeOf({ bytes, hot }: Point): string {
  return `${count(hot)} × ${count(bytes)} bytes`;
}

export function describeStep({ cost, from, to, value }: Step): string {
  const at = (point: Point): string =>
    `${rounded(point.costs[cost])} ${cost === MEMORY ? "MiB" : "µs"} with ` +
    placeOf(point);
  return `step ${rounded(value)} of ${cost}, from ${at(from)} to ${at(to)}`;
}
