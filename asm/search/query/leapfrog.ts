/**
 * Runs a sparse intersection of terms a document at a time: each cursor in turn seeks the
 * document at which the last has stopped. A match is checked while its blocks are loaded, so
 * none is decoded twice. Matches are scored in batches, so that the cache misses for their
 * lengths overlap.
 *
 *   a match in the batch: | u32 document | u32 frequency of each term |
 */
import { touch } from "../arrays";
import { addEffort, effort, STEP_EFFORT } from "../effort";
import { leafScore } from "./bm25";
import { isAccepted } from "./host";
import { Node, Query } from "./plan";
import { isOrderedPair, isPairWithinSlop, isWithinSlop } from "./proximity";

export const LEAPING_TERMS_MAX: u32 = 63;
/** The last match of a batch begins below this offset. */
const BATCH_BYTES: u32 = 512;
const BATCH = <u32>memory.data(BATCH_BYTES + (1 + LEAPING_TERMS_MAX << 2), 4);

/** Evaluates the documents from the query's position until a batch is full or the step ends. */
export function collectIntersection(query: Query): void {
  const node = query.intersection;
  const limit = query.live.limit;
  const lead = node.rarestChild.onlyTerm.cursor;
  let end = BATCH;
  let doc = lead.seek(max<u32>(query.position, 1)) ? lead.doc(lead.at) : limit;
  while (doc < limit && end < BATCH + BATCH_BYTES) {
    let next = doc;
    for (let child = node.rarestChild.nextRarest; child && next == doc; child = child.nextRarest) {
      const cursor = child.onlyTerm.cursor;
      next = cursor.seek(doc) ? cursor.doc(cursor.at) : limit;
      addEffort(8);
    }
    if (next == doc) {
      if (isMatch(query, node, next++)) {
        query.matchCount++;
        if (query.hits.limit != 0) end = putMatch(node, doc, end);
      }
    }
    if (lead.at + 1 < lead.count && lead.doc(lead.at + 1) >= next) doc = lead.doc(++lead.at);
    else doc = lead.seek(next) ? lead.doc(lead.at) : limit;
    if (effort >= STEP_EFFORT) break;
  }
  query.position = doc;
  offerBatch(query, node, end);
}

function isMatch(query: Query, node: Node, doc: u32): bool {
  if (!query.live.has(doc)) return false;
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (!child.onlyTerm.isInFields(child.onlyTerm.cursor.at)) return false;
  }
  query.base = doc;
  if (node.slop >= 0 && !(isOrderedPair(node) ? isPairWithinSlop(query, node, 0) : isWithinSlop(query, node, 0))) return false;
  return !query.asksHost || isAccepted(query, doc);
}

/** Writes the match at which the cursors are, and returns its end. */
function putMatch(node: Node, doc: u32, at: u32): u32 {
  store<u32>(at, doc);
  for (let child = node.firstChild; child; child = child.nextSibling) {
    const term = child.onlyTerm;
    store<u32>(at += 4, term.factor == 0 ? 0 : term.cursor.frequencyAt(term.cursor.at));
  }
  return at + 4;
}

function offerBatch(query: Query, node: Node, end: u32): void {
  const segment = query.segment;
  for (let at = BATCH; at < end && node.factor != 0; at += 1 + node.childCount << 2) {
    touch(segment.item(segment.lengths, load<u32>(at), 4));
  }
  for (let at = BATCH; at < end; at += 4) {
    const doc = load<u32>(at);
    let sum: f64 = 0;
    for (let child = node.firstChild; child; child = child.nextSibling) {
      const frequency = load<u32>(at += 4);
      if (frequency != 0) sum += child.onlyTerm.factor * leafScore(query, frequency, doc);
    }
    query.offer(doc, node.factor == 0 ? 0 : sum * segment.score(doc));
  }
}
