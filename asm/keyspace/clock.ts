/**
 * Time and the access clock, both given by the host once a loop turn: WASM has
 * no clock of its own, and a command sees one time from start to end.
 *
 * The 24 access bits of an entry hold, as in Redis (evict.c), either the last
 * access in seconds modulo 2^24, or the last change under an LRM policy, or under
 * an LFU policy 16 bits of minutes and an 8-bit logarithmic counter.
 */
import { entryLru, entrySetLru } from "./entry";
import { random32 } from "./random";

export let nowMs: i64 = 0;
/** Expiries before this time are past: none while data are loaded. */
export let expiryMs: i64 = 0;
let isExpiryHeld: bool = false;
let showsExpired: bool = false;
let lruClock: u32 = 0;
let lfuMinutes: u32 = 0;
let lfu: bool = false;
/** Only changes count as accesses. */
let lrm: bool = false;
let lfuLogFactor: f64 = 10;
let lfuDecayMinutes: u32 = 1;
/** CLIENT NO-TOUCH and commands that only look. */
export let noTouch: bool = false;

const LRU_MASK: u32 = 0xffffff;
const LFU_INITIAL: u32 = 5;

/** Unix time in milliseconds. */
export function setClock(unixMs: f64): void {
  nowMs = <i64>unixMs;
  if (!isExpiryHeld && !showsExpired) expiryMs = nowMs;
  const seconds = nowMs / 1000;
  lruClock = <u32>seconds & LRU_MASK;
  lfuMinutes = <u32>(seconds / 60) & 0xffff;
}

/**
 * While a log is replayed nothing expires: what did expire is removed by the
 * log itself, and what came before that must find it.
 */
export function holdExpiry(value: bool): void {
  isExpiryHeld = value;
  expiryMs = value || showsExpired ? i64.MIN_VALUE : nowMs;
}

/** DEBUG SET-ALLOW-ACCESS-EXPIRED: keys and fields outlast their time. */
export function showExpired(value: bool): void {
  showsExpired = value;
  holdExpiry(isExpiryHeld);
}

/** Whether a log is being replayed. */
export function isReplaying(): bool {
  return isExpiryHeld;
}

/** Meanings of the access bits, as `maxmemory-policy` wants it. */
export const ACCESS_LRU: u32 = 0;
export const ACCESS_LFU: u32 = 1;
export const ACCESS_LRM: u32 = 2;

export function setAccessPolicy(
  kind: u32,
  logFactor: u32,
  decayMinutes: u32,
): void {
  lfu = kind == ACCESS_LFU;
  lrm = kind == ACCESS_LRM;
  lfuLogFactor = <f64>logFactor;
  lfuDecayMinutes = decayMinutes;
}

export function setNoTouch(value: bool): void {
  noTouch = value;
}

/** The access bits of a new entry. */
// @ts-ignore: decorator
@inline
export function accessNew(): u32 {
  return lfu ? lfuMinutes << 8 | LFU_INITIAL : lruClock;
}

// @ts-ignore: decorator
@inline
export function usesLfu(): bool {
  return lfu;
}

/** The LFU counter after the decay for the minutes since it last changed. */
export function lfuDecayed(bits: u32): u32 {
  const counter = bits & 0xff;
  if (lfuDecayMinutes == 0) return counter;
  const elapsed = (lfuMinutes - (bits >> 8)) & 0xffff;
  const periods = elapsed / lfuDecayMinutes;
  return periods > counter ? 0 : counter - periods;
}

function lfuIncremented(counter: u32): u32 {
  if (counter == 255) return 255;
  const above = counter > LFU_INITIAL ? <f64>(counter - LFU_INITIAL) : 0;
  const chance = 1.0 / (above * lfuLogFactor + 1);
  return <f64>random32() / 4294967296.0 < chance ? counter + 1 : counter;
}

/** Marks an access. */
// @ts-ignore: decorator
@inline
export function touch(entry: u32): void {
  if (noTouch) return;
  if (lfu) {
    entrySetLru(
      entry,
      lfuMinutes << 8 | lfuIncremented(lfuDecayed(entryLru(entry))),
    );
  } else if (!lrm) entrySetLru(entry, lruClock);
}

/** Marks a change, where that is what counts. */
// @ts-ignore: decorator
@inline
export function touchChanged(entry: u32): void {
  if (lrm) entrySetLru(entry, lruClock);
}

/**
 * Sets how long ago an entry was accessed, or how often, where the policy wants
 * to know that; -1: not known.
 */
export function setAccess(entry: u32, idle: i64, counter: i32): void {
  if (lfu && counter >= 0) {
    entrySetLru(entry, lfuMinutes << 8 | <u32>counter);
  } else if (!lfu && idle >= 0) {
    // Longer ago than the clock knows counts as the longest it does.
    const seconds = idle > <i64>(LRU_MASK >> 1) ? LRU_MASK >> 1 : <u32>idle;
    entrySetLru(entry, lruClock - seconds & LRU_MASK);
  }
}

/** Seconds since the last access (LRU) or change (LRM). */
export function idleSeconds(entry: u32): u32 {
  return idleOf(entryLru(entry));
}

/** `idleSeconds` of access bits. Those of LFU know it in whole minutes. */
export function idleOf(bits: u32): u32 {
  return lfu ? ((lfuMinutes - (bits >> 8)) & 0xffff) * 60 : (lruClock - bits) & LRU_MASK;
}

/**
 * The order of access bits for LRU eviction, in which higher goes first. While another
 * database has the bits count for LFU, the counter decides within a minute.
 */
export function stalenessOf(bits: u32): u32 {
  return lfu ? idleOf(bits) << 8 | 255 - (bits & 0xff) : idleOf(bits);
}

/** Current LFU counter, 0 to 255. */
export function frequency(entry: u32): u32 {
  return lfuDecayed(entryLru(entry));
}
