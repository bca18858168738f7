/**
 * Finds the matches of a node in the current window. Each node is given the candidates
 * that are left, so a rare term lets its siblings skip blocks, cells and positions.
 */
import { touch } from "../arrays";
import { boxData, boxLength, boxOf, isNumber } from "../column";
import { PLAN_ALL, PLAN_AND, PLAN_EXPANSION, PLAN_NOT, PLAN_OPTIONAL, PLAN_OR } from "../constants";
import { Cursor } from "../cursor";
import { addEffort } from "../effort";
import { Segment } from "../segment";
import {
  clearBit,
  LISTED,
  nextBit,
  setBitIf,
  WINDOW,
  WINDOW_BYTES,
  windowAnd,
  windowAndNot,
  windowClear,
  windowCopy,
  windowCount,
  windowList,
  windowOr,
} from "../window";
import { latitudeBits, metresFrom } from "./geo";
import { CircleNode, Node, PLAN_CIRCLE, PLAN_SET, PLAN_TERM, Query, RangeNode, SetNode, TermNode } from "./plan";
import { isOrderedPair, isWithinSlop, matchOrderedPair } from "./proximity";

/** From this many candidates among 64 on, comparing all their cells with SIMD is faster. */
const DENSE_CANDIDATES: u64 = 12;
/** Up to this many candidates in a window, few of their cells share a cache line. */
const SPARSE_CANDIDATES: u32 = 384;

/** Sets the node's bits to those of the candidates that match, and returns whether there are any. */
export function matchNode(query: Query, node: Node, candidates: u32): bool {
  addEffort(4);
  return node.hasMatches = evaluate(query, node, candidates);
}

// @ts-ignore: decorator
@inline
function evaluate(query: Query, node: Node, candidates: u32): bool {
  switch (node.kind) {
    case PLAN_TERM:
      return matchTerm(changetype<TermNode>(node), query.base, query.end, candidates);
    case PLAN_AND:
      return matchIntersection(query, node, candidates);
    case PLAN_OR:
    case PLAN_EXPANSION:
      return matchUnion(query, node, candidates);
    case PLAN_NOT:
      return matchNode(query, node.firstChild, candidates)
        ? windowAndNot(node.bits, candidates, node.firstChild.bits)
        : windowCopy(node.bits, candidates);
    case PLAN_OPTIONAL:
      matchNode(query, node.firstChild, candidates);
      return windowCopy(node.bits, candidates);
    case PLAN_ALL:
      return windowCopy(node.bits, candidates);
    case PLAN_SET:
      return windowAnd(node.bits, candidates, changetype<SetNode>(node).docs + (query.base >> 3));
    default:
      return matchColumn(query.segment, changetype<RangeNode>(node), query.base, candidates);
  }
}

function matchIntersection(query: Query, node: Node, candidates: u32): bool {
  for (let child = node.rarestChild; child; child = child.nextRarest) {
    if (!matchNode(query, child, candidates)) return false;
    candidates = child.bits;
  }
  const bits = node.bits;
  windowCopy(bits, candidates);
  if (node.slop < 0) return true;
  if (isOrderedPair(node)) return matchOrderedPair(query, node);
  let hasMatches = false;
  for (let offset = nextBit(bits, 0); offset < WINDOW; offset = nextBit(bits, offset + 1)) {
    if (isWithinSlop(query, node, offset)) hasMatches = true;
    else clearBit(bits, offset);
  }
  return hasMatches;
}

function matchUnion(query: Query, node: Node, candidates: u32): bool {
  let hasMatches = false;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (!matchNode(query, child, candidates)) continue;
    if (hasMatches) windowOr(node.bits, child.bits);
    else hasMatches = windowCopy(node.bits, child.bits);
  }
  return hasMatches;
}

function matchTerm(node: TermNode, base: u32, end: u32, candidates: u32): bool {
  if (node.nextDoc >= end) return false;
  const cursor = node.cursor;
  if (node.probesMax != 0 && windowCount(candidates) <= node.probesMax) return probeTerm(node, base, candidates);
  let isCleared = false;
  let offset = nextBit(candidates, 0);
  while (offset < WINDOW) {
    if (!cursor.seek(base + offset)) {
      node.nextDoc = u32.MAX_VALUE;
      break;
    }
    if (cursor.doc(cursor.at) < end) {
      if (!isCleared) windowClear(node.bits);
      isCleared = true;
      markPostings(cursor, node.bits, base, end, node.fieldMask);
    }
    const last = cursor.doc(cursor.at);
    if (last >= end) {
      node.nextDoc = last;
      break;
    }
    offset = nextBit(candidates, last - base + 1);
  }
  addEffort(32);
  return isCleared && windowAnd(node.bits, node.bits, candidates);
}

/** Looks each of a few candidates up, instead of marking all postings of their blocks. */
function probeTerm(node: TermNode, base: u32, candidates: u32): bool {
  const cursor = node.cursor;
  const end = windowList(candidates);
  let any: u32 = 0;
  windowClear(node.bits);
  for (let at = LISTED; at < end; at += 4) {
    const offset = load<u32>(at);
    if (!cursor.seek(base + offset)) break;
    if (!node.isInFields(cursor.at)) continue;
    const isMatch = <u32>(cursor.doc(cursor.at) == base + offset);
    setBitIf(node.bits, offset, isMatch);
    any |= isMatch;
  }
  addEffort(32 + (end - LISTED));
  return any != 0;
}

/** Marks eight postings at a time while they fit in 64 bits. Returns the first posting for `markPostings`, which is below `end`. */
// @ts-ignore: decorator
@inline
function markDense(cursor: Cursor, bits: u32, base: u32, end: u32): u32 {
  const one: u64 = 1;
  const start = cursor.at;
  let at = start;
  for (const count = cursor.count; at + 8 <= count; at += 8) {
    const docs = cursor.docs + (at << 2);
    const first = load<u32>(docs);
    const last = load<u32>(docs, 28);
    if (last >= end || last - first >= 64) break;
    const marks = one << first | one << load<u32>(docs, 4) | one << load<u32>(docs, 8) | one << load<u32>(docs, 12) |
      one << load<u32>(docs, 16) | one << load<u32>(docs, 20) | one << load<u32>(docs, 24) | one << last;
    // Shifts wrap around, so the marks below the first belong to the next word.
    const own = marks & -(one << first);
    const word = bits + (first - base >> 6 << 3);
    const next = bits + (last - base >> 6 << 3);
    store<u64>(word, load<u64>(word) | own);
    store<u64>(next, load<u64>(next) | marks ^ own);
  }
  return at - <u32>(at != start);
}

/**
 * Sets the bits of the loaded postings from `at` on, which must be ahead of all bits that
 * are set. The cursor stops at the first posting from `end` on, or else at the last.
 */
function markPostings(cursor: Cursor, bits: u32, base: u32, end: u32, fieldMask: u32): void {
  const block = cursor.block;
  const count = cursor.count;
  const checksFields = fieldMask != u32.MAX_VALUE &&
    (!block || block.maskWidth != 0 || (block.maskBase & fieldMask) == 0);
  let at = checksFields ? cursor.at : markDense(cursor, bits, base, end);
  // The word is kept in a register, because reading it back would stall on the last store.
  let wordIndex = cursor.doc(at) - base >> 6;
  let word = load<u64>(bits + (wordIndex << 3));
  for (; at < count; at++) {
    const offset = cursor.doc(at) - base;
    if (offset >= end - base) break;
    if (checksFields && (cursor.maskAt(at) & fieldMask) == 0) continue;
    word = word & -<u64>(offset >> 6 == wordIndex) | <u64>1 << offset;
    wordIndex = offset >> 6;
    store<u64>(bits + (wordIndex << 3), word);
  }
  cursor.at = min(at, count - 1);
}

function matchColumn(segment: Segment, node: RangeNode, base: u32, candidates: u32): bool {
  const column = segment.column(node.column);
  const isCircle = node.kind == PLAN_CIRCLE;
  if (!column.mayHold(segment, base, node.least, isCircle ? Infinity : node.greatest)) return false;
  const comparesInBulk = !isCircle && column.boxCount == 0;
  if (comparesInBulk && base + WINDOW <= column.limit && windowCount(candidates) <= SPARSE_CANDIDATES) {
    return probeColumn(node, column.cellAt(segment, base), candidates);
  }
  let any: u64 = 0;
  for (let at: u32 = 0; at < WINDOW_BYTES; at += 8) {
    const first = base + (at << 3);
    let word = load<u64>(candidates + at);
    if (comparesInBulk && popcnt(word) >= DENSE_CANDIDATES && first + 64 <= column.limit) {
      word &= compareCells(column.cellAt(segment, first), node.least, node.greatest);
    } else {
      for (let rest = word; rest != 0; rest &= rest - 1) {
        word ^= <u64>!cellMatches(segment, node, column.cell(segment, first + <u32>ctz(rest))) << ctz(rest);
      }
    }
    store<u64>(node.bits + at, word);
    any |= word;
  }
  addEffort(isCircle ? 4 * WINDOW : WINDOW >> 1);
  return any != 0;
}

/** Compares the cells of a few candidates in a loop without branches, so that their cache misses overlap. */
function probeColumn(node: RangeNode, cells: u32, candidates: u32): bool {
  const least = node.least;
  const greatest = node.greatest;
  const end = windowList(candidates);
  let any: u32 = 0;
  windowClear(node.bits);
  for (let at = LISTED; at < end; at += 4) touch(cells + (load<u32>(at) << 3));
  for (let at = LISTED; at < end; at += 4) {
    const value = load<f64>(cells + (load<u32>(at) << 3));
    const isMatch = <u32>(value >= least) & <u32>(value <= greatest);
    setBitIf(node.bits, load<u32>(at), isMatch);
    any |= isMatch;
  }
  addEffort(64 + (end - LISTED));
  return any != 0;
}

/** One bit for each of 64 cells: whether it is a number in the range. */
function compareCells(cells: u32, least: f64, greatest: f64): u64 {
  const low = f64x2.splat(least);
  const high = f64x2.splat(greatest);
  let word: u64 = 0;
  for (let i: u32 = 0; i < 64; i += 4) {
    const a = v128.load(cells + (i << 3));
    const b = v128.load(cells + (i << 3), 16);
    const inA = v128.and(f64x2.ge(a, low), f64x2.le(a, high));
    const inB = v128.and(f64x2.ge(b, low), f64x2.le(b, high));
    word |= <u64>i32x4.bitmask(i16x8.narrow_i32x4_s(inA, inB)) << i;
  }
  return word;
}

// @ts-ignore: decorator
@inline
function cellMatches(segment: Segment, node: RangeNode, cell: u64): bool {
  return isNumber(cell) ? valueMatches(node, reinterpret<f64>(cell)) : boxMatches(node, boxOf(segment, cell));
}

function boxMatches(node: RangeNode, box: u32): bool {
  if (box == 0) return false;
  addEffort(boxLength(box));
  for (let at: u32 = 0; at + 8 <= boxLength(box); at += 8) {
    if (valueMatches(node, load<f64>(boxData(box) + at))) return true;
  }
  return false;
}

// @ts-ignore: decorator
@inline
function valueMatches(node: RangeNode, value: f64): bool {
  if (node.kind != PLAN_CIRCLE) return <bool>(<u32>(value >= node.least) & <u32>(value <= node.greatest));
  const circle = changetype<CircleNode>(node);
  const bits = latitudeBits(value);
  return bits >= circle.least && bits <= circle.greatest &&
    metresFrom(value, circle.longitude, circle.latitude) <= circle.radiusMetres;
}
