/**
 * HeavyKeeper's exponential decay. The random numbers come from SplitMix64, seeded from the
 * sketch and the item, so every replay decides alike (decision 0002).
 */
import { TopK } from "./layout";

/** So many decrements of one bucket are drawn; the rest cost their expected number of trials. */
const DRAWN_DECREMENTS_MAX: u32 = 64;

let state: u64 = 0;

/** Starts the random numbers of one addition. */
// @ts-ignore: decorator
@inline
export function seedDraws(sketch: TopK, fingerprint: u32): void {
  state = <u64>sketch.draws << 32 | <u64>fingerprint;
}

/** A uniform number in (0, 1]. */
function draw(): f64 {
  state += 0x9e3779b97f4a7c15;
  let bits = (state ^ state >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return <f64>(((bits ^ bits >> 31) >> 11) + 1) / 9007199254740992;
}

/** `contest` with the expected number of trials for each decrement: a geometric series. */
function contestOnAverage(sketch: TopK, count: f64, trials: f64): i64 {
  const logDecay = sketch.logDecay;
  const loss = -NativeMath.expm1(logDecay);
  const needed = logDecay == 0 ? count : max(count, nearest(NativeMath.expm1(-count * logDecay) / loss));
  if (needed <= trials) return -<i64>(trials - needed + 1);
  const decrements = logDecay == 0
    ? trials
    : nearest(NativeMath.log1p(-min(trials * NativeMath.exp(count * logDecay) * loss, 1)) / logDecay);
  return <i64>max(count - decrements, 1);
}

/**
 * Lets each of `increment` occurrences of an item try to lower another item's count.
 * Returns the count that remains or, if the item takes the bucket over, its own count
 * negated. The time does not depend on the increment.
 */
export function contest(sketch: TopK, count: u32, increment: u32): i64 {
  let trials = <f64>increment;
  for (let drawn: u32 = 0; trials != 0; drawn++) {
    if (sketch.logDecay == 0 || drawn == DRAWN_DECREMENTS_MAX) {
      return contestOnAverage(sketch, <f64>count, trials);
    }
    const chance = NativeMath.exp(<f64>count * sketch.logDecay);
    const uniform = draw();
    // The trials up to the first success are geometrically distributed.
    if (uniform > chance * trials) break;
    const spent = uniform <= chance ? 1.0 : ceil(NativeMath.log1p(-uniform) / NativeMath.log1p(-chance));
    if (spent > trials) break;
    trials -= spent;
    if (--count == 0) return -<i64>(trials + 1);
  }
  return <i64>count;
}
