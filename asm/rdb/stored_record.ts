/** Keys of the LSM store as records of RDB, without making entries of them. */
import { idleOf, lfuDecayed } from "../keyspace/clock";
import { storedType } from "../keyspace/cold_value";
import { VALUE_EXPIRES, VALUE_HEAD_BYTES, VALUE_PAGED, VALUE_TIMES } from "../keyspace/stored_layout";
import { entryOfStored } from "../keyspace/cold_decode";
import { ENCODING_INT } from "../keyspace/entry";
import { entryFree } from "../keyspace/entry_value";
import { encodeAs } from "./encode";
import { putDocument } from "../types/json/rdb_encode";
import { RDB_JSON, RDB_STRING } from "./layout";
import {
  outFail,
  outFailed,
  outTruncate,
  putInteger,
  putRaw,
  putString,
  rdbOutData,
  rdbOutLength,
} from "./out";
import {
  ACCESS_FREQUENCY,
  ACCESS_IDLE,
  documentType,
  FORM_AIKV,
  keyHead,
  typeFor,
  typeInForm,
} from "./record";
import { NO_TYPE, operationsOf, TypeOperations } from "../types/table";

/** Where the records begin: behind what a snapshot under way has pending. */
let start: u32 = 0;

export function storedRecordsBegin(): void {
  start = rdbOutLength();
}

/** Whether a reader can hold a value that is saved as this type. */
export function fits(operations: TypeOperations, type: u32, saved: u32, form: u32): bool {
  if (form == FORM_AIKV) return true;
  if (operations.refusedForms >> form & 1) return false;
  const savedFits = operations.savedFits;
  return savedFits ? savedFits(type, saved, form) : true;
}

/**
 * Adds the record of a key whose value the store has whole; `access` and `form` as in
 * record.ts. False, and nothing is added, if that form has no place for it.
 */
export function storedRecord(
  access: u32,
  form: u32,
  key: u32,
  keyLength: u32,
  value: u32,
  valueLength: u32,
): bool {
  const type = <u32>load<u8>(value);
  const flags = <u32>load<u8>(value, 1);
  if (flags & VALUE_PAGED) unreachable();
  const bits = load<u32>(value, 1) >> 8;
  const expires = (flags & VALUE_EXPIRES) != 0;
  const whenMs = expires ? load<i64>(value, VALUE_HEAD_BYTES) : 0;
  const accessed = access == ACCESS_IDLE
    ? idleOf(bits)
    : access == ACCESS_FREQUENCY
    ? lfuDecayed(bits)
    : 0;
  const head = VALUE_HEAD_BYTES + (expires ? 8 : 0);
  const tag = storedType(value);
  if (tag == NO_TYPE) return false;
  const operations = operationsOf(<u32>tag);
  if (!fits(operations, type, value + head, form)) return false;
  if (type != RDB_JSON && typeInForm(operations, type, form) != type) {
    const entry = entryOfStored(key, keyLength, value, valueLength);
    if (entry == 0) outFail();
    else {
      const converted = typeFor(entry, form);
      keyHead(access, whenMs, accessed, converted, key, keyLength);
      encodeAs(entry, converted);
      entryFree(entry);
    }
    return true;
  }
  const typeThere = type == RDB_JSON ? documentType(form) : type;
  keyHead(access, whenMs, accessed, typeThere, key, keyLength);
  if (type == RDB_STRING && flags >> 4 == ENCODING_INT) {
    putInteger(load<i64>(value + head));
  } else if (type == RDB_STRING) {
    putString(value + head, valueLength - head);
  } else if (type == RDB_JSON) {
    putDocument(value + head, valueLength - head, typeThere);
  } else {
    // Figures that Redis has no place for are left out.
    const more = (flags & VALUE_TIMES) == 0
      ? 0
      : 8 + load<u32>(value + valueLength - 8);
    putRaw(value + head, valueLength - head - more);
  }
  return true;
}

/** Bytes of the records, at `storedRecordsData`; -1 when out of memory. `storedRecordsEnd` must follow. */
export function storedRecordsLength(): i32 {
  return outFailed() ? -1 : <i32>(rdbOutLength() - start);
}

export function storedRecordsData(): u32 {
  return rdbOutData() + start;
}

export function storedRecordsEnd(): void {
  outTruncate(start);
}
