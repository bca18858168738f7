/**
 * A growable byte buffer, used as a stack or a log.
 *
 *   +0 u32 data   +4 u32 length   +8 u32 capacity   +12 u32 1 if it is temporary (temporary.ts)
 */
import { alloc, free, memoryMarkTemporary, resizeBuffer, usableSize } from "./memory";
import { resizeTemporary } from "./temporary";

export const BUFFER_BYTES: u32 = 16;

const IS_TEMPORARY: u32 = 12;

const FIRST_BYTES: u32 = 256;
/** A buffer that once grew beyond this gives its memory back when emptied. */
const KEEP_BYTES: u32 = 65536;

export function bufferNew(): u32 {
  const buffer = alloc(BUFFER_BYTES);
  if (buffer != 0) memory.fill(buffer, 0, BUFFER_BYTES);
  return buffer;
}

/** Gives the buffer back, and what it holds; 0 is none. */
export function bufferDelete(buffer: u32): void {
  if (buffer == 0) return;
  free(load<u32>(buffer));
  free(buffer);
}

// @ts-ignore: decorator
@inline
export function bufferData(buffer: u32): u32 {
  return load<u32>(buffer);
}

// @ts-ignore: decorator
@inline
export function bufferLength(buffer: u32): u32 {
  return load<u32>(buffer, 4);
}

// @ts-ignore: decorator
@inline
export function bufferSetLength(buffer: u32, length: u32): void {
  store<u32>(buffer, length, 4);
}

/** Bytes that are allocated behind the end. */
// @ts-ignore: decorator
@inline
export function bufferSpare(buffer: u32): u32 {
  return load<u32>(buffer, 8) - bufferLength(buffer);
}

/** Says whether the buffer's bytes are temporary memory, which a new buffer's are not. */
export function bufferSetTemporary(buffer: u32, isTemporary: bool): void {
  store<u32>(buffer, <u32>isTemporary, IS_TEMPORARY);
  memoryMarkTemporary(bufferData(buffer), isTemporary);
}

function resizeData(buffer: u32, bytes: u32): u32 {
  const data = bufferData(buffer);
  return load<u32>(buffer, IS_TEMPORARY) != 0 ? resizeTemporary(data, bytes) : resizeBuffer(data, bytes);
}

/** Makes room for `more` bytes behind the end; false when out of memory. */
export function bufferReserve(buffer: u32, more: u32): bool {
  const length = bufferLength(buffer);
  const need = length + more;
  if (need < length) return false;
  const capacity = load<u32>(buffer, 8);
  if (need <= capacity) return true;
  const want = max<u32>(need, max<u32>(capacity << 1, FIRST_BYTES));
  let data = resizeData(buffer, want);
  if (data == 0) data = resizeData(buffer, need);
  if (data == 0) return false;
  store<u32>(buffer, data);
  store<u32>(buffer, usableSize(data), 8);
  return true;
}

/** Address of `bytes` reserved bytes at the end, now part of the buffer. */
// @ts-ignore: decorator
@inline
export function bufferTake(buffer: u32, bytes: u32): u32 {
  const length = bufferLength(buffer);
  store<u32>(buffer, length + bytes, 4);
  return bufferData(buffer) + length;
}

/** Empties the buffer. */
export function bufferReset(buffer: u32): void {
  bufferSetLength(buffer, 0);
  if (load<u32>(buffer, 8) > KEEP_BYTES) {
    free(bufferData(buffer));
    store<u32>(buffer, 0);
    store<u32>(buffer, 0, 8);
  }
}

/** Gives the bytes back, and leaves the buffer itself. */
export function bufferFree(buffer: u32): void {
  free(bufferData(buffer));
  memory.fill(buffer, 0, IS_TEMPORARY);
}
