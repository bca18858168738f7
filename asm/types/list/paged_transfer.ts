/** Paged lists as a whole: conversion from the other encodings, RDB, and commands that recreate them. */
import { entryEncoding, valuePtr } from "../../keyspace/entry";
import { BulkLoad } from "../../paged/bulk_load";
import { CURSOR_BYTES, cursorNext, cursorValue, cursorValueLength, treeSelect } from "../../paged/cursor";
import { hostPageFailed, PAGE_NO_MEMORY } from "../../paged/host";
import { treeLength } from "../../paged/layout";
import { putLength, putString } from "../../rdb/out";
import { item, items } from "../../rewrite/items";
import { bulk } from "../../rewrite/out";
import { goOnAt, PIECE, PIECE_BYTES, place } from "../../rewrite/progress";
import { listWalkLength, listWalkNext, listWalkOneNode, listWalkPtr } from "./figures";
import { listHead, listNodes, listTail, nodeBytes, nodeNext } from "./node";
import { elementTree, pagedPush } from "./paged";
import { ENCODING_QUICKLIST } from "./tag";

/** The least that a node in the middle of a list is taken to weigh. */
const NODE_WEIGHT_MIN: u32 = 1024;

/** A list may be saved in the middle of a command, so this is not the commands' cursor. */
const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/** The bytes of a list of nodes, judged by its first two and its last. */
export function listWeight(entry: u32): f64 {
  if (entryEncoding(entry) != ENCODING_QUICKLIST) return 0;
  const list = valuePtr(entry);
  const nodes = listNodes(list);
  if (nodes < 2) return nodes == 0 ? 0 : <f64>nodeBytes(listHead(list));
  const middle = max<u32>(nodeBytes(nodeNext(listHead(list))), NODE_WEIGHT_MIN);
  return <f64>nodeBytes(listHead(list)) + <f64>nodeBytes(listTail(list)) + <f64>middle * <f64>(nodes - 2);
}

/** Appends the elements of a list of nodes to a paged list. */
export function pagedAppendNodes(paged: u32, list: u32, progress: BulkLoad): void {
  let node = progress.place == 0 ? listHead(list) : <u32>progress.place;
  for (; node != 0 && !progress.pausesAt(paged, node); node = nodeNext(node)) {
    listWalkOneNode(node);
    let found = listWalkNext();
    for (; found > 0; found = listWalkNext()) pagedPush(paged, false, listWalkPtr(), listWalkLength());
    if (found < 0) hostPageFailed(PAGE_NO_MEMORY);
  }
}

/** Writes a piece of RDB_LIST from an index on; returns the next index, or 0 after the last. */
export function pagedSaveFrom(entry: u32, index: u32): u32 {
  const tree = elementTree(entry);
  if (index == 0) putLength(treeLength(tree));
  if (index >= treeLength(tree)) return 0;
  treeSelect(cursor, tree, index);
  for (let bytes: u32 = 0; bytes < PIECE_BYTES; index++) {
    putString(cursorValue(cursor), cursorValueLength(cursor));
    bytes += cursorValueLength(cursor) + 8;
    if (!cursorNext(cursor)) return 0;
  }
  return index;
}

/** Writes the next commands that recreate a paged list; true while more remain. */
export function pagedRewrite(entry: u32): bool {
  const tree = elementTree(entry);
  if (place >= treeLength(tree)) return false;
  // A command begins with the number of its arguments, so the piece is measured first.
  let count: u32 = 0;
  let bytes: u32 = 0;
  treeSelect(cursor, tree, place);
  do bytes += cursorValueLength(cursor);
  while (++count < PIECE && bytes < PIECE_BYTES && cursorNext(cursor));
  items(count);
  treeSelect(cursor, tree, place);
  for (let i: u32 = 0; i < count; i++) {
    if (i != 0) cursorNext(cursor);
    item("RPUSH", 1);
    bulk(cursorValue(cursor), cursorValueLength(cursor));
  }
  goOnAt(0, place + count);
  return place < treeLength(tree);
}
