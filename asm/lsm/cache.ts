/**
 * The block cache: blocks that are ready to be read, by table and offset. It
 * keeps what is pinned, and of the rest as much as its limit allows.
 *
 * Data blocks are in one CLOCK ring, filters and indexes in another. Data blocks
 * are evicted first, until they are down to an eighth of the limit. A third ring,
 * of fingerprints, has what those two leave.
 *
 *   block   a `Cached` of BLOCK_HEADER_BYTES, then the bytes
 *   state   pins << 5 | heat << 2 | rounds of the hand that it still survives
 *   slot    u32 outside the cache: 0, or the address of a block, plus 1 if it
 *           was used since the hand passed. It finds the block without the hash
 *           table (pointer swizzling), and eviction clears it.
 *
 * Numbers of tables are never used again, so nothing is ever out of date.
 * Invariant: a ring's `used` is the sum of its blocks' sizes as the allocator counts.
 */
import { alloc, free, usableSize } from "../base/memory";
import { HEAT_FINGERPRINTS, HEAT_PARTITION, LSM_CORRUPT, LSM_OUT_OF_MEMORY } from "./status";
import { COMPRESS_BYTES_MAX, storedBytes, storedRead } from "./stored";

@unmanaged
class Cached {
  /** The next block in its hash chain. The first field, so a block's address is a link. */
  next: u32;
  table: u32;
  offset: u32;
  bytes: u32;
  state: u32;
  /** The slot that points to it, or 0. */
  slot: u32;
  ringNext: u32;
  ringPrevious: u32;
}

@unmanaged
class Ring {
  used: u64;
  count: u32;
  /** The block that the clock's hand points to; 0 when there is none. */
  hand: u32;
}

export const BLOCK_HEADER_BYTES: u32 = 32;
const FIRST_CHAINS: u32 = 256;
const ROUNDS_MASK: u32 = 3;
const HEAT_SHIFT: u32 = 2;
const PIN: u32 = 32;
const SLOT_USED: u32 = 1;
/** Data blocks may keep the limit shifted right by this. */
const DATA_SHARE_SHIFT: u64 = 3;

const dataRing = changetype<Ring>(memory.data(16, 8));
const metaRing = changetype<Ring>(memory.data(16, 8));
const fingerprintRing = changetype<Ring>(memory.data(16, 8));

let chains: u32 = 0;
let chainCount: u32 = 0;
let limit: u64 = 8 << 20;
let dataLimit: u64 = u64.MAX_VALUE;

let hits: u64 = 0;
let misses: u64 = 0;
let evicted: u64 = 0;

/** Why the last `cacheAdmit` returned 0. */
let failure: i32 = 0;

/** Sets the cache up; false when out of memory. */
export function cacheInit(): bool {
  chains = alloc(FIRST_CHAINS << 2);
  if (chains == 0) return false;
  memory.fill(chains, 0, FIRST_CHAINS << 2);
  chainCount = FIRST_CHAINS;
  return true;
}

/** Sets the bytes that blocks may hold together, and drops what is above. */
export function cacheSetLimit(bytes: f64): void {
  limit = <u64>bytes;
  shrink();
}

/** Sets the most that data blocks may hold of the limit. */
export function cacheSetDataLimit(bytes: f64): void {
  dataLimit = <u64>bytes;
  shrink();
}

function usedBytes(): u64 {
  return dataRing.used + metaRing.used + fingerprintRing.used;
}

/** The bytes that blocks of a heat, from HEAT_PARTITION up, can take without evicting their like. */
export function cacheRoom(heat: u32): f64 {
  const taken = heat == HEAT_FINGERPRINTS
    ? usedBytes()
    : metaRing.used + min<u64>(dataRing.used, limit >> DATA_SHARE_SHIFT);
  return <f64>(limit - min<u64>(taken, limit));
}

export function cacheUsed(): f64 {
  return <f64>usedBytes();
}

export function cacheCount(): u32 {
  return dataRing.count + metaRing.count + fingerprintRing.count;
}

export function cacheHits(): f64 {
  return <f64>hits;
}

export function cacheMisses(): f64 {
  return <f64>misses;
}

export function cacheEvicted(): f64 {
  return <f64>evicted;
}

export function cacheFailure(): i32 {
  return failure;
}

// @ts-ignore: decorator
@inline
function chainOf(table: u32, offset: u32): u32 {
  let hash = (<u64>table << 32 | offset) * 0x9e3779b97f4a7c15;
  return chains + (<u32>(hash >> 40) & chainCount - 1) * 4;
}

// @ts-ignore: decorator
@inline
export function blockData(block: u32): u32 {
  return block + BLOCK_HEADER_BYTES;
}

// @ts-ignore: decorator
@inline
export function blockBytesOf(block: u32): u32 {
  return changetype<Cached>(block).bytes;
}

// @ts-ignore: decorator
@inline
function heatOf(c: Cached): u32 {
  return c.state >> HEAT_SHIFT & 7;
}

/** The rounds of the hand that a block survives after a use. */
// @ts-ignore: decorator
@inline
function roundsOf(heat: u32): u32 {
  return heat == HEAT_PARTITION || heat == HEAT_FINGERPRINTS ? 1 : heat;
}

// @ts-ignore: decorator
@inline
function ringOf(c: Cached): Ring {
  if (heatOf(c) == HEAT_FINGERPRINTS) return fingerprintRing;
  return heatOf(c) >= HEAT_PARTITION ? metaRing : dataRing;
}

/** A block, unpinned, or 0 when it is not there. This does not count as a use. */
export function cachePeek(table: u32, offset: u32): u32 {
  let block = load<u32>(chainOf(table, offset));
  while (block != 0) {
    const c = changetype<Cached>(block);
    if (c.offset == offset && c.table == table) break;
    block = c.next;
  }
  return block;
}

/** A block, unpinned, or 0 when it is not there. */
export function cacheFind(table: u32, offset: u32): u32 {
  const block = cachePeek(table, offset);
  if (block == 0) {
    misses++;
    return 0;
  }
  hits++;
  const c = changetype<Cached>(block);
  c.state = c.state & ~ROUNDS_MASK | roundsOf(heatOf(c));
  return block;
}

/** The block that a slot points to, unpinned, or 0. */
// @ts-ignore: decorator
@inline
export function cacheFindInSlot(slot: u32): u32 {
  const value = load<u32>(slot);
  if (value == 0) return 0;
  hits++;
  store<u32>(slot, value | SLOT_USED);
  return value & ~SLOT_USED;
}

/** `cacheFindInSlot` that does not count as a use. */
// @ts-ignore: decorator
@inline
export function cachePeekSlot(slot: u32): u32 {
  return load<u32>(slot) & ~SLOT_USED;
}

/** Points an empty slot to a block. Call `cacheForgetSlot` before freeing the slot. */
export function cacheFillSlot(slot: u32, block: u32): void {
  if (INVARIANTS) if (load<u32>(slot) != 0) unreachable();
  const c = changetype<Cached>(block);
  if (c.slot != 0) store<u32>(c.slot, 0);
  c.slot = slot;
  store<u32>(slot, block);
}

/** Clears a slot, and removes its block unless that is pinned. */
export function cacheForgetSlot(slot: u32): void {
  const block = load<u32>(slot) & ~SLOT_USED;
  if (block == 0) return;
  store<u32>(slot, 0);
  changetype<Cached>(block).slot = 0;
  cacheForget(block);
}

/** Removes a block unless it is pinned; 0 is none. */
export function cacheForget(block: u32): void {
  if (block != 0 && changetype<Cached>(block).state < PIN) drop(block);
}

// @ts-ignore: decorator
@inline
export function cachePin(block: u32): void {
  changetype<Cached>(block).state += PIN;
}

/** Lets a block go that was pinned; 0 is none. */
export function cacheUnpin(block: u32): void {
  if (block == 0) return;
  const c = changetype<Cached>(block);
  if (INVARIANTS) if (c.state < PIN) unreachable();
  c.state -= PIN;
  // A few huge values in a large cache would leave no memory for reading another.
  if (c.bytes > COMPRESS_BYTES_MAX && heatOf(c) < HEAT_PARTITION) cacheForget(block);
  if (usedBytes() > limit || dataRing.used > dataLimit) shrink();
}

/**
 * Checks a block as it was stored, puts it into the cache and returns it,
 * pinned; 0 when it is not sound or out of memory, as `cacheFailure` says.
 */
export function cacheAdmit(
  table: u32,
  offset: u32,
  ptr: u32,
  stored: u32,
  heat: u32,
): u32 {
  let block = cachePeek(table, offset);
  if (block != 0) {
    cachePin(block);
    return block;
  }
  const bytes = storedBytes(table, offset, ptr, stored);
  failure = LSM_CORRUPT;
  if (bytes == 0xffffffff) return 0;
  failure = LSM_OUT_OF_MEMORY;
  growChains();
  block = alloc(BLOCK_HEADER_BYTES + bytes);
  if (block == 0) return 0;
  if (!storedRead(ptr, stored, blockData(block), bytes)) {
    free(block);
    failure = LSM_CORRUPT;
    return 0;
  }
  const chain = chainOf(table, offset);
  const c = changetype<Cached>(block);
  c.next = load<u32>(chain);
  store<u32>(chain, block);
  c.table = table;
  c.offset = offset;
  c.bytes = bytes;
  c.state = PIN | heat << HEAT_SHIFT | roundsOf(heat);
  c.slot = 0;
  ringInsert(block);
  shrink();
  return block;
}

/** Behind the hand, so that the hand comes to it last. */
function ringInsert(block: u32): void {
  const c = changetype<Cached>(block);
  const ring = ringOf(c);
  ring.count++;
  ring.used += usableSize(block);
  if (ring.hand == 0) {
    ring.hand = block;
    c.ringNext = block;
    c.ringPrevious = block;
    return;
  }
  const after = changetype<Cached>(ring.hand);
  c.ringNext = ring.hand;
  c.ringPrevious = after.ringPrevious;
  changetype<Cached>(after.ringPrevious).ringNext = block;
  after.ringPrevious = block;
}

function drop(block: u32): void {
  const c = changetype<Cached>(block);
  const ring = ringOf(c);
  if (c.ringNext == block) {
    ring.hand = 0;
  } else {
    changetype<Cached>(c.ringPrevious).ringNext = c.ringNext;
    changetype<Cached>(c.ringNext).ringPrevious = c.ringPrevious;
    if (ring.hand == block) ring.hand = c.ringNext;
  }
  let link = chainOf(c.table, c.offset);
  while (load<u32>(link) != block) link = load<u32>(link);
  store<u32>(link, c.next);
  if (c.slot != 0) store<u32>(c.slot, 0);
  ring.used -= usableSize(block);
  ring.count--;
  free(block);
}

function shrink(): void {
  shrinkRing(metaRing, limit - min<u64>(dataRing.used, limit >> DATA_SHARE_SHIFT));
  shrinkRing(dataRing, min<u64>(dataLimit, limit - min<u64>(metaRing.used, limit)));
  shrinkRing(fingerprintRing, limit - min<u64>(dataRing.used + metaRing.used, limit));
}

function shrinkRing(ring: Ring, bytesMax: u64): void {
  // Five rounds find every block that is not pinned.
  let steps = <u64>ring.count * 5;
  for (let pinnedInARow: u32 = 0; ring.used > bytesMax && steps-- != 0 && pinnedInARow < ring.count;) {
    const block = ring.hand;
    const c = changetype<Cached>(block);
    ring.hand = c.ringNext;
    pinnedInARow = c.state >= PIN ? pinnedInARow + 1 : 0;
    if (pinnedInARow != 0) continue;
    if (c.slot != 0 && load<u32>(c.slot) != block) {
      store<u32>(c.slot, block);
    } else if (c.state & ROUNDS_MASK) {
      c.state--;
    } else {
      drop(block);
      evicted++;
    }
  }
}

/** Doubles the chains when there is a block for every two; stays if there is no memory. */
function growChains(): void {
  if (cacheCount() < chainCount >> 1) return;
  const more = alloc(chainCount << 3);
  if (more == 0) return;
  memory.fill(more, 0, chainCount << 3);
  const old = chains;
  const oldCount = chainCount;
  chains = more;
  chainCount <<= 1;
  for (let i: u32 = 0; i < oldCount; i++) {
    let block = load<u32>(old + (i << 2));
    while (block != 0) {
      const c = changetype<Cached>(block);
      const next = c.next;
      const chain = chainOf(c.table, c.offset);
      c.next = load<u32>(chain);
      store<u32>(chain, block);
      block = next;
    }
  }
  free(old);
}
