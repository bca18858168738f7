/**
 * Whether a record is there whole, told without reading it. A value may come from
 * a socket bit by bit; if it were read anew whenever there is more of it, a long
 * one would take the square of its length. So only what is new is looked at, and
 * the record is read once.
 *
 * Each kind of record has a pattern of what follows its first byte:
 *
 *   S string   L length   1 4 8 so many bytes   D score as text
 *   (…) as often as a length in front says   ? another record, to which this belongs
 *   # a length that says how often […]   O 0, or 1 and a length   E an array's element
 *   I the ID of a module's type   M what a module has written, up to its end
 *   T the ID of a hash template, whose number of fields says how often […]
 *   N the inline field names of a hash, whose number says how often […]
 */
import { coldOn } from "../keyspace/cold";
import { undoOpen } from "../keyspace/undo";
import { isPageable } from "../paged/operations";
import { tierExpect } from "../tier/balance";
import { pagingIsStarted } from "../tier/paging";
import { passInlineNames, templateFieldCount } from "../types/hash/rdb_templates";
import { NO_TYPE, typeOfModule, typeOfRdbType } from "../types/table";
import { longMatrixFollows } from "../types/vector_set/rdb_matrix";
import { SCORE_NAN } from "../types/zset/rdb_decode";
import { isValkeyFile, numberFrom, VALKEY_HASH, VALKEY_SLOT_IMPORT } from "./dialect";
import {
  at,
  expandedBytes,
  inputBegin,
  passedEnd,
  passString,
  readByte,
  readLength,
  readRaw,
  wantedEnd,
} from "./input";
import {
  ELEMENT_DOUBLE,
  ELEMENT_INTEGER,
  OPCODE_AUX,
  OPCODE_EXPIRETIME,
  OPCODE_EXPIRETIME_MS,
  OPCODE_FREQ,
  OPCODE_FUNCTION_2,
  OPCODE_HASH_TEMPLATE,
  OPCODE_IDLE,
  OPCODE_KEY_META,
  OPCODE_KEY_NO_EVICT,
  OPCODE_MODULE_AUX,
  OPCODE_RAM_LRU,
  OPCODE_SLOT_NUMBER,
  RDB_ARRAY,
  RDB_BITMAP,
  RDB_HASH,
  RDB_HASH_LISTPACK,
  RDB_HASH_LISTPACK_EX,
  RDB_HASH_LISTPACK_EX_OLD,
  RDB_HASH_METADATA,
  RDB_HASH_METADATA_OLD,
  RDB_HASH_TEMPLATE_ARRAY,
  RDB_HASH_TEMPLATE_ARRAY_REF,
  RDB_HASH_TEMPLATE_LISTPACK,
  RDB_HASH_TEMPLATE_LISTPACK_REF,
  RDB_HASH_ZIPLIST,
  RDB_HASH_ZIPMAP,
  RDB_JSON,
  RDB_LIST,
  RDB_LIST_QUICKLIST,
  RDB_LIST_QUICKLIST_2,
  RDB_LIST_ZIPLIST,
  RDB_MODULE_2,
  RDB_SET,
  RDB_SET_INTSET,
  RDB_SET_LISTPACK,
  RDB_SET_LISTPACK_EX,
  RDB_SET_METADATA,
  RDB_SET_TABLE_EX,
  RDB_STREAM,
  RDB_STREAM_2,
  RDB_STREAM_3,
  RDB_STREAM_4,
  RDB_STREAM_5,
  RDB_STRING,
  RDB_ZSET,
  RDB_ZSET_2,
  RDB_ZSET_LISTPACK,
  RDB_ZSET_ZIPLIST,
} from "./layout";
import { longTextBytes } from "./long_text";
import { skipModulePart } from "./module_data";
import { hasParts, isTextType, wholeBytesMax } from "./module_loading";
import { problem, PROBLEM_SHORT, problemReset } from "./problem";

const START = "?";
const NO_RDB_TYPE: u32 = u32.MAX_VALUE;
/** A collection's size is estimated from at least so many of its bytes. */
const SAMPLE_BYTES: f64 = 256 * 1024;
/** Bytes that an element takes in the heap beyond those in RDB, about: of a sorted set, and of other types. */
const SCORED_OVERHEAD_BYTES: f64 = 48;
const OVERHEAD_BYTES: f64 = 24;

/** Pattern of the record, and the place in it that comes next. */
let pattern: string = START;
let next: i32 = 0;
/** Bytes of the record that are behind us. */
let measured: u32 = 0;
/** Those up to the end of its last string, and how many the next piece needs in all. */
let measuredStrings: u32 = 0;
let wanted: f64 = 0;
/** Repetitions that we are in: u64 how many are left, u32 where they begin. */
const loops: u32 = <u32>memory.data(64);
const LOOP_BYTES: u32 = 16;
let depth: u32 = 0;
/** The record's type, the count of its elements, and its bytes so far, decompressed. */
let rdbType: u32 = NO_RDB_TYPE;
let elementCount: u64 = 0;
/** The ID that `I` has found. */
let moduleType: u64 = 0;
/** Whether the value behind it begins with a matrix that the loader skips. */
let hasLongMatrix: bool = false;
let passedBytes: f64 = 0;
/** `expandedBytes` at the end of what is measured. */
let expandedAtMeasured: u64 = 0;
/** Whether a segment has been cut off the record, and whether it is the last piece of a value. */
let isCut: bool = false;
let isLastPiece: bool = false;

/** Whether `loadIsWhole` has stopped at a module's value that is better read in parts. */
let isLongModuleValue: bool = false;

/** Returns that once. */
export function takeLongModuleValue(): bool {
  const isLong = isLongModuleValue;
  isLongModuleValue = false;
  return isLong;
}

/** Another record is measured next. */
export function measureReset(): void {
  pattern = START;
  next = 0;
  measured = 0;
  measuredStrings = 0;
  wanted = 0;
  depth = 0;
  rdbType = NO_RDB_TYPE;
  moduleType = 0;
  hasLongMatrix = false;
  passedBytes = 0;
  isCut = false;
  isLastPiece = false;
}

/** The pattern behind a first byte; empty for what is short, or unknown: reading it says more. */
function patternOf(opcode: u32): string {
  switch (opcode) {
    case OPCODE_EXPIRETIME:
      return "4?";
    case OPCODE_EXPIRETIME_MS:
      return "8?";
    case OPCODE_IDLE:
    case OPCODE_RAM_LRU:
    case OPCODE_SLOT_NUMBER:
      return "L?";
    case OPCODE_FREQ:
      return "1?";
    case OPCODE_KEY_NO_EVICT:
      return "?";
    case OPCODE_KEY_META:
      return "(4M)?";
    case OPCODE_MODULE_AUX:
      return "LM";
    case OPCODE_HASH_TEMPLATE:
      return "L(S)";
    case OPCODE_FUNCTION_2:
      return "S";
    case OPCODE_AUX:
    case RDB_STRING:
    case RDB_JSON:
    case RDB_LIST_ZIPLIST:
    case RDB_SET_INTSET:
    case RDB_SET_LISTPACK:
    case RDB_ZSET_ZIPLIST:
    case RDB_ZSET_LISTPACK:
    case RDB_HASH_ZIPMAP:
    case RDB_HASH_ZIPLIST:
    case RDB_HASH_LISTPACK:
    case RDB_HASH_LISTPACK_EX_OLD:
    case RDB_HASH_TEMPLATE_LISTPACK_REF:
      return "SS";
    case RDB_LIST:
    case RDB_SET:
    case RDB_LIST_QUICKLIST:
      return "S(S)";
    case RDB_LIST_QUICKLIST_2:
      return "S(LS)";
    case RDB_ZSET:
      return "S(SD)";
    case RDB_ZSET_2:
      return "S(S8)";
    case RDB_HASH:
      return "S(SS)";
    case RDB_HASH_METADATA_OLD:
      return "S(LSS)";
    case RDB_HASH_METADATA:
    case RDB_SET_METADATA:
      return "S8(LSS)";
    case RDB_HASH_LISTPACK_EX:
    case RDB_SET_LISTPACK_EX:
      return "S8S";
    case RDB_SET_TABLE_EX:
      return "S8(LS)";
    case RDB_HASH_TEMPLATE_ARRAY_REF:
      return "ST[S]";
    case RDB_HASH_TEMPLATE_ARRAY:
      return "SN[S]";
    case RDB_HASH_TEMPLATE_LISTPACK:
      return "SNS";
    case RDB_BITMAP:
      return "SLS";
    case RDB_STREAM:
      return "S(SS)LLL(SLL(888L)(S8(88)))";
    case RDB_STREAM_2:
      return "S(SS)LLLLLLLL(SLLL(888L)(S8(88)))";
    case RDB_STREAM_3:
      return "S(SS)LLLLLLLL(SLLL(888L)(S88(88)))";
    case RDB_STREAM_4:
      return "S(SS)LLLLLLLL(SLLL(888L)(S88(88)))LL(S(SLL))LL";
    case RDB_STREAM_5:
      return "S(SS)LLLLLLLL(SLLL(888L)(S88(88))(88))LL(S(SLL))LL";
    case VALKEY_HASH:
      return "S(SS8)";
    case VALKEY_SLOT_IMPORT:
      return "S(LL)";
    case RDB_ARRAY:
      return "S#O[LE]";
    case RDB_MODULE_2:
      return "SIM";
  }
  return "";
}

/** Whether the records of an RDB type have a pattern. */
export function canMeasure(type: u32): bool {
  return patternOf(type).length > 0;
}

/** The count that `#`, `T` or `N` has found. */
let repetitions: u64 = 0;

/** Passes over a repetition that happens not once. */
function skipLoop(): void {
  for (let open = 1; open > 0; next++) {
    const symbol = pattern.charCodeAt(next);
    if (symbol == 0x28) open++;
    else if (symbol == 0x29 || symbol == 0x5d) open--;
  }
}

function beginLoop(count: u64): void {
  if (problem != 0) return;
  next++;
  if (count == 0) return skipLoop();
  const loop = loops + depth * LOOP_BYTES;
  store<u64>(loop, count);
  store<u32>(loop, next, 8);
  if (depth == 0) elementCount = count;
  depth++;
}

function endLoop(): void {
  const loop = loops + (depth - 1) * LOOP_BYTES;
  const left = load<u64>(loop) - 1;
  store<u64>(loop, left);
  if (left != 0) next = load<u32>(loop, 8);
  else {
    depth--;
    next++;
  }
}

function passScoreText(): void {
  const length = readByte();
  // From there on lengths stand for a score.
  if (length < SCORE_NAN) readRaw(length);
}

function passOptional(): void {
  if (readLength() != 0) readLength();
}

function passArrayElement(): void {
  const kind = readLength();
  if (kind == ELEMENT_INTEGER || kind == ELEMENT_DOUBLE) readRaw(8);
  else passString();
}

/** Passes over a symbol that can be part of an element. */
function passSymbol(symbol: i32): void {
  if (symbol == 0x53) passString();
  else if (symbol == 0x4c) readLength();
  else if (symbol == 0x44) passScoreText();
  else if (symbol == 0x45) passArrayElement();
  else readRaw(symbol - 0x30);
}

/** Passes over what the pattern says next; leaves it there if there is a problem. */
function step(): void {
  const symbol = pattern.charCodeAt(next);
  if (symbol == 0x28) return beginLoop(readLength());
  if (symbol == 0x5b) return beginLoop(repetitions);
  if (symbol == 0x29 || symbol == 0x5d) return endLoop();
  if (symbol == 0x3f) {
    const opcode = numberFrom(isValkeyFile, readByte());
    if (problem != 0) return;
    pattern = patternOf(opcode);
    rdbType = opcode;
    next = 0;
    return;
  }
  if (symbol == 0x23) repetitions = readLength();
  else if (symbol == 0x54) repetitions = templateFieldCount(readLength());
  else if (symbol == 0x4e) repetitions = passInlineNames();
  else if (symbol == 0x49) hasLongMatrix = longMatrixFollows(moduleType = readLength());
  else if (symbol == 0x4f) passOptional();
  else if (symbol == 0x4d) {
    if (skipModulePart()) return;
  }
  else passSymbol(symbol);
  if (problem == 0) next++;
}

/** Measures on in a window that begins with the record; its bytes, unless there is a problem. */
export function measure(ptr: u32, length: u32): u32 {
  problemReset();
  inputBegin(ptr + measured, length - measured);
  expandedAtMeasured = expandedBytes;
  while (next < pattern.length) {
    step();
    if (problem != 0) break;
    measured = at - ptr;
    expandedAtMeasured = expandedBytes;
    if (passedEnd == at) measuredStrings = measured;
  }
  return measured;
}

/** Tells the tiers how large the collection at hand will be, judging by its elements so far. */
function expectValue(): void {
  if (coldOn || depth != 1 || passedBytes < SAMPLE_BYTES || !hasElements(rdbType) || next > elementEnd(pattern)) return;
  const passed = <f64>(elementCount - load<u64>(loops)) + 1;
  const isScored = rdbType == RDB_ZSET || rdbType == RDB_ZSET_2;
  tierExpect(<f64>elementCount * (passedBytes / passed + (isScored ? SCORED_OVERHEAD_BYTES : OVERHEAD_BYTES)));
}

/**
 * Whether the record that `loadStep` has found incomplete is whole, now that the
 * window has so much from its beginning on. Also true if something is wrong with
 * it, or if its length cannot be told: reading it says so. And true within a value that
 * may be loaded in pieces.
 */
export function loadIsWhole(ptr: u32, length: u32): bool {
  const measuredBefore = measured;
  const expandedBefore = expandedBytes;
  measure(ptr, length);
  passedBytes += <f64>(measured - measuredBefore) + <f64>(expandedAtMeasured - expandedBefore);
  const isShort = problem == PROBLEM_SHORT;
  if (isShort) expectValue();
  const mayDivide = !isCut && isDivisible(rdbType);
  if (isShort) wanted = <f64>(wantedEnd - <u64>ptr);
  problemReset();
  if (next > 0 && !isCut && !undoOpen && wanted > <f64>longTextBytes() && isTextType(rdbType, moduleType)) return true;
  if (rdbType == RDB_MODULE_2) {
    if (!isShort || isCut || !hasParts(typeOfModule(moduleType))) return !isShort;
    isLongModuleValue = wanted > <f64>wholeBytesMax() && !undoOpen;
    return isLongModuleValue || hasLongMatrix || mayDivide;
  }
  return !isShort || mayDivide && next > 0 && (pattern.length == 2 || next <= elementEnd(pattern) || hasTrailer(rdbType));
}

/** Bytes that the window must hold of the incomplete record for measuring to go on. */
export function loadWanted(): f64 {
  return wanted;
}

/**
 * Cuts a segment off the incomplete record, if that would have at least so many
 * bytes; returns its length, or 0. The window begins behind it from then on.
 */
export function loadCutSegment(bytesMin: u32): u32 {
  const length = measuredStrings;
  if (length < bytesMin || isLastPiece) return 0;
  isCut = true;
  measured -= length;
  measuredStrings = 0;
  wanted -= <f64>length;
  return length;
}

/** A payload is measured next: the byte of this RDB type, and a value without a key. */
export function measurePayload(type: u32): void {
  measureReset();
  pattern = patternOf(type);
  next = 1;
  measured = 1;
}

/**
 * Measures on, and cuts a segment off the record if it is incomplete; the segment's length,
 * or 0. `loadWanted` is 0 afterwards if the record is whole or corrupt.
 */
export function measureSegment(ptr: u32, length: u32): u32 {
  measure(ptr, length);
  wanted = problem == PROBLEM_SHORT ? <f64>(wantedEnd - <u64>ptr) : 0;
  return wanted == 0 ? 0 : loadCutSegment(1);
}

// ------------------------------------------- values in pieces (load_pieces.ts)

/** The place of an element's first symbol in the pattern of a collection. */
function elementStart(shape: string): i32 {
  let index = 0;
  while (shape.charCodeAt(index) != 0x28 && shape.charCodeAt(index) != 0x5b) index++;
  return index + 1;
}

/** The place of the bracket behind its last. */
function elementEnd(shape: string): i32 {
  let index = 0;
  while (shape.charCodeAt(index) != 0x29 && shape.charCodeAt(index) != 0x5d) index++;
  return index;
}

/** Whether a long value of an RDB type may be loaded in pieces. A string is, only above the LSM store. */
export function isDivisible(type: u32): bool {
  if (!coldOn && !pagingIsStarted() || undoOpen) return false;
  return type == RDB_STRING ? coldOn : type == RDB_JSON || type == RDB_MODULE_2 || hasElements(type);
}

/** Whether an RDB type is a count and the elements of a value that can be paged. */
export function hasElements(type: u32): bool {
  const tag = type == NO_RDB_TYPE ? NO_TYPE : typeOfRdbType(type);
  if (tag == NO_TYPE || !isPageable(<u32>tag)) return false;
  const shape = patternOf(type);
  return type == RDB_ARRAY || shape.charCodeAt(1) == 0x28 || shape.charCodeAt(2) == 0x28;
}

/** Whether more follows the elements, as it does in a stream. */
export function hasTrailer(type: u32): bool {
  return patternOf(type).length > 2 && elementEnd(patternOf(type)) + 1 < patternOf(type).length;
}

/** Passes over what stands between a collection's key and its count. */
export function passPrefix(type: u32): void {
  if (patternOf(type).charCodeAt(1) == 0x38) readRaw(8);
}

/** Passes over one element of a collection. */
export function passElement(type: u32): void {
  const shape = patternOf(type);
  const end = elementEnd(shape);
  for (let index = elementStart(shape); index < end; index++) passSymbol(shape.charCodeAt(index));
}

/** The trailer of a collection is measured next, and stays in the window. */
export function measureTrailer(type: u32): void {
  measureReset();
  isLastPiece = true;
  pattern = patternOf(type);
  next = elementEnd(pattern) + 1;
}

/** Reading is tried again whenever the window has more; it is known to need so many bytes. */
export function measureNothing(bytes: f64): void {
  measureReset();
  pattern = "";
  wanted = bytes;
}
