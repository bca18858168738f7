/**
 * Putting nodes into a graph and taking them out. A change that returns false has run
 * out of memory half-way, and the undo log must roll it back.
 */
import { alloc, memoryUseReserve, reserveOpen } from "../../base/memory";
import { undoIsOpen, undoReserve } from "../../keyspace/undo";
import { duplicateAround, joinRing, passLead, takeLead } from "./duplicates";
import {
  Graph,
  isMarked,
  LEVEL_MAX,
  linkAt,
  linksOf,
  linksRoom,
  markNode,
  marksClear,
  NO_NODE,
  nodeAt,
  workHold,
} from "./layout";
import {
  hasRoom,
  isLinked,
  link,
  linkParts,
  linksBegin,
  linksCount,
  linksFail,
  makeRoom,
  splice,
  unlink,
} from "./links";
import { heapPush, heapSort, nearNode, nearOf } from "./near";
import { nodeNew, nodeRemove, nodeToChange, putField } from "./nodes";
import {
  descend,
  foundAt,
  foundDistance,
  Search,
  SEARCH_DONE,
  searchBeginAt,
  searchEnd,
  searchLayer,
  searchRun,
  searchScratch,
} from "./search";
import { areDuplicates, distanceBetween, Vector, vectorIsStored, vectorStore } from "./vector";

/** The highest layer of a node, from 64 evenly distributed bits: above 0 for one of M. */
function levelOf(graph: Graph, hash: u64): u32 {
  const m = <u64>graph.m;
  let below = u64.MAX_VALUE / m;
  let level: u32 = 0;
  while (hash < below && level < LEVEL_MAX) {
    below /= m;
    level++;
  }
  return level;
}

/**
 * Adds a node with an encoded vector, whose number is the count before. `hash` decides
 * its level, so the same calls make the same graph. `ef` nodes are looked at in each layer.
 */
export function graphAdd(
  graph: Graph,
  item: u32,
  hash: u64,
  vector: Vector,
  ef: u32,
): bool {
  const number = graph.count;
  if (!nodeNew(graph, item, levelOf(graph, hash))) return false;
  vectorStore(graph, nodeAt(graph, number), vector);
  return linkNode(graph, number, ef);
}

/** Gives a node another encoded vector, and the links that go with it. */
export function graphReplace(
  graph: Graph,
  number: u32,
  vector: Vector,
  ef: u32,
): bool {
  if (vectorIsStored(graph, nodeAt(graph, number), vector)) return true;
  const node = unlinkNode(graph, number) ? nodeToChange(graph, number) : null;
  if (!node) return false;
  vectorStore(graph, node, vector);
  return linkNode(graph, number, ef);
}

/**
 * Removes a node, which needs no undo log. Unless it was the last, the last node has
 * its number afterwards, and an owner that keeps numbers must update that one.
 */
export function graphRemove(graph: Graph, number: u32): bool {
  return unlinkNode(graph, number) && nodeRemove(graph, number);
}

// --------------------------------------------------------------------- adding

/** Whether a node found is nearer to one of those chosen than to the query. */
function isCovered(search: Search, chosen: u32, count: u32, index: u32): bool {
  const graph = search.graph;
  const number = foundAt(search, index);
  const distance = foundDistance(search, index);
  for (let i: u32 = 0; i < count; i++) {
    const other = foundAt(search, load<u32>(chosen + (i << 2)));
    if (distanceBetween(graph, other, number) < distance) return true;
  }
  return false;
}

/**
 * Links a node to some of those found: to each that is not nearer to one taken
 * before (algorithm 4 of the paper), so that links lead in all directions.
 */
function linkFound(search: Search, number: u32, layer: u32): void {
  const graph = search.graph;
  const most = linksRoom(graph, layer);
  const chosen = searchScratch(search, most << 2);
  if (chosen == 0) return linksFail(graph);
  let count: u32 = 0;
  for (let i: u32 = 0; i < search.foundCount && count < most; i++) {
    if (foundAt(search, i) == number || isCovered(search, chosen, count, i)) {
      continue;
    }
    store<u32>(chosen + (count++ << 2), i);
  }
  // Those passed over, the nearest first, where there is room: places are in order.
  const directed = count;
  for (let i: u32 = 0, at: u32 = 0; i < search.foundCount && count < most; i++) {
    if (at < directed && load<u32>(chosen + (at << 2)) == i) at++;
    else if (foundAt(search, i) != number) store<u32>(chosen + (count++ << 2), i);
  }
  for (let i: u32 = 0; i < count; i++) {
    const index = load<u32>(chosen + (i << 2));
    const other = foundAt(search, index);
    if (
      hasRoom(graph, other, layer) ||
      makeRoom(graph, other, number, layer, foundDistance(search, index))
    ) link(graph, number, other, layer);
    if (graph.linksFailed) return;
  }
  if (linksCount(graph, number, layer) == 0) {
    splice(graph, number, foundAt(search, load<u32>(chosen)), layer);
  }
}

/** Returns another node with the vector of the one that was searched for, or NO_NODE. */
function foundDuplicate(search: Search, number: u32): u32 {
  const graph = search.graph;
  const distance = distanceBetween(graph, number, number);
  for (let i: u32 = 0; i < search.foundCount && foundDistance(search, i) <= distance; i++) {
    if (areDuplicates(graph, number, foundAt(search, i))) return foundAt(search, i);
  }
  // A zero vector, or a short one by the inner product, is not among its own nearest.
  if (foundDistance(search, 0) > distance) return NO_NODE;
  return duplicateAround(graph, foundAt(search, 0), number, search.layer);
}

/**
 * Links a node that has no links to the others, in all its layers; `ef` nodes are
 * looked at in each. False when out of memory.
 */
function linkNode(graph: Graph, number: u32, ef: u32): bool {
  const level = nodeAt(graph, number).level;
  const entry = graph.entry;
  if (entry == NO_NODE) return setEntry(graph, number);
  const top = nodeAt(graph, entry).level;
  const kept = min<u32>(max<u32>(ef, 1), graph.count);
  const search = searchBeginAt(graph, number, kept);
  if (!search) return false;
  linksBegin(graph);
  let isLeader = false;
  let from = descend(search, min<u32>(level, top));
  for (let layer = min<u32>(level, top) + 1; layer-- > 0;) {
    searchLayer(search, layer, from);
    if (searchRun(search) != SEARCH_DONE) linksFail(graph);
    else {
      const duplicate = foundDuplicate(search, number);
      if (duplicate == NO_NODE) linkFound(search, number, layer);
      else {
        joinRing(graph, number, duplicate, layer);
        isLeader = level > nodeAt(graph, duplicate).level;
      }
    }
    if (graph.linksFailed) break;
    from = foundAt(search, 0);
  }
  searchEnd(search);
  if (isLeader || level > top) takeLead(graph, number);
  return !graph.linksFailed && (level <= top || setEntry(graph, number));
}

function setEntry(graph: Graph, number: u32): bool {
  if (!undoReserve(1)) return false;
  putField(graph, offsetof<Graph>("entry"), number);
  return true;
}

// ------------------------------------------------------------------- removing

/** Nodes that lost a link, in order; pairs are made of those close to each other in it. */
const PAIRS_A_NODE: u32 = 32;
/** Of more nodes it is not asked who is linked already. */
const KNOWN_MAX: u32 = 64;

/**
 * The nodes that lost a link, as a union-find structure of the parts that they are in:
 *
 *   +0 u32 count   +4 for each: u32 number, u16 parent, u16 whether it has won a link
 */
@unmanaged
class Others {
  count: u32;
}

const OTHER_BYTES: u32 = 8;

// @ts-ignore: decorator
@inline
function otherRecord(others: Others, index: u32): u32 {
  return changetype<u32>(others) + <u32>offsetof<Others>() + index * OTHER_BYTES;
}

// @ts-ignore: decorator
@inline
function otherAt(others: Others, index: u32): u32 {
  return load<u32>(otherRecord(others, index));
}

/** The node that stands for the part of the graph that one is in. */
function partOf(others: Others, index: u32): u32 {
  let at = index;
  let above = index;
  do {
    at = above;
    above = <u32>load<u16>(otherRecord(others, at), 4);
  } while (above != at);
  return at;
}

function join(others: Others, one: u32, other: u32): void {
  store<u16>(otherRecord(others, partOf(others, one)), <u16>partOf(others, other), 4);
}

function joinLinked(graph: Graph, others: Others, layer: u32): void {
  if (others.count > KNOWN_MAX) return;
  marksClear(graph);
  for (let i: u32 = 0; i < others.count; i++) markNode(graph, otherAt(others, i));
  for (let i: u32 = 0; i < others.count; i++) {
    const links = linksOf(graph, otherAt(others, i), layer);
    const count = load<u32>(links);
    for (let k: u32 = 0; k < count; k++) {
      const to = linkAt(links, k);
      if (!isMarked(graph, to)) continue;
      for (let j: u32 = 0; j < i; j++) {
        if (otherAt(others, j) == to) join(others, i, j);
      }
    }
  }
}

/** Pairs of the others, the nearest first: their distance, and u16 place of each. */
function pairOthers(graph: Graph, others: Others, pairs: u32): u32 {
  let count: u32 = 0;
  for (let i: u32 = 0; i < others.count; i++) {
    const end = min<u32>(others.count, i + PAIRS_A_NODE);
    for (let j = i + 1; j < end; j++) {
      const distance = distanceBetween(graph, otherAt(others, i), otherAt(others, j));
      heapPush(pairs, count++, nearOf(distance, i << 16 | j));
    }
  }
  heapSort(pairs, count);
  return count;
}

// @ts-ignore: decorator
@inline
function wins(others: Others, index: u32): u32 {
  return <u32>load<u16>(otherRecord(others, index), 6);
}

function winLink(
  graph: Graph,
  others: Others,
  i: u32,
  j: u32,
  layer: u32,
): void {
  link(graph, otherAt(others, i), otherAt(others, j), layer);
  store<u16>(otherRecord(others, i), 1, 6);
  store<u16>(otherRecord(others, j), 1, 6);
  join(others, i, j);
}

/** Links the others, so that all can be reached from each, and each has its links again. */
function reconnect(graph: Graph, others: Others, layer: u32, pairs: u32): void {
  joinLinked(graph, others, layer);
  const count = pairOthers(graph, others, pairs);
  for (let at: u32 = 0; at < count && !graph.linksFailed; at++) {
    const pair = nearNode(load<u64>(pairs + (at << 3)));
    const i = pair >> 16;
    const j = pair & 0xffff;
    const a = otherAt(others, i);
    const b = otherAt(others, j);
    // Among very many it is enough that all can be reached.
    const isEnough = wins(others, i) != 0 || wins(others, j) != 0 ||
      others.count > KNOWN_MAX;
    if (isEnough && partOf(others, i) == partOf(others, j)) continue;
    if (isLinked(graph, a, b, layer)) join(others, i, j);
    else if (hasRoom(graph, a, layer) && hasRoom(graph, b, layer)) {
      winLink(graph, others, i, j, layer);
    } else if (partOf(others, i) != partOf(others, j)) {
      linkParts(graph, a, b, layer);
      join(others, i, j);
    }
  }
}

/** A block also where memory has run out, unless what happens can be taken back. */
function mustAlloc(bytes: u32): u32 {
  const block = alloc(bytes);
  if (block != 0 || undoIsOpen()) return block;
  const wasOpen = reserveOpen;
  memoryUseReserve(true);
  const reserved = alloc(bytes);
  memoryUseReserve(wasOpen);
  return reserved;
}

function leaveLayer(graph: Graph, number: u32, layer: u32): void {
  const links = linksOf(graph, number, layer);
  const count = load<u32>(links);
  if (count == 0) return;
  const pairsBytes = count * PAIRS_A_NODE << 3;
  const othersBytes = <u32>offsetof<Others>() + count * OTHER_BYTES;
  const block = workHold(graph, mustAlloc(pairsBytes + othersBytes));
  if (block == 0) return linksFail(graph);
  const others = changetype<Others>(block + pairsBytes);
  others.count = count;
  for (let i: u32 = 0; i < others.count; i++) {
    store<u32>(otherRecord(others, i), linkAt(links, i));
    store<u32>(otherRecord(others, i), i, 4);
  }
  for (let i: u32 = 0; i < others.count; i++) {
    unlink(graph, number, otherAt(others, i), layer);
  }
  if (!graph.linksFailed) reconnect(graph, others, layer, block);
  workHold(graph, 0);
}

/** Where searches begin when they cannot begin at this node: in the highest layer it shares. */
function nextEntry(graph: Graph, number: u32): u32 {
  for (let layer = nodeAt(graph, number).level + 1; layer-- > 0;) {
    const links = linksOf(graph, number, layer);
    const count = load<u32>(links);
    let highest = NO_NODE;
    for (let i: u32 = 0; i < count; i++) {
      const other = linkAt(links, i);
      if (
        highest == NO_NODE ||
        nodeAt(graph, other).level > nodeAt(graph, highest).level
      ) highest = other;
    }
    if (highest != NO_NODE) return highest;
  }
  return NO_NODE;
}

/** Takes all links of a node away; false when out of memory for undoing it. */
function unlinkNode(graph: Graph, number: u32): bool {
  const wasEntry = graph.entry == number;
  if (wasEntry) {
    if (!setEntry(graph, nextEntry(graph, number))) return false;
  }
  linksBegin(graph);
  passLead(graph, number);
  for (let layer = nodeAt(graph, number).level + 1; layer-- > 0;) {
    leaveLayer(graph, number, layer);
  }
  if (wasEntry && graph.entry != NO_NODE) takeLead(graph, graph.entry);
  return !graph.linksFailed;
}

// --------------------------------------------------------------------- mending

/** Parts of a layer that are joined; a graph of more is none that a server made. */
const MENDS_MAX: u32 = 1024;
const MEND_EF: u32 = 8;

/** Sets the byte in `reached` of every node that one leads to; `queue` has a u32 for each. */
function reach(
  graph: Graph,
  from: u32,
  layer: u32,
  reached: u32,
  queue: u32,
): void {
  store<u8>(reached + from, 1);
  store<u32>(queue, from);
  let end: u32 = 1;
  for (let at: u32 = 0; at < end; at++) {
    const links = linksOf(graph, load<u32>(queue + (at << 2)), layer);
    const count = load<u32>(links);
    for (let i: u32 = 0; i < count; i++) {
      const to = linkAt(links, i);
      if (load<u8>(reached + to) != 0) continue;
      store<u8>(reached + to, 1);
      store<u32>(queue + (end++ << 2), to);
    }
  }
}

/** Links a node to one near it of those reached; false when out of memory. */
function mend(graph: Graph, number: u32, layer: u32): bool {
  const search = searchBeginAt(graph, number, MEND_EF);
  if (!search) return false;
  searchLayer(search, layer, descend(search, layer));
  const isFound = searchRun(search) == SEARCH_DONE;
  if (isFound) {
    const other = foundAt(search, 0);
    if (linksCount(graph, number, layer) == 0 && !hasRoom(graph, other, layer)) {
      splice(graph, number, other, layer);
    } else linkParts(graph, number, other, layer);
  }
  searchEnd(search);
  return isFound;
}

function mendLayer(graph: Graph, layer: u32, reached: u32, queue: u32): bool {
  const count = graph.count;
  memory.fill(reached, 0, count);
  reach(graph, graph.entry, layer, reached, queue);
  let mends: u32 = 0;
  for (let i: u32 = 0; i < count && mends < MENDS_MAX; i++) {
    if (nodeAt(graph, i).level < layer || load<u8>(reached + i) != 0) continue;
    if (!mend(graph, i, layer)) return false;
    reach(graph, i, layer, reached, queue);
    mends++;
  }
  return true;
}

/**
 * Completes a graph that was loaded, is not empty, and has one of its highest nodes as its
 * entry: joins what is apart. False when out of memory. No undo log may be open.
 */
export function graphMend(graph: Graph): bool {
  const count = graph.count;
  const queueBytes = count << 2;
  const block = workHold(graph, alloc(queueBytes + count));
  if (block == 0) return false;
  linksBegin(graph);
  let isDone = true;
  const top = nodeAt(graph, graph.entry).level;
  for (let layer = top + 1; layer-- > 0 && isDone;) {
    isDone = mendLayer(graph, layer, block + queueBytes, block);
  }
  workHold(graph, 0);
  return isDone;
}
