/**
 * The choice of keys to demote: CLOCK, by address. The hand passes over the buckets once
 * for each eighth of the heap, and takes the entries that lie in that window. So whole
 * slabs become free for other sizes, and the second tier's segments are met in order.
 */
import { keepLoads } from "../base/bytes";
import { PAGE_SHIFT, wilderness } from "../base/memory";
import { setDraining } from "../base/page_table";
import { databaseDict, databaseKeys, databasesAll } from "../keyspace/database";
import { entryIsPaged, entryMarks, entrySetMarks } from "../keyspace/entry";
import { entryUsage } from "../keyspace/entry_value";
import { hasSlots } from "../keyspace/key_hash";
import { slotDict, slotWithKeys } from "../keyspace/slot_keys";
import { childOf, dictCount, hasChild, slotAddress, usedMask } from "../structures/dict/dict";
import { walkBucket, walkEnd } from "../structures/dict/dict_walk";
import { tierPrepareFor } from "./ahead";
import { BLOCK_BYTES_MAX } from "./blocks";
import { demote } from "./demote";
import { slotsEnd } from "./keys";
import { isCompressing } from "./learning";
import { convert, isConvertible } from "./paging";
import { isFlat, recordHash } from "./record";
import { converting, MARK_REFERENCED } from "./state";

const WINDOWS_SHIFT: u32 = 3;
/** A window's pages stay resident until the hand has passed. With compression, that is beyond the memory limit. */
const COMPRESSED_WINDOW_PAGES_MAX: u32 = 16 * 1024 * 1024 >> PAGE_SHIFT;
/** A step gathers about so many entries, whose cache misses overlap, from at most so many buckets. */
const BATCH: u32 = 16;
const BATCH_ROOM: u32 = 128;
const BUCKETS_MAX: u32 = 256;
/** A step ends after a value of so many bytes. */
const STEP_BYTES: f64 = 65536;

/**
 * Moving a large value holds up all clients. So values above a limit stay, and the limit
 * rises only after a round in which nothing else could leave.
 */
const VALUE_BYTES_FIRST: f64 = 1024 * 1024;
const VALUE_BYTES_LAST: f64 = 32.0 * 1024 * 1024 * 1024;
const VALUE_BYTES_FACTOR: f64 = 32;

const batch: u32 = <u32>memory.data(BATCH_ROOM * 4, 4);

/** The hand: the pages of the window, and the place among the buckets. */
let windowStart: u32 = 0;
let windowEnd: u32 = 0;
let db: u32 = u32.MAX_VALUE;
let slot: u32 = 0;
let position: u32 = 0;

let valueBytesMax: f64 = VALUE_BYTES_FIRST;
/** Of this round: the largest value that has left, 0 if none has, and whether a key was spared. */
let largestBytes: f64 = 0;
let hasSpared: bool = false;

/** Begins a round of one window, for values of any size. */
export function victimsTakeAll(): void {
  windowStart = db = slot = position = 0;
  windowEnd = u32.MAX_VALUE;
  valueBytesMax = VALUE_BYTES_LAST;
  largestBytes = 0;
  hasSpared = false;
}

/** Moves to the next window; false after a round in which no key could leave. */
function nextWindow(mayRise: bool): bool {
  let mayFindMore = true;
  if (windowEnd >= wilderness) {
    const isFruitless = largestBytes == 0 && !hasSpared;
    mayFindMore = windowEnd != u32.MAX_VALUE && (!isFruitless || mayRise && valueBytesMax < VALUE_BYTES_LAST);
    if (isFruitless && mayFindMore) valueBytesMax *= VALUE_BYTES_FACTOR;
    else if (largestBytes <= VALUE_BYTES_FIRST) valueBytesMax = VALUE_BYTES_FIRST;
    largestBytes = 0;
    hasSpared = false;
    windowEnd = 0;
  }
  windowStart = windowEnd;
  windowEnd += min<u32>((wilderness >> WINDOWS_SHIFT) + 1, isCompressing ? COMPRESSED_WINDOW_PAGES_MAX : wilderness + 1);
  db = slot = position = 0;
  return mayFindMore;
}

/** Moves the hand to a dict with buckets ahead; 0 at the end of the window. */
function nextDict(): u32 {
  for (; db < databasesAll(); db++, slot = position = 0) {
    if (databaseKeys(db) == 0) continue;
    const keys = databaseDict(db);
    while (slot < slotsEnd()) {
      const dict = hasSlots ? slotDict(keys, slot) : keys;
      if (dictCount(dict) != 0 && position < walkEnd(dict)) return dict;
      slot = hasSlots ? slotWithKeys(keys, slot + 1) : 1;
      position = 0;
    }
  }
  return 0;
}

/** Puts the next entries of the window into `batch`; how many. */
function gather(dict: u32): u32 {
  const end = min<u32>(walkEnd(dict), position + BUCKETS_MAX);
  let count: u32 = 0;
  while (position < end && count < BATCH) {
    for (let bucket = walkBucket(dict, position++); bucket != 0; bucket = hasChild(bucket) ? childOf(bucket) : 0) {
      for (let slots = usedMask(bucket); slots != 0 && count < BATCH_ROOM; slots &= slots - 1) {
        const entry = load<u32>(slotAddress(bucket, ctz(slots)));
        store<u32>(batch + (count << 2), entry);
        count += <u32>((entry >> PAGE_SHIFT) - windowStart < windowEnd - windowStart);
      }
    }
  }
  return count;
}

/** Keeps new blocks away from the window, and from the slabs around it in which its values have blocks too. */
function drainWindow(): void {
  const pages = windowEnd - windowStart;
  const start = windowStart - min<u32>(windowStart, 2 * pages);
  setDraining(start, windowEnd + pages - start);
}

/** Converts or demotes a value of so many bytes; false if it stays. */
function move(entry: u32, bytes: f64): bool {
  if (bytes > 1 && isConvertible(entry, bytes)) return convert(db, entry, bytes);
  return bytes <= <f64>BLOCK_BYTES_MAX && demote(db, entry, recordHash(entry));
}

/**
 * Demotes a few keys, or looks for some; false if none can leave. `spares` gives used keys
 * a second chance, and `mayRise` allows larger values.
 */
export function victimsStep(spares: bool, mayRise: bool): bool {
  if (!mayRise) valueBytesMax = VALUE_BYTES_FIRST;
  const dict = nextDict();
  if (dict == 0) return nextWindow(mayRise);
  if (isCompressing && windowEnd != u32.MAX_VALUE) drainWindow();
  const start = position;
  const end = batch + (gather(dict) << 2);
  let marks: u32 = 0;
  for (let at = batch; at < end; at += 4) marks |= entryMarks(load<u32>(at));
  keepLoads(marks);
  tierPrepareFor(databaseDict(db), batch, end);
  let stepBytes: f64 = 0;
  for (let at = batch; at < end; at += 4) {
    const entry = load<u32>(at);
    if (entryIsPaged(entry) || entry == converting) continue;
    if (spares && (entryMarks(entry) & MARK_REFERENCED) != 0) {
      entrySetMarks(entry, 0);
      hasSpared = true;
      continue;
    }
    const bytes = isFlat(entry) ? 1 : entryUsage(entry);
    if (bytes > valueBytesMax || !move(entry, bytes)) continue;
    largestBytes = max<f64>(largestBytes, bytes);
    stepBytes += bytes;
    if (stepBytes < STEP_BYTES) continue;
    // The rest of the batch is gathered again.
    position = start;
    break;
  }
  return true;
}
