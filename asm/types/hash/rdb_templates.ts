/**
 * Hash templates (Redis 8.10): hashes that share their field names. A file has each
 * template once, before the keys; a payload of DUMP has the names inline. Such hashes
 * become ordinary ones, for which this yields one field and value after the other.
 *
 *   template       length ID, length fields, the names
 *   inline names   0 and a listpack, or 1, length fields, the names
 *   values         a listpack whose first element is the ID, or a string each
 */
import { free } from "../../base/memory";
import {
  bufferData,
  bufferDelete,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferTake,
} from "../../base/buffer";
import { writeI64 } from "../../base/number";
import {
  lpAppend,
  lpCount,
  lpFirst,
  lpGet,
  lpInt,
  lpLength,
  lpNew,
  lpNext,
  lpPtr,
} from "../../structures/listpack";
import {
  at,
  readCount,
  readLength,
  readString,
  textLength,
  textPtr,
  textSet,
} from "../../rdb/input";
import {
  RDB_HASH_TEMPLATE_ARRAY,
  RDB_HASH_TEMPLATE_ARRAY_REF,
  RDB_HASH_TEMPLATE_LISTPACK,
  RDB_HASH_TEMPLATE_LISTPACK_REF,
} from "../../rdb/layout";
import { putByte, putLength, putRaw } from "../../rdb/out";
import { refuse, takeListpack } from "../../rdb/packs";
import {
  problem,
  PROBLEM_MEMORY,
  PROBLEM_TEMPLATE,
  problemNote,
} from "../../rdb/problem";

const NAMES_AS_LISTPACK: u64 = 0;
const NAMES_AS_STRINGS: u64 = 1;
/** Redis numbers templates from 0; the bound keeps a corrupt ID from sizing the table. */
const IDS_MAX: u64 = 1 << 24;
const DIGITS_BYTES: u32 = 24;

/** The templates of the file: a buffer of listpacks of names, indexed by ID. */
let templates: u32 = 0;

/** The names of a template; 0 if there is none of that ID. */
function namesOf(id: u64): u32 {
  if (templates == 0 || id >= <u64>(bufferLength(templates) >> 2)) return 0;
  return load<u32>(bufferData(templates) + (<u32>id << 2));
}

/** Fields of a template; 0 if there is none of that ID. */
export function templateFieldCount(id: u64): u32 {
  const names = namesOf(id);
  return names == 0 ? 0 : lpCount(names);
}

/** Frees the templates of the file. */
export function templatesDrop(): void {
  if (templates == 0) return;
  for (let id = bufferLength(templates) >> 2; id > 0; id--) free(namesOf(id - 1));
  bufferDelete(templates);
  templates = 0;
}

/** Extends the table up to an ID; false when out of memory. */
function reserveId(id: u32): bool {
  if (templates == 0) templates = bufferNew();
  if (templates == 0) return false;
  const bytes = id + 1 << 2;
  if (bytes <= bufferLength(templates)) return true;
  const more = bytes - bufferLength(templates);
  if (!bufferReserve(templates, more)) return false;
  memory.fill(bufferTake(templates, more), 0, more);
  return true;
}

/** Reads a count and so many names into a listpack; 0 if there is a problem. */
function readNames(): u32 {
  const count = readCount();
  if (count == 0) return refuse(0, PROBLEM_TEMPLATE);
  let names = lpNew();
  if (names == 0) return refuse(0, PROBLEM_MEMORY);
  for (let i: u32 = 0; i < count; i++) {
    if (!readString()) return refuse(names, problem);
    const longer = lpAppend(names, textPtr, textLength);
    if (longer == 0) return refuse(names, PROBLEM_MEMORY);
    names = longer;
  }
  return names;
}

/** Reads what follows OPCODE_HASH_TEMPLATE, and keeps the template. */
export function readTemplate(): void {
  const id = readLength();
  if (id >= IDS_MAX || namesOf(id) != 0) problemNote(PROBLEM_TEMPLATE);
  const names = readNames();
  if (names == 0) return;
  if (!reserveId(<u32>id)) refuse(names, PROBLEM_MEMORY);
  else store<u32>(bufferData(templates) + (<u32>id << 2), names);
}

// --------------------------------------------------------------------- hashes

export function isTemplateType(type: u32): bool {
  return type >= RDB_HASH_TEMPLATE_LISTPACK &&
    type <= RDB_HASH_TEMPLATE_ARRAY_REF;
}

/** Whether a type refers to a template of the file. */
export function isTemplateReference(type: u32): bool {
  return type == RDB_HASH_TEMPLATE_LISTPACK_REF ||
    type == RDB_HASH_TEMPLATE_ARRAY_REF;
}

/** Listpacks of the hash being read, and their next elements. `values` is 0 if they are strings. */
let names: u32 = 0;
let nextName: u32 = 0;
let values: u32 = 0;
let nextValue: u32 = 0;
/** `names`, if they are inline and so to be freed. */
let inlineNames: u32 = 0;

/** The field that `templateNext` has come to. */
export let templateField: u32 = 0;
export let templateFieldLength: u32 = 0;

/** Text of a field and of a value that a listpack holds as integers. */
const digits: u32 = <u32>memory.data(2 * DIGITS_BYTES);

function readInlineNames(): u32 {
  const format = readLength();
  if (format == NAMES_AS_STRINGS) return readNames();
  if (format != NAMES_AS_LISTPACK) return refuse(0, PROBLEM_TEMPLATE);
  readString();
  return takeListpack(PROBLEM_TEMPLATE);
}

/** Skips inline names; returns their number. */
export function passInlineNames(): u32 {
  const passed = readInlineNames();
  const count = passed == 0 ? 0 : lpCount(passed);
  free(passed);
  return count;
}

/** Reads a listpack of values; returns the ID in front of them. */
function readValues(): u64 {
  readString();
  values = takeListpack(PROBLEM_TEMPLATE);
  const first = values == 0 ? 0 : lpFirst(values);
  if (first == 0 || !lpGet(first)) return refuse(0, PROBLEM_TEMPLATE);
  nextValue = lpNext(values, first);
  return <u64>lpInt;
}

/** Begins to read a hash; returns the number of its fields. `templateEnd` must follow. */
export function templateBegin(type: u32): u32 {
  if (type == RDB_HASH_TEMPLATE_LISTPACK_REF) names = namesOf(readValues());
  else if (type == RDB_HASH_TEMPLATE_ARRAY_REF) names = namesOf(readLength());
  else {
    names = inlineNames = readInlineNames();
    if (type != RDB_HASH_TEMPLATE_ARRAY) readValues();
  }
  const count = names == 0 ? 0 : lpCount(names);
  if (count == 0 || values != 0 && lpCount(values) != count + 1) {
    return refuse(0, PROBLEM_TEMPLATE);
  }
  nextName = lpFirst(names);
  return count;
}

/** Makes an element of a listpack the string last read. */
function viewElement(element: u32, digitsPtr: u32): void {
  if (lpGet(element)) textSet(digitsPtr, writeI64(digitsPtr, lpInt));
  else textSet(lpPtr, lpLength);
}

/** Goes to the next field, whose value is the string last read then; false if there is a problem. */
export function templateNext(): bool {
  viewElement(nextName, digits);
  templateField = textPtr;
  templateFieldLength = textLength;
  nextName = lpNext(names, nextName);
  if (values == 0) return readString();
  viewElement(nextValue, digits + DIGITS_BYTES);
  nextValue = lpNext(values, nextValue);
  return true;
}

export function templateEnd(): void {
  free(inlineNames);
  free(values);
  inlineNames = 0;
  values = 0;
}

/**
 * Reads a hash that refers to a template, and writes the type and the names of its inline
 * form. Returns the address of its values, which are the same in both forms.
 */
export function putInlineNames(type: u32): u32 {
  const start = at;
  const count = templateBegin(type);
  const isPacked = type == RDB_HASH_TEMPLATE_LISTPACK_REF;
  putByte(isPacked ? RDB_HASH_TEMPLATE_LISTPACK : RDB_HASH_TEMPLATE_ARRAY);
  putLength(NAMES_AS_STRINGS);
  putLength(count);
  for (let left = count; left > 0; left--) {
    viewElement(nextName, digits);
    putLength(textLength);
    putRaw(textPtr, textLength);
    nextName = lpNext(names, nextName);
  }
  templateEnd();
  return isPacked ? start : at;
}
