/**
 * Learns one dictionary at a time from sample values, in short steps.
 *
 * The content is chosen by the COVER algorithm (Liao, Petri, Moffat and Wirth): the sample is
 * divided into epochs, and each gives the segment whose substrings of eight bytes are the most
 * frequent of those that no earlier segment has. The last values are held out. They give the
 * counts of the symbols, and are then compressed with the new dictionary and with its rival.
 *
 *   sample   for each value: u32 length, its bytes
 */
import { bufferData, bufferFree, bufferLength, bufferReserve, bufferSetTemporary, bufferTake } from "../base/buffer";
import {
  CONTENT_BYTES_MAX,
  contentOf,
  Dictionary,
  dictionaryBuildTable,
  dictionaryFree,
  dictionaryIndex,
  dictionaryNew,
  TABLES,
} from "./dictionary";
import { countSymbols, encode, ENCODE_SPARE_BYTES } from "./encode";

/** Of a longer value, only so many bytes are taken. */
export const SAMPLED_BYTES_MAX: u32 = 4096;
const SEGMENT_BYTES: u32 = 128;
/** The sample has so many bytes for each of the content, and one part in so many is held out. */
const SAMPLE_FACTOR: u32 = 8;
const HELD_OUT_PARTS: u32 = 8;
/** A step works through about so many bytes of the sample. */
const STEP_BYTES: u32 = 16384;

const COUNTING: u32 = 0;
const SELECTING: u32 = 1;
const MODELING: u32 = 2;
const BUILDING: u32 = 3;
const JUDGING: u32 = 4;
const DONE: u32 = 5;

const sample: u32 = <u32>memory.data(16, 8);
/** For each hash of a substring: u16 its frequency, u16 its number in the current window. Later, compressed output. */
const work: u32 = <u32>memory.data(16, 8);

@unmanaged
export class Training {
  phase: u32;
  /** How far the phase is: an offset in the sample, or a number of segments or tables. */
  progress: u32;
  /** The offset of the first value that is held out. */
  heldOut: u32;
  hashBits: u32;
  dictionary: Dictionary;
  /** The bytes of the values that were held out, as they are and compressed with each dictionary. */
  plainBytes: u32;
  newBytes: u32;
  rivalBytes: u32;
}

export const training = changetype<Training>(memory.data(offsetof<Training>(), 4));

/** Adds a value to the sample, unless memory is short. */
export function sampleAdd(ptr: u32, length: u32): void {
  length = min<u32>(length, SAMPLED_BYTES_MAX);
  bufferSetTemporary(sample, true);
  // Substrings are read beyond the end.
  if (!bufferReserve(sample, 4 + length + SEGMENT_BYTES + 8)) return;
  const at = bufferTake(sample, 4 + length);
  store<u32>(at, length);
  memory.copy(at + 4, ptr, length);
  memory.fill(at + 4 + length, 0, SEGMENT_BYTES + 8);
}

/** Frees the sample, and the dictionary unless `trainingTake` has taken it. */
export function trainingEnd(): void {
  bufferFree(sample);
  bufferFree(work);
  dictionaryFree(training.dictionary);
  memory.fill(changetype<u32>(training), 0, offsetof<Training>());
}

/** Begins to learn from the sample; false if it is empty, or there is no memory. */
export function trainingBegin(): bool {
  const bytes = bufferLength(sample);
  if (bytes == 0) return false;
  for (let next: u32 = 0; next <= bytes - bytes / HELD_OUT_PARTS; next += 4 + load<u32>(bufferData(sample) + next)) {
    training.heldOut = next;
    if (next + 4 + load<u32>(bufferData(sample) + next) == bytes) break;
  }
  training.hashBits = min<u32>(max<u32>(31 - clz(bytes), 11), 18);
  bufferSetTemporary(work, true);
  if (!bufferReserve(work, 4 << training.hashBits)) return false;
  memory.fill(bufferData(work), 0, 4 << training.hashBits);
  const segments = max<u32>(min<u32>(bytes / SAMPLE_FACTOR, CONTENT_BYTES_MAX) / SEGMENT_BYTES, 1);
  training.dictionary = dictionaryNew(segments * SEGMENT_BYTES);
  return changetype<u32>(training.dictionary) != 0;
}

// @ts-ignore: decorator
@inline
function counterAt(offset: u32): u32 {
  const hash = load<u64>(bufferData(sample) + offset) * 0x9e3779b185ebca87 >> <u64>(64 - training.hashBits);
  return bufferData(work) + (<u32>hash << 2);
}

function countSubstrings(): bool {
  const end = min<u32>(training.progress + STEP_BYTES * 4, training.heldOut);
  for (let offset = training.progress; offset < end; offset++) {
    const counter = counterAt(offset);
    store<u16>(counter, <u16>min<u32>(<u32>load<u16>(counter) + 1, 0xffff));
  }
  training.progress = end;
  return end == training.heldOut;
}

/** Moves a substring into the window (`sign` 1) or out (-1); returns its frequency if it is the only one there. */
// @ts-ignore: decorator
@inline
function slide(offset: u32, sign: i32): u32 {
  const counter = counterAt(offset);
  const before = <i32>load<u16>(counter, 2);
  store<u16>(counter, <u16>(before + sign), 2);
  return before + before + sign == 1 ? <u32>load<u16>(counter) : 0;
}

/** The offset of the best segment of an epoch. Its substrings no longer count. */
function takeSegment(start: u32, end: u32): u32 {
  const width = SEGMENT_BYTES - 7;
  let best = start;
  let bestScore: u32 = 0;
  let score: u32 = 0;
  let first = start;
  for (let offset = start; offset < end; offset++) {
    score += slide(offset, 1);
    if (offset - first == width) score -= slide(first++, -1);
    if (score <= bestScore) continue;
    bestScore = score;
    best = first;
  }
  while (first < end) slide(first++, -1);
  for (let offset = best; offset < best + width; offset++) store<u16>(counterAt(offset), 0);
  return best;
}

function selectSegments(): bool {
  const dictionary = training.dictionary;
  const segments = dictionary.contentBytes / SEGMENT_BYTES;
  const epochBytes = training.heldOut / segments;
  for (let bytes: u32 = 0; bytes < STEP_BYTES && training.progress < segments; bytes += epochBytes) {
    const start = training.progress * epochBytes;
    const place = training.progress++ * SEGMENT_BYTES;
    memory.copy(contentOf(dictionary) + place, bufferData(sample) + takeSegment(start, start + epochBytes), SEGMENT_BYTES);
    dictionaryIndex(dictionary, place, place + SEGMENT_BYTES - 7);
  }
  return training.progress == segments;
}

function compressedBytes(dictionary: Dictionary, ptr: u32, length: u32): u32 {
  if (INVARIANTS) if (length + ENCODE_SPARE_BYTES > 4 << training.hashBits) unreachable();
  const bytes = changetype<u32>(dictionary) == 0 ? 0 : encode(dictionary, ptr, length, bufferData(work), length);
  return bytes == 0 ? length : bytes;
}

function readHeldOut(rival: Dictionary): bool {
  const end = bufferLength(sample) - training.heldOut;
  for (const stop = min<u32>(training.progress + STEP_BYTES, end); training.progress < stop;) {
    const ptr = bufferData(sample) + training.heldOut + training.progress + 4;
    const length = load<u32>(ptr - 4);
    training.progress += 4 + length;
    if (training.phase == MODELING) {
      countSymbols(training.dictionary, ptr, length);
      continue;
    }
    training.plainBytes += length;
    training.newBytes += compressedBytes(training.dictionary, ptr, length);
    training.rivalBytes += compressedBytes(rival, ptr, length);
  }
  return training.progress == end;
}

function buildTable(): bool {
  dictionaryBuildTable(training.dictionary, training.progress);
  return ++training.progress == TABLES;
}

/** Does a step after `trainingBegin`; true once the dictionary and its sizes are ready. `rival` may be at address 0. */
export function trainingStep(rival: Dictionary): bool {
  const phase = training.phase;
  if (phase == DONE) unreachable();
  const hasEnded = phase == COUNTING
    ? countSubstrings()
    : phase == SELECTING
    ? selectSegments()
    : phase == BUILDING
    ? buildTable()
    : readHeldOut(rival);
  if (!hasEnded) return false;
  training.progress = 0;
  training.phase++;
  return phase == JUDGING;
}

/** Hands the finished dictionary over to the caller. */
export function trainingTake(): Dictionary {
  const dictionary = training.dictionary;
  training.dictionary = changetype<Dictionary>(0);
  return dictionary;
}
