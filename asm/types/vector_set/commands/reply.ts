/** Replies of commands that read vector sets, and their figures. */
import { random32 } from "../../../keyspace/random";
import { entryRest } from "../../../paged/layout";
import { argLength, argPtr } from "../../../resp/frame";
import { outputFlags, outputSelected } from "../../../resp/output";
import { replyArray, replyBulk, replyDouble, replyMap, replyNull, replySimple } from "../../../resp/reply";
import { foundIndex, foundLeaf, leafAfter, leafElement, nodeCount, treeSelect } from "../../../structures/btree";
import {
  Graph,
  isMarked,
  linkAt,
  linksOf,
  markNode,
  marksClear,
  NO_NODE,
  Node,
  nodeAt,
  plainBytes,
  VECTOR_F32,
  VECTOR_Q8,
  vectorOf,
} from "../../../structures/hnsw/layout";
import { componentAt, distanceBetween } from "../../../structures/hnsw/vector";
import { graphOf, SET_ATTRIBUTES, SET_INPUT, SET_NAMES, SET_UID, setCount } from "../layout";
import { elementName, elementNameLength, namesBefore } from "../names";
import { pagedNamesBefore, pagedNamesReply } from "../paged_names";
import { attributesAt, isPaged, nameAt, setFind, shownLength } from "../vector_set";

const F32: u32 = <u32>memory.data<u8>([0x66, 0x33, 0x32]);
const INT8: u32 = <u32>memory.data<u8>([0x69, 0x6e, 0x74, 0x38]);
const BIN: u32 = <u32>memory.data<u8>([0x62, 0x69, 0x6e]);

const OPEN: u32 = 0x28;
const MINUS: u32 = 0x2d;
const PLUS: u32 = 0x2b;

// -------------------------------------------------------------------- figures

/** Elements. */
export function vectorSetCount(entry: u32): u32 {
  return setCount(entryRest(entry));
}

/** Components of the vectors that are kept. */
export function vectorSetDimension(entry: u32): u32 {
  return graphOf(entryRest(entry)).dimension;
}

/** Components of vectors before they are projected; 0 if they are not. */
export function vectorSetInputDimension(entry: u32): u32 {
  return load<u32>(entryRest(entry), SET_INPUT);
}

export function vectorSetQuantisation(entry: u32): u32 {
  return graphOf(entryRest(entry)).quantisation;
}

export function vectorSetM(entry: u32): u32 {
  return graphOf(entryRest(entry)).m;
}

/** The highest layer. */
export function vectorSetLevel(entry: u32): u32 {
  const graph = graphOf(entryRest(entry));
  return nodeAt(graph, graph.entry).level;
}

/** Elements with attributes. */
export function vectorSetAttributesCount(entry: u32): u32 {
  return load<u32>(entryRest(entry), SET_ATTRIBUTES);
}

export function vectorSetUid(entry: u32): u32 {
  return load<u32>(entryRest(entry), SET_UID);
}

/** The greatest ID of a node: here they are numbered without gaps, from 1 on. */
export function vectorSetLastId(entry: u32): u32 {
  return setCount(entryRest(entry));
}

// --------------------------------------------------------------------- replies

/** The node whose name is an argument; NO_NODE if there is none. */
function numberAt(entry: u32, argument: u32): u32 {
  return setFind(entryRest(entry), argPtr(argument), argLength(argument));
}

export function vectorSetHas(entry: u32, argument: u32): bool {
  return numberAt(entry, argument) != NO_NODE;
}

// @ts-ignore: decorator
@inline
export function replyName(set: u32, number: u32): void {
  replyBulk(nameAt(set, number), shownLength);
}

/** Replies the attributes of an element, or null. */
export function replyAttributes(set: u32, number: u32): void {
  const attributes = number == NO_NODE ? 0 : attributesAt(set, number);
  if (number == NO_NODE || shownLength == 0) replyNull();
  else replyBulk(attributes, shownLength);
}

/** VGETATTR */
export function vectorSetAttributesReply(entry: u32, argument: u32): void {
  replyAttributes(entryRest(entry), numberAt(entry, argument));
}

/** VEMB: the vector as it was given, as far as it is known; or, if `raw`, as it is kept. */
export function vectorSetVectorReply(
  entry: u32,
  argument: u32,
  raw: bool,
): void {
  const graph = graphOf(entryRest(entry));
  const number = numberAt(entry, argument);
  if (number == NO_NODE) replyNull();
  else if (raw) replyRaw(graph, nodeAt(graph, number));
  else {
    const node = nodeAt(graph, number);
    replyArray(graph.dimension);
    for (let i: u32 = 0; i < graph.dimension; i++) {
      replyDouble(<f64>componentAt(graph, node, i));
    }
  }
}

function replyRaw(graph: Graph, node: Node): void {
  const isQ8 = graph.quantisation == VECTOR_Q8;
  replyArray(isQ8 ? 4 : 3);
  if (isQ8) replySimple(INT8, 4);
  else replySimple(graph.quantisation == VECTOR_F32 ? F32 : BIN, 3);
  replyBulk(vectorOf(graph, node), plainBytes(graph));
  replyDouble(<f64>node.length);
  if (isQ8) replyDouble(<f64>node.range);
}

/** Score of a distance: 1 for the same direction, 0 for the opposite one. */
// @ts-ignore: decorator
@inline
export function scoreOf(distance: f32): f64 {
  return 1 - <f64>distance / 2;
}

/** VLINKS: the names of the nodes to which an element's is linked, the highest layer first. */
export function vectorSetLinksReply(
  entry: u32,
  argument: u32,
  withScores: bool,
): void {
  const graph = graphOf(entryRest(entry));
  const number = numberAt(entry, argument);
  if (number == NO_NODE) return replyNull();
  const node = nodeAt(graph, number);
  replyArray(node.level + 1);
  for (let layer = node.level + 1; layer-- > 0;) {
    const links = linksOf(graph, number, layer);
    const count = load<u32>(links);
    if (withScores) replyMap(count);
    else replyArray(count);
    for (let i: u32 = 0; i < count; i++) {
      const other = linkAt(links, i);
      replyName(entryRest(entry), other);
      if (withScores) {
        replyDouble(<f64><f32>scoreOf(distanceBetween(graph, number, other)));
      }
    }
  }
}

/** VRANDMEMBER without a count. */
export function vectorSetRandomReply(entry: u32): void {
  const set = entryRest(entry);
  replyName(set, random32() % setCount(set));
}

/** Draws between two looks at whether the reply still has room. */
const DRAWS_AT_ONCE: u32 = 1024;

/** VRANDMEMBER with a count: different elements, or any as often as one says if it is negative. */
export function vectorSetRandomManyReply(entry: u32, wanted: f64): void {
  const set = entryRest(entry);
  const count = setCount(set);
  if (wanted < 0) {
    const repeated = <u32>-wanted;
    replyArray(repeated);
    for (let i: u32 = 0; i < repeated; i++) {
      if (
        i % DRAWS_AT_ONCE == 0 && outputSelected() != 0 &&
        outputFlags(outputSelected()) != 0
      ) return;
      vectorSetRandomReply(entry);
    }
    return;
  }
  const graph = graphOf(set);
  let left = wanted < <f64>count ? <u32>wanted : count;
  replyArray(left);
  if (left > count >> 2) return replySample(set, count, left);
  marksClear(graph);
  while (left != 0) {
    const number = random32() % count;
    if (isMarked(graph, number)) continue;
    markNode(graph, number);
    replyName(set, number);
    left--;
  }
}

/** Replies so many of all nodes, each as likely as the others. */
function replySample(set: u32, count: u32, wanted: u32): void {
  let left = wanted;
  for (let number: u32 = 0; left != 0; number++) {
    if (random32() % (count - number) >= left) continue;
    replyName(set, number);
    left--;
  }
}

/**
 * VRANGE: names between two bounds, which are arguments that the command has checked,
 * and at most `limit` if that is not negative.
 */
export function vectorSetRangeReply(
  entry: u32,
  start: u32,
  end: u32,
  limit: f64,
): void {
  const set = entryRest(entry);
  // Both bounds become counts of the names before them, so that no name need be compared.
  const from = boundAt(set, start, true);
  const to = boundAt(set, end, false);
  let count = to > from ? to - from : 0;
  if (limit >= 0 && limit < <f64>count) count = <u32>limit;
  replyArray(count);
  if (count == 0) return;
  if (isPaged(set)) return pagedNamesReply(set, from, count);
  treeSelect(load<u32>(set, SET_NAMES), from);
  let leaf = foundLeaf;
  let index = foundIndex;
  for (; count != 0; count--) {
    if (index == nodeCount(leaf)) {
      leaf = leafAfter(leaf);
      index = 0;
    }
    const element = leafElement(leaf, index++);
    replyBulk(elementName(element), elementNameLength(element));
  }
}

/** How many names are before the range, or before its end. */
function boundAt(set: u32, argument: u32, isStart: bool): u32 {
  const ptr = argPtr(argument);
  const length = argLength(argument);
  const first = <u32>load<u8>(ptr);
  if (first == MINUS) return 0;
  if (first == PLUS) return setCount(set);
  const isOpen = first == OPEN;
  if (isPaged(set)) return pagedNamesBefore(set, ptr + 1, length - 1, isStart == isOpen);
  return namesBefore(load<u32>(set, SET_NAMES), ptr + 1, length - 1, isStart == isOpen);
}
