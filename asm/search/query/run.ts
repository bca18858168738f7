/** Runs a query in steps of about a millisecond, between which its index may change. */
import { free } from "../../base/memory";
import { allocZeroed, setWord, wordAt } from "../arrays";
import { SEARCH_DONE, SEARCH_MORE, SEARCH_OUT_OF_MEMORY, SEARCH_TOO_MANY_POSITIONS } from "../constants";
import { addEffort, effort, resetEffort } from "../cursor";
import { Scan, SearchIndex } from "../search_index";
import { clearBit, nextBit, WINDOW, WINDOW_BYTES, windowCopy, windowCount } from "../window";
import { isAccepted } from "./host";
import { matchNode } from "./match";
import { bindNodes, freeNodes, Node, Query } from "./plan";
import { scoreWindow, setAverageLength, takeScore } from "./score";
import { collectBlock, findSingleTerm } from "./single_term";
import { Hit, TopK } from "./top_k";

const STEP_EFFORT_MAX: u32 = 250_000;
/** A step of a query without a limit ends when it has this many hits. */
const BATCH_HITS: u32 = 1024;

const CANDIDATES = <u32>memory.data(WINDOW_BYTES, 16);

/** A query for the best `limit` hits, or if that is negative for all; 0 if out of memory. */
export function queryNew(handle: u32, scorer: u32, limit: i32, asksHost: bool): u32 {
  const index = changetype<SearchIndex>(handle);
  const address = allocZeroed(offsetof<Query>());
  const hits = changetype<TopK>(allocZeroed(offsetof<TopK>()));
  if (address == 0 || !hits) {
    free(address);
    free(changetype<u32>(hits));
    return 0;
  }
  hits.limit = limit;
  hits.isAscending = true;
  const query = changetype<Query>(address);
  const documents = index.documents;
  query.index = index;
  query.hits = hits;
  query.scorer = scorer;
  query.asksHost = asksHost;
  query.version = u64.MAX_VALUE;
  query.startLimit = documents.limit;
  setAverageLength(query, <f64>documents.totalLength / max<u32>(documents.keys.count, 1));
  query.nextScan = index.scans;
  index.scans = query;
  return address;
}

export function queryFree(handle: u32): void {
  const query = changetype<Query>(handle);
  let link = changetype<u32>(query.index) + offsetof<SearchIndex>("scans");
  while (load<u32>(link) != handle) link = load<u32>(link) + offsetof<Scan>("nextScan");
  store<Scan>(link, query.nextScan);
  freeNodes(query);
  query.hits.free();
  free(handle);
}

export function querySortBy(handle: u32, column: u32, isText: bool, isAscending: bool): void {
  const query = changetype<Query>(handle);
  query.hits.column = query.index.documents.column(column);
  query.hits.isText = isText;
  query.hits.isAscending = isAscending;
}

/** Whether the query has evaluated the current version of the document with an id. */
export function queryHasPassed(handle: u32, id: u32): bool {
  const query = changetype<Query>(handle);
  return wordAt(query.index.documents.numbers, id) < query.position;
}

/** Evaluates further windows. Returns SEARCH_DONE, SEARCH_MORE or the reason for a failure. */
export function queryStep(handle: u32, root: u32): u32 {
  const query = changetype<Query>(handle);
  const documents = query.index.documents;
  query.root = changetype<Node>(root);
  if (query.version != query.index.version) {
    if (!bindNodes(query)) return SEARCH_OUT_OF_MEMORY;
    findSingleTerm(query);
  }
  resetEffort();
  while (query.position < documents.limit && effort < STEP_EFFORT_MAX && !query.isOutOfMemory) {
    if (query.hits.limit < 0 && query.hits.count >= BATCH_HITS) break;
    if (query.singleTerm) {
      collectBlock(query);
      continue;
    }
    query.base = query.position & ~(WINDOW - 1);
    query.end = min(query.base + WINDOW, query.position + query.span);
    if (matchWindow(query)) collectWindow(query);
    query.position = min(query.end, documents.limit);
  }
  resetEffort();
  query.index.releaseScratch();
  if (query.hasTooManyPositions) return SEARCH_TOO_MANY_POSITIONS;
  if (query.isOutOfMemory) return SEARCH_OUT_OF_MEMORY;
  return query.position < documents.limit ? SEARCH_MORE : SEARCH_DONE;
}

function matchWindow(query: Query): bool {
  const documents = query.index.documents;
  const base = query.base;
  let candidates = documents.live + (base >> 3);
  if (query.end - query.position != WINDOW) {
    windowCopy(CANDIDATES, candidates);
    candidates = CANDIDATES;
    for (let offset = query.position - base; offset != 0;) clearBit(candidates, --offset);
    for (let offset = query.end - base; offset < WINDOW; offset++) clearBit(candidates, offset);
  }
  if (!matchNode(query, query.root, candidates)) return false;
  const bits = query.root.bits;
  const firstAsked = query.asksHost ? 0 : max(query.startLimit, base) - base;
  for (let offset = nextBit(bits, firstAsked); offset < WINDOW; offset = nextBit(bits, offset + 1)) {
    if (!isAccepted(query, base + offset)) clearBit(bits, offset);
  }
  return true;
}

function collectWindow(query: Query): void {
  const hits = query.hits;
  const bits = query.root.bits;
  const count = windowCount(bits);
  query.matchCount += count;
  if (hits.rejectsWindow(query.base)) return;
  let threshold = hits.threshold;
  addEffort(count);
  for (let words = scoreWindow(query, threshold); words != 0; words &= words - 1) {
    const at = <u32>ctz(words) << 3;
    for (let word = load<u64>(bits + at); word != 0; word &= word - 1) {
      const offset = (at << 3) + <u32>ctz(word);
      const score = takeScore(query, offset, threshold);
      if (score <= threshold) continue;
      const doc = query.base + offset;
      if (!hits.offer(doc, wordAt(query.index.documents.ids, doc), score)) query.isOutOfMemory = true;
      threshold = hits.threshold;
      addEffort(4);
    }
  }
}

export function queryMatchCount(handle: u32): u32 {
  return changetype<Query>(handle).matchCount;
}

/** Removes and returns the worst hit, or without a limit the last; 0 if none is left. */
export function queryPopHit(handle: u32): u32 {
  const hits = changetype<Query>(handle).hits;
  return hits.count == 0 ? 0 : changetype<u32>(hits.pop());
}

/** Removes all hits of a query without a limit, and writes their ids as words. */
export function queryTakeIds(handle: u32, target: u32): void {
  const hits = changetype<Query>(handle).hits;
  for (let i: u32 = 0; i < hits.count; i++) setWord(target, i, hits.hit(i).id);
  hits.count = 0;
}

export function queryHitCount(handle: u32): u32 {
  return changetype<Query>(handle).hits.count;
}

export function hitId(hit: u32): u32 {
  return changetype<Hit>(hit).id;
}

export function hitScore(hit: u32): f64 {
  return changetype<Hit>(hit).score;
}
