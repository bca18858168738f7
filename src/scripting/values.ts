/** Values of Lua as replies, arguments and error objects are made of them. */

import type { Core } from "../core/mod.ts";
import {
  allocate,
  latin1FromBytes,
  type LuaFunction,
  Table,
} from "./lua/mod.ts";
import { isTextAt } from "../base/latin1.ts";

/** Puts functions, constants and texts into a table. */
export function fill(
  table: Table,
  members: Readonly<Record<string, LuaFunction | number | string | Table>>,
): Table {
  for (const [name, member] of Object.entries(members)) {
    table.setNode(name, member);
  }
  return table;
}

/** A table with one string in it. */
export function tableWith(name: string, text: string): Table {
  const table = new Table();
  table.setNode(name, text);
  return table;
}

/** Bytes of V8's heap that a string in a table takes besides its text. */
const ARGUMENT_BYTES = 96;

/** Longer strings are not kept for the next call. */
const RECENT_BYTES_MAX = 64;
const RECENT_MAX = 32;

/**
 * The arguments of the current frame from `first` on, as an array of strings.
 *
 * @param recent strings that were there before, and may be again: scripts of a queue are
 * called with the same keys over and over
 */
export function argumentArray(
  core: Core,
  first: number,
  count: number,
  recent: string[],
): Table {
  const { u8 } = core;
  const items = new Array<string>(count);
  for (let i = 0; i < count; i++) {
    const start = core.argPtr(first + i) >>> 0;
    const length = core.argLength(first + i) >>> 0;
    if (i < recent.length && isTextAt(recent[i], u8, start, length)) {
      items[i] = recent[i];
      continue;
    }
    allocate(length + ARGUMENT_BYTES);
    const text = latin1FromBytes(u8, start, start + length);
    items[i] = text;
    if (i < RECENT_MAX && i <= recent.length && length <= RECENT_BYTES_MAX) {
      recent[i] = text;
    }
  }
  return Table.fromItems(items);
}
