/** How hashes and sets in other encodings become paged: when they grow, and while they load. */
import { ENCODING_HASHTABLE, entryEncoding, valuePtr } from "../../keyspace/entry";
import { BulkLoad, atOnce } from "../../paged/bulk_load";
import { addInHashOrder } from "../../paged/hash_order";
import { pagesInTier } from "../../paged/tier_swap";
import { nameHash, pagedFreeSome, pagingBytes } from "../../paged/value";
import { problem, PROBLEM_MEMORY, problemNote } from "../../rdb/problem";
import { childOf, dictCount, hasChild, slotAddress, usedMask } from "../../structures/dict/dict";
import { walkBucket, walkEnd } from "../../structures/dict/dict_walk";
import { memberKey, memberKeyLength } from "../../structures/dict/element";
import { fieldKey, fieldKeyLength, fieldValue } from "../../structures/dict/field";
import { tableDict, tableFill, tableFind, tableFree, tableWhen } from "../../structures/field_table/table";
import { lpFirst, lpLength, lpNext, lpPtr, lpView } from "../../structures/listpack";
import { isTable } from "./limits";
import { EXPIRY_STEP, packNext, packWhen, PLAIN_STEP } from "./pack";
import { pagedAdd, pagedFieldsNew } from "./paged";
import { ENCODING_LISTPACK_EX } from "./tag";

/** Bytes that a field takes in a page besides its name and value, about. */
export const FIELD_OVERHEAD_BYTES: f64 = 8;
/** Buckets in which `dictWeight` looks for an element. */
const PROBES_MAX: u32 = 8;

/** The state of a linear congruential generator, apart from the one that commands draw from. */
let turn: u32 = 0;
const nameDigits: u32 = <u32>memory.data(24);

/** The bytes of a dict of fields, or of members, judging by one element: another at each call. */
export function dictWeight(dict: u32, hasFields: bool): f64 {
  const count = <f64>dictCount(dict);
  for (let probe: u32 = 0; probe < PROBES_MAX && count != 0; probe++) {
    turn = turn * 1664525 + 1013904223;
    const bucket = walkBucket(dict, <u32>(<u64>turn * walkEnd(dict) >> 32));
    let slots = bucket == 0 ? 0 : usedMask(bucket);
    if (slots == 0) continue;
    for (let skip = (turn >> 8) % popcnt(slots); skip != 0; skip--) slots &= slots - 1;
    const element = load<u32>(slotAddress(bucket, ctz(slots)));
    const bytes = hasFields ? fieldKeyLength(element) + memberKeyLength(fieldValue(element)) : memberKeyLength(element);
    return count * (<f64>bytes + FIELD_OVERHEAD_BYTES);
  }
  return count * FIELD_OVERHEAD_BYTES;
}

export function hashWeight(entry: u32): f64 {
  return entryEncoding(entry) == ENCODING_HASHTABLE ? dictWeight(tableDict(valuePtr(entry)), true) : 0;
}

function bulkLoadElement(paged: u32, element: u32, table: u32): bool {
  if (table == 0) return pagedAdd(paged, memberKey(element), memberKeyLength(element), 0, 0, 0);
  const value = fieldValue(element);
  const whenMs = tableWhen(table, element);
  return pagedAdd(paged, fieldKey(element), fieldKeyLength(element), memberKey(value), memberKeyLength(value), whenMs);
}

function elementHash(element: u32, table: u32): u64 {
  if (table == 0) return nameHash(memberKey(element), memberKeyLength(element));
  return nameHash(fieldKey(element), fieldKeyLength(element));
}

/**
 * Adds the fields in the dict of a table, or the members of a dict if `table` is 0; false
 * at a duplicate. It leaves the walks of hashes and sets alone.
 */
export function bulkLoadDict(paged: u32, dict: u32, table: u32, progress: BulkLoad): bool {
  if (pagesInTier) return addInHashOrder(paged, dict, table, elementHash, bulkLoadElement, progress);
  for (let position: u32 = 0; position < walkEnd(dict); position++) {
    for (let bucket = walkBucket(dict, position); bucket != 0; bucket = hasChild(bucket) ? childOf(bucket) : 0) {
      for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
        if (!bulkLoadElement(paged, load<u32>(slotAddress(bucket, ctz(slots))), table)) return false;
      }
    }
  }
  return true;
}

/** `bulkLoad` of paged/operations.ts, for a hash or for a set that is a table. */
export function hashBulkLoad(paged: u32, entry: u32, progress: BulkLoad): bool {
  const value = valuePtr(entry);
  if (isTable(entryEncoding(entry))) return bulkLoadDict(paged, tableDict(value), value, progress);
  const step = entryEncoding(entry) == ENCODING_LISTPACK_EX ? EXPIRY_STEP : PLAIN_STEP;
  for (let at = lpFirst(value); at != 0; at = packNext(value, at, step)) {
    const whenMs = packWhen(value, at, step);
    lpView(at);
    const length = lpLength;
    // The digits of an integer last only until the next view.
    const name = length <= 24 ? nameDigits : lpPtr;
    if (name == nameDigits) memory.copy(name, lpPtr, length);
    lpView(lpNext(value, at));
    if (!pagedAdd(paged, name, length, lpPtr, lpLength, whenMs)) return false;
  }
  return true;
}

// --------------------------------------------------------------------- loading

let loadingTag: u32 = 0;
let loadedBytes: f64 = 0;
/** The paged value that takes the place of the table being loaded, or 0. */
export let loadedPaged: u32 = 0;
/** The table that it has replaced. If a page fails, the next load frees it. */
let replacedTable: u32 = 0;

/** A hash or set begins to load. */
export function loadBegin(tag: u32): void {
  if (replacedTable != 0) tableFree(replacedTable);
  replacedTable = loadedPaged = 0;
  loadedBytes = 0;
  loadingTag = tag;
}

/** Adds a field to the table being loaded, or notes a problem: `duplicate` if the field is there. */
export function loadField(table: u32, name: u32, nameLength: u32, value: u32, length: u32, whenMs: i64, duplicate: u32): void {
  if (loadedPaged != 0) {
    if (!pagedAdd(loadedPaged, name, nameLength, value, length, whenMs)) problemNote(duplicate);
    return;
  }
  if (tableFind(table, name, nameLength) != 0) return problemNote(duplicate);
  if (!tableFill(table, name, nameLength, value, length, whenMs)) return problemNote(PROBLEM_MEMORY);
  loadedBytes += <f64>(nameLength + length) + FIELD_OVERHEAD_BYTES;
  if (loadedBytes < pagingBytes) return;
  replacedTable = table;
  loadedPaged = pagedFieldsNew(loadingTag);
  if (!bulkLoadDict(loadedPaged, tableDict(table), table, atOnce())) unreachable();
}

/** The value that has been loaded: the table, or `loadedPaged`. After a problem both are freed, and it is 0. */
export function loadEnd(table: u32): u32 {
  replacedTable = 0;
  if (problem == 0 && loadedPaged == 0) return table;
  if (table != 0) tableFree(table);
  if (problem == 0) return loadedPaged;
  if (loadedPaged != 0) pagedFreeSome(loadedPaged, u32.MAX_VALUE);
  return 0;
}
