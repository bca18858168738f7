/**
 * Operations of compiled code on values whose types are not known before. They are
 * short, so that V8 puts them where they are called.
 */

import {
  announceText,
  isSameText,
  numberToText,
  Table,
  textToNumber,
} from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { areEqualTables, assign, callerOf, inherited } from "./metamethods.ts";
import { type Callable, isNan } from "./values.ts";

// ------------------------------------------------------------------- fields

/** `object[key]` with a number. */
export function item(object: unknown, key: number): unknown {
  return object instanceof Table
    ? itemOf(object, key)
    : bail("an item of no table");
}

export function itemOf(table: Table, key: number): unknown {
  const { array } = table;
  // V8 has an integer then, whatever other keys it has seen here.
  const place = ((key | 0) - 1) | 0;
  if (place >= 0 && place < array.length && place + 1 === key) {
    const value = array[place];
    if (value !== undefined) return value;
  }
  return findItem(table, key);
}

function findItem(table: Table, key: number): unknown {
  const value = table.nodes === null ? undefined : table.nodes.get(key);
  return value === undefined && table.metatable !== null
    ? inherited(table, key)
    : value;
}

/** `object[key]` with a number and without metamethods, as `ipairs` and the library read it. */
export function rawItem(object: unknown, key: number): unknown {
  if (!(object instanceof Table)) return bail("an item of no table");
  return object.metatable === null
    ? itemOf(object, key)
    : object.getNumber(key);
}

/** `object[key]` */
export function index(object: unknown, key: unknown): unknown {
  if (typeof key === "number") return item(object, key);
  if (!(object instanceof Table)) return bail("an index of no table");
  const value = key === undefined ? undefined : object.get(key);
  return value === undefined && object.metatable !== null
    ? inherited(object, key)
    : value;
}

/** `object[key]` of a table that others have, too: its metamethods are the interpreter's. */
export function sharedIndex(object: unknown, key: unknown): unknown {
  if (!(object instanceof Table) || object.metatable === null) {
    return index(object, key);
  }
  return object.get(key) ?? bail("a metatable that others have");
}

/** Something from a table that others have, too: another table could be changed. */
export function plain(value: unknown): unknown {
  return value === undefined || typeof value === "string" ||
      typeof value === "number" && value === value || typeof value === "boolean"
    ? value
    : bail("a table that others have");
}

/** Something in such a table has been taken for what it was. */
export function expect(value: unknown, known: unknown): void {
  if (value !== known) bail("another function by now");
}

/** `object[key] = value` with a number. */
export function setItem(object: unknown, key: number, value: unknown): void {
  if (object instanceof Table) setItemOf(object, key, value);
  else bail("an item of no table");
}

export function setItemOf(table: Table, key: number, value: unknown): void {
  const { array } = table;
  const { length } = array;
  const place = ((key | 0) - 1) | 0;
  if (
    value === undefined || isNan(value) || table.metatable !== null ||
    table.isReadOnly !== false || place + 1 !== key
  ) putItem(table, key, value);
  else if (place >= 0 && place < length) {
    array[place] = value;
  } else if (place === length && length > 0 && length < table.arraySize) {
    array.push(value);
  } else putItem(table, key, value);
}

function putItem(table: Table, key: number, value: unknown): void {
  if (isNan(value) || !table.setOwnNumber(key, value)) {
    assign(table, key, value);
  }
}

/** `object[key] = value` */
export function setIndex(object: unknown, key: unknown, value: unknown): void {
  if (typeof key === "number") return setItem(object, key, value);
  if (!(object instanceof Table)) return bail("an index of no table");
  if (
    object.isReadOnly || object.metatable !== null || key === undefined ||
    isNan(value)
  ) assign(object, key, value);
  else object.set(key, value);
}

// ----------------------------------------------------------------- operators

/** The number that an operand of arithmetic is or reads as. */
export function number(value: unknown): number {
  if (typeof value === "number") return value;
  const read = typeof value === "string" ? textToNumber(value) : undefined;
  return read ?? bail("arithmetic on no number");
}

/** The text that an operand of `..` is. */
export function text(value: unknown): string {
  if (typeof value === "string") return value;
  if (typeof value !== "number" || value !== value) return bail("no text");
  return numberToText(value);
}

/** `left == right` */
export function isEqual(left: unknown, right: unknown): boolean {
  return typeof left === "string" && typeof right === "string"
    ? isSameText(left, right)
    : left === right;
}

/** `left == right` in a chunk that sets metatables. */
export function isEqualByMetatable(left: unknown, right: unknown): boolean {
  return left instanceof Table && right instanceof Table
    ? left === right || areEqualTables(left, right)
    : isEqual(left, right);
}

export function isLess(left: unknown, right: unknown): boolean {
  if (typeof left === "number" && typeof right === "number") {
    return left < right;
  }
  if (typeof left === "string" && typeof right === "string") {
    announceText(left);
    announceText(right);
    return left < right;
  }
  return bail("a comparison of other types");
}

export function isLessOrEqual(left: unknown, right: unknown): boolean {
  if (typeof left === "number" && typeof right === "number") {
    return left <= right;
  }
  if (typeof left === "string" && typeof right === "string") {
    announceText(left);
    announceText(right);
    return left <= right;
  }
  return bail("a comparison of other types");
}

/** `#value` */
export function lengthOf(value: unknown): number {
  if (typeof value === "string") return value.length;
  return value instanceof Table ? value.length() : bail("the length of what?");
}

/** A value that is about to be called. */
export function callee(value: unknown): Callable {
  return typeof value === "function" ? value as Callable : callerOf(value);
}
