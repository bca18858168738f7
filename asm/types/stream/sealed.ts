/**
 * The sealed nodes of a paged stream: all but the last one, which takes the appends and
 * stays in memory (paged.ts). Two counted trees have a record for each, in the same order.
 *
 *   key      number: milliseconds of the master ID | name: its u64 sequence, big-endian
 *   tree 0   value: the node's listpack (layout.ts)
 *   tree 1   value: u32 entries that are not deleted, so that trimming reads no listpack
 *
 * A sealed node is read through a view: a node whose listpack is in a page, followed by
 * the tree's cursor. It is valid until the view moves or the stream changes.
 *
 * Everything here can throw, and changes can do so halfway: they need an open undo log,
 * or a stream that nobody sees yet.
 */
import {
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorNumber,
  cursorPrevious,
  cursorSettle,
  cursorValue,
  cursorValueLength,
  treeEdge,
  treeSeek,
  treeSelect,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedTree, TREE_COUNTED, TREE_KEY_64, treeLength } from "../../paged/layout";
import { treeRemove, treeRemoveRange } from "../../paged/remove";
import { treeInit } from "../../paged/value";
import { thingMs, thingSeq } from "../../structures/id_tree";
import { LP_END, LP_HEADER_BYTES, lpBytes } from "../../structures/listpack";
import { integerBytes, putInteger } from "./encode";
import { idCompare, NODE_BYTES, NODE_LISTPACK, NODE_TREE, pagesOf } from "./layout";
import { nodeCount, nodeDeleted, nodeListpack, skip } from "./node";

const LISTPACKS: u32 = 0;
const COUNTS: u32 = 1;
const NAME_BYTES: u32 = 8;
const COUNT_BYTES: u32 = 4;

export const VIEW_BYTES: u32 = NODE_BYTES + CURSOR_BYTES;

/** The view of commands, and that of saving and rewriting, which may interrupt a command. */
export const COMMAND_VIEW: u32 = <u32>memory.data(VIEW_BYTES, 8);
export const SAVING_VIEW: u32 = <u32>memory.data(VIEW_BYTES, 8);
/** The view of tree 1. Its `listpack` is the address of the count. */
const COUNT_VIEW: u32 = <u32>memory.data(VIEW_BYTES, 8);
const NAME: u32 = <u32>memory.data(NAME_BYTES, 8);

export function sealedInit(paged: u32): void {
  treeInit(pagedTree(paged, LISTPACKS), TREE_COUNTED | TREE_KEY_64, 13, 11);
  treeInit(pagedTree(paged, COUNTS), TREE_COUNTED | TREE_KEY_64, 11, 11);
}

/** The number of sealed nodes; 0 if the stream is not paged. */
export function sealedCount(stream: u32): u32 {
  return pagesOf(stream) == 0 ? 0 : treeLength(pagedTree(pagesOf(stream), LISTPACKS));
}

// --------------------------------------------------------------------- reading

// @ts-ignore: decorator
@inline
function cursorOf(view: u32): u32 {
  return view + NODE_BYTES;
}

/** Points a view at its tree of a stream, and returns that tree. */
function attach(view: u32, stream: u32): u32 {
  const tree = pagedTree(pagesOf(stream), view == COUNT_VIEW ? COUNTS : LISTPACKS);
  store<u32>(view, tree, NODE_TREE);
  return tree;
}

function seek(view: u32, stream: u32, ms: u64, seq: u64): bool {
  store<u64>(NAME, bswap<u64>(seq));
  return treeSeek(cursorOf(view), attach(view, stream), ms, NAME, NAME_BYTES);
}

/** Fills a view from the record under its cursor and returns it; 0 if there is none. */
function show(view: u32, isOnRecord: bool): u32 {
  if (!isOnRecord) return 0;
  const cursor = cursorOf(view);
  const value = cursorValue(cursor);
  const length = cursorValueLength(cursor);
  const isValid = view == COUNT_VIEW
    ? length == COUNT_BYTES
    : length > LP_HEADER_BYTES && lpBytes(value) == length && load<u8>(value + length - 1) == LP_END;
  if (!isValid || cursorNameLength(cursor) != NAME_BYTES) hostPageFailed(PAGE_CORRUPT);
  store<u64>(view, cursorNumber(cursor));
  store<u64>(view, bswap<u64>(load<u64>(cursorName(cursor))), 8);
  store<u32>(view, value, NODE_LISTPACK);
  return view;
}

/** The first or the last sealed node; 0 if there is none. */
export function sealedEdge(view: u32, stream: u32, isLast: bool): u32 {
  return show(view, treeEdge(cursorOf(view), attach(view, stream), isLast));
}

/** The ID of the first sealed node, from which `sealedNext` goes on without reading listpacks. */
export function sealedFirstId(stream: u32): u32 {
  return sealedEdge(COUNT_VIEW, stream, false);
}

/** The sealed node of a rank below `sealedCount`. */
export function sealedAt(view: u32, stream: u32, rank: u32): u32 {
  if (rank >= sealedCount(stream)) unreachable();
  treeSelect(cursorOf(view), attach(view, stream), rank);
  return show(view, true);
}

export function sealedAtOrBefore(view: u32, stream: u32, ms: u64, seq: u64): u32 {
  return show(view, seek(view, stream, ms, seq) || cursorPrevious(cursorOf(view)));
}

export function sealedAfter(view: u32, stream: u32, ms: u64, seq: u64): u32 {
  const isExact = seek(view, stream, ms, seq);
  return show(view, isExact ? cursorNext(cursorOf(view)) : cursorSettle(cursorOf(view)));
}

export function sealedNext(view: u32): u32 {
  return show(view, cursorNext(cursorOf(view)));
}

export function sealedPrevious(view: u32): u32 {
  return show(view, cursorPrevious(cursorOf(view)));
}

/** The entries that tree 1 has for a sealed node, on whose record it leaves its cursor. */
export function sealedEntries(stream: u32, view: u32): u32 {
  if (!seek(COUNT_VIEW, stream, thingMs(view), thingSeq(view))) hostPageFailed(PAGE_CORRUPT);
  return load<u32>(nodeListpack(show(COUNT_VIEW, true)));
}

// -------------------------------------------------------------------- changing

/** Adds a copy of a node that is in memory; false if its ID is taken. */
export function sealedAdd(stream: u32, node: u32): bool {
  const ms = thingMs(node);
  const lp = nodeListpack(node);
  if (seek(COMMAND_VIEW, stream, ms, thingSeq(node))) return false;
  if (seek(COUNT_VIEW, stream, ms, thingSeq(node))) hostPageFailed(PAGE_CORRUPT);
  memory.copy(treeInsert(cursorOf(COMMAND_VIEW), ms, NAME, NAME_BYTES, lpBytes(lp)), lp, lpBytes(lp));
  store<u32>(treeInsert(cursorOf(COUNT_VIEW), ms, NAME, NAME_BYTES, COUNT_BYTES), <u32>nodeCount(lp));
  return true;
}

export function sealedRemove(stream: u32, view: u32): void {
  sealedEntries(stream, view);
  treeRemove(cursorOf(view));
  treeRemove(cursorOf(COUNT_VIEW));
}

/** Changes a byte of a sealed node's listpack, which does not move. */
export function sealedPut(view: u32, at: u32, byte: u32): void {
  const lp = nodeListpack(view);
  if (at - lp >= lpBytes(lp) || treeUpdate(cursorOf(view), lpBytes(lp)) != lp) unreachable();
  store<u8>(at, <u8>byte);
}

/** `nodeCountDeleted` of a sealed node. */
export function sealedCountDeleted(stream: u32, view: u32, entries: i64): i32 {
  let lp = nodeListpack(view);
  const count = nodeCount(lp) - entries;
  const deleted = nodeDeleted(lp) + entries;
  const bytes = lpBytes(lp);
  const from = skip(skip(lp + LP_HEADER_BYTES)) - lp;
  const to = LP_HEADER_BYTES + integerBytes(count) + integerBytes(deleted);
  if (count < 0 || from >= bytes) hostPageFailed(PAGE_CORRUPT);
  sealedEntries(stream, view);
  store<u32>(treeUpdate(cursorOf(COUNT_VIEW), COUNT_BYTES), <u32>count);
  const length = bytes + to - from;
  lp = treeUpdate(cursorOf(view), max<u32>(bytes, length));
  memory.copy(lp + to, lp + from, bytes - from);
  putInteger(putInteger(lp + LP_HEADER_BYTES, count), deleted);
  store<u32>(lp, length);
  if (length < bytes) treeUpdate(cursorOf(view), length);
  show(view, true);
  return <i32>(to - from);
}

/**
 * Removes the oldest nodes without reading them, and returns their entries, which are at
 * most `most`. A node goes only if the next sealed one begins at or below an ID.
 */
export function sealedTrim(stream: u32, most: u64, ms: u64, seq: u64): u64 {
  let entries: u64 = 0;
  let nodes: u32 = 0;
  const view = sealedFirstId(stream);
  for (; view != 0 && entries < most; nodes++) {
    const count = <u64>load<u32>(nodeListpack(view));
    if (count > most - entries) break;
    if (sealedNext(view) == 0 || idCompare(view, ms, seq) > 0) break;
    entries += count;
  }
  if (nodes > sealedCount(stream)) hostPageFailed(PAGE_CORRUPT);
  treeRemoveRange(cursorOf(COMMAND_VIEW), attach(COMMAND_VIEW, stream), 0, nodes);
  treeRemoveRange(cursorOf(COUNT_VIEW), attach(COUNT_VIEW, stream), 0, nodes);
  return entries;
}
