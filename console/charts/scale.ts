/**
 * A linear scale for numbers of any magnitude. uPlot's own has no ticks outside 1e-24 to
 * 1e32 and flattens small changes of a large value, so charts give it positions instead.
 */

import { formatNumber } from "../keys/format.ts";

/** A step is at least this share of the values, so that every tick has its own label. */
const STEP_SHARE_MIN = 1e-15;
/** Smaller powers of ten are not precise. */
const STEP_MIN = 1e-307;

/** Ticks at round numbers, which lie at the positions 0, 1, 2 and so on. */
export interface Scale {
  readonly labels: readonly string[];
  positionOf(value: number): number;
}

/** A scale that covers the finite ones of `values` in about `stepCount` steps. */
export function scaleOf(values: readonly number[], stepCount: number): Scale {
  const finite = values.filter(Number.isFinite);
  const min = finite.length === 0 ? 0 : Math.min(...finite);
  const max = finite.length === 0 ? 0 : Math.max(...finite);
  const magnitude = Math.max(-min, max);
  const isFlat = min === max;
  const roughStep = Math.max(
    isFlat ? magnitude / 10 || 1 : max / stepCount - min / stepCount,
    magnitude * STEP_SHARE_MIN,
    STEP_MIN,
  );
  const [digits, exponent] = roughStep.toExponential(2).split("e").map(Number);
  const multiple = [1, 2, 5].find((each) => each >= digits) ?? 10;
  // Parsed from decimal digits, because 3 * 0.1 is not 0.3.
  const tickAt = (index: number): number =>
    Number(`${index * multiple}e${exponent}`);
  const step = tickAt(1);
  let first = Math.round(min / step);
  let last = Math.round(max / step);
  if (isFlat || tickAt(first) > min) first--;
  if (isFlat || tickAt(last) < max) last++;
  return {
    labels: Array.from(
      { length: last - first + 1 },
      (_, position) => formatNumber(tickAt(first + position), magnitude || 1),
    ),
    positionOf: (value) => value / step - first,
  };
}
