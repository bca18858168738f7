/**
 * Elements on their way from one list to another: copies of them, which a frame of
 * arguments points to, so that they are pushed like those that a client has sent.
 *
 *   a copy: u32 length, the bytes
 */
import {
  BUFFER_BYTES,
  bufferData,
  bufferLength,
  bufferReserve,
  bufferReset,
  bufferTake,
} from "../../base/buffer";
import { entryIsPaged } from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import { undoReserve } from "../../keyspace/undo";
import { frameAppend, framePop, framePush } from "../../resp/frame";
import { lpLength, lpPtr, lpView } from "../../structures/listpack";
import { listRead } from "./figures";
import { listEnd, listOf } from "./forms";
import { pagedDelete } from "./paged";
import { listDeleteRange, STEP_RECORDS } from "./quicklist";

const copies: u32 = <u32>memory.data(BUFFER_BYTES, 8);

/** The reader (`listRead`) that copies. */
@unmanaged
class Copier {
  text(ptr: u32, length: u32): bool {
    if (!bufferReserve(copies, 4 + length)) return false;
    const at = bufferTake(copies, 4 + length);
    store<u32>(at, length);
    memory.copy(at + 4, ptr, length);
    return true;
  }

  element(p: u32): bool {
    lpView(p);
    return this.text(lpPtr, lpLength);
  }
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
  bufferReset(copies);
  if (!listRead<Copier>(entry, start, count, backwards) || !framePush()) return false;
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
