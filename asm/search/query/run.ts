/** Runs a query over one segment after another, in steps of about a millisecond. */
import { free } from "../../base/memory";
import { allocZeroed } from "../arrays";
import { SEARCH_MORE, SEARCH_OUT_OF_MEMORY, SEARCH_TOO_MANY_POSITIONS } from "../constants";
import { addEffort, effort, resetEffort, STEP_EFFORT } from "../effort";
import { Live } from "../live";
import { needed, version } from "../pages";
import { Segment } from "../segment";
import { bitmapBytes, clearBit, nextBit, WINDOW, WINDOW_BYTES, windowCopy, windowCount, windowOr } from "../window";
import { Workspace } from "../workspace";
import { setAverageLength } from "./bm25";
import { isAccepted } from "./host";
import { collectIntersection } from "./leapfrog";
import { matchNode } from "./match";
import { bindNodes, freeNodes, Node, Query } from "./plan";
import { clearSums, scoreWindow, takeScore } from "./score";
import { collectBlock } from "./single_term";
import { chooseStrategy } from "./strategy";
import { Hit, TopK } from "./top_k";

/** A step of a query without a limit ends when it has this many hits. */
const BATCH_HITS: u32 = 1024;

const CANDIDATES = <u32>memory.data(WINDOW_BYTES, 16);

/** Still true at the next step if a page has thrown out of one. */
let isStepping = false;

/** A query for the best `limit` hits among `count` documents, or if that is negative for all; 0 if out of memory. */
export function queryNew(workspace: u32, scorer: u32, limit: i32, asksHost: bool, count: u32, totalLength: f64, frequencyMax: f64): u32 {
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
  query.workspace = changetype<Workspace>(workspace);
  query.hits = hits;
  query.scorer = scorer;
  query.asksHost = asksHost;
  query.documentCount = count;
  query.frequencyMax = frequencyMax;
  setAverageLength(query, totalLength / max<u32>(count, 1));
  return address;
}

export function queryFree(handle: u32): void {
  const query = changetype<Query>(handle);
  free(query.marks);
  freeNodes(query);
  query.hits.free();
  free(handle);
}

export function querySortBy(handle: u32, column: u32, isText: bool, isAscending: bool): void {
  const query = changetype<Query>(handle);
  query.hits.column = column;
  query.hits.isText = isText;
  query.hits.isAscending = isAscending;
}

/** Makes the next steps evaluate the documents of a live set. Hits and their count carry over. */
export function queryEnter(handle: u32, segment: u32, live: u32, firstId: u32): void {
  const query = changetype<Query>(handle);
  query.segment = changetype<Segment>(segment);
  query.live = changetype<Live>(live);
  query.firstId = firstId;
  query.position = 0;
  query.version = 0;
  free(query.marks);
  query.marks = 0;
}

/** Returns a bitmap in which the steps mark the matches of the segment that has just been entered. */
export function queryMarks(handle: u32): u32 {
  const query = changetype<Query>(handle);
  return query.marks = needed(allocZeroed(bitmapBytes(query.live.limit)));
}

/** Evaluates further windows. Returns 0 at the end, SEARCH_MORE or the reason for a failure. */
export function queryStep(handle: u32, root: u32): u32 {
  const query = changetype<Query>(handle);
  const limit = query.live.limit;
  query.root = changetype<Node>(root);
  if (query.version != version) {
    if (!bindNodes(query)) return SEARCH_OUT_OF_MEMORY;
    chooseStrategy(query);
  }
  if (isStepping) clearSums();
  isStepping = true;
  resetEffort();
  while (query.position < limit && effort < STEP_EFFORT && !query.isOutOfMemory) {
    if (query.hits.limit < 0 && query.hits.count >= BATCH_HITS) break;
    if (query.singleTerm) collectBlock(query);
    else if (query.intersection) collectIntersection(query);
    else {
      query.base = query.position & ~(WINDOW - 1);
      query.end = min(query.base + WINDOW, query.position + query.span);
      if (matchWindow(query)) collectWindow(query);
      query.position = min(query.end, limit);
    }
  }
  resetEffort();
  isStepping = false;
  query.workspace.releaseScratch();
  if (query.hasTooManyPositions) return SEARCH_TOO_MANY_POSITIONS;
  if (query.isOutOfMemory) return SEARCH_OUT_OF_MEMORY;
  return query.position < limit ? SEARCH_MORE : 0;
}

function matchWindow(query: Query): bool {
  const base = query.base;
  let candidates = query.live.bits + (base >> 3);
  if (query.end - query.position != WINDOW) {
    windowCopy(CANDIDATES, candidates);
    candidates = CANDIDATES;
    for (let offset = query.position - base; offset != 0;) clearBit(candidates, --offset);
    for (let offset = query.end - base; offset < WINDOW; offset++) clearBit(candidates, offset);
  }
  if (!matchNode(query, query.root, candidates)) return false;
  const bits = query.root.bits;
  if (!query.asksHost) return true;
  for (let offset = nextBit(bits, 0); offset < WINDOW; offset = nextBit(bits, offset + 1)) {
    if (!isAccepted(query, base + offset)) clearBit(bits, offset);
  }
  return true;
}

function collectWindow(query: Query): void {
  const hits = query.hits;
  const bits = query.root.bits;
  const count = windowCount(bits);
  query.matchCount += count;
  if (query.marks != 0) windowOr(query.marks + (query.base >> 3), bits);
  if (hits.rejectsWindow(query.segment, query.base)) return;
  let threshold = hits.threshold;
  addEffort(count);
  for (let words = scoreWindow(query, threshold); words != 0; words &= words - 1) {
    const at = <u32>ctz(words) << 3;
    for (let word = load<u64>(bits + at); word != 0; word &= word - 1) {
      const offset = (at << 3) + <u32>ctz(word);
      const score = takeScore(query, offset, threshold);
      if (score <= threshold) continue;
      query.offer(query.base + offset, score);
      threshold = hits.threshold;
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

export function hitId(hit: u32): u32 {
  return changetype<Hit>(hit).id;
}

export function hitScore(hit: u32): f64 {
  return changetype<Hit>(hit).score;
}
