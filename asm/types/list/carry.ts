/**
 * Elements on their way from one list to another: copies of them, which a frame of
 * arguments points to, so that they are pushed like those that a client has sent.
 *
 *   a copy: u32 length, the bytes
 */
import {
  bufferData,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferReset,
  bufferTake,
} from "../../base/buffer";
import { entryIsPaged } from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import { undoReserve } from "../../keyspace/undo";
import { frameAppend, framePop, framePush } from "../../resp/frame";
import { lpLength, lpNext, lpPrev, lpPtr, lpSeek, lpView } from "../../structures/listpack";
import { listEnd, listOf } from "./forms";
import {
  nodeBytes,
  nodeCount,
  nodeIsPlain,
  nodeNext,
  nodePrev,
  nodeUnview,
  nodeView,
} from "./node";
import { elementLength, elementPtr, elementSeek, elementStep, pagedDelete } from "./paged";
import {
  listDeleteRange,
  listSeek,
  seekNode,
  seekOffset,
  STEP_RECORDS,
} from "./quicklist";

let copies: u32 = 0;

function copy(ptr: u32, length: u32): bool {
  if (!bufferReserve(copies, 4 + length)) return false;
  const at = bufferTake(copies, 4 + length);
  store<u32>(at, length);
  memory.copy(at + 4, ptr, length);
  return true;
}

/** Copies up to `count` elements of a node from an offset on; how many, -1 when out of memory. */
function copyNode(node: u32, offset: u32, count: u32, backwards: bool): i32 {
  const data = nodeView(node);
  if (data == 0) return -1;
  let copied: i32 = 0;
  if (nodeIsPlain(node)) copied = copy(data, nodeBytes(node)) ? 1 : -1;
  else {
    let p = lpSeek(data, <i32>offset);
    while (p != 0 && <u32>copied < count) {
      lpView(p);
      if (!copy(lpPtr, lpLength)) {
        copied = -1;
        break;
      }
      copied++;
      p = backwards ? lpPrev(data, p) : lpNext(data, p);
    }
  }
  nodeUnview(node, data);
  return copied;
}

function copyPaged(entry: u32, start: u32, count: u32, backwards: bool): bool {
  for (elementSeek(entry, start); copy(elementPtr(), elementLength()); elementStep(backwards)) {
    if (--count == 0) return true;
  }
  return false;
}

function copyAll(entry: u32, start: u32, count: u32, backwards: bool): bool {
  if (entryIsPaged(entry)) return copyPaged(entry, start, count, backwards);
  listSeek(listOf(entry), start);
  let node = seekNode;
  let offset = seekOffset;
  while (count != 0) {
    const copied = copyNode(node, offset, count, backwards);
    if (copied < 0) return false;
    count -= copied;
    node = backwards ? nodePrev(node) : nodeNext(node);
    if (node != 0) offset = backwards ? nodeCount(node) - 1 : 0;
  }
  return true;
}

/**
 * Copies `count` elements from `start` on, forwards or backwards, all of which must
 * be there. They are the arguments from 1 on of a frame that begins with this;
 * `listCarried` ends it. False when out of memory, and no frame has begun.
 */
export function listCarry(
  entry: u32,
  start: u32,
  count: u32,
  backwards: bool,
): bool {
  if (copies == 0) copies = bufferNew();
  if (copies == 0) return false;
  bufferReset(copies);
  if (!copyAll(entry, start, count, backwards) || !framePush()) return false;
  // There is always room for the name of a command.
  frameAppend(0, 0);
  const end = bufferData(copies) + bufferLength(copies);
  for (let at = bufferData(copies); at < end; at += 4 + load<u32>(at)) {
    if (!frameAppend(at + 4, load<u32>(at))) {
      framePop();
      return false;
    }
  }
  return true;
}

/** The elements have been pushed: back to the arguments of the command. */
export function listCarried(): void {
  framePop();
  bufferReset(copies);
}

/**
 * Deletes `count` elements from `start` on, all of which must be there. False when
 * out of memory; an undo log has to be open, as some may be gone by then.
 */
export function listLeave(
  db: u32,
  entry: u32,
  start: u32,
  count: u32,
): bool {
  if (entryIsPaged(entry)) return pagedDelete(db, entry, start, count);
  if (!undoReserve(STEP_RECORDS)) return false;
  const list = listOf(entry);
  const ok = listDeleteRange(list, start, count);
  if (!listEnd(entry, list, true) || !ok) return false;
  touched(db, entry, count);
  return true;
}
