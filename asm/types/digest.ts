/**
 * Values in the digests of DEBUG DIGEST, equal to those of Redis's `xorObjectDigest`.
 * The host uses digests 0 and 1 (base/sha1.ts); a type may use the others for its parts.
 */
import { BUFFER_BYTES, bufferData, bufferFree, bufferLength, bufferReserve, bufferTake } from "../base/buffer";
import { digestMixNumber, digestXor } from "../base/sha1";
import { entryType } from "../keyspace/entry";
import { emittedLose, emittedReset } from "../structures/dict/dict_scan";
import { entryOperations } from "./table";

/** The digest of one element, on its way into that of the value. */
export const DIGEST_ELEMENT: u32 = 2;

/** Redis's OBJ_MODULE: it has one number for the types of all modules. */
const MODULE_TYPE_NUMBER: u32 = 5;

/** "!!hexpire!!" */
const FIELD_EXPIRES: u32 = <u32>memory.data<u8>([
  33, 33, 104, 101, 120, 112, 105, 114, 101, 33, 33,
]);
const FIELD_EXPIRES_BYTES: u32 = 11;

/** Adds to DIGEST_ELEMENT that the field or member expires. */
export function digestElementExpires(): void {
  digestXor(DIGEST_ELEMENT, FIELD_EXPIRES, FIELD_EXPIRES_BYTES);
}

/** Adds an entry's type and value to a digest; false when out of memory. */
export function valueDigest(digest: u32, entry: u32): bool {
  const operations = entryOperations(entry);
  const isModule = operations.moduleId != 0;
  digestMixNumber(digest, isModule ? MODULE_TYPE_NUMBER : entryType(entry));
  return operations.digest(digest, entry);
}

/** The result of `elementNamesScan`: each name follows its length, a u32. */
const names: u32 = <u32>memory.data(BUFFER_BYTES, 8);

/** Whether a value that exceeds one piece is divided by the names of its elements. */
export function hasNamedElements(entry: u32): bool {
  return entryOperations(entry).scanNames != null;
}

export function elementCount(entry: u32): u32 {
  return entryOperations(entry).countNames!(entry);
}

export function elementDigest(digest: u32, entry: u32, name: u32, length: u32): void {
  entryOperations(entry).digestElement!(digest, entry, name, length);
}

/** Collects about `count` names until `elementNamesFree`, and returns the next cursor. A lack of memory sets `emittedLost`. */
export function elementNamesScan(entry: u32, cursor: f64, count: u32): f64 {
  emittedReset();
  return entryOperations(entry).scanNames!(entry, cursor, count);
}

export function elementNameAdd(name: u32, length: u32): void {
  if (!bufferReserve(names, 4 + length)) return emittedLose();
  store<u32>(bufferTake(names, 4), length);
  memory.copy(bufferTake(names, length), name, length);
}

export function elementNamesData(): u32 {
  return bufferData(names);
}

export function elementNamesLength(): u32 {
  return bufferLength(names);
}

export function elementNamesFree(): void {
  bufferFree(names);
}
