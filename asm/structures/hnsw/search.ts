/**
 * Searching a layer: from the nearest nodes known to those they are linked to, as
 * long as that leads nearer. At most `foundMax` nodes are kept; those not looked
 * from yet are in another heap, the nearest first, as complements.
 *
 * The followers of a ring of duplicates (duplicates.ts) would displace the candidates that
 * lead to nearer nodes. A first pass therefore skips them, and a second one continues
 * from their leaders.
 *
 * A filtered search keeps only nodes that its caller accepts. It is suspended for
 * each question (SEARCH_ASK), and the next `searchRun` resumes it. Until it ends,
 * its graph must be neither changed nor traversed by anything else.
 *
 *   a search   +0 the fields of `Search`
 *              +QUERY_OFFSET  a copy of the query, as a node stores it or as the
 *                             module's `ownQueryWrite` makes it
 *              then u64 for each node found (near.ts)
 */
import { alloc, free, usableSize } from "../../base/memory";
import { isFollower, leaderOf } from "./duplicates";
import {
  currentMark,
  Graph,
  linkAt,
  linksOf,
  markNode,
  marksClear,
  nodeAt,
  NO_NODE,
  unmarkNode,
  vectorOf,
} from "./layout";
import {
  heapPush,
  heapReplace,
  heapSort,
  nearDistance,
  nearNode,
  nearOf,
} from "./near";
import { distanceOf } from "./vector";

/** States of a search: over, waiting for an answer, out of memory. */
export const SEARCH_DONE: u32 = 0;
export const SEARCH_ASK: u32 = 1;
export const SEARCH_OUT_OF_MEMORY: u32 = 2;

@unmanaged
export class Search {
  /** The node that the caller is asked about, with its distance. */
  asked: u64;
  /** The item of that node. */
  askedItem: u32;
  /** The node whose links are being followed, with its distance. */
  current: u64;
  graph: Graph;
  /** The greatest component of the query, if it is quantised to 8 bits. */
  queryRange: f32;
  /** The nodes found: a heap while the search goes on, sorted then. */
  found: u32;
  foundCount: u32;
  foundMax: u32;
  /** The heap of complements of nodes to look from, in a block of its own. */
  open: u32;
  openCount: u32;
  openRoom: u32;
  layer: u32;
  /** The node where the search begins; NO_NODE once it has. */
  first: u32;
  /** The mark of the nodes that this search has visited. */
  mark: u32;
  /** The number of nodes that a filtered search may still look from. */
  effort: u32;
  /** The effort with which each pass begins. */
  effortMax: u32;
  /** The links that are being followed; 0 if none are. */
  links: u32;
  /** The index of the next link, or the next node of a scan. */
  next: u32;
  /** Whether the caller is asked about nodes. */
  asks: bool;
  /** Whether the search looks at all nodes and follows no links. */
  scans: bool;
  /** Whether the search is for nodes to link to, and so has no second pass. */
  isLinking: bool;
  isSecondPass: bool;
  /** Whether `open` holds a leader for the second pass. */
  hasDeferred: bool;
}

/** Replaces the distance of a leader in `open` until the second pass, and sorts after all distances. */
const DEFERRED: u64 = 0xffffffff00000000;

const QUERY_OFFSET: u32 = <u32>offsetof<Search>() + 15 & ~15;

/** Nodes to look from that there is room for at first. */
const OPEN_MIN: u32 = 256;

/** Links that `measureUnmarked` takes at a time, and a u64 for the node of each. */
const BATCH_MAX: u32 = 64;
const BATCH: u32 = <u32>memory.data(BATCH_MAX << 3, 8);

/**
 * A search for the `foundMax` nodes nearest to a vector in stored form, which is
 * copied; null when out of memory. `searchEnd` frees it.
 */
export function searchBegin(
  graph: Graph,
  query: u32,
  queryRange: f32,
  foundMax: u32,
): Search | null {
  searchAbandon(graph);
  const foundOffset = QUERY_OFFSET +
    (isDefined(ownQueryBytes) ? ownQueryBytes(graph) : graph.vectorBytes);
  const block = alloc(foundOffset + (foundMax << 3));
  const open = alloc(OPEN_MIN << 3);
  if (block == 0 || open == 0) {
    free(block);
    free(open);
    return null;
  }
  memory.fill(block, 0, QUERY_OFFSET);
  if (isDefined(ownQueryWrite)) ownQueryWrite(graph, query, block + QUERY_OFFSET);
  else memory.copy(block + QUERY_OFFSET, query, graph.vectorBytes);
  const search = changetype<Search>(block);
  if (graph.pages != 0) graph.search = block;
  search.graph = graph;
  search.queryRange = queryRange;
  search.found = block + foundOffset;
  search.foundMax = foundMax;
  search.open = open;
  search.openRoom = usableSize(open) >> 3;
  return search;
}

/** As `searchBegin`, for the nodes that one of the graph's own may be linked to. */
export function searchBeginAt(
  graph: Graph,
  number: u32,
  foundMax: u32,
): Search | null {
  const node = nodeAt(graph, number);
  const search = searchBegin(graph, vectorOf(graph, node), node.range, foundMax);
  if (search) search.isLinking = true;
  return search;
}

/** Frees the search of a paged graph that a page has thrown out of. */
export function searchAbandon(graph: Graph): void {
  if (graph.search != 0) searchEnd(changetype<Search>(graph.search));
}

export function searchEnd(search: Search): void {
  if (search.graph.pages != 0) search.graph.search = 0;
  free(search.open);
  free(changetype<u32>(search));
}

/** Room for so many bytes, until the next `searchLayer`: where nodes to look from were. */
export function searchScratch(search: Search, bytes: u32): u32 {
  search.openCount = 0;
  return openReserve(search, bytes + 7 >> 3) ? search.open : 0;
}

function openReserve(search: Search, more: u32): bool {
  const need = search.openCount + more;
  if (need <= search.openRoom) return true;
  const larger = alloc(max<u32>(need, search.openRoom * 2) << 3);
  if (larger == 0) return false;
  memory.copy(larger, search.open, search.openCount << 3);
  free(search.open);
  search.open = larger;
  search.openRoom = usableSize(larger) >> 3;
  return true;
}

/** Distance of a node from the query. */
// @ts-ignore: decorator
@inline
function distanceTo(search: Search, number: u32): f32 {
  const graph = search.graph;
  const node = nodeAt(graph, number);
  if (isDefined(ownQueryDistance)) {
    return ownQueryDistance(graph, changetype<u32>(search) + QUERY_OFFSET, vectorOf(graph, node));
  }
  return distanceOf(
    graph,
    changetype<u32>(search) + QUERY_OFFSET,
    search.queryRange,
    vectorOf(graph, node),
    node.range,
  );
}

// @ts-ignore: decorator
@inline
function isFull(search: Search): bool {
  return search.foundCount == search.foundMax;
}

// @ts-ignore: decorator
@inline
function keep(search: Search, near: u64): void {
  if (isFull(search)) heapReplace(search.found, search.foundCount, near);
  else heapPush(search.found, search.foundCount++, near);
}

/** Whether a node may be kept as far as its distance goes. */
// @ts-ignore: decorator
@inline
function isWorthKeeping(search: Search, near: u64): bool {
  return !isFull(search) || near < load<u64>(search.found);
}

/** Keeps a node that is near enough; true if the caller must be asked instead. */
// @ts-ignore: decorator
@inline
function offer(search: Search, near: u64): bool {
  const asks = search.asks;
  if (asks) {
    search.asked = near;
    search.askedItem = nodeAt(search.graph, nearNode(near)).item;
  } else keep(search, near);
  return asks;
}

/** The caller accepts the node that it was asked about. */
export function searchAccept(search: Search): void {
  if (isWorthKeeping(search, search.asked)) keep(search, search.asked);
}

/**
 * From the entry of a graph that is not empty down to a layer: the nearest node that
 * can be reached by single steps.
 */
export function descend(search: Search, to: u32): u32 {
  const graph = search.graph;
  let here = graph.entry;
  let distance = distanceTo(search, here);
  if (isDefined(ownMeasureBatch)) search.mark = marksClear(graph);
  for (let at = nodeAt(graph, here).level; at > to; at--) {
    for (let from = NO_NODE; from != here;) {
      from = here;
      const steps = linksOf(graph, from, at);
      const count = load<u32>(steps);
      if (isDefined(ownMeasureBatch)) {
        // A node that has been measured is no nearer than this one.
        markNode(graph, here);
        for (let next: u32 = 0; next < count; next += BATCH_MAX) {
          for (let each = BATCH, end = measureUnmarked(search, steps, next); each < end; each += 8) {
            const near = load<u64>(each);
            if (nearDistance(near) >= distance) continue;
            distance = nearDistance(near);
            here = nearNode(near);
          }
        }
        continue;
      }
      for (let i: u32 = 0; i < count; i++) {
        const number = linkAt(steps, i);
        const other = distanceTo(search, number);
        if (other < distance) {
          distance = other;
          here = number;
        }
      }
    }
  }
  return here;
}

/** The next `searchRun` searches a layer from a node on. */
export function searchLayer(search: Search, layer: u32, from: u32): void {
  search.layer = layer;
  search.first = from == search.graph.entry ? from : leaderOf(search.graph, from, layer);
  search.links = 0;
  search.openCount = 0;
  search.foundCount = 0;
  search.mark = marksClear(search.graph);
}

/** The next `searchRun` asks the caller, and looks from at most so many nodes. */
export function searchAsking(search: Search, effortMax: u32, from: u32): void {
  searchLayer(search, 0, from);
  search.asks = true;
  search.effort = search.effortMax = effortMax;
}

/** The next `searchRun` looks at all nodes. */
export function searchAll(search: Search, isFiltered: bool): void {
  search.scans = true;
  search.asks = isFiltered;
  search.next = 0;
}

/** Whether a neighbor of the current node is its follower, and is left to the second pass. */
// @ts-ignore: decorator
@inline
function defers(search: Search, near: u64): bool {
  return (near ^ search.current) >> 32 == 0 && deferFollower(search, nearNode(near));
}

function deferFollower(search: Search, number: u32): bool {
  if (search.isSecondPass || search.links == 0 || !isFollower(search.graph, number, search.layer)) return false;
  if (search.isLinking) return true;
  unmarkNode(search.graph, number);
  heapPush(search.open, search.openCount++, ~(DEFERRED | search.current));
  search.hasDeferred = true;
  return true;
}

/** Leaves only the deferred leaders in `open`, at their distances. */
function beginSecondPass(search: Search): void {
  const count = search.openCount;
  search.openCount = 0;
  for (let i: u32 = 0; i < count; i++) {
    const near = ~load<u64>(search.open + (i << 3));
    if (near < DEFERRED) continue;
    const leader = nearNode(near);
    heapPush(search.open, search.openCount++, ~nearOf(distanceTo(search, leader), leader));
  }
  search.effort = search.effortMax;
  search.hasDeferred = false;
  search.isSecondPass = true;
}

// @ts-ignore: decorator
@inline
function endsPass(search: Search, nearest: u64): bool {
  if (nearest >= DEFERRED || isFull(search) && nearest > load<u64>(search.found)) return true;
  if (isDefined(ownIsOutsideBeam)) if (ownIsOutsideBeam(search, nearest)) return true;
  return search.asks && search.effort-- == 0;
}

/** Comes to a marked node; true if the caller is to be asked about it. */
// @ts-ignore: decorator
@inline
function meet(search: Search, number: u32): bool {
  const near = nearOf(distanceTo(search, number), number);
  if (defers(search, near)) return false;
  const isNear = isWorthKeeping(search, near);
  if (isNear || search.asks && search.openCount < search.foundMax) {
    heapPush(search.open, search.openCount++, ~near);
  }
  return isNear && offer(search, near);
}

/** Goes on until the search is over or the caller is to be asked. */
export function searchRun(search: Search): u32 {
  if (search.scans) return scan(search);
  const graph = search.graph;
  // Another traversal of the same graph would have replaced the marks.
  if (search.mark != currentMark(graph)) unreachable();
  const first = search.first;
  if (first != NO_NODE) {
    search.first = NO_NODE;
    markNode(graph, first);
    if (meet(search, first)) return SEARCH_ASK;
  }
  for (;;) {
    if (search.links != 0) {
      if (!search.asks) followAll(search);
      else if (follow(search)) return SEARCH_ASK;
    }
    search.links = 0;
    if (search.openCount == 0) break;
    const open = search.open;
    const nearest = ~load<u64>(open);
    if (endsPass(search, nearest)) {
      if (!search.hasDeferred) break;
      beginSecondPass(search);
      continue;
    }
    search.current = nearest;
    const left = --search.openCount;
    if (left != 0) heapReplace(open, left, load<u64>(open + (left << 3)));
    const links = linksOf(graph, nearNode(nearest), search.layer);
    search.links = links;
    search.next = 0;
    if (!openReserve(search, load<u32>(links))) return SEARCH_OUT_OF_MEMORY;
  }
  heapSort(search.found, search.foundCount);
  return SEARCH_DONE;
}

/** Follows the links; true if the caller is to be asked. */
function follow(search: Search): bool {
  const links = search.links;
  const count = load<u32>(links);
  // This is `isMarked` and `markNode`, with their loads taken out of the loop.
  const marks = search.graph.marks;
  const mark = search.mark;
  for (let next = search.next; next < count;) {
    const number = linkAt(links, next++);
    if (<u32>load<u8>(marks + number, 4) == mark) continue;
    store<u8>(marks + number, <u8>mark, 4);
    if (!meet(search, number)) continue;
    search.next = next;
    return true;
  }
  return false;
}

/**
 * Marks the nodes of up to BATCH_MAX links from `next` on. Writes those that had no mark to
 * BATCH with their distances, and returns their end. Marking and measuring are separate
 * loops, which have no branch that the processor would mispredict.
 */
// @ts-ignore: decorator
@inline
function measureUnmarked(search: Search, links: u32, next: u32): u32 {
  const marks = search.graph.marks;
  const mark = search.mark;
  let end = BATCH;
  for (const last = min(load<u32>(links), next + BATCH_MAX); next < last; next++) {
    const number = linkAt(links, next);
    store<u32>(end, number);
    end += <u32>(<u32>load<u8>(marks + number, 4) != mark) << 3;
    store<u8>(marks + number, <u8>mark, 4);
  }
  if (isDefined(ownMeasureBatch)) {
    ownMeasureBatch(search.graph, changetype<u32>(search) + QUERY_OFFSET, BATCH, end);
    return end;
  }
  for (let at = BATCH; at < end; at += 8) {
    const number = load<u32>(at);
    store<u64>(at, nearOf(distanceTo(search, number), number));
  }
  return end;
}

/** `follow` for a search that asks nothing. */
function followAll(search: Search): void {
  const links = search.links;
  const count = load<u32>(links);
  for (let next: u32 = 0; next < count; next += BATCH_MAX) {
    const end = measureUnmarked(search, links, next);
    for (let at = BATCH; at < end; at += 8) {
      const near = load<u64>(at);
      if (!isWorthKeeping(search, near) || defers(search, near)) continue;
      heapPush(search.open, search.openCount++, ~near);
      keep(search, near);
    }
  }
}

function scan(search: Search): u32 {
  const count = search.graph.count;
  for (let number = search.next; number < count; number++) {
    const near = nearOf(distanceTo(search, number), number);
    if (!isWorthKeeping(search, near) || !offer(search, near)) continue;
    search.next = number + 1;
    return SEARCH_ASK;
  }
  search.next = count;
  heapSort(search.found, search.foundCount);
  return SEARCH_DONE;
}

/** The number of a node found, the nearest first. */
export function foundAt(search: Search, index: u32): u32 {
  return nearNode(load<u64>(search.found + (index << 3)));
}

export function foundDistance(search: Search, index: u32): f32 {
  return nearDistance(load<u64>(search.found + (index << 3)));
}
