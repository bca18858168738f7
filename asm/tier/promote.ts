/**
 * Keys on their way into the first tier. A lookup that misses there moves the key, so
 * commands never see the second tier. Whether the key stays is decided after the command
 * (balance.ts), from the list of arrivals kept here.
 */
import { isSecondFull, MARK_UNCHANGED, RECORD_BYTES_MAX } from "./state";
import { CAP_DATA, heapBytes, memoryCap, memoryRecap, memoryUncap } from "../base/memory";
import { attach } from "../keyspace/attach";
import { expiryMs } from "../keyspace/clock";
import { surplusNote } from "../keyspace/cold_surplus";
import { databaseDict } from "../keyspace/database";
import { entryKey, entryKeyLength, entrySetMarks } from "../keyspace/entry";
import { epochKeep } from "../keyspace/epochs";
import { expiresAt, expiresCount, expiresWhenAt } from "../keyspace/expires";
import { STILL_MS } from "../keyspace/slot_states";
import { snapshotKeep, snapshotOn } from "../keyspace/snapshot";
import { undoResume, undoSuspend } from "../keyspace/undo";
import { pagingIsOn } from "../paged/value";
import { entryIsSet } from "../types/set/tag";
import { pressureBytes } from "./budget";
import { hostFailed } from "./host";
import { hashSlotOf, tableOf, tierOf, tierRemove, tierTrim } from "./keys";
import { memoSetOwner, memosEnd } from "./packing";
import { recordBlockBytes, recordDue, recordHash, recordIsTimed } from "./record";
import { entryFreeNow, recordEntry } from "./record_value";
import { NEVER, Segment, segmentFind, segmentLoad, segmentSchedule, slotIsLive, slotRead } from "./segment";
import { segmentOf } from "./table";

/** A promoted key. The entry is followed only if its bucket still holds it. */
@unmanaged
export class Arrival {
  hash: u64;
  entry: u32;
  db: u32;
}

/**
 * Further keys of a command stay in the first tier. At the memory limit they are surplus instead
 * (keyspace/cold_surplus.ts), as are those after so many bytes.
 */
const ARRIVALS_MAX: u32 = 256;
const ARRIVED_BYTES_MAX: f64 = INVARIANTS ? 1024 : 1024 * 1024;
/** The result of a promotion for which there was no memory. */
export const PROMOTION_FAILED: u32 = 1;

const arrivals: u32 = <u32>memory.data(ARRIVALS_MAX * 16, 8);
export let arrivalCount: u32 = 0;
let arrivedBytes: f64 = 0;
const found: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
let promotions: f64 = 0;

/** Takes an arrival off the list, which must have one. */
export function arrivalTake(): Arrival {
  return changetype<Arrival>(arrivals + (--arrivalCount << 4));
}

/** Keys moved into the first tier since the start. */
export function tierPromotions(): f64 {
  return promotions;
}

/** Whether nothing can make room for the record in `found`, or it is too small to be worth that. */
function mayUseHeadroom(): bool {
  return isSecondFull || recordBlockBytes(found) == 0;
}

/** Moves the record in `found` out of a segment's slot: its entry, or PROMOTION_FAILED. */
function promoteFound(db: u32, segment: Segment, index: u32): u32 {
  const wasOpen = undoSuspend();
  // Data in the headroom would leave no place for a long reply. The command can run again after demotion.
  const cap = memoryUncap();
  if (!mayUseHeadroom()) memoryCap(CAP_DATA);
  let entry = recordEntry(found);
  if (entry != 0 && !attach(db, entry)) {
    entryFreeNow(entry);
    entry = 0;
  }
  memoryRecap(cap);
  undoResume(wasOpen);
  if (entry == 0) return PROMOTION_FAILED;
  tierRemove(tierOf(databaseDict(db)), segment, index, found);
  promotions++;
  // The snapshot may have passed its new place and not yet its old one.
  if (snapshotOn) snapshotKeep(db, entry);
  epochKeep(entry);
  return entry;
}

/** The entry of a key of the second tier, 0 if it has none, or PROMOTION_FAILED. `key` as in `segmentFind`. */
function promote(db: u32, key: u32, length: u32, hash: u64): u32 {
  const table = tableOf(tierOf(databaseDict(db)), hashSlotOf(hash));
  if (table.count == 0) return 0;
  const segment = segmentOf(table, hash);
  const index = segmentFind(segment, key, length, hash, found);
  return index < 0 ? 0 : promoteFound(db, segment, <u32>index);
}

/** The entry of a key that the first tier does not have, or 0. Throws when out of memory. */
export function tierFind(db: u32, key: u32, length: u32, hash: u64): u32 {
  const memosBefore = memosEnd;
  const before = heapBytes();
  // An empty key may have any address.
  const entry = promote(db, length == 0 ? found : key, length, hash);
  if (entry == 0) return 0;
  if (entry == PROMOTION_FAILED) hostFailed();
  const bytes = heapBytes() - before;
  if (arrivalCount == 0) arrivedBytes = 0;
  const isFull = arrivalCount == ARRIVALS_MAX;
  const isSurplus = (isFull || arrivedBytes > ARRIVED_BYTES_MAX) && pressureBytes() > 0;
  if (isSurplus || isFull) {
    tierTrim(tierOf(databaseDict(db)), hash);
    if (!isSurplus) return entry;
    surplusNote(db, entry, hash, bytes);
  } else {
    const arrival = changetype<Arrival>(arrivals + (arrivalCount++ << 4));
    arrival.hash = hash;
    arrival.entry = entry;
    arrival.db = db;
    arrivedBytes += bytes;
  }
  // Changes are marked only while paging is on (keyspace/touched.ts). A snapshot may have unpacked others.
  if (pagingIsOn) entrySetMarks(entry, MARK_UNCHANGED);
  if (memosEnd > memosBefore && !snapshotOn) memoSetOwner(entry, hash);
  return entry;
}

function promoteToStay(db: u32, key: u32, length: u32, hash: u64): u32 {
  const entry = promote(db, key, length, hash);
  if (entry > PROMOTION_FAILED) tierTrim(tierOf(databaseDict(db)), hash);
  return entry;
}

/** Promotes a key that has this hash: its entry, 0 if there is none, or PROMOTION_FAILED. */
export function tierPromoteHash(db: u32, hash: u64): u32 {
  return promoteToStay(db, 0, 0, hash);
}

/** The same for the key of a record's copy. */
export function tierPromoteRecord(db: u32, record: u32): u32 {
  return promoteToStay(db, entryKey(record), entryKeyLength(record), recordHash(record));
}

/** Whether a key of the second tier, or a part of its value, may be past its time. */
export function tierIsDue(db: u32): bool {
  const index = tierOf(databaseDict(db)).index;
  return expiresCount(index) != 0 && expiresWhenAt(index, 0) < expiryMs;
}

/** Promotes the due keys of the first segment in the expiry index. They expire in the first tier. */
export function tierPromoteDue(db: u32): void {
  const tier = tierOf(databaseDict(db));
  const segment = changetype<Segment>(expiresAt(tier.index, 0));
  let nextMs = NEVER;
  let hash: u64 = 0;
  segmentLoad(segment);
  for (let i: u32 = 0; i < <u32>segment.slots; i++) {
    if (!slotIsLive(i)) continue;
    slotRead(i, found);
    const dueMs = recordDue(found);
    if (dueMs >= expiryMs) nextMs = min<i64>(nextMs, dueMs);
    else if (promoteFound(db, segment, i) == PROMOTION_FAILED) nextMs = min<i64>(nextMs, expiryMs + STILL_MS);
    else hash = recordHash(found);
  }
  segmentSchedule(segment, tier.index, nextMs);
  if (hash != 0) tierTrim(tier, hash);
}

/**
 * A copy of the record of a set, or unless `setsOnly` of a hash, with elements that expire;
 * 0 if there is none. O(keys in segments of which something expires) if there is one.
 */
export function tierTimedAny(db: u32, setsOnly: bool): u32 {
  const tier = tierOf(databaseDict(db));
  if ((setsOnly ? tier.timedSetCount : tier.timedCount) == 0) return 0;
  for (let place: u32 = 0; place < expiresCount(tier.index); place++) {
    const segment = changetype<Segment>(expiresAt(tier.index, place));
    segmentLoad(segment);
    for (let i: u32 = 0; i < <u32>segment.slots; i++) {
      if (!slotIsLive(i)) continue;
      slotRead(i, found);
      if (recordIsTimed(found) && (!setsOnly || entryIsSet(found))) return found;
    }
  }
  return 0;
}
