/**
 * Reading the value of a module part by part (`loadPart` of paged/operations.ts). One reader per
 * type builds a whole value, a paged one from a payload or from a window that moves over a file,
 * and the `rest` of a stored head.
 */
import { attempt } from "../base/attempt";
import { bufferDelete } from "../base/buffer";
import { memoryBufferMax } from "../base/memory";
import { ENCODING_PAGED, ENCODING_RAW } from "../keyspace/entry";
import { flatWrite } from "../paged/flat";
import { HEAD_REST, pagedRest } from "../paged/layout";
import { pagedOperations } from "../paged/operations";
import { pagingBytes, pagingIsEager } from "../paged/value";
import { loaded, NO_TYPE } from "../types/table";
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
  wantedEnd,
} from "./input";
import { MODULE_STRING } from "./layout";
import { Loading } from "./loading";
import { expect, expectMemory } from "./module_checks";
import { skipModulePart } from "./module_data";
import { problem, PROBLEM_SHORT, problemReset } from "./problem";
import { textClose, textExpectWhole, textNext, textOpen, TextPieces } from "./text_pieces";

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

function readNext(address: u32, _unused: u32): void {
  const loading = changetype<Loading>(address);
  if (loading.text.unread == 0) {
    const loadPart = pagedOperations(loading.tag).loadPart;
    const hasMore = loadPart ? loadPart(loading) : unreachable();
    if (problem != 0) return;
    loading.index++;
    loading.isDone = !hasMore;
  } else if (textNext(loading.text)) {
    flatWrite(loading.pages, loading.arrayAt, textPtr, textLength);
    loading.arrayAt += textLength;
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
