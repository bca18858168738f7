/** Rates and short times as people read them. */

import { formatCount } from "../keys/format.ts";

export function formatRate(value: number): string {
  return value < 10
    ? `${+value.toPrecision(2)}`
    : formatCount(Math.round(value));
}

export function formatMicroseconds(value: number): string {
  if (value < 1000) return `${Math.round(value)} µs`;
  return value < 1e6
    ? `${+(value / 1000).toPrecision(3)} ms`
    : `${+(value / 1e6).toPrecision(3)} s`;
}
