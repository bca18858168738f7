/**
 * The keys of a database by slot: what a node of a cluster has in the place of a
 * database's dict. Each slot has a dict of its own, so that its keys are counted,
 * listed and removed without a look at any other (docs/internals/decisions/0038).
 *
 *   keys by slot, 32 bytes; keys are counted where a dict counts its elements
 *   +0  u32 words    +4 u32 groups    both 0 while the database is empty
 *   +8  u32 slot at which resizing, or draining, goes on
 *   +12 u32 slots in a row that had nothing to resize; draining: bucket
 *   +16 u32 keys
 *
 *   words, 64 KiB: a u32 a slot, from which a look-up knows where the buckets are
 *     bits 6-31 address of the buckets   bits 0-4 log2 of their number
 *     bit 5     being resized: the dict has to be asked
 *
 *   groups, 1 KiB: for every 128 slots
 *     +0 u32 their dicts, 32 bytes each, or 0   +4 u32 their keys
 *
 * A look-up reads a word, which the processor has at hand, and then what it would
 * read of a single dict. What the last key of a group leaves behind is given back
 * when resizing comes by.
 *
 * Invariants: a word says what the dict says; each count is the sum of those below
 * it.
 */
import { keySlot, SLOT_COUNT } from "../base/crc16";
import { alloc, free } from "../base/memory";
import {
  bits,
  bucketOf,
  DICT_BYTES,
  dictAdd,
  dictCount,
  dictFreeTables,
  dictIsSparse,
  dictMove,
  dictRemoveFound,
  dictResizing,
  dictShrinkIfSparse,
  table,
} from "../structures/dict/dict";
import { dictDrainOn, dictScan, emittedCount, emittedReset } from "../structures/dict/dict_scan";
import { dictRandom } from "../structures/dict/dict_random";
import { entryKey, entryKeyLength } from "./entry";
import { slotOfHash } from "./key_hash";
import { random32 } from "./random";
import { slotState } from "./slot_states";
import { undoOpen } from "./undo";

const KEYS_BYTES: u32 = 32;
const WORDS_BYTES: u32 = SLOT_COUNT << 2;
const WORD_RESIZING: u32 = 32;
const WORD_BITS: u32 = 31;
const WORD_ADDRESS: u32 = ~63;

const GROUP_SHIFT: u32 = 7;
const GROUP_SLOTS: u32 = 1 << GROUP_SHIFT;
const GROUPS_BYTES: u32 = SLOT_COUNT >> GROUP_SHIFT << 3;
const GROUP_BYTES: u32 = GROUP_SLOTS * DICT_BYTES;

/** Slots looked at in one step of resizing. */
const SLOTS_A_STEP: u32 = 2048;

/** The words of databases without keys, which nobody writes. */
let noWords: u32 = 0;

/** To be called before the first `slotKeysPrepare`; false when out of memory. */
export function slotKeysInit(): bool {
  noWords = alloc(WORDS_BYTES);
  if (noWords == 0) return false;
  memory.fill(noWords, 0, WORDS_BYTES);
  return true;
}

/** Makes a block of zeroes an empty table. */
export function slotKeysPrepare(keys: u32): void {
  store<u32>(keys, noWords);
}

/** Where the group of a slot is described; at an address that reads as 0 where there are no groups. */
// @ts-ignore: decorator
@inline
function groupOf(keys: u32, slot: u32): u32 {
  return load<u32>(keys, 4) + (slot >> GROUP_SHIFT << 3);
}

/** The dict of a slot in a group that has dicts. */
// @ts-ignore: decorator
@inline
function dictIn(group: u32, slot: u32): u32 {
  return load<u32>(group) + (slot & GROUP_SLOTS - 1) * DICT_BYTES;
}

/** The dict of a slot's keys; 0 if its group has none. */
// @ts-ignore: decorator
@inline
export function slotDict(keys: u32, slot: u32): u32 {
  const group = groupOf(keys, slot);
  return load<u32>(group) == 0 ? 0 : dictIn(group, slot);
}

/** Keys of a slot. */
export function slotCount(keys: u32, slot: u32): u32 {
  const dict = slotDict(keys, slot);
  return dict == 0 ? 0 : dictCount(dict);
}

/** The bucket where a key with this hash would be, or an empty one. */
// @ts-ignore: decorator
@inline
export function slotBucket(keys: u32, hash: u64): u32 {
  const slot = slotOfHash(hash);
  const word = load<u32>(load<u32>(keys) + (slot << 2));
  if ((word & WORD_RESIZING) != 0) return bucketOf(slotDict(keys, slot), hash);
  const mask: u32 = (1 << (word & WORD_BITS)) - 1;
  return (word & WORD_ADDRESS) + ((<u32>hash & mask) << 6);
}

/** Bytes of all but the tables of the dicts. */
export function slotKeysOwnBytes(keys: u32): f64 {
  if (load<u32>(keys, 4) == 0) return <f64>KEYS_BYTES;
  let bytes = KEYS_BYTES + WORDS_BYTES + GROUPS_BYTES;
  for (let slot: u32 = 0; slot < SLOT_COUNT; slot += GROUP_SLOTS) {
    if (load<u32>(groupOf(keys, slot)) != 0) bytes += GROUP_BYTES;
  }
  return <f64>bytes;
}

/** Whether there is no memory for any slot. */
export function slotKeysAreBare(keys: u32): bool {
  return load<u32>(keys, 4) == 0;
}

/** Whether resizing has found nothing to do in any slot, and no dict has begun to resize since. */
export function slotKeysAreSettled(keys: u32): bool {
  return load<u32>(keys, 12) >= SLOT_COUNT;
}

/** The sum of a figure over the dicts that have a table. The words tell which, two at a time. */
export function slotKeysSum(keys: u32, figure: (dict: u32) => f64): f64 {
  if (slotKeysAreBare(keys)) return 0;
  const words = load<u32>(keys);
  let total: f64 = 0;
  for (let slot: u32 = 0; slot < SLOT_COUNT; slot += 2) {
    const pair = load<u64>(words + (slot << 2));
    if (pair == 0) continue;
    if (<u32>pair != 0) total += figure(slotDict(keys, slot));
    if (pair >> 32 != 0) total += figure(slotDict(keys, slot + 1));
  }
  return total;
}

/** Has the word of a slot say what its dict says. */
export function follow(keys: u32, slot: u32, dict: u32): void {
  const at = load<u32>(keys) + (slot << 2);
  const word = dictResizing(dict) ? WORD_RESIZING : table(dict) | bits(dict);
  const before = load<u32>(at);
  if (word == before) return;
  if (INVARIANTS) if ((table(dict) & ~WORD_ADDRESS) != 0) unreachable();
  store<u32>(at, word);
  if (word == WORD_RESIZING) store<u32>(keys, 0, 12);
}

/** Makes the dicts of the group of a slot; false when out of memory. */
function groupMake(keys: u32, slot: u32): bool {
  if (load<u32>(keys, 4) == 0) {
    const words = alloc(WORDS_BYTES);
    const groups = alloc(GROUPS_BYTES);
    if (words == 0 || groups == 0) {
      free(words);
      free(groups);
      return false;
    }
    memory.fill(words, 0, WORDS_BYTES);
    memory.fill(groups, 0, GROUPS_BYTES);
    store<u32>(keys, words);
    store<u32>(keys, groups, 4);
  }
  const dicts = alloc(GROUP_BYTES);
  if (dicts == 0) return false;
  // All zeroes is an empty dict of entries.
  memory.fill(dicts, 0, GROUP_BYTES);
  store<u32>(groupOf(keys, slot), dicts);
  return true;
}

// @ts-ignore: decorator
@inline
function count(keys: u32, group: u32, change: i32): void {
  store<u32>(keys, dictCount(keys) + change, 16);
  store<u32>(group, load<u32>(group, 4) + change, 4);
}

/** Adds an entry whose key is not there; false when out of memory, no key changed. */
export function slotKeysAdd(keys: u32, entry: u32, hash: u64): bool {
  const slot = slotOfHash(hash);
  if (load<u32>(groupOf(keys, slot)) == 0 && !groupMake(keys, slot)) return false;
  const group = groupOf(keys, slot);
  const dict = dictIn(group, slot);
  const isAdded = dictAdd(dict, entry, hash);
  // Also a dict that could not take the entry may have gone on with resizing.
  follow(keys, slot, dict);
  if (isAdded) count(keys, group, 1);
  return isAdded;
}

/** Takes the entry with this hash out that was found last (dict.ts). */
export function slotKeysRemoveFound(keys: u32, hash: u64): void {
  const slot = slotOfHash(hash);
  const group = groupOf(keys, slot);
  const dict = dictIn(group, slot);
  dictRemoveFound(dict);
  count(keys, group, -1);
  // Resizing then looks at all slots, so only where it will find something to give back.
  if (dictIsSparse(dict) || load<u32>(group, 4) == 0) store<u32>(keys, 0, 12);
}

// ------------------------------------------------------------- walking, drawing

/** The first slot from `slot` on that has keys; SLOT_COUNT if none has. */
export function slotWithKeys(keys: u32, slot: u32): u32 {
  while (slot < SLOT_COUNT) {
    if (load<u32>(groupOf(keys, slot), 4) == 0) {
      slot = (slot | GROUP_SLOTS - 1) + 1;
    } else if (dictCount(slotDict(keys, slot)) == 0) slot++;
    else break;
  }
  return slot;
}

/**
 * `dictScan` of a slot's dict. The cursor has the slot in its lower 14 bits, and
 * the place in the dict above them, as in Redis. Returns the next cursor in the
 * slot, 0 at its end.
 */
export function slotScan(keys: u32, cursor: u64): u64 {
  const slot = <u32>cursor & SLOT_COUNT - 1;
  if (slotCount(keys, slot) == 0) return 0;
  const place = dictScan(slotDict(keys, slot), <u32>(cursor >> 14));
  return place == 0 ? 0 : <u64>place << 14 | <u64>slot;
}

/** `slotScan` that goes on with the next slot; 0 at the end of all. */
export function slotKeysScan(keys: u32, cursor: u64): u64 {
  const next = slotScan(keys, cursor);
  if (next != 0) return next;
  const slot = slotWithKeys(keys, (<u32>cursor & SLOT_COUNT - 1) + 1);
  return slot == SLOT_COUNT ? 0 : <u64>slot;
}

/** A random entry, each as likely as any other (`dictRandom`); 0 if there is none. */
export function slotKeysRandom(keys: u32): u32 {
  return dictCount(keys) == 0 ? 0 : dictRandom(slotKeysRandomDict(keys));
}

/** The dict of a slot, chosen in proportion to its keys. There must be a key. */
export function slotKeysRandomDict(keys: u32): u32 {
  const total = dictCount(keys);
  let place = <u32>(<u64>random32() * <u64>total >> 32);
  let group = load<u32>(keys, 4);
  for (; place >= load<u32>(group, 4); group += 8) place -= load<u32>(group, 4);
  let dict = load<u32>(group);
  for (; place >= dictCount(dict); dict += DICT_BYTES) place -= dictCount(dict);
  return dict;
}

/** Draws among all slots, before those that are wanted are counted. */
const DRAWS_MAX: u32 = 8;

/**
 * `slotKeysRandom` among the slots whose state is below that (slot_states.ts): O(slots)
 * where they have few of the keys.
 */
export function slotKeysRandomBelow(keys: u32, state: u32): u32 {
  if (dictCount(keys) == 0) return 0;
  for (let draws: u32 = 0; draws < DRAWS_MAX; draws++) {
    const entry = slotKeysRandom(keys);
    const slot = keySlot(entryKey(entry), entryKeyLength(entry));
    if (slotState(slot) < state) return entry;
  }
  let total: u32 = 0;
  for (let slot = nextBelow(keys, 0, state); slot != SLOT_COUNT;) {
    total += slotCount(keys, slot);
    slot = nextBelow(keys, slot + 1, state);
  }
  if (total == 0) return 0;
  let place = <u32>(<u64>random32() * <u64>total >> 32);
  let slot = nextBelow(keys, 0, state);
  while (place >= slotCount(keys, slot)) {
    place -= slotCount(keys, slot);
    slot = nextBelow(keys, slot + 1, state);
  }
  return dictRandom(slotDict(keys, slot));
}

/** `slotWithKeys` whose state is below that. */
function nextBelow(keys: u32, slot: u32, state: u32): u32 {
  slot = slotWithKeys(keys, slot);
  while (slot != SLOT_COUNT && slotState(slot) >= state) {
    slot = slotWithKeys(keys, slot + 1);
  }
  return slot;
}

// ---------------------------------------------------------- resizing and freeing

/** Gives back what the slots of a group without keys still have. */
function groupFree(keys: u32, slot: u32): void {
  const group = groupOf(keys, slot);
  const dicts = load<u32>(group);
  for (let i: u32 = 0; i < GROUP_SLOTS; i++) {
    const dict = dicts + i * DICT_BYTES;
    dictFreeTables(dict);
    memory.fill(dict, 0, DICT_BYTES);
    follow(keys, slot + i, dict);
  }
  free(dicts);
  store<u32>(group, 0);
}

/**
 * Goes on with resizing dicts, and begins it where one has become sparse: up to
 * `steps` buckets, and as long as it takes to look at SLOTS_A_STEP slots. False
 * when there is nothing to do in any slot.
 */
export function slotKeysResize(keys: u32, steps: u32): bool {
  if (load<u32>(keys, 4) == 0) return false;
  let slot = load<u32>(keys, 8);
  let idle = load<u32>(keys, 12);
  const end = idle + SLOTS_A_STEP;
  while (idle < SLOT_COUNT && idle < end && steps > 0) {
    const dict = slotDict(keys, slot);
    if (load<u32>(groupOf(keys, slot), 4) == 0 && (slot & GROUP_SLOTS - 1) == 0) {
      // Rolling back must find what it gives an entry back to.
      if (dict != 0 && !undoOpen) groupFree(keys, slot);
      slot = slot + GROUP_SLOTS & SLOT_COUNT - 1;
      idle += GROUP_SLOTS;
      continue;
    }
    if (dictResizing(dict) || dictShrinkIfSparse(dict)) {
      steps--;
      idle = 0;
      dictMove(dict, 1);
      follow(keys, slot, dict);
      continue;
    }
    slot = slot + 1 & SLOT_COUNT - 1;
    idle++;
  }
  store<u32>(keys, slot, 8);
  store<u32>(keys, idle, 12);
  if (idle < SLOT_COUNT) return true;
  if (dictCount(keys) == 0 && !undoOpen) allFree(keys);
  return false;
}

/** Gives back all that a database without keys still has. */
function allFree(keys: u32): void {
  for (let slot: u32 = 0; slot < SLOT_COUNT; slot += GROUP_SLOTS) {
    if (slotDict(keys, slot) != 0) groupFree(keys, slot);
  }
  free(load<u32>(keys));
  free(load<u32>(keys, 4));
  store<u32>(keys, noWords);
  store<u32>(keys, 0, 4);
}

/**
 * `dictDrain` of keys that nobody can reach any more; `position` is 0 at first, and
 * what the last call returned from then on.
 */
export function slotKeysDrain(keys: u32, position: u32, limit: u32): i32 {
  emittedReset();
  if (position == 0) store<u64>(keys, 0, 8);
  let slot = slotWithKeys(keys, load<u32>(keys, 8));
  while (slot != SLOT_COUNT && emittedCount < limit) {
    const before = emittedCount;
    const dict = slotDict(keys, slot);
    const from = load<u32>(keys, 8) == slot ? load<u32>(keys, 12) : 0;
    const next = dictDrainOn(dict, from, limit);
    count(keys, groupOf(keys, slot), before - emittedCount);
    store<u32>(keys, slot, 8);
    store<u32>(keys, max<i32>(next, 0), 12);
    if (next >= 0) return 1;
    slot = slotWithKeys(keys, slot + 1);
  }
  return slot == SLOT_COUNT ? -1 : 1;
}

/** Frees what holds the keys, which must have been drained. */
export function slotKeysFree(keys: u32): void {
  if (load<u32>(keys, 4) != 0) allFree(keys);
  free(keys);
}
