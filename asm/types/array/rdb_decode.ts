/** Arrays from RDB: the form of Redis 8.8. */
import { ENCODING_PAGED } from "../../keyspace/entry";
import { atOnce } from "../../paged/bulk_load";
import { pagingBytes } from "../../paged/value";
import { loaded } from "../table";
import { arrayNew, arrayPutWord } from "./array";
import { ARRAY_CURSOR, INDEX_MAX, NOWHERE } from "./layout";
import { arrayFreeSome } from "./mod";
import { pagedAbsorb, pagedArrayFreeSome, pagedArrayNew, VALUE_WEIGHT } from "./paged_value";
import {
  blockLength,
  wordIsBlock,
  wordNew,
  wordOfDouble,
  wordOfInteger,
} from "./word";
import {
  read64,
  readCount,
  readLength,
  readString,
  textLength,
  textPtr,
} from "../../rdb/input";
import { ELEMENT_DOUBLE, ELEMENT_INTEGER, ELEMENT_SHORT } from "../../rdb/layout";
import {
  problem,
  PROBLEM_ARRAY,
  PROBLEM_EMPTY,
  PROBLEM_MEMORY,
  problemNote,
} from "../../rdb/problem";
import { ENCODING_SLICED_ARRAY } from "./tag";

/** The longest string that Redis keeps in a word. */
const SHORT_BYTES_MAX: u32 = 7;
/** The fewest bytes of values that are paged together. */
const BATCH_BYTES_MIN: f64 = 1024;

/** The values that are read and not yet paged. Those that a throw leaves are freed with the next. */
let batch: u32 = 0;

/** The word of the next element; 0 if there is a problem. */
function readWord(): u64 {
  const kind = readLength();
  let word: u64 = 0;
  if (kind == ELEMENT_INTEGER || kind == ELEMENT_DOUBLE) {
    const bits = read64();
    if (problem != 0) return 0;
    word = kind == ELEMENT_INTEGER
      ? wordOfInteger(<i64>bits)
      : wordOfDouble(reinterpret<f64>(bits));
  } else {
    if (kind > ELEMENT_SHORT) problemNote(PROBLEM_ARRAY);
    if (!readString()) return 0;
    if (kind == ELEMENT_SHORT && textLength > SHORT_BYTES_MAX) {
      problemNote(PROBLEM_ARRAY);
      return 0;
    }
    word = wordNew(textPtr, textLength);
  }
  if (word == 0) problemNote(PROBLEM_MEMORY);
  return word;
}

/** The cursor; NOWHERE also if there is a problem. */
function readCursor(): u64 {
  const isThere = readLength();
  if (isThere > 1) problemNote(PROBLEM_ARRAY);
  if (isThere != 1) return NOWHERE;
  const cursor = readLength();
  if (cursor == NOWHERE) problemNote(PROBLEM_ARRAY);
  return cursor;
}

function freeBatch(): void {
  if (batch != 0) while (arrayFreeSome(ENCODING_SLICED_ARRAY, batch, 1 << 30));
  batch = 0;
}

/** Reads elements into a new batch, until it is large enough to be paged; returns how many are left. */
function readBatch(count: u32, cursor: u64): u32 {
  freeBatch();
  batch = arrayNew();
  if (batch == 0) problemNote(PROBLEM_MEMORY);
  else store<u64>(batch, cursor, ARRAY_CURSOR);
  const bytesMax = max<f64>(pagingBytes, BATCH_BYTES_MIN);
  for (let bytes: f64 = 0; count != 0 && bytes < bytesMax && problem == 0; count--) {
    const index = readLength();
    if (index > INDEX_MAX) problemNote(PROBLEM_ARRAY);
    const word = readWord();
    if (word == 0) break;
    bytes += <f64>VALUE_WEIGHT + (wordIsBlock(word) ? <f64>blockLength(word) : 0);
    const added = arrayPutWord(batch, index, word);
    if (added < 0) problemNote(PROBLEM_MEMORY);
    else if (added == 0) problemNote(PROBLEM_ARRAY);
  }
  return count;
}

/** Pages the batch and the `left` elements after it; 0 if there is a problem. */
function readPaged(left: u32): u32 {
  const paged = pagedArrayNew();
  while (problem == 0) {
    if (!pagedAbsorb(paged, batch, atOnce())) problemNote(PROBLEM_ARRAY);
    else if (left == 0) return paged;
    else left = readBatch(left, NOWHERE);
  }
  while (pagedArrayFreeSome(paged, u32.MAX_VALUE));
  return 0;
}

/** An array as the result of `load` (types/table.ts). No undo log may be open. */
export function decodeArray(): u64 {
  const count = readCount();
  if (problem == 0 && count == 0) problemNote(PROBLEM_EMPTY);
  const cursor = readCursor();
  if (problem != 0) return 0;
  const left = readBatch(count, cursor);
  if (problem == 0 && left == 0) {
    const array = batch;
    batch = 0;
    return loaded(ENCODING_SLICED_ARRAY, array);
  }
  const paged: u32 = problem == 0 ? readPaged(left) : 0;
  freeBatch();
  return loaded(ENCODING_PAGED, paged);
}
