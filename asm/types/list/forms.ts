/**
 * The two forms that lists are kept in.
 *
 * ENCODING_LISTPACK: the value is a listpack (0 once it is empty, before the
 * key is deleted). ENCODING_QUICKLIST: the value is a list of nodes (node.ts).
 * OBJECT ENCODING tells which, so a list changes its form when Redis's does.
 * The functions here do not take a paged list (paged.ts).
 */
import { alloc } from "../../base/memory";
import { setEncoding, setValue } from "../../keyspace/entry_value";
import {
  ENCODING_LISTPACK,
  entryEncoding,
  valuePtr,
} from "../../keyspace/entry";
import {
  undoAlloc,
  undoFree,
  undoOpen,
  undoReserve,
} from "../../keyspace/undo";
import { lpBytes, lpCount } from "../../structures/listpack";
import { fitsPacked, newListOptions, staysPacked } from "./limits";
import {
  LIST_BYTES,
  listHead,
  listNodes,
  listOptions,
  NODE_BYTES,
  nodeData,
  nodeFill,
  nodeIsCompressed,
  nodeNext,
  nodeOpen,
  nodePrev,
  VIEW_LIST,
  VIEW_NODE,
  viewIsPacked,
  viewNodeIsUsed,
  viewReset,
  viewSetPacked,
} from "./node";
import { ENCODING_QUICKLIST } from "./tag";

/** Undo records `listEnd` may take. */
const END_RECORDS: u32 = 16;

/** Blocks kept for a listpack that becomes a list of nodes, so that it can. */
let spareList: u32 = 0;
let spareNode: u32 = 0;

function haveSpares(): bool {
  if (spareList == 0) spareList = alloc(LIST_BYTES);
  if (spareNode == 0) spareNode = alloc(NODE_BYTES);
  return spareList != 0 && spareNode != 0;
}

/** The options of an entry's list, in one word. */
// @ts-ignore: decorator
@inline
export function optionsOf(entry: u32): u32 {
  return entryEncoding(entry) == ENCODING_QUICKLIST
    ? listOptions(valuePtr(entry))
    : newListOptions;
}

/**
 * The list of an entry to be looked at, or to be made shorter, which leaves a
 * listpack one. Valid until the next list is.
 */
export function listOf(entry: u32): u32 {
  const ptr = valuePtr(entry);
  if (entryEncoding(entry) == ENCODING_QUICKLIST) return ptr;
  if (INVARIANTS) if (entryEncoding(entry) != ENCODING_LISTPACK) unreachable();
  viewReset(newListOptions, true);
  viewSetPacked(true);
  const count = ptr != 0 ? lpCount(ptr) : 0;
  nodeFill(VIEW_NODE, ptr, ptr != 0 ? lpBytes(ptr) : 0, count, 0);
  store<u32>(VIEW_LIST, count, 8);
  return VIEW_LIST;
}

/**
 * The list of an entry to which `count` elements of `bytes` bytes are to be added;
 * `listEnd` must follow. 0 when out of memory.
 */
export function listBegin(entry: u32, bytes: u64, count: u32): u32 {
  if (entryEncoding(entry) == ENCODING_QUICKLIST) return valuePtr(entry);
  const isPacked = staysPacked(valuePtr(entry), bytes, count);
  if (!isPacked && !haveSpares()) return 0;
  const list = listOf(entry);
  viewSetPacked(isPacked);
  return list;
}

/**
 * An empty list to be filled, which stays a listpack if `isPacked`; `listFinish`
 * must follow. 0 when out of memory.
 */
export function listStart(isPacked: bool): u32 {
  if (!isPacked && !haveSpares()) return 0;
  viewReset(newListOptions, false);
  viewSetPacked(isPacked);
  return VIEW_LIST;
}

/** Has VIEW_LIST become a listpack if it fits into one. */
export function listPack(hasShrunk: bool): void {
  const head = listHead(VIEW_LIST);
  if (
    listNodes(VIEW_LIST) == 1 && !nodeIsCompressed(head) &&
    fitsPacked(head, hasShrunk)
  ) viewSetPacked(true);
}

/** Encoding of the value that `listFinish` made last. */
export let finishedEncoding: u32 = 0;

/**
 * The value that VIEW_LIST has become, which is not empty; 0 when out of memory,
 * which happens only while an undo log is open.
 */
export function listFinish(): u32 {
  if (!viewIsPacked) {
    finishedEncoding = ENCODING_QUICKLIST;
    return realList();
  }
  const head = listHead(VIEW_LIST);
  finishedEncoding = ENCODING_LISTPACK;
  if (head != VIEW_NODE) undoFree(head);
  return nodeData(head);
}

/** Moves VIEW_LIST and VIEW_NODE into blocks of their own. */
function realList(): u32 {
  let list = spareList;
  let node = spareNode;
  if (undoOpen) {
    list = undoAlloc(LIST_BYTES);
    node = viewNodeIsUsed ? undoAlloc(NODE_BYTES) : list;
    if (list == 0 || node == 0) return 0;
  } else {
    spareList = 0;
    if (viewNodeIsUsed) spareNode = 0;
  }
  if (viewNodeIsUsed) {
    memory.copy(node, VIEW_NODE, NODE_BYTES);
    // Its neighbours are as new as it is: nothing to be undone.
    const prev = nodePrev(node);
    const next = nodeNext(node);
    store<u32>(prev != 0 ? prev + 4 : VIEW_LIST, node);
    store<u32>(next != 0 ? next : VIEW_LIST + 4, node);
  }
  memory.copy(list, VIEW_LIST, LIST_BYTES);
  return list;
}

/**
 * Stores what has become of a list, which may be a listpack again if it has
 * shrunk; false when out of memory, which happens only while an undo log is open.
 */
export function listEnd(entry: u32, list: u32, hasShrunk: bool): bool {
  if (list == VIEW_LIST) {
    return undoReserve(END_RECORDS) && endView(entry, hasShrunk);
  }
  if (!hasShrunk || listNodes(list) != 1) return true;
  const head = listHead(list);
  if (!fitsPacked(head, true)) return true;
  if (!undoReserve(END_RECORDS) || !nodeOpen(head)) return false;
  setEncoding(entry, ENCODING_LISTPACK);
  setValue(entry, nodeData(head));
  undoFree(head);
  undoFree(list);
  return true;
}

function endView(entry: u32, hasShrunk: bool): bool {
  if (listNodes(VIEW_LIST) == 0) {
    setValue(entry, 0);
    return true;
  }
  if (!viewIsPacked && hasShrunk) listPack(true);
  const ptr = listFinish();
  if (ptr == 0) return false;
  setValue(entry, ptr);
  if (finishedEncoding == ENCODING_QUICKLIST) {
    setEncoding(entry, ENCODING_QUICKLIST);
  }
  return true;
}
