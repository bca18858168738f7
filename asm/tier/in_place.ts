/**
 * Short strings, and compressed values that are read, which commands use where they are. While
 * the first tier is full, most promoted keys would go straight back (balance.ts), and this saves both moves.
 */
import { isAdmitted } from "./admission";
import { isFirstFull, RECORD_BYTES_MAX } from "./state";
import { touch } from "../keyspace/clock";
import { databaseDict } from "../keyspace/database";
import { keysFind } from "../keyspace/database_keys";
import { entryIs, entryMarks } from "../keyspace/entry";
import { isExpired } from "../keyspace/expiry";
import { hashSlotOf, tableOf, tierOf } from "./keys";
import { unpack } from "./packing";
import { tierPromoteRecord } from "./promote";
import { isFlat, MARK_BLOCK, MARK_PACKED, MARK_TIMED, payloadBytes, recordLabel, storedOf } from "./record";
import { segmentFind, slotLength, slotUpdate } from "./segment";
import { segmentOf } from "./table";

const PLAIN_BYTES_MAX: u32 = 16384;

const record: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
const plain: u32 = <u32>memory.data(PLAIN_BYTES_MAX, 8);
let slot: u32 = 0;

/** Whether the record has its whole value, compressed, and no part of that expires. */
function isReadable(): bool {
  return (entryMarks(record) & (MARK_PACKED | MARK_BLOCK | MARK_TIMED)) == MARK_PACKED &&
    payloadBytes(record) <= PLAIN_BYTES_MAX;
}

/**
 * A copy of the record of a key of this type that has not expired, or 0: then an ordinary
 * lookup follows. It is a short string's, or unless `isWrite` a compressed one. Nothing else
 * may use the second tier before `peekedTouch` or `peekedStore`.
 */
export function tierPeek(db: u32, key: u32, length: u32, hash: u64, type: u32, isWrite: bool): u32 {
  const keys = databaseDict(db);
  const table = tableOf(tierOf(keys), hashSlotOf(hash));
  if (!isFirstFull || table.count == 0 || keysFind(keys, key, length, hash) != 0) return 0;
  const index = segmentFind(segmentOf(table, hash), key, length, hash, record);
  if (index < 0 || !entryIs(record, type) || isExpired(record)) return 0;
  if (recordLabel(record) == 0 ? !isFlat(record) : isWrite || !isReadable()) return 0;
  slot = <u32>index;
  if (!isAdmitted(hash)) return record;
  tierPromoteRecord(db, record);
  return 0;
}

/** Decompresses that record's payload, and returns where its `payloadBytes` are. */
export function peekedPayload(): u32 {
  unpack(recordLabel(record), storedOf(record), plain, payloadBytes(record));
  return plain;
}

/** Marks an access to that record. */
export function peekedTouch(): void {
  const before = load<u32>(record);
  touch(record);
  if (load<u32>(record) != before) slotUpdate(slot, record, 4);
}

/** Writes that record back. Its length, key and expiry must be the same. */
export function peekedStore(): void {
  slotUpdate(slot, record, slotLength(slot));
}
