/**
 * Reading the value of a module part by part (`loadPart` of paged/operations.ts). One reader per
 * type builds a whole value, a paged one from a payload or from a window that moves over a file,
 * and the `rest` of a stored head. A long string or document is read in the same way (long_text.ts).
 */
import { attempt } from "../base/attempt";
import { bufferDelete } from "../base/buffer";
import { alloc, allocBuffer, free, memoryBufferMax } from "../base/memory";
import { coldOn } from "../keyspace/cold";
import { ENCODING_PAGED, ENCODING_RAW, STRING_TAG } from "../keyspace/entry";
import { FIRST_PLACE, FLAT_BYTES_MAX, flatWrite } from "../paged/flat";
import { HEAD_REST, pagedRest } from "../paged/layout";
import { pagedOperations } from "../paged/operations";
import { pagingBytes, pagingIsEager } from "../paged/value";
import { gapBytesFor, PADDING_BYTES } from "../types/json/canonical";
import { JSON_TEXT_BYTES_MAX } from "../types/json/constants";
import { JSON_VERSION_TEXT } from "../types/json/rdb_encode";
import { isDocumentTag } from "../types/json/tag";
import { growsIntoPages, pagedExtend, UNEDITED_BYTES_MIN } from "../types/string/paged";
import { loaded, NO_TYPE, typeOfModule, typeOfRdbType } from "../types/table";
import { valueFree } from "../types/value";
import {
  at,
  expandedBytes,
  inputLeft,
  inputPause,
  inputResume,
  left,
  readLength,
  textLength,
  textPtr,
  textSet,
  wantedEnd,
} from "./input";
import { MODULE_END, MODULE_STRING, RDB_JSON, RDB_MODULE_2, RDB_STRING } from "./layout";
import { Loading } from "./loading";
import { longTextBytes, longTextKeep } from "./long_text";
import { expect, expectMemory } from "./module_checks";
import { skipModulePart } from "./module_data";
import { moduleVersion } from "./module_id";
import { problem, PROBLEM_JSON, PROBLEM_LENGTH, PROBLEM_SHORT, problemNote, problemReset } from "./problem";
import { textClose, textExpectWhole, textNext, textOpen, TextPieces } from "./text_pieces";

/** Adds a piece of text to a paged document; false if it is no JSON. Throws as a page does. */
// @ts-ignore: declared by the host
@external("host", "documentPiece")
declare function hostDocumentPiece(paged: u32, ptr: u32, length: u32, isFirst: bool, isLast: bool): bool;

/** Above the LSM store, a text that is so many times long is split as it is read, which is slower than parsing it whole. */
const SPLIT_FACTOR: u64 = 4;
/** Values up to this size are decoded in one go; with `lsm-churn`, an eighth of it. */
const WHOLE_BYTES: u32 = 128 * 1024;
const STATE_BYTES: u32 = 64;
const INSTANCE_BYTES: u32 = 128;

/** The reader of the value in a file, and that of all others. Heads are fetched between two pieces of a file. */
export const fileLoading: Loading = changetype<Loading>(memory.data(INSTANCE_BYTES, 8));
export const payloadLoading: Loading = changetype<Loading>(memory.data(INSTANCE_BYTES, 8));

/** The size above which a value that is being loaded is long. */
export function wholeBytesMax(): u64 {
  const bytes = pagingIsEager() ? <f64>(WHOLE_BYTES >> 3) : max<f64>(pagingBytes, WHOLE_BYTES);
  return <u64>min<f64>(bytes, memoryBufferMax() >> 1);
}

/** Whether the values of a tag, which may be NO_TYPE, are read in parts. */
export function hasParts(tag: i32): bool {
  return tag != NO_TYPE && pagedOperations(<u32>tag).loadPart != null;
}

/** Whether the module's value that follows has more than so many bytes. PROBLEM_SHORT if the input ends before that is known. */
export function moduleValueExceeds(bytesMax: u64): bool {
  const place = inputPause();
  const expandedBefore = expandedBytes;
  let bytes: u64 = 0;
  for (let hasMore = true; hasMore && bytes + expandedBytes - expandedBefore <= bytesMax;) {
    const start = at;
    hasMore = skipModulePart();
    // A value of several segments is long.
    bytes += left() != inputLeft() ? bytesMax + 1 : problem == PROBLEM_SHORT ? wantedEnd - start : <u64>(at - start);
  }
  const isLong = bytes + expandedBytes - expandedBefore > bytesMax;
  // The decoder reports what is corrupt.
  if (isLong || problem != PROBLEM_SHORT) problemReset();
  inputResume(place);
  return isLong;
}

/** Frees what reading took besides the value. */
export function loadingClose(loading: Loading): void {
  if (changetype<u32>(loading.text) != 0) textClose(loading.text);
  if (isTextTag(loading.tag)) free(loading.own);
  if (loading.buffer != 0) bufferDelete(loading.buffer);
  memory.fill(changetype<u32>(loading), 0, INSTANCE_BYTES);
}

/** Begins a value, behind its module ID. */
export function loadingOpen(loading: Loading, tag: u32, version: u32): void {
  if (offsetof<Loading>() > STATE_BYTES) ERROR("the state is too large");
  loadingClose(loading);
  loading.text = changetype<TextPieces>(changetype<u32>(loading) + STATE_BYTES);
  loading.tag = tag;
  loading.version = version;
  loading.hasArrays = true;
}

/** For a type: the value, or the `rest` of its head. False, which is noted, if that is 0 for lack of memory. */
export function loadingAdopt(loading: Loading, value: u32): bool {
  loading.value = value;
  if (loading.pages != 0) store<u32>(loading.pages, value, HEAD_REST);
  return expectMemory(value != 0);
}

/** For a type, last in a part: an array of so many bytes follows. If there is no problem, `arrayAt` must be set. */
export function expectArray(loading: Loading, bytes: u32): bool {
  if (!loading.hasArrays || problem != 0) return problem == 0;
  if (expect(readLength() == MODULE_STRING) && expect(textOpen(loading.text) == <u64>bytes) && loading.pages == 0) {
    // The window of a file moves on.
    if (loading != fileLoading) textExpectWhole(loading.text);
  }
  if (problem != 0) loading.text.unread = 0;
  return problem == 0;
}

function isTextTag(tag: u32): bool {
  return tag == STRING_TAG || isDocumentTag(tag);
}

/** Whether a value of an RDB type, and of a module ID if it has one, is one text. */
export function isTextType(type: u32, id: u64): bool {
  if (type != RDB_MODULE_2) return type == RDB_STRING || type == RDB_JSON;
  const tag = typeOfModule(id);
  return tag != NO_TYPE && isDocumentTag(<u32>tag) && moduleVersion(id) == JSON_VERSION_TEXT;
}

/** Begins a value for which `isTextType` holds, behind its module ID. The input has at most so many bytes. */
export function loadingOpenText(loading: Loading, type: u32, id: u64, inputBytesMax: u64): void {
  if (type == RDB_MODULE_2) loadingOpen(loading, <u32>typeOfModule(id), moduleVersion(id));
  else loadingOpen(loading, <u32>typeOfRdbType(type), 0);
  loading.remaining = inputBytesMax;
}

/** For a look at the length of a text. */
export const peeked: TextPieces = changetype<TextPieces>(memory.data(offsetof<TextPieces>(), 8));

/** The length above which a document goes straight into pages. */
export function splitBytes(): u64 {
  return coldOn ? SPLIT_FACTOR * longTextBytes() : u64.MAX_VALUE;
}

/** `loadingOpenText` if a text of more than `lengthMin` bytes follows. If not, the input stays where it is. */
export function loadingOpenLongText(loading: Loading, type: u32, lengthMin: u64, inputBytesMax: u64): bool {
  if (problem != 0 || type != RDB_MODULE_2 && !isTextType(type, 0)) return false;
  const place = inputPause();
  const id = type == RDB_MODULE_2 ? readLength() : 0;
  const behindId = inputPause();
  const isLong = isTextType(type, id) && (type != RDB_MODULE_2 || readLength() == MODULE_STRING) &&
    textOpen(peeked) > lengthMin;
  // The decoder reports what is corrupt or missing.
  problemReset();
  inputResume(isLong ? behindId : place);
  if (isLong) loadingOpenText(loading, type, id, inputBytesMax);
  return isLong;
}

function textMargin(loading: Loading, length: u64): u64 {
  return loading.tag == STRING_TAG ? 0 : gapBytesFor(length);
}

/** The `loadPart` of a text: its length, and what follows its bytes. `remaining` becomes that length. */
function readTextPart(loading: Loading): bool {
  if (loading.version != 0 && readLength() != (loading.index == 0 ? MODULE_STRING : MODULE_END)) problemNote(PROBLEM_JSON);
  if (loading.index != 0) return false;
  const text = loading.text;
  const length = textOpen(text);
  const margin = textMargin(loading, length);
  const isString = loading.tag == STRING_TAG;
  const inputBytes = text.isInteger ? 0 : text.packedUnread != 0 ? text.packedUnread : length;
  if (inputBytes > loading.remaining || length > <u64>(isString ? FLAT_BYTES_MAX : JSON_TEXT_BYTES_MAX)) problemNote(PROBLEM_LENGTH);
  if (problem != 0) {
    text.unread = 0;
    return false;
  }
  loading.remaining = length;
  const bytes = <u32>length;
  // The pages of a file's value need a key that owns them, so load_pieces.ts makes them.
  const isPaged = isString ? bytes >= UNEDITED_BYTES_MIN && growsIntoPages(0, bytes) : length > splitBytes();
  if (isPaged && loading != fileLoading && !loadingIntoPages(loading)) return false;
  if (loading.pages != 0) {
    if (isString) pagedExtend(loading.pages, bytes);
    loading.arrayAt = FIRST_PLACE;
  } else {
    loading.own = isString ? alloc(max<u32>(bytes, 1)) : allocBuffer(<u32>margin + bytes + PADDING_BYTES);
    expectMemory(loading.own != 0);
    loading.arrayAt = <u64>loading.own + margin;
  }
  return true;
}

/** Makes a text that is not paged the string last read. */
function endText(loading: Loading): void {
  const start = loading.own + <u32>textMargin(loading, loading.remaining);
  longTextKeep(loading.own, start);
  textSet(start, <u32>loading.remaining);
  loading.own = 0;
}

function readNext(address: u32, _unused: u32): void {
  const loading = changetype<Loading>(address);
  if (loading.text.unread == 0) {
    const loadPart = pagedOperations(loading.tag).loadPart;
    const hasMore = loadPart ? loadPart(loading) : readTextPart(loading);
    if (problem != 0) return;
    loading.index++;
    loading.isDone = !hasMore;
  } else if (textNext(loading.text)) {
    const length = textLength;
    if (loading.pages == 0 || !isDocumentTag(loading.tag)) flatWrite(loading.pages, loading.arrayAt, textPtr, length);
    else if (!hostDocumentPiece(loading.pages, textPtr, length, loading.arrayAt == FIRST_PLACE, loading.text.unread == 0)) {
      problemNote(PROBLEM_JSON);
    }
    loading.arrayAt += length;
  }
}

function createPages(address: u32, _unused: u32): void {
  const loading = changetype<Loading>(address);
  loading.pages = pagedOperations(loading.tag).create();
  loading.value = pagedRest(loading.pages);
}

/** Makes the value a paged one, before its first part; false if there is a problem. */
export function loadingIntoPages(loading: Loading): bool {
  return expectMemory(attempt(createPages, changetype<u32>(loading), 0));
}

/**
 * Reads a part, or a piece of an array; true if there is no problem and more remains. After
 * PROBLEM_SHORT the input is where it was. No undo log may be open.
 */
export function loadingStep(loading: Loading): bool {
  const place = inputPause();
  if (loading.pages == 0 || !loading.hasArrays) readNext(changetype<u32>(loading), 0);
  else expectMemory(attempt(readNext, changetype<u32>(loading), 0));
  if (problem == PROBLEM_SHORT) inputResume(place);
  return problem == 0 && !loading.isDone;
}

/** Ends reading, and returns the result of a type's `load`. After a problem it frees the value. */
export function loadingEnd(loading: Loading): u64 {
  const encoding = loading.pages == 0 ? ENCODING_RAW : ENCODING_PAGED;
  const value = loading.pages == 0 ? loading.value : loading.pages;
  if (problem != 0 && value != 0) valueFree(loading.tag, encoding, value);
  if (problem == 0 && isTextTag(loading.tag) && loading.pages == 0) endText(loading);
  loadingClose(loading);
  return problem == 0 ? loaded(encoding, value) : 0;
}

/** The `load` of a type that has parts. A long value goes straight into pages. */
export function loadInParts(tag: u32, version: u32): u64 {
  loadingOpen(payloadLoading, tag, version);
  if (pagingBytes != Infinity && moduleValueExceeds(wholeBytesMax())) loadingIntoPages(payloadLoading);
  while (problem == 0 && loadingStep(payloadLoading));
  return loadingEnd(payloadLoading);
}

/**
 * Reads a `rest` that was saved as a value without its arrays or elements. Returns it, or 0
 * after a problem. With `paged` 0, it is built as a whole value.
 */
export function loadRestInParts(tag: u32, version: u32, paged: u32): u32 {
  const loading = payloadLoading;
  loadingOpen(loading, tag, version);
  loading.pages = paged;
  loading.hasArrays = false;
  while (problem == 0 && loadingStep(loading));
  const rest = loading.value;
  if (problem != 0 && rest != 0) valueFree(tag, ENCODING_RAW, rest);
  loadingClose(loading);
  return problem == 0 ? rest : 0;
}
