/** Verifies the invariants of a graph: for tests. */
import { alloc, free } from "../../base/memory";
import { Graph, isMarked, linkAt, linksOf, linksRoom, markNode, marksClear, NO_NODE, nodeAt } from "./layout";
import { isLinked, linksCount } from "./links";

/** Problems of a graph. The numbers below these are left to its owner. */
const CHECK_ROOM: u32 = 4;
const CHECK_LINK: u32 = 5;
const CHECK_ONE_WAY: u32 = 6;
const CHECK_TWICE: u32 = 7;
const CHECK_ENTRY: u32 = 8;
const CHECK_PARTS: u32 = 9;

function checkLinks(graph: Graph, number: u32, layer: u32): u32 {
  const count = graph.count;
  const linked = linksCount(graph, number, layer);
  if (linked > linksRoom(graph, layer)) return CHECK_ROOM;
  marksClear(graph);
  for (let i: u32 = 0; i < linked; i++) {
    const to = linkAt(linksOf(graph, number, layer), i);
    if (to >= count || to == number || nodeAt(graph, to).level < layer) {
      return CHECK_LINK;
    }
    if (isMarked(graph, to)) return CHECK_TWICE;
    markNode(graph, to);
    if (!isLinked(graph, to, number, layer)) return CHECK_ONE_WAY;
  }
  return 0;
}

/** Nodes of a layer that can be reached from one. */
function reachable(graph: Graph, from: u32, layer: u32): u32 {
  const count = graph.count;
  const queue = alloc(count << 2);
  if (queue == 0) return 0;
  marksClear(graph);
  markNode(graph, from);
  store<u32>(queue, from);
  let end: u32 = 1;
  for (let at: u32 = 0; at < end; at++) {
    const links = linksOf(graph, load<u32>(queue + (at << 2)), layer);
    for (let i: u32 = 0; i < load<u32>(links); i++) {
      const to = linkAt(links, i);
      if (isMarked(graph, to)) continue;
      markNode(graph, to);
      store<u32>(queue + (end++ << 2), to);
    }
  }
  free(queue);
  return end;
}

/** 0 if the graph is valid, else the number of what is wrong. */
export function graphCheck(graph: Graph): u32 {
  const count = graph.count;
  const entry = graph.entry;
  if (count > graph.room && graph.pages == 0) return CHECK_ROOM;
  if (count == 0) return entry == NO_NODE ? 0 : CHECK_ENTRY;
  if (entry >= count) return CHECK_ENTRY;
  const top = nodeAt(graph, entry).level;
  for (let layer: u32 = 0; layer <= top; layer++) {
    let inLayer: u32 = 0;
    for (let i: u32 = 0; i < count; i++) {
      const level = nodeAt(graph, i).level;
      if (level > top) return CHECK_ENTRY;
      if (level < layer) continue;
      inLayer++;
      const wrong = checkLinks(graph, i, layer);
      if (wrong != 0) return wrong;
    }
    if (reachable(graph, entry, layer) != inLayer) return CHECK_PARTS;
  }
  return 0;
}
