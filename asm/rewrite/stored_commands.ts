/** Keys of the LSM store as the commands that make them again. */
import { entryOfStored } from "../keyspace/cold_decode";
import { storedIsDocument } from "../keyspace/cold_value";
import { VALUE_EXPIRES, VALUE_HEAD_BYTES } from "../keyspace/stored_layout";
import { entryFree } from "../keyspace/entry_value";
import { problemReset } from "../rdb/problem";
import { commandsText, commandsWrite } from "./record";

/**
 * Adds the commands for a key of a database whose value the store has so, between
 * `storedRecordsBegin` and `storedRecordsLength` (rdb/stored_record.ts). False if the
 * value is not sound, or out of memory.
 */
export function storedCommands(
  db: u32,
  key: u32,
  keyLength: u32,
  value: u32,
  valueLength: u32,
): bool {
  problemReset();
  if (storedIsDocument(value)) {
    const expires = (load<u8>(value, 1) & VALUE_EXPIRES) != 0;
    const head = VALUE_HEAD_BYTES + (expires ? 8 : 0);
    const whenMs = expires ? load<i64>(value, VALUE_HEAD_BYTES) : 0;
    const text = value + head;
    commandsText(db, key, keyLength, text, valueLength - head, whenMs);
    return true;
  }
  const entry = entryOfStored(key, keyLength, value, valueLength);
  if (entry == 0) return false;
  commandsWrite(db, entry);
  entryFree(entry);
  return true;
}
