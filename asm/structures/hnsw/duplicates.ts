/**
 * Nodes with the same stored vector. If they were linked like others, they would take all
 * of each other's links and all candidates of a search. They form a ring in each layer
 * instead. Its *leader*, a member of the highest level, has the links to other vectors.
 * The *followers* are linked only to their neighbors in the ring.
 *
 *   other --- leader --- follower
 *            /      \        |
 *       other        follower
 *
 * The links alone define these roles, and no invariant depends on them: a loaded graph
 * may have no rings, and a ring may have several leaders. The graph's entry is a follower
 * only in a layer that has no other vector.
 */
import { Graph, linkAt, linksOf, NO_NODE, nodeAt } from "./layout";
import { hasRoom, isLinked, link, linksCount, makeRoom, splice, unlink } from "./links";
import { areDuplicates } from "./vector";

const RING_LINKS: u32 = 2;

function neighborAt(graph: Graph, number: u32, layer: u32, index: u32): u32 {
  return linkAt(linksOf(graph, number, layer), index);
}

export function isFollower(graph: Graph, number: u32, layer: u32): bool {
  const count = linksCount(graph, number, layer);
  return count != 0 && count <= RING_LINKS &&
    areDuplicates(graph, number, neighborAt(graph, number, layer, 0)) &&
    areDuplicates(graph, number, neighborAt(graph, number, layer, count - 1));
}

/** Returns the highest number below `end` of a neighbor of `around` with the vector of `number`, or NO_NODE. */
export function duplicateAround(graph: Graph, around: u32, number: u32, layer: u32, end: u32 = NO_NODE): u32 {
  let highest = NO_NODE;
  for (let i = linksCount(graph, around, layer); i-- > 0;) {
    const to = neighborAt(graph, around, layer, i);
    if (to < end && (highest == NO_NODE || to > highest) && areDuplicates(graph, number, to)) highest = to;
  }
  return highest;
}

/** Walks along a follower's ring to a leader. Returns the node itself if there is none, or if it is no follower. */
export function leaderOf(graph: Graph, number: u32, layer: u32): u32 {
  if (!isFollower(graph, number, layer)) return number;
  for (let side = linksCount(graph, number, layer); side-- > 0;) {
    let before = number;
    let here = neighborAt(graph, number, layer, side);
    while (here != number) {
      if (!isFollower(graph, here, layer)) return here;
      if (linksCount(graph, here, layer) < RING_LINKS) break;
      const first = neighborAt(graph, here, layer, 0);
      const next = first != before ? first : neighborAt(graph, here, layer, 1);
      before = here;
      here = next;
    }
  }
  return number;
}

/** In each layer in which a node is a follower, moves the leader's links to other vectors to it. */
export function takeLead(graph: Graph, number: u32): void {
  for (let layer = nodeAt(graph, number).level + 1; layer-- > 0;) {
    const leader = leaderOf(graph, number, layer);
    if (leader == number) continue;
    for (let i = linksCount(graph, leader, layer); i-- > 0 && hasRoom(graph, number, layer);) {
      const to = neighborAt(graph, leader, layer, i);
      if (areDuplicates(graph, leader, to)) continue;
      unlink(graph, leader, to, layer);
      link(graph, number, to, layer);
    }
  }
}

/** If a node that is about to be removed leads a ring, makes a member of the next highest level the leader. */
export function passLead(graph: Graph, number: u32): void {
  if (isFollower(graph, number, 0)) return;
  for (let layer = nodeAt(graph, number).level + 1; layer-- > 0;) {
    const successor = duplicateAround(graph, number, number, layer);
    if (successor != NO_NODE) return takeLead(graph, successor);
  }
}

/**
 * Puts a node without links between a leader and its newest follower. A search prefers
 * low numbers among equals, so it can stop early in a ring whose numbers ascend.
 */
export function joinRing(graph: Graph, number: u32, leader: u32, layer: u32): void {
  const newest = duplicateAround(graph, leader, number, layer);
  if (duplicateAround(graph, leader, number, layer, newest) != NO_NODE) unlink(graph, leader, newest, layer);
  if (hasRoom(graph, leader, layer) || makeRoom(graph, leader, number, layer, -Infinity)) {
    link(graph, number, leader, layer);
  } else splice(graph, number, leader, layer);
  if (newest != NO_NODE && hasRoom(graph, newest, layer) && !isLinked(graph, number, newest, layer)) {
    link(graph, number, newest, layer);
  }
}
