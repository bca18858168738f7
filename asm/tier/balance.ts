/**
 * Keeps the first tier within its size. This runs between commands, when nobody holds the
 * address of an entry: each command pays for what it has added, and the cron for the rest.
 *
 * A short string that was promoted goes straight back, unless it is admitted (admission.ts).
 * So most uses of the second tier cost no demotion.
 *
 * Pages of paged values leave in proportion to their share of the heap.
 *
 * With compression, keys also leave when the data near the memory limit (budget.ts), and
 * small values of all types go straight back, because that spares compressing another.
 */
import { memoryDirty } from "../base/decay";
import {
  heapBytes,
  memoryDataFree,
  memoryDataMax,
  memoryIsLowered,
  PAGE_SHIFT,
  tieredBytes,
  usedBytes,
  wilderness,
} from "../base/memory";
import { setDraining } from "../base/page_table";
import { memoryCounted } from "../base/temporary";
import { coldOn } from "../keyspace/cold";
import { databaseDict, databasesAll } from "../keyspace/database";
import { keysLocate } from "../keyspace/database_keys";
import { entryIsPaged } from "../keyspace/entry";
import { entryUsage } from "../keyspace/entry_value";
import { undoOpen } from "../keyspace/undo";
import { pagesBytes, pagesDemote } from "../paged/evict";
import { blockBytes } from "../paged/frame";
import { pagingIsOn } from "../paged/value";
import { admissionConfigure, isAdmitted, setAdmissionClosed } from "./admission";
import {
  budgetConfigure,
  budgetExceeded,
  budgetFlushed,
  budgetSettled,
  compressionDebt,
  mayCompress,
  pressureBytes,
  surplusBytes,
  targetBytes,
} from "./budget";
import { conversionIsDue } from "./conversion";
import { demote, tierDemotions } from "./demote";
import { hostRelease } from "./host";
import { tierKeysAlive, tierOf, tierTrim } from "./keys";
import {
  compressionPays,
  isCompressing,
  isLearning,
  isSampling,
  learningStep,
  PAYING_RATIO,
  sampleBegin,
  sampleClose,
  sampleProgress,
  setProbing,
} from "./learning";
import { hasCurrent, packingForget, tierPlainBytes } from "./packing";
import { convertGrown, convertPiece, oldFormStep, pagingIsStarted, pagingStart, pagingStop, pagingTidy } from "./paging";
import { arrivalCount, arrivalTake } from "./promote";
import { isFlat, recordHash } from "./record";
import { repackingStep } from "./repacking";
import { FIRST_SHARE, isFirstFull, setFullness, tierOn, tierSetOn } from "./state";
import { victimsStep, victimsTakeAll } from "./victims";

/** With less of the heap in free pages, keys leave whatever their bytes; and with less still, at any cost. */
const FREE_SHARE_LOW: f64 = 0.14;
const FREE_SHARE_URGENT: f64 = 0.05;
/** Below this share of the heap, nothing is looked at. */
const WATCHED_SHARE: f64 = 0.5;
/** A first tier below this size is emptied before every command. */
const EAGER_BYTES: f64 = 1024 * 1024;
/** Above the target of compression by this share or these bytes, a command pays all that it has added. */
const URGENT_SHARE: f64 = 1.0 / 8;
const URGENT_BYTES: f64 = 16 * 1024 * 1024;

/** A command demotes so many bytes for each that it has added. */
const DEBT_FACTOR: f64 = 1.25;
/** With compression, the same for the growth of both tiers: a demoted key frees only a part of its bytes. */
const COMPRESSION_DEBT_FACTOR: f64 = DEBT_FACTOR / (1 - PAYING_RATIO);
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
const NEAR_SHARE: f64 = 1.0 / 16;
/** With compression, a promoted value up to this size goes back as a short string does. */
const RETURNED_BYTES_MAX: f64 = 8 * 1024;
/** The share of the memory limit that the pages which compression has freed may take before they are released. */
const DIRTY_SHARE: f64 = 1.0 / 32;
const DIRTY_BYTES_MIN: f64 = 4 * 1024 * 1024;
const COMPRESSED_DIRTY_BYTES_MAX: f64 = 16 * 1024 * 1024;

let secondBytesMax: f64 = 0;
/** The size of the first tier that a test has chosen, or 0. */
let chosenBytes: f64 = 0;
let watchedPages: u32 = u32.MAX_VALUE;
/** With compression, the used bytes above which a balance is due. */
let watchedBytes: u64 = u64.MAX_VALUE;
/** The bytes of the heap after the last balance, and those that commands have yet to demote. */
let lastBytes: f64 = 0;
let debtBytes: f64 = 0;
/** The bytes of both tiers after the last balance. */
let lastTotalBytes: f64 = 0;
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

/** Sets the memory limit below which compression keeps the data; 0 turns it off. It follows `tierConfigure`. */
export function tierLimit(bytes: f64): void {
  budgetConfigure(bytes, isEager());
  watchedBytes = isCompressing ? 0 : u64.MAX_VALUE;
  admissionConfigure(bytes);
  setFullness(false, !hasRoom());
}

/** Bytes that the second tier may take. It is off with the LSM engine, and for a test's small heap unless it is chosen. */
export function tierSecondMax(): f64 {
  return coldOn || chosenBytes == 0 && memoryIsLowered() && !isCompressing ? 0 : secondBytesMax;
}

/** Bytes of the heap from which keys are demoted. */
export function tierFirstMax(): f64 {
  const bytes = floor<f64>(memoryDataMax() * FIRST_SHARE);
  return chosenBytes == 0 ? bytes : min<f64>(chosenBytes, bytes);
}

/** The same, or less if compression asks for that. */
function firstBytes(): f64 {
  return compressionPays ? min<f64>(tierFirstMax(), heapBytes() - min<f64>(pressureBytes(), surplusBytes())) : tierFirstMax();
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
  if (heapBytes() + bytes <= tierFirstMax() && pressureBytes() + bytes <= 0) return;
  expectsMore = true;
  startPaging();
}

/** A small key has been loaded. If the first tier is full, it leaves at once, while the processor's cache has it. */
export function tierLoaded(db: u32, entry: u32): void {
  if (!isFirstFull || undoOpen || !hasRoom() || entryIsPaged(entry)) return;
  if (!compressionPays && heapExcessBytes() <= -DEBT_BYTES_MAX) return;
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

/** Bytes that the heap has no room for; negative while it has room. */
function heapExcessBytes(): f64 {
  return max<f64>(heapBytes() - tierFirstMax(), missingBytes(FREE_SHARE_LOW));
}

/** Bytes that are to leave the first tier, for that reason or for compression. */
function excessBytes(): f64 {
  return isCompressing ? max<f64>(heapExcessBytes(), compressionDebt()) : heapExcessBytes();
}

/** The bytes for compression that are due; for the host. */
export function tierCompressionDebt(): f64 {
  return compressionPays ? max<f64>(min<f64>(pressureBytes(), surplusBytes()), 0) : 0;
}

/** Within so many bytes of the target of compression, the first tier counts as full. Client buffers swing by less. */
function nearBytes(): f64 {
  return targetBytes() * NEAR_SHARE;
}

/** Whether a key that comes into the first tier displaces another, or soon will. */
function isNearlyFull(): bool {
  return heapExcessBytes() > -DEBT_BYTES_MAX || isCompressing && pressureBytes() > -nearBytes();
}

function goesBack(entry: u32, hash: u64): bool {
  if (!hasRoom() || isStalled()) return true;
  const isSmall = isFlat(entry) || compressionPays && !entryIsPaged(entry) && entryUsage(entry) <= RETURNED_BYTES_MAX;
  return isSmall && !isAdmitted(hash);
}

/** Whether the data are at the memory limit, and the keys of the first tier would not compress. */
function isStalled(): bool {
  return isCompressing && !compressionPays && pressureBytes() > 0;
}

/** Sends back those promoted keys that are not admitted. */
function settleArrivals(): void {
  const isFull = isNearlyFull();
  while (arrivalCount != 0) {
    const arrival = arrivalTake();
    if (arrival.db >= databasesAll()) continue;
    const keys = databaseDict(arrival.db);
    const returns = isFull && keysLocate(keys, arrival.entry, arrival.hash) &&
      goesBack(arrival.entry, arrival.hash) &&
      // Another key of the bucket may have got the address.
      recordHash(arrival.entry) == arrival.hash;
    if (!returns || !demote(arrival.db, arrival.entry, arrival.hash)) tierTrim(tierOf(keys), arrival.hash);
  }
  packingForget();
}

function pageStep(): bool {
  const bytes = pagingIsOn ? pagesDemote(PAGE_STEP_BYTES) : 0;
  pageDebtBytes = bytes == 0 ? 0 : pageDebtBytes - bytes;
  return bytes != 0;
}

/** Offers a few keys or a page to the sample without moving them. Large values are paged only if the others are too few. */
function probe(): void {
  const before = sampleProgress();
  setProbing(true);
  const hasKeys = victimsStep(false, pagingIsStarted());
  if (pagingIsOn) pagesDemote(PAGE_STEP_BYTES);
  setProbing(false);
  if (hasKeys || sampleProgress() != before || conversionIsDue()) return;
  const wasStarted = pagingIsStarted();
  startPaging();
  if (pagingIsStarted() == wasStarted) sampleClose();
}

/** One step for compression: of training, of probing or of demotion. False if none is possible. */
function compressionStep(): bool {
  if (!hasRoom()) return false;
  if (learningStep()) {
    if (compressionPays) step(true);
    return true;
  }
  if (compressionPays) return step(true);
  if (!isSampling()) return false;
  if (!tierConvert()) probe();
  return true;
}

/** Releases the pages that compression has freed, or they would be resident beside the second tier. */
function releaseDirty(): void {
  const bytes = max<f64>(targetBytes() * DIRTY_SHARE, DIRTY_BYTES_MIN);
  if (memoryDirty() > min<f64>(bytes, COMPRESSED_DIRTY_BYTES_MAX)) hostRelease(true);
}

/** One step against an excess of either kind. */
function excessStep(spares: bool): bool {
  if (!isCompressing) return step(spares);
  if (heapExcessBytes() <= 0) return compressionStep();
  if (!learningStep() && !hasCurrent()) mayCompress();
  return step(spares);
}

/** One step of demotion; false if there is nothing that can leave. */
function step(spares: bool): bool {
  if (oldFormStep()) return true;
  if (!hasRoom() || stuckAtBytes != 0 && abs(heapBytes() - stuckAtBytes) < firstBytes() * RETRY_SHARE) return false;
  startPaging();
  const hasPages = <f64>blockBytes > firstBytes() * POOL_SHARE;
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
  if (isCompressing && !hasCurrent()) sampleBegin();
  while (learningStep());
  victimsTakeAll();
  while (hasRoom() && victimsStep(false, true));
  while (oldFormStep());
  if (pagingIsOn) pagesDemote(Infinity);
}

function noteBalanced(): void {
  lastBytes = heapBytes();
  lastTotalBytes = heapBytes() + tieredBytes();
}

/** The bytes to demote for what has been added since then. Loaded keys may have gone straight to the second tier. */
function addedDebtBytes(): f64 {
  const forHeap = max<f64>(heapBytes() - lastBytes, 0) * DEBT_FACTOR;
  if (!isCompressing || pressureBytes() <= 0) return forHeap;
  return max<f64>(forHeap, (heapBytes() + tieredBytes() - lastTotalBytes) * COMPRESSION_DEBT_FACTOR);
}

function balance(): void {
  if (undoOpen) return;
  if (arrivalCount != 0) settleArrivals();
  if (pagingIsOn) convertGrown();
  const excess = excessBytes();
  setFullness(isNearlyFull(), !hasRoom());
  setAdmissionClosed(isStalled());
  if (isEager()) return demoteAll();
  if (excess > 0) {
    const isUrgent = missingBytes(FREE_SHARE_URGENT) > 0 || heapBytes() > tierFirstMax() * 1.25 ||
      pressureBytes() > min<f64>(targetBytes() * URGENT_SHARE, URGENT_BYTES);
    debtBytes = min<f64>(debtBytes + addedDebtBytes(), excess);
    if (!isUrgent) debtBytes = min<f64>(debtBytes, DEBT_BYTES_MAX);
    const goal = heapBytes() - debtBytes;
    const spares = missingBytes(FREE_SHARE_LOW) <= 0;
    for (let steps: u32 = 0; heapBytes() > goal && (isUrgent || steps < STEPS_MAX); steps++) {
      if (!(isUrgent && tierConvert()) && !excessStep(spares)) break;
      // A step of training takes as long as many others.
      if (isLearning()) steps += STEPS_MAX / 4;
    }
    debtBytes = heapBytes() - goal;
    if (isCompressing) releaseDirty();
  }
  noteBalanced();
  if (isCompressing) watchedBytes = usedBytes() + <u64>max<f64>(-pressureBytes() - (isFirstFull ? 0 : nearBytes()), 0);
}

/** To be called between two commands, or two records of a file. */
// @ts-ignore: decorator
@inline
export function tierBalance(): void {
  if (wilderness > watchedPages || arrivalCount != 0 || usedBytes() > watchedBytes) balance();
}

/** For the cron: so many steps of demotion, if there is an excess; true while more is to be done. */
export function tierWork(steps: u32): bool {
  if (undoOpen) return false;
  if (isCompressing) balance();
  else tierBalance();
  if (learningStep()) return true;
  if (isCompressing && tierPlainBytes() == 0 && !isNearlyFull()) budgetFlushed();
  if (tierConvert()) return true;
  convertGrown();
  pagingTidy();
  if (!expectsMore && heapBytes() + tieredBytes() < min<f64>(tierFirstMax(), targetBytes()) * UNPAGED_SHARE) pagingStop();
  if (tierOn && tierKeysAlive == 0 && !pagingIsOn) tierSetOn(false);
  if (isEager()) return repackingStep();
  while (excessBytes() > 0 && excessStep(missingBytes(FREE_SHARE_LOW) <= 0)) {
    if (--steps == 0 || conversionIsDue()) return true;
  }
  setDraining(0, 0);
  if (!isCompressing) return false;
  budgetSettled();
  return repackingStep();
}

/**
 * Before eviction: does a step towards `goalBytes` of counted memory by compression. False if
 * that has nothing more to give, so that the rest must be evicted or refused.
 */
export function tierCompress(goalBytes: f64): bool {
  if (!isCompressing || undoOpen) return false;
  if (arrivalCount != 0) settleArrivals();
  const hasWorked = surplusBytes() > 0 && mayCompress() && (tierConvert() || compressionStep());
  if (hasWorked) releaseDirty();
  else budgetExceeded(memoryCounted() - goalBytes);
  noteBalanced();
  watchedBytes = 0;
  return hasWorked;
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
  noteBalanced();
  return tierDemotions() != before || tieredBytes() > tieredBefore;
}
