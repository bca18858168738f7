/** Room for nodes: chunks of them, of which the first grows, and a mark for each. */
import { alloc, free, usableSize } from "../../base/memory";
import {
  put32,
  undoAlloc,
  undoBytes,
  undoFree,
  undoReserve,
} from "../../keyspace/undo";
import {
  nodeAt,
  nodeElement,
  nodeLevel,
  setCount,
  SET_CHUNKS,
  SET_CHUNK_BITS,
  SET_COUNT,
  SET_ENTRY,
  SET_MARKS,
  SET_NODE_BYTES,
  SET_ROOM,
  use,
} from "./layout";
import { linksBegin, linksFailed, renumber } from "./links";

const RECORDS: u32 = 16;

// @ts-ignore: decorator
@inline
function chunkNodes(set: u32): u32 {
  return 1 << load<u32>(set, SET_CHUNK_BITS);
}

/** The marks have room for so many nodes; false when out of memory. */
function markRoom(set: u32, room: u32): bool {
  const old = load<u32>(set, SET_MARKS);
  if (old != 0 && usableSize(old) >= room + 4) return true;
  const marks = undoAlloc(room + (room >> 2) + 4);
  if (marks == 0) return false;
  memory.fill(marks, 0, usableSize(marks));
  undoFree(old);
  put32(set + SET_MARKS, marks);
  return true;
}

/** The first chunk has another size. */
function resizeFirst(set: u32, room: u32): bool {
  const nodeBytes = load<u32>(set, SET_NODE_BYTES);
  const chunks = load<u32>(set, SET_CHUNKS);
  const old = load<u32>(chunks);
  const chunk = undoAlloc(room * nodeBytes);
  if (chunk == 0) return false;
  memory.copy(chunk, old, setCount(set) * nodeBytes);
  undoFree(old);
  put32(chunks, chunk);
  put32(set + SET_ROOM, room);
  return true;
}

function addChunk(set: u32): bool {
  const size = chunkNodes(set);
  const room = load<u32>(set, SET_ROOM);
  const count = room >> load<u32>(set, SET_CHUNK_BITS);
  const old = load<u32>(set, SET_CHUNKS);
  if (count == usableSize(old) >> 2) {
    const chunks = undoAlloc(count * 8);
    if (chunks == 0) return false;
    memory.copy(chunks, old, count << 2);
    undoFree(old);
    put32(set + SET_CHUNKS, chunks);
  }
  const chunk = undoAlloc(size * load<u32>(set, SET_NODE_BYTES));
  if (chunk == 0) return false;
  put32(load<u32>(set, SET_CHUNKS) + (count << 2), chunk);
  put32(set + SET_ROOM, room + size);
  return true;
}

/**
 * There is room for one more node than there are, of the set in use; what stands
 * there can be undone. False when out of memory.
 */
export function nodeRoom(set: u32): bool {
  if (!undoReserve(RECORDS)) return false;
  const count = setCount(set);
  const room = load<u32>(set, SET_ROOM);
  const size = chunkNodes(set);
  if (count == room) {
    const next = room < size ? min<u32>(room * 2, size) : room + size;
    if (!markRoom(set, next)) return false;
    if (!(room < size ? resizeFirst(set, next) : addChunk(set))) return false;
    use(set);
    return true;
  }
  // A node that was there may come back.
  return undoBytes(nodeAt(count), load<u32>(set, SET_NODE_BYTES));
}

/** Gives chunks back that hold nothing, but for one. */
function giveBack(set: u32): void {
  const size = chunkNodes(set);
  const room = load<u32>(set, SET_ROOM);
  const count = setCount(set);
  if (room > size) {
    if (count + 2 * size > room) return;
    const last = room - size;
    const chunks = load<u32>(set, SET_CHUNKS);
    undoFree(load<u32>(chunks + (last >> load<u32>(set, SET_CHUNK_BITS) << 2)));
    put32(set + SET_ROOM, last);
  } else if (count * 4 <= room && room > 4) resizeFirst(set, room >> 1);
}

/**
 * Takes out a node that has no links: the last one gets its number. False when out
 * of memory for undoing it.
 */
export function nodeRemove(set: u32, number: u32): bool {
  const last = setCount(set) - 1;
  const node = nodeAt(number);
  if (!undoReserve(RECORDS)) return false;
  if (number != last) {
    const moved = nodeAt(last);
    linksBegin();
    for (let layer = nodeLevel(moved) + 1; layer-- > 0;) {
      renumber(last, number, layer);
    }
    if (linksFailed || !undoReserve(RECORDS)) return false;
    const nodeBytes = load<u32>(set, SET_NODE_BYTES);
    if (!undoBytes(node, nodeBytes)) return false;
    memory.copy(node, moved, nodeBytes);
    put32(nodeElement(moved), number);
    if (load<u32>(set, SET_ENTRY) == last) put32(set + SET_ENTRY, number);
  }
  put32(set + SET_COUNT, last);
  giveBack(set);
  use(set);
  return true;
}

/** Chunks of a copy; false when out of memory. No undo log may be open. */
export function copyChunks(from: u32, to: u32): bool {
  const room = load<u32>(from, SET_ROOM);
  const count = setCount(from);
  const size = chunkNodes(from);
  const nodeBytes = load<u32>(from, SET_NODE_BYTES);
  const chunks = load<u32>(from, SET_CHUNKS);
  if (!markRoom(to, room)) return false;
  for (let at: u32 = 0; at < room; at += size) {
    if (at != 0 ? !addChunk(to) : !resizeFirst(to, min<u32>(room, size))) {
      return false;
    }
    const place = at >> load<u32>(from, SET_CHUNK_BITS) << 2;
    memory.copy(
      load<u32>(load<u32>(to, SET_CHUNKS) + place),
      load<u32>(chunks + place),
      min<u32>(size, max<u32>(count, at) - at) * nodeBytes,
    );
  }
  return true;
}

/** Room for the first node of a new set; false when out of memory. */
export function nodesBegin(set: u32): bool {
  const chunks = alloc(4);
  const chunk = alloc(load<u32>(set, SET_NODE_BYTES));
  const marks = alloc(8);
  if (chunks == 0 || chunk == 0 || marks == 0) {
    free(chunks);
    free(chunk);
    free(marks);
    return false;
  }
  store<u32>(chunks, chunk);
  memory.fill(marks, 0, usableSize(marks));
  store<u32>(set, chunks, SET_CHUNKS);
  store<u32>(set, marks, SET_MARKS);
  store<u32>(set, 1, SET_ROOM);
  return true;
}
