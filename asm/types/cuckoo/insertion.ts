/**
 * Adding an item. If its buckets are full in all sub-filters, it displaces a fingerprint of
 * the newest, which moves to its other bucket, and so on. The victims are taken in turn, not
 * at random, so every replica ends up with the same slots.
 */
import { put64, undoOpen, undoReserve, undoResume, undoSuspend } from "../../keyspace/undo";
import { flatBytesMax, flatLoad, flatPut } from "../../paged/flat";
import { bucketAt, EMPTY, findInBucket, findSlot, fingerprintOf, otherPosition } from "./buckets";
import { CUCKOO_DONE, CUCKOO_FULL, CUCKOO_NO_MEMORY, CUCKOO_TOO_LARGE } from "./constants";
import { append, APPEND_RECORDS } from "./filter";
import { Filter, fits, sizeWith, subFiltersMax } from "./layout";

/** The undo records of an insertion into an empty slot: the slot and the count. */
const INSERT_RECORDS: u32 = 2;

/** The state of a chain of displacements in the newest sub-filter. */
@unmanaged
export class Chain {
  /** The fingerprint that has no slot, and the position at which it looks for one. */
  fingerprint: u32;
  position: u32;
  /** The number of displacements so far. */
  length: u32;
}

const CHAIN: u32 = <u32>memory.data(offsetof<Chain>(), 4);

/** Exchanges the chain's fingerprint with the victim of its current step. */
function exchange(filter: Filter, chain: Chain): void {
  const bucket = bucketAt(filter, filter.subFilterCount - 1, chain.position);
  const slot = bucket + <u64>(chain.length % filter.bucketSize);
  const victim = <u32>flatLoad<u8>(filter.pages, slot);
  flatPut<u8>(filter.pages, slot, <u8>chain.fingerprint);
  chain.fingerprint = victim;
}

/** Displaces fingerprints until one has an empty slot, and returns that; 0 at the limit of iterations. */
function extend(filter: Filter, chain: Chain): u64 {
  let slot: u64 = 0;
  for (; slot == 0 && chain.length < filter.iterationsMax; chain.length++) {
    exchange(filter, chain);
    chain.position = otherPosition(chain.position, chain.fingerprint);
    slot = findInBucket(filter, bucketAt(filter, filter.subFilterCount - 1, chain.position), EMPTY);
  }
  return slot;
}

/** Reverses all displacements. */
function unwind(filter: Filter, chain: Chain): void {
  while (chain.length != 0) {
    chain.length--;
    chain.position = otherPosition(chain.position, chain.fingerprint);
    exchange(filter, chain);
  }
}

function insertAt(filter: Filter, slot: u64, fingerprint: u32): i32 {
  flatPut<u8>(filter.pages, slot, <u8>fingerprint);
  put64(changetype<u32>(filter) + <u32>offsetof<Filter>("itemCount"), filter.itemCount + 1);
  return CUCKOO_DONE;
}

/** Inserts a fingerprint whose buckets are full. Returns CUCKOO_*. */
function insertByDisplacing(filter: Filter, position: u32, fingerprint: u32): i32 {
  const chain = changetype<Chain>(CHAIN);
  chain.fingerprint = fingerprint;
  chain.position = position;
  chain.length = 0;
  if (filter.pages != 0) {
    // A page may throw, so every step is logged.
    const slot = extend(filter, chain);
    if (slot != 0) return insertAt(filter, slot, chain.fingerprint);
    unwind(filter, chain);
    return CUCKOO_FULL;
  }
  // The chain is tried without undo records, so that one which fails leaves none.
  const wasOpen = undoSuspend();
  const slot = extend(filter, chain);
  const length = chain.length;
  if (slot == 0 || wasOpen) unwind(filter, chain);
  undoResume(wasOpen);
  if (slot == 0) return CUCKOO_FULL;
  if (undoOpen) {
    if (!undoReserve(length + INSERT_RECORDS)) return CUCKOO_NO_MEMORY;
    if (extend(filter, chain) != slot) unreachable();
  }
  return insertAt(filter, slot, chain.fingerprint);
}

/**
 * Adds an item, even if it is present. A full filter grows, to at most `sizeMax` bytes.
 * Returns CUCKOO_*; after a negative result nothing has changed.
 */
export function filterAdd(filter: Filter, hash: u64, sizeMax: f64): i32 {
  if (!undoReserve(APPEND_RECORDS + INSERT_RECORDS)) return CUCKOO_NO_MEMORY;
  const fingerprint = fingerprintOf(hash);
  const position = <u32>hash;
  const slot = findSlot(filter, position, fingerprint, EMPTY);
  if (slot != 0) return insertAt(filter, slot, fingerprint);
  const result = insertByDisplacing(filter, position, fingerprint);
  const sub = filter.subFilterCount;
  if (result != CUCKOO_FULL || sub == subFiltersMax(filter)) return result;
  if (!fits(filter, sub, flatBytesMax()) || sizeWith(filter, sub + 1) > sizeMax) return CUCKOO_TOO_LARGE;
  if (!append(filter)) return CUCKOO_NO_MEMORY;
  return insertAt(filter, bucketAt(filter, sub, position), fingerprint);
}
