/**
 * Runs a query that amounts to one term, a block of postings at a time instead of a window.
 * A rare term then costs nothing for the documents between its postings. A block that cannot
 * have a hit is counted without being decoded, unless some of its postings may not match.
 */
import { NO_BLOCK } from "../cursor";
import { addEffort } from "../effort";
import { BLOCK_POSTINGS } from "../postings";
import { Contender, CONTENDER_BYTES, CONTENDERS, leafScore, leastFrequency, listContenders, neededScore, NO_FREQUENCY } from "./bm25";
import { isAccepted } from "./host";
import { Query } from "./plan";

/** For each posting of a block in which some may not match, whether it does. */
const MATCHES = <u32>memory.data(BLOCK_POSTINGS);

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
  const score = query.hits.limit == 0 ? Infinity : neededScore(query, node.factor);
  const frequencyMin = leastFrequency(query, term, block, score);
  const matchesAll = !live.hasGarbage && node.fieldMask == u32.MAX_VALUE && !query.asksHost &&
    last < live.limit && first == (block == 0 ? 1 : cursor.lastOf(block - 1) + 1);
  query.position = last + 1;
  query.nextBlock = block + 1;
  addEffort(8);
  query.matchCount += matchesAll ? min(BLOCK_POSTINGS, term.count - block * BLOCK_POSTINGS) : findMatches(query, block, first);
  if (frequencyMin == NO_FREQUENCY) return;
  cursor.load(block);
  const end = listContenders(query, cursor, frequencyMin, score);
  for (let at = CONTENDERS; at < end; at += CONTENDER_BYTES) {
    const contender = changetype<Contender>(at);
    if (!matchesAll && !load<bool>(MATCHES + contender.posting)) continue;
    const doc = cursor.doc(contender.posting);
    query.offer(doc, node.factor == 0 ? 0 : node.factor * leafScore(query, contender.frequency, doc) * query.segment.score(doc));
  }
}

/** Fills `MATCHES` for a block, whose documents count from `first` on. Returns their number. */
function findMatches(query: Query, block: u32, first: u32): u32 {
  const node = query.singleTerm;
  const cursor = node.cursor;
  cursor.load(block);
  addEffort(cursor.count);
  let count: u32 = 0;
  for (let posting: u32 = 0; posting < cursor.count; posting++) {
    const doc = cursor.doc(posting);
    const isMatch = doc >= first && query.live.has(doc) && node.isInFields(posting) &&
      (!query.asksHost || isAccepted(query, doc));
    store<bool>(MATCHES + posting, isMatch);
    count += <u32>isMatch;
  }
  return count;
}
