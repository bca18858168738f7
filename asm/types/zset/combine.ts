/**
 * Union, intersection and difference of sorted sets. The inputs are noted in a
 * list; the result is the set of `resultBuilder`, to be replied or stored.
 *
 *   input, 16 bytes: f64 weight, u32 entry (0 = no key), u32 unused
 */
import {
  bufferData,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferReset,
  bufferTake,
} from "../../base/buffer";
import { ENCODING_PAGED } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { pagingBytes } from "../../paged/value";
import { lpIndexForget } from "../../structures/listpack_index";
import { resultBuilder } from "./builder";
import {
  inputCount,
  inputFind,
  inputLength,
  inputNext,
  inputOpen,
  inputPtr,
  inputScore,
} from "./input";
import { largeFind } from "./large";
import { zsetLength } from "./mod";
import { BY_MEMBER, pagedFind, pagedFoundScore, pagedSetFoundScore } from "./paged";
import { elementScore } from "../../structures/btree";

const INPUT_BYTES: u32 = 16;
/** A result that is only replied is paged at so many times the size of one that is stored. */
const REPLY_PAGING_FACTOR: f64 = 256;

/** How scores of the same member are put together. */
export const AGGREGATE_SUM: u32 = 0;
export const AGGREGATE_MIN: u32 = 1;
export const AGGREGATE_MAX: u32 = 2;
/** The sum of the weights of the inputs that have it, whatever its scores. */
export const AGGREGATE_COUNT: u32 = 3;

let inputs: u32 = 0;

/** Begins a list of inputs; false when out of memory. */
export function combineReset(): bool {
  if (inputs == 0) inputs = bufferNew();
  if (inputs == 0) return false;
  bufferReset(inputs);
  lpIndexForget();
  return true;
}

/** Adds an input to the list; false when out of memory. */
export function combineAdd(entry: u32, weight: f64): bool {
  if (!bufferReserve(inputs, INPUT_BYTES)) return false;
  const at = bufferTake(inputs, INPUT_BYTES);
  store<f64>(at, weight);
  store<u32>(at, entry, 8);
  return true;
}

// @ts-ignore: decorator
@inline
function inputsTotal(): u32 {
  return bufferLength(inputs) / INPUT_BYTES;
}

// @ts-ignore: decorator
@inline
function entryOf(index: u32): u32 {
  return load<u32>(bufferData(inputs) + index * INPUT_BYTES, 8);
}

// @ts-ignore: decorator
@inline
function weightOf(index: u32): f64 {
  return load<f64>(bufferData(inputs) + index * INPUT_BYTES);
}

/** Puts the smallest inputs first, others in the order they were given. */
function sortInputs(): void {
  const total = inputsTotal();
  const data = bufferData(inputs);
  for (let i: u32 = 1; i < total; i++) {
    const weight = weightOf(i);
    const entry = entryOf(i);
    const count = inputCount(entry);
    let at = i;
    while (at != 0 && inputCount(entryOf(at - 1)) > count) {
      const from = data + (at - 1) * INPUT_BYTES;
      memory.copy(from + INPUT_BYTES, from, INPUT_BYTES);
      at--;
    }
    store<f64>(data + at * INPUT_BYTES, weight);
    store<u32>(data + at * INPUT_BYTES, entry, 8);
  }
}

/** Results that are not a number count as 0: 0 times infinity, infinity less infinity. */
// @ts-ignore: decorator
@inline
function orZero(score: f64): f64 {
  return score != score ? 0 : score;
}

function aggregate(a: f64, b: f64, how: u32): f64 {
  if (how == AGGREGATE_MIN) return b < a ? b : a;
  if (how == AGGREGATE_MAX) return b > a ? b : a;
  return orZero(a + b);
}

/** The score that a member has in an input, as far as it matters. */
// @ts-ignore: decorator
@inline
function scoreFor(how: u32): f64 {
  return how == AGGREGATE_COUNT ? 1 : inputScore;
}

// @ts-ignore: decorator
@inline
function putMember(score: f64): bool {
  return resultBuilder.add(inputPtr, inputLength, score);
}

/** Aggregates a score with that of the input's member in the result; false if it is not there. */
// @ts-ignore: decorator
@inline
function aggregateMember(score: f64, how: u32): bool {
  if (resultBuilder.encoding == ENCODING_PAGED) {
    if (!pagedFind(resultBuilder.value, inputPtr, inputLength)) return false;
    pagedSetFoundScore(aggregate(pagedFoundScore(), score, how));
    return true;
  }
  const element = largeFind(resultBuilder.value, inputPtr, inputLength);
  if (element != 0) store<f64>(element, aggregate(elementScore(element), score, how));
  return element != 0;
}

function union(how: u32): bool {
  const total = inputsTotal();
  for (let i: u32 = 0; i < total; i++) {
    const weight = weightOf(i);
    inputOpen(entryOf(i));
    while (inputNext()) {
      const score = orZero(weight * scoreFor(how));
      if (!aggregateMember(score, how) && !putMember(score)) return false;
    }
  }
  return true;
}

/** Members that the last `common` found. */
let commonCount: u32 = 0;

/**
 * Members common to all inputs, at most `limit` (0: all), put into the result
 * if `isKept`.
 */
function common(isKept: bool, how: u32, limit: u32): bool {
  const total = inputsTotal();
  commonCount = 0;
  inputOpen(entryOf(0));
  while (inputNext()) {
    const own = scoreFor(how);
    let score = orZero(weightOf(0) * own);
    let isCommon = true;
    for (let i: u32 = 1; i < total && isCommon; i++) {
      let other = own;
      if (entryOf(i) != entryOf(0)) {
        isCommon = inputFind(entryOf(i), inputPtr, inputLength);
        other = scoreFor(how);
      }
      if (isCommon) score = aggregate(score, other * weightOf(i), how);
    }
    if (!isCommon) continue;
    if (isKept && !putMember(score)) return false;
    commonCount++;
    if (limit != 0 && commonCount == limit) return true;
  }
  return true;
}

function difference(): bool {
  const total = inputsTotal();
  for (let i: u32 = 1; i < total; i++) {
    if (entryOf(i) == entryOf(0)) return true;
  }
  inputOpen(entryOf(0));
  while (inputNext()) {
    const score = inputScore;
    let isOwn = true;
    for (let i: u32 = 1; i < total && isOwn; i++) {
      isOwn = !inputFind(entryOf(i), inputPtr, inputLength);
    }
    if (isOwn && !putMember(score)) return false;
  }
  return true;
}

export const COMBINE_UNION: u32 = 0;
export const COMBINE_INTER: u32 = 1;
export const COMBINE_DIFF: u32 = 2;

/** Combines the inputs; false when out of memory. After true, `storeResult` or `combineFree` follows. */
export function combineRun(operation: u32, how: u32, isStored: bool): bool {
  const wasOpen = undoSuspend();
  if (operation != COMBINE_DIFF) sortInputs();
  let done = resultBuilder.begin(BY_MEMBER, isStored ? pagingBytes : pagingBytes * REPLY_PAGING_FACTOR);
  if (done && operation == COMBINE_UNION) done = union(how);
  else if (done && operation == COMBINE_INTER) done = common(true, how, 0);
  else if (done) done = difference();
  done = done && resultBuilder.finish();
  if (!done) combineFree();
  undoResume(wasOpen);
  return done;
}

/** How many members the inputs have in common, up to `limit` (0: all). */
export function combineCommon(limit: u32): u32 {
  sortInputs();
  common(false, AGGREGATE_SUM, limit);
  return commonCount;
}

export function combineLength(): u32 {
  return zsetLength(resultBuilder.encoding, resultBuilder.value);
}

export function combineFree(): void {
  resultBuilder.discard();
}
