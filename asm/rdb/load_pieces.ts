/**
 * Loading a long value into pages, piece by piece, so that neither its record nor
 * the value has to fit in memory. A piece is a run of elements. It is framed as a short
 * value of the same RDB type, validated by that type's decoder, and added to a paged value.
 * A stream's nodes are read straight into it. So are the parts of its trailer, and those of a
 * module's value or a text (module_loading.ts), which without paging are read into a whole value.
 *
 * The key exists from the first piece on, because a checkpoint keeps only pages that a key
 * owns. It gets its expiry with the last piece (load.ts).
 */
import { alloc, free } from "../base/memory";
import { collectionStore } from "../keyspace/collection";
import { ENCODING_PAGED, ENCODING_RAW, entryIsPaged, valuePtr } from "../keyspace/entry";
import { entryFreeValue } from "../keyspace/entry_value";
import { fieldExpiresArrive, fieldExpiresRoom } from "../keyspace/field_expires";
import { dropEntry, find } from "../keyspace/keyspace";
import { changed } from "../keyspace/touched";
import { undoOpen } from "../keyspace/undo";
import { atOnce } from "../paged/bulk_load";
import { pagedRest, RECORDS_MAX } from "../paged/layout";
import { pagedOperations } from "../paged/operations";
import { pagingIsEager, pagingResume, pagingSuspend } from "../paged/value";
import { coldOn } from "../keyspace/cold";
import { tierExpect } from "../tier/balance";
import { jsonPagingBytes } from "../types/json/paged";
import { forgetConsumerTimes, takeConsumerTimes } from "../types/stream/rdb_consumer_times";
import { readNodes, readTrailer, readTrailerStart, takeRecounted } from "../types/stream/rdb_decode";
import { UNEDITED_BYTES_MIN } from "../types/string/paged";
import { typeOfModule, typeOfRdbType } from "../types/table";
import { valueFree } from "../types/value";
import { decodedBegin, decodedEnd, decodedEntry, decodeValue } from "./decode";
import { at, expandedBytes, inputBegin, inputLeft, inputPause, inputResume, readLength, wantedEnd } from "./input";
import { RDB_ARRAY, RDB_MODULE_2, RDB_STRING } from "./layout";
import { longTextBytes } from "./long_text";
import { hasTrailer, measure, measureNothing, measureReset, measureTrailer, passElement, passPrefix } from "./measure";
import { expectMemory } from "./module_checks";
import { moduleVersion } from "./module_id";
import {
  fileLoading,
  hasParts,
  isTextType,
  loadingClose,
  loadingEnd,
  loadingIntoPages,
  loadingOpen,
  loadingOpenLongText,
  loadingStep,
  moduleValueExceeds,
  peeked,
  splitBytes,
} from "./module_loading";
import {
  problem,
  PROBLEM_EMPTY,
  PROBLEM_LENGTH,
  PROBLEM_MEMORY,
  PROBLEM_PIECES,
  PROBLEM_SHORT,
  problemNote,
  problemReset,
} from "./problem";
import { textOpen } from "./text_pieces";
import { GroupsReading, readGroupsPart } from "../types/stream/rdb_groups";

/** A piece ends with the element that takes it to one of these limits. */
const PIECE_BYTES: u32 = 64 * 1024;
const PIECE_ELEMENTS: u32 = 64;
const PIECE_TRAILER_PARTS: u32 = 256;
/** A count as a length of 32 bits. */
const COUNT_BYTES: u32 = 5;

/** Unread elements and trailers, or 1 for a value in parts; 0 unless a value is being loaded. */
export let piecesUnread: u64 = 0;
let rdbType: u32 = 0;
/** Whether the key holds the pieces so far. */
let isStored: bool = false;
/** The bytes before the elements, and the place of the count in them. */
const header: u32 = <u32>memory.data(32, 8);
let headerBytes: u32 = 0;
let countOffset: u32 = 0;
/** The piece that was read last, as an entry in no database; 0 if it is empty, or a stream's. */
export let piece: u32 = 0;
/** A collection's piece in the input, and its elements; a trailer has none. */
let spanStart: u32 = 0;
let spanBytes: u32 = 0;
let spanCount: u32 = 0;
/** Bytes of the elements that `passElements` has passed over, decompressed. */
let passedBytes: u64 = 0;
const trailer: GroupsReading = changetype<GroupsReading>(memory.data(offsetof<GroupsReading>(), 8));
let isInTrailer: bool = false;

/** Passes over complete elements, until one of the limits is reached; how many. */
function passElements(countMax: u64, bytesMax: u64): u64 {
  const start = at;
  const expandedBefore = expandedBytes;
  let count: u64 = 0;
  for (passedBytes = 0; count < countMax && passedBytes < bytesMax; count++) {
    const place = inputPause();
    passElement(rdbType);
    if (problem != 0) {
      inputResume(place);
      break;
    }
    passedBytes = <u64>(at - start) + expandedBytes - expandedBefore;
  }
  return count;
}

/** Whether the trailer that follows has more than so many bytes. PROBLEM_SHORT if the input ends before that is known. */
function trailerExceeds(bytesMax: u64): bool {
  if (problem != 0) return false;
  measureTrailer(rdbType);
  const isLong = <u64>measure(at, inputLeft()) > bytesMax;
  measureReset();
  if (isLong) problemReset();
  return isLong;
}

/** Reads what stands before the elements; their number if they are long, else 0. */
function beginCollection(bytesMax: u64): u64 {
  const start = at;
  passPrefix(rdbType);
  const countStart = at;
  const count = readLength();
  const countEnd = at;
  // An array's cursor follows its count.
  if (rdbType == RDB_ARRAY && readLength() != 0) readLength();
  if (problem != 0) return 0;
  countOffset = countStart - start;
  headerBytes = countOffset + COUNT_BYTES + at - countEnd;
  memory.copy(header, start, countOffset);
  memory.copy(header + countOffset + COUNT_BYTES, countEnd, at - countEnd);
  const place = inputPause();
  const passed = passElements(count, bytesMax);
  const isLong = passed < count || bytesMax != 0 && hasTrailer(rdbType) && trailerExceeds(bytesMax);
  inputResume(place);
  return isLong && count <= <u64>RECORDS_MAX ? count + <u64>hasTrailer(rdbType) : 0;
}

/** Above the second tier, a shorter document is never paged. */
const TIER_DOCUMENT_BYTES_MIN: u64 = 64 << 20;
/** To load a document whole takes its record, its text, its canonical form and its pieces. */
const DOCUMENT_COPIES: f64 = 4;

/** The length above which a string or a document is loaded into pages. */
function wholeTextBytesMax(bytesMax: u64): u64 {
  const pagedBytes = rdbType == RDB_STRING
    ? <u64>UNEDITED_BYTES_MIN
    : coldOn
    ? <u64>jsonPagingBytes()
    : TIER_DOCUMENT_BYTES_MIN;
  return pagingIsEager() ? bytesMax : max<u64>(bytesMax + 1, pagedBytes) - 1;
}

/** Starts paging if the document that is next may not fit the first tier. The input stays where it is. */
export function expectDocument(): void {
  const place = inputPause();
  const length = textOpen(peeked);
  if (problem == 0 && length >= TIER_DOCUMENT_BYTES_MIN) tierExpect(<f64>length * DOCUMENT_COPIES);
  problemReset();
  inputResume(place);
}

/** Reads a module's ID; 1 if the value that follows is long and has parts, else 0. */
function beginModule(bytesMax: u64): u64 {
  if (loadingOpenLongText(fileLoading, RDB_MODULE_2, splitBytes(), u64.MAX_VALUE)) return 1;
  const id = readLength();
  if (!hasParts(typeOfModule(id)) || !moduleValueExceeds(bytesMax)) return 0;
  loadingOpen(fileLoading, <u32>typeOfModule(id), moduleVersion(id));
  return 1;
}

/**
 * Begins to read a value of a type that `isDivisible` in pieces, if it exceeds `bytesMax`. If not,
 * the input stays where it is. PROBLEM_SHORT if the window ends before that is known.
 */
export function piecesOpen(type: u32, bytesMax: u64): bool {
  const place = inputPause();
  rdbType = type;
  isStored = false;
  takeRecounted();
  const unread = isTextType(type, 0)
    ? <u64>loadingOpenLongText(fileLoading, type, wholeTextBytesMax(bytesMax), u64.MAX_VALUE)
    : type == RDB_MODULE_2
    ? beginModule(bytesMax)
    : beginCollection(bytesMax);
  piecesUnread = problem == 0 ? unread : 0;
  if (piecesUnread != 0) return true;
  // The decoder reports what is corrupt.
  if (problem != PROBLEM_SHORT) problemReset();
  inputResume(place);
  return false;
}

/** Begins to read a long string or document for `partsDecode`. If none follows, the input stays where it is. */
export function piecesOpenText(type: u32): bool {
  if (undoOpen || !loadingOpenLongText(fileLoading, type, longTextBytes(), u64.MAX_VALUE)) return false;
  piecesUnread = 1;
  return true;
}

// --------------------------------------------------------------------- reading

/** Decodes `count` elements as a value that is not paged. */
function decodePiece(start: u32, length: u32, count: u32): void {
  const bytes = headerBytes + length;
  const framed = alloc(bytes);
  if (framed == 0) return problemNote(PROBLEM_MEMORY);
  memory.copy(framed, header, headerBytes);
  store<u8>(framed + countOffset, 0x80);
  store<u32>(framed + countOffset, bswap<u32>(count), 1);
  memory.copy(framed + headerBytes, start, length);
  const place = inputPause();
  const threshold = pagingSuspend();
  inputBegin(framed, bytes);
  const isDecoded = decodeValue(rdbType);
  pagingResume(threshold);
  inputResume(place);
  free(framed);
  if (isDecoded) {
    piece = decodedEntry(0, 0, false);
    if (piece == 0) problemNote(PROBLEM_MEMORY);
  } else if (problem == PROBLEM_EMPTY) problemReset();
}

function readElements(): void {
  spanStart = at;
  const most = min<u64>(piecesUnread - <u64>hasTrailer(rdbType), PIECE_ELEMENTS);
  spanCount = <u32>passElements(most, pagingIsEager() ? PIECE_BYTES >> 6 : PIECE_BYTES);
  if (spanCount == 0) return;
  problemReset();
  spanBytes = at - spanStart;
  piecesUnread -= <u64>spanCount;
  if (!hasTrailer(rdbType)) decodePiece(spanStart, spanBytes, spanCount);
  refuseShort();
}

function passTrailer(): void {
  spanStart = at;
  spanCount = 0;
  measureTrailer(rdbType);
  spanBytes = measure(spanStart, inputLeft());
  if (problem == 0) piecesUnread = 0;
}

/** A piece is complete, so more input would not help a decoder that wants some. */
function refuseShort(): void {
  if (problem != PROBLEM_SHORT) return;
  problemReset();
  problemNote(PROBLEM_LENGTH);
}

export function piecesAreAtTrailer(): bool {
  return piecesUnread == 1 && hasTrailer(rdbType);
}

/** Reads the next piece; false if there is a problem. After PROBLEM_SHORT nothing has changed. */
export function piecesRead(): bool {
  if (piecesUnread == 0) unreachable();
  pieceFree();
  const start = at;
  if (piecesAreAtTrailer()) {
    passTrailer();
    return problem == 0;
  }
  readElements();
  if (problem == PROBLEM_SHORT) measureNothing(<f64>(wantedEnd - <u64>start));
  return problem == 0;
}

function pieceFree(): void {
  if (piece != 0) entryFreeValue(piece);
  free(piece);
  piece = 0;
}

// --------------------------------------------------------------------- storing

/** Reads the piece of a stream into one that has the pieces before it. */
export function addToStream(stream: u32): void {
  inputBegin(spanStart, spanBytes);
  if (spanCount != 0 || piecesUnread != 0) readNodes(stream, spanCount);
  else {
    readTrailer(stream, rdbType);
    if (problem == 0) takeConsumerTimes(stream);
  }
  refuseShort();
}

/**
 * Adds the piece to the value of a key, and returns the key's entry; 0 if there is a
 * problem, or if all pieces so far were empty. After a throw, `piecesAbandon` must follow.
 */
export function piecesStore(db: u32, key: u32, keyLength: u32): u32 {
  const tag = <u32>typeOfRdbType(rdbType);
  const operations = pagedOperations(tag);
  const place = inputPause();
  let entry = isStored ? find(db, key, keyLength) : 0;
  if (isStored && (entry == 0 || !entryIsPaged(entry))) problemNote(PROBLEM_PIECES);
  const isStream = hasTrailer(rdbType);
  if ((piece != 0 || isStream) && problem == 0) {
    if (isStored) changed(db, entry);
    const paged = isStored ? valuePtr(entry) : operations.create();
    if (isStream) addToStream(pagedRest(paged));
    else if (!operations.bulkLoad(paged, piece, atOnce())) problemNote(PROBLEM_PIECES);
    if (!isStored) {
      entry = collectionStore(db, key, keyLength, tag, ENCODING_PAGED, paged);
      isStored = entry != 0;
      if (!isStored) valueFree(tag, ENCODING_PAGED, paged);
    }
    if (isStored && fieldExpiresRoom(db, entry)) fieldExpiresArrive(db, entry);
    else problemNote(PROBLEM_MEMORY);
  }
  inputResume(place);
  return problem == 0 ? entry : 0;
}

/** If the window has ended within a part, the parts before it are a piece. Without any, more input is needed. */
function endPartsAtShort(start: u32, hasAdvanced: bool): void {
  if (problem != PROBLEM_SHORT) return;
  if (hasAdvanced) problemReset();
  else measureNothing(<f64>(wantedEnd - <u64>start));
}

/** Takes the place of `piecesRead` and `piecesStore` for the next parts of a trailer. */
export function trailerStore(db: u32, key: u32, keyLength: u32): u32 {
  spanCount = 0;
  const entry = piecesStore(db, key, keyLength);
  if (entry == 0) return 0;
  const stream = pagedRest(valuePtr(entry));
  const start = at;
  if (!isInTrailer) isInTrailer = readTrailerStart(stream, rdbType, trailer);
  for (let i: u32 = 0; i < PIECE_TRAILER_PARTS && problem == 0 && readGroupsPart(stream, trailer); i++);
  endPartsAtShort(start, at != start);
  if (problem == 0 && trailer.isDone) {
    takeConsumerTimes(stream);
    piecesUnread = 0;
  }
  return problem == 0 ? entry : 0;
}

/** Whether the value is a module's or a text, for which `partsStore` takes the place of `piecesRead` and `piecesStore`. */
export function piecesAreParts(): bool {
  return rdbType == RDB_MODULE_2 || isTextType(rdbType, 0);
}

function readParts(): void {
  const loading = fileLoading;
  const start = at;
  const first = loading.index;
  while (loadingStep(loading) && loading.text.unread == 0 && loading.index - first < PIECE_ELEMENTS);
  endPartsAtShort(start, at != start || loading.index != first);
}

/** Reads the next parts into a value that is not paged and has no key yet. True if it is complete, and the value last decoded. */
export function partsDecode(): bool {
  readParts();
  if (problem != 0 || !fileLoading.isDone) return false;
  decodedBegin(fileLoading.tag);
  decodedEnd(loadingEnd(fileLoading));
  piecesClose();
  return true;
}

/** Reads the next parts into the value of a key, and returns its entry; 0 if there is a problem. */
export function partsStore(db: u32, key: u32, keyLength: u32): u32 {
  const loading = fileLoading;
  const place = inputPause();
  let entry = isStored ? find(db, key, keyLength) : 0;
  inputResume(place);
  if (!isStored) loadingIntoPages(loading);
  else if (entry == 0 || !entryIsPaged(entry)) problemNote(PROBLEM_PIECES);
  else {
    changed(db, entry);
    loading.pages = valuePtr(entry);
    loading.value = pagedRest(loading.pages);
  }
  if (problem != 0) return 0;
  readParts();
  if (!isStored) {
    const behind = inputPause();
    entry = problem == 0 ? collectionStore(db, key, keyLength, loading.tag, ENCODING_PAGED, loading.pages) : 0;
    inputResume(behind);
    isStored = expectMemory(entry != 0);
    if (!isStored) valueFree(loading.tag, ENCODING_PAGED, loading.pages);
  }
  if (loading.isDone) piecesUnread = 0;
  return problem == 0 ? entry : 0;
}

/** The value is complete, or is given up. */
export function piecesClose(): void {
  pieceFree();
  forgetConsumerTimes();
  if (fileLoading.pages == 0 && fileLoading.value != 0) valueFree(fileLoading.tag, ENCODING_RAW, fileLoading.value);
  loadingClose(fileLoading);
  piecesUnread = 0;
  isStored = isInTrailer = false;
}

/** Removes the key of a value that is incomplete, if there is one. Looking it up can throw. */
export function piecesAbandon(db: u32, key: u32, keyLength: u32): void {
  const wasStored = isStored;
  piecesClose();
  const entry = wasStored ? find(db, key, keyLength) : 0;
  if (entry != 0) dropEntry(db, entry);
}
