/**
 * Keeps the first tier within its size. This runs between commands, when nobody holds the
 * address of an entry: each command pays for what it has added, and the cron for the rest.
 *
 * A short string that was promoted goes straight back, except for one in ADMISSION_ODDS.
 * So keys that are used often end up in the first tier, and others cost no demotion.
 *
 * Pages of paged values leave in proportion to their share of the heap.
 */
import { memoryDirty } from "../base/decay";
import {
  heapBytes,
  memoryDataFree,
  memoryDataMax,
  memoryIsLowered,
  PAGE_SHIFT,
  tieredBytes,
  wilderness,
} from "../base/memory";
import { coldOn } from "../keyspace/cold";
import { databaseDict, databasesAll } from "../keyspace/database";
import { keysLocate } from "../keyspace/database_keys";
import { entryIsPaged } from "../keyspace/entry";
import { entryUsage } from "../keyspace/entry_value";
import { random32 } from "../keyspace/random";
import { undoOpen } from "../keyspace/undo";
import { pagesBytes, pagesDemote } from "../paged/evict";
import { blockBytes } from "../paged/frame";
import { pagingIsOn } from "../paged/value";
import { conversionIsDue } from "./conversion";
import { demote, tierDemotions } from "./demote";
import { hostRelease } from "./host";
import { tierKeysAlive, tierOf, tierTrim } from "./keys";
import { convertGrown, convertPiece, oldFormStep, pagingIsStarted, pagingStart, pagingStop, pagingTidy } from "./paging";
import { arrivalCount, arrivalTake } from "./promote";
import { isFlat, recordHash } from "./record";
import { ADMISSION_ODDS, FIRST_SHARE, isFirstFull, setFullness, tierOn, tierSetOn } from "./state";
import { victimsStep, victimsTakeAll } from "./victims";

/** With less of the heap in free pages, keys leave whatever their bytes; and with less still, at any cost. */
const FREE_SHARE_LOW: f64 = 0.14;
const FREE_SHARE_URGENT: f64 = 0.05;
/** Below this share of the heap, nothing is looked at. */
const WATCHED_SHARE: f64 = 0.5;
/** A first tier below this size is emptied before every command. */
const EAGER_BYTES: f64 = 1024 * 1024;

/** A command demotes so many bytes for each that it has added. */
const DEBT_FACTOR: f64 = 1.25;
/** Unless it is urgent, it demotes at most so many bytes, in so many steps. */
const DEBT_BYTES_MAX: f64 = 128 * 1024;
const STEPS_MAX: u32 = 256;
/** When no key can leave, the search is repeated after the heap has changed by this share of the first tier. */
const RETRY_SHARE: f64 = 1.0 / 192;
/** Larger values that are loaded wait for the CLOCK, which may page them. */
const LOADED_BYTES_MAX: f64 = 16 * 1024;
/** The free pages of the heap that `tierMakeRoom` leaves resident. */
const DIRTY_BYTES_MAX: f64 = 64 * 1024 * 1024;
/** Paging stops when all data fit in this share of the first tier. */
const UNPAGED_SHARE: f64 = 0.75;
/** Pages below this share of the first tier leave only when no key can, however large. */
const POOL_SHARE: f64 = 1.0 / 16;
/** The bytes that a step of the keys counts as at least, and those of pages that a step moves at most. */
const KEY_STEP_BYTES: f64 = 1024;
const PAGE_STEP_BYTES: f64 = 32 * 1024;

let secondBytesMax: f64 = 0;
/** The size of the first tier that a test has chosen, or 0. */
let chosenBytes: f64 = 0;
let watchedPages: u32 = u32.MAX_VALUE;
/** The bytes of the heap after the last balance, and those that commands have yet to demote. */
let lastBytes: f64 = 0;
let debtBytes: f64 = 0;
/** The bytes of the heap when no key could leave, or 0. */
let stuckAtBytes: f64 = 0;
/** Bytes of pages that are to leave before the next key. */
let pageDebtBytes: f64 = 0;
/** Whether a value is being loaded that will not fit the first tier. */
let expectsMore: bool = false;

/** Sets the bytes that the second tier may take, and for tests those of the first; 0 for its usual size. */
export function tierConfigure(second: f64, first: f64): void {
  secondBytesMax = second;
  chosenBytes = first;
  stuckAtBytes = 0;
  const watched = first != 0 ? 0 : <u32>(<u64>(memoryDataMax() * WATCHED_SHARE) >> PAGE_SHIFT);
  watchedPages = second == 0 ? u32.MAX_VALUE : watched;
  if (!pagingIsOn || coldOn) return;
  const wasStarted = pagingIsStarted();
  pagingStart(tierFirstMax(), tierSecondMax(), isEager());
  if (!wasStarted) pagingStop();
}

/** Bytes that the second tier may take. It is off with the LSM engine, and for a test's small heap unless it is chosen. */
export function tierSecondMax(): f64 {
  return coldOn || chosenBytes == 0 && memoryIsLowered() ? 0 : secondBytesMax;
}

/** Bytes of the heap from which keys are demoted. */
export function tierFirstMax(): f64 {
  const bytes = floor<f64>(memoryDataMax() * FIRST_SHARE);
  return chosenBytes == 0 ? bytes : min<f64>(chosenBytes, bytes);
}

function isEager(): bool {
  return chosenBytes != 0 && chosenBytes < EAGER_BYTES;
}

function hasRoom(): bool {
  return tieredBytes() < tierSecondMax();
}

function startPaging(): void {
  if (!pagingIsStarted() && tierSecondMax() != 0) pagingStart(tierFirstMax(), tierSecondMax(), isEager());
}

/** A value of so many bytes is about to be loaded: starts paging if the first tier has no room for it. */
export function tierExpect(bytes: f64): void {
  if (heapBytes() + bytes <= tierFirstMax()) return;
  expectsMore = true;
  startPaging();
}

/** A small key has been loaded. If the first tier is full, it leaves at once, while the processor's cache has it. */
export function tierLoaded(db: u32, entry: u32): void {
  if (!isFirstFull || undoOpen || !hasRoom() || entryIsPaged(entry)) return;
  if (isFlat(entry) || entryUsage(entry) <= LOADED_BYTES_MAX) demote(db, entry, recordHash(entry));
}

/** Loading has ended. */
export function tierExpectNothing(): void {
  expectsMore = false;
}

/** Bytes that the free pages fall short of a share of the heap. */
function missingBytes(share: f64): f64 {
  return memoryDataMax() * share - memoryDataFree();
}

/** Bytes that are to leave the first tier; negative while it has room. */
function excessBytes(): f64 {
  return max<f64>(heapBytes() - tierFirstMax(), missingBytes(FREE_SHARE_LOW));
}

/** Sends back those promoted keys that are not admitted. */
function settleArrivals(): void {
  const isFull = excessBytes() > -DEBT_BYTES_MAX;
  while (arrivalCount != 0) {
    const arrival = arrivalTake();
    if (arrival.db >= databasesAll()) continue;
    const keys = databaseDict(arrival.db);
    const returns = isFull && keysLocate(keys, arrival.entry, arrival.hash) &&
      (isFlat(arrival.entry) && random32() % ADMISSION_ODDS != 0 || !hasRoom()) &&
      // Another key of the bucket may have got the address.
      recordHash(arrival.entry) == arrival.hash;
    if (!returns || !demote(arrival.db, arrival.entry, arrival.hash)) tierTrim(tierOf(keys), arrival.hash);
  }
}

function pageStep(): bool {
  const bytes = pagingIsOn ? pagesDemote(PAGE_STEP_BYTES) : 0;
  pageDebtBytes = bytes == 0 ? 0 : pageDebtBytes - bytes;
  return bytes != 0;
}

/** One step of demotion; false if there is nothing that can leave. */
function step(spares: bool): bool {
  if (oldFormStep()) return true;
  if (!hasRoom() || stuckAtBytes != 0 && abs(heapBytes() - stuckAtBytes) < tierFirstMax() * RETRY_SHARE) return false;
  startPaging();
  const hasPages = <f64>blockBytes > tierFirstMax() * POOL_SHARE;
  if (hasPages && pageDebtBytes > 0 && pageStep()) return true;
  const before = heapBytes();
  const hasKeys = victimsStep(spares, !hasPages);
  if (hasPages) {
    const keyBytes = max<f64>(before - heapBytes(), KEY_STEP_BYTES);
    pageDebtBytes += keyBytes * <f64>blockBytes / max<f64>(before - pagesBytes(), before * POOL_SHARE);
  }
  if (hasKeys || pageStep()) return true;
  stuckAtBytes = heapBytes();
  return false;
}

/** Converts a piece of a large value; false if none is being converted. Only between commands. */
export function tierConvert(): bool {
  if (undoOpen) unreachable();
  if (!convertPiece()) return false;
  stuckAtBytes = 0;
  return true;
}

function demoteAll(): void {
  while (tierConvert());
  if (tierSecondMax() == 0) return;
  startPaging();
  victimsTakeAll();
  while (hasRoom() && victimsStep(false, true));
  while (oldFormStep());
  if (pagingIsOn) pagesDemote(Infinity);
}

function balance(): void {
  if (undoOpen) return;
  if (arrivalCount != 0) settleArrivals();
  if (pagingIsOn) convertGrown();
  const excess = excessBytes();
  setFullness(excess > -DEBT_BYTES_MAX, !hasRoom());
  if (isEager()) return demoteAll();
  if (excess > 0) {
    const isUrgent = missingBytes(FREE_SHARE_URGENT) > 0 || heapBytes() > tierFirstMax() * 1.25;
    debtBytes = min<f64>(debtBytes + max<f64>(heapBytes() - lastBytes, 0) * DEBT_FACTOR, excess);
    if (!isUrgent) debtBytes = min<f64>(debtBytes, DEBT_BYTES_MAX);
    const goal = heapBytes() - debtBytes;
    const spares = missingBytes(FREE_SHARE_LOW) <= 0;
    for (let steps: u32 = 0; heapBytes() > goal && (isUrgent || steps < STEPS_MAX); steps++) {
      if (!(isUrgent && tierConvert()) && !step(spares)) break;
    }
    debtBytes = heapBytes() - goal;
  }
  lastBytes = heapBytes();
}

/** To be called between two commands, or two records of a file. */
// @ts-ignore: decorator
@inline
export function tierBalance(): void {
  if (wilderness > watchedPages || arrivalCount != 0) balance();
}

/** For the cron: so many steps of demotion, if there is an excess; true while more is to be done. */
export function tierWork(steps: u32): bool {
  if (undoOpen) return false;
  tierBalance();
  if (tierConvert()) return true;
  convertGrown();
  pagingTidy();
  if (!expectsMore && heapBytes() + tieredBytes() < tierFirstMax() * UNPAGED_SHARE) pagingStop();
  if (tierOn && tierKeysAlive == 0 && !pagingIsOn) tierSetOn(false);
  if (isEager()) return false;
  while (excessBytes() > 0 && step(missingBytes(FREE_SHARE_LOW) <= 0)) {
    if (--steps == 0 || conversionIsDue()) return true;
  }
  return false;
}

/** Lets the search for keys to demote begin again, if it has found none. */
export function tierRetry(): void {
  stuckAtBytes = 0;
}

/** For a command that has run out of memory: demotes so many bytes at once; true if any key or page has left. */
export function tierMakeRoom(bytes: f64): bool {
  if (undoOpen) return false;
  const before = tierDemotions();
  const tieredBefore = tieredBytes();
  const goal = memoryDataFree() + bytes;
  stuckAtBytes = 0;
  settleArrivals();
  while (memoryDataFree() < goal && (tierConvert() || step(false))) {
    if (memoryDirty() > DIRTY_BYTES_MAX) hostRelease(true);
  }
  setFullness(isFirstFull, !hasRoom());
  lastBytes = heapBytes();
  return tierDemotions() != before || tieredBytes() > tieredBefore;
}
