/**
 * Effects of some slots only: of all that is written, what concerns the keys that move
 * to another node of a cluster.
 *
 * The keys of an effect are of one slot (src/framework/effects_by_slot.ts), so its first
 * one is looked at. Where that stands, the host says for each command, in a table of a
 * byte an id: its place among the arguments, or one of these.
 */
import { keySlot } from "../base/crc16";
import { feedAdd, feedReserve } from "../keyspace/effects_feed";
import {
  effectAudience,
  effectDb,
  effectsCount,
  effectsData,
  effectsLength,
  effectStart,
  FOR_REPLICAS,
} from "../keyspace/effects_log";
import { nameIdOf } from "./names";

/** The command has no keys, and changes none. */
export const PLACE_NONE: u32 = 0;
/** The command may change any key. */
export const PLACE_ANY: u32 = 255;

/** Results of `effectsOfSlots`. */
export const SLOTS_ADDED: i32 = 1;
const SLOTS_NO_MEMORY: i32 = 0;
/** An effect may concern any key: what has been added is of no use. */
export const SLOTS_ANY: i32 = -1;

const IDS_MAX: u32 = 1024;
const places: u32 = <u32>memory.data(1024);

/** Address of the table of places. */
export function effectPlaces(): u32 {
  return places;
}

/** Where the argument's text begins that follows the line at `at`, and its length in `found`. */
let found: u32 = 0;

function argumentAt(at: u32): u32 {
  let length: u32 = 0;
  // Behind its `$`.
  for (at++; load<u8>(at) != 0x0d; at++) length = length * 10 + load<u8>(at) - 0x30;
  found = length;
  return at + 2;
}

/** The slot of the effect at `at`; PLACE_NONE and PLACE_ANY as negative numbers less one. */
function slotOf(at: u32): i32 {
  while (load<u8>(at) != 0x0a) at++;
  let text = argumentAt(at + 1);
  const id = nameIdOf(text, found);
  const place = id < 0 || <u32>id >= IDS_MAX
    ? PLACE_ANY
    : <u32>load<u8>(places + id);
  if (place == PLACE_NONE || place == PLACE_ANY) return -1 - <i32>place;
  for (let index: u32 = 0; index < place; index++) {
    text = argumentAt(text + found + 2);
  }
  return <i32>keySlot(text, found);
}

/**
 * Adds to a feed those of the effects recorded so far that a log would have, and whose
 * keys are of slots which are not 0 in a table of a byte a slot.
 */
export function effectsOfSlots(feed: u32, slots: u32): i32 {
  const count = effectsCount();
  const data = effectsData();
  if (!feedReserve(feed, effectsLength(), count)) return SLOTS_NO_MEMORY;
  for (let i: u32 = 0; i < count; i++) {
    if ((effectAudience(i) & FOR_REPLICAS) != 0) continue;
    const start = effectStart(i);
    const slot = slotOf(data + start);
    if (slot == -1 - <i32>PLACE_ANY) return SLOTS_ANY;
    if (slot < 0 || load<u8>(slots + slot) == 0) continue;
    feedAdd(feed, effectDb(i), data + start, effectStart(i + 1) - start);
  }
  return SLOTS_ADDED;
}
