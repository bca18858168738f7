/** Encoding thresholds on their way to the core. */

const INT32_MAX = 2 ** 31 - 1;

/** An option's value as a 32-bit threshold. The largest one means no limit. */
export function threshold(value: number): number {
  return Math.min(value, INT32_MAX);
}
