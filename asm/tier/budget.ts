/**
 * How many bytes the first tier owes to compression. It owes nothing until the data are near
 * the memory limit, and it keeps a reserve for hot keys: beyond that, keys are evicted or
 * writes refused.
 *
 * Data that have fitted elsewhere may compress a little worse here, with another dictionary.
 * So the reserve yields to files, a master, a slot import and a new limit. It grows back when
 * there is room, or once keys are evicted anyway.
 */
import { heapBytes, temporaryBytes } from "../base/memory";
import { memoryCounted } from "../base/temporary";
import { databaseKeys, databasesCount } from "../keyspace/database";
import { tierKeys } from "./keys";
import { compressionPays, isLearning, learningConfigure, learningReset, sampleBegin } from "./learning";
import { tierDictionaryBytes } from "./packing";

/** Shares of the limit: from which keys are compressed, of the reserve, and of a sample and of all dictionaries at most. */
const TARGET_SHARE: f64 = 63.0 / 64;
const RESERVE_SHARE: f64 = 3.0 / 16;
const LEARNING_SHARE: f64 = 1.0 / 16;
/** Tables and client buffers can fill the reserve. So it is larger while fewer than one key in so many is hot. */
const LARGE_RESERVE_SHARE: f64 = 1.0 / 4;
const KEYS_PER_HOT_KEY: f64 = 48;
const SAMPLE_BYTES_MIN: f64 = 32 * 1024;
const SAMPLE_BYTES_MAX: f64 = 1024 * 1024;
/** The size of a sample if all keys move before every command. */
const EAGER_SAMPLE_BYTES: f64 = 512;
/** Data that do not compress are probed again after this share of the limit has been added or evicted. */
const PROBE_SHARE: f64 = 1.0 / 16;

/** The memory limit, or 0 without compression. */
let limitBytes: f64 = 0;
/** Memory outside the core that counts for it. */
let outsideBytes: f64 = 0;
/** What the reserve has yielded to; infinite if it has not. */
let reserveBytesMax: f64 = Infinity;
let isYielding: bool = false;
/** The counted bytes from which the next probe is due. Eviction lowers it. */
let probeBytes: f64 = 0;

export function budgetConfigure(limit: f64, isEager: bool): void {
  limitBytes = limit;
  reserveBytesMax = Infinity;
  isYielding = pressureBytes() > 0;
  probeBytes = 0;
  const share = limit * LEARNING_SHARE;
  const sampleBytes = isEager ? EAGER_SAMPLE_BYTES : min<f64>(max<f64>(share, SAMPLE_BYTES_MIN), SAMPLE_BYTES_MAX);
  learningConfigure(limit == 0 ? 0 : sampleBytes, share);
}

/** A database has been flushed: new data get a new dictionary. */
export function budgetFlushed(): void {
  learningReset();
  probeBytes = 0;
}

/** The counted bytes from which keys are compressed; infinite without compression. */
export function targetBytes(): f64 {
  return limitBytes == 0 ? Infinity : limitBytes * TARGET_SHARE - outsideBytes;
}

/** The bytes above that target; negative below it. */
export function pressureBytes(): f64 {
  return memoryCounted() - targetBytes();
}

function hotBytes(): f64 {
  return heapBytes() - <f64>temporaryBytes - tierDictionaryBytes();
}

function hasFewHotKeys(): bool {
  let balance: f64 = 0;
  for (let db: u32 = 0; db < databasesCount(); db++) balance += tierKeys(db) - <f64>databaseKeys(db) * KEYS_PER_HOT_KEY;
  return balance > 0;
}

/** The bytes of the first tier above its reserve. */
export function surplusBytes(): f64 {
  const bytes = hotBytes();
  if (isYielding) return bytes;
  const usual = limitBytes * RESERVE_SHARE;
  return bytes - min<f64>(bytes > usual && hasFewHotKeys() ? limitBytes * LARGE_RESERVE_SHARE : usual, reserveBytesMax);
}

/** Whether keys leave for compression, or are being probed for it. A probe that is due begins. */
export function mayCompress(): bool {
  if (limitBytes == 0) return false;
  if (compressionPays) probeBytes = 0;
  else if (!isLearning()) {
    if (memoryCounted() < probeBytes) return false;
    probeBytes = memoryCounted() + limitBytes * PROBE_SHARE;
    sampleBegin();
  }
  return true;
}

/** The bytes that are to leave the first tier for compression; 0 or less if none. */
export function compressionDebt(): f64 {
  const pressure = pressureBytes();
  const bytes = pressure <= 0 ? pressure : min<f64>(pressure, surplusBytes());
  return bytes > 0 && !mayCompress() ? 0 : bytes;
}

/** Data are being loaded or replayed. */
export function tierYieldReserve(): void {
  isYielding = true;
}

/** So many bytes are to be evicted or refused, because compression cannot free them. */
export function budgetExceeded(bytes: f64): void {
  probeBytes -= bytes;
  reserveBytesMax = Infinity;
  isYielding = false;
}

/** For the cron: sets the memory outside the core that counts for the limit. */
export function tierSetOutside(bytes: f64): void {
  outsideBytes = bytes;
}

/** The cron has paid all that it can, so the reserve stops yielding. */
export function budgetSettled(): void {
  const room = max<f64>(hotBytes() - pressureBytes(), 0);
  reserveBytesMax = isYielding ? room : max<f64>(reserveBytesMax, room);
  isYielding = false;
}
