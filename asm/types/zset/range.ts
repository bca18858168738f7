/**
 * Ranges of a sorted set. Whatever a range is given by, it comes down to a rank
 * and a number of elements.
 */
import { bytesCompare } from "../../base/bytes";
import { valuePtr } from "../../keyspace/entry";
import { lpFirst, lpLast, lpNext, lpPrev } from "../../structures/listpack";
import { foundAt, foundScore, isPaged, isSmall, zsetCount, zsetFind } from "./edit";
import {
  elementMember,
  elementMemberLength,
  largeRoot,
} from "./large";
import { pagedBefore, pagedBeforeMember, pagedCompareAt, pagedRank, pagedScoreAt } from "./paged";
import {
  memberCompare,
  scoreAt,
  smallBefore,
  smallLength,
  smallRank,
} from "./small";
import { BY_MEMBER, BY_SCORE, elementScore, treeBefore, treeRank, treeSelect } from "../../structures/btree";

/** The range that `zsetLexRange` found last. */
let rangeStart: u32 = 0;
let rangeCount: u32 = 0;

export function zsetRangeStart(): u32 {
  return rangeStart;
}

export function zsetRangeCount(): u32 {
  return rangeCount;
}

/** Elements with a lower score, or the same if `included`. */
export function zsetBefore(entry: u32, score: f64, included: bool): u32 {
  const value = valuePtr(entry);
  return isSmall(entry)
    ? smallBefore(value, score, included)
    : isPaged(entry)
    ? pagedBefore(value, score, included)
    : treeBefore(largeRoot(value), BY_SCORE, score, 0, 0, included);
}

/**
 * `zsetBefore` for a caller that reads no element from the rank `enough` on, so any count
 * that reaches it will do. The far end of a long range in a paged set is not fetched.
 */
// @ts-ignore: decorator
@inline
export function zsetBeforeWithin(entry: u32, score: f64, included: bool, enough: u64): u32 {
  if (isPaged(entry) && enough - 1 < <u64>zsetCount(entry)) {
    if (pagedScoreAt(valuePtr(entry), <u32>enough - 1) < score) return <u32>enough;
  }
  return zsetBefore(entry, score, included);
}

/** The rank of a member, -1 if it is not there; its score is in `foundScore`. */
export function zsetRank(entry: u32, ptr: u32, length: u32): i32 {
  if (!zsetFind(entry, ptr, length)) return -1;
  const value = valuePtr(entry);
  return <i32>(isSmall(entry)
    ? smallRank(value, foundAt)
    : isPaged(entry)
    ? pagedRank(value, ptr, length, foundScore)
    : treeRank(largeRoot(value), foundAt));
}

// --------------------------------------------------------- ranges of members

/** Kinds of an end of a range of members. */
export const LEX_INCLUDED: u32 = 0;
export const LEX_EXCLUDED: u32 = 1;
/** Before, and behind, every member: `-` and `+`. */
export const LEX_LEAST: u32 = 2;
export const LEX_GREATEST: u32 = 3;

let minPtr: u32 = 0;
let minLength: u32 = 0;
let minKind: u32 = 0;
let maxPtr: u32 = 0;
let maxLength: u32 = 0;
let maxKind: u32 = 0;

/** The bound that `lexParse` read last. */
let lexKind: u32 = 0;

/** Reads the kind of an end; all but `-` and `+` have the member behind one byte. */
export function lexParse(ptr: u32, length: u32): bool {
  if (length == 0) return false;
  const first = load<u8>(ptr);
  const isAlone = length == 1 || load<u8>(ptr, 1) == 0;
  if (first == 0x28) lexKind = LEX_EXCLUDED;
  else if (first == 0x5b) lexKind = LEX_INCLUDED;
  else if (first == 0x2d && isAlone) lexKind = LEX_LEAST;
  else if (first == 0x2b && isAlone) lexKind = LEX_GREATEST;
  else return false;
  return true;
}

/** Whether a member, by its order to the lower end, is not below it. */
// @ts-ignore: decorator
@inline
function reachesMin(order: i32): bool {
  return minKind == LEX_EXCLUDED ? order > 0 : order >= 0;
}

function smallReachesMin(at: u32): bool {
  if (minKind >= LEX_LEAST) return minKind == LEX_LEAST;
  return reachesMin(memberCompare(at, minPtr, minLength));
}

function smallKeepsMax(at: u32): bool {
  if (maxKind >= LEX_LEAST) return maxKind == LEX_GREATEST;
  const order = memberCompare(at, maxPtr, maxLength);
  return maxKind == LEX_EXCLUDED ? order < 0 : order <= 0;
}

/** Whether no member could lie between the ends. */
function isEmptyRange(): bool {
  if (minKind == LEX_GREATEST || maxKind == LEX_LEAST) return true;
  if (minKind == LEX_LEAST || maxKind == LEX_GREATEST) return false;
  const order = bytesCompare(minPtr, minLength, maxPtr, maxLength);
  return order > 0 ||
    order == 0 && (minKind == LEX_EXCLUDED || maxKind == LEX_EXCLUDED);
}

/**
 * Members from the first that reaches the lower end on, or, from behind, from
 * the last that keeps to the upper end back: as Redis walks, which tells where
 * scores differ.
 */
function smallLexRange(lp: u32, reverse: bool): void {
  if (lpFirst(lp) == 0) return;
  if (!smallReachesMin(lpPrev(lp, lpLast(lp)))) return;
  if (!smallKeepsMax(lpFirst(lp))) return;
  let at = reverse ? lpPrev(lp, lpLast(lp)) : lpFirst(lp);
  let skipped: u32 = 0;
  while (at != 0 && !(reverse ? smallKeepsMax(at) : smallReachesMin(at))) {
    at = smallStep(lp, at, reverse);
    skipped++;
  }
  let count: u32 = 0;
  while (at != 0 && (reverse ? smallReachesMin(at) : smallKeepsMax(at))) {
    at = smallStep(lp, at, reverse);
    count++;
  }
  rangeCount = count;
  rangeStart = reverse ? smallLength(lp) - skipped - count : skipped;
}

/** The member behind another, or in front of it. */
function smallStep(lp: u32, at: u32, reverse: bool): u32 {
  if (!reverse) return lpNext(lp, lpNext(lp, at));
  const score = lpPrev(lp, at);
  return score == 0 ? 0 : lpPrev(lp, score);
}

/** Whether all members lie below, or above, the range: Redis looks at these first. */
function largeIsOutside(entry: u32, length: u32): bool {
  if (minKind != LEX_LEAST && !reachesMin(compareAt(entry, length - 1, minPtr, minLength))) return true;
  if (maxKind == LEX_GREATEST) return false;
  const order = compareAt(entry, 0, maxPtr, maxLength);
  return maxKind == LEX_EXCLUDED ? order >= 0 : order > 0;
}

/** Whether all members have the same score. Only then do all encodings agree on a range of members. */
export function zsetHasOneScore(entry: u32): bool {
  const value = valuePtr(entry);
  const least = isSmall(entry)
    ? scoreAt(lpNext(value, lpFirst(value)))
    : isPaged(entry)
    ? pagedScoreAt(value, 0)
    : elementScore(treeSelect(largeRoot(value), 0));
  return zsetBefore(entry, least, true) == zsetCount(entry);
}

/** The order of the member at a rank of a large or paged set and another one. */
function compareAt(entry: u32, rank: u32, ptr: u32, length: u32): i32 {
  if (isPaged(entry)) return pagedCompareAt(valuePtr(entry), rank, ptr, length);
  const element = treeSelect(largeRoot(valuePtr(entry)), rank);
  return bytesCompare(
    elementMember(element),
    elementMemberLength(element),
    ptr,
    length,
  );
}

/** The number of lower members in a large or paged set, with an equal one if `included`. */
function beforeMember(entry: u32, ptr: u32, length: u32, included: bool): u32 {
  return isPaged(entry)
    ? pagedBeforeMember(valuePtr(entry), ptr, length, included)
    : treeBefore(largeRoot(valuePtr(entry)), BY_MEMBER, 0, ptr, length, included);
}

function largeLexRange(entry: u32): void {
  const length = zsetCount(entry);
  if (largeIsOutside(entry, length)) return;
  const start: u32 = minKind == LEX_LEAST
    ? 0
    : beforeMember(entry, minPtr, minLength, minKind == LEX_EXCLUDED);
  const end = maxKind == LEX_GREATEST
    ? length
    : beforeMember(entry, maxPtr, maxLength, maxKind == LEX_INCLUDED);
  if (end <= start) return;
  rangeStart = start;
  rangeCount = end - start;
}

/**
 * The members between two texts, each with its first byte, which `lexParse` has
 * accepted. `reverse` tells where Redis would begin.
 */
export function zsetLexRange(
  entry: u32,
  min: u32,
  minTextLength: u32,
  max: u32,
  maxTextLength: u32,
  reverse: bool,
): void {
  lexParse(min, minTextLength);
  minKind = lexKind;
  minPtr = min + 1;
  minLength = minTextLength - 1;
  lexParse(max, maxTextLength);
  maxKind = lexKind;
  maxPtr = max + 1;
  maxLength = maxTextLength - 1;
  rangeStart = 0;
  rangeCount = 0;
  if (isEmptyRange()) return;
  if (isSmall(entry)) smallLexRange(valuePtr(entry), reverse);
  else largeLexRange(entry);
}
