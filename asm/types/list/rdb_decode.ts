/** Lists from RDB. */
import { free } from "../../base/memory";
import { ENCODING_PAGED } from "../../keyspace/entry";
import { atOnce } from "../../paged/bulk_load";
import {
  finishedEncoding,
  listFinish,
  listPack,
  listStart,
} from "./forms";
import { listFreeSome } from "./mod";
import {
  listCount,
  listHead,
  listNodes,
  listSettleEnd,
  listTail,
  NODE_PLAIN,
  nodeFree,
  nodeLink,
  nodeNew,
  nodeNext,
  VIEW_LIST,
  viewReset,
} from "./node";
import { isBuiltPaged, pagedListNew } from "./paged";
import { pagedAppendNodes } from "./paged_transfer";
import {
  listPushEnd,
  resetAddedNodes,
} from "./quicklist";
import {
  lpBytes,
  lpCount,
  lpFirst,
  lpLength,
  lpNext,
  lpPtr,
  lpView,
} from "../../structures/listpack";
import { copyText, readCount, readLength, readString, textLength, textPtr } from "../../rdb/input";
import {
  CONTAINER_PACKED,
  CONTAINER_PLAIN,
  RDB_LIST,
  RDB_LIST_QUICKLIST_2,
  RDB_LIST_ZIPLIST,
} from "../../rdb/layout";
import { refuse, takeListpack, takeZiplist } from "../../rdb/packs";
import {
  problem,
  PROBLEM_EMPTY,
  PROBLEM_LIST_ZIPLIST,
  PROBLEM_LISTPACK,
  PROBLEM_MEMORY,
  PROBLEM_QUICKLIST,
  PROBLEM_ZIPLIST,
  problemNote,
} from "../../rdb/problem";
import { ENCODING_QUICKLIST } from "./tag";

/** Most elements that a node can count. */
const NODE_ELEMENTS_MAX: u32 = 65535;

/** Encoding of the list that `decodeList` made last. */
export let listEncoding: u32 = 0;

/** The paged list that takes the nodes of a long list in batches, or 0. */
let paged: u32 = 0;
/** Bytes that were added to VIEW_LIST since the last batch. */
let batchBytes: u64 = 0;
/** The batch that is being paged. One that a throw leaves behind is freed with the next. */
let batch: u32 = 0;

function freeBatch(): void {
  if (batch != 0) while (listFreeSome(ENCODING_QUICKLIST, batch, u32.MAX_VALUE));
  batch = 0;
}

/** Moves the nodes of VIEW_LIST to the end of the paged list. */
function pageBatch(): void {
  freeBatch();
  batch = listFinish();
  batchBytes = 0;
  if (paged == 0) paged = pagedListNew();
  pagedAppendNodes(paged, batch, atOnce());
  freeBatch();
  if (listStart(false) != 0) return;
  viewReset(0, false);
  problemNote(PROBLEM_MEMORY);
}

function push(ptr: u32, length: u32): void {
  batchBytes += length + 2;
  if (!listPushEnd(VIEW_LIST, false, ptr, length)) problemNote(PROBLEM_MEMORY);
}

/** Adds a node that holds the data, which is the list's then. */
function addNode(data: u32, bytes: u32, count: u32, flags: u32): void {
  batchBytes += bytes;
  const node = nodeNew(VIEW_LIST, data, bytes, count, flags);
  if (node == 0) {
    free(data);
    problemNote(PROBLEM_MEMORY);
  } else nodeLink(VIEW_LIST, listTail(VIEW_LIST), 0, node);
}

/** Adds a listpack as a node of its own; 0 is passed over. */
function addPack(lp: u32): void {
  if (lp == 0) return;
  const count = lpCount(lp);
  if (count != 0 && count <= NODE_ELEMENTS_MAX) {
    addNode(lp, lpBytes(lp), count, 0);
    return;
  }
  for (let p = lpFirst(lp); p != 0 && problem == 0; p = lpNext(lp, p)) {
    lpView(p);
    push(lpPtr, lpLength);
  }
  free(lp);
}

function readNode(type: u32): void {
  if (type != RDB_LIST_QUICKLIST_2) {
    if (readString()) addPack(takeZiplist(PROBLEM_ZIPLIST));
    return;
  }
  const container = readLength();
  if (!readString()) return;
  if (container == CONTAINER_PACKED) addPack(takeListpack(PROBLEM_LISTPACK));
  else if (container == CONTAINER_PLAIN) {
    // Only a large element has a node of its own.
    const data = textLength == 0 ? 0 : copyText();
    if (data == 0) problemNote(PROBLEM_QUICKLIST);
    else addNode(data, textLength, 1, NODE_PLAIN);
  } else problemNote(PROBLEM_QUICKLIST);
}

function readAll(type: u32): void {
  if (type == RDB_LIST_ZIPLIST) {
    if (readString()) addPack(takeZiplist(PROBLEM_LIST_ZIPLIST));
    return;
  }
  const count = readCount();
  for (let i: u32 = 0; i < count && problem == 0; i++) {
    if (type != RDB_LIST) readNode(type);
    else if (readString()) push(textPtr, textLength);
    if (problem == 0 && isBuiltPaged(batchBytes)) pageBatch();
  }
}

/** A list; 0 if there is a problem. No undo log may be open. */
export function decodeList(type: u32): u32 {
  if (listStart(false) == 0) return refuse(0, PROBLEM_MEMORY);
  resetAddedNodes();
  paged = 0;
  batchBytes = 0;
  readAll(type);
  if (problem == 0 && paged != 0) {
    if (listNodes(VIEW_LIST) != 0) pageBatch();
    listEncoding = ENCODING_PAGED;
    if (problem == 0) return paged;
  }
  if (problem == 0 && listCount(VIEW_LIST) == 0) problemNote(PROBLEM_EMPTY);
  if (problem != 0) {
    let node = listHead(VIEW_LIST);
    while (node != 0) {
      const next = nodeNext(node);
      nodeFree(node);
      node = next;
    }
    if (paged != 0) while (listFreeSome(ENCODING_PAGED, paged, u32.MAX_VALUE));
    return 0;
  }
  listSettleEnd(VIEW_LIST, false, listNodes(VIEW_LIST));
  listPack(false);
  const value = listFinish();
  listEncoding = finishedEncoding;
  return value;
}
