/** Arrays from RDB: the form of Redis 8.8. */
import { arrayNew, arrayPutWord } from "./array";
import { ARRAY_CURSOR, INDEX_MAX, NOWHERE } from "./layout";
import { arrayFreeSome } from "./mod";
import {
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

function readElements(array: u32, count: u32): void {
  for (let i: u32 = 0; i < count && problem == 0; i++) {
    const index = readLength();
    if (index > INDEX_MAX) problemNote(PROBLEM_ARRAY);
    const word = readWord();
    if (word == 0) return;
    const added = arrayPutWord(array, index, word);
    if (added < 0) problemNote(PROBLEM_MEMORY);
    else if (added == 0) problemNote(PROBLEM_ARRAY);
  }
}

/** An array; 0 if there is a problem. No undo log may be open. */
export function decodeArray(): u32 {
  const count = readCount();
  if (problem == 0 && count == 0) problemNote(PROBLEM_EMPTY);
  const cursor = readCursor();
  if (problem != 0) return 0;
  const array = arrayNew();
  if (array == 0) {
    problemNote(PROBLEM_MEMORY);
    return 0;
  }
  store<u64>(array, cursor, ARRAY_CURSOR);
  readElements(array, count);
  if (problem == 0) return array;
  while (arrayFreeSome(ENCODING_SLICED_ARRAY, array, 1 << 30));
  return 0;
}
