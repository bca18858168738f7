/** Figures of a dict: what it takes, and how full it is. */
import {
  bits,
  BUCKET_BYTES,
  bucketOf,
  childOf,
  DICT_BYTES,
  hasChild,
  table,
  target,
  targetBits,
  usedMask,
} from "./dict";

/** Bytes of the table that resizing will give up; 0 while not resizing. */
export function dictLeavingBytes(dict: u32): f64 {
  if (target(dict) == 0) return 0;
  return <f64>((<u64>1 << bits(dict)) * BUCKET_BYTES);
}

/** Buckets of the table, of the one resized into where there is one. */
export function dictBuckets(dict: u32): u32 {
  if (table(dict) == 0) return 0;
  return 1 << (target(dict) != 0 ? targetBits(dict) : bits(dict));
}

/** Bytes of buckets. */
export function dictOverhead(dict: u32): f64 {
  if (table(dict) == 0) return <f64>DICT_BYTES;
  let buckets = <u64>1 << bits(dict);
  if (target(dict) != 0) buckets += <u64>1 << targetBits(dict);
  return <f64>(DICT_BYTES + (buckets + load<u32>(dict, 24)) * BUCKET_BYTES);
}

/** Histogram for DEBUG HTSTATS: chains of `length` elements (64 = that or more). */
export function dictChains(dict: u32, length: u32): u32 {
  if (table(dict) == 0) return 0;
  const mask: u32 = (1 << bits(dict)) - 1;
  const targetMask: u32 = target(dict) != 0 ? (1 << targetBits(dict)) - 1 : 0;
  const end = max<u32>(mask, targetMask) + 1;
  let found: u32 = 0;
  for (let i: u32 = 0; i < end; i++) {
    let walk = bucketOf(dict, <u64>i);
    let total: u32 = 0;
    while (true) {
      total += popcnt(usedMask(walk));
      if (!hasChild(walk)) break;
      walk = childOf(walk);
    }
    if (total == length || (length == 64 && total >= 64)) found++;
  }
  return found;
}
