/**
 * Runs a query that amounts to one term, a block of postings at a time instead of a window.
 * A rare term then costs nothing for the documents between its postings. A block that cannot
 * have a hit is counted without being decoded, unless some of its postings may not match.
 */
import { touch } from "../arrays";
import { PLAN_AND, PLAN_EXPANSION, PLAN_OR, SCORER_BM25STD, SCORER_NONE } from "../constants";
import { NO_BLOCK } from "../cursor";
import { addEffort } from "../effort";
import { BLOCK_POSTINGS } from "../postings";
import { isAccepted } from "./host";
import { Node, PLAN_TERM, Query, TermNode } from "./plan";
import { blockBound, BOUND_MARGIN, frequencyBound, leafScore } from "./score";

/** The search for the least frequency that can make a hit ends here. */
const FREQUENCY_TRIED_MAX: u32 = 8;

/** A match that may become a hit. Those of a block are listed first, so that their cache misses overlap. */
@unmanaged
export class Contender {
  doc: u32;
  frequency: u32;
}

const CONTENDERS = <u32>memory.data(BLOCK_POSTINGS * offsetof<Contender>(), 4);

/** Whether a node that has just been bound matches nothing, because the segment lacks its terms. */
function isAbsent(node: Node): bool {
  if (node.kind == PLAN_TERM) return changetype<TermNode>(node).nextDoc == u32.MAX_VALUE;
  if (node.kind != PLAN_OR && node.kind != PLAN_EXPANSION) return false;
  for (let child = node.firstChild; child; child = child.nextSibling) if (!isAbsent(child)) return false;
  return true;
}

/** The child whose matches are those of the node; null if there is none. */
function onlyChild(node: Node): Node {
  const none = changetype<Node>(0);
  if (node.kind == PLAN_AND) return node.childCount == 1 ? node.firstChild : none;
  if (node.kind != PLAN_OR && node.kind != PLAN_EXPANSION) return none;
  let only = none;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (isAbsent(child)) continue;
    if (only) return none;
    only = child;
  }
  return only;
}

/** Sets the query's `singleTerm` and `singleFactor`, after its nodes have been bound. */
export function findSingleTerm(query: Query): void {
  query.singleTerm = changetype<TermNode>(0);
  query.nextBlock = NO_BLOCK;
  if (query.hits.column != 0 || query.marks != 0 || query.scorer != SCORER_BM25STD && query.scorer != SCORER_NONE) return;
  let factor: f64 = query.scorer == SCORER_NONE ? 0 : 1;
  for (let node = query.root; node; node = onlyChild(node)) {
    if (factor != 0) factor *= node.weight;
    if (node.kind != PLAN_TERM || isAbsent(node)) continue;
    query.singleTerm = changetype<TermNode>(node);
    query.singleFactor = factor;
  }
}

/** Evaluates the postings from the query's position to the end of their block. */
export function collectBlock(query: Query): void {
  const node = query.singleTerm;
  const cursor = node.cursor;
  const term = cursor.term;
  const live = query.live;
  const first = max<u32>(query.position, 1);
  if (term.count == 0 || first > cursor.lastOf(term.blockCount)) {
    query.position = live.limit;
    return;
  }
  const block = query.nextBlock == NO_BLOCK ? cursor.blockOf(first) : query.nextBlock;
  const last = cursor.lastOf(block);
  const frequencyMin = leastFrequency(query, block);
  const matchesAll = !live.hasGarbage && node.fieldMask == u32.MAX_VALUE && !query.asksHost &&
    last < live.limit && first == (block == 0 ? 1 : cursor.lastOf(block - 1) + 1);
  query.position = last + 1;
  query.nextBlock = block + 1;
  addEffort(8);
  if (matchesAll && frequencyMin == u32.MAX_VALUE) {
    query.matchCount += min(BLOCK_POSTINGS, term.count - block * BLOCK_POSTINGS);
    return;
  }
  cursor.seek(first);
  addEffort(cursor.count);
  let end = CONTENDERS;
  for (let at = cursor.at; at < cursor.count; at++) {
    if (!matchesAll && !isMatch(query, at)) continue;
    query.matchCount++;
    if (frequencyMin == u32.MAX_VALUE) continue;
    const contender = changetype<Contender>(end);
    contender.doc = cursor.doc(at);
    contender.frequency = cursor.frequencyAt(at);
    end += <u32>(contender.frequency >= frequencyMin) * <u32>offsetof<Contender>();
  }
  offerAll(query, end);
}

/** A posting of a block needs this frequency to become a hit; `u32.MAX_VALUE` if none can. */
function leastFrequency(query: Query, block: u32): u32 {
  if (query.hits.limit == 0) return u32.MAX_VALUE;
  const threshold = query.hits.threshold;
  if (!(threshold >= 0)) return 0;
  const term = query.singleTerm.cursor.term;
  const factor = query.singleFactor * query.segment.scoreMax * BOUND_MARGIN;
  if (factor * blockBound(query, term, block) <= threshold) return u32.MAX_VALUE;
  let frequency: u32 = 1;
  while (frequency < FREQUENCY_TRIED_MAX && factor * frequencyBound(query, term, block, frequency) <= threshold) {
    frequency++;
  }
  return frequency;
}

// @ts-ignore: decorator
@inline
function isMatch(query: Query, posting: u32): bool {
  const node = query.singleTerm;
  const doc = node.cursor.doc(posting);
  return query.live.has(doc) &&
    (node.fieldMask == u32.MAX_VALUE || (node.cursor.maskAt(posting) & node.fieldMask) != 0) &&
    (!query.asksHost || isAccepted(query, doc));
}

/** Scores the contenders up to an address, and offers them to the query's hits. */
function offerAll(query: Query, end: u32): void {
  const segment = query.segment;
  const factor = query.singleFactor;
  for (let at = CONTENDERS; at < end && factor != 0; at += offsetof<Contender>()) {
    touch(segment.item(segment.lengths, changetype<Contender>(at).doc, 4));
  }
  let threshold = query.hits.threshold;
  for (let at = CONTENDERS; at < end; at += offsetof<Contender>()) {
    const doc = changetype<Contender>(at).doc;
    const score = factor == 0 ? 0 : factor * leafScore(query, changetype<Contender>(at).frequency, doc) * segment.score(doc);
    if (score <= threshold) continue;
    if (!query.hits.offer(segment, doc, query.firstId + doc, score)) query.isOutOfMemory = true;
    threshold = query.hits.threshold;
    addEffort(4);
  }
}
