/**
 * Temporary memory: large buffers that hold a copy of data on its way in or out, such as a
 * query, a reply or an effect. It does not count for `maxmemory`, so no key is evicted for it.
 * docs/internals/clients.md lists the buffers and their bounds.
 *
 * A temporary block of more than a page is always a run, whose entry in the page table has
 * the mark. Smaller buffers are part of the cost of a connection, and count as usual.
 */
import { ceilingSwap, ceilingTakeRefusal } from "./ceiling";
import { memoryMarkTemporary, resizeBuffer, temporaryBytes, usedBytes } from "./memory";
import { PAGE_BYTES } from "./size_classes";

/** A query or reply of this length may have to wait for room, and such a reply may be shared. */
export const LONG_BUFFER_BYTES: u32 = 256 * 1024;

/** The room for a reply in a full server, and the share of the unused memory that adds to it. */
export const REPLY_ROOM_BYTES_MIN: f64 = 64 * 1024 * 1024;
const REPLY_FREE_SHARE: f64 = 0.5;

/** The temporary memory that the machine has room for beside the data. More than this counts. */
let uncountedBytesMax: u64 = u64.MAX_VALUE;
/** The temporary memory from which the host decides who may take more. */
let tightBytes: u64 = u64.MAX_VALUE;
/** The counted memory that data may take in the core. */
let dataBytesMax: f64 = Infinity;

/** `resizeBuffer` for a temporary block, which no other function may resize. */
export function resizeTemporary(ptr: u32, bytes: u32): u32 {
  const isRounded = bytes > PAGE_BYTES && bytes < 4 * PAGE_BYTES;
  memoryMarkTemporary(ptr, false);
  const ceiling = ceilingSwap(u64.MAX_VALUE);
  const block = resizeBuffer(ptr, isRounded ? bytes + PAGE_BYTES - 1 & ~(PAGE_BYTES - 1) : bytes);
  ceilingSwap(ceiling);
  memoryMarkTemporary(block != 0 ? block : ptr, true);
  return block;
}

/** Either limit may be infinite. */
export function temporaryLimits(uncounted: f64, tight: f64): void {
  uncountedBytesMax = <u64>uncounted;
  tightBytes = <u64>tight;
}

export function temporarySetDataMax(bytes: f64): void {
  dataBytesMax = bytes;
}

/** The bytes that the replies of one read, or of one transaction, may take beside one value. */
export function replyRoomBytes(): f64 {
  return REPLY_ROOM_BYTES_MIN + max<f64>(dataBytesMax - memoryCounted(), 0) * REPLY_FREE_SHARE;
}

/**
 * Until `workEnd`, allocations other than temporary buffers fail beyond the room of a full
 * server. All unused memory adds to it, since the pages that the work fetches fill that too.
 */
export function workBegin(): void {
  const unused = max<f64>(dataBytesMax - memoryCounted(), 0);
  ceilingSwap(<u64>(<f64>(usedBytes() - temporaryBytes) + unused + REPLY_ROOM_BYTES_MIN));
}

/** Returns whether the work has been refused memory. */
export function workEnd(): bool {
  ceilingSwap(u64.MAX_VALUE);
  return ceilingTakeRefusal();
}

// @ts-ignore: decorator
@inline
export function temporaryIsTight(): bool {
  return temporaryBytes >= tightBytes;
}

export function memoryTemporary(): f64 {
  return <f64>temporaryBytes;
}

/** The part of the used memory that counts for `maxmemory`. */
// @ts-ignore: decorator
@inline
export function countedBytes(): u64 {
  return usedBytes() - min<u64>(temporaryBytes, uncountedBytesMax);
}

export function memoryCounted(): f64 {
  return <f64>countedBytes();
}
