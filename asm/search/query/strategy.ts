/** Chooses how a segment is evaluated: as one term, as a sparse intersection of terms, or else by windows. */
import { PLAN_AND, PLAN_EXPANSION, PLAN_OR, SCORER_BM25STD, SCORER_NONE } from "../constants";
import { NO_BLOCK } from "../cursor";
import { setBit, WINDOW } from "../window";
import { LEAPING_TERMS_MAX } from "./leapfrog";
import { Node, PLAN_TERM, Query, TermNode } from "./plan";

/** In postings that are marked in a bitmap: the cost of looking a document up in all terms, and of a window. */
const LEAP_POSTINGS: u64 = 10;
const WINDOW_POSTINGS: u64 = 256;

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

/**
 * The lowest descendant that has the matches of a node, with its `factor` set. The nodes down
 * to it are marked as matching at offset 0, where `leapfrog.ts` has positions compared.
 */
function reduce(node: Node, factor: f64): Node {
  node.factor = factor == 0 ? 0 : factor * node.weight;
  node.hasMatches = true;
  setBit(node.bits, 0);
  for (let child = node.firstChild; child; child = child.nextSibling) child.hasMatches = false;
  const only = onlyChild(node);
  return only ? reduce(only, node.factor) : node;
}

/** The node as a term that the segment has, or null. */
function presentTerm(node: Node): TermNode {
  return changetype<TermNode>(node.kind == PLAN_TERM && !isAbsent(node) ? changetype<u32>(node) : 0);
}

/** Sets the query's `singleTerm` and `intersection`, after its nodes have been bound. */
export function chooseStrategy(query: Query): void {
  query.singleTerm = changetype<TermNode>(0);
  query.intersection = changetype<Node>(0);
  query.nextBlock = NO_BLOCK;
  if (query.hits.column != 0 || query.marks != 0 || query.scorer != SCORER_BM25STD && query.scorer != SCORER_NONE) return;
  const node = reduce(query.root, query.scorer == SCORER_NONE ? 0 : 1);
  query.singleTerm = presentTerm(node);
  if (node.kind != PLAN_AND || node.childCount > LEAPING_TERMS_MAX) return;
  let windowsCost = <u64>query.live.limit * WINDOW_POSTINGS / WINDOW;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    child.onlyTerm = presentTerm(reduce(child, node.factor));
    if (!child.onlyTerm) return;
    windowsCost += child.onlyTerm.cursor.term.count;
  }
  if (LEAP_POSTINGS * node.rarestChild.onlyTerm.cursor.term.count < windowsCost) query.intersection = node;
}
