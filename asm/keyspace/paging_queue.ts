/**
 * Values that have grown large enough to be paged. Writes only note them here; they are
 * converted between commands (paging.ts), when nobody holds pointers into them.
 *
 *   record, 16 bytes: u64 hash of the key, u32 entry, u32 database
 *
 * As in the eviction pool, an entry is followed only if its bucket still holds it.
 */
import { bufferData, bufferLength, bufferReserve, bufferTake } from "../base/buffer";
import { hostPagingDue } from "../paged/host";
import { isPageable, pagedOperations } from "../paged/operations";
import { pagesInTier } from "../paged/tier_swap";
import { pagedPlaced, pagingBytes } from "../paged/value";
import { entryIsPaged, entryKey, entryKeyLength, entryType, valuePtr } from "./entry";
import { keyHash } from "./key_hash";

export const QUEUED_BYTES: u32 = 16;
/** Above the second tier, a write has no value converted that is so many times the threshold. */
export const GROWN_FACTOR_MAX: f64 = 4;
export const pagingQueue: u32 = <u32>memory.data(16, 8);

/** Whether a value that is not paged should be. */
export function wantsPaging(entry: u32): bool {
  const tag = entryType(entry);
  if (pagingBytes == Infinity || !isPageable(tag) || entryIsPaged(entry)) return false;
  const weight = pagedOperations(tag).weight(entry);
  return weight != 0 && weight >= pagingBytes && (!pagesInTier || weight <= pagingBytes * GROWN_FACTOR_MAX);
}

/** Called for an entry that has changed, while `pagingIsOn`. */
export function pagingNote(db: u32, entry: u32): void {
  if (entryIsPaged(entry)) return pagedPlaced(valuePtr(entry));
  if (!wantsPaging(entry)) return;
  const hash = keyHash(entryKey(entry), entryKeyLength(entry));
  const length = bufferLength(pagingQueue);
  const last = bufferData(pagingQueue) + length - QUEUED_BYTES;
  if (length != 0 && load<u64>(last) == hash && load<u32>(last, 8) == entry && load<u32>(last, 12) == db) return;
  if (!bufferReserve(pagingQueue, QUEUED_BYTES)) return;
  const at = bufferTake(pagingQueue, QUEUED_BYTES);
  store<u64>(at, hash);
  store<u32>(at, entry, 8);
  store<u32>(at, db, 12);
  if (length == 0 && !pagesInTier) hostPagingDue();
}
