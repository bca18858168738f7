/** Values of Lua as replies, arguments and error objects are made of them. */

import type { Core } from "../core/mod.ts";
import { allocate, latin1FromBytes, Table } from "./lua/mod.ts";
import { isTextAt } from "../base/latin1.ts";

/** A table with one field. */
export function tableWith(name: string, value: unknown): Table {
  const table = new Table();
  table.setNode(name, value);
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
