/**
 * Edited documents that a snapshot has, but for their text, which only the host can
 * write: it asks for them before it changes or gives up any document, so each is
 * written as it was when it came here. Their keys may be gone by then.
 *
 *   +0 u32 next   +4 u32 handle   +8 i64 expiry, ms; 0: never
 *   +16 u32 database   +20 u32 access   +24 u32 length of the key, +28 the key
 */
import { alloc, free } from "../base/memory";
import { jsonHandle } from "../types/json/json";
import { entryExpires, entryKey, entryKeyLength, entryWhen } from "./entry";

const HEADER_BYTES: u32 = 28;

/** The one that has waited longest, and the last. */
let first: u32 = 0;
let last: u32 = 0;

/** Whether the host has any to write. */
// @ts-ignore: decorator
@inline
export function documentsWait(): bool {
  return first != 0;
}

/** Puts an entry's document behind the others; false when out of memory. */
export function documentAdd(db: u32, entry: u32, access: u32): bool {
  const keyLength = entryKeyLength(entry);
  const waiting = alloc(HEADER_BYTES + keyLength);
  if (waiting == 0) return false;
  store<u32>(waiting, 0);
  store<u32>(waiting, jsonHandle(entry), 4);
  store<i64>(waiting, entryExpires(entry) ? entryWhen(entry) : 0, 8);
  store<u32>(waiting, db, 16);
  store<u32>(waiting, access, 20);
  store<u32>(waiting, keyLength, 24);
  memory.copy(waiting + HEADER_BYTES, entryKey(entry), keyLength);
  if (last == 0) first = waiting;
  else store<u32>(last, waiting);
  last = waiting;
  return true;
}

/** The one that has waited longest; 0 if there is none. */
export function documentFirst(): u32 {
  return first;
}

export function documentHandle(waiting: u32): u32 {
  return load<u32>(waiting, 4);
}

export function documentWhen(waiting: u32): i64 {
  return load<i64>(waiting, 8);
}

export function documentDb(waiting: u32): u32 {
  return load<u32>(waiting, 16);
}

/** As `documentAdd` was given it. */
export function documentAccess(waiting: u32): u32 {
  return load<u32>(waiting, 20);
}

export function documentKey(waiting: u32): u32 {
  return waiting + HEADER_BYTES;
}

export function documentKeyLength(waiting: u32): u32 {
  return load<u32>(waiting, 24);
}

/** Forgets the first. */
export function documentDone(): void {
  const next = load<u32>(first);
  free(first);
  first = next;
  if (next == 0) last = 0;
}

/** Forgets all. */
export function documentsDrop(): void {
  while (first != 0) documentDone();
}
