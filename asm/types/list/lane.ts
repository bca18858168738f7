/** Kernels of the fast lane for lists. They fetch the pages of a paged list before they change it. */
import { memoryNearLimit } from "../../base/memory";
import { parsedI64, parseI64 } from "../../base/number";
import { touch } from "../../keyspace/clock";
import { effectArgument, effectBegin, effectEnd, effectsRecording } from "../../keyspace/effects_log";
import { entryIs, entryIsPaged } from "../../keyspace/entry";
import { isExpired } from "../../keyspace/expiry";
import { countLookup, deleteKey, dropEntry } from "../../keyspace/keyspace";
import { dirtyAdd } from "../../keyspace/touched";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import {
  replyArray,
  replyBulk,
  replyInteger,
  replyNull,
  replyNullArray,
  replyOk,
} from "../../resp/reply";
import {
  listCreate,
  listDrop,
  listExpect,
  listHeld,
  listHeldLength,
  listHold,
  listLengthOf,
  listPush,
  listRelease,
  listRemove,
  listSet,
  listTrim,
} from "./list";
import {
  areShort,
  countInRange,
  ELEMENTS_MAX,
  find,
  findOf,
  findToRead,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekOf,
  propagate,
  rangeStart,
  readRange,
  touchFound,
  VALUE_BYTES_MAX,
} from "../../commands/lane_common";
import { argWord, isTimeout, WORD_LEFT, WORD_RIGHT } from "../../commands/lane_words";
import { listPositionsReply, listReply } from "./commands/lists";
import { elementLength, elementPtr, pagedDropPinned, pagedHasRoom, pagedPinEnd } from "./paged";
import { TYPE_LIST } from "./tag";

/** LPUSH and RPUSH. */
export function lanePush(atHead: bool): bool {
  if (frameArgc < 3 || !hasMemory() || !areShort()) return false;
  const entry = findOf(TYPE_LIST);
  if (entry == KEY_OTHER) return false;
  const count = frameArgc - 2;
  let length = count;
  if (entry == KEY_ABSENT) {
    if (
      listCreate(laneDb, argPtr(1), argLength(1), atHead, 2, count) == 0
    ) return false;
  } else {
    if (entryIsPaged(entry) && !pagedHasRoom(entry, count)) return false;
    length = listPush(laneDb, entry, atHead, 2, count);
    if (length == 0) return false;
  }
  propagate();
  replyInteger(<i64>length);
  return true;
}

/** LPUSHX and RPUSHX to a list that exists. */
export function lanePushx(atHead: bool): bool {
  return frameArgc >= 3 && peekOf(TYPE_LIST) > KEY_OTHER && lanePush(atHead);
}

/** LPOP and RPOP with a count. */
function popSome(atHead: bool): bool {
  if (memoryNearLimit() || !parseI64(argPtr(2), argLength(2))) return false;
  const wanted = parsedI64();
  if (wanted <= 0 || wanted > <i64>ELEMENTS_MAX) return false;
  const entry = peekOf(TYPE_LIST);
  if (entry == KEY_OTHER || entry != KEY_ABSENT && entryIsPaged(entry)) return false;
  if (entry == KEY_ABSENT) {
    replyNullArray();
    return true;
  }
  touch(entry);
  const length = listLengthOf(entry);
  const count = min<u32>(<u32>wanted, length);
  replyArray(count);
  // Memory cannot run out here, nor below.
  listReply(entry, atHead ? 0 : length - 1, count, !atHead);
  if (count < length) listDrop(laneDb, entry, atHead, count);
  else {
    deleteKey(laneDb, argPtr(1), argLength(1));
    dirtyAdd(<f64>(count - 1));
  }
  propagate();
  return true;
}

/** LPOP and RPOP. */
export function lanePop(atHead: bool): bool {
  if (frameArgc == 3) return popSome(atHead);
  if (frameArgc != 2 || memoryNearLimit()) return false;
  const entry = peekOf(TYPE_LIST);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) {
    replyNull();
    return true;
  }
  if (entryIsPaged(entry)) return popPaged(entry, atHead);
  if (!popOne(entry, 1, atHead)) return false;
  propagate();
  return true;
}

const LPOP: u32 = <u32>memory.data<u8>([0x4c, 0x50, 0x4f, 0x50]);
const RPOP: u32 = <u32>memory.data<u8>([0x52, 0x50, 0x4f, 0x50]);

/** BLPOP and BRPOP, if the first of their keys that exists is a list that is not paged. */
export function laneBlockingPop(atHead: bool): bool {
  const last = frameArgc - 1;
  if (frameArgc < 3 || frameArgc > ELEMENTS_MAX || memoryNearLimit() || !isTimeout(last)) return false;
  let index: u32 = 0;
  let entry: u32 = 0;
  while (entry == 0 && ++index < last) entry = find(index);
  if (entry == 0 || !entryIs(entry, TYPE_LIST) || isExpired(entry) || entryIsPaged(entry)) return false;
  replyArray(2);
  replyBulk(argPtr(index), argLength(index));
  popOne(entry, index, atHead);
  if (effectsRecording()) {
    effectBegin(laneDb, 2);
    effectArgument(atHead ? LPOP : RPOP, 4);
    effectArgument(argPtr(index), argLength(index));
    effectEnd();
  }
  return true;
}

/** Replies the element at an end of a list that is not paged, and removes it. Its key is at `index`. */
function popOne(entry: u32, index: u32, atHead: bool): bool {
  touch(entry);
  const length = listLengthOf(entry);
  // Memory cannot run out here, nor below.
  if (!listReply(entry, atHead ? 0 : length - 1, 1, false)) return false;
  if (length == 1) deleteKey(laneDb, argPtr(index), argLength(index));
  else listDrop(laneDb, entry, atHead, 1);
  return true;
}

function popPaged(entry: u32, atHead: bool): bool {
  if (listLengthOf(entry) == 1 || !pagedPinEnd(entry, atHead)) return false;
  touch(entry);
  replyBulk(elementPtr(), elementLength());
  pagedDropPinned(laneDb, entry);
  propagate();
  return true;
}

export function laneLlen(): bool {
  if (frameArgc != 2) return false;
  const entry = findToRead(TYPE_LIST);
  if (entry == KEY_OTHER) return false;
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>listLengthOf(entry));
  return true;
}

export function laneLrange(): bool {
  if (frameArgc != 4 || memoryNearLimit() || !readRange()) return false;
  const entry = peekOf(TYPE_LIST);
  if (entry == KEY_OTHER) return false;
  const length: i64 = entry == KEY_ABSENT ? 0 : <i64>listLengthOf(entry);
  const count = <u32>countInRange(length);
  if (count > ELEMENTS_MAX) return false;
  touchFound(entry);
  countLookup(entry != KEY_ABSENT);
  replyArray(count);
  // Memory does not run out for what a compressed node needs.
  if (count != 0) listReply(entry, rangeStart, count, false);
  return true;
}

export function laneLindex(): bool {
  if (frameArgc != 3 || memoryNearLimit() || !parseI64(argPtr(2), argLength(2))) return false;
  const given = parsedI64();
  const entry = peekOf(TYPE_LIST);
  if (entry == KEY_OTHER || entry != KEY_ABSENT && entryIsPaged(entry)) return false;
  const length: i64 = entry == KEY_ABSENT ? 0 : <i64>listLengthOf(entry);
  const index = given < 0 ? given + length : given;
  // Finding an element takes a step for each node between it and the nearer end.
  if (min<i64>(index, length - index) > <i64>ELEMENTS_MAX) return false;
  if (index < 0 || index >= length) replyNull();
  else if (!listReply(entry, <u32>index, 1, false)) return false;
  touchFound(entry);
  countLookup(entry != KEY_ABSENT);
  return true;
}

/** `peekOf` that is the handler's also if the list is absent, paged or long. */
function peekShortList(): u32 {
  const entry = peekOf(TYPE_LIST);
  return entry <= KEY_OTHER || entryIsPaged(entry) || listLengthOf(entry) > ELEMENTS_MAX ? KEY_OTHER : entry;
}

/** LPOS without options. */
export function laneLpos(): bool {
  if (frameArgc != 3 || memoryNearLimit() || !areShort()) return false;
  const entry = peekShortList();
  if (entry == KEY_OTHER || !listPositionsReply(entry, argPtr(2), argLength(2), 1, false, false, 0, 0)) return false;
  touch(entry);
  countLookup(true);
  return true;
}

export function laneLset(): bool {
  if (frameArgc != 4 || !hasMemory() || !areShort()) return false;
  const entry = peekShortList();
  if (entry == KEY_OTHER || !parseI64(argPtr(2), argLength(2))) return false;
  const given = parsedI64();
  const length = <i64>listLengthOf(entry);
  const index = given < 0 ? given + length : given;
  if (index < 0 || index >= length) return false;
  if (!listExpect(entry, argLength(3)) || !listSet(laneDb, entry, <u32>index, argPtr(3), argLength(3))) return false;
  touch(entry);
  propagate();
  replyOk();
  return true;
}

/** LTRIM that removes few elements, and not all. */
export function laneLtrim(): bool {
  if (frameArgc != 4 || memoryNearLimit() || !readRange()) return false;
  const entry = peekOf(TYPE_LIST);
  if (entry == KEY_ABSENT || entry == KEY_OTHER || entryIsPaged(entry)) return false;
  const length = listLengthOf(entry);
  const count = <u32>countInRange(<i64>length);
  if (count == 0 || length - count > ELEMENTS_MAX) return false;
  touch(entry);
  // Memory cannot run out here.
  listTrim(laneDb, entry, rangeStart, count);
  if (count != length) propagate();
  replyOk();
  return true;
}

/** LREM in a list that is soon looked through. */
export function laneLrem(): bool {
  if (frameArgc != 4 || memoryNearLimit()) return false;
  if (!parseI64(argPtr(2), argLength(2))) return false;
  const count = parsedI64();
  // It cannot be negated, which is an error.
  if (count == i64.MIN_VALUE) return false;
  const entry = peekOf(TYPE_LIST);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) {
    replyInteger(0);
    return true;
  }
  const length = listLengthOf(entry);
  if (length > ELEMENTS_MAX || entryIsPaged(entry)) return false;
  touch(entry);
  const limit = count == 0 ? length : <u32>min<i64>(abs<i64>(count), length);
  const ptr = argPtr(3);
  // Memory cannot run out here.
  const removed = listRemove(laneDb, entry, count < 0, limit, ptr, argLength(3)) - 1;
  if (removed != 0) propagate();
  if (removed == length) dropEntry(laneDb, entry);
  replyInteger(<i64>removed);
  return true;
}

export function laneRpoplpush(): bool {
  return frameArgc == 3 && move(false, true);
}

export function laneLmove(): bool {
  if (frameArgc != 5) return false;
  const from = argWord(3);
  const to = argWord(4);
  if (from != WORD_LEFT && from != WORD_RIGHT) return false;
  if (to != WORD_LEFT && to != WORD_RIGHT) return false;
  return move(from == WORD_LEFT, to == WORD_LEFT);
}

/** Moves the element at an end of a list to an end of another, or of the same. */
function move(fromHead: bool, toHead: bool): bool {
  if (!hasMemory() || !areShort()) return false;
  const source = peekOf(TYPE_LIST);
  if (source == KEY_OTHER) return false;
  if (source == KEY_ABSENT) {
    replyNull();
    return true;
  }
  const target = find(2);
  if (target != 0 && (!entryIs(target, TYPE_LIST) || isExpired(target))) {
    return false;
  }
  if (entryIsPaged(source) && !pagedPinEnd(source, fromHead)) return false;
  if (!listHold(source, fromHead)) return false;
  const isShort = listHeldLength() <= VALUE_BYTES_MAX;
  if (isShort) moveHeld(source, target, fromHead, toHead);
  listRelease();
  return isShort;
}

/** Pushes the element held, and drops it where it was. Memory cannot run out here. */
function moveHeld(
  source: u32,
  target: u32,
  fromHead: bool,
  toHead: bool,
): void {
  touch(source);
  if (target != 0) {
    touch(target);
    listPush(laneDb, target, toHead, 0, 1);
  } else listCreate(laneDb, argPtr(2), argLength(2), toHead, 0, 1);
  listDrop(laneDb, source, fromHead, 1);
  if (listLengthOf(source) == 0) dropEntry(laneDb, source);
  propagate();
  replyBulk(listHeld(), listHeldLength());
}
