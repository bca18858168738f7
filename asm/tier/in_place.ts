/**
 * Short strings that GET and SET use where they are. While the first tier is full, most
 * promoted keys would go straight back (balance.ts), and this saves both moves.
 */
import { isAdmitted } from "./admission";
import { isFirstFull, RECORD_BYTES_MAX } from "./state";
import { touch } from "../keyspace/clock";
import { databaseDict } from "../keyspace/database";
import { keysFind } from "../keyspace/database_keys";
import { entryBody } from "../keyspace/entry";
import { isExpired } from "../keyspace/expiry";
import { hashSlotOf, tableOf, tierOf } from "./keys";
import { unpack } from "./packing";
import { tierPromoteRecord } from "./promote";
import { isFlat, payloadBytes, recordLabel, storedOf } from "./record";
import { segmentFind, slotLength, slotUpdate } from "./segment";
import { segmentOf } from "./table";

const record: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
const plain: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
let slot: u32 = 0;

/**
 * A copy of the record of a short string that has not expired, or 0: then an ordinary
 * lookup follows. Nothing else may use the second tier before `peekedTouch` or `peekedStore`.
 * A compressed string can only be read here.
 */
export function tierPeek(db: u32, key: u32, length: u32, hash: u64, isWrite: bool): u32 {
  const keys = databaseDict(db);
  const table = tableOf(tierOf(keys), hashSlotOf(hash));
  if (!isFirstFull || table.count == 0 || keysFind(keys, key, length, hash) != 0) return 0;
  const index = segmentFind(segmentOf(table, hash), key, length, hash, record);
  if (index < 0 || !isFlat(record) || isExpired(record)) return 0;
  slot = <u32>index;
  const label = recordLabel(record);
  if (isWrite && label != 0) return 0;
  if (isAdmitted(hash)) {
    tierPromoteRecord(db, record);
    return 0;
  }
  if (label == 0) return record;
  const headBytes = entryBody(record) - record;
  memory.copy(plain, record, headBytes);
  unpack(label, storedOf(record), plain + headBytes, payloadBytes(record));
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
