/** Random keys of the second tier, as copies of their records that are valid until the next draw. */
import { RECORD_BYTES_MAX } from "./state";
import { databaseDict, databaseKeys, databaseRandom } from "../keyspace/database";
import { entryExpires } from "../keyspace/entry";
import { expiresAt, expiresCount } from "../keyspace/expires";
import { hasSlots } from "../keyspace/key_hash";
import { random32 } from "../keyspace/random";
import { slotKeysRandomBelow } from "../keyspace/slot_keys";
import { hiddenOn, SLOT_HIDDEN, slotState } from "../keyspace/slot_states";
import { GROUP_SHIFT, groupCounter, slotsEnd, tableOf, TierKeys, tierOf, tierSlotWithKeys } from "./keys";
import { recordIsTimed } from "./record";
import { NEVER, Segment, segmentLoad, segmentSchedule, slotIsLive, slotRead } from "./segment";
import { segmentOf, Table } from "./table";

/** Segments that are tried for a key that expires, and those that may leave the expiry index meanwhile. */
const DRAWS_MAX: u32 = 256;
const CLEANED_MAX: u32 = 4096;
/** For `tierSample`: a state above that of any slot. */
export const ANY_STATE: u32 = 255;

const drawn: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);

function below(bound: u32): u32 {
  return <u32>(<u64>random32() * <u64>bound >> 32);
}

/** Whether a draw among `first` keys of the first tier and `second` of the second falls on the second. */
export function tierIsDrawn(first: u32, second: u32): bool {
  return second != 0 && <f64>random32() / 4294967296.0 * (<f64>first + <f64>second) >= <f64>first;
}

/** A slot, chosen in proportion to its keys. */
function drawSlot(tier: TierKeys): u32 {
  if (!hasSlots) return 0;
  let place = below(tier.count);
  let slot: u32 = 0;
  for (; place >= load<u32>(groupCounter(tier, slot)); slot += 1 << GROUP_SHIFT) {
    place -= load<u32>(groupCounter(tier, slot));
  }
  for (; place >= tableOf(tier, slot).count; slot++) place -= tableOf(tier, slot).count;
  return slot;
}

/** The table of a random slot, or of the next one with keys whose state is below `state`; at 0 if there is none. */
function drawTable(tier: TierKeys, state: u32): Table {
  const first = drawSlot(tier);
  let slot = first;
  while (hasSlots && slotState(slot) >= state) {
    slot = tierSlotWithKeys(tier, slot + 1);
    if (slot >= slotsEnd()) slot = tierSlotWithKeys(tier, 0);
    if (slot == first) return changetype<Table>(0);
  }
  return tableOf(tier, slot);
}

/** The first suitable record of a segment from a random one on; 0 if there is none. */
function drawFrom(segment: Segment, volatileOnly: bool): u32 {
  if (segment.count == 0) return 0;
  segmentLoad(segment);
  const slots = <u32>segment.slots;
  let index = below(slots);
  for (let left = slots; left != 0; left--) {
    if (++index == slots) index = 0;
    if (!slotIsLive(index)) continue;
    slotRead(index, drawn);
    if (!volatileOnly || entryExpires(drawn)) return drawn;
  }
  return 0;
}

/** Whether fields of any record in a segment expire. */
function hasTimed(segment: Segment): bool {
  for (let i: u32 = 0; segment.count != 0 && i < <u32>segment.slots; i++) {
    if (!slotIsLive(i)) continue;
    slotRead(i, drawn);
    if (recordIsTimed(drawn)) return true;
  }
  return false;
}

/** A key that expires. Segments that have lost all such keys leave the expiry index on the way. */
function drawVolatile(tier: TierKeys, state: u32): u32 {
  for (let draws: u32 = 0, cleaned: u32 = 0; draws < DRAWS_MAX && cleaned < CLEANED_MAX;) {
    const segment = changetype<Segment>(expiresAt(tier.index, below(expiresCount(tier.index))));
    if (hasSlots && slotState(segment.hashSlot) >= state) draws++;
    else if (drawFrom(segment, true) != 0) return drawn;
    else if (tier.timedCount != 0 && hasTimed(segment)) draws++;
    else {
      segmentSchedule(segment, tier.index, NEVER);
      cleaned++;
    }
  }
  return 0;
}

/** A key of a slot whose state (keyspace/slot_states.ts) is below `state`; 0 if none is found. */
export function tierSample(db: u32, volatileOnly: bool, state: u32): u32 {
  const tier = tierOf(databaseDict(db));
  if ((volatileOnly ? tier.volatileCount : tier.count) == 0) return 0;
  if (volatileOnly) return drawVolatile(tier, state);
  const table = drawTable(tier, state);
  if (table.count == 0) return 0;
  let hash = random32();
  while (drawFrom(segmentOf(table, <u64>hash), false) == 0) hash++;
  return drawn;
}

/** A random entry or record of both tiers, without hidden slots; 0 if there is none. */
export function databaseRandomShown(db: u32): u32 {
  const state = hiddenOn ? SLOT_HIDDEN : ANY_STATE;
  const isSecond = tierIsDrawn(databaseKeys(db), tierOf(databaseDict(db)).count);
  let entry = isSecond ? tierSample(db, false, state) : 0;
  if (entry == 0) entry = hiddenOn ? slotKeysRandomBelow(databaseDict(db), state) : databaseRandom(db);
  return entry != 0 ? entry : tierSample(db, false, state);
}
