/**
 * Loading RDB files: keys are put into the databases as they are read, from a
 * window of the file that the host moves on. A key is read whole or, where the
 * window ends in it, not at all. While values are paged, a long value is read in
 * pieces, each of which counts as a record (load_pieces.ts).
 */
import { alloc, free, memoryBufferMax, usableSize, usedBytes } from "../base/memory";
import { bless } from "../keyspace/blessed";
import { observedRemoval } from "../keyspace/change_log";
import { nowMs, setAccess } from "../keyspace/clock";
import { coldOn } from "../keyspace/cold";
import { databaseKeys, databasesCount } from "../keyspace/database";
import { effectArgument, effectBegin, effectEnd, effectsRecording } from "../keyspace/effects_log";
import { setExpiry } from "../keyspace/expiry";
import { find } from "../keyspace/keyspace";
import { touched } from "../keyspace/touched";
import { tierBalance, tierExpectNothing, tierLoaded } from "../tier/balance";
import { tierYieldReserve } from "../tier/budget";
import { tierOn } from "../tier/state";
import { readTemplate, templatesDrop } from "../types/hash/rdb_templates";
import { forgetConsumerTimes, keepConsumerTimes } from "../types/stream/rdb_consumer_times";
import { takeRecounted } from "../types/stream/rdb_decode";
import { foundMatrix, longMatrixFollows, matrixSkipBegin } from "../types/vector_set/rdb_matrix";
import { isBlessedField } from "./blessed";
import { decodedDrop, decodedIsDocument, decodedTakeAux, decodeValue, isValueType } from "./decode";
import { decodedStore } from "./decode_store";
import { isValkeyFile, numberFrom, VALKEY_SLOT_IMPORT } from "./dialect";
import {
  at,
  inputBegin,
  inputBeginPaged,
  inputEnd,
  inputPause,
  inputRead,
  inputResume,
  read32,
  read64,
  readByte,
  readLength,
  readRaw,
  readString,
  textLength,
  textPtr,
} from "./input";
import {
  OPCODE_AUX,
  OPCODE_EOF,
  OPCODE_EXPIRETIME,
  OPCODE_EXPIRETIME_MS,
  OPCODE_FREQ,
  OPCODE_FUNCTION,
  OPCODE_FUNCTION_2,
  OPCODE_HASH_TEMPLATE,
  OPCODE_IDLE,
  OPCODE_KEY_META,
  OPCODE_KEY_NO_EVICT,
  OPCODE_MODULE_AUX,
  OPCODE_RAM_LRU,
  OPCODE_RESIZEDB,
  OPCODE_SELECTDB,
  OPCODE_SLOT_INFO,
  OPCODE_SLOT_NUMBER,
  RDB_JSON,
  RDB_MODULE_2,
} from "./layout";
import {
  expectDocument,
  partsDecode,
  partsStore,
  piecesAbandon,
  piecesAreAtTrailer,
  piecesAreParts,
  piecesClose,
  piecesOpen,
  piecesOpenText,
  piecesRead,
  piecesStore,
  piecesUnread,
  trailerStore,
} from "./load_pieces";
import { longTextDrop } from "./long_text";
import { wholeBytesMax } from "./module_loading";
import { hasElements, isDivisible, measureReset, takeLongModuleValue } from "./measure";
import { NO_CLASS, skipKeyMetadata, skipModuleAux } from "./module_data";
import {
  problem,
  PROBLEM_DATABASE,
  PROBLEM_EMPTY,
  PROBLEM_KEY_DUPLICATE,
  PROBLEM_KEY_META,
  PROBLEM_MEMORY,
  PROBLEM_SHORT,
  PROBLEM_SLOT_IMPORT,
  PROBLEM_TYPE,
  problemNote,
  problemNoteAbout,
  problemReset,
} from "./problem";

/** Results of `loadStep`. */
export const LOAD_MORE: u32 = 0;
export const LOAD_BUSY: u32 = 1;
export const LOAD_END: u32 = 2;
export const LOAD_BAD: u32 = 3;
/** An AUX field: its name at `loadName…`, its value at `rdbText…`. */
export const LOAD_AUX: u32 = 4;
/** A library of functions at `rdbText…`. */
export const LOAD_FUNCTION: u32 = 5;
/** A key that holds a collection of nothing, at `loadName…`, was passed over. */
export const LOAD_EMPTY: u32 = 6;
/** Data that a module keeps beside keys, at `loadParts…`; `loadModuleType` names it. */
export const LOAD_MODULE_AUX: u32 = 7;

/** A document, which the host is to store: its text at `rdbText…`, its key at `loadName…`. */
export const LOAD_DOCUMENT: u32 = 8;

/** A library in parts, at `loadParts…`. */
export const LOAD_FUNCTION_PARTS: u32 = 9;

/** The stream at `loadName…` is loaded, but was not as the file said. */
export const LOAD_RECOUNTED: u32 = 10;
/**
 * A vector set has been consumed up to a long matrix, which the host is to skip (`matrixSkip`).
 * It is then read again: `loadParts…`, an empty string, and what follows the matrix.
 */
export const LOAD_MATRIX: u32 = 11;

/** Results of `readRecord` alone: the name of a key follows, of `keyType` or blessed. */
export const RECORD_KEY: u32 = 254;
export const RECORD_BLESSED: u32 = 255;

/** A name longer than this is not kept room for. */
const KEEP_BYTES: u32 = 65536;

/** Bytes from here on are taken for opcodes, behind which there is no key to be named. */
export const OPCODE_MIN: u32 = 192;

let db: u32 = 0;
/** The file's database 0. */
let firstDb: u32 = 0;
let mayReplace: bool = false;
let dropsExpired: bool = true;
let loadedCount: f64 = 0;
let expiredCount: f64 = 0;
let consumed: u32 = 0;
/** Whether the host has segments of the record, and whether the value in pieces has expired. */
let isSegmented: bool = false;
let isSkipped: bool = false;
/** Whether the pieces are the parts of a value that is not paged. */
let isUnpaged: bool = false;
let parts: u32 = 0;
let partsLength: u32 = 0;
let moduleType: u64 = 0;

/** The key being read, or the name of an AUX field: what follows may overwrite where it stood. */
let name: u32 = 0;
let nameLength: u32 = 0;

/** Expiry, idle time and frequency, which stand before a type; -1 where they do not. */
export let whenMs: i64 = -1;
export let idle: i64 = -1;
export let counter: i32 = -1;
/** The key is exempt from eviction. */
export let isBlessed: bool = false;
/** A class of the key's metadata that must not be dropped. */
export let requiredClass: i64 = NO_CLASS;
/** The RDB type of RECORD_KEY. */
export let keyType: u32 = 0;

/**
 * Before the first step. `replace`: a key that is there already is replaced,
 * else it is a problem. `drop`: keys past their time are not loaded. `spare`:
 * they go to the spare databases, which must be there.
 */
export function loadBegin(replace: bool, drop: bool, spare: bool): void {
  firstDb = spare ? databasesCount() : 0;
  db = firstDb;
  measureReset();
  mayReplace = replace;
  dropsExpired = drop;
  loadedCount = 0;
  expiredCount = 0;
  nameLength = 0;
}

export function loadedKeys(): f64 {
  return loadedCount;
}

export function loadedExpired(): f64 {
  return expiredCount;
}

/** Database that keys are loaded into. */
export function loadDatabase(): u32 {
  return db;
}

/** How many bytes of the window the last step has done with. */
export function loadConsumed(): u32 {
  return consumed;
}

export function loadName(): u32 {
  return name;
}

export function loadNameLength(): u32 {
  return nameLength;
}

/** The string that was read last. */
export function rdbText(): u32 {
  return textPtr;
}

export function rdbTextLength(): u32 {
  return textLength;
}

/** The parts of LOAD_FUNCTION_PARTS as they stand in the window. */
export function loadParts(): u32 {
  return parts;
}

export function loadPartsLength(): u32 {
  return partsLength;
}

/** The ID of the module's type of LOAD_MODULE_AUX. */
export function loadModuleType(): u64 {
  return moduleType;
}

/** Whether a value is partly loaded. */
export function loadIsWithinValue(): bool {
  return piecesUnread != 0;
}

/** Removes a value that is partly loaded, before `loadEnd`. Throws if the store cannot be read. */
export function loadAbandon(): void {
  piecesAbandon(db, name, nameLength);
}

/** Gives back what loading took. */
export function loadEnd(): void {
  inputEnd();
  longTextDrop();
  tierExpectNothing();
  templatesDrop();
  forgetConsumerTimes();
  free(name);
  name = 0;
}

/** Reads a string and keeps it as the name; false if there is a problem. */
export function readName(): bool {
  if (!readString()) return false;
  if (name == 0 || usableSize(name) < textLength) {
    free(name);
    name = alloc(max<u32>(textLength, 256));
    if (name == 0) {
      problemNote(PROBLEM_MEMORY);
      return false;
    }
  } else if (usableSize(name) > KEEP_BYTES && textLength <= KEEP_BYTES) {
    free(name);
    name = alloc(KEEP_BYTES);
    if (name == 0) {
      problemNote(PROBLEM_MEMORY);
      return false;
    }
  }
  memory.copy(name, textPtr, textLength);
  nameLength = textLength;
  return true;
}

/** Passes over a library: its name, engine, description if there is one, code. */
function passParts(): void {
  readString();
  readString();
  if (readLength() != 0) readString();
  readString();
}

/** When the key expires, 0 for never. A time before 1970 is past. */
function expiryMs(): i64 {
  return whenMs < 0 ? 0 : max<i64>(whenMs, 1);
}

/** Applies what stood before the key's type to its entry; false when out of memory. */
function finishKey(entry: u32): bool {
  setAccess(entry, idle, counter);
  loadedCount++;
  return !isBlessed || bless(db, name, nameLength) >= 0;
}

/** The host has stored the document of LOAD_DOCUMENT, or a value has its last piece; false when out of memory. */
export function loadedDocument(entry: u32): bool {
  const expiry = expiryMs();
  const expiring = expiry == 0 ? entry : setExpiry(db, entry, expiry);
  return expiring != 0 && finishKey(expiring);
}

const DEL: usize = memory.data<u8>([0x44, 0x45, 0x4c]);

/** Replicas that have the data, too, hear that the key is gone. */
function tellExpired(): void {
  if (!effectsRecording()) return;
  effectBegin(db, 2);
  effectArgument(<u32>DEL, 3);
  effectArgument(name, nameLength);
  effectEnd();
}

/** Whether the key has expired, and is left out. */
function isDropped(): bool {
  return whenMs >= 0 && dropsExpired && whenMs < nowMs;
}

function noteExpired(): void {
  tellExpired();
  // The state that observers have saved in this file has the key.
  observedRemoval(db, name, nameLength);
  expiredCount++;
}

/** Refuses an unknown type or opcode, with the name of the key if one follows. */
function refuseType(type: u32): u32 {
  if ((type & 255) < OPCODE_MIN) readName();
  problemReset();
  problemNoteAbout(PROBLEM_TYPE, type);
  return LOAD_BAD;
}

/** If a vector set with a long matrix follows, moves the input to the matrix and returns true. */
function movesToMatrix(): bool {
  const place = inputPause();
  const follows = longMatrixFollows(readLength());
  inputResume(place);
  if (!follows) return false;
  partsLength = foundMatrix.lengthPtr - parts;
  readRaw(foundMatrix.entriesPtr - at);
  matrixSkipBegin();
  return true;
}

/** Puts the key into its database. */
function readKey(type: u32): u32 {
  if (!isValueType(type)) return refuseType(type);
  if (!readName()) return LOAD_BAD;
  if (requiredClass != NO_CLASS) {
    problemNoteAbout(PROBLEM_KEY_META, requiredClass);
    return LOAD_BAD;
  }
  const isLong = type == RDB_MODULE_2 && takeLongModuleValue();
  isUnpaged = false;
  if (type == RDB_MODULE_2 && !isSegmented && movesToMatrix()) return LOAD_MATRIX;
  if (problem != 0) return LOAD_BAD;
  if (type == RDB_JSON && !coldOn) expectDocument();
  if (coldOn || tierOn) {
    // Whatever the key holds is fetched now, as that reads, too.
    const place = inputPause();
    const isThere = find(db, name, nameLength) != 0;
    inputResume(place);
    // A value in parts that has expired is loaded, and then removed.
    const mayDivide = !isSegmented && isDivisible(type) && (hasElements(type) || !isDropped() || !isThere);
    if (mayDivide && piecesOpen(type, wholeBytesMax())) {
      isSkipped = isDropped();
      if (isThere && !mayReplace && !isSkipped) problemNote(PROBLEM_KEY_DUPLICATE);
      return LOAD_MORE;
    }
    if (problem != 0) return LOAD_BAD;
  }
  // Otherwise the record would be held beside the value.
  isUnpaged = !isSegmented && (piecesOpenText(type) || isLong && !isDivisible(type) && piecesOpen(type, wholeBytesMax()));
  if (isUnpaged) return LOAD_MORE;
  if (problem != 0 || !decodeValue(type)) {
    return problem == PROBLEM_EMPTY ? LOAD_EMPTY : LOAD_BAD;
  }
  return storeDecoded();
}

/** Gives the key the value last decoded. */
function storeDecoded(): u32 {
  decodedTakeAux();
  if (isDropped()) {
    decodedDrop();
    noteExpired();
    return LOAD_MORE;
  }
  if (decodedIsDocument()) {
    if (mayReplace || find(db, name, nameLength) == 0) return LOAD_DOCUMENT;
    problemNote(PROBLEM_KEY_DUPLICATE);
    return LOAD_BAD;
  }
  const before = databaseKeys(db);
  const entry = decodedStore(db, name, nameLength, expiryMs());
  if (entry == 0) return LOAD_BAD;
  if (!mayReplace && databaseKeys(db) == before) {
    problemNote(PROBLEM_KEY_DUPLICATE);
    return LOAD_BAD;
  }
  if (!finishKey(entry)) problemNote(PROBLEM_MEMORY);
  else if (tierOn) tierLoaded(db, entry);
  return takeRecounted() ? LOAD_RECOUNTED : LOAD_MORE;
}

function readUnpaged(): u32 {
  if (!partsDecode()) return LOAD_BUSY;
  // Storing may fetch what the key holds, which reads, too.
  const place = inputPause();
  const result = storeDecoded();
  inputResume(place);
  return result;
}

/** Adds the next piece to the value of the key. The host has its turn after each. */
function readPiece(): u32 {
  if (isUnpaged) return readUnpaged();
  let entry: u32 = 0;
  if (piecesAreParts()) entry = partsStore(db, name, nameLength);
  else if (piecesAreAtTrailer() && !isSkipped) entry = trailerStore(db, name, nameLength);
  else if (piecesRead() && !isSkipped) entry = piecesStore(db, name, nameLength);
  if (problem != 0) return LOAD_BAD;
  return piecesUnread != 0 ? LOAD_BUSY : endPieces(entry);
}

function endPieces(entry: u32): u32 {
  if (isSkipped) {
    piecesAbandon(db, name, nameLength);
    noteExpired();
  } else if (entry != 0) {
    touched(db, entry, 0);
    if (!loadedDocument(entry)) {
      problemNote(PROBLEM_MEMORY);
      return LOAD_BAD;
    }
  }
  piecesClose();
  if (takeRecounted()) return LOAD_RECOUNTED;
  return isSkipped || entry != 0 ? LOAD_BUSY : LOAD_EMPTY;
}

/** Has the key stay blessed, unless it has not been loaded. */
function readBlessed(): u32 {
  if (!readName()) return LOAD_BAD;
  const place = inputPause();
  const isThere = find(db, name, nameLength) != 0;
  inputResume(place);
  if (!isThere || bless(db, name, nameLength) >= 0) return LOAD_MORE;
  problemNote(PROBLEM_MEMORY);
  return LOAD_BAD;
}

/** Reads one record and applies it; LOAD_MORE if nobody needs to hear of it. */
function loadRecord(): u32 {
  if (piecesUnread != 0) return readPiece();
  parts = at;
  const result = readRecord(databasesCount());
  if (result == RECORD_KEY) return readKey(keyType);
  return result == RECORD_BLESSED ? readBlessed() : result;
}

/** Reads one record, up to its key if it has one. It changes no database. */
export function readRecord(databases: u32): u32 {
  whenMs = -1;
  idle = -1;
  counter = -1;
  isBlessed = false;
  requiredClass = NO_CLASS;
  nameLength = 0;
  while (problem == 0) {
    const opcode = numberFrom(isValkeyFile, readByte());
    switch (opcode) {
      case OPCODE_EXPIRETIME:
        whenMs = <i64><i32>read32() * 1000;
        break;
      case OPCODE_EXPIRETIME_MS:
        whenMs = <i64>read64();
        break;
      case OPCODE_IDLE:
        idle = <i64>min<u64>(readLength(), i64.MAX_VALUE);
        break;
      case OPCODE_RAM_LRU:
      case OPCODE_SLOT_NUMBER:
        readLength();
        break;
      case OPCODE_FREQ:
        counter = <i32>readByte();
        break;
      case OPCODE_SELECTDB: {
        const number = readLength();
        if (problem == 0 && number >= <u64>databases) {
          problemNote(PROBLEM_DATABASE);
        } else db = firstDb + <u32>number;
        return LOAD_MORE;
      }
      case OPCODE_RESIZEDB:
        readLength();
        readLength();
        return LOAD_MORE;
      case OPCODE_SLOT_INFO:
        readLength();
        readLength();
        readLength();
        return LOAD_MORE;
      case OPCODE_AUX:
        readName();
        if (problem == 0 && isBlessedField(name, nameLength)) {
          return RECORD_BLESSED;
        }
        readString();
        return problem == 0 &&
            keepConsumerTimes(name, nameLength, textPtr, textLength)
          ? LOAD_MORE
          : LOAD_AUX;
      case OPCODE_FUNCTION_2:
        readString();
        return LOAD_FUNCTION;
      case OPCODE_FUNCTION:
        parts = at;
        passParts();
        partsLength = at - parts;
        return LOAD_FUNCTION_PARTS;
      case OPCODE_MODULE_AUX:
        parts = at;
        moduleType = skipModuleAux();
        partsLength = at - parts;
        return LOAD_MODULE_AUX;
      case OPCODE_KEY_META:
        requiredClass = max<i64>(requiredClass, skipKeyMetadata());
        break;
      case OPCODE_KEY_NO_EVICT:
        isBlessed = true;
        break;
      case OPCODE_HASH_TEMPLATE:
        readTemplate();
        return LOAD_MORE;
      case VALKEY_SLOT_IMPORT:
        return passSlotImport();
      case OPCODE_EOF:
        return LOAD_END;
      default:
        keyType = opcode;
        return problem == 0 ? RECORD_KEY : LOAD_BAD;
    }
  }
  return LOAD_BAD;
}

/**
 * Slots that Valkey was importing. Where a log or a master's stream follows, which is
 * when expired keys are kept, that brings the rest of their keys or removes them.
 */
function passSlotImport(): u32 {
  if (dropsExpired) problemNote(PROBLEM_SLOT_IMPORT);
  else readString();
  for (let ranges = readLength(); ranges > 0 && problem == 0; ranges--) {
    readLength();
    readLength();
  }
  return LOAD_MORE;
}

/**
 * Loads up to `limit` records from a window of the file; LOAD_*. LOAD_MORE: the
 * rest of the window (behind `loadConsumed`) is the beginning of a record.
 * `segments` of the first record come before the window, and are the host's.
 */
export function loadStep(ptr: u32, length: u32, limit: u32, segments: u32): u32 {
  tierYieldReserve();
  consumed = 0;
  isSegmented = segments != 0;
  measureReset();
  problemReset();
  if (segments == 0) inputBegin(ptr, length);
  else inputBeginPaged(segments, ptr, length);
  // Compressed values may be any size, and the host may have to make room.
  const usedMax = usedBytes() + <u64>memoryBufferMax();
  for (; limit > 0 && usedBytes() <= usedMax; limit--) {
    tierBalance();
    const result = loadRecord();
    if (problem == PROBLEM_SHORT) return LOAD_MORE;
    if (problem != 0 && problem != PROBLEM_EMPTY) return LOAD_BAD;
    consumed = inputRead(ptr);
    if (result != LOAD_MORE) return result;
    problemReset();
  }
  return LOAD_BUSY;
}
