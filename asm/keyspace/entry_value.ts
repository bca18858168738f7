/**
 * Values of entries, whatever their type: freeing, measuring, copying, replacing. Apart
 * from entry.ts, as the types themselves build on the layout of an entry.
 */
import { free, usableSize } from "../base/memory";
import { conversionDisturb } from "../tier/state";
import { entryOperations } from "../types/table";
import { valueDrop, valueFree } from "../types/value";
import {
  ENCODING_INT,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryFlags,
  entryIsPaged,
  entryIsString,
  entryType,
  entryShape,
  valuePtr,
} from "./entry";
import { put32, put8, undoResume, undoSuspend, undoValueDefer, undoValueFresh } from "./undo";

/** Whether the value of a string is in a block of its own. */
// @ts-ignore: decorator
@inline
export function isLongString(entry: u32): bool {
  return entryEncoding(entry) != ENCODING_INT &&
    (entryFlags(entry) & ENTRY_INLINE) == 0;
}

/** The `value` that the operations of the entry's type take. */
// @ts-ignore: decorator
@inline
function valueOf(entry: u32): u32 {
  return entryIsString(entry) && !entryIsPaged(entry) ? entry : valuePtr(entry);
}

/** Elements of the value, or bytes of a string. */
export function entryLength(entry: u32): u32 {
  return entryOperations(entry).length(entryEncoding(entry), valueOf(entry));
}

/** Frees what the entry owns outside its own block; a large collection later. */
export function entryFreeValue(entry: u32): void {
  conversionDisturb(entry);
  if (!entryIsString(entry) || entryIsPaged(entry)) {
    valueDrop(entryType(entry), entryEncoding(entry), valuePtr(entry));
  } else if (isLongString(entry)) free(load<u32>(entryBody(entry)));
}

/** Frees the entry and its value. */
export function entryFree(entry: u32): void {
  entryFreeValue(entry);
  free(entry);
}

/** `entryFree` that does not retire a large collection. The value must not be paged. */
export function entryFreeNow(entry: u32): void {
  if (entryIsString(entry)) return entryFree(entry);
  conversionDisturb(entry);
  valueFree(entryType(entry), entryEncoding(entry), valuePtr(entry));
  free(entry);
}

/** Bytes of all blocks the entry holds. */
export function entryUsage(entry: u32): f64 {
  return <f64>usableSize(entry) +
    entryOperations(entry).memory(entryEncoding(entry), valueOf(entry));
}

/** Gives `copy` a copy of all that the entry has outside its block; false when out of memory. */
export function entryCopyValue(entry: u32, copy: u32): bool {
  if (entryIsString(entry) && !isLongString(entry)) return true;
  const wasOpen = undoSuspend();
  const value = entryOperations(entry).copy(entryEncoding(entry), valueOf(entry));
  undoResume(wasOpen);
  if (value != 0) store<u32>(entryBody(copy), value);
  return value != 0;
}

/** Where the value is now; `undoReserve` must have succeeded. */
// @ts-ignore: decorator
@inline
export function setValue(entry: u32, ptr: u32): void {
  const body = entryBody(entry);
  if (load<u32>(body) != ptr) put32(body, ptr);
}

/** How the value is encoded now; `undoReserve` must have succeeded. */
export function setEncoding(entry: u32, encoding: u32): void {
  put8(entry, entryShape(entryType(entry), encoding));
}

/**
 * Another value, built while the log was suspended, takes the place of the one
 * the entry has, which is freed. `undoReserve` must have succeeded.
 */
export function replaceValue(entry: u32, encoding: u32, ptr: u32): void {
  const type = entryType(entry);
  const oldEncoding = entryEncoding(entry);
  const old = valuePtr(entry);
  undoValueFresh(type, encoding, ptr);
  setEncoding(entry, encoding);
  setValue(entry, ptr);
  if (!undoValueDefer(type, oldEncoding, old)) {
    valueDrop(type, oldEncoding, old);
  }
}
