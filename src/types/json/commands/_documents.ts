/** Documents and values that the arguments of a command name. */

import {
  compilePath,
  type JsonDocument,
  type JsonEdit,
  type JsonLocation,
  type JsonPath,
  JsonPathError,
  type JsonValue,
  keysTo,
  type NewDocument,
  PATH_LENGTH_MAX,
  pathNotText,
  type Span,
} from "../../../json/mod.ts";
import { type ByteString, decodeText } from "../../../base/byte_string.ts";
import { storedPath } from "../fields.ts";
import type { Call } from "../../../framework/call.ts";
import {
  JsonError,
  NO_KEY,
  NOT_AN_INTEGER,
  WRONG_KEY_TYPE,
} from "./_errors.ts";
import { TYPE_JSON } from "../../../core/mod.ts";

/** The path of a command that was given none. */
export const DEFAULT_PATH = ".";
const BYTE_ORDER_MARK = "\xef\xbb\xbf";
const WORD_BYTES_MAX = 64;
/** Longer ones have more characters than a path may have, whatever these are. */
const PATH_BYTES_MAX = 4 * PATH_LENGTH_MAX;

/** The document that a reading command sees; undefined if the key is not there. */
export function readDocument(
  call: Call,
  index: number,
): JsonDocument | undefined {
  const entry = readEntry(call, index);
  return entry === 0 ? undefined : call.services.json.of(entry);
}

/** The entry of a document that a command reads; 0 if the key is not there. */
export function readEntry(call: Call, index: number): number {
  return checked(call, call.lookupRead(index));
}

/** The entry of a document that a command writes; 0 if the key is not there. */
export function documentEntry(call: Call, index: number): number {
  return checked(call, call.lookupWrite(index));
}

/** As `documentEntry` of a key that must be there. */
export function needDocumentEntry(call: Call, index: number): number {
  const entry = documentEntry(call, index);
  if (entry === 0) throw new JsonError(NO_KEY);
  return entry;
}

function checked(call: Call, entry: number): number {
  if (entry !== 0 && call.x.entryType(entry) !== TYPE_JSON) {
    throw new JsonError(WRONG_KEY_TYPE);
  }
  return entry;
}

/** The text of the path at an argument, or that of the default one. @throws JsonPathError */
export function pathText(call: Call, index: number): ByteString {
  if (index >= call.argc) return DEFAULT_PATH;
  if (call.argLength(index) > PATH_BYTES_MAX) {
    throw new JsonPathError("ERR path too long");
  }
  const path = call.argText(index);
  if (call.isReplay && dropsMark(call, path)) {
    return storedPath(path.slice(BYTE_ORDER_MARK.length));
  }
  if (decodeText(path) !== undefined) return path;
  if (call.isReplay) return storedPath(path);
  throw pathNotText();
}

/** Whether a path begins with a U+FEFF that the writer of its log did not see. */
export function dropsMark(call: Call, path: ByteString): boolean {
  return call.services.json.work.semantics < 3 &&
    path.startsWith(BYTE_ORDER_MARK);
}

export function pathAt(call: Call, index: number): JsonPath {
  return compilePath(pathText(call, index), call.services.json.work);
}

/** The values at the path of an argument. @throws JsonPathError, JsonLimitError */
export function valuesAt(
  call: Call,
  { root }: JsonDocument,
  index: number,
): JsonValue[] {
  return pathAt(call, index).values(root, call.services.json.work);
}

/** An argument that may be one of some words; empty if it is longer than any. */
export function shortText(call: Call, index: number): string {
  return call.argLength(index) > WORD_BYTES_MAX ? "" : call.argText(index);
}

/** The integer at an argument, which is rounded beyond 2^53; 0 if it is left out. */
export function integerAt(call: Call, index: number): number {
  if (index >= call.argc) return 0;
  const value = call.argInteger(index);
  if (value === undefined) throw new JsonError(NOT_AN_INTEGER);
  return Number(value);
}

/** The JSON value at an argument. */
export function valueAt(call: Call, index: number): Span {
  return call.services.json.spanOf(documentAt(call, index));
}

/** The document at an argument; a log has whole ones, which may be deeper than a client's text. */
export function documentAt(call: Call, index: number): NewDocument {
  const { isReplay, services: { json } } = call;
  return json.parseDocument(
    call.argPtr(index),
    call.argLength(index),
    isReplay,
  );
}

/** The array of the JSON values from an argument on. */
export function valuesFrom(call: Call, index: number): Span {
  const { json } = call.services;
  return json.spanOf(json.parseArray(call, index));
}

/** Heap that a place to be changed takes, with its result. */
const CHANGE_BYTES = 96;

/** How `changeEach` goes about it. */
export interface ChangeOptions {
  /** Of the places; else that in which they were found. */
  readonly order?: (left: JsonLocation, right: JsonLocation) => number;
  /** What each of the places is given. */
  readonly values?: Span;
}

/**
 * Changes what a path names, one place after the other. What is given to
 * `change` is the value that stands there then; if an earlier change took it
 * away, or made it one that `accepts` does not like, there is nothing to change
 * and the result is null. What moves elements of arrays must begin within
 * (`fromWithin`), or it would not find the places that are left.
 */
export function changeEach<V extends JsonValue, R>(
  edit: JsonEdit,
  path: JsonPath,
  accepts: (value: JsonValue) => value is V,
  change: (value: V, location: JsonLocation) => R,
  { order, values }: ChangeOptions = {},
): (R | null)[] {
  const nodes = path.find(edit.document.root, edit.work);
  const results: (R | null)[] = new Array(nodes.length).fill(null);
  const places: { index: number; location: JsonLocation }[] = [];
  for (let index = 0; index < nodes.length; index++) {
    if (!accepts(nodes[index].value)) continue;
    edit.work.hold(CHANGE_BYTES);
    places.push({ index, location: keysTo(nodes[index], edit.work) });
  }
  if (values !== undefined) edit.reserve(places.length, values);
  if (order !== undefined) {
    places.sort((left, right) => order(left.location, right.location));
  }
  for (const { index, location } of places) {
    const value = edit.valueAt(location);
    if (value !== undefined && accepts(value)) {
      results[index] = change(value, location);
    }
  }
  return results;
}
