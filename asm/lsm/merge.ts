/**
 * Walks over several sorted runs as if they were one: of entries with the same
 * key only that of the newest run is seen.
 *
 *   runs    buffer of u32 runs, the newest first
 *   heap    buffer of u32 indexes into `runs`, by key, then newest first; the
 *           first child of i is 2i + 1
 *   current key of the entry it stands at, whose value is that of heap[0]
 *
 * Complexity: O(log runs) comparisons an entry.
 */
import { alloc, free } from "../base/memory";
import {
  bufferData,
  bufferDelete,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferSetLength,
  bufferTake,
} from "../base/buffer";
import { bytesCompare, bytesCopy } from "../base/bytes";
import { siftDown, siftUp } from "../base/priority_queue";
import { SUMMARY_BYTES } from "./block";
import {
  runDeferValue,
  runEntry,
  runFree,
  runKey,
  runKeyLength,
  runLoadValue,
  runNew,
  runNext,
  runSeek,
  runSkipBlock,
  runUseSummaries,
} from "./run";
import {
  LSM_END,
  LSM_FOUND,
  LSM_OUT_OF_MEMORY,
  LSM_OUTPUT,
  LSM_SPLIT,
  LSM_TOMBSTONE,
} from "./status";
import { LEVELS, versionLevel } from "./version";

@unmanaged
export class Merge {
  version: u32;
  runs: u32;
  heap: u32;
  current: u32;
  hasCurrent: bool;
  /** The run at the top of the heap is on its way to its next entry. */
  advancing: bool;
  /** It stands at an entry that `mergeFill` had no room for, or whose value it needs. */
  isHeld: bool;
  /** Runs that have been put to their first entry; all of them once seeking is done. */
  sought: u32;
  target: u32;
  /** The key to stop before; nothing when empty. */
  end: u32;
  /** Bytes of each value that are wanted. */
  valueBytesMax: u32;
  /** `mergeFill` gives tombstones too. */
  fillsTombstones: bool;

  // These methods describe `heap` to base/priority_queue.ts.

  @inline get arity(): u32 {
    return 2;
  }

  @inline keyAt(index: u32): u32 {
    return heapAt(this, index);
  }

  @inline precedes(a: u32, b: u32): bool {
    return isBefore(this, a, b);
  }

  @inline move(to: u32, source: u32): void {
    heapSet(this, to, heapAt(this, source));
  }
}

/** Sets what `mergeFill` gives, once the tables are added. Only that much of a value may be read. */
export function mergeCut(ptr: u32, valueBytesMax: u32, fillsTombstones: bool): void {
  const m = changetype<Merge>(ptr);
  m.valueBytesMax = valueBytesMax;
  m.fillsTombstones = fillsTombstones;
  if (valueBytesMax > SUMMARY_BYTES) return;
  for (let i: u32 = 0; i < bufferLength(m.runs) >> 2; i++) runUseSummaries(runAt(m, i), 0);
}

/** A walk over nothing; 0 when out of memory. The version must stay. */
export function mergeNew(version: u32): u32 {
  const ptr = alloc(offsetof<Merge>());
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, offsetof<Merge>());
  const m = changetype<Merge>(ptr);
  m.version = version;
  m.valueBytesMax = u32.MAX_VALUE;
  m.runs = bufferNew();
  m.heap = bufferNew();
  m.current = bufferNew();
  m.target = bufferNew();
  m.end = bufferNew();
  if (
    m.runs == 0 || m.heap == 0 || m.current == 0 || m.target == 0 || m.end == 0
  ) {
    mergeFree(ptr);
    return 0;
  }
  return ptr;
}

export function mergeFree(ptr: u32): void {
  const m = changetype<Merge>(ptr);
  if (m.runs != 0) {
    for (let i: u32 = 0; i < bufferLength(m.runs) >> 2; i++) {
      runFree(runAt(m, i));
    }
  }
  bufferDelete(m.runs);
  bufferDelete(m.heap);
  bufferDelete(m.current);
  bufferDelete(m.target);
  bufferDelete(m.end);
  free(ptr);
}

/** Adds all tables of the version; false when out of memory. */
export function mergeAddAll(ptr: u32, heat: u32): bool {
  const m = changetype<Merge>(ptr);
  for (let level: u32 = 0; level < LEVELS; level++) {
    const tables = versionLevel(m.version, level);
    const count = bufferLength(tables) >> 2;
    if (level != 0) {
      if (count != 0 && !addRun(m, bufferData(tables), count, heat)) return false;
      continue;
    }
    for (let i: u32 = 0; i < count; i++) {
      if (!addRun(m, bufferData(tables) + (i << 2), 1, heat)) return false;
    }
  }
  return true;
}

function addRun(m: Merge, tables: u32, count: u32, heat: u32): bool {
  if (!bufferReserve(m.runs, 4)) return false;
  const run = runNew(m.version, tables, count, heat);
  if (run == 0) return false;
  runUseSummaries(run);
  store<u32>(bufferTake(m.runs, 4), run);
  return true;
}

/**
 * Puts the walk before the first entry at or above `key`, to end before `end`;
 * an `end` of no length is none. False when out of memory.
 */
export function mergeSeek(
  ptr: u32,
  key: u32,
  keyLength: u32,
  end: u32,
  endLength: u32,
): bool {
  const m = changetype<Merge>(ptr);
  if (!copyTo(m.target, key, keyLength) || !copyTo(m.end, end, endLength)) {
    return false;
  }
  const runs = bufferLength(m.runs) >> 2;
  bufferSetLength(m.heap, 0);
  if (!bufferReserve(m.heap, runs << 2)) return false;
  for (let i: u32 = 0; i < runs; i++) {
    runSeek(runAt(m, i), bufferData(m.target), keyLength);
  }
  m.sought = 0;
  m.hasCurrent = false;
  m.advancing = false;
  m.isHeld = false;
  return true;
}

function copyTo(buffer: u32, bytes: u32, length: u32): bool {
  bufferSetLength(buffer, 0);
  // At least a byte, so that the address is never 0.
  if (!bufferReserve(buffer, max<u32>(length, 1))) return false;
  bytesCopy(bufferData(buffer), bytes, length);
  bufferSetLength(buffer, length);
  return true;
}

/** Goes to the next entry: FOUND, TOMBSTONE, END, NEED, CORRUPT or OUT_OF_MEMORY. */
export function mergeNext(ptr: u32): i32 {
  const m = changetype<Merge>(ptr);
  let code = finishSeek(m);
  if (code != LSM_FOUND) return code;
  code = leaveCurrent(m);
  if (code != LSM_FOUND) return code;
  if (bufferLength(m.heap) == 0) return LSM_END;
  const top = runAt(m, heapAt(m, 0));
  const key = runKey(top);
  const length = runKeyLength(top);
  const end = bufferLength(m.end);
  if (end != 0 && bytesCompare(key, length, bufferData(m.end), end) >= 0) {
    return LSM_END;
  }
  if (!copyTo(m.current, key, length)) return LSM_OUT_OF_MEMORY;
  m.hasCurrent = true;
  return runEntry(top).deleted ? LSM_TOMBSTONE : LSM_FOUND;
}

/**
 * After CORRUPT, or NEED of a block that cannot be read: continues without that
 * block. Older entries that it has replaced may become visible.
 */
export function mergeSkipBlock(ptr: u32): void {
  const m = changetype<Merge>(ptr);
  const isSeeking = m.sought < bufferLength(m.runs) >> 2;
  m.isHeld = false;
  runSkipBlock(runAt(m, isSeeking ? m.sought : heapAt(m, 0)));
}

const FILL_HEAD_BYTES: u32 = 12;
let filled: u32 = 0;

/** Bytes that the last `mergeFill` wrote. */
export function mergeFilled(): u32 {
  return filled;
}

/**
 * Copies the next entries to `target`: u32 key bytes, u32 value bytes given,
 * u32 `mergeEntryTag`, key, value. Returns OUTPUT when there is no room for the
 * next, SPLIT when there would be none even in all of `room` (then it stands
 * at that one, and goes on behind it), END, NEED, CORRUPT or OUT_OF_MEMORY;
 * whatever it is, `mergeFilled` bytes are there.
 */
export function mergeFill(ptr: u32, target: u32, room: u32): i32 {
  const m = changetype<Merge>(ptr);
  filled = 0;
  while (true) {
    if (!m.isHeld) {
      const code = mergeNext(ptr);
      if (code == LSM_TOMBSTONE) {
        if (!m.fillsTombstones) continue;
      } else if (code != LSM_FOUND) return code;
    }
    const loaded = m.valueBytesMax > SUMMARY_BYTES ? mergeLoadValue(ptr) : LSM_FOUND;
    m.isHeld = loaded != LSM_FOUND;
    if (m.isHeld) return loaded;
    const keyLength = bufferLength(m.current);
    const entry = runEntry(runAt(m, heapAt(m, 0)));
    const valueLength = min<u32>(entry.valueLength, m.valueBytesMax);
    const bytes: u32 = FILL_HEAD_BYTES + keyLength + valueLength;
    if (bytes > room - filled) {
      if (bytes > room && filled == 0) return LSM_SPLIT;
      m.isHeld = true;
      return LSM_OUTPUT;
    }
    const to = target + filled;
    store<u32>(to, keyLength);
    store<u32>(to, valueLength, 4);
    store<u32>(to, mergeEntryTag(ptr), 8);
    bytesCopy(to + FILL_HEAD_BYTES, bufferData(m.current), keyLength);
    bytesCopy(to + FILL_HEAD_BYTES + keyLength, entry.value, valueLength);
    filled += bytes;
  }
}

/** Puts all runs to their first entries. */
function finishSeek(m: Merge): i32 {
  const runs = bufferLength(m.runs) >> 2;
  while (m.sought < runs) {
    const code = runNext(runAt(m, m.sought));
    if (code != LSM_FOUND && code != LSM_END) return code;
    if (code == LSM_FOUND) {
      const last = bufferLength(m.heap) >> 2;
      bufferTake(m.heap, 4);
      heapSet(m, siftUp<Merge, u32>(m, last, m.sought), m.sought);
    }
    m.sought++;
  }
  return LSM_FOUND;
}

/** Takes all runs that stand at the current key to their next entries. */
function leaveCurrent(m: Merge): i32 {
  while (m.hasCurrent) {
    if (!m.advancing) {
      if (bufferLength(m.heap) == 0) break;
      const top = runAt(m, heapAt(m, 0));
      if (
        bytesCompare(
          runKey(top),
          runKeyLength(top),
          bufferData(m.current),
          bufferLength(m.current),
        ) != 0
      ) break;
    }
    m.advancing = true;
    const code = runNext(runAt(m, heapAt(m, 0)));
    if (code != LSM_FOUND && code != LSM_END) return code;
    m.advancing = false;
    // A run that has ended gives its place to the last one.
    const count = (bufferLength(m.heap) >> 2) - <u32>(code == LSM_END);
    const run = heapAt(m, code == LSM_END ? count : 0);
    bufferSetLength(m.heap, count << 2);
    heapSet(m, siftDown<Merge, u32>(m, 0, count, run), run);
  }
  m.hasCurrent = false;
  return LSM_FOUND;
}

export function mergeKey(ptr: u32): u32 {
  return bufferData(changetype<Merge>(ptr).current);
}

export function mergeKeyLength(ptr: u32): u32 {
  return bufferLength(changetype<Merge>(ptr).current);
}

/** Makes more than SUMMARY_BYTES of the value available: FOUND, NEED or CORRUPT. */
export function mergeLoadValue(ptr: u32): i32 {
  const m = changetype<Merge>(ptr);
  return runLoadValue(runAt(m, heapAt(m, 0)));
}

/** Releases the value, which has been copied, if it is large. */
export function mergeReleaseValue(ptr: u32): void {
  const m = changetype<Merge>(ptr);
  runDeferValue(runAt(m, heapAt(m, 0)));
}

/** Address of the value; valid until `mergeNext` or `mergeReleaseValue`. */
export function mergeValue(ptr: u32): u32 {
  const m = changetype<Merge>(ptr);
  return runEntry(runAt(m, heapAt(m, 0))).value;
}

/** Bytes at `mergeValue`, at most as many as are wanted. */
export function mergeValueLength(ptr: u32): u32 {
  const m = changetype<Merge>(ptr);
  return min<u32>(runEntry(runAt(m, heapAt(m, 0))).valueLength, m.valueBytesMax);
}

/** Twice the length of the whole value, plus 1 for a tombstone. */
export function mergeEntryTag(ptr: u32): u32 {
  const m = changetype<Merge>(ptr);
  const entry = runEntry(runAt(m, heapAt(m, 0)));
  return entry.valueLength << 1 | entry.deleted;
}

// @ts-ignore: decorator
@inline
function runAt(m: Merge, index: u32): u32 {
  return load<u32>(bufferData(m.runs) + (index << 2));
}

// @ts-ignore: decorator
@inline
function heapAt(m: Merge, index: u32): u32 {
  return load<u32>(bufferData(m.heap) + (index << 2));
}

// @ts-ignore: decorator
@inline
function heapSet(m: Merge, index: u32, run: u32): void {
  store<u32>(bufferData(m.heap) + (index << 2), run);
}

/** Whether run `a` comes before run `b`. */
function isBefore(m: Merge, a: u32, b: u32): bool {
  const left = runAt(m, a);
  const right = runAt(m, b);
  const order = bytesCompare(
    runKey(left),
    runKeyLength(left),
    runKey(right),
    runKeyLength(right),
  );
  return order < 0 || order == 0 && a < b;
}
