/** Ranges of a sorted set: how they are given, and which ranks they come down to. */

import { needRounded } from "../../../framework/integers.ts";
import type { Call } from "../../../framework/call.ts";

/** Elements of consecutive ranks. */
export interface Span {
  /** Rank of the first, from the lowest score up. */
  readonly start: number;
  readonly count: number;
}

const NONE: Span = { start: 0, count: 0 };

/** Bounds that a range is given by. */
export type RangeKind = "rank" | "score" | "lex";

/** A range as the arguments have it. */
export interface Range {
  readonly kind: RangeKind;
  /** Argument indexes of the lower and the upper end, or of the ranks. */
  readonly minIndex: number;
  readonly maxIndex: number;
  /** The ends, by rank or score. */
  readonly min: number;
  readonly max: number;
  readonly isMinExcluded: boolean;
  readonly isMaxExcluded: boolean;
}

const NOT_SCORES = "ERR min or max is not a float";

/** Reads a range; replies an error and returns undefined if it is none. */
export function readRange(
  call: Call,
  kind: RangeKind,
  minIndex: number,
  maxIndex: number,
): Range | undefined {
  const { x } = call;
  let min: number | undefined = 0;
  let max: number | undefined = 0;
  let isMinExcluded = false;
  let isMaxExcluded = false;
  if (kind === "rank") {
    min = needRounded(call, minIndex);
    if (min === undefined) return undefined;
    max = needRounded(call, maxIndex);
    if (max === undefined) return undefined;
  } else if (kind === "score") {
    if (!x.boundParse(x.argPtr(minIndex), x.argLength(minIndex))) {
      return call.refuse(NOT_SCORES);
    }
    min = x.boundScore();
    isMinExcluded = x.boundIsExclusive() !== 0;
    if (!x.boundParse(x.argPtr(maxIndex), x.argLength(maxIndex))) {
      return call.refuse(NOT_SCORES);
    }
    max = x.boundScore();
    isMaxExcluded = x.boundIsExclusive() !== 0;
  } else if (
    !x.lexParse(x.argPtr(minIndex), x.argLength(minIndex)) ||
    !x.lexParse(x.argPtr(maxIndex), x.argLength(maxIndex))
  ) {
    return call.refuse("ERR min or max not valid string range item");
  }
  return { kind, minIndex, maxIndex, min, max, isMinExcluded, isMaxExcluded };
}

/** The ranks of a range, which count from the highest score down if `isReverse`. */
export function spanOf(
  call: Call,
  entry: number,
  range: Range,
  isReverse: boolean,
): Span {
  const { x } = call;
  const length = x.zsetCount(entry) >>> 0;
  if (range.kind === "rank") return spanOfRanks(length, range, isReverse);
  if (range.kind === "score") {
    const start = x.zsetBefore(entry, range.min, range.isMinExcluded) >>> 0;
    const end = x.zsetBefore(entry, range.max, !range.isMaxExcluded) >>> 0;
    return end > start ? { start, count: end - start } : NONE;
  }
  x.zsetLexRange(
    entry,
    x.argPtr(range.minIndex),
    x.argLength(range.minIndex),
    x.argPtr(range.maxIndex),
    x.argLength(range.maxIndex),
    isReverse,
  );
  return { start: x.zsetRangeStart() >>> 0, count: x.zsetRangeCount() >>> 0 };
}

function spanOfRanks(length: number, range: Range, isReverse: boolean): Span {
  const first = Math.max(0, range.min < 0 ? range.min + length : range.min);
  const end = range.max < 0 ? range.max + length : range.max;
  const last = Math.min(end, length - 1);
  if (first > end || first >= length) return NONE;
  const count = last - first + 1;
  return { start: isReverse ? length - first - count : first, count };
}

/** Part of a span that LIMIT leaves; a negative `limit` is none, a negative `offset` leaves nothing. */
export function limited(
  span: Span,
  isReverse: boolean,
  offset: number,
  limit: number,
): Span {
  if (offset < 0 || offset >= span.count) return NONE;
  const left = span.count - offset;
  const count = limit < 0 ? left : Math.min(left, limit);
  return {
    start: isReverse
      ? span.start + span.count - offset - count
      : span.start + offset,
    count,
  };
}
