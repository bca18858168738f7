/**
 * A sample of the keys of a database that expire, for `avg_ttl` and
 * `expired_stale_perc` in INFO: keys at equal distances through the expiry
 * index. Below the limit it is all of them, and the figures are exact. Keys of the
 * second tier are drawn at random.
 */
import { nowMs } from "./clock";
import { databaseDict, databaseExpires } from "./database";
import { entryWhen } from "./entry";
import { expiresAt, expiresCount } from "./expires";
import { tierOf } from "../tier/keys";
import { ANY_STATE, tierSample } from "../tier/sample";

let live: u32 = 0;
let stale: u32 = 0;

/**
 * Looks at up to `limit` keys. Returns the sum of the milliseconds that those
 * not past their time have left.
 */
export function expirySample(db: u32, limit: u32): f64 {
  const heap = databaseExpires(db);
  const count = expiresCount(heap);
  const second = tierOf(databaseDict(db)).volatileCount;
  const share = min<f64>(<f64>limit / (<f64>count + <f64>second), 1);
  const samples = <u32>nearest<f64>(<f64>count * share);
  const draws = <u32>nearest<f64>(<f64>second * share);
  let sumMs: f64 = 0;
  live = 0;
  stale = 0;
  for (let i: u32 = 0; i < samples + draws; i++) {
    const entry = i < samples
      ? expiresAt(heap, <u32>(<u64>i * <u64>count / <u64>samples))
      : tierSample(db, true, ANY_STATE);
    if (entry == 0) break;
    const leftMs = entryWhen(entry) - nowMs;
    if (leftMs > 0) {
      live++;
      sumMs += <f64>leftMs;
    } else stale++;
  }
  return sumMs;
}

/** Keys of the last sample that are not past their time. */
export function expirySampleLive(): u32 {
  return live;
}

/** Keys of the last sample that are past their time. */
export function expirySampleStale(): u32 {
  return stale;
}
