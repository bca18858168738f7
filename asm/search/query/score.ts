/**
 * Scores the matches of a window term at a time, with the formulas of RediSearch.
 *
 * For BM25STD, the bounds in the skip entries let a top-k query leave out the windows and
 * blocks in which no document can beat the worst hit so far (block-max pruning, Ding and
 * Suel, 2011). A document in a skipped block gets too low a score, but loses either way.
 */
import { touch } from "../arrays";
import {
  PLAN_AND,
  PLAN_EXPANSION,
  PLAN_NOT,
  PLAN_OR,
  SCORER_BM25,
  SCORER_BM25STD,
  SCORER_DISMAX,
  SCORER_DOCSCORE,
  SCORER_NONE,
  SCORER_TFIDF,
} from "../constants";
import { addEffort } from "../effort";
import { hasBit, LISTED, nextBit, WINDOW, windowAnd, windowAndNot, windowCount, windowList, windowOr } from "../window";
import { blockBound, BOUND_MARGIN, leafScore, SINGLE_BOUND } from "./bm25";
import { dropWeakMatches } from "./lone_terms";
import { Node, PLAN_TERM, Query, TermNode } from "./plan";
import { distancePenalty } from "./proximity";

/** Up to this many matches in a window, few of their lengths share a cache line. */
const SPARSE_MATCHES: u32 = 256;

/** The sums of the leaves' scores by offset in the window. All are 0 between windows. */
const SUMS = <u32>memory.data(WINDOW << 3, 8);

export function clearSums(): void {
  memory.fill(SUMS, 0, WINDOW << 3);
}

/** Sets and returns the bound of a node that has matches. */
function boundNode(query: Query, node: Node, factor: f64): f64 {
  factor *= node.weight;
  let bound: f64 = 0;
  if (node.kind == PLAN_TERM) {
    const cursor = changetype<TermNode>(node).cursor;
    const last = cursor.blockOf(query.end - 1);
    for (let block = cursor.blockOf(query.base); block <= last; block++) {
      bound = max(bound, factor * blockBound(query, cursor.term, block));
    }
  } else if (!node.firstChild) {
    bound = factor * SINGLE_BOUND;
  } else if (node.kind != PLAN_NOT) {
    for (let child = node.firstChild; child; child = child.nextSibling) {
      if (child.hasMatches) bound += boundNode(query, child, factor);
    }
  }
  return node.bound = bound;
}

/**
 * Prepares `takeScore` for the root's matches. Returns one bit for each 64 documents: the
 * matches among them may score above the threshold, and `takeScore` must be called for each.
 */
export function scoreWindow(query: Query, threshold: f64): u64 {
  const scorer = query.scorer;
  if (scorer == SCORER_NONE || scorer == SCORER_DISMAX || scorer == SCORER_DOCSCORE) return u64.MAX_VALUE;
  let excess: f64 = Infinity;
  query.scoredWords = threshold >= 0 ? 0 : u64.MAX_VALUE;
  if (scorer == SCORER_BM25STD && threshold >= 0) {
    const bound = boundNode(query, query.root, 1) * BOUND_MARGIN;
    const scoreMax = query.segment.scoreMax;
    if (bound * scoreMax <= threshold) return 0;
    excess = bound - threshold / scoreMax;
    if (!keepRequired(query.root, query.root.bits, excess) || !dropWeakMatches(query)) return 0;
  }
  addScores(query, query.root, 1, excess);
  return query.scoredWords;
}

/**
 * Removes the matches that lack a descendant without which no document beats the threshold
 * (the required terms of MaxScore, Turtle and Flood, 1995). Returns whether any are left.
 */
function keepRequired(node: Node, bits: u32, excess: f64): bool {
  if (node.kind == PLAN_NOT) return true;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (!child.hasMatches || !(child.bound > excess)) continue;
    if (node.kind != PLAN_AND && !windowAnd(bits, bits, child.bits)) return false;
    if (!keepRequired(child, bits, excess)) return false;
  }
  return true;
}

/** Adds a node's scores to the sums. Blocks whose bound is `excess` below the node's are skipped. */
function addScores(query: Query, node: Node, factor: f64, excess: f64): void {
  factor *= node.weight;
  if (factor == 0 || node.kind == PLAN_NOT) return;
  const bits = node.bits;
  if (node.kind == PLAN_TERM) {
    const term = changetype<TermNode>(node);
    if (windowCount(bits) <= SPARSE_MATCHES) addSparseScores(query, term, factor, node.bound - excess);
    else addTermScores(query, term, factor, node.bound - excess);
  } else if (!node.firstChild) {
    query.scoredWords = u64.MAX_VALUE;
    for (let offset = nextBit(bits, 0); offset < WINDOW; offset = nextBit(bits, offset + 1)) {
      addToSum(offset, factor * leafScore(query, 1, query.base + offset));
    }
  }
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (!child.hasMatches) continue;
    child.hasMatches = windowAnd(child.bits, child.bits, bits);
    if (!child.hasMatches) continue;
    if (node.kind == PLAN_EXPANSION) windowAndNot(bits, bits, child.bits);
    addScores(query, child, factor, excess);
  }
  // The bits of an expansion have served as the list of matches that are not scored yet.
  if (node.kind != PLAN_EXPANSION) return;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (child.hasMatches) windowOr(bits, child.bits);
  }
}

// @ts-ignore: decorator
@inline
function addToSum(offset: u32, score: f64): void {
  store<f64>(SUMS + (offset << 3), load<f64>(SUMS + (offset << 3)) + score);
}

/** As `addTermScores`, but looks each match up, and loads their lengths together. */
function addSparseScores(query: Query, node: TermNode, factor: f64, boundMin: f64): void {
  const cursor = node.cursor;
  const base = query.base;
  const end = windowList(node.bits);
  let kept = LISTED;
  let last: u32 = 0;
  let isSkipped = false;
  for (let at = LISTED; at < end; at += 4) {
    const offset = load<u32>(at);
    if (base + offset > last) {
      const block = cursor.blockOf(base + offset);
      last = cursor.lastOf(block);
      isSkipped = boundMin >= 0 && factor * blockBound(query, cursor.term, block) <= boundMin;
    }
    store<u32>(kept, offset);
    kept += <u32>!isSkipped << 2;
  }
  const lengths = kept == LISTED ? 0 : query.segment.item(query.segment.lengths, base, 4);
  for (let at = LISTED; at < kept; at += 4) touch(lengths + (load<u32>(at) << 2));
  for (let at = LISTED; at < kept; at += 4) {
    const offset = load<u32>(at);
    cursor.seek(base + offset);
    addToSum(offset, factor * leafScore(query, cursor.frequencyAt(cursor.at), base + offset));
    query.scoredWords |= <u64>1 << (offset >> 6);
  }
  addEffort(32 + (end - LISTED));
}

function addTermScores(query: Query, node: TermNode, factor: f64, boundMin: f64): void {
  const cursor = node.cursor;
  const base = query.base;
  const bits = node.bits;
  let offset = nextBit(bits, 0);
  while (offset < WINDOW) {
    const block = cursor.blockOf(base + offset);
    const last = cursor.lastOf(block) - base;
    if (boundMin < 0 || factor * blockBound(query, cursor.term, block) > boundMin) {
      query.scoredWords |= u64.MAX_VALUE << (offset >> 6) & u64.MAX_VALUE >> 63 - (min(last, WINDOW - 1) >> 6);
      cursor.seek(base + offset);
      for (let at = cursor.at; at < cursor.count; at++) {
        const doc = cursor.doc(at);
        if (doc >= query.end) break;
        if (hasBit(bits, doc - base)) addToSum(doc - base, factor * leafScore(query, cursor.frequencyAt(at), doc));
      }
      addEffort(2 * (cursor.count - cursor.at));
    }
    offset = nextBit(bits, last + 1);
  }
}

/** The score of the match at an offset. It may be inexact if it is not above the threshold. */
// @ts-ignore: decorator
@inline
export function takeScore(query: Query, offset: u32, threshold: f64): f64 {
  const sum = load<f64>(SUMS + (offset << 3));
  store<f64>(SUMS + (offset << 3), 0);
  return query.scorer == SCORER_BM25STD
    ? sum * query.segment.score(query.base + offset)
    : otherScore(query, offset, sum, threshold);
}

function otherScore(query: Query, offset: u32, sum: f64, threshold: f64): f64 {
  const scorer = query.scorer;
  if (scorer == SCORER_NONE) return 0;
  if (scorer == SCORER_DISMAX) return dismax(query, query.root, offset);
  const segment = query.segment;
  const doc = query.base + offset;
  if (scorer == SCORER_DOCSCORE) return segment.score(doc);
  let score = sum * segment.score(doc);
  if (scorer != SCORER_BM25) {
    const norm = scorer == SCORER_TFIDF ? segment.frequencyMaxOf(doc) : segment.lengthOf(doc);
    score = norm == 0 ? 0 : score / norm;
  }
  return score > threshold ? score / distancePenalty(query, offset) : score;
}

/** The sum of the frequencies in an intersection, and their maximum in a union. */
function dismax(query: Query, node: Node, offset: u32): f64 {
  addEffort(8);
  if (node.kind == PLAN_NOT) return 0;
  if (node.kind == PLAN_TERM) {
    const cursor = changetype<TermNode>(node).cursor;
    cursor.seek(query.base + offset);
    return node.weight * min<f64>(cursor.frequencyAt(cursor.at), query.frequencyMax);
  }
  if (!node.firstChild) return node.weight;
  let score: f64 = 0;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (!child.has(offset)) continue;
    const childScore = dismax(query, child, offset);
    score = node.kind == PLAN_OR ? max(score, childScore) : score + childScore;
    if (node.kind == PLAN_EXPANSION) break;
  }
  return node.weight * score;
}
