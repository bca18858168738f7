/**
 * Reading payloads of RESTORE. They are a type and a value as RDB, then
 *
 *   u16 version of RDB, u64 CRC-64 of all that stands before it, low bytes first
 *
 * A checksum of 0 is none, as in a file: Redis writes such when it migrates slots.
 */
import {
  BUFFER_BYTES,
  bufferData,
  bufferFree,
  bufferLength,
  bufferReserve,
  bufferSetLength,
  bufferTake,
} from "../base/buffer";
import { crc64 } from "../base/crc64";
import { accessNew, setAccess } from "../keyspace/clock";
import { entrySetLru } from "../keyspace/entry";
import { setExpiry } from "../keyspace/expiry";
import { undoResume, undoSuspend } from "../keyspace/undo";
import { pagingBytes } from "../paged/value";
import { isTemplateReference } from "../types/hash/rdb_templates";
import { typeOfModule } from "../types/table";
import {
  decodedBegin,
  decodedDrop,
  decodedEnd,
  decodedIsDocument,
  decodeValue,
  isValueType,
} from "./decode";
import { decodedStore } from "./decode_store";
import { numberFrom } from "./dialect";
import { at, inputBegin, inputBeginPaged, inputEnd, left, readByte } from "./input";
import { OPCODE_KEY_META, RDB_MODULE_2, RDB_VERSION_MAX, RDB_VERSION_VALKEY, RDB_VERSION_VALKEY_MAX } from "./layout";
import { longTextBytes } from "./long_text";
import { canMeasure, measurePayload } from "./measure";
import { expectMemory } from "./module_checks";
import { NO_CLASS, skipKeyMetadata } from "./module_data";
import { moduleVersion } from "./module_id";
import {
  hasParts,
  isTextType,
  loadingEnd,
  loadingIntoPages,
  loadingOpen,
  loadingOpenLongText,
  loadingOpenText,
  loadingStep,
  payloadLoading,
} from "./module_loading";
import {
  problem,
  PROBLEM_KEY_META,
  PROBLEM_SHORT,
  PROBLEM_TEMPLATE,
  problemNote,
  problemNoteAbout,
  problemReset,
} from "./problem";

const FOOTER_BYTES: u32 = 10;

function isValkeyVersion(version: u32): bool {
  return version >= RDB_VERSION_VALKEY && version <= RDB_VERSION_VALKEY_MAX;
}

/** Whether a payload's version is one we know and, if wanted, its checksum right. */
export function payloadIsSound(
  ptr: u32,
  length: u32,
  checksum: bool,
): bool {
  if (length < FOOTER_BYTES) return false;
  const footer = ptr + length - FOOTER_BYTES;
  const version = <u32>load<u16>(footer);
  if (version > RDB_VERSION_MAX && !isValkeyVersion(version)) return false;
  const stated = load<u64>(footer, 2);
  return !checksum || stated == 0 || crc64(0, ptr, length - 8) == stated;
}

/**
 * Decodes a payload that `payloadIsSound`; false if there is a problem.
 * `restoreStore` or `restoreDrop` must follow: the latter for a document, too,
 * which the host makes from its text at `rdbText…`.
 */
export function restoreDecode(ptr: u32, length: u32): bool {
  problemReset();
  const bytes = length - FOOTER_BYTES;
  inputBegin(ptr, bytes);
  return decodeInput(isValkeyVersion(<u32>load<u16>(ptr + bytes)));
}

/** Begins to cut a payload into segments (`measureSegment`); false if it must stay whole. */
export function payloadMeasure(firstByte: u32, version: u32): bool {
  const type = numberFrom(isValkeyVersion(version), firstByte);
  measurePayload(type);
  return isValueType(type) && canMeasure(type);
}

/** `restoreDecode` of the host's segments and the bytes behind them, without the footer. */
export function restoreDecodeSegments(count: u32, ptr: u32, length: u32, version: u32): bool {
  problemReset();
  inputBeginPaged(count, ptr, length);
  return decodeInput(isValkeyVersion(version));
}

function decodeText(): bool {
  decodedBegin(payloadLoading.tag);
  readParts();
  return decodedEnd(loadingEnd(payloadLoading));
}

function readParts(): void {
  const wasOpen = undoSuspend();
  while (loadingStep(payloadLoading));
  undoResume(wasOpen);
}

function decodeInput(isValkey: bool): bool {
  let type = numberFrom(isValkey, readByte());
  if (type == OPCODE_KEY_META) {
    const required = skipKeyMetadata();
    if (required != NO_CLASS) problemNoteAbout(PROBLEM_KEY_META, required);
    type = readByte();
  }
  // The templates of a file that is being loaded meanwhile are not the payload's.
  if (isTemplateReference(type)) problemNote(PROBLEM_TEMPLATE);
  if (problem == 0) {
    if (loadingOpenLongText(payloadLoading, type, longTextBytes(), <u64>left()) ? decodeText() : decodeValue(type)) return true;
    decodedDrop();
  }
  inputEnd();
  return false;
}

// A long text, or a module's value that is paged, is decoded while its payload passes by.

/** The bytes that have arrived, and are neither decoded nor in a segment yet. */
const arrived: u32 = <u32>memory.data(BUFFER_BYTES, 8);
/** The type's byte, and the module's ID. */
const MODULE_HEAD_BYTES: u32 = 10;

/** Drops the first `spent` bytes that have arrived, and appends others. Returns where all begin; 0 when out of memory. */
export function payloadAppend(spent: u32, ptr: u32, length: u32): u32 {
  const kept = bufferLength(arrived) - spent;
  if (spent != 0) memory.copy(bufferData(arrived), bufferData(arrived) + spent, kept);
  bufferSetLength(arrived, kept);
  if (!bufferReserve(arrived, max<u32>(length, 1))) return 0;
  memory.copy(bufferTake(arrived, length), ptr, length);
  return bufferData(arrived);
}

/** Frees the bytes that have arrived. */
export function payloadForget(): void {
  bufferFree(arrived);
}

/**
 * Begins to decode a payload of `totalBytes` in parts, if its first bytes allow that. Returns how
 * many of them it has read, or else 0. `restorePartsEnd` must follow, unless a page throws.
 */
export function restorePartsBegin(ptr: u32, length: u32, totalBytes: f64): u32 {
  problemReset();
  const type = <u32>load<u8>(ptr);
  const isModule = length >= MODULE_HEAD_BYTES && load<u16>(ptr) == (0x8100 | RDB_MODULE_2);
  const id = isModule ? bswap<u64>(load<u64>(ptr, 2)) : 0;
  if (isTextType(type, id) && <u64>totalBytes > longTextBytes()) loadingOpenText(payloadLoading, type, id, <u64>totalBytes);
  else if (pagingBytes != Infinity && hasParts(typeOfModule(id))) {
    loadingOpen(payloadLoading, <u32>typeOfModule(id), moduleVersion(id));
    const wasOpen = undoSuspend();
    loadingIntoPages(payloadLoading);
    undoResume(wasOpen);
  } else return 0;
  decodedBegin(payloadLoading.tag);
  return isModule ? MODULE_HEAD_BYTES : 1;
}

/** Decodes what it can with the next bytes, which do not include the footer. */
export function restorePartsAdd(ptr: u32, length: u32): void {
  if (payloadLoading.isDone || problem != 0 || !expectMemory(payloadAppend(0, ptr, length) != 0)) return;
  inputBegin(bufferData(arrived), bufferLength(arrived));
  readParts();
  if (problem == PROBLEM_SHORT) problemReset();
  payloadAppend(at - bufferData(arrived), 0, 0);
}

/** Ends as `restoreDecode` does. */
export function restorePartsEnd(): bool {
  if (!payloadLoading.isDone) problemNote(PROBLEM_SHORT);
  return decodedEnd(loadingEnd(payloadLoading));
}

/** Whether what was decoded is a document. */
export function restoreIsDocument(): bool {
  return decodedIsDocument();
}

/** The value is not wanted. */
export function restoreDrop(): void {
  decodedDrop();
  inputEnd();
}

/**
 * The key holds the value; see `decodedStore` and `setAccess`. The entry, or 0
 * when out of memory.
 */
export function restoreStore(
  db: u32,
  key: u32,
  keyLength: u32,
  whenMs: i64,
  idleSeconds: i64,
  frequency: i32,
): u32 {
  const entry = decodedStore(db, key, keyLength, whenMs);
  inputEnd();
  return withAccess(entry, idleSeconds, frequency);
}

/** As `restoreStore`, for the entry of a document that the host has stored. */
export function restoreDocument(
  db: u32,
  entry: u32,
  whenMs: i64,
  idleSeconds: i64,
  frequency: i32,
): u32 {
  const expiring = whenMs == 0 ? entry : setExpiry(db, entry, whenMs);
  return withAccess(expiring, idleSeconds, frequency);
}

function withAccess(entry: u32, idleSeconds: i64, frequency: i32): u32 {
  if (entry != 0) {
    // A new value, whatever the key held: it keeps no frequency.
    entrySetLru(entry, accessNew());
    setAccess(entry, idleSeconds, frequency);
  }
  return entry;
}
