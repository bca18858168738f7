/**
 * Vector sets from RDB: the value of a module, as Redis 8 writes it. Nodes are appended in the
 * order of the file, with the IDs of the file in their links. Later parts turn those into
 * numbers, node by node, so a paged set is read and written in order.
 *
 * The `buffer` of a loading has a `Progress`. Unless each node's ID is its number plus one,
 * as in AiKv's files, a u64 for each node follows: its key << 32 | its number. The key of an
 * ID is the lower half of one less.
 */
import { bufferData, bufferNew, bufferReserve, bufferTake } from "../../base/buffer";
import { siphash } from "../../base/siphash";
import { RECORDS_MAX } from "../../paged/layout";
import { inputPause, inputResume, textLength, textPtr } from "../../rdb/input";
import { expectMemory } from "../../rdb/module_checks";
import { Loading } from "../../rdb/loading";
import { loadingAdopt } from "../../rdb/module_loading";
import { passModuleString, readModuleEnd, readModuleString, readModuleUnsigned } from "../../rdb/module_value";
import { problem, PROBLEM_EMPTY, PROBLEM_MEMORY, PROBLEM_VECTORS, problemNote } from "../../rdb/problem";
import { takeLead } from "../../structures/hnsw/duplicates";
import { graphMend } from "../../structures/hnsw/graph";
import {
  currentMark,
  DIMENSION_MAX,
  Graph,
  isMarked,
  LEVEL_MAX,
  linkAt,
  linksOf,
  linksRoom,
  linksToChange,
  M_MAX,
  M_MIN,
  markNode,
  marksClear,
  NO_NODE,
  Node,
  nodeAt,
  plainBytes,
  VECTOR_BIN,
  vectorOf,
} from "../../structures/hnsw/layout";
import { linksCount } from "../../structures/hnsw/links";
import { heapPush, heapSort } from "../../structures/hnsw/near";
import { nodeToChange } from "../../structures/hnsw/nodes";
import { graphOf, setCount } from "./layout";
import { takeMatrix, VECTORS_HAVE_ATTRIBUTES, VECTORS_HAVE_MATRIX } from "./rdb_matrix";
import { setAppend, setAttributes, setFind, setNew } from "./vector_set";

/** The M of sets in files that do not tell it. */
const M_USUAL: u32 = 16;
/** Marks the number of a node that had more links than it has room for here, as a few may in Redis. */
const TRUNCATED: u32 = 1 << 31;

@unmanaged
class Progress {
  /** The sum of the hashes of all links, which count as negative in one direction. */
  balance: u64;
  /** The next node of a pass over the links. */
  next: u32;
  hasAttributes: bool;
  hasKeys: bool;
  hasTruncated: bool;
  isTranslated: bool;
}

const PROGRESS_BYTES: u32 = 16;

// ----------------------------------------------------------------- its pieces

function readUnsigned(): u64 {
  return readModuleUnsigned(PROBLEM_VECTORS);
}

function readText(): bool {
  return readModuleString(PROBLEM_VECTORS);
}

function passText(): void {
  passModuleString(PROBLEM_VECTORS);
}

/** A number that may not be greater than `most`. */
function readUpTo(most: u64): u32 {
  const value = readUnsigned();
  if (value <= most) return <u32>value;
  problemNote(PROBLEM_VECTORS);
  return 0;
}

/** The count and the flags of the set that `readSet` has read. */
export let statedCount: u32 = 0;
let statedFlags: u32 = 0;

/** A set without elements, for a head or 0; 0 if there is a problem. */
export function readSet(pages: u32): u32 {
  const components = readUpTo(DIMENSION_MAX);
  statedCount = readUpTo(RECORDS_MAX);
  const settings = readUpTo(0xffffff);
  statedFlags = <u32>readUnsigned();
  const by = settings & 0xff;
  const m = settings >> 8 == 0 ? M_USUAL : settings >> 8;
  let input: u32 = 0;
  if (statedFlags & VECTORS_HAVE_MATRIX) {
    input = readUpTo(DIMENSION_MAX);
    if (input < components || !readText()) problemNote(PROBLEM_VECTORS);
  }
  if (components == 0 || by > VECTOR_BIN || m < M_MIN || m > M_MAX) {
    problemNote(PROBLEM_VECTORS);
  }
  if (problem != 0) return 0;
  const set = setNew(components, by, m, input, pages);
  if (set == 0) problemNote(PROBLEM_MEMORY);
  else if (input != 0) takeMatrix(set);
  return set;
}

// ----------------------------------------------------------- elements and nodes

function progressOf(loading: Loading): Progress {
  return changetype<Progress>(bufferData(loading.buffer));
}

function loadHead(loading: Loading): void {
  const set = readSet(loading.pages);
  if (set == 0) return;
  loadingAdopt(loading, set);
  if (statedCount == 0) return problemNote(PROBLEM_EMPTY);
  loading.remaining = statedCount;
  loading.buffer = bufferNew();
  if (!expectMemory(loading.buffer != 0 && bufferReserve(loading.buffer, PROGRESS_BYTES))) return;
  memory.fill(bufferTake(loading.buffer, PROGRESS_BYTES), 0, PROGRESS_BYTES);
  progressOf(loading).hasAttributes = (statedFlags & VECTORS_HAVE_ATTRIBUTES) != 0;
}

/** Passes over an element, and returns its level. */
function passElement(hasAttributes: bool): u32 {
  passText();
  if (hasAttributes) passText();
  passText();
  let params = readUpTo(u32.MAX_VALUE);
  readUnsigned();
  const level = <u32>readUnsigned() & 0xff;
  if (params < 3 || level > LEVEL_MAX) problemNote(PROBLEM_VECTORS);
  for (; params > 2 && problem == 0; params--) readUnsigned();
  return level;
}

/** Notes the key of a node, whose number may be TRUNCATED. */
function noteKey(loading: Loading, key: u32, number: u32): void {
  if (key == number && !progressOf(loading).hasKeys) return;
  const own = number & ~TRUNCATED;
  const first = progressOf(loading).hasKeys ? own : 0;
  if (!expectMemory(own < 1 << 28 && bufferReserve(loading.buffer, own + 1 - first << 3))) return;
  progressOf(loading).hasKeys = true;
  for (let i = first; i <= own; i++) {
    bufferTake(loading.buffer, 8);
    heapPush(bufferData(loading.buffer) + PROGRESS_BYTES, i, i == own ? <u64>key << 32 | number : <u64>i << 32 | i);
  }
}

const LINK: u32 = <u32>memory.data(12, 4);

function linkHash(from: u32, to: u32, layer: u32): u64 {
  store<u32>(LINK, min(from, to));
  store<u32>(LINK, max(from, to), 4);
  store<u32>(LINK, layer, 8);
  return from < to ? siphash(LINK, 12) : 0 - siphash(LINK, 12);
}

/** Reads the ID and the links of a node, and what its vector was before it was brought to form. */
function readNode(loading: Loading, graph: Graph, number: u32): void {
  const progress = progressOf(loading);
  let params = <u32>readUnsigned() - 3;
  const key = <u32>readUnsigned() - 1;
  const head = <u32>readUnsigned();
  // From version 1 on, a layer ends with its longest link.
  const tail: u32 = head >> 24 == 0 ? 0 : 1;
  let mark: u32 = 0;
  for (let layer: u32 = 0; layer <= (head & 0xff) && problem == 0; layer++) {
    const linked = readUpTo(params);
    readUnsigned();
    if (<u64>linked + 2 + tail > <u64>params) return problemNote(PROBLEM_VECTORS);
    params -= linked + 2 + tail;
    const kept = min(linked, linksRoom(graph, layer));
    if (kept != linked) mark = TRUNCATED;
    const links = linksToChange(graph, number, layer);
    store<u32>(links, kept);
    for (let i: u32 = 0; i < linked; i++) {
      const to = <u32>readUnsigned() - 1;
      if (to == key) return problemNote(PROBLEM_VECTORS);
      progress.balance += linkHash(key, to, layer);
      if (i < kept) store<u32>(links + (i << 2), to, 4);
    }
    if (tail != 0) readUnsigned();
  }
  if (params != 0) problemNote(PROBLEM_VECTORS);
  const form = readUnsigned();
  const node = changetype<Node>(nodeToChange(graph, number));
  node.length = reinterpret<f32>(<u32>form);
  node.range = reinterpret<f32>(<u32>(form >> 32));
  if (mark != 0) progress.hasTruncated = true;
  noteKey(loading, key, number | mark);
}

function loadElement(loading: Loading, set: u32): void {
  const graph = graphOf(set);
  const hasAttributes = progressOf(loading).hasAttributes;
  const start = inputPause();
  const level = passElement(hasAttributes);
  if (problem != 0) return;
  inputResume(start);
  if (!readText()) return;
  if (setFind(set, textPtr, textLength) != NO_NODE) return problemNote(PROBLEM_VECTORS);
  const number = graph.count;
  if (!expectMemory(setAppend(set, textPtr, textLength, level))) return;
  if (hasAttributes && readText()) expectMemory(setAttributes(set, number, textPtr, textLength));
  if (!readText()) return;
  if (textLength != plainBytes(graph)) return problemNote(PROBLEM_VECTORS);
  const vector = vectorOf(graph, changetype<Node>(nodeToChange(graph, number)));
  memory.copy(vector, textPtr, textLength);
  memory.fill(vector + textLength, 0, graph.vectorBytes - textLength);
  readNode(loading, graph, number);
  if (number == 0 || level > loading.own) {
    graph.entry = number;
    loading.own = level;
  }
  loading.remaining--;
}

// ------------------------------------------------------------------------ links

/** Ends the input, and sorts the keys. */
function loadEnd(loading: Loading, count: u32): void {
  readModuleEnd(PROBLEM_VECTORS);
  if (progressOf(loading).balance != 0) problemNote(PROBLEM_VECTORS);
  if (problem != 0 || !progressOf(loading).hasKeys) return;
  const keys = bufferData(loading.buffer) + PROGRESS_BYTES;
  heapSort(keys, count);
  for (let i: u32 = 1; i < count; i++) {
    if (load<u32>(keys + (i << 3), 4) == load<u32>(keys + (i - 1 << 3), 4)) return problemNote(PROBLEM_VECTORS);
  }
}

/** The number of the node with a key, which may be TRUNCATED; NO_NODE if there is none. */
function numberOf(loading: Loading, count: u32, key: u32): u32 {
  if (!progressOf(loading).hasKeys) return key < count ? key : NO_NODE;
  const keys = bufferData(loading.buffer) + PROGRESS_BYTES;
  for (let low: u32 = 0, high = count; low < high;) {
    const middle = low + high >> 1;
    const found = load<u32>(keys + (middle << 3), 4);
    if (found == key) return load<u32>(keys + (middle << 3));
    if (found < key) low = middle + 1;
    else high = middle;
  }
  return NO_NODE;
}

/** Turns the keys in the links of a layer into numbers, which must be distinct. */
function translate(loading: Loading, graph: Graph, number: u32, layer: u32): void {
  const hasKeys = progressOf(loading).hasKeys;
  const links = hasKeys ? linksToChange(graph, number, layer) : linksOf(graph, number, layer);
  for (let i: u32 = 0; i < load<u32>(links); i++) {
    const to = numberOf(loading, graph.count, linkAt(links, i));
    if (to == NO_NODE || isMarked(graph, to & ~TRUNCATED)) return problemNote(PROBLEM_VECTORS);
    markNode(graph, to & ~TRUNCATED);
    if (hasKeys) store<u32>(links + (i << 2), to, 4);
  }
  // Clearing all marks would take time in proportion to the graph.
  for (let i: u32 = 0; i < load<u32>(links); i++) store<u8>(graph.marks + (linkAt(links, i) & ~TRUNCATED), 0, 4);
}

function linksBack(graph: Graph, from: u32, to: u32, layer: u32): bool {
  const links = linksOf(graph, from, layer);
  for (let i: u32 = 0; i < load<u32>(links); i++) {
    if ((linkAt(links, i) & ~TRUNCATED) == to) return true;
  }
  return false;
}

/** Drops the links of a layer whose other half a TRUNCATED node has lost. */
function prune(graph: Graph, number: u32, layer: u32): void {
  for (let i = linksCount(graph, number, layer); i-- > 0;) {
    const to = linkAt(linksOf(graph, number, layer), i);
    if (to < TRUNCATED) continue;
    const isKept = linksBack(graph, to - TRUNCATED, number, layer);
    const links = linksToChange(graph, number, layer);
    if (!isKept) store<u32>(links, load<u32>(links) - 1);
    store<u32>(links + (i << 2), isKept ? to - TRUNCATED : linkAt(links, load<u32>(links)), 4);
  }
}

/** Takes the next node of a pass over the links; true while more remain. */
function linkNext(loading: Loading, graph: Graph): bool {
  const progress = progressOf(loading);
  if (currentMark(graph) == 0) marksClear(graph);
  for (let layer = nodeAt(graph, progress.next).level + 1; layer-- > 0 && problem == 0;) {
    if (progress.isTranslated) prune(graph, progress.next, layer);
    else translate(loading, graph, progress.next, layer);
  }
  if (++progress.next < graph.count || problem != 0) return true;
  if (progress.hasTruncated && !progress.isTranslated) {
    progress.isTranslated = true;
    progress.next = 0;
    return true;
  }
  // AiKv's graphs are connected, and checking that reads a paged one at random.
  if (progress.hasKeys || graph.pages == 0) expectMemory(graphMend(graph));
  // The file does not name the entry, so the one chosen may be a follower.
  takeLead(graph, graph.entry);
  return false;
}

/** The parts are the head, each element, the end, and each node of the passes over the links. */
export function loadSetPart(loading: Loading): bool {
  const set = loading.value;
  if (loading.index == 0) loadHead(loading);
  else if (loading.remaining != 0) loadElement(loading, set);
  else if (loading.index == setCount(set) + 1) loadEnd(loading, setCount(set));
  else return linkNext(loading, graphOf(set));
  return true;
}
