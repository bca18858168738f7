/**
 * Values of collections, whatever their type: freeing them through the table
 * of types (table.ts).
 *
 * A collection of many elements that nobody can reach any more is not freed at
 * once: it is retired, and freed a slice at a time (`retiredFree`). Freeing must
 * leave the list of emitted elements (dict_scan.ts) alone: whoever empties a database
 * is reading it.
 *
 *   retired value, 16 bytes
 *   +0 u32 next   +4 u32 type << 8 | encoding   +8 u32 value
 */
import { alloc, free } from "../base/memory";
import { ENCODING_PAGED } from "../keyspace/entry";
import { pagedPlaced } from "../paged/value";
import { operationsOf } from "./table";

/** Collections of at most so many elements are freed at once. */
const FREE_AT_ONCE_MAX: u32 = 64;
const FREE_STEP: u32 = 1024;

let retired: u32 = 0;
let retiredCount: u32 = 0;

/** Frees a value now. */
export function valueFree(type: u32, encoding: u32, ptr: u32): void {
  const operations = operationsOf(type);
  while (operations.freeSome(encoding, ptr, FREE_STEP));
}

/** Frees a value now if it is small, else a slice at a time. */
export function valueDrop(type: u32, encoding: u32, ptr: u32): void {
  if (encoding == ENCODING_PAGED) pagedPlaced(ptr);
  if (operationsOf(type).freeIfSmall(encoding, ptr, FREE_AT_ONCE_MAX)) return;
  valueRetire(type, encoding, ptr);
}

/** Frees a value a slice at a time. */
export function valueRetire(type: u32, encoding: u32, ptr: u32): void {
  const node = alloc(16);
  if (node == 0) {
    valueFree(type, encoding, ptr);
    return;
  }
  store<u32>(node, retired);
  store<u32>(node, type << 8 | encoding, 4);
  store<u32>(node, ptr, 8);
  retired = node;
  retiredCount++;
}

/** Retired values not freed yet. */
export function retiredValuesCount(): u32 {
  return retiredCount;
}

/** Frees about `limit` elements of retired values; true while some remain. */
export function retiredValuesFree(limit: u32): bool {
  if (retired == 0) return false;
  const node = retired;
  const shape = load<u32>(node, 4);
  const operations = operationsOf(shape >> 8);
  if (!operations.freeSome(shape & 255, load<u32>(node, 8), limit)) {
    // The list may have grown at its head, but only the head is ever freed.
    retired = load<u32>(node);
    free(node);
    retiredCount--;
  }
  return retired != 0;
}
