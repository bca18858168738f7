/**
 * Paged values above the second tier (docs/internals/decisions/0070-paged-values-in-ram.md).
 * Paging starts when the data outgrow the first tier. A large collection is then converted
 * instead of demoted: its entry and its frames stay, and its pages move one by one.
 */
import { attempt } from "../base/attempt";
import { bufferLength } from "../base/buffer";
import { memoryDataFree, tieredBytes } from "../base/memory";
import { entryIsPaged, entryType } from "../keyspace/entry";
import { entryUsage } from "../keyspace/entry_value";
import { entryToPages, pagingTake, takenDb } from "../keyspace/paging";
import { GROWN_FACTOR_MAX, pagingQueue } from "../keyspace/paging_queue";
import { snapshotIsWithin } from "../keyspace/snapshot";
import { pagesSetBudget } from "../paged/evict";
import { framesInit, framesTrim } from "../paged/frame";
import { isPageable, pagedOperations } from "../paged/operations";
import { scratchFreeAll } from "../paged/scratch";
import { pagesInTier, tierSwapConfigure } from "../paged/tier_swap";
import { pagedAbort, pagedWorkBegin, pagesConfigure, pagingBytes } from "../paged/value";
import { retiredValuesCount, retiredValuesFree } from "../types/value";
import {
  CONVERSION_DISTURBED,
  CONVERSION_FAILED,
  CONVERSION_MORE,
  CONVERSION_NONE,
  conversionChoose,
  conversionIsDue,
  conversionStep,
} from "./conversion";
import { converting, tierSetOn } from "./state";

/** A value is paged from this size when CLOCK picks it, and from that when it is built or grows. */
const PICKED_BYTES: f64 = 64 * 1024;
const GROWN_BYTES: f64 = 1024 * 1024;
/** Both sizes, and the bytes of pages that a command leaves in the heap, if all keys move before every command. */
const EAGER_BYTES: f64 = 256;
const EAGER_KEPT_BYTES: f64 = 32 * 1024;
/** Shares of the first tier: from which a command moves pages, and of the pages that it leaves. */
const COMMAND_SHARE: f64 = 1.05;
const KEPT_SHARE: f64 = 1.0 / 64;
/** A larger value is converted in pieces, and its old form is freed in steps of so many elements. */
const FREED_AT_ONCE_BYTES: f64 = GROWN_BYTES * GROWN_FACTOR_MAX;
const FREE_STEP: u32 = 256;

let secondBytesMax: f64 = 0;
let isEager: bool = false;
/** The size of a large value whose conversion has failed. It takes long, so it is not repeated. */
let failedBytes: f64 = Infinity;
/** The size of the value that is converted in pieces. */
let chosenBytes: f64 = 0;
/** Whether the last such conversion was given up. The next then takes one step, so that it ends. */
let wasDisturbed: bool = false;
/** Whether the old form of a large value may wait to be freed. */
let hasOldForm: bool = false;

/** Whether large values are being paged. Not while a value is decoded. */
// @ts-ignore: decorator
@inline
export function pagingIsStarted(): bool {
  return pagesInTier && pagingBytes != Infinity;
}

/** Starts paging, or adapts it to other sizes of the tiers. */
export function pagingStart(firstBytes: f64, secondBytes: f64, eager: bool): void {
  if (!framesInit()) return;
  secondBytesMax = secondBytes;
  isEager = eager;
  failedBytes = Infinity;
  tierSetOn(true);
  tierSwapConfigure(secondBytes);
  pagesConfigure(eager ? EAGER_BYTES : GROWN_BYTES, eager);
  pagesSetBudget(firstBytes * COMMAND_SHARE, eager ? EAGER_KEPT_BYTES : firstBytes * KEPT_SHARE);
}

/** No further value is paged. Those that are stay so. */
export function pagingStop(): void {
  if (pagesInTier) pagesConfigure(Infinity, false);
}

/** For the cron: gives back the memory that paged values have left. */
export function pagingTidy(): void {
  if (!pagesInTier) return;
  scratchFreeAll();
  framesTrim();
}

/** Whether a value of so many bytes that CLOCK has picked is converted, and not demoted. */
export function isConvertible(entry: u32, bytes: f64): bool {
  const tag = entryType(entry);
  const least = isEager ? EAGER_BYTES : PICKED_BYTES;
  if (bytes < least || !pagingIsStarted() || !isPageable(tag)) return false;
  return pagedOperations(tag).weight(entry) != 0;
}

function convertNow(entry: u32, _unused: u32): void {
  entryToPages(entry);
}

/** Converts a value of so many bytes, or has a large one converted in pieces; false if it stays as it is. Only between commands. */
export function convert(db: u32, entry: u32, bytes: f64): bool {
  if (INVARIANTS) if (entryIsPaged(entry)) unreachable();
  const room = secondBytesMax - tieredBytes() + memoryDataFree();
  if (bytes >= failedBytes || bytes > room || snapshotIsWithin(entry) || entry == converting) return false;
  const isLarge = bytes > FREED_AT_ONCE_BYTES;
  if (isLarge && conversionIsDue()) return false;
  if (isLarge && !isEager && !wasDisturbed) {
    conversionChoose(db, entry);
    chosenBytes = bytes;
    return true;
  }
  const retired = retiredValuesCount();
  pagedWorkBegin();
  if (!attempt(convertNow, entry, 0)) {
    pagedAbort();
    if (isLarge) failedBytes = bytes;
    return false;
  }
  if (isLarge) {
    hasOldForm = true;
    wasDisturbed = false;
  } else while (retiredValuesCount() > retired) retiredValuesFree(FREE_STEP);
  return true;
}

/** Converts a piece of the large value that `convert` has chosen; false if there is none. */
export function convertPiece(): bool {
  const result = conversionStep();
  if (result == CONVERSION_FAILED) failedBytes = chosenBytes;
  if (result == CONVERSION_DISTURBED) wasDisturbed = true;
  if (result != CONVERSION_NONE && result != CONVERSION_MORE) hasOldForm = true;
  return result != CONVERSION_NONE;
}

/** Frees a part of the old form of a converted value; false if there is none. */
export function oldFormStep(): bool {
  if (!hasOldForm) return false;
  hasOldForm = retiredValuesFree(FREE_STEP);
  return true;
}

/** Converts the values that writes have taken past GROWN_BYTES. */
export function convertGrown(): void {
  while (pagesInTier && bufferLength(pagingQueue) != 0) {
    const entry = pagingTake();
    if (entry == 0) continue;
    // The weight is judged by one element.
    const bytes = entryUsage(entry);
    if (bytes <= FREED_AT_ONCE_BYTES) convert(takenDb, entry, bytes);
  }
}
