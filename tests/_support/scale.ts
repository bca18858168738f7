/** The size of generated tests, which `AIKV_TEST_SCALE` multiplies. */

/** The factor in `AIKV_TEST_SCALE`; 1 if it is not set. */
export function testScale(given = Deno.env.get("AIKV_TEST_SCALE")): number {
  if (!given) return 1;
  const scale = Number(given);
  if (scale > 0 && Number.isFinite(scale)) return scale;
  throw new RangeError(`AIKV_TEST_SCALE must be a positive number: ${given}`);
}

/**
 * The number of cases that a generated test runs: `count` times the scale, rounded up.
 * @param variable an environment variable that, if it is set, gives the exact number
 */
export function scaled(count: number, variable?: string): number {
  return (variable && wholeNumberIn(variable, 1)) ||
    Math.ceil(count * testScale());
}

/** Like {@linkcode scaled}, for a test that needs at least `count` to cover its subject. */
export function scaledUp(count: number, variable?: string): number {
  return scaled(count / Math.min(1, testScale()), variable);
}

/** `part` below scale 1, as in CI, and otherwise `whole`: a count, or a list of variants. */
export function sampled<T>(whole: T, part: T): T {
  return testScale() < 1 ? part : whole;
}

/** Like {@linkcode scaled}, for a test that tries every n-th case: n shrinks instead. */
export function scaledStride(stride: number, variable: string): number {
  return wholeNumberIn(variable, 1) ?? Math.ceil(stride / testScale());
}

/** The value of an environment variable; undefined if it is not set. A bad one must not pass as no cases. */
export function wholeNumberIn(
  variable: string,
  least: number,
): number | undefined {
  const given = Deno.env.get(variable);
  if (!given) return undefined;
  if (Number.isInteger(Number(given)) && Number(given) >= least) {
    return Number(given);
  }
  throw new RangeError(
    `${variable} must be a whole number of at least ${least}: ${given}`,
  );
}
