/**
 * ARGREP: indexes whose values meet conditions. Regular expressions are the host's:
 * it is asked about a value only where the other conditions leave that open.
 *
 *   condition, 16 bytes: u32 kind, u32 pointer, u32 length, u32 block for searching
 */
import { bytesEqual, lowerByte } from "../../../base/bytes";
import { globMatch } from "../../../base/glob";
import { alloc, free } from "../../../base/memory";
import { searchFind, searchPrepare } from "../../../base/search";
import { argLength, argPtr } from "../../../resp/frame";
import { replyDeferred, replyDeferredArray } from "../../../resp/reply";
import {
  walkBegin,
  walkIndex,
  walkNext,
  walkWord,
} from "../array";
import { arrayOf } from "../layout";
import { textLength, textPtr, wordView } from "../word";
import { boundAt } from "./indexes";
import { replyIndex, replyPair } from "./reply";

/** Kinds of conditions: the value is the text, has it in it, or matches a pattern. */
export const GREP_EXACT: u32 = 0;
export const GREP_CONTAINS: u32 = 1;
export const GREP_GLOB: u32 = 2;
/** One that only the host can tell of. */
export const GREP_REGEX: u32 = 3;

/** Options. */
export const GREP_ALL: u32 = 1;
export const GREP_IGNORE_CASE: u32 = 2;
export const GREP_VALUES: u32 = 4;

/** Results of `arrayGrepRun`. */
export const GREP_DONE: u32 = 0;
export const GREP_ASK: u32 = 1;
export const GREP_OUT_OF_MEMORY: u32 = 2;

const CONDITION_BYTES: u32 = 16;

let conditions: u32 = 0;
let count: u32 = 0;
let options: u32 = 0;
let left: f64 = 0;
let handle: u32 = 0;
let found: u32 = 0;

/** Begins a search with room for so many conditions; false when out of memory. */
export function arrayGrepBegin(conditionsMax: u32): bool {
  conditions = alloc(conditionsMax * CONDITION_BYTES);
  count = 0;
  return conditions != 0;
}

/** Adds a condition about the text in an argument. */
export function arrayGrepAdd(kind: u32, argument: u32): void {
  const at = conditions + count * CONDITION_BYTES;
  store<u32>(at, kind);
  store<u32>(at, argPtr(argument), 4);
  store<u32>(at, argLength(argument), 8);
  store<u32>(at, 0, 12);
  count++;
}

/** Starts replying what is found between the bounds in arguments 2 and 3, `limit` at most. */
export function arrayGrepStart(entry: u32, flags: u32, limit: f64): void {
  const array = arrayOf(entry);
  options = flags;
  left = limit;
  found = 0;
  handle = replyDeferred();
  walkBegin(array, boundAt(array, 2), boundAt(array, 3));
}

function equalsIgnoringCase(a: u32, b: u32, length: u32): bool {
  for (let i: u32 = 0; i < length; i++) {
    if (lowerByte(load<u8>(a + i)) != lowerByte(load<u8>(b + i))) return false;
  }
  return true;
}

let isOutOfMemory: bool = false;

/** Whether the text meets a condition that is no regular expression. */
function meets(condition: u32): bool {
  const kind = load<u32>(condition);
  const ptr = load<u32>(condition, 4);
  const length = load<u32>(condition, 8);
  const ignoreCase = (options & GREP_IGNORE_CASE) != 0;
  if (kind == GREP_GLOB) {
    return globMatch(ptr, length, textPtr, textLength, ignoreCase);
  }
  if (kind == GREP_EXACT) {
    return length == textLength && (ignoreCase
      ? equalsIgnoringCase(ptr, textPtr, length)
      : bytesEqual(ptr, textPtr, length));
  }
  if (length == 0) return true;
  if (length > textLength) return false;
  let borders = load<u32>(condition, 12);
  if (borders == 0) {
    borders = searchPrepare(ptr, length, ignoreCase);
    store<u32>(condition, borders, 12);
    isOutOfMemory = borders == 0;
    if (isOutOfMemory) return false;
  }
  return searchFind(ptr, length, borders, textPtr, textLength, ignoreCase);
}

/** Whether the text is found: 1, 0, or -1 if that is up to regular expressions. */
function decide(): i32 {
  const wantsAll = (options & GREP_ALL) != 0;
  let result: i32 = wantsAll ? 1 : 0;
  for (let i: u32 = 0; i < count; i++) {
    const condition = conditions + i * CONDITION_BYTES;
    if (load<u32>(condition) == GREP_REGEX) result = -1;
    else if (meets(condition) != wantsAll) return wantsAll ? 0 : 1;
  }
  return result;
}

/** Goes on searching. */
export function arrayGrepRun(): u32 {
  isOutOfMemory = false;
  while (left > 0 && walkNext()) {
    wordView(walkWord);
    const result = decide();
    if (isOutOfMemory) return GREP_OUT_OF_MEMORY;
    if (result < 0) return GREP_ASK;
    if (result > 0) arrayGrepFound();
  }
  return GREP_DONE;
}

/** The value asked about. */
export function arrayGrepTextPtr(): u32 {
  return textPtr;
}

export function arrayGrepTextLength(): u32 {
  return textLength;
}

/** Replies where the search is. */
export function arrayGrepFound(): void {
  if (options & GREP_VALUES) replyPair(walkIndex, walkWord);
  else replyIndex(walkIndex);
  found++;
  left--;
}

/** Ends the reply. */
export function arrayGrepReplied(): void {
  replyDeferredArray(handle, found);
}

/** Gives up what the search took. */
export function arrayGrepEnd(): void {
  for (let i: u32 = 0; i < count; i++) {
    free(load<u32>(conditions + i * CONDITION_BYTES, 12));
  }
  free(conditions);
  conditions = 0;
}
