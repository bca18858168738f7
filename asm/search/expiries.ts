/**
 * The times at which an index must read keys again: an indexed binary min-heap, with a
 * hash table from each key to its place in it. It is apart from the documents, because a
 * key that does not fit the index may come to fit when one of its fields expires.
 *
 *   record: | Name | f64 time | u32 place in the heap | the key |
 */
import { free } from "../base/memory";
import { sift } from "../base/priority_queue";
import { allocZeroed, capacityOf, grown, setWord, trimmed, wordAt } from "./arrays";
import { Name, Names } from "./names";

@unmanaged
export class Expiry extends Name {
  dueMs: f64;
  place: u32;
}

@unmanaged
export class Expiries {
  /** Owns the records. Its count is that of the heap. */
  names: Names;
  heap: u32;

  @inline at(place: u32): Expiry {
    return changetype<Expiry>(wordAt(this.heap, place));
  }

  @inline put(place: u32, expiry: Expiry): void {
    setWord(this.heap, place, changetype<u32>(expiry));
    expiry.place = place;
  }

  @inline get arity(): u32 {
    return 2;
  }

  @inline keyAt(index: u32): f64 {
    return this.at(index).dueMs;
  }

  @inline precedes(a: f64, b: f64): bool {
    return a < b;
  }

  @inline move(to: u32, source: u32): void {
    this.put(to, this.at(source));
  }

  /** Fills a vacant place with a record, which is sifted up or down from there. */
  settle(place: u32, expiry: Expiry): void {
    this.put(sift<Expiries, f64>(this, place, this.names.count, expiry.dueMs), expiry);
  }
}

const KEY_OFFSET: u32 = <u32>offsetof<Expiry>();

/** An empty queue; 0 if out of memory. */
export function expiriesNew(): u32 {
  const handle = allocZeroed(offsetof<Expiries>());
  if (handle == 0) return 0;
  const expiries = changetype<Expiries>(handle);
  expiries.names = Names.create(KEY_OFFSET);
  if (expiries.names) return handle;
  free(handle);
  return 0;
}

export function expiriesFree(handle: u32): void {
  const expiries = changetype<Expiries>(handle);
  for (let place: u32 = 0; place < expiries.names.count; place++) free(wordAt(expiries.heap, place));
  free(expiries.heap);
  expiries.names.free();
  free(handle);
}

export function expiriesCount(handle: u32): u32 {
  return changetype<Expiries>(handle).names.count;
}

export function expiriesHas(handle: u32, key: u32, length: u32): bool {
  return changetype<Expiries>(handle).names.find(key, length) != 0;
}

/** Sets the time of a key. False if the key is new and memory has run out. */
export function expiriesSet(handle: u32, key: u32, length: u32, dueMs: f64): bool {
  const expiries = changetype<Expiries>(handle);
  const count = expiries.names.count;
  const expiry = changetype<Expiry>(expiries.names.intern(key, length));
  if (!expiry) return false;
  if (expiries.names.count != count) {
    const heap = grown(expiries.heap, <u64>(count + 1) << 2);
    if (heap == 0) {
      expiries.names.remove(changetype<u32>(expiry));
      return false;
    }
    expiries.heap = heap;
    expiry.place = count;
  }
  expiry.dueMs = dueMs;
  expiries.settle(expiry.place, expiry);
  return true;
}

export function expiriesRemove(handle: u32, key: u32, length: u32): void {
  const expiries = changetype<Expiries>(handle);
  const record = expiries.names.find(key, length);
  if (record == 0) return;
  const place = changetype<Expiry>(record).place;
  expiries.names.remove(record);
  const count = expiries.names.count;
  if (place != count) expiries.settle(place, expiries.at(count));
  if (capacityOf(expiries.heap) >> 4 > count + 16) expiries.heap = trimmed(expiries.heap, count + 16 << 3);
}

/** The time at a place of the heap. The earliest is at place 0. */
export function expiriesTime(handle: u32, place: u32): f64 {
  return changetype<Expiries>(handle).at(place).dueMs;
}

/** The address of the key at a place. */
export function expiriesKey(handle: u32, place: u32): u32 {
  return wordAt(changetype<Expiries>(handle).heap, place) + KEY_OFFSET;
}

export function expiriesKeyLength(handle: u32, place: u32): u32 {
  return changetype<Expiries>(handle).at(place).length;
}
