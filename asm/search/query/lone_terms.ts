/**
 * Most matches of a union have only one of its terms, so that term's posting decides whether
 * they become hits. Those that cannot are dropped a block at a time, before any is scored.
 */
import { PLAN_NOT } from "../constants";
import { addEffort } from "../effort";
import { nextBit, setBit, WINDOW, WINDOW_BYTES, windowAnd, windowAndNot, windowClear, windowCount, windowOr } from "../window";
import { Contender, CONTENDER_BYTES, CONTENDERS, leastFrequency, listContenders, neededScore, NO_FREQUENCY } from "./bm25";
import { Node, PLAN_TERM, Query, TermNode } from "./plan";

/** Fewer matches in a window are scored faster than they are filtered. */
const MATCHES_MIN: u32 = 32;

/** The documents that have a term, those that are to be scored, and working space. */
const SEEN = <u32>memory.data(WINDOW_BYTES, 16);
const KEPT = <u32>memory.data(WINDOW_BYTES, 16);
const OWN = <u32>memory.data(WINDOW_BYTES, 16);

/** Removes matches of the root that cannot beat the threshold by BM25STD, and returns whether any are left. */
export function dropWeakMatches(query: Query): bool {
  const root = query.root;
  if (windowCount(root.bits) < MATCHES_MIN) return true;
  windowClear(SEEN);
  windowClear(KEPT);
  keepShared(root);
  keepContenders(query, root, 1);
  return windowAnd(root.bits, root.bits, KEPT);
}

function isScored(node: Node): bool {
  return node.hasMatches && node.weight != 0 && node.kind != PLAN_NOT;
}

/** Keeps the documents that get a score from several terms, or from another kind of leaf. */
function keepShared(node: Node): void {
  if (!isScored(node)) return;
  addEffort(32);
  if (node.kind == PLAN_TERM) {
    if (windowAnd(OWN, SEEN, node.bits)) windowOr(KEPT, OWN);
    windowOr(SEEN, node.bits);
  } else if (!node.firstChild) windowOr(KEPT, node.bits);
  for (let child = node.firstChild; child; child = child.nextSibling) keepShared(child);
}

/** Keeps the other documents whose term may be enough. */
function keepContenders(query: Query, node: Node, factor: f64): void {
  if (!isScored(node)) return;
  factor *= node.weight;
  for (let child = node.firstChild; child; child = child.nextSibling) keepContenders(query, child, factor);
  if (node.kind != PLAN_TERM || !windowAndNot(OWN, node.bits, KEPT) || !windowAnd(OWN, OWN, query.root.bits)) return;
  if (windowCount(OWN) < MATCHES_MIN) return windowOr(KEPT, OWN);
  const cursor = changetype<TermNode>(node).cursor;
  const score = neededScore(query, factor);
  const base = query.base;
  const last = cursor.blockOf(query.end - 1);
  for (let block = cursor.blockOf(base + nextBit(OWN, 0)); block <= last; block++) {
    const frequencyMin = leastFrequency(query, cursor.term, block, score);
    if (frequencyMin == NO_FREQUENCY) continue;
    cursor.load(block);
    const end = listContenders(query, cursor, frequencyMin, score);
    for (let at = CONTENDERS; at < end; at += CONTENDER_BYTES) {
      const offset = cursor.doc(changetype<Contender>(at).posting) - base;
      if (offset < WINDOW) setBit(KEPT, offset);
    }
  }
}
