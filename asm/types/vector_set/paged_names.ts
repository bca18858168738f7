/**
 * The names of a paged vector set, in the second tree of its head. A node also has its name,
 * as the owner's bytes of its record (paged_nodes.ts).
 *
 *   record   key: u32 0, the name   value: u32 number of the node
 */
import {
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorRank,
  cursorValue,
  cursorValueLength,
  treeSeek,
  treeSelect,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedTree, TREE_COUNTED, TREE_KEY_32 } from "../../paged/layout";
import { treeRemove } from "../../paged/remove";
import { treeInit } from "../../paged/value";
import { replyBulk } from "../../resp/reply";
import { NO_NODE } from "../../structures/hnsw/layout";
import { ownersBytes } from "./paged_nodes";
import { graphOf, setCount } from "./layout";
const LEAF_SHIFT: u32 = 10;
const INNER_SHIFT: u32 = 11;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

export function pagedNamesInit(paged: u32): void {
  treeInit(pagedTree(paged, 1), TREE_KEY_32 | TREE_COUNTED, LEAF_SHIFT, INNER_SHIFT);
}

function seek(set: u32, ptr: u32, length: u32): bool {
  const isFound = treeSeek(cursor, pagedTree(graphOf(set).pages, 1), 0, ptr, length);
  if (isFound && cursorValueLength(cursor) != 4) hostPageFailed(PAGE_CORRUPT);
  return isFound;
}

export function pagedNameFind(set: u32, ptr: u32, length: u32): u32 {
  return seek(set, ptr, length) ? load<u32>(cursorValue(cursor)) : NO_NODE;
}

export function pagedNameAdd(set: u32, ptr: u32, length: u32, number: u32): void {
  if (seek(set, ptr, length)) hostPageFailed(PAGE_CORRUPT);
  store<u32>(treeInsert(cursor, 0, ptr, length, 4), number);
}

/** Gives the last node, which has just been made, its name. */
export function pagedNameLast(set: u32, ptr: u32, length: u32): void {
  memory.copy(ownersBytes(graphOf(set), setCount(set) - 1, true), ptr, length);
  pagedNameAdd(set, ptr, length, setCount(set) - 1);
}

export function pagedNameRemove(set: u32, ptr: u32, length: u32): void {
  if (!seek(set, ptr, length)) hostPageFailed(PAGE_CORRUPT);
  treeRemove(cursor);
}

export function pagedNameRenumber(set: u32, ptr: u32, length: u32, number: u32): void {
  if (!seek(set, ptr, length)) hostPageFailed(PAGE_CORRUPT);
  store<u32>(treeUpdate(cursor, 4), number);
}

/** As `namesBefore`. */
export function pagedNamesBefore(set: u32, ptr: u32, length: u32, included: bool): u32 {
  const isFound = seek(set, ptr, length);
  return cursorRank(cursor) + <u32>(isFound && included);
}

/** Replies so many names from a rank on. */
export function pagedNamesReply(set: u32, rank: u32, count: u32): void {
  treeSelect(cursor, pagedTree(graphOf(set).pages, 1), rank);
  do replyBulk(cursorName(cursor), cursorNameLength(cursor));
  while (--count != 0 && cursorNext(cursor));
}
