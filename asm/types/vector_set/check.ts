/** Verifies what must hold of a vector set: for tests of the invariants build. */
import { alloc, free } from "../../base/memory";
import { bytesCompare } from "../../base/bytes";
import {
  leafAfter,
  leafElement,
  nodeCount,
  treeCount,
  treeFirst,
} from "../../structures/btree";
import {
  ELEMENT_ATTRIBUTES,
  isMarked,
  linkAt,
  linksOf,
  linksRoom,
  markNode,
  marksClear,
  nodeAt,
  nodeElement,
  nodeLevel,
  NO_NODE,
  setCount,
  SET_ATTRIBUTES,
  SET_ENTRY,
  SET_NAMES,
  SET_ROOM,
  use,
} from "../../structures/hnsw/layout";
import { isLinked } from "../../structures/hnsw/links";
import { elementName, elementNameLength } from "./names";

const CHECK_COUNT: u32 = 1;
const CHECK_NAMES: u32 = 2;
const CHECK_ATTRIBUTES: u32 = 3;
const CHECK_ROOM: u32 = 4;
const CHECK_LINK: u32 = 5;
const CHECK_ONE_WAY: u32 = 6;
const CHECK_TWICE: u32 = 7;
const CHECK_ENTRY: u32 = 8;
const CHECK_PARTS: u32 = 9;

function checkNames(set: u32): u32 {
  const root = load<u32>(set, SET_NAMES);
  if (treeCount(root) != setCount(set)) return CHECK_COUNT;
  let before: u32 = 0;
  let attributes: u32 = 0;
  for (let leaf = treeFirst(root); leaf != 0; leaf = leafAfter(leaf)) {
    for (let i: u32 = 0; i < nodeCount(leaf); i++) {
      const element = leafElement(leaf, i);
      const number = load<u32>(element);
      if (number >= setCount(set)) return CHECK_NAMES;
      if (nodeElement(nodeAt(number)) != element) return CHECK_NAMES;
      if (before != 0) {
        const order = bytesCompare(
          elementName(before),
          elementNameLength(before),
          elementName(element),
          elementNameLength(element),
        );
        if (order >= 0) return CHECK_NAMES;
      }
      before = element;
      if (load<u32>(element, ELEMENT_ATTRIBUTES) != 0) attributes++;
    }
  }
  return attributes == load<u32>(set, SET_ATTRIBUTES) ? 0 : CHECK_ATTRIBUTES;
}

function checkLinks(number: u32, layer: u32, count: u32): u32 {
  const links = linksOf(nodeAt(number), layer);
  const linked = load<u32>(links);
  if (linked > linksRoom(layer)) return CHECK_ROOM;
  marksClear();
  for (let i: u32 = 0; i < linked; i++) {
    const to = linkAt(links, i);
    if (to >= count || to == number || nodeLevel(nodeAt(to)) < layer) {
      return CHECK_LINK;
    }
    if (isMarked(to)) return CHECK_TWICE;
    markNode(to);
    if (!isLinked(to, number, layer)) return CHECK_ONE_WAY;
  }
  return 0;
}

/** Nodes of a layer that can be reached from one. */
function reachable(from: u32, layer: u32, count: u32): u32 {
  const queue = alloc(count << 2);
  if (queue == 0) return 0;
  marksClear();
  markNode(from);
  store<u32>(queue, from);
  let end: u32 = 1;
  for (let at: u32 = 0; at < end; at++) {
    const links = linksOf(nodeAt(load<u32>(queue + (at << 2))), layer);
    for (let i: u32 = 0; i < load<u32>(links); i++) {
      const to = linkAt(links, i);
      if (isMarked(to)) continue;
      markNode(to);
      store<u32>(queue + (end++ << 2), to);
    }
  }
  free(queue);
  return end;
}

/** 0 if the set is sound, else the number of what is wrong. */
export function vectorSetCheck(set: u32): u32 {
  use(set);
  const count = setCount(set);
  if (count == 0 || count > load<u32>(set, SET_ROOM)) return CHECK_COUNT;
  const problem = checkNames(set);
  if (problem != 0) return problem;
  const entry = load<u32>(set, SET_ENTRY);
  if (entry == NO_NODE || entry >= count) return CHECK_ENTRY;
  const top = nodeLevel(nodeAt(entry));
  for (let layer: u32 = 0; layer <= top; layer++) {
    let inLayer: u32 = 0;
    for (let i: u32 = 0; i < count; i++) {
      const level = nodeLevel(nodeAt(i));
      if (level > top) return CHECK_ENTRY;
      if (level < layer) continue;
      inLayer++;
      const wrong = checkLinks(i, layer, count);
      if (wrong != 0) return wrong;
    }
    if (reachable(entry, layer, count) != inLayer) return CHECK_PARTS;
  }
  return 0;
}
