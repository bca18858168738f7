/**
 * The effects of the batch being executed, encoded once as RESP commands so
 * that every sink (append-only file, replicas, write-ahead log) copies bytes.
 *
 *   log: the commands as RESP, one behind the other
 *        (`*argc\r\n$len\r\narg\r\n…`)
 *   index, 8 bytes a command: u32 where it starts in the log, u32 database;
 *                             its highest bits: for replicas only, for logs only
 *
 * Commands stand together without gaps, so that a sink takes a run of them in
 * one copy.
 */
import {
  bufferData,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferReset,
  bufferSetLength,
  bufferSetTemporary,
  bufferSpare,
  bufferTake,
} from "../base/buffer";
import { writeI64 } from "../base/number";
import { argLength, argPtr, frameArgc } from "../resp/frame";

/** Longest header of an argument: `$`, ten digits, two line ends. */
const HEADER_BYTES_MAX: u32 = 16;
/** Of one command in the index. */
const INDEX_BYTES: u32 = 8;

let log: u32 = 0;
let index: u32 = 0;
let recording: bool = false;
let failed: bool = false;
let commandStart: u32 = 0;
let commandDb: u32 = 0;

/** Audiences: an effect is for everybody, or for some sinks only; both bits: for nobody. */
export const FOR_ALL: u32 = 0;
export const FOR_REPLICAS: u32 = 0x80000000;
export const FOR_LOGS: u32 = 0x40000000;
const AUDIENCE: u32 = FOR_REPLICAS | FOR_LOGS;

/** Audience of the effects being recorded. */
let audience: u32 = FOR_ALL;

export function effectsInit(): bool {
  log = bufferNew();
  index = bufferNew();
  if (log == 0 || index == 0) return false;
  bufferSetTemporary(log, true);
  bufferSetTemporary(index, true);
  return true;
}

/** Whether anyone listens; nothing is encoded otherwise. */
export function effectsRecord(value: bool): void {
  recording = value;
}

/** Says for whom what follows is. */
export function effectsFor(value: u32): void {
  audience = value;
}

// @ts-ignore: decorator
@inline
export function effectsRecording(): bool {
  return recording;
}

// @ts-ignore: decorator
@inline
function header(mark: u8, value: u32): void {
  const at = bufferData(log) + bufferLength(log);
  store<u8>(at, mark);
  const digits = writeI64(at + 1, <i64>value);
  store<u16>(at + 1 + digits, 0x0a0d);
  bufferSetLength(log, bufferLength(log) + digits + 3);
}

/** Starts an effect of `argc` arguments. */
export function effectBegin(db: u32, argc: u32): void {
  commandStart = bufferLength(log);
  commandDb = db;
  if (failed || !bufferReserve(log, HEADER_BYTES_MAX)) failed = true;
  else header(0x2a, argc);
}

/** Adds the next argument. Address 0 means that the host had no memory for its bytes. */
export function effectArgument(ptr: u32, length: u32): void {
  if (failed || (ptr == 0 && length != 0) || !bufferReserve(log, length + HEADER_BYTES_MAX + 2)) {
    failed = true;
    return;
  }
  header(0x24, length);
  const at = bufferTake(log, length + 2);
  memory.copy(at, ptr, length);
  store<u16>(at + length, 0x0a0d);
}

/** Ends the effect; one that failed, or is for nobody, leaves nothing behind. */
export function effectEnd(): void {
  if (audience == AUDIENCE) {
    bufferSetLength(log, commandStart);
    return;
  }
  if (failed || !bufferReserve(index, INDEX_BYTES)) {
    failed = true;
    bufferSetLength(log, commandStart);
    return;
  }
  const at = bufferTake(index, INDEX_BYTES);
  store<u32>(at, commandStart);
  store<u32>(at, commandDb | audience, 4);
}

/** The current argument frame, as it came, is an effect. */
export function effectFrame(db: u32): void {
  effectBegin(db, frameArgc);
  for (let i: u32 = 0; i < frameArgc; i++) effectArgument(argPtr(i), argLength(i));
  effectEnd();
}

const DEL: u32 = <u32>memory.data<u8>([0x44, 0x45, 0x4c]);
const UNLINK: u32 = <u32>memory.data<u8>([0x55, 0x4e, 0x4c, 0x49, 0x4e, 0x4b]);

/** The removal of a key by the server itself is an effect for everybody. */
export function effectRemoval(db: u32, key: u32, length: u32, isLazy: bool): void {
  const outer = audience;
  audience = FOR_ALL;
  effectBegin(db, 2);
  effectArgument(isLazy ? UNLINK : DEL, isLazy ? 6 : 3);
  effectArgument(key, length);
  effectEnd();
  audience = outer;
}

/** A command that is RESP already is an effect. */
export function effectResp(db: u32, ptr: u32, length: u32): void {
  commandStart = bufferLength(log);
  commandDb = db;
  if (failed || !bufferReserve(log, length)) failed = true;
  else memory.copy(bufferTake(log, length), ptr, length);
  effectEnd();
}

export function effectsData(): u32 {
  return bufferData(log);
}

export function effectsLength(): u32 {
  return bufferLength(log);
}

/** Bytes of the log and its index. */
export function effectsBytes(): i64 {
  return <i64>bufferLength(log) + <i64>bufferLength(index);
}

/** Bytes that are allocated for them and not used. */
export function effectsSpare(): i64 {
  return <i64>bufferSpare(log) + <i64>bufferSpare(index);
}

const LARGE_BATCH_BYTES: u32 = 1 << 20;

/** Whether the batch is so large that commands should record their effects in the shortest form. */
export function effectsAreLarge(): bool {
  return bufferLength(log) >= LARGE_BATCH_BYTES;
}

/** How many commands there are. */
export function effectsCount(): u32 {
  return bufferLength(index) / INDEX_BYTES;
}

/** Where a command starts in the log; where the log ends for the one behind the last. */
export function effectStart(command: u32): u32 {
  if (command >= effectsCount()) return bufferLength(log);
  return load<u32>(bufferData(index) + command * INDEX_BYTES);
}

/** The database of a command. */
export function effectDb(command: u32): u32 {
  return load<u32>(bufferData(index) + command * INDEX_BYTES, 4) & ~AUDIENCE;
}

/** For whom a command is. */
export function effectAudience(command: u32): u32 {
  return load<u32>(bufferData(index) + command * INDEX_BYTES, 4) & AUDIENCE;
}

/** Drops effects recorded behind `length` (a transaction that was rolled back). */
export function effectsTruncate(length: u32): void {
  let count = effectsCount();
  while (count > 0 && effectStart(count - 1) >= length) count--;
  bufferSetLength(index, count * INDEX_BYTES);
  bufferSetLength(log, length);
}

/** The last effect has become part of the one before it, and the log has this length now. */
export function effectsJoinLast(length: u32): void {
  bufferSetLength(index, bufferLength(index) - INDEX_BYTES);
  bufferSetLength(log, length);
}

/** True once an effect could not be recorded for lack of memory. */
export function effectsFailed(): bool {
  return failed;
}

export function effectsReset(): void {
  bufferReset(log);
  bufferReset(index);
  failed = false;
}
