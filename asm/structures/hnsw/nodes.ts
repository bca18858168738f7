/** The memory of a graph: chunks of nodes, of which the first grows, and a mark for each node. */
import { allocCopy } from "../../base/blocks";
import { alloc, free, usableSize } from "../../base/memory";
import { put32, undoAlloc, undoBytes, undoFree, undoReserve } from "../../keyspace/undo";
import {
  DIMENSION_MAX,
  Graph,
  GRAPH_BYTES,
  layerBytes,
  M_MAX,
  M_MIN,
  NO_NODE,
  Node,
  NODE_LINKS,
  nodeAt,
  plainBytes,
  VECTOR_BIN,
} from "./layout";
import { linksBegin, renumber } from "./links";

const RECORDS: u32 = 16;

/** Bytes of a chunk, at most; a node may be larger. */
const CHUNK_BYTES_MAX: u32 = 1 << 20;

/** Changes a u32 field of a graph through the undo log. */
// @ts-ignore: decorator
@inline
export function putField(graph: Graph, offset: usize, value: u32): void {
  put32(changetype<u32>(graph) + <u32>offset, value);
}

// @ts-ignore: decorator
@inline
function chunkNodes(graph: Graph): u32 {
  return <u32>1 << <u32>graph.chunkBits;
}

/** The address of the pointer to the chunk that holds a node. */
// @ts-ignore: decorator
@inline
function chunkSlot(graph: Graph, number: u32): u32 {
  return graph.chunks + (number >> <u32>graph.chunkBits << 2);
}

/**
 * Makes an empty graph in GRAPH_BYTES of its owner's memory; false when out of memory.
 * No undo log may be open if it has `pages`, and none records this.
 */
export function graphInit(
  graph: Graph,
  dimension: u32,
  quantisation: u32,
  m: u32,
  pages: u32 = 0,
): bool {
  if (dimension == 0 || dimension > DIMENSION_MAX) unreachable();
  if (quantisation > VECTOR_BIN || m < M_MIN || m > M_MAX) unreachable();
  memory.fill(changetype<u32>(graph), 0, GRAPH_BYTES);
  graph.dimension = dimension;
  graph.quantisation = <u8>quantisation;
  graph.m = <u16>m;
  graph.entry = NO_NODE;
  graph.vectorOffset = <u16>(NODE_LINKS + 4 + 8 * m + 15 & ~15);
  graph.vectorBytes = plainBytes(graph) + 15 & ~15;
  const nodeBytes = <u32>graph.vectorOffset + graph.vectorBytes;
  graph.nodeBytes = nodeBytes;
  if (nodeBytes < CHUNK_BYTES_MAX) {
    graph.chunkBits = <u8>(31 - clz(CHUNK_BYTES_MAX / nodeBytes));
  }
  if (pages != 0) {
    graph.pages = pages;
    return markRoom(graph, 0);
  }
  const chunks = alloc(4);
  const chunk = alloc(nodeBytes);
  const marks = alloc(8);
  if (chunks == 0 || chunk == 0 || marks == 0) {
    free(chunks);
    free(chunk);
    free(marks);
    return false;
  }
  store<u32>(chunks, chunk);
  memory.fill(marks, 0, usableSize(marks));
  graph.chunks = chunks;
  graph.marks = marks;
  graph.room = 1;
  return true;
}

// ------------------------------------------------------- growing and shrinking

/** The marks have room for so many nodes; false when out of memory. */
export function markRoom(graph: Graph, room: u32): bool {
  const old = graph.marks;
  if (old != 0 && usableSize(old) >= room + 4) return true;
  const marks = undoAlloc(room + (room >> 2) + 4);
  if (marks == 0) return false;
  memory.fill(marks, 0, usableSize(marks));
  undoFree(old);
  putField(graph, offsetof<Graph>("marks"), marks);
  return true;
}

/** The first chunk has another size. */
function resizeFirst(graph: Graph, room: u32): bool {
  const old = load<u32>(graph.chunks);
  const chunk = undoAlloc(room * graph.nodeBytes);
  if (chunk == 0) return false;
  memory.copy(chunk, old, graph.count * graph.nodeBytes);
  undoFree(old);
  put32(graph.chunks, chunk);
  putField(graph, offsetof<Graph>("room"), room);
  return true;
}

function addChunk(graph: Graph): bool {
  const size = chunkNodes(graph);
  const room = graph.room;
  const count = room >> <u32>graph.chunkBits;
  const old = graph.chunks;
  if (count == usableSize(old) >> 2) {
    const chunks = undoAlloc(count * 8);
    if (chunks == 0) return false;
    memory.copy(chunks, old, count << 2);
    undoFree(old);
    putField(graph, offsetof<Graph>("chunks"), chunks);
  }
  const chunk = undoAlloc(size * graph.nodeBytes);
  if (chunk == 0) return false;
  put32(chunkSlot(graph, room), chunk);
  putField(graph, offsetof<Graph>("room"), room + size);
  return true;
}

/**
 * There is room for one more node than there are; what stands there can be undone.
 * False when out of memory.
 */
function nodeRoom(graph: Graph): bool {
  if (!undoReserve(RECORDS)) return false;
  const room = graph.room;
  const size = chunkNodes(graph);
  if (graph.count == room) {
    const next = room < size ? min<u32>(room * 2, size) : room + size;
    if (!markRoom(graph, next)) return false;
    return room < size ? resizeFirst(graph, next) : addChunk(graph);
  }
  // A node that was there may come back.
  return undoBytes(changetype<u32>(nodeAt(graph, graph.count)), graph.nodeBytes);
}

/**
 * Appends a node without links; the caller writes its vector. False when out of
 * memory.
 */
export function nodeNew(graph: Graph, item: u32, level: u32): bool {
  if (isDefined(pagedNodeNew)) if (graph.pages != 0) return pagedNodeNew(graph, item, level);
  if (!nodeRoom(graph) || !undoReserve(RECORDS)) return false;
  let layers: u32 = 0;
  if (level != 0) {
    const bytes = layerBytes(graph);
    layers = undoAlloc(level * bytes);
    if (layers == 0) return false;
    for (let i: u32 = 0; i < level; i++) store<u32>(layers + i * bytes, 0);
  }
  const node = nodeAt(graph, graph.count);
  node.item = item;
  node.layers = layers;
  node.level = level;
  store<u32>(changetype<u32>(node), 0, NODE_LINKS);
  putField(graph, offsetof<Graph>("count"), graph.count + 1);
  return true;
}

/** A node that the caller changes directly; null when out of memory for undoing that. */
export function nodeToChange(graph: Graph, number: u32): Node | null {
  if (isDefined(pagedNodeToChange)) if (graph.pages != 0) return pagedNodeToChange(graph, number);
  const node = nodeAt(graph, number);
  return undoReserve(1) && undoBytes(changetype<u32>(node), graph.nodeBytes) ? node : null;
}

/** Gives chunks back that hold nothing, but for one. */
function giveBack(graph: Graph): void {
  const size = chunkNodes(graph);
  const room = graph.room;
  const count = graph.count;
  if (room > size) {
    if (count + 2 * size > room) return;
    const last = room - size;
    undoFree(load<u32>(chunkSlot(graph, last)));
    putField(graph, offsetof<Graph>("room"), last);
  } else if (count * 4 <= room && room > 4) resizeFirst(graph, room >> 1);
}

/**
 * Takes out a node that has no links: the last one gets its number. False when out
 * of memory for undoing it.
 */
export function nodeRemove(graph: Graph, number: u32): bool {
  const last = graph.count - 1;
  linksBegin(graph);
  for (let layer = nodeAt(graph, last).level + 1; number != last && layer-- > 0;) {
    renumber(graph, last, number, layer);
  }
  if (graph.linksFailed || !undoReserve(RECORDS)) return false;
  if (graph.entry == last) putField(graph, offsetof<Graph>("entry"), number);
  putField(graph, offsetof<Graph>("count"), last);
  if (isDefined(pagedNodeMove)) {
    if (graph.pages != 0) return pagedNodeMove(graph, last, number);
  }
  undoFree(nodeAt(graph, number).layers);
  if (number != last) {
    const node = nodeToChange(graph, number);
    if (!node) return false;
    memory.copy(changetype<u32>(node), changetype<u32>(nodeAt(graph, last)), graph.nodeBytes);
  }
  giveBack(graph);
  return true;
}

// ------------------------------------------------- copying, measuring, freeing

function copyChunks(from: Graph, to: Graph): bool {
  const room = from.room;
  const size = chunkNodes(from);
  if (!markRoom(to, room)) return false;
  for (let at: u32 = 0; at < room; at += size) {
    if (at != 0 ? !addChunk(to) : !resizeFirst(to, min<u32>(room, size))) {
      return false;
    }
    memory.copy(
      load<u32>(chunkSlot(to, at)),
      load<u32>(chunkSlot(from, at)),
      min<u32>(size, max<u32>(from.count, at) - at) * from.nodeBytes,
    );
  }
  return true;
}

/**
 * Copies a graph into an empty one of the same shape, where every item is 0. No undo
 * log may be open. False when out of memory: the copy can only be freed then.
 */
export function graphCopy(from: Graph, to: Graph): bool {
  if (!copyChunks(from, to)) return false;
  to.entry = from.entry;
  for (; to.count < from.count; to.count++) {
    const node = nodeAt(to, to.count);
    node.item = 0;
    if (node.level == 0) continue;
    const bytes = node.level * layerBytes(to);
    const layers = allocCopy(node.layers, bytes);
    if (layers == 0) return false;
    node.layers = layers;
  }
  return true;
}

/** Bytes of the chunks and marks; the `layers` of nodes come on top. */
export function graphBytes(graph: Graph): f64 {
  const chunkCount = graph.room + chunkNodes(graph) - 1 >> <u32>graph.chunkBits;
  return <f64>usableSize(load<u32>(graph.chunks)) * <f64>chunkCount +
    <f64>(usableSize(graph.chunks) + usableSize(graph.marks));
}

/** Frees the last node of a graph that is being freed; returns its item. */
export function graphFreeLast(graph: Graph): u32 {
  const node = nodeAt(graph, --graph.count);
  free(node.layers);
  return node.item;
}

/** Frees the blocks of a graph that has no nodes left. */
export function graphFree(graph: Graph): void {
  if (graph.count != 0) unreachable();
  for (let at: u32 = 0; at < graph.room; at += chunkNodes(graph)) {
    free(load<u32>(chunkSlot(graph, at)));
  }
  free(graph.chunks);
  free(graph.marks);
  free(graph.work);
}
