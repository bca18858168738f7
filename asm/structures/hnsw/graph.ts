/** Putting nodes into the graph and taking them out. */
import { alloc, free, memoryUseReserve, reserveOpen } from "../../base/memory";
import { put32, undoIsOpen, undoReserve } from "../../keyspace/undo";
import {
  current,
  isMarked,
  linkAt,
  linksRoom,
  linksOf,
  markNode,
  marksClear,
  nodeAt,
  nodeLevel,
  NO_NODE,
  setCount,
  SET_ENTRY,
} from "./layout";
import {
  hasRoom,
  isLinked,
  link,
  linksBegin,
  linksCount,
  linksFail,
  linksFailed,
  linkParts,
  makeRoom,
  splice,
  unlink,
} from "./links";
import { heapPush, heapSort, nearNode, nearOf } from "./near";
import {
  descend,
  foundAt,
  foundCount,
  foundDistance,
  searchBegin,
  searchEnd,
  searchLayer,
  searchRun,
  searchScratch,
  SEARCH_DONE,
} from "./search";
import { distanceBetween, queryNode } from "./vector";

// --------------------------------------------------------------------- adding

/** Whether a node found is nearer to one of those chosen than to the query. */
function isCovered(chosen: u32, count: u32, index: u32): bool {
  const number = foundAt(index);
  const distance = foundDistance(index);
  for (let i: u32 = 0; i < count; i++) {
    const other = foundAt(load<u32>(chosen + (i << 2)));
    if (distanceBetween(other, number) < distance) return true;
  }
  return false;
}

/**
 * Links a node to some of those found: to each that is not nearer to one taken
 * before (algorithm 4 of the paper), so that links lead in all directions.
 */
function linkFound(number: u32, layer: u32): void {
  const most = linksRoom(layer);
  const chosen = searchScratch(most << 2);
  if (chosen == 0) return linksFail();
  let count: u32 = 0;
  for (let i: u32 = 0; i < foundCount && count < most; i++) {
    if (foundAt(i) == number || isCovered(chosen, count, i)) continue;
    store<u32>(chosen + (count++ << 2), i);
  }
  // Those passed over, the nearest first, where there is room: places are in order.
  const directed = count;
  for (let i: u32 = 0, at: u32 = 0; i < foundCount && count < most; i++) {
    if (at < directed && load<u32>(chosen + (at << 2)) == i) at++;
    else if (foundAt(i) != number) store<u32>(chosen + (count++ << 2), i);
  }
  for (let i: u32 = 0; i < count; i++) {
    const index = load<u32>(chosen + (i << 2));
    const other = foundAt(index);
    if (
      hasRoom(other, layer) ||
      makeRoom(other, number, layer, foundDistance(index))
    ) link(number, other, layer);
    if (linksFailed) return;
  }
  if (linksCount(number, layer) == 0) {
    splice(number, foundAt(load<u32>(chosen)), layer);
  }
}

/**
 * Puts a node that has no links, and the vector that distances are asked from, into
 * the graph of the others, in all its layers; `ef` nodes are looked at in each. False
 * when out of memory.
 */
export function graphAdd(number: u32, ef: u32): bool {
  const level = nodeLevel(nodeAt(number));
  const entry = load<u32>(current, SET_ENTRY);
  if (entry == NO_NODE) return setEntry(number);
  const top = nodeLevel(nodeAt(entry));
  if (!searchBegin(min<u32>(max<u32>(ef, 1), setCount(current)))) return false;
  linksBegin();
  let from = descend(min<u32>(level, top));
  for (let layer = min<u32>(level, top) + 1; layer-- > 0;) {
    searchLayer(layer, from);
    if (searchRun() != SEARCH_DONE) linksFail();
    else linkFound(number, layer);
    if (linksFailed) break;
    from = foundAt(0);
  }
  searchEnd();
  return !linksFailed && (level <= top || setEntry(number));
}

function setEntry(number: u32): bool {
  if (!undoReserve(1)) return false;
  put32(current + SET_ENTRY, number);
  return true;
}

// ------------------------------------------------------------------- removing

/** Nodes that lost a link, in order; pairs are made of those close to each other in it. */
const PAIRS_A_NODE: u32 = 32;
/** Of more nodes it is not asked who is linked already. */
const KNOWN_MAX: u32 = 64;

/** The others: u32 number, u16 whose part it is, u16 links won. */
let others: u32 = 0;
let othersCount: u32 = 0;
const OTHER_BYTES: u32 = 8;

// @ts-ignore: decorator
@inline
function otherAt(index: u32): u32 {
  return load<u32>(others + index * OTHER_BYTES);
}

/** The node that stands for the part of the graph that one is in. */
function partOf(index: u32): u32 {
  let at = index;
  let above = index;
  do {
    at = above;
    above = <u32>load<u16>(others + at * OTHER_BYTES, 4);
  } while (above != at);
  return at;
}

function join(one: u32, other: u32): void {
  store<u16>(others + partOf(one) * OTHER_BYTES, <u16>partOf(other), 4);
}

function joinLinked(layer: u32): void {
  if (othersCount > KNOWN_MAX) return;
  marksClear();
  for (let i: u32 = 0; i < othersCount; i++) markNode(otherAt(i));
  for (let i: u32 = 0; i < othersCount; i++) {
    const links = linksOf(nodeAt(otherAt(i)), layer);
    const count = load<u32>(links);
    for (let k: u32 = 0; k < count; k++) {
      const to = linkAt(links, k);
      if (!isMarked(to)) continue;
      for (let j: u32 = 0; j < i; j++) if (otherAt(j) == to) join(i, j);
    }
  }
}

/** Pairs of the others, the nearest first: their distance, and u16 place of each. */
function pairOthers(pairs: u32): u32 {
  let count: u32 = 0;
  for (let i: u32 = 0; i < othersCount; i++) {
    const end = min<u32>(othersCount, i + PAIRS_A_NODE);
    for (let j = i + 1; j < end; j++) {
      const distance = distanceBetween(otherAt(i), otherAt(j));
      heapPush(pairs, count++, nearOf(distance, i << 16 | j));
    }
  }
  heapSort(pairs, count);
  return count;
}

// @ts-ignore: decorator
@inline
function wins(index: u32): u32 {
  return <u32>load<u16>(others + index * OTHER_BYTES, 6);
}

function winLink(i: u32, j: u32, layer: u32): void {
  link(otherAt(i), otherAt(j), layer);
  store<u16>(others + i * OTHER_BYTES, 1, 6);
  store<u16>(others + j * OTHER_BYTES, 1, 6);
  join(i, j);
}

/** Links the others, so that all can be reached from each, and each has its links again. */
function reconnect(layer: u32, pairs: u32): void {
  joinLinked(layer);
  const count = pairOthers(pairs);
  for (let at: u32 = 0; at < count && !linksFailed; at++) {
    const pair = nearNode(load<u64>(pairs + (at << 3)));
    const i = pair >> 16;
    const j = pair & 0xffff;
    const a = otherAt(i);
    const b = otherAt(j);
    // Among very many it is enough that all can be reached.
    const isEnough = wins(i) != 0 || wins(j) != 0 || othersCount > KNOWN_MAX;
    if (isEnough && partOf(i) == partOf(j)) continue;
    if (isLinked(a, b, layer)) join(i, j);
    else if (hasRoom(a, layer) && hasRoom(b, layer)) winLink(i, j, layer);
    else if (partOf(i) != partOf(j)) {
      linkParts(a, b, layer);
      join(i, j);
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

function leaveLayer(number: u32, layer: u32): void {
  const links = linksOf(nodeAt(number), layer);
  othersCount = load<u32>(links);
  if (othersCount == 0) return;
  const pairsBytes = othersCount * PAIRS_A_NODE << 3;
  const block = mustAlloc(pairsBytes + othersCount * OTHER_BYTES);
  if (block == 0) return linksFail();
  others = block + pairsBytes;
  for (let i: u32 = 0; i < othersCount; i++) {
    store<u32>(others + i * OTHER_BYTES, linkAt(links, i));
    store<u32>(others + i * OTHER_BYTES, i, 4);
  }
  for (let i: u32 = 0; i < othersCount; i++) unlink(number, otherAt(i), layer);
  if (!linksFailed) reconnect(layer, block);
  free(block);
}

/** Where searches begin when they cannot begin at this node: in the highest layer it shares. */
function nextEntry(number: u32): u32 {
  const node = nodeAt(number);
  for (let layer = nodeLevel(node) + 1; layer-- > 0;) {
    const links = linksOf(node, layer);
    const count = load<u32>(links);
    let highest = NO_NODE;
    for (let i: u32 = 0; i < count; i++) {
      const other = linkAt(links, i);
      if (
        highest == NO_NODE ||
        nodeLevel(nodeAt(other)) > nodeLevel(nodeAt(highest))
      ) highest = other;
    }
    if (highest != NO_NODE) return highest;
  }
  return NO_NODE;
}

/** Takes a node out of the graph; false when out of memory for undoing it. */
export function graphRemove(number: u32): bool {
  if (load<u32>(current, SET_ENTRY) == number) {
    if (!setEntry(nextEntry(number))) return false;
  }
  linksBegin();
  for (let layer = nodeLevel(nodeAt(number)) + 1; layer-- > 0;) {
    leaveLayer(number, layer);
  }
  return !linksFailed;
}

// --------------------------------------------------------------------- mending

/** Parts of a layer that are joined; a graph of more is none that a server made. */
const MENDS_MAX: u32 = 1024;
const MEND_EF: u32 = 8;

/** Nodes reached: u8 each; then those to go on from, u32 each. */
let reached: u32 = 0;
let queue: u32 = 0;

function reach(from: u32, layer: u32): void {
  store<u8>(reached + from, 1);
  store<u32>(queue, from);
  let end: u32 = 1;
  for (let at: u32 = 0; at < end; at++) {
    const links = linksOf(nodeAt(load<u32>(queue + (at << 2))), layer);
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
function mend(number: u32, layer: u32): bool {
  if (!queryNode(number) || !searchBegin(MEND_EF)) return false;
  searchLayer(layer, descend(layer));
  const isFound = searchRun() == SEARCH_DONE;
  if (isFound) {
    const other = foundAt(0);
    if (linksCount(number, layer) == 0 && !hasRoom(other, layer)) {
      splice(number, other, layer);
    } else linkParts(number, other, layer);
  }
  searchEnd();
  return isFound;
}

function mendLayer(layer: u32, count: u32): bool {
  memory.fill(reached, 0, count);
  reach(load<u32>(current, SET_ENTRY), layer);
  let mends: u32 = 0;
  for (let i: u32 = 0; i < count && mends < MENDS_MAX; i++) {
    if (nodeLevel(nodeAt(i)) < layer || load<u8>(reached + i) != 0) continue;
    if (!mend(i, layer)) return false;
    reach(i, layer);
    mends++;
  }
  return true;
}

/**
 * Joins what is apart in a graph that comes from elsewhere; false when out of memory.
 * No undo log may be open.
 */
export function graphMend(): bool {
  const count = setCount(current);
  const queueBytes = count << 2;
  const block = alloc(queueBytes + count);
  if (block == 0) return false;
  queue = block;
  reached = block + queueBytes;
  linksBegin();
  let isDone = true;
  const top = nodeLevel(nodeAt(load<u32>(current, SET_ENTRY)));
  for (let layer = top + 1; layer-- > 0 && isDone;) {
    isDone = mendLayer(layer, count);
  }
  free(block);
  return isDone;
}
