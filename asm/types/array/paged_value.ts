/** Paged arrays as a whole: their heads, and the conversion of an array in memory. */
import { valuePtr } from "../../keyspace/entry";
import { BulkLoad } from "../../paged/bulk_load";
import { pagedCheck } from "../../paged/check";
import { HEAD_REST, pagedOwn, pagedRest, pagedTree, TREE_COUNTED, TREE_KEY_64, treeLength } from "../../paged/layout";
import { pagedCopy, pagedFreeSome, pagedNew, treeInit } from "../../paged/value";
import { PROBLEM_ARRAY, problemNote } from "../../rdb/problem";
import { arraysAdd, walkBegin, walkIndex, walkNext, walkWord } from "./array";
import {
  ARRAY_BITS,
  ARRAY_CURSOR,
  ARRAY_LONGEST,
  arrayBits,
  arrayCount,
  arrayIsPaged,
  INDEX_MAX,
  newBits,
  NOWHERE,
  PAGED_MARK,
} from "./layout";
import { directoryBits, groupsBetween, PAGED_DIRECTORIES, PAGED_SLICES, pagedPut, treeOf } from "./paged";
import { TYPE_ARRAY } from "./tag";

const PAGE_SHIFT: u32 = 11;
/** The largest `array-slice-size`, as a power of two. */
const BITS_MAX: u32 = 16;
/** Bytes that an index and a word take in RDB, about. */
export const VALUE_WEIGHT: u32 = 16;
/** The `rest` of a head that `arrayTotal` counts. */
const COUNTED: u32 = 1;

const CHECK_HEAD: u32 = 10;
const CHECK_GROUPS: u32 = 11;

function counted(paged: u32): u32 {
  arraysAdd(1);
  store<u32>(paged, COUNTED, HEAD_REST);
  return paged;
}

export function pagedArrayNew(): u32 {
  const paged = pagedNew(TYPE_ARRAY);
  treeInit(pagedTree(paged, 0), TREE_COUNTED | TREE_KEY_64, PAGE_SHIFT, PAGE_SHIFT);
  store<u32>(pagedOwn(paged), PAGED_MARK);
  store<u64>(pagedOwn(paged), NOWHERE, ARRAY_CURSOR);
  store<u8>(pagedOwn(paged), <u8>newBits, ARRAY_BITS);
  return counted(paged);
}

export function pagedArrayCopy(paged: u32): u32 {
  return counted(pagedCopy(paged));
}

export function pagedArrayFreeSome(paged: u32, limit: u32): bool {
  if (pagedRest(paged) == COUNTED) arraysAdd(-1);
  store<u32>(paged, 0, HEAD_REST);
  return pagedFreeSome(paged, limit);
}

function isSound(array: u32): bool {
  return arrayIsPaged(array) && arrayBits(array) <= BITS_MAX && arrayCount(array) != 0 &&
    arrayCount(array) == treeLength(treeOf(array));
}

/** Validates a head that comes from the store, and returns its `rest`. */
export function pagedArrayLoaded(paged: u32): u32 {
  if (isSound(pagedOwn(paged))) return pagedRest(counted(paged));
  problemNote(PROBLEM_ARRAY);
  return 0;
}

/** The bytes of an array in memory, as if each value were as long as its longest. */
export function arrayWeight(entry: u32): f64 {
  const array = valuePtr(entry);
  return <f64>arrayCount(array) * <f64>(VALUE_WEIGHT + (<u64>1 << load<u8>(array, ARRAY_LONGEST)));
}

/** Adds the values and the cursor of an array in memory; false if an index has a value already. */
export function pagedAbsorb(paged: u32, source: u32, progress: BulkLoad): bool {
  const array = pagedOwn(paged);
  if (arrayCount(array) == 0) store<u8>(array, <u8>arrayBits(source), ARRAY_BITS);
  const cursor = load<u64>(source, ARRAY_CURSOR);
  if (cursor != NOWHERE) store<u64>(array, cursor, ARRAY_CURSOR);
  walkBegin(source, progress.place, INDEX_MAX);
  while (walkNext() && !progress.pausesAt(paged, walkIndex)) {
    if (pagedPut(array, walkIndex, walkWord) == 0) return false;
  }
  return true;
}

export function pagedArrayCheck(paged: u32): u32 {
  const array = pagedOwn(paged);
  const code = isSound(array) ? pagedCheck(paged) : CHECK_HEAD;
  if (code != 0) return code;
  const slices = groupsBetween(treeOf(array), 0, arrayCount(array), <u64>arrayBits(array));
  const directories = groupsBetween(treeOf(array), 0, arrayCount(array), directoryBits(array));
  return slices == load<u32>(array, PAGED_SLICES) && directories == load<u32>(array, PAGED_DIRECTORIES) ? 0 : CHECK_GROUPS;
}
