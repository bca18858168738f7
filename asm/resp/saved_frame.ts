/**
 * Argument frames kept beyond their command: what MULTI queues.
 *
 *   +0 u32 argc   then (u32 offset, u32 length) an argument, then their bytes
 *
 * Owner: whoever saved it; `free` gives it back.
 */
import { bytesCopy, bytesEqual } from "../base/bytes";
import { alloc, usableSize } from "../base/memory";
import { resizeTemporary } from "../base/temporary";
import {
  argLength,
  argPtr,
  frameAppend,
  frameArgc,
  frameClear,
} from "./frame";

/** The last frame that `frameRepeats` has seen; no arguments if it was larger. */
const RECENT_BYTES: u32 = 1024;
const recent: u32 = <u32>memory.data(RECENT_BYTES, 4);

function bytesToSave(): u64 {
  let bytes: u64 = 4 + <u64>frameArgc * 8;
  for (let i: u32 = 0; i < frameArgc; i++) bytes += <u64>argLength(i);
  return bytes;
}

/** Copies the current frame; 0 when out of memory. */
export function frameSave(): u32 {
  return save(false);
}

/** `frameSave` into temporary memory, for a command that waits for the server and not for its client. */
export function frameSaveTemporary(): u32 {
  return save(true);
}

function save(isTemporary: bool): u32 {
  const bytes = bytesToSave();
  if (bytes > 0xfff00000) return 0;
  const saved = isTemporary ? resizeTemporary(0, <u32>bytes) : alloc(<u32>bytes);
  if (saved != 0) saveTo(saved);
  return saved;
}

/** Whether the current frame is a small one with the same arguments as at the last call. */
export function frameRepeats(): bool {
  let isSame = load<u32>(recent) == frameArgc;
  for (let i: u32 = 0; isSame && i < frameArgc; i++) {
    const pair = recent + 4 + (i << 3);
    isSame = load<u32>(pair, 4) == argLength(i) && bytesEqual(recent + load<u32>(pair), argPtr(i), argLength(i));
  }
  if (isSame) return true;
  if (bytesToSave() <= <u64>RECENT_BYTES) saveTo(recent);
  else store<u32>(recent, 0);
  return false;
}

function saveTo(saved: u32): void {
  const argc = frameArgc;
  store<u32>(saved, argc);
  let offset: u32 = 4 + (argc << 3);
  for (let i: u32 = 0; i < argc; i++) {
    const length = argLength(i);
    store<u32>(saved + (i << 3), offset, 4);
    store<u32>(saved + (i << 3), length, 8);
    bytesCopy(saved + offset, argPtr(i), length);
    offset += length;
  }
}

/** Makes the saved arguments those of the current frame; false when out of memory. */
export function frameLoad(saved: u32): bool {
  frameClear();
  const argc = load<u32>(saved);
  for (let i: u32 = 0; i < argc; i++) {
    const pair = saved + 4 + (i << 3);
    if (!frameAppend(saved + load<u32>(pair), load<u32>(pair, 4))) return false;
  }
  return true;
}

export function frameSavedBytes(saved: u32): u32 {
  return usableSize(saved);
}
