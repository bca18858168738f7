/**
 * Sets that a command builds as the work (member.ts) while the undo log is suspended: results
 * of set algebra, what SPOP leaves, and sets that load. A dict that passes `pagingBytes`
 * continues as a paged set.
 *
 * Reading a page can throw at any step. `pagedAbort` then frees a paged work, and the next
 * `buildBegin` frees any other.
 */
import { ENCODING_HASHTABLE, ENCODING_PAGED } from "../../keyspace/entry";
import { atOnce } from "../../paged/bulk_load";
import { pagingBytes } from "../../paged/value";
import { pagedFieldsNew } from "../hash/paged";
import { bulkLoadDict, FIELD_OVERHEAD_BYTES } from "../hash/paged_convert";
import {
  memberAdd,
  setFreeSome,
  viewAdd,
  viewIsInteger,
  viewLength,
  viewRemove,
  workEncoding,
  workFree,
  workNew,
  workOn,
  workPtr,
} from "./member";
import { TYPE_SET } from "./tag";

/** The work as it was last seen, if it is unpaged and nobody owns it; otherwise `loosePtr` is 0. */
let looseEncoding: u32 = 0;
let loosePtr: u32 = 0;
let builtBytes: f64 = 0;

/** Whether values can be paged at all. */
// @ts-ignore: decorator
@inline
function mayPage(): bool {
  return pagingBytes != Infinity;
}

function noteLoose(): void {
  looseEncoding = workEncoding;
  loosePtr = workEncoding == ENCODING_PAGED ? 0 : workPtr;
}

function freeLoose(): void {
  if (loosePtr != 0) while (setFreeSome(looseEncoding, loosePtr, 1 << 30));
  loosePtr = 0;
}

/** Begins an empty set; false when out of memory. `buildKeep` or `buildFree` must follow. */
export function buildBegin(encoding: u32): bool {
  freeLoose();
  builtBytes = 0;
  const ok = workNew(encoding);
  if (mayPage()) noteLoose();
  return ok;
}

function afterAdd(added: i32, length: u32): void {
  noteLoose();
  if (added <= 0) return;
  builtBytes += <f64>length + FIELD_OVERHEAD_BYTES;
  if (workEncoding != ENCODING_HASHTABLE || builtBytes < pagingBytes) return;
  const paged = pagedFieldsNew(TYPE_SET);
  if (!bulkLoadDict(paged, workPtr, 0, atOnce())) unreachable();
  freeLoose();
  workOn(ENCODING_PAGED, paged);
}

/** `memberAdd` to the set being built. */
export function buildAddText(member: u32, length: u32): i32 {
  const added = memberAdd(member, length);
  if (mayPage()) afterAdd(added, length);
  return added;
}

/** Adds the member in view. */
// @ts-ignore: decorator
@inline
export function buildAdd(): i32 {
  const added = viewAdd();
  if (mayPage()) afterAdd(added, viewIsInteger ? 8 : viewLength);
  return added;
}

/** Removes the member in view. */
// @ts-ignore: decorator
@inline
export function buildRemove(): void {
  viewRemove();
  if (mayPage()) noteLoose();
}

/** The caller takes the work over. */
export function buildKeep(): void {
  loosePtr = 0;
}

export function buildFree(): void {
  buildKeep();
  workFree();
}
