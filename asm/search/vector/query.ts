/**
 * Finds candidates for a query, which TypeScript re-ranks by their exact distances. A
 * candidate is 8 bytes, in an array of the caller's:
 *
 *   +0 u32 document ID   +4 f32 a lower bound of its distance (code.ts)
 */
import { nodeAt, NO_NODE } from "../../structures/hnsw/layout";
import {
  heapPush,
  heapReplace,
  heapSort,
  nearDistance,
  nearOf,
} from "../../structures/hnsw/near";
import {
  descend,
  foundAt,
  foundDistance,
  Search,
  searchBegin,
  searchEnd,
  searchLayer,
  searchRun,
  SEARCH_DONE,
} from "../../structures/hnsw/search";
import { touch } from "../arrays";
import { Segment } from "../segment";
import { prefetchCodes } from "./batch";
import { encode, likelyShare, lowerBound, lowerBoundAt, ownQueryWrite } from "./code";
import { exactDistance, FLOAT32, padded, widen } from "./exact";
import {
  CODE,
  codeOf,
  Field,
  firstNode,
  INPUT,
  nextSlot,
  QUERY,
  scratchAt,
  VECTOR,
  wideQueryAt,
} from "./layout";

/** Makes the vector in the input the query, until the next query or `vectorsPut`. */
export function vectorsQuery(index: u32): void {
  const field = changetype<Field>(index);
  const query = scratchAt(field, QUERY);
  const copy = scratchAt(field, VECTOR);
  widen(field.component, field.components, scratchAt(field, INPUT), query);
  memory.copy(copy, query, padded(field.components) << 3);
  encode(field, copy, scratchAt(field, CODE));
  ownQueryWrite(field, scratchAt(field, CODE), wideQueryAt(field));
}

/** The exact distance of the vector in the input from the query. */
export function vectorsDistance(index: u32): f64 {
  const field = changetype<Field>(index);
  const input = scratchAt(field, INPUT);
  const query = scratchAt(field, QUERY);
  if (field.component == FLOAT32) {
    for (let i = field.components; i & 3; i++) store<f32>(input + (i << 2), 0);
    return exactDistance<f32>(field.metric, field.components, query, input);
  }
  widen(field.component, field.components, input, scratchAt(field, VECTOR));
  return exactDistance<f64>(field.metric, field.components, query, scratchAt(field, VECTOR));
}

/** The number that all document IDs are below. */
export function vectorsIdEnd(index: u32): u32 {
  return changetype<Field>(index).idCount;
}

/** Turns a heap of documents with bounds (near.ts) into candidates, the lowest bound first. */
function sortCandidates(heap: u32, count: u32): void {
  heapSort(heap, count);
  for (let at = heap; at < heap + (count << 3); at += 8) {
    store<f32>(at, nearDistance(load<u64>(at)), 4);
  }
}

const BATCH_IDS: u32 = 16;
const BATCH = <u32>memory.data(BATCH_IDS << 3, 8);

/** Prefetches the first node of each of at most BATCH_IDS documents. */
function prefetch(field: Field, ids: u32, count: u32): void {
  let end = BATCH;
  for (let i: u32 = 0; i < count; i++) {
    const number = firstNode(field, load<u32>(ids + (i << 2)));
    store<u32>(end, number);
    if (number != NO_NODE) end += 8;
  }
  for (let at = BATCH; at < end; at += 8) touch(nextSlot(field, load<u32>(at)));
  prefetchCodes(field, BATCH, end);
}

/**
 * Writes a candidate for each of `count` documents that may be within `limit` of the
 * query, up to the `foundMax` lowest, and returns their number. The IDs are the u32 at
 * `ids`, or count up from `firstId` if that is 0. The bounds are certain, or only likely.
 */
export function vectorsScan(
  index: u32,
  ids: u32,
  firstId: u32,
  count: u32,
  limit: f32,
  isCertain: bool,
  candidates: u32,
  foundMax: u32,
): u32 {
  const field = changetype<Field>(index);
  const query = wideQueryAt(field);
  const share = isCertain ? 1 : likelyShare(field.components);
  let foundCount: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    if (ids != 0 && i % BATCH_IDS == 0) {
      prefetch(field, ids + (i << 2), min(BATCH_IDS, count - i));
    }
    const id = ids == 0 ? firstId + i : load<u32>(ids + (i << 2));
    let number = firstNode(field, id);
    if (number == NO_NODE) continue;
    let bound: f32 = Infinity;
    for (; number != NO_NODE; number = load<u32>(nextSlot(field, number))) {
      bound = min(bound, lowerBound(field, query, codeOf(field, number), share));
    }
    if (bound > limit) continue;
    const near = nearOf(bound, id);
    if (foundCount < foundMax) heapPush(candidates, foundCount++, near);
    else if (near < load<u64>(candidates)) heapReplace(candidates, foundCount, near);
  }
  sortCandidates(candidates, foundCount);
  return foundCount;
}

/** Whether a node is one of the spare candidates of a traversal, which ends it. */
// @ts-ignore: decorator
@global
export function ownIsOutsideBeam(search: Search, near: u64): bool {
  const spareCount = changetype<Field>(search.graph).spareCount;
  if (spareCount == 0 || search.foundCount < search.foundMax) return false;
  let fartherCount: u32 = 0;
  for (let i: u32 = 0; i < search.foundCount; i++) fartherCount += <u32>(load<u64>(search.found + (i << 3)) > near);
  return fartherCount < spareCount;
}

/**
 * Searches a graph that is not empty for the `ef` codes nearest to the query. Writes a
 * candidate with a likely bound for each and returns their number; 0 when out of memory.
 */
export function vectorsTraverse(index: u32, ef: u32, spareCount: u32, candidates: u32): u32 {
  const field = changetype<Field>(index);
  const query = wideQueryAt(field);
  field.spareCount = spareCount;
  const search = searchBegin(field, scratchAt(field, CODE), 0, ef);
  if (!search) return 0;
  searchLayer(search, 0, descend(search, 0));
  const count = searchRun(search) == SEARCH_DONE ? search.foundCount : 0;
  const share = likelyShare(field.components);
  for (let i: u32 = 0; i < count; i++) touch(changetype<u32>(nodeAt(field, foundAt(search, i))));
  for (let i: u32 = 0; i < count; i++) {
    const number = foundAt(search, i);
    const bound = lowerBoundAt(field, query, codeOf(field, number), foundDistance(search, i), share);
    heapPush(candidates, i, nearOf(bound, nodeAt(field, number).item));
  }
  searchEnd(search);
  sortCandidates(candidates, count);
  prefetchKeys(changetype<Segment>(field.pages), candidates, min(count, BATCH_IDS));
  return count;
}

/** Brings into the cache what the host will read of the first candidates, unless that may fetch pages. */
function prefetchKeys(segment: Segment, candidates: u32, count: u32): void {
  if (!segment || !segment.isPinned) return;
  const end = candidates + (count << 3);
  for (let at = candidates; at < end; at += 8) {
    touch(segment.item(segment.keys, load<u32>(at), 4));
    touch(segment.item(segment.lengths, load<u32>(at), 4));
  }
  for (let at = candidates; at < end; at += 8) touch(segment.keyOf(load<u32>(at)));
}
