/**
 * Choosing which key to evict, by sampling, as Redis does (evict.c): a pool of
 * the 16 best candidates seen so far is kept between calls, so that a sample of
 * five comes close to true LRU.
 *
 *   pool slot, 24 bytes: u64 score, u64 hash, u32 entry, u32 database
 *
 * A pool slot names its entry by pointer and hash; it is used only if that
 * bucket still holds that pointer, so a freed entry is never followed. A key of the
 * second tier is named by its hash alone, and promoted to be evicted.
 *
 * A database may have a policy of its own. Databases that choose in the same way compete
 * for one pool. The scores of different ways cannot be compared, so each has its own pool,
 * and each pick draws a way by lot, in proportion to the keys that it may evict.
 *
 *   policy, u8: bits 0-2 EVICT_*   3 only keys that expire   4 the database has its own
 */
import { keepLoads } from "../base/bytes";
import { blessedCount, isBlessedEntry } from "./blessed";
import { frequency, stalenessOf } from "./clock";
import {
  databaseDict,
  databaseExpires,
  databaseKeys,
  databasePolicyAt,
  databaseRandom,
  databasesCount,
  databaseVolatileKeys,
} from "./database";
import { keysLocate, keysSample } from "./database_keys";
import { entryExpires, entryKey, entryKeyLength, entryLru, entryWhen } from "./entry";
import { expiresAt } from "./expires";
import { keyHash } from "./key_hash";
import { random32 } from "./random";
import { slotKeysRandomBelow } from "./slot_keys";
import { isStill, SLOT_STILL, stillOn } from "./slot_states";
import { tierOf } from "../tier/keys";
import { PROMOTION_FAILED, tierPromoteHash, tierPromoteRecord } from "../tier/promote";
import { ANY_STATE, tierIsDrawn, tierSample } from "../tier/sample";
import { isRecord } from "../tier/record";

export const EVICT_LRU: u32 = 0;
export const EVICT_LFU: u32 = 1;
export const EVICT_TTL: u32 = 2;
export const EVICT_RANDOM: u32 = 3;
export const EVICT_NONE: u32 = 4;

const POLICY_HOW: u32 = 7;
const POLICY_VOLATILE: u32 = 8;
const POLICY_OWN: u32 = 16;

/** Keys drawn in vain: blessed ones, or of those that expire, ones whose slot has to stay as it is. */
const DRAWS_MAX: u32 = 64;

/** Draws that find nothing in one tier, after which the other is not tried again. */
const TIER_DRAWS_MAX: u32 = 8;

const SLOTS: u32 = 16;
const SLOT_BYTES: u32 = 24;
/** The pools of EVICT_LRU, EVICT_LFU and EVICT_TTL, and the slots that each has in use, u32 each. */
const POOLS: u32 = 3;
const pools: u32 = <u32>memory.data(1152, 8);
const poolCounts: u32 = <u32>memory.data(12, 4);

/** Entries that are sampled together, u32 each, and a word that keeps their loads alive. */
const BATCH_MAX: u32 = 16;
const batch: u32 = <u32>memory.data(64, 4);

/** `evictPickAny` samples for so many picks at once. */
const PICKS_PER_BATCH: u32 = 3;

let hasOwnPolicies: bool = false;
/** Picks that the last samples of `evictPickAny` still serve. */
let picksLeft: u32 = 0;
let victimDb: u32 = 0;
let nextDb: u32 = 0;
let metBlessed: bool = false;
let isPromotionFailing: bool = false;
/** Whether the pool was filled from the first tier alone. */
let sparesSecondTier: bool = false;

/** Database of the entry the last `evictPick` returned. */
export function evictDb(): u32 {
  return victimDb;
}

/** Gives a database a policy in place of the one that `evictPick` is passed. `how` is EVICT_*. */
export function evictSetPolicy(db: u32, how: u32, volatileOnly: bool): void {
  if (db >= databasesCount() || how > EVICT_NONE) unreachable();
  store<u8>(databasePolicyAt(db), policyWith(how, volatileOnly) | POLICY_OWN);
  hasOwnPolicies = true;
  evictReset();
}

/** Takes the databases' own policies away. */
export function evictUnsetPolicies(): void {
  memory.fill(databasePolicyAt(0), 0, databasesCount());
  hasOwnPolicies = false;
  evictReset();
}

function policyWith(how: u32, volatileOnly: bool): u32 {
  return volatileOnly ? how | POLICY_VOLATILE : how;
}

/** A database's own policy, or else the usual one. A key that is not lost needs no protection. */
// @ts-ignore: decorator
@inline
function policyOf(db: u32, usual: u32, loses: bool): u32 {
  const own = loses ? <u32>load<u8>(databasePolicyAt(db)) : 0;
  return own != 0 ? own : usual;
}

// @ts-ignore: decorator
@inline
function isVolatileOnly(policy: u32): bool {
  return (policy & POLICY_VOLATILE) != 0;
}

// @ts-ignore: decorator
@inline
function poolOf(how: u32): u32 {
  return pools + how * SLOTS * SLOT_BYTES;
}

// @ts-ignore: decorator
@inline
function pooledCount(how: u32): u32 {
  return load<u32>(poolCounts + (how << 2));
}

// @ts-ignore: decorator
@inline
function setPooledCount(how: u32, count: u32): void {
  store<u32>(poolCounts + (how << 2), count);
}

/** Higher is better to evict. */
function score(entry: u32, how: u32): u64 {
  if (how == EVICT_TTL) return ~(<u64>entryWhen(entry));
  if (how == EVICT_LFU) return 255 - <u64>frequency(entry);
  return <u64>stalenessOf(entryLru(entry));
}

function hashOf(entry: u32): u64 {
  return keyHash(entryKey(entry), entryKeyLength(entry));
}

/** Adds a candidate, the pool kept in ascending order of score. */
function offer(db: u32, entry: u32, how: u32): void {
  const value = score(entry, how);
  const pool = poolOf(how);
  const pooled = pooledCount(how);
  let at: u32 = 0;
  while (at < pooled && load<u64>(pool + at * SLOT_BYTES) < value) at++;
  if (at == 0 && pooled == SLOTS) return;
  const hash = hashOf(entry);
  if (isRecord(entry)) entry = 0;
  for (let i: u32 = 0; i < pooled; i++) {
    const slot = pool + i * SLOT_BYTES;
    if (load<u32>(slot, 16) == entry && load<u64>(slot, 8) == hash) return;
  }
  if (pooled < SLOTS) {
    const from = pool + at * SLOT_BYTES;
    memory.copy(from + SLOT_BYTES, from, (pooled - at) * SLOT_BYTES);
    setPooledCount(how, pooled + 1);
  } else {
    at--;
    memory.copy(pool, pool + SLOT_BYTES, at * SLOT_BYTES);
  }
  const slot = pool + at * SLOT_BYTES;
  store<u64>(slot, value);
  store<u64>(slot, hash, 8);
  store<u32>(slot, entry, 16);
  store<u32>(slot, db, 20);
}

/**
 * Offers `count` of a database's keys that are neighbors in its table. All are loaded
 * before any is scored, so that their cache misses overlap.
 */
function offerNeighbors(db: u32, count: u32, how: u32): void {
  while (count > 0) {
    const taken = keysSample(databaseDict(db), batch, min<u32>(count, BATCH_MAX));
    const end = batch + (taken << 2);
    let bits: u32 = 0;
    for (let at = batch; at < end; at += 4) bits |= entryLru(load<u32>(at));
    keepLoads(bits);
    for (let at = batch; at < end; at += 4) offer(db, load<u32>(at), how);
    count -= taken;
  }
}

// @ts-ignore: decorator
@inline
function draw(db: u32, volatileOnly: bool, spares: bool): u32 {
  if (tierIsDrawn(firstCandidates(db, volatileOnly), secondCandidates(db, volatileOnly))) {
    return tierSample(db, volatileOnly, spares ? SLOT_STILL : ANY_STATE);
  }
  if (firstCandidates(db, volatileOnly) == 0) return 0;
  if (spares) return drawFree(db, volatileOnly);
  if (!volatileOnly) return databaseRandom(db);
  const heap = databaseExpires(db);
  return expiresAt(heap, random32() % databaseVolatileKeys(db));
}

/** A candidate; 0 if none is found. `loses`: whoever is evicted is lost. */
function sample(db: u32, volatileOnly: bool, loses: bool): u32 {
  for (let draws: u32 = 0; draws < DRAWS_MAX; draws++) {
    const entry = draw(db, volatileOnly, loses && stillOn);
    if (entry == 0 && secondCandidates(db, volatileOnly) != 0 && draws < TIER_DRAWS_MAX) continue;
    if (entry == 0 || !loses || !isBlessedEntry(db, entry)) return entry;
    metBlessed = true;
  }
  return 0;
}

/** A key of a slot that has not to stay as it is; 0 if none is found. */
function drawFree(db: u32, volatileOnly: bool): u32 {
  if (!volatileOnly) return slotKeysRandomBelow(databaseDict(db), SLOT_STILL);
  const heap = databaseExpires(db);
  for (let draws: u32 = 0; draws < DRAWS_MAX; draws++) {
    const entry = expiresAt(heap, random32() % databaseVolatileKeys(db));
    if (!isStill(entry)) return entry;
  }
  return 0;
}

function firstCandidates(db: u32, volatileOnly: bool): u32 {
  return volatileOnly ? databaseVolatileKeys(db) : databaseKeys(db);
}

function secondCandidates(db: u32, volatileOnly: bool): u32 {
  if (isPromotionFailing || sparesSecondTier) return 0;
  const tier = tierOf(databaseDict(db));
  return volatileOnly ? tier.volatileCount : tier.count;
}

function candidates(db: u32, volatileOnly: bool): u32 {
  return <u32>min<u64>(<u64>firstCandidates(db, volatileOnly) + secondCandidates(db, volatileOnly), u32.MAX_VALUE);
}

/** The result of a promotion as an entry or 0. After a failure, this pick keeps to the first tier. */
function promoted(entry: u32): u32 {
  if (entry != PROMOTION_FAILED) return entry;
  isPromotionFailing = true;
  return 0;
}

/** Forgets all candidates: after a change of policy. */
export function evictReset(): void {
  memory.fill(poolCounts, 0, POOLS << 2);
}

function pickRandom(usual: u32, loses: bool): u32 {
  const count = databasesCount();
  for (let i: u32 = 0; i < count; i++) {
    const db = nextDb++ % count;
    const policy = policyOf(db, usual, loses);
    const volatileOnly = isVolatileOnly(policy);
    if ((policy & POLICY_HOW) != EVICT_RANDOM || candidates(db, volatileOnly) == 0) continue;
    let entry = sample(db, volatileOnly, loses);
    if (entry != 0 && isRecord(entry)) entry = promoted(tierPromoteRecord(db, entry));
    if (entry == 0 && isPromotionFailing) entry = sample(db, volatileOnly, loses);
    if (entry == 0) continue;
    victimDb = db;
    return entry;
  }
  return 0;
}

/**
 * The entry to evict next, 0 when there is no candidate. `how` (EVICT_*) and `volatileOnly` are
 * the policy of databases without their own, and `samples` is Redis's maxmemory-samples.
 * Slots that have to stay as they are (slot_states.ts) are spared, and blessed keys. With
 * `firstTierOnly`, so is the second tier.
 */
export function evictPick(how: u32, volatileOnly: bool, samples: u32, firstTierOnly: bool): u32 {
  if (firstTierOnly != sparesSecondTier) evictReset();
  sparesSecondTier = firstTierOnly;
  metBlessed = isPromotionFailing = false;
  const usual = policyWith(how, volatileOnly);
  if (!hasOwnPolicies) return how == EVICT_NONE ? 0 : pick(how, usual, samples, true);
  const first = drawHow(usual);
  if (first == EVICT_NONE) return 0;
  // All keys of the way that was drawn may have to stay.
  for (let i: u32 = 0; i < EVICT_NONE; i++) {
    const entry = pick((first + i) % EVICT_NONE, usual, samples, true);
    if (entry != 0) return entry;
  }
  return 0;
}

/** The EVICT_* of a database that is drawn by its number of candidates; EVICT_NONE if none has any. */
function drawHow(usual: u32): u32 {
  let drawn = EVICT_NONE;
  let total: f64 = 0;
  for (let db: u32 = 0; db < databasesCount(); db++) {
    const policy = policyOf(db, usual, true);
    const how = policy & POLICY_HOW;
    if (how == EVICT_NONE) continue;
    const count = <f64>candidates(db, isVolatileOnly(policy));
    if (count == 0) continue;
    total += count;
    if (how != drawn && <f64>random32() / 4294967296.0 * total < count) drawn = how;
  }
  return drawn;
}

/** Whether the last `evictPick` has passed over blessed keys. */
export function evictMetBlessed(): bool {
  return metBlessed;
}

/** `evictPick` of any key in any database: it is not lost. */
export function evictPickAny(how: u32, volatileOnly: bool, samples: u32): u32 {
  const usual = policyWith(how, volatileOnly);
  if (how == EVICT_RANDOM) return pickRandom(usual, false);
  if (picksLeft == 0 || pooledCount(how) == 0) {
    picksLeft = PICKS_PER_BATCH - 1;
    return pick(how, usual, samples * PICKS_PER_BATCH, false);
  }
  picksLeft--;
  const entry = takeBest(how, usual, false);
  return entry != 0 ? entry : pick(how, usual, samples, false);
}

/** Picks among the databases whose policy chooses by `how`. */
function pick(how: u32, usual: u32, samples: u32, loses: bool): u32 {
  if (how == EVICT_RANDOM) return pickRandom(usual, loses);
  while (true) {
    for (let db: u32 = 0; db < databasesCount(); db++) {
      const policy = policyOf(db, usual, loses);
      if ((policy & POLICY_HOW) != how) continue;
      const volatileOnly = isVolatileOnly(policy);
      const have = candidates(db, volatileOnly);
      const draws = min<u32>(samples, have);
      if (draws == 0) continue;
      if (!volatileOnly && (!loses || !stillOn && blessedCount(db) == 0 && secondCandidates(db, false) == 0)) {
        offerNeighbors(db, draws, how);
        continue;
      }
      for (let i: u32 = 0; i < draws; i++) {
        const entry = sample(db, volatileOnly, loses);
        if (entry != 0) offer(db, entry, how);
      }
    }
    if (pooledCount(how) == 0) return 0;
    const entry = takeBest(how, usual, loses);
    if (entry != 0) return entry;
  }
}

/** Takes the best candidate that is still one out of a pool; 0 if there is none. */
function takeBest(how: u32, usual: u32, loses: bool): u32 {
  while (pooledCount(how) > 0) {
    const last = pooledCount(how) - 1;
    setPooledCount(how, last);
    const slot = poolOf(how) + last * SLOT_BYTES;
    const db = load<u32>(slot, 20);
    const policy = policyOf(db, usual, loses);
    if ((policy & POLICY_HOW) != how) continue;
    let entry = load<u32>(slot, 16);
    if (entry == 0) entry = promoted(tierPromoteHash(db, load<u64>(slot, 8)));
    if (entry == 0 || !keysLocate(databaseDict(db), entry, load<u64>(slot, 8))) continue;
    if (isVolatileOnly(policy) && !entryExpires(entry)) continue;
    if (loses && (isStill(entry) || isBlessedEntry(db, entry))) continue;
    victimDb = db;
    return entry;
  }
  return 0;
}
