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
import { hiddenOn } from "../keyspace/slot_states";
import { compressionPays, isLearning, learningConfigure, learningReset, sampleBegin } from "./learning";
import { tierDictionaryBytes } from "./packing";

/** Shares of the limit: from which keys are compressed, of the reserve, and of a sample and of all dictionaries at most. */
const TARGET_SHARE: f64 = 63.0 / 64;
const RESERVE_SHARE: f64 = 1.0 / 8;
const LEARNING_SHARE: f64 = 1.0 / 16;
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
let reserveBytes: f64 = 0;
let isYielding: bool = false;
/** The counted bytes from which the next probe is due. Eviction lowers it. */
let probeBytes: f64 = 0;

export function budgetConfigure(limit: f64, isEager: bool): void {
  limitBytes = limit;
  reserveBytes = limit * RESERVE_SHARE;
  isYielding = true;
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

/** The bytes of the first tier above its reserve. */
export function surplusBytes(): f64 {
  return hotBytes() - (isYielding || hiddenOn ? 0 : reserveBytes);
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
  const bytes = min<f64>(pressureBytes(), surplusBytes());
  return bytes > 0 && !mayCompress() ? 0 : bytes;
}

/** Data are being loaded. */
export function budgetYield(): void {
  isYielding = true;
}

/** So many bytes are to be evicted or refused, because compression cannot free them. */
export function budgetExceeded(bytes: f64): void {
  probeBytes -= bytes;
  reserveBytes = limitBytes * RESERVE_SHARE;
  isYielding = false;
}

/** For the cron. `isReplaying`: a file or a master is the source of the writes. */
export function tierFollow(outside: f64, isReplaying: bool): void {
  outsideBytes = outside;
  if (limitBytes == 0) return;
  const room = min<f64>(hotBytes() - pressureBytes(), limitBytes * RESERVE_SHARE);
  const hasYielded = isYielding || hiddenOn;
  if (hasYielded && pressureBytes() > 0 && (compressionPays || isLearning())) return;
  reserveBytes = hasYielded ? max<f64>(room, 0) : max<f64>(reserveBytes, room);
  isYielding = isReplaying || hiddenOn;
}
