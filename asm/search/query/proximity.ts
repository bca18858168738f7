/**
 * Compares the positions of words in one document, for phrases, `SLOP` and `INORDER`, and
 * for the scorers that favor near words. A compound node has the positions of all its
 * children that match. Children without positions, such as tags, are ignored.
 *
 * Positions count through all fields, and a posting has one mask for all of its positions. A
 * document with words in several fields therefore has a posting of *field starts*: its mask
 * has those fields, and its positions are the first of each but the lowest.
 *
 *   scratch: | Run, one per child with positions | the positions of the runs |
 */
import { sortWords, wordAt } from "../arrays";
import { PLAN_AND, PLAN_NOT, PLAN_OR } from "../constants";
import { Cursor } from "../cursor";
import { addEffort, effort } from "../effort";
import { unpack } from "../postings";
import { LISTED, setBitIf, windowClear, windowList } from "../window";
import { Node, PLAN_TERM, Query, TermNode } from "./plan";

/** A query that needs more for the positions in one document fails. */
const POSITION_BYTES_MAX: u64 = 256 << 20;

/** So does one that needs more comparisons to give each child a word of its own in one document. */
const ASSIGNMENT_STEPS_MAX: u32 = 1 << 26;

/** The ascending positions of a child that have not been passed, as offsets into the scratch area. */
@unmanaged
export class Run {
  at: u32;
  end: u32;
  /** The position that is assigned to the child. */
  taken: u32;
  /** `assign` has reached these runs, in the order of their `next`, each from its `claimant`. */
  next: Run;
  /** The run that could take this one's position. */
  claimant: Run;
}

// @ts-ignore: decorator
@inline
function runAt(scratch: u32, index: u32): Run {
  return changetype<Run>(scratch + index * offsetof<Run>());
}

/** Writes the positions of a node at the offset `end` of the scratch area, and returns their end. */
function gather(query: Query, node: Node, offset: u32, end: u32, checksFields: bool): u32 {
  if (node.kind != PLAN_TERM) return gatherChildren(query, node, offset, end, checksFields);
  const term = changetype<TermNode>(node);
  const cursor = term.cursor;
  cursor.seek(query.base + offset);
  const count = cursor.positionCountAt(cursor.at);
  if (!reserve(query, <u64>end + (<u64>count << 2))) return end;
  cursor.readPositions(cursor.at, query.workspace.scratch + end);
  addEffort(8 + count);
  if (checksFields && term.hasForeignPositions) return keepInFields(query, term, offset, end, end + (count << 2));
  return end + (count << 2);
}

/** Keeps those of a term's positions between two offsets of the scratch area that are in its fields, and returns their end. */
function keepInFields(query: Query, term: TermNode, offset: u32, start: u32, end: u32): u32 {
  const cursor = term.fieldStarts.cursor;
  if (term.fieldStarts.nextDoc == u32.MAX_VALUE || !cursor.seek(query.base + offset)) return end;
  const count = cursor.positionCountAt(cursor.at);
  if (!reserve(query, <u64>end + (<u64>count << 2))) return end;
  const scratch = query.workspace.scratch;
  cursor.readPositions(cursor.at, scratch + end);
  addEffort(8 + count);
  // The lowest of these is the field of the current position.
  let fields = cursor.maskAt(cursor.at);
  let passed: u32 = 0;
  let kept = start;
  for (let at = start; at < end; at += 4) {
    const position = load<u32>(scratch + at);
    for (; passed < count && wordAt(scratch + end, passed) <= position; passed++) fields &= fields - 1;
    if ((fields & -fields & term.fieldMask) == 0) continue;
    store<u32>(scratch + kept, position);
    kept += 4;
  }
  return kept;
}

function gatherChildren(query: Query, node: Node, offset: u32, end: u32, checksFields: bool): u32 {
  if (node.kind == PLAN_NOT) return end;
  const start = end;
  let isSorted = true;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    addEffort(1);
    if (!child.has(offset)) continue;
    const previousEnd = end;
    end = gather(query, child, offset, end, checksFields);
    if (previousEnd != start && end != previousEnd) isSorted = false;
  }
  if (!isSorted) sortWords(query.workspace.scratch + start, end - start >> 2);
  return end;
}

// @ts-ignore: decorator
@inline
function reserve(query: Query, bytes: u64): bool {
  if (bytes <= <u64>query.workspace.scratchBytes) return true;
  if (bytes <= POSITION_BYTES_MAX && query.workspace.reserveScratch(bytes)) return true;
  query.isOutOfMemory = true;
  if (bytes > POSITION_BYTES_MAX) query.hasTooManyPositions = true;
  return false;
}

/** Fills in the runs of a node's children, and returns their number. */
function gatherRuns(query: Query, node: Node, offset: u32, checksFields: bool): u32 {
  let end = node.childCount * <u32>offsetof<Run>();
  if (!reserve(query, end)) return 0;
  let count: u32 = 0;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (!child.has(offset)) continue;
    const start = end;
    end = gather(query, child, offset, end, checksFields);
    if (end == start) continue;
    const run = runAt(query.workspace.scratch, count++);
    run.at = start;
    run.end = end;
  }
  return count;
}

/** Whether the children of an intersection are near enough in the document at this offset. */
export function isWithinSlop(query: Query, node: Node, offset: u32): bool {
  const count = gatherRuns(query, node, offset, true);
  if (count < 2) return true;
  const spanMax = <u64>node.slop + count - 1;
  const scratch = query.workspace.scratch;
  return node.isInOrder ? hasOrderedSpan(scratch, count, spanMax) : hasSpan(query, count, spanMax);
}

/** Whether an intersection is of two terms in order, as most phrases are. */
export function isOrderedPair(node: Node): bool {
  return node.isInOrder && node.childCount == 2 && node.firstChild.kind == PLAN_TERM && node.lastChild.kind == PLAN_TERM;
}

/** Keeps those of an ordered pair's bits for which `isWithinSlop` holds, and returns whether there are any. */
export function matchOrderedPair(query: Query, node: Node): bool {
  const left = changetype<TermNode>(node.firstChild).cursor;
  const right = changetype<TermNode>(node.lastChild).cursor;
  const end = windowList(node.bits);
  let any: u32 = 0;
  windowClear(node.bits);
  for (let at = LISTED; at < end; at += 4) {
    const offset = load<u32>(at);
    left.seek(query.base + offset);
    right.seek(query.base + offset);
    const isMatch = <u32>isPairWithinSlop(query, node, offset);
    setBitIf(node.bits, offset, isMatch);
    any |= isMatch;
  }
  return any != 0;
}

/** `isWithinSlop` for an ordered pair whose cursors are at the document. */
export function isPairWithinSlop(query: Query, node: Node, offset: u32): bool {
  const left = changetype<TermNode>(node.firstChild);
  const right = changetype<TermNode>(node.lastChild);
  if (left.cursor.block && right.cursor.block) {
    if (!followsWithin(left.cursor, right.cursor, <u32>node.slop + 1)) return false;
    if (!left.hasForeignPositions && !right.hasForeignPositions) return true;
  }
  return isWithinSlop(query, node, offset);
}

/** `hasOrderedSpan` for the current postings of two blocks, whose positions are read in place. */
// @ts-ignore: decorator
@inline
function followsWithin(left: Cursor, right: Cursor, spanMax: u32): bool {
  if (!left.hasStarts) left.findStarts(left.block);
  if (!right.hasStarts) right.findStarts(right.block);
  let i = wordAt(left.starts, left.at);
  let j = wordAt(right.starts, right.at);
  const leftEnd = wordAt(left.starts, left.at + 1);
  const rightEnd = wordAt(right.starts, right.at + 1);
  addEffort(8 + (leftEnd - i) + (rightEnd - j));
  if (i == leftEnd || j == rightEnd) return true;
  const leftGaps = left.block.positions;
  const rightGaps = right.block.positions;
  const leftWidth = <u32>left.block.positionWidth;
  const rightWidth = <u32>right.block.positionWidth;
  let first = unpack(leftGaps, leftWidth, i++);
  let second = unpack(rightGaps, rightWidth, j++);
  while (<u64>second - <u64>first - 1 >= <u64>spanMax) {
    // Both are mostly at their ends, and one branch for that is predicted better than two.
    if (<u32>(i == leftEnd) & <u32>(j == rightEnd)) return false;
    if (second <= first ? j == rightEnd : i == leftEnd) return false;
    if (second <= first) second += unpack(rightGaps, rightWidth, j++);
    else first += unpack(leftGaps, leftWidth, i++);
  }
  return true;
}

/** Whether one position of each run, each after that of the previous run, fits in a span. */
function hasOrderedSpan(scratch: u32, count: u32, spanMax: u64): bool {
  const head = runAt(scratch, 0);
  for (; head.at < head.end; head.at += 4) {
    const first = load<u32>(scratch + head.at);
    let last = first;
    let i: u32 = 1;
    for (; i < count; i++) {
      const run = runAt(scratch, i);
      while (load<u32>(scratch + run.at) <= last) if ((run.at += 4) == run.end) return false;
      last = load<u32>(scratch + run.at);
      if (<u64>(last - first) + (count - 1 - i) > spanMax) break;
    }
    if (i == count) return true;
  }
  return false;
}

/** Whether one position of each run, all of them different, fits in a span. */
function hasSpan(query: Query, count: u32, spanMax: u64): bool {
  if (query.hasTooManyPositions) return false;
  const scratch = query.workspace.scratch;
  const startEffort = effort;
  let triedFirst: i64 = -1;
  while (true) {
    let lowest = runAt(scratch, 0);
    let greatest: u32 = 0;
    for (let i: u32 = 0; i < count; i++) {
      const run = runAt(scratch, i);
      const position = load<u32>(scratch + run.at);
      if (position < load<u32>(scratch + lowest.at)) lowest = run;
      greatest = max(greatest, position);
    }
    const first = load<u32>(scratch + lowest.at);
    if (<u64>(greatest - first) <= spanMax && <i64>first != triedFirst) {
      triedFirst = first;
      let assigned: u32 = 0;
      while (assign(query, assigned, spanMax + first, startEffort)) if (++assigned == count) return true;
      if (query.hasTooManyPositions) return false;
    }
    if ((lowest.at += 4) == lowest.end) return false;
  }
}

/**
 * Gives the run at `index` a position up to `last` that no earlier run has, and returns whether
 * there is one. Earlier runs may move to other positions for that: this is the breadth-first
 * search for an augmenting path of a bipartite matching.
 */
function assign(query: Query, index: u32, last: u64, startEffort: u32): bool {
  const scratch = query.workspace.scratch;
  const root = runAt(scratch, index);
  for (let i: u32 = 0; i <= index; i++) runAt(scratch, i).claimant = runAt(scratch, i).next = changetype<Run>(0);
  let tail = root;
  for (let run = root; run; run = run.next) {
    for (let at = run.at; at < run.end && <u64>load<u32>(scratch + at) <= last; at += 4) {
      const position = load<u32>(scratch + at);
      let i: u32 = 0;
      while (i < index && runAt(scratch, i).taken != position) i++;
      addEffort(1 + i);
      if (effort - startEffort > ASSIGNMENT_STEPS_MAX) {
        query.hasTooManyPositions = query.isOutOfMemory = true;
        return false;
      }
      if (i == index) {
        take(run, position);
        return true;
      }
      const owner = runAt(scratch, i);
      if (owner.claimant) continue;
      owner.claimant = run;
      tail.next = owner;
      tail = owner;
    }
  }
  return false;
}

/** A run takes a free position, its claimant takes the one that it leaves, and so on. */
function take(run: Run, position: u32): void {
  for (; run; run = run.claimant) {
    const left = run.taken;
    run.taken = position;
    position = left;
  }
}

/**
 * The divisor of TFIDF and BM25 scores: the Euclidean norm of the least distances between
 * neighboring children of the root, rounded down.
 */
export function distancePenalty(query: Query, offset: u32): f64 {
  const root = query.root;
  if (root.kind != PLAN_AND && root.kind != PLAN_OR) return 1;
  let matchCount: u32 = 0;
  for (let child = root.firstChild; child; child = child.nextSibling) matchCount += <u32>child.has(offset);
  if (matchCount < 2) return 1;
  const count = gatherRuns(query, root, offset, false);
  const scratch = query.workspace.scratch;
  let sum: f64 = 0;
  for (let i: u32 = 1; i < count; i++) {
    const distance = <f64>leastDistance(scratch, runAt(scratch, i - 1), runAt(scratch, i));
    sum += distance * distance;
  }
  return sum == 0 ? matchCount - 1 : floor(sqrt(sum));
}

/** The least distance between the positions of two runs, or the first that is at most 1. */
function leastDistance(scratch: u32, left: Run, right: Run): u32 {
  let least = u32.MAX_VALUE;
  for (let a = left.at, b = right.at; least > 1 && a < left.end && b < right.end;) {
    const first = load<u32>(scratch + a);
    const second = load<u32>(scratch + b);
    least = min(least, max(first, second) - min(first, second));
    if (first < second) a += 4;
    else b += 4;
  }
  return least;
}
