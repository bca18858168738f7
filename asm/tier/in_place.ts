/**
 * Short strings that GET and SET use where they are. While the first tier is full, most
 * promoted keys would go straight back (balance.ts), and this saves both moves.
 */
import { ADMISSION_ODDS, isFirstFull, RECORD_BYTES_MAX } from "./state";
import { touch } from "../keyspace/clock";
import { databaseDict } from "../keyspace/database";
import { keysFind } from "../keyspace/database_keys";
import { isExpired } from "../keyspace/expiry";
import { random32 } from "../keyspace/random";
import { hashSlotOf, tableOf, tierOf } from "./keys";
import { tierPromoteRecord } from "./promote";
import { isFlat } from "./record";
import { segmentFind, slotLength, slotUpdate } from "./segment";
import { segmentOf } from "./table";

const record: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
let slot: u32 = 0;

/**
 * A copy of the record of a short string that has not expired, or 0: then an ordinary
 * lookup follows. Nothing else may use the second tier before `peekedTouch` or `peekedStore`.
 */
export function tierPeek(db: u32, key: u32, length: u32, hash: u64): u32 {
  const keys = databaseDict(db);
  const table = tableOf(tierOf(keys), hashSlotOf(hash));
  if (!isFirstFull || table.count == 0 || keysFind(keys, key, length, hash) != 0) return 0;
  const index = segmentFind(segmentOf(table, hash), key, length, hash, record);
  if (index < 0 || !isFlat(record) || isExpired(record)) return 0;
  slot = <u32>index;
  if (random32() % ADMISSION_ODDS != 0) return record;
  tierPromoteRecord(db, record);
  return 0;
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
