/**
 * The attributes of a paged vector set. Those of a node follow it in the first tree, so short
 * ones share its page, and long ones are read only when they are wanted.
 *
 *   record   key: u32 number of the node, u8 1   value: the attributes
 */
import { CURSOR_BYTES, cursorValue, cursorValueLength, treeSeek } from "../../paged/cursor";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedTree } from "../../paged/layout";
import { treeRemove } from "../../paged/remove";
import { scratchFree, scratchTake } from "../../paged/scratch";
import { graphOf } from "./layout";

const NAME: u32 = <u32>memory.data<u8>([1]);
const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

function seek(set: u32, number: u32): bool {
  return treeSeek(cursor, pagedTree(graphOf(set).pages, 0), number, NAME, 1);
}

/** The attributes of a node, as their length << 32 | their address; 0 if it has none. */
export function pagedAttributes(set: u32, number: u32): u64 {
  return seek(set, number) ? <u64>cursorValueLength(cursor) << 32 | cursorValue(cursor) : 0;
}

/** Gives a node attributes, or none if they are empty. */
export function pagedAttributesPut(set: u32, number: u32, ptr: u32, length: u32): void {
  const isThere = seek(set, number);
  if (length != 0) memory.copy(isThere ? treeUpdate(cursor, length) : treeInsert(cursor, number, NAME, 1, length), ptr, length);
  else if (isThere) treeRemove(cursor);
}

/** Moves attributes to a number that has none. */
export function pagedAttributesMove(set: u32, from: u32, to: u32): void {
  if (!seek(set, from)) return;
  const length = cursorValueLength(cursor);
  const copy = scratchTake(0, length);
  memory.copy(copy, cursorValue(cursor), length);
  treeRemove(cursor);
  pagedAttributesPut(set, to, copy, length);
  scratchFree(0);
}
