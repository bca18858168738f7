/**
 * Links between nodes. They go both ways, so that a node can be taken out, and a
 * link is only given up where another way round is short: one that closes a
 * triangle. So no layer falls apart.
 *
 * Where memory for the undo log runs out, that is noted, and nothing changes any
 * more: whoever began takes all back.
 */
import { undoReserve } from "../../keyspace/undo";
import {
  Graph,
  isMarked,
  linkAt,
  linksOf,
  linksRoom,
  linksToChange,
  markNode,
  marksClear,
  NO_NODE,
  putLink,
} from "./layout";
import { heapPush, heapSort, nearDistance, nearNode, nearOf } from "./near";
import { areDuplicates, distanceBetween } from "./vector";

/** Links of a full node that one may take the place of, and their links looked at. */
const WINDOW: u32 = 64;
const WAYS: u32 = 256;

/** Farther than any node. */
const FAR: f32 = isDefined(ownDistance) ? Infinity : 4;
/** Links of a node with their lengths, for the duration of one call. */
const LENGTHS: u32 = <u32>memory.data(WINDOW * 8, 16);

/** Begins a change of links, which `graph.linksFailed` tells the outcome of. */
export function linksBegin(graph: Graph): void {
  graph.linksFailed = false;
}

/** Notes that memory has run out. */
export function linksFail(graph: Graph): void {
  graph.linksFailed = true;
}

/** Room for records; false, which is noted, when out of memory. */
function reserve(graph: Graph, records: u32): bool {
  if (!graph.linksFailed && !undoReserve(records)) graph.linksFailed = true;
  return !graph.linksFailed;
}

// @ts-ignore: decorator
@inline
export function linksCount(graph: Graph, number: u32, layer: u32): u32 {
  return load<u32>(linksOf(graph, number, layer));
}

export function hasRoom(graph: Graph, number: u32, layer: u32): bool {
  return linksCount(graph, number, layer) < linksRoom(graph, layer);
}

/** Place of a link, which is there if it is below the count. */
function placeOf(links: u32, to: u32): u32 {
  const count = load<u32>(links);
  let place: u32 = 0;
  while (place < count && linkAt(links, place) != to) place++;
  return place;
}

export function isLinked(graph: Graph, number: u32, to: u32, layer: u32): bool {
  const links = linksOf(graph, number, layer);
  return placeOf(links, to) != load<u32>(links);
}

function addHalf(graph: Graph, number: u32, to: u32, layer: u32): void {
  const links = linksToChange(graph, number, layer);
  const count = load<u32>(links);
  if (INVARIANTS) if (count >= linksRoom(graph, layer)) unreachable();
  putLink(graph, links + 4 + (count << 2), to);
  putLink(graph, links, count + 1);
}

function dropHalf(graph: Graph, number: u32, to: u32, layer: u32): void {
  const links = linksToChange(graph, number, layer);
  const last = load<u32>(links) - 1;
  const place = placeOf(links, to);
  if (INVARIANTS) if (place > last) unreachable();
  if (place != last) putLink(graph, links + 4 + (place << 2), linkAt(links, last));
  putLink(graph, links, last);
}

/** Links two nodes that are not, and have room. */
export function link(graph: Graph, one: u32, other: u32, layer: u32): void {
  if (!reserve(graph, 4)) return;
  addHalf(graph, one, other, layer);
  addHalf(graph, other, one, layer);
}

export function unlink(graph: Graph, one: u32, other: u32, layer: u32): void {
  if (!reserve(graph, 4)) return;
  dropHalf(graph, one, other, layer);
  dropHalf(graph, other, one, layer);
}

/** A node has another number: its links say so. */
export function renumber(graph: Graph, number: u32, to: u32, layer: u32): void {
  const links = linksOf(graph, number, layer);
  const count = load<u32>(links);
  for (let i: u32 = 0; i < count; i++) {
    if (!reserve(graph, 1)) return;
    const others = linksToChange(graph, linkAt(links, i), layer);
    putLink(graph, others + 4 + (placeOf(others, number) << 2), to);
  }
}

/** The links of a node, or some of many, with their lengths, the shortest first; how many. */
function measure(graph: Graph, number: u32, layer: u32, from: u32): u32 {
  const links = linksOf(graph, number, layer);
  const count = load<u32>(links);
  const measured = min<u32>(count, WINDOW);
  let place = count > WINDOW ? from % count : 0;
  for (let i: u32 = 0; i < measured; i++) {
    const to = linkAt(links, place);
    heapPush(LENGTHS, i, nearOf(distanceBetween(graph, number, to), to));
    if (++place == count) place = 0;
  }
  heapSort(LENGTHS, measured);
  return measured;
}

/** Whether a marked node is linked to this one by less than a length. */
function hasWayRound(graph: Graph, number: u32, layer: u32, length: f32): bool {
  const links = linksOf(graph, number, layer);
  const count = min<u32>(load<u32>(links), WAYS);
  for (let i: u32 = 0; i < count; i++) {
    const to = linkAt(links, i);
    if (isMarked(graph, to) && distanceBetween(graph, number, to) < length) {
      return true;
    }
  }
  return false;
}

/** Gives up the longest link that may be, of those measured; false if there is none. */
function giveUp(
  graph: Graph,
  number: u32,
  layer: u32,
  measured: u32,
  length: f32,
  byAnyWay: bool,
): bool {
  for (let i = measured; i > 0 && !graph.linksFailed; i--) {
    const near = load<u64>(LENGTHS + (i - 1 << 3));
    const to = nearNode(near);
    if (nearDistance(near) <= length) return false;
    if (byAnyWay && linksCount(graph, to, layer) <= linksRoom(graph, layer) >> 1) {
      continue;
    }
    if (hasWayRound(graph, to, layer, byAnyWay ? FAR : nearDistance(near))) {
      // By the inner product, a link within a ring of duplicates can be the longest.
      if (areDuplicates(graph, number, to)) continue;
      unlink(graph, number, to, layer);
      return !graph.linksFailed;
    }
  }
  return false;
}

/**
 * Has a full node give up a link for one to `newcomer`, of a length: a longer one
 * around which there is a way by shorter ones, perhaps the new one. False if there is
 * none.
 */
export function makeRoom(
  graph: Graph,
  number: u32,
  newcomer: u32,
  layer: u32,
  length: f32,
): bool {
  const links = linksOf(graph, number, layer);
  const count = load<u32>(links);
  marksClear(graph);
  markNode(graph, newcomer);
  for (let i: u32 = 0; i < count; i++) markNode(graph, linkAt(links, i));
  const measured = measure(graph, number, layer, newcomer);
  return giveUp(graph, number, layer, measured, length, false) ||
    giveUp(graph, number, layer, measured, length, true);
}

/** Nodes on the way from the one that needs room: u32 number, u32 the one before. */
const WAY_MAX: u32 = 512;
const WAY: u32 = <u32>memory.data(WAY_MAX * 8, 16);

/**
 * The nearest node, by links, that has room for another link, perhaps because it gives
 * one up that closes a circle. There always is one, but it is not looked for everywhere:
 * NO_NODE then.
 */
export function roomNear(graph: Graph, number: u32, layer: u32): u32 {
  marksClear(graph);
  markNode(graph, number);
  store<u32>(WAY, number);
  store<u32>(WAY, NO_NODE, 4);
  let end: u32 = 1;
  for (let at: u32 = 0; at < end; at++) {
    const here = load<u32>(WAY + (at << 3));
    const before = load<u32>(WAY + (at << 3), 4);
    if (hasRoom(graph, here, layer)) return here;
    const links = linksOf(graph, here, layer);
    const count = load<u32>(links);
    for (let i: u32 = 0; i < count; i++) {
      const to = linkAt(links, i);
      if (to == before) continue;
      if (isMarked(graph, to)) {
        unlink(graph, here, to, layer);
        return here;
      }
      markNode(graph, to);
      if (end == WAY_MAX) continue;
      store<u32>(WAY + (end << 3), to);
      store<u32>(WAY + (end++ << 3), here, 4);
    }
  }
  return NO_NODE;
}

/** Links the parts of a layer that two nodes are in, if they are apart. */
export function linkParts(
  graph: Graph,
  one: u32,
  other: u32,
  layer: u32,
): void {
  const from = roomNear(graph, one, layer);
  const to = roomNear(graph, other, layer);
  if (from == NO_NODE || to == NO_NODE || from == to) return;
  if (!graph.linksFailed && !isLinked(graph, from, to, layer)) {
    link(graph, from, to, layer);
  }
}

/** Puts a node without links into the longest link of another. */
export function splice(graph: Graph, number: u32, into: u32, layer: u32): void {
  const measured = measure(graph, into, layer, number);
  const to = nearNode(load<u64>(LENGTHS + (measured - 1 << 3)));
  unlink(graph, into, to, layer);
  link(graph, into, number, layer);
  link(graph, number, to, layer);
}
