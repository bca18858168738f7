/** The invariants of a database's second tier, for keyspace/check.ts. O(keys). */
import { decode } from "../compression/decode";
import { encode } from "../compression/encode";
import { nowMs } from "../keyspace/clock";
import { keysFind } from "../keyspace/database_keys";
import { entryExpires, entryKey, entryKeyLength, entryMarks } from "../keyspace/entry";
import { expiresAt, expiresCount, expiresWhenAt } from "../keyspace/expires";
import { entryIsSet } from "../types/set/tag";
import { blockCapacity } from "./blocks";
import { GROUP_SHIFT, groupCounter, hashSlotOf, slotsEnd, tableOf, TierKeys, tierOf } from "./keys";
import { currentDictionary, labelBytes } from "./packing";
import { MARK_BLOCK, payloadBytes, recordDue, recordHash, recordIsTimed, recordLabel, recordPlainBytes, storedOf } from "./record";
import { NEVER, Segment, segmentFind, segmentLoad, slotIsLive, slotLength, slotRead } from "./segment";
import { MARK_RECORD, RECORD_BYTES_MAX, tierOn } from "./state";
import { segmentAt, segmentOf, Table } from "./table";

const record: u32 = <u32>memory.data(INVARIANTS ? RECORD_BYTES_MAX : 8, 8);
const again: u32 = <u32>memory.data(INVARIANTS ? RECORD_BYTES_MAX : 8, 8);

/** The counts that the walk has found in the database. */
let volatileCount: u32 = 0;
let timedCount: u32 = 0;
let timedSetCount: u32 = 0;
let scheduledCount: u32 = 0;
/** The bytes that it has found in the table. */
let recordBytes: u64 = 0;
let plainBytes: u64 = 0;

/** The record of a slot: a lookup finds it there and nowhere else, and it will expire in time. */
function recordCheck(keys: u32, table: Table, segment: Segment, index: u32): i32 {
  slotRead(index, record);
  if ((entryMarks(record) & MARK_RECORD) == 0) return 80;
  const hash = recordHash(record);
  if (hashSlotOf(hash) != table.hashSlot || segmentOf(table, hash) != segment) return 81;
  if (segmentFind(segment, entryKey(record), entryKeyLength(record), hash, again) != <i32>index) return 82;
  if (keysFind(keys, entryKey(record), entryKeyLength(record), hash) != 0) return 83;
  const hasBlock = (entryMarks(record) & MARK_BLOCK) != 0;
  const storedBytes = recordLabel(record) == 0 ? payloadBytes(record) : labelBytes(recordLabel(record));
  if (hasBlock && blockCapacity(load<u32>(storedOf(record))) < storedBytes) return 84;
  if (slotLength(index) != storedOf(record) - record + (hasBlock ? 4 : storedBytes)) return 97;
  const dueMs = recordDue(record);
  if (dueMs != NEVER && !segment.isScheduled) return 85;
  // An expired key is postponed if there is no memory to promote it.
  if (dueMs != NEVER && dueMs >= nowMs && expiresWhenAt(tierOf(keys).index, segment.place) > dueMs) return 86;
  volatileCount += <u32>entryExpires(record);
  timedCount += <u32>recordIsTimed(record);
  timedSetCount += <u32>(recordIsTimed(record) && entryIsSet(record));
  plainBytes += <u64>recordPlainBytes(record);
  return 0;
}

function segmentCheck(keys: u32, table: Table, segment: Segment): i32 {
  const index = tierOf(keys).index;
  if (<u32>segment.hashSlot != table.hashSlot) return 87;
  if (segment.isScheduled) {
    if (segment.place >= expiresCount(index) || expiresAt(index, segment.place) != changetype<u32>(segment)) return 88;
    scheduledCount++;
  }
  let count: u32 = 0;
  let bytes: u32 = 0;
  segmentLoad(segment);
  for (let i: u32 = 0; i < <u32>segment.slots; i++) {
    if (!slotIsLive(i)) continue;
    const code = recordCheck(keys, table, segment, i);
    if (code != 0) return code;
    count++;
    bytes += slotLength(i);
  }
  recordBytes += <u64>bytes;
  return count == <u32>segment.count && bytes + (count << 2) == segment.bytes ? 0 : 89;
}

function tableCheck(keys: u32, table: Table): i32 {
  let count: u32 = 0;
  recordBytes = plainBytes = 0;
  for (let i: u32 = 0; i < table.segments; i++) {
    const code = segmentCheck(keys, table, segmentAt(table, i));
    if (code != 0) return code;
    count += <u32>segmentAt(table, i).count;
  }
  return count == table.count && recordBytes == table.bytes && plainBytes == table.valueBytes ? 0 : 90;
}

function indexCheck(tier: TierKeys): i32 {
  if (scheduledCount != expiresCount(tier.index)) return 91;
  for (let i: u32 = 1; i < scheduledCount; i++) {
    if (expiresWhenAt(tier.index, i - 1 >> 2) > expiresWhenAt(tier.index, i)) return 92;
  }
  return 0;
}

/** For tests of the codec: `encode` with the current dictionary, which must exist. */
export function tierEncode(ptr: u32, length: u32, target: u32, room: u32): u32 {
  return encode(currentDictionary(), ptr, length, target, room);
}

/** The same of `decode`. */
export function tierDecode(ptr: u32, length: u32, target: u32, targetBytes: u32): bool {
  return decode(currentDictionary(), ptr, length, target, targetBytes);
}

/** The second tier behind a table of keys: 0, or the number of the failed check. */
export function tierCheck(keys: u32): i32 {
  const tier = tierOf(keys);
  if (!INVARIANTS || changetype<u32>(tier) == 0) return 0;
  if (!tierOn) return 93;
  volatileCount = timedCount = timedSetCount = scheduledCount = 0;
  let count: u32 = 0;
  let groupCount: u32 = 0;
  for (let slot: u32 = 0; slot < slotsEnd(); slot++) {
    const table = tableOf(tier, slot);
    const code = tableCheck(keys, table);
    if (code != 0) return code;
    count += table.count;
    groupCount += table.count;
    if (slot + 1 != slotsEnd() && slot + 1 >> GROUP_SHIFT == slot >> GROUP_SHIFT) continue;
    if (groupCount != load<u32>(groupCounter(tier, slot))) return 94;
    groupCount = 0;
  }
  if (count != tier.count || volatileCount != tier.volatileCount) return 95;
  return timedCount == tier.timedCount && timedSetCount == tier.timedSetCount ? indexCheck(tier) : 96;
}
