/**
 * Decides whether compression pays, and when to learn a dictionary
 * (docs/internals/decisions/0096-compression.md).
 *
 *   SAMPLING -> TRAINING -> WATCHING -> SAMPLING
 *
 * The sample is taken from the payloads that are offered for demotion. Until a verdict says
 * that compression pays, they are only probed, and stay where they are. While it pays, a new
 * sample is taken when the ratio gets worse, and otherwise at growing intervals.
 */
import { looksRandom } from "../compression/encode";
import {
  sampleAdd,
  SAMPLED_BYTES_MAX,
  training,
  trainingBegin,
  trainingEnd,
  trainingStep,
  trainingTake,
} from "../compression/training";
import {
  chooseUnwanted,
  currentDictionary,
  currentReplace,
  currentRetire,
  hasCurrent,
  hasFreeNumber,
  LABEL_BYTES,
  labelBytes,
  pack,
  packAgain,
  PACKED_BYTES_MAX,
  PACKED_BYTES_MIN,
  packingForget,
  tierDictionaries,
  tierDictionaryBytes,
  tierPlainBytes,
} from "./packing";

const WATCHING: u32 = 0;
const SAMPLING: u32 = 1;
const TRAINING: u32 = 2;

/** Compression pays if keys and values shrink to this share. */
export const PAYING_RATIO: f64 = 0.7;
/** The data have drifted if the ratio has grown by this factor. */
const DRIFT_FACTOR: f64 = 1.15;
/** A new dictionary must beat the current one by this. Less is often a passing run of similar values, and reads are slower with many. */
const BETTER_FACTOR: f64 = 1.25;
/** The ratio is measured over so many samples' worth of bytes. Without drift, at most so many such windows pass between samples. */
const WINDOW_SAMPLES: f64 = 2;
const WINDOW_BYTES_MIN: f64 = 64 * 1024;
const PAUSE_WINDOWS_MIN: u32 = 4;
const PAUSE_WINDOWS_MAX: u32 = 64;
/** No dictionary is added once they take this share of the plain bytes that they compress. */
const DICTIONARY_SHARE: f64 = 1.0 / 16;

/** Whether payloads are compressed. */
export let isCompressing: bool = false;
/** Whether the last verdict was that compression pays. */
export let compressionPays: bool = false;
/** Whether payloads are to be sampled but not stored. */
export let isProbing: bool = false;

let state: u32 = WATCHING;
let sampleBytesMax: f64 = 0;
let dictionaryBytesMax: f64 = 0;
/** The bytes that the sample has been offered with their keys, and those that may compress; long values count in part. */
let offeredBytes: f64 = 0;
let sampledBytes: f64 = 0;
/** The bytes of this window before and after compression, and the ratio that the last verdict expected. */
let windowBytes: f64 = 0;
let windowPackedBytes: f64 = 0;
let expectedRatio: f64 = 1;
let windows: u32 = 0;
let pauseWindows: u32 = 1;

/** Turns compression on with samples of so many bytes, or off with 0. No dictionary is added above `dictionaryBytes`. */
export function learningConfigure(sampleBytes: f64, dictionaryBytes: f64): void {
  sampleBytesMax = sampleBytes;
  dictionaryBytesMax = dictionaryBytes;
  isCompressing = sampleBytes != 0;
  if (!isCompressing) learningReset();
}

/** Forgets all that has been learned. Dictionaries go with their last payloads. */
export function learningReset(): void {
  endSample(1);
  currentRetire();
  packingForget();
  pauseWindows = 1;
}

export function tierCompressionPays(): bool {
  return compressionPays;
}

export function setProbing(value: bool): void {
  isProbing = value;
}

export function isLearning(): bool {
  return state != WATCHING;
}

export function isSampling(): bool {
  return state == SAMPLING;
}

/** A number that grows while the sample is offered anything. */
export function sampleProgress(): f64 {
  return offeredBytes;
}

/** The share to which the last verdict expected keys and values to shrink. */
export function learnedRatio(): f64 {
  return expectedRatio;
}

export function sampleBegin(): void {
  if (state == WATCHING) state = SAMPLING;
}

function endSample(ratio: f64): void {
  trainingEnd();
  state = WATCHING;
  expectedRatio = ratio;
  compressionPays = ratio <= PAYING_RATIO;
  offeredBytes = sampledBytes = windowBytes = windowPackedBytes = 0;
  windows = 0;
}

/** Begins to learn from what has been sampled, unless too little of it can compress. */
export function sampleClose(): void {
  if (state != SAMPLING) return;
  if (sampledBytes > offeredBytes * (1 - PAYING_RATIO) && trainingBegin()) state = TRAINING;
  else endSample(1);
}

/** Does a step of training; false if none is due. Only between commands. */
export function learningStep(): bool {
  if (state != TRAINING) return false;
  if (!trainingStep(currentDictionary())) return true;
  // Only a retired dictionary can be freed to make room.
  const hasRoom = !hasCurrent() || tierDictionaries() == 1 ||
    tierDictionaryBytes() < min<f64>(dictionaryBytesMax, tierPlainBytes() * DICTIONARY_SHARE);
  const isBetter = <f64>training.newBytes * BETTER_FACTOR < <f64>training.rivalBytes;
  const isAdopted = isBetter && hasRoom && hasFreeNumber();
  if (isBetter && !isAdopted) chooseUnwanted();
  const saved = 1 - <f64>(isAdopted ? training.newBytes : training.rivalBytes) / <f64>training.plainBytes;
  if (isAdopted) currentReplace(trainingTake());
  pauseWindows = min<u32>(isBetter ? PAUSE_WINDOWS_MIN : pauseWindows << 1, PAUSE_WINDOWS_MAX);
  endSample(1 - saved * sampledBytes / offeredBytes);
  return true;
}

function watch(bytes: u32, packedBytes: u32): void {
  windowBytes += <f64>bytes;
  windowPackedBytes += <f64>packedBytes;
  if (windowBytes < max<f64>(sampleBytesMax * WINDOW_SAMPLES, WINDOW_BYTES_MIN)) return;
  if (++windows >= pauseWindows || windowPackedBytes > windowBytes * expectedRatio * DRIFT_FACTOR) sampleBegin();
  windowBytes = windowPackedBytes = 0;
}

/**
 * Offers a payload that is stored with `headBytes` more. Returns the label of its compressed
 * form (packing.ts), or 0 if it is to be stored as it is or `isProbing`. One that
 * `isReturning` after a read teaches nothing, because its dictionary stays.
 */
export function compress(ptr: u32, length: u32, headBytes: u32, isReturning: bool): u32 {
  let label = isProbing ? 0 : packAgain(ptr, length);
  const mayShrink = label != 0 || length >= PACKED_BYTES_MIN && length <= PACKED_BYTES_MAX && !looksRandom(ptr, length);
  if (mayShrink && label == 0 && !isProbing) label = pack(ptr, length);
  if (isReturning && !isProbing) return label;
  if (state == WATCHING) watch(headBytes + length, headBytes + (label == 0 ? length : labelBytes(label) + LABEL_BYTES));
  else if (state == SAMPLING) {
    const counted = min<u32>(length, SAMPLED_BYTES_MAX);
    offeredBytes += <f64>(headBytes + counted);
    if (mayShrink) {
      sampledBytes += <f64>counted;
      sampleAdd(ptr, length);
    }
    if (offeredBytes >= sampleBytesMax) sampleClose();
  }
  return label;
}
