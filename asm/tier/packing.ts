/**
 * Compressed payloads of the second tier, and the dictionaries that they refer to.
 *
 * Whoever stores such a payload keeps its label, and releases it with the payload:
 *
 *   label, u32   bits 0-7 the number of the dictionary, never 0   bits 8-31 the compressed bytes
 *
 * Only the current dictionary compresses. Any other is freed with its last payload.
 *
 * A key that was only read goes back without being compressed again: the latest payloads that
 * were unpacked are remembered in both forms, and `packAgain` compares bytes with them.
 * A collection that has not changed need not even be serialized.
 */
import { bufferData, bufferFree, bufferReserve, bufferSetTemporary } from "../base/buffer";
import { bytesEqual } from "../base/bytes";
import { decode } from "../compression/decode";
import { Dictionary, dictionaryBytes, dictionaryFree, dictionaryRetire } from "../compression/dictionary";
import { encode, ENCODE_SPARE_BYTES } from "../compression/encode";
import { blockRead } from "./blocks";

export const LABEL_BYTES: u32 = 4;
/** A shorter payload gains too little, and a longer one would block other clients for too long. */
export const PACKED_BYTES_MIN: u32 = 24;
export const PACKED_BYTES_MAX: u32 = 1 << 20;

const NUMBERS: u32 = 256;
/** The compressed form of a payload up to this size needs no allocation. */
export const STAGE_BYTES: u32 = 16384;
const MEMO_BYTES: u32 = 32768;
/** Payloads may grow when they lose their dictionary. So an unwanted one has at most this part of all, or so few. */
const UNWANTED_DIVISOR: u32 = 32;
const UNWANTED_PAYLOADS_MIN: u32 = 256;

@unmanaged
export class Holding {
  dictionary: Dictionary;
  payloads: u32;
}

/** The end of a remembered payload, whose plain and compressed bytes come before it. */
@unmanaged
export class Memo {
  /** The key that has been made of it, or 0. */
  hash: u64;
  entry: u32;
  plainBytes: u32;
  label: u32;
}

const holdings: u32 = <u32>memory.data(NUMBERS * 8, 8);
let current: u32 = 0;
let dictionaries: u32 = 0;
let dictionariesBytes: u32 = 0;
let allPayloads: u32 = 0;
let plainBytes: u64 = 0;
let packedBytes: u64 = 0;

const stage: u32 = <u32>memory.data(STAGE_BYTES + ENCODE_SPARE_BYTES, 8);
const largeStage: u32 = <u32>memory.data(16, 8);
const memos: u32 = <u32>memory.data(MEMO_BYTES, 8);
export let memosEnd: u32 = 0;
/** Where the bytes are that the last `pack` has made. */
export let packed: u32 = 0;
/** The number of a retired dictionary whose records are to be compressed again (repacking.ts), or 0. */
export let unwanted: u32 = 0;

export function setUnwanted(number: u32): void {
  unwanted = number;
}

/** Makes the retired dictionary with the fewest payloads the unwanted one, unless there is one or it has many. */
export function chooseUnwanted(): void {
  if (unwanted != 0) return;
  let fewest = allPayloads / UNWANTED_DIVISOR + UNWANTED_PAYLOADS_MIN;
  for (let number: u32 = 1; number < NUMBERS; number++) {
    const payloads = holdingOf(number).payloads;
    if (number == current || payloads == 0 || payloads >= fewest) continue;
    fewest = payloads;
    unwanted = number;
  }
}

// @ts-ignore: decorator
@inline
export function labelNumber(label: u32): u32 {
  return label & NUMBERS - 1;
}

// @ts-ignore: decorator
@inline
function holdingOf(label: u32): Holding {
  return changetype<Holding>(holdings + (labelNumber(label) << 3));
}

// @ts-ignore: decorator
@inline
export function labelBytes(label: u32): u32 {
  return label >> 8;
}

/** The dictionary that compresses; at address 0 if there is none. */
export function currentDictionary(): Dictionary {
  return holdingOf(current).dictionary;
}

export function hasCurrent(): bool {
  return current != 0;
}

function freeIfUnused(number: u32): void {
  const holding = holdingOf(number);
  if (holding.payloads != 0 || number == current) return;
  if (number == unwanted) unwanted = 0;
  dictionaries--;
  dictionariesBytes -= dictionaryBytes(holding.dictionary);
  dictionaryFree(holding.dictionary);
  holding.dictionary = changetype<Dictionary>(0);
  packingForget();
}

/** Nothing is compressed with the current dictionary any more. */
export function currentRetire(): void {
  const number = current;
  if (number == 0) return;
  const dictionary = currentDictionary();
  dictionariesBytes -= dictionaryBytes(dictionary);
  dictionaryRetire(dictionary);
  dictionariesBytes += dictionaryBytes(dictionary);
  current = unwanted = 0;
  freeIfUnused(number);
}

export function hasFreeNumber(): bool {
  return dictionaries < NUMBERS - 1;
}

/** Makes a dictionary the current one, and takes it over. There must be a free number. */
export function currentReplace(dictionary: Dictionary): void {
  if (!hasFreeNumber()) unreachable();
  currentRetire();
  do current++;
  while (changetype<u32>(currentDictionary()) != 0);
  holdingOf(current).dictionary = dictionary;
  dictionaries++;
  dictionariesBytes += dictionaryBytes(dictionary);
}

/** Room for compressed bytes, until `packingTidy`; 0 when out of memory. */
function stageFor(bytes: u32): u32 {
  if (bytes <= STAGE_BYTES) return stage;
  bufferSetTemporary(largeStage, true);
  return bufferReserve(largeStage, bytes + ENCODE_SPARE_BYTES) ? bufferData(largeStage) : 0;
}

/** Frees the room that a large payload has needed. */
export function packingTidy(): void {
  bufferFree(largeStage);
}

/** Forgets the payloads that were unpacked. */
export function packingForget(): void {
  memosEnd = 0;
}

// @ts-ignore: decorator
@inline
function memoBefore(end: u32): Memo {
  return changetype<Memo>(end - offsetof<Memo>());
}

/** Where a memo begins, with its plain bytes. */
export function memoStart(memo: Memo): u32 {
  return changetype<u32>(memo) - labelBytes(memo.label) - memo.plainBytes;
}

/** An entry has been made of the payload that was remembered last. */
export function memoSetOwner(entry: u32, hash: u64): void {
  const memo = memoBefore(memos + memosEnd);
  memo.entry = entry;
  memo.hash = hash;
}

/** The latest memo of that entry; at address 0 if there is none. */
export function memoOf(entry: u32, hash: u64): Memo {
  for (let end = memos + memosEnd; end != memos; end = memoStart(memoBefore(end))) {
    const memo = memoBefore(end);
    if (memo.entry == entry && memo.hash == hash) return memo;
  }
  return changetype<Memo>(0);
}

/** The label of these bytes if they have just been unpacked, or else 0. Sets `packed`. */
export function packAgain(ptr: u32, length: u32): u32 {
  for (let end = memos + memosEnd; end != memos;) {
    const memo = memoBefore(end);
    end = memoStart(memo);
    packed = end + memo.plainBytes;
    if (memo.plainBytes == length && (end == ptr || bytesEqual(end, ptr, length))) return memo.label;
  }
  return 0;
}

/** Compresses bytes to `packed`, and returns their label; 0 if that saves less than an eighth, or is not possible. */
export function pack(ptr: u32, length: u32): u32 {
  if (length < PACKED_BYTES_MIN || length > PACKED_BYTES_MAX) unreachable();
  const room = length - (length >> 3) - LABEL_BYTES;
  if (current == 0 || (packed = stageFor(room)) == 0) return 0;
  const bytes = encode(currentDictionary(), ptr, length, packed, room);
  return bytes == 0 ? 0 : bytes << 8 | current;
}

/** A payload that had `length` bytes has been stored with this label. */
export function labelRetain(label: u32, length: u32): void {
  holdingOf(label).payloads++;
  allPayloads++;
  plainBytes += <u64>length;
  packedBytes += <u64>(labelBytes(label) + LABEL_BYTES);
}

/** That payload is gone. */
export function labelRelease(label: u32, length: u32): void {
  if (holdingOf(label).payloads-- == 0) unreachable();
  allPayloads--;
  plainBytes -= <u64>length;
  packedBytes -= <u64>(labelBytes(label) + LABEL_BYTES);
  freeIfUnused(labelNumber(label));
}

/** Restores the `length` bytes of a payload whose compressed bytes are at `from`. */
export function unpack(label: u32, from: u32, to: u32, length: u32): void {
  const dictionary = holdingOf(label).dictionary;
  if (changetype<u32>(dictionary) == 0 || !decode(dictionary, from, labelBytes(label), to, length)) unreachable();
}

/** `unpack` for a payload that may soon be packed again. */
export function unpackAndRemember(label: u32, from: u32, to: u32, length: u32): void {
  unpack(label, from, to, length);
  const bytes = length + labelBytes(label) + <u32>offsetof<Memo>();
  if (bytes > MEMO_BYTES - memosEnd) return;
  memory.copy(memos + memosEnd, to, length);
  memory.copy(memos + memosEnd + length, from, labelBytes(label));
  memosEnd += bytes;
  const memo = memoBefore(memos + memosEnd);
  memo.entry = 0;
  memo.plainBytes = length;
  memo.label = label;
}

/** The same for a payload in a block; false when out of memory. */
export function unpackBlock(label: u32, handle: u32, to: u32, length: u32): bool {
  const from = stageFor(labelBytes(label));
  if (from == 0) return false;
  blockRead(handle, 0, from, labelBytes(label));
  unpackAndRemember(label, from, to, length);
  packingTidy();
  return true;
}

/** The bytes of the compressed payloads before compression. */
export function tierPlainBytes(): f64 {
  return <f64>plainBytes;
}

/** Their bytes after it. */
export function tierPackedBytes(): f64 {
  return <f64>packedBytes;
}

export function tierDictionaries(): u32 {
  return dictionaries;
}

export function tierDictionaryBytes(): f64 {
  return <f64>dictionariesBytes;
}
