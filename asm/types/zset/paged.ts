/**
 * A paged sorted set (reported as "skiplist"): two B+ trees, each with a record for every
 * element. The head's own bytes are unused.
 *
 *   tree        number                  name     value
 *   BY_SCORE    u64 `scoreKey`, ranked  member   nothing, or one byte if the score is -0
 *   BY_MEMBER   u32 `nameHash`          member   f64 score
 *
 * BY_MEMBER tells what BY_SCORE has, so a change seldom reads a leaf of that (paged/blind.ts).
 * A change of one element seeks all of its places first, so it is complete or throws
 * before it has begun. A change of several needs the undo log.
 */
import { bytesCompare } from "../../base/bytes";
import { blindInsert, blindProbe, blindRemove, blindSeek, TO_INSERT, TO_REMOVE, TO_REMOVE_AGAIN } from "../../paged/blind";
import {
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorNumber,
  cursorRank,
  cursorSettle,
  cursorValue,
  cursorValueLength,
  treeEdge,
  treeProbe,
  treeSeek,
  treeSelect,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedTree, TREE_CHAINED, TREE_COUNTED, TREE_KEY_32, TREE_KEY_64, treeLength } from "../../paged/layout";
import { treeRemove, treeRemoveRange } from "../../paged/remove";
import { nameHash, pagedNew, treeInit } from "../../paged/value";
import { TYPE_ZSET } from "./tag";

/** The indexes of the trees. */
export const BY_SCORE: u32 = 0;
export const BY_MEMBER: u32 = 1;

/** Leaves by score are large, so that the inner pages, which each change rewrites, are few (decision 0061). */
const SCORE_LEAF_SHIFT: u32 = 13;
const MEMBER_LEAF_SHIFT: u32 = 11;
const INNER_SHIFT: u32 = 10;
const SCORE_BYTES: u32 = 8;
const SIGN: u64 = <u64>1 << 63;
/** The value in BY_SCORE for the score -0. */
const MINUS_ZERO: u32 = <u32>memory.data<u8>([1]);
/** A range with more than one in so many elements is removed in one pass over the members. */
const SWEEP_SHARE: u32 = 8;

/** After `pagedFind`, this cursor is on the member or in its gap. */
const byMember: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const byScore: u32 = <u32>memory.data(CURSOR_BYTES, 8);
/** The last element of a range that begins at `byScore`. */
const rangeLast: u32 = <u32>memory.data(CURSOR_BYTES, 8);
/** The hash of the member that `pagedFind` has looked for. */
let foundHash: u64 = 0;

/** An empty set (`pagedNew`). */
export function pagedCreate(): u32 {
  const paged = pagedNew(TYPE_ZSET);
  treeInit(pagedTree(paged, BY_SCORE), TREE_KEY_64 | TREE_COUNTED | TREE_CHAINED, SCORE_LEAF_SHIFT, INNER_SHIFT);
  treeInit(pagedTree(paged, BY_MEMBER), TREE_KEY_32, MEMBER_LEAF_SHIFT, INNER_SHIFT);
  return paged;
}

// @ts-ignore: decorator
@inline
export function pagedLength(paged: u32): u32 {
  return treeLength(pagedTree(paged, BY_SCORE));
}

// --------------------------------------------------------------------- records

/** A number that is ordered as the scores are. Both zeros have the same. */
function scoreKey(score: f64): u64 {
  const bits = score == 0 ? 0 : reinterpret<u64>(score);
  return (bits & SIGN) != 0 ? ~bits : bits | SIGN;
}

/** The score of the record under a cursor in the tree with an index. */
export function scoreUnder(cursor: u32, index: u32): f64 {
  const length = cursorValueLength(cursor);
  let score: f64 = NaN;
  if (index == BY_MEMBER) {
    if (length == SCORE_BYTES) score = load<f64>(cursorValue(cursor));
  } else {
    const key = cursorNumber(cursor);
    if (length == 0) score = reinterpret<f64>((key & SIGN) != 0 ? key ^ SIGN : ~key);
    else if (key == SIGN) score = reinterpret<f64>(SIGN);
  }
  if (score != score) hostPageFailed(PAGE_CORRUPT);
  return score;
}

/** The number of an element's key in the tree with an index. */
export function numberOf(index: u32, ptr: u32, length: u32, score: f64): u64 {
  return index == BY_MEMBER ? nameHash(ptr, length) : scoreKey(score);
}

function insertByScore(ptr: u32, length: u32, score: f64): void {
  const isMinusZero = reinterpret<u64>(score) == SIGN;
  blindInsert(byScore, scoreKey(score), ptr, length, MINUS_ZERO, <u32>isMinusZero);
}

function insertByMember(ptr: u32, length: u32, score: f64): void {
  store<f64>(treeInsert(byMember, foundHash, ptr, length, SCORE_BYTES), score);
}

function seekScore(paged: u32, ptr: u32, length: u32, score: f64): bool {
  return treeSeek(byScore, pagedTree(paged, BY_SCORE), scoreKey(score), ptr, length);
}

/** Reports corruption unless the two trees agree. */
function requireAgreement(agrees: bool): void {
  if (!agrees) hostPageFailed(PAGE_CORRUPT);
}

function seekToChange(paged: u32, ptr: u32, length: u32, score: f64, purpose: u32): void {
  requireAgreement(blindSeek(byScore, pagedTree(paged, BY_SCORE), scoreKey(score), ptr, length, purpose));
}

// --------------------------------------------------------------------- reading

export function pagedFind(paged: u32, ptr: u32, length: u32): bool {
  foundHash = nameHash(ptr, length);
  return treeSeek(byMember, pagedTree(paged, BY_MEMBER), foundHash, ptr, length);
}

/** The score of the member that `pagedFind` has found. */
export function pagedFoundScore(): f64 {
  return scoreUnder(byMember, BY_MEMBER);
}

/** `pagedFind` with optional pages; false also if one cannot be had. */
export function pagedProbeMember(paged: u32, ptr: u32, length: u32): bool {
  return treeProbe(pagedTree(paged, BY_MEMBER), nameHash(ptr, length), ptr, length) && pagedFind(paged, ptr, length);
}

/** Reads the leaf of a score and a member, if it can be had. */
export function pagedProbeScore(paged: u32, ptr: u32, length: u32, score: f64): void {
  treeProbe(pagedTree(paged, BY_SCORE), scoreKey(score), ptr, length);
}

/** Reads the places of a member: by its hash, at its score, and at a new one unless that is NaN. */
export function pagedProbe(paged: u32, ptr: u32, length: u32, score: f64): void {
  const scores = pagedTree(paged, BY_SCORE);
  if (pagedProbeMember(paged, ptr, length)) {
    blindProbe(scores, scoreKey(pagedFoundScore()), ptr, length, TO_REMOVE);
  }
  if (score == score) blindProbe(scores, scoreKey(score), ptr, length, TO_INSERT);
}

/** The rank of an element of the set. */
export function pagedRank(paged: u32, ptr: u32, length: u32, score: f64): u32 {
  requireAgreement(seekScore(paged, ptr, length, score));
  return cursorRank(byScore);
}

/** The number of elements with a lower score, or the same if `included`. */
export function pagedBefore(paged: u32, score: f64, included: bool): u32 {
  if (score == (included ? Infinity : -Infinity)) return included ? pagedLength(paged) : 0;
  treeSeek(byScore, pagedTree(paged, BY_SCORE), scoreKey(score) + <u64>included, 0, 0);
  return cursorRank(byScore);
}

/** The score at a rank. */
export function pagedScoreAt(paged: u32, rank: u32): f64 {
  treeSelect(byScore, pagedTree(paged, BY_SCORE), rank);
  return scoreUnder(byScore, BY_SCORE);
}

/** The order of the member at a rank and another one. */
export function pagedCompareAt(paged: u32, rank: u32, ptr: u32, length: u32): i32 {
  treeSelect(byScore, pagedTree(paged, BY_SCORE), rank);
  return bytesCompare(cursorName(byScore), cursorNameLength(byScore), ptr, length);
}

/**
 * The number of lower members, with an equal one if `included`. If the scores differ,
 * the members have no order, and the result is that of a binary search by rank.
 */
export function pagedBeforeMember(paged: u32, ptr: u32, length: u32, included: bool): u32 {
  let high = pagedLength(paged);
  const score = pagedScoreAt(paged, 0);
  if (score == pagedScoreAt(paged, high - 1)) {
    const isFound = seekScore(paged, ptr, length, score);
    return cursorRank(byScore) + <u32>(isFound && included);
  }
  let low: u32 = 0;
  while (low < high) {
    const middle = low + high >> 1;
    if (pagedCompareAt(paged, middle, ptr, length) < <i32>included) low = middle + 1;
    else high = middle;
  }
  return low;
}

// -------------------------------------------------------------------- changing

/** Adds the member that `pagedFind` has not found. */
export function pagedAdd(paged: u32, ptr: u32, length: u32, score: f64): void {
  seekToChange(paged, ptr, length, score, TO_INSERT);
  insertByScore(ptr, length, score);
  insertByMember(ptr, length, score);
}

/** Adds an element to the tree with an index alone; false if it has that key already. */
export function pagedAddTo(paged: u32, index: u32, ptr: u32, length: u32, score: f64): bool {
  if (index == BY_MEMBER ? pagedFind(paged, ptr, length) : seekScore(paged, ptr, length, score)) return false;
  if (index == BY_MEMBER) insertByMember(ptr, length, score);
  else insertByScore(ptr, length, score);
  return true;
}

/** Gives the member that `pagedFind` has found another score in BY_MEMBER alone. */
export function pagedSetFoundScore(score: f64): void {
  store<f64>(treeUpdate(byMember, SCORE_BYTES), score);
}

/** Gives the member that `pagedFind` has found another score. */
export function pagedSetScore(paged: u32, ptr: u32, length: u32, score: f64): void {
  const old = pagedFoundScore();
  seekToChange(paged, ptr, length, old, TO_REMOVE);
  seekToChange(paged, ptr, length, score, TO_INSERT);
  // The insertion comes first, since a removal can lead a key to a leaf that has not been read.
  insertByScore(ptr, length, score);
  seekToChange(paged, ptr, length, old, TO_REMOVE_AGAIN);
  blindRemove(byScore, scoreKey(old), ptr, length);
  pagedSetFoundScore(score);
}

/** Removes the member that `pagedFind` has found. */
export function pagedRemove(paged: u32, ptr: u32, length: u32): void {
  const score = pagedFoundScore();
  seekToChange(paged, ptr, length, score, TO_REMOVE);
  blindRemove(byScore, scoreKey(score), ptr, length);
  treeRemove(byMember);
}

/** The order of the element under `byMember` and that under a cursor in BY_SCORE. */
function compareTo(cursor: u32): i32 {
  const key = scoreKey(pagedFoundScore());
  const other = cursorNumber(cursor);
  if (key != other) return key < other ? -1 : 1;
  return bytesCompare(cursorName(byMember), cursorNameLength(byMember), cursorName(cursor), cursorNameLength(cursor));
}

/** Removes the elements from `byScore` to `rangeLast` from BY_MEMBER, and reads each of its pages once. */
function sweepMembers(tree: u32): void {
  let more = treeEdge(byMember, tree, false);
  while (more) {
    if (compareTo(byScore) < 0 || compareTo(rangeLast) > 0) more = cursorNext(byMember);
    else {
      const hash = cursorNumber(byMember);
      treeRemove(byMember);
      treeSeek(byMember, tree, hash, 0, 0);
      more = cursorSettle(byMember);
    }
  }
}

/** Removes `count` elements, at least one, from a rank on. */
export function pagedRemoveRange(paged: u32, start: u32, count: u32): void {
  const scores = pagedTree(paged, BY_SCORE);
  const members = pagedTree(paged, BY_MEMBER);
  treeSelect(byScore, scores, start);
  if (count > SWEEP_SHARE && count > pagedLength(paged) / SWEEP_SHARE) {
    treeSelect(rangeLast, scores, start + count - 1);
    sweepMembers(members);
    requireAgreement(treeLength(members) == pagedLength(paged) - count);
  } else {
    for (let i: u32 = 0; i < count; i++) {
      if (i != 0) cursorNext(byScore);
      requireAgreement(pagedFind(paged, cursorName(byScore), cursorNameLength(byScore)));
      treeRemove(byMember);
    }
  }
  if (count == 1) treeRemove(byScore);
  else treeRemoveRange(byScore, scores, start, count);
}
