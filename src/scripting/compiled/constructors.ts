/** Tables that compiled code makes. */

import {
  recordCapacity,
  type SharedKeys,
  sharedKeysOf,
  spend,
  Table,
} from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { isNan } from "./values.ts";

/** Fields of a constructor that names nothing else, and none twice. */
export class Fields {
  readonly keys: SharedKeys;
  readonly capacity: number;

  constructor(names: readonly string[]) {
    this.keys = sharedKeysOf(names);
    this.capacity = recordCapacity(names.length);
  }
}

/** `{ a = 1, b = 2 }` */
export function recordOf(fields: Fields, values: unknown[]): Table {
  for (let i = 0; i < values.length; i++) {
    const value = values[i];
    if (value === undefined) return recordWithNils(fields, values);
    if (isNan(value)) bail("not a number");
  }
  return Table.ofFields(fields.keys, fields.capacity, values);
}

function recordWithNils(
  { keys: { keys } }: Fields,
  values: readonly unknown[],
): Table {
  const table = emptyTable(0, keys.length);
  for (let i = 0; i < keys.length; i++) {
    if (isNan(values[i])) bail("not a number");
    table.setNode(keys[i], values[i]);
  }
  return table;
}

/** `{ a, b, c }`, of which the constructor tells how many there are. */
export function listOf(listSize: number, items: unknown[]): Table {
  for (let i = 0; i < items.length; i++) {
    const value = items[i];
    if (value === undefined) return addItems(emptyTable(listSize, 0), items);
    if (isNan(value)) bail("not a number");
  }
  return Table.fromConstructor(items, listSize);
}

/** The table `arg` of a function's extra arguments, laid out as the interpreter does it. */
export function argTable(values: readonly unknown[]): Table {
  const { length } = values;
  spend(length);
  const table = emptyTable(length, 1);
  for (let i = 0; i < length; i++) {
    if (isNan(values[i])) bail("not a number");
    table.setNumber(i + 1, values[i]);
  }
  table.setNode("n", length);
  return table;
}

/** A table to be filled, with room for the fields that its constructor names. */
export function emptyTable(listSize: number, recordSize: number): Table {
  const table = new Table();
  if (listSize + recordSize > 0) table.presize(listSize, recordSize);
  return table;
}

/** Puts the items of its constructor into a table. */
export function addItems(table: Table, items: readonly unknown[]): Table {
  table.presizeList(items.length);
  for (let i = 0; i < items.length; i++) {
    const value = items[i];
    if (isNan(value)) bail("not a number");
    table.setNumber(i + 1, value);
  }
  return table;
}
