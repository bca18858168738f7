/**
 * The filter of the key observers: subscriptions, each to some prefixes and types in
 * one database.
 *
 * The prefixes of all subscriptions are in one array, sorted by database and bytes,
 * and each links to the nearest earlier one that it begins with. A binary search finds
 * the last prefix that is not above a key; those that match the key are on its chain.
 * A lookup takes O(log n) comparisons, plus the length of the chain. Before
 * it, a Bloom filter with one hash function rejects most keys that match nothing.
 *
 * A change of a whole database needs no memory in the change log: it sets `Subscription.reset`.
 *
 * Owner: the host, from `subscriptionNew` to `subscriptionFree`.
 */
import {
  bufferData,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferSetLength,
  bufferTake,
} from "../base/buffer";
import { bytesCompare } from "../base/bytes";
import { alloc, free } from "../base/memory";

export const RESET_NONE: u32 = 0;
/** The database was emptied, and the log names every key that it has had since. */
export const RESET_EMPTIED: u32 = 1;
/** Any key of the database may have changed. */
export const RESET_RESCAN: u32 = 2;

/** Bytes of a bitmap with a bit for each type number. */
const TYPES_BYTES: u32 = 32;
/** Bits of the Bloom filter, a power of two. */
const FILTER_BITS: u32 = 4096;

/** A subscription. The bitmap of its types follows it in the same block. */
@unmanaged
export class Subscription {
  /** Position of its last record in the log (change_log.ts); -1 before the first. */
  lastPosition: i64;
  id: u32;
  db: u32;
  /** The RESET_* that the host has not taken yet. */
  reset: u32;
  /** Whether `reset` has been set since the observers released their records. */
  wasReset: bool;
  /** Whether it leaves out the changes that `touchedElements` notes. */
  skipsElements: bool;

  @inline
  get types(): u32 {
    return changetype<u32>(this) + offsetof<Subscription>();
  }

  @inline
  observes(type: u32): bool {
    return hasBit(this.types, type);
  }

  requestReset(kind: u32): void {
    this.reset = kind;
    this.wasReset = wasAnyReset = true;
  }
}

/** A prefix. Its bytes follow it in the same block. */
@unmanaged
export class Prefix {
  subscription: Subscription;
  /** The nearest earlier prefix of the database that this one begins with. */
  parent: Prefix | null;
  length: u32;

  @inline
  get bytes(): u32 {
    return changetype<u32>(this) + offsetof<Prefix>();
  }

  /** Whether a key of a database begins with this prefix. */
  matches(db: u32, key: u32, length: u32): bool {
    return this.subscription.db == db && this.length <= length &&
      bytesCompare(this.bytes, this.length, key, this.length) == 0;
  }

  /** Whether this prefix is sorted after a key of a database. */
  isAbove(db: u32, key: u32, length: u32): bool {
    const own = this.subscription.db;
    if (own != db) return own > db;
    return bytesCompare(this.bytes, this.length, key, length) > 0;
  }
}

/** The sorted array: a buffer of addresses. */
let prefixes: u32 = 0;
/** The union of the types of all subscriptions. */
const allTypes: u32 = <u32>memory.data(TYPES_BYTES);
/** The Bloom filter of the first `shortestLength` bytes of each prefix. */
const filter: u32 = <u32>memory.data(FILTER_BITS >> 3);
/** Length of the shortest prefix. If it is 0, the Bloom filter is not used. */
let shortestLength: u32 = 0;
/** Whether any subscription has `wasReset` set. */
export let wasAnyReset: bool = false;

export function subscriptionsInit(): bool {
  prefixes = bufferNew();
  return prefixes != 0;
}

// @ts-ignore: decorator
@inline
function hasBit(bitmap: u32, bit: u32): bool {
  return (<u32>load<u8>(bitmap + (bit >> 3)) >> (bit & 7) & 1) != 0;
}

function setBit(bitmap: u32, bit: u32): void {
  const at = bitmap + (bit >> 3);
  store<u8>(at, <u32>load<u8>(at) | 1 << (bit & 7));
}

/** The bit in the Bloom filter: a hash of three of the first `shortestLength` bytes. */
// @ts-ignore: decorator
@inline
function filterBit(key: u32): u32 {
  const first = <u32>load<u8>(key);
  const middle = <u32>load<u8>(key + (shortestLength >> 1));
  const last = <u32>load<u8>(key + shortestLength - 1);
  return (first * 31 + middle) * 31 + last & FILTER_BITS - 1;
}

// @ts-ignore: decorator
@inline
function prefixesCount(): u32 {
  return bufferLength(prefixes) >> 2;
}

// @ts-ignore: decorator
@inline
function prefixAt(index: u32): Prefix {
  return load<Prefix>(bufferData(prefixes) + (index << 2));
}

/** False if no subscription matches a key that has one of two types. O(1). */
// @ts-ignore: decorator
@inline
export function mayBeObserved(
  key: u32,
  length: u32,
  type: u32,
  otherType: u32,
): bool {
  if (!hasBit(allTypes, type) && !hasBit(allTypes, otherType)) return false;
  if (shortestLength == 0) return true;
  return length >= shortestLength && hasBit(filter, filterBit(key));
}

/** How many prefixes are not above a key. */
function upperBound(db: u32, key: u32, length: u32): u32 {
  let low: u32 = 0;
  let high = prefixesCount();
  while (low < high) {
    const middle = low + high >> 1;
    if (prefixAt(middle).isAbove(db, key, length)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The last of the first `count` prefixes that matches a key which none of them is above. */
function lastMatch(count: u32, db: u32, key: u32, length: u32): Prefix | null {
  let prefix: Prefix | null = count == 0 ? null : prefixAt(count - 1);
  while (prefix && !prefix.matches(db, key, length)) prefix = prefix.parent;
  return prefix;
}

/** The longest prefix that matches a key. The others are its parents. */
export function firstPrefixOf(db: u32, key: u32, length: u32): Prefix | null {
  return lastMatch(upperBound(db, key, length), db, key, length);
}

/** Whether one of a subscription's prefixes matches a key. */
export function hasPrefixOf(subscription: Subscription, key: u32, length: u32): bool {
  let prefix = firstPrefixOf(subscription.db, key, length);
  while (prefix) {
    if (prefix.subscription == subscription) return true;
    prefix = prefix.parent;
  }
  return false;
}

/**
 * A subscription to nothing; 0 when out of memory. Types and prefixes are added to it,
 * and `subscriptionsLink` follows before any key changes. It begins with a reset, because it
 * needs another scan if earlier changes are rolled back.
 */
export function subscriptionNew(id: u32, db: u32): u32 {
  const bytes = <u32>offsetof<Subscription>() + TYPES_BYTES;
  const address = alloc(bytes);
  if (address == 0) return 0;
  memory.fill(address, 0, bytes);
  const subscription = changetype<Subscription>(address);
  subscription.lastPosition = -1;
  subscription.id = id;
  subscription.db = db;
  subscription.requestReset(RESET_RESCAN);
  return address;
}

export function subscriptionSkipElements(address: u32): void {
  changetype<Subscription>(address).skipsElements = true;
}

export function subscriptionAddType(address: u32, type: u32): void {
  if (INVARIANTS) if (type >= TYPES_BYTES << 3) unreachable();
  setBit(changetype<Subscription>(address).types, type);
}

/** Adds a prefix; false when out of memory. */
export function subscriptionAddPrefix(address: u32, bytes: u32, length: u32): bool {
  if (!bufferReserve(prefixes, 4)) return false;
  const block = alloc(<u32>offsetof<Prefix>() + length);
  if (block == 0) return false;
  const prefix = changetype<Prefix>(block);
  prefix.subscription = changetype<Subscription>(address);
  prefix.length = length;
  memory.copy(prefix.bytes, bytes, length);
  const index = upperBound(prefix.subscription.db, bytes, length);
  const at = bufferData(prefixes) + (index << 2);
  memory.copy(at + 4, at, bufferTake(prefixes, 4) - at);
  store<u32>(at, block);
  return true;
}

function fillFilter(): void {
  shortestLength = u32.MAX_VALUE;
  for (let i: u32 = 0; i < prefixesCount(); i++) {
    shortestLength = min<u32>(shortestLength, prefixAt(i).length);
  }
  memory.fill(filter, 0, FILTER_BITS >> 3);
  if (shortestLength == 0) return;
  for (let i: u32 = 0; i < prefixesCount(); i++) {
    setBit(filter, filterBit(prefixAt(i).bytes));
  }
}

/** Computes the Bloom filter, the links between prefixes and the union of the types. O(n). */
export function subscriptionsLink(): void {
  fillFilter();
  memory.fill(allTypes, 0, TYPES_BYTES);
  for (let i: u32 = 0; i < prefixesCount(); i++) {
    const prefix = prefixAt(i);
    const subscription = prefix.subscription;
    prefix.parent = lastMatch(i, subscription.db, prefix.bytes, prefix.length);
    for (let at: u32 = 0; at < TYPES_BYTES; at += 8) {
      const types = load<u64>(subscription.types + at);
      store<u64>(allTypes + at, load<u64>(allTypes + at) | types);
    }
  }
}

/** Removes a subscription with its prefixes. It needs no memory. */
export function subscriptionFree(address: u32): void {
  let kept: u32 = 0;
  for (let i: u32 = 0; i < prefixesCount(); i++) {
    const prefix = prefixAt(i);
    if (changetype<u32>(prefix.subscription) == address) {
      free(changetype<u32>(prefix));
    } else store<Prefix>(bufferData(prefixes) + (kept++ << 2), prefix);
  }
  bufferSetLength(prefixes, kept << 2);
  free(address);
  subscriptionsLink();
}

/** Notes a change of a whole database; `kind` is RESET_EMPTIED or RESET_RESCAN. */
export function subscriptionsReset(db: u32, kind: u32): void {
  for (let i: u32 = 0; i < prefixesCount(); i++) {
    const subscription = prefixAt(i).subscription;
    if (subscription.db == db) subscription.requestReset(kind);
  }
}

/** Whether `subscriptionTakeReset` may have something for any subscription. */
export function subscriptionsHaveResets(): bool {
  return wasAnyReset;
}

/** Returns the subscription's RESET_*, and clears it. */
export function subscriptionTakeReset(address: u32): u32 {
  const subscription = changetype<Subscription>(address);
  const kind = subscription.reset;
  subscription.reset = RESET_NONE;
  return kind;
}

/** After a rollback, the subscriptions that were reset need a scan. */
export function subscriptionsRepeatResets(): void {
  for (let i: u32 = 0; wasAnyReset && i < prefixesCount(); i++) {
    const subscription = prefixAt(i).subscription;
    if (subscription.wasReset) subscription.reset = RESET_RESCAN;
  }
}

/** Forgets the resets, which have been taken and cannot be rolled back any more. */
export function subscriptionsSettleResets(): void {
  for (let i: u32 = 0; wasAnyReset && i < prefixesCount(); i++) {
    const subscription = prefixAt(i).subscription;
    if (INVARIANTS) if (subscription.reset != RESET_NONE) unreachable();
    subscription.wasReset = false;
  }
  wasAnyReset = false;
}
