/**
 * Paged vector sets as a whole. The first tree has the nodes (paged_nodes.ts) and
 * their attributes (paged_attributes.ts), and the second the names (paged_names.ts). The `rest` is a set without either.
 */
import { usableSize } from "../../base/memory";
import { valuePtr } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { BulkLoad } from "../../paged/bulk_load";
import { hostPageFailed, PAGE_NO_MEMORY } from "../../paged/host";
import { HEAD_REST, pagedRest, pagedTree, treeLength } from "../../paged/layout";
import { pagedCopy, pagedFreeSome, pagedNew, pagedUsage } from "../../paged/value";
import { readLength } from "../../rdb/input";
import { expect, expectMemory } from "../../rdb/module_checks";
import { putLength } from "../../rdb/out";
import { leafAfter, leafElement, nodeCount, treeFirst } from "../../structures/btree";
import { nodeAt } from "../../structures/hnsw/layout";
import { markRoom } from "../../structures/hnsw/nodes";
import { ownersBytes, pagedGraphInit, pagedNodeCopy } from "./paged_nodes";
import { typeOfModule } from "../table";
import { graphOf, SET_ATTRIBUTES, SET_NAMES, SET_TEXT_BYTES, setCount } from "./layout";
import { setLike } from "./mod";
import { elementName, elementNameLength } from "./names";
import { pagedAttributesPut } from "./paged_attributes";
import { pagedNameAdd, pagedNamesInit } from "./paged_names";
import { readSet, statedCount } from "./rdb_decode";
import { encodeHead } from "./rdb_encode";
import { TYPE_VECTOR_SET } from "./tag";
import { attributesAt, nameAt, setFree, shownLength } from "./vector_set";
/** A graph is traversed at random, so it stays whole for longer than other values. */
const WEIGHT_SHARE: f64 = 1.0 / 16;

export function vectorSetWeight(entry: u32): f64 {
  const graph = graphOf(valuePtr(entry));
  return (<f64>graph.count * <f64>graph.nodeBytes + <f64>load<u64>(valuePtr(entry), SET_TEXT_BYTES)) * WEIGHT_SHARE;
}

/** A head without a `rest`. */
export function pagedSetNew(): u32 {
  const paged = pagedNew(TYPE_VECTOR_SET);
  pagedGraphInit(paged);
  pagedNamesInit(paged);
  return paged;
}

/** Gives a head a `rest` like a set's, which counts so many nodes. */
function giveRest(paged: u32, set: u32, count: u32): u32 {
  const rest = setLike(set, paged);
  store<u32>(paged, rest, HEAD_REST);
  if (rest == 0 || !markRoom(graphOf(rest), count)) hostPageFailed(PAGE_NO_MEMORY);
  graphOf(rest).count = count;
  graphOf(rest).entry = graphOf(set).entry;
  return rest;
}

/** Copies a whole set into a new head. Part 0 has the nodes, and part 1 the names. */
export function pagedSetBulkLoad(paged: u32, entry: u32, progress: BulkLoad): bool {
  const set = valuePtr(entry);
  const rest = pagedRest(paged) == 0 ? giveRest(paged, set, 0) : pagedRest(paged);
  for (let number = <u32>progress.place; progress.part == 0 && number < setCount(set); number++) {
    if (progress.pausesAt(paged, number)) return true;
    const name = nameAt(set, number);
    const length = shownLength;
    const attributes = attributesAt(set, number);
    if (!pagedNodeCopy(graphOf(rest), nodeAt(graphOf(set), number), length)) hostPageFailed(PAGE_NO_MEMORY);
    memory.copy(ownersBytes(graphOf(rest), number, true), name, length);
    pagedAttributesPut(rest, number, attributes, shownLength);
  }
  if (progress.part == 0) progress.nextPart();
  let leaf = progress.place == 0 ? treeFirst(load<u32>(set, SET_NAMES)) : <u32>progress.place;
  for (; leaf != 0 && !progress.pausesAt(paged, leaf); leaf = leafAfter(leaf)) {
    for (let i: u32 = 0; i < nodeCount(leaf); i++) {
      const element = leafElement(leaf, i);
      pagedNameAdd(rest, elementName(element), elementNameLength(element), load<u32>(element));
    }
  }
  return true;
}

export function pagedSetCopy(paged: u32): u32 {
  const wasOpen = undoSuspend();
  const copy = pagedCopy(paged);
  giveRest(copy, pagedRest(paged), setCount(pagedRest(paged)));
  undoResume(wasOpen);
  return copy;
}

export function pagedSetUsage(paged: u32): f64 {
  return pagedUsage(paged) + <f64>(usableSize(pagedRest(paged)) + usableSize(graphOf(pagedRest(paged)).marks));
}

export function pagedSetFreeSome(paged: u32, limit: u32): bool {
  if (pagedRest(paged) != 0) setFree(pagedRest(paged));
  store<u32>(paged, 0, HEAD_REST);
  return pagedFreeSome(paged, limit);
}

export function saveRest(paged: u32): void {
  const set = pagedRest(paged);
  encodeHead(set);
  putLength(graphOf(set).entry);
  putLength(load<u32>(set, SET_ATTRIBUTES));
}

export function loadRest(paged: u32): u32 {
  const count = treeLength(pagedTree(paged, 1));
  const set = expect(typeOfModule(readLength()) == <i32>TYPE_VECTOR_SET) ? readSet(paged) : 0;
  if (set == 0) return 0;
  const graph = graphOf(set);
  graph.count = count;
  graph.entry = <u32>readLength();
  store<u32>(set, <u32>readLength(), SET_ATTRIBUTES);
  if (expect(count == statedCount) && expectMemory(markRoom(graph, count))) return set;
  setFree(set);
  return 0;
}
