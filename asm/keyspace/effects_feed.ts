/**
 * Effects as one stream of commands, as append-only files and replicas take
 * them: `SELECT` where the database changes, `MULTI` and `EXEC` around what
 * must be applied together.
 *
 *   +0 buffer (base/buffer.ts)   +16 u32 database selected last, or NO_DB
 */
import { bytesMove } from "../base/bytes";
import { alloc, free } from "../base/memory";
import {
  BUFFER_BYTES,
  bufferData,
  bufferFree,
  bufferLength,
  bufferReserve,
  bufferReset,
  bufferSetLength,
  bufferSetTemporary,
  bufferTake,
} from "../base/buffer";
import { writeI64 } from "../base/number";
import {
  effectAudience,
  effectDb,
  effectsCount,
  effectsData,
  effectsLength,
  effectStart,
  FOR_LOGS,
  FOR_REPLICAS,
} from "./effects_log";

const SELECTED: u32 = BUFFER_BYTES;
const FEED_BYTES: u32 = BUFFER_BYTES + 8;
const NO_DB: u32 = 0xffffffff;

/** `*2\r\n$6\r\nSELECT\r\n$10\r\n4294967295\r\n` */
const SELECT_BYTES_MAX: u32 = 40;

const TEXTS: u32 = <u32>memory.data<u8>([
  42, 49, 13, 10, 36, 53, 13, 10, 77, 85, 76, 84, 73, 13, 10, // MULTI
  42, 49, 13, 10, 36, 52, 13, 10, 69, 88, 69, 67, 13, 10, // EXEC
  42, 50, 13, 10, 36, 54, 13, 10, 83, 69, 76, 69, 67, 84, 13, 10, // SELECT
]);
const MULTI: u32 = TEXTS;
const MULTI_BYTES: u32 = 15;
const EXEC: u32 = MULTI + MULTI_BYTES;
const EXEC_BYTES: u32 = 14;
const SELECT: u32 = EXEC + EXEC_BYTES;
const SELECT_BYTES: u32 = 16;

/** An empty stream; 0 when out of memory. */
export function feedNew(): u32 {
  const feed = alloc(FEED_BYTES);
  if (feed != 0) {
    memory.fill(feed, 0, FEED_BYTES);
    bufferSetTemporary(feed, true);
    store<u32>(feed, NO_DB, SELECTED);
  }
  return feed;
}

export function feedFree(feed: u32): void {
  bufferFree(feed);
  free(feed);
}

export function feedData(feed: u32): u32 {
  return bufferData(feed);
}

export function feedLength(feed: u32): u32 {
  return bufferLength(feed);
}

/** A reader that begins here has no database selected. */
export function feedUnselect(feed: u32): void {
  store<u32>(feed, NO_DB, SELECTED);
}

/** Database that the next effect is of without saying so; -1: it will say so. */
export function feedSelected(feed: u32): i32 {
  return load<i32>(feed, SELECTED);
}

/** Drops the first `bytes` of the stream. */
export function feedDrop(feed: u32, bytes: u32): void {
  const left = bufferLength(feed) - bytes;
  if (left == 0) {
    bufferReset(feed);
    return;
  }
  memory.copy(bufferData(feed), bufferData(feed) + bytes, left);
  bufferSetLength(feed, left);
}

/** Drops everything behind the first `bytes`. */
export function feedCut(feed: u32, bytes: u32): void {
  bufferSetLength(feed, bytes);
}

/** Adds bytes as they are; false when out of memory. */
export function feedWrite(feed: u32, ptr: u32, length: u32): bool {
  if (!bufferReserve(feed, length)) return false;
  bytesMove(bufferTake(feed, length), ptr, length);
  return true;
}

function select(feed: u32, db: u32): void {
  if (load<u32>(feed, SELECTED) == db) return;
  store<u32>(feed, db, SELECTED);
  memory.copy(bufferTake(feed, SELECT_BYTES), SELECT, SELECT_BYTES);
  const at = bufferData(feed) + bufferLength(feed);
  // A number of a database has no ten digits: there is no memory for so many.
  const digits = writeI64(at + 4, db);
  store<u8>(at, 0x24);
  store<u8>(at, <u8>(48 + digits), 1);
  store<u16>(at, 0x0a0d, 2);
  store<u16>(at + 4 + digits, 0x0a0d);
  bufferSetLength(feed, bufferLength(feed) + 6 + digits);
}

/** Makes room for `count` commands of so many bytes; false when out of memory. */
export function feedReserve(feed: u32, bytes: u32, count: u32): bool {
  return bufferReserve(feed, bytes + count * SELECT_BYTES_MAX);
}

/** Adds a command; `feedReserve` must have succeeded. */
export function feedAdd(feed: u32, db: u32, ptr: u32, length: u32): void {
  select(feed, db);
  bytesMove(bufferTake(feed, length), ptr, length);
}

/** Whether a reader of the feed wants an effect. */
// @ts-ignore: decorator
@inline
function isWanted(effect: u32, forReplicas: bool): bool {
  return (effectAudience(effect) & (forReplicas ? FOR_LOGS : FOR_REPLICAS)) == 0;
}

/**
 * Adds the effects recorded so far, framed as one transaction if asked to and if
 * there is more than one. A log wants none of those that are for replicas only.
 * False when out of memory, with nothing added.
 */
export function feedAppend(feed: u32, isTransaction: bool, forReplicas: bool): bool {
  const count = effectsCount();
  // One SELECT a command at worst.
  let runs: u32 = 0;
  let wanted: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    if (!isWanted(i, forReplicas)) continue;
    wanted++;
    if (i == 0 || !isWanted(i - 1, forReplicas) || effectDb(i) != effectDb(i - 1)) {
      runs++;
    }
  }
  if (wanted == 0) return true;
  const room = effectsLength() + runs * SELECT_BYTES_MAX + MULTI_BYTES + EXEC_BYTES;
  if (!bufferReserve(feed, room)) return false;
  const framed = isTransaction && wanted > 1;
  // Before any SELECT, as in Redis.
  if (framed) memory.copy(bufferTake(feed, MULTI_BYTES), MULTI, MULTI_BYTES);
  const data = effectsData();
  for (let i: u32 = 0; i < count;) {
    if (!isWanted(i, forReplicas)) {
      i++;
      continue;
    }
    const db = effectDb(i);
    const start = effectStart(i);
    do i++; while (i < count && isWanted(i, forReplicas) && effectDb(i) == db);
    select(feed, db);
    const bytes = effectStart(i) - start;
    bytesMove(bufferTake(feed, bytes), data + start, bytes);
  }
  if (framed) memory.copy(bufferTake(feed, EXEC_BYTES), EXEC, EXEC_BYTES);
  return true;
}
