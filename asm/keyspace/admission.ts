/** Admission control for writes that add data, by the room that the heap has left. */
import {
  memoryCap,
  memoryDataFree,
  memoryHeadroom,
  memoryNearLimit,
  memoryNoteFailure,
} from "../base/memory";
import { argLength, frameArgc } from "../resp/frame";
import { effectsLength } from "./effects_log";
import { undoOpen } from "./undo";

/**
 * Share of the headroom by which the pages in use may exceed a write's cap. The cap
 * stops new pages only; this also stops data from filling slabs that buffers opened.
 */
const OVERDRAFT_SHARE: f64 = 0.25;

/**
 * Caps allocations for the write in the current frame; `memoryCap(CAP_NONE)` must
 * follow. False if it is not to run: its effects, of which `copies` are made
 * after it has changed the data, would find no room.
 */
export function admitWrite(cap: u32, copies: u32): bool {
  let bytes: f64 = 0;
  if (copies != 0) {
    bytes = <f64>effectsLength();
    for (let i: u32 = 0; i < frameArgc; i++) bytes += <f64>argLength(i);
    bytes *= <f64>copies;
  }
  const allowed = memoryHeadroom() * (1 + OVERDRAFT_SHARE - <f64>cap / 2);
  const missing = bytes - memoryDataFree() - allowed;
  if (missing > 0 && allowed > 0) {
    memoryNoteFailure(missing);
    return false;
  }
  memoryCap(cap);
  return true;
}

/** A write of more bytes may be more than there is memory for. */
const SAFE_BYTES_MAX: u64 = 1 << 24;

/**
 * Whether memory may run out in the middle of the write in the current frame, which stores
 * its arguments behind the key and may convert `convertedBytes` to another encoding.
 */
export function writeMayFail(convertedBytes: u32): bool {
  if (undoOpen || memoryNearLimit()) return true;
  let bytes = <u64>convertedBytes;
  for (let i: u32 = 2; i < frameArgc; i++) bytes += <u64>argLength(i);
  return bytes > SAFE_BYTES_MAX;
}
