/** The operations of lists (types/table.ts). */
import { addKeepingKernel, addReadingKernel, addWritingKernel, Keys } from "../../commands/kernels";
import { sortAdd } from "../../commands/sort";
import { ENCODING_PAGED, entryEncoding, entryIsPaged, valuePtr } from "../../keyspace/entry";
import { BulkLoad } from "../../paged/bulk_load";
import { pagedTree, treeLength } from "../../paged/layout";
import { pagedOperations } from "../../paged/operations";
import {
  RDB_LIST,
  RDB_LIST_QUICKLIST,
  RDB_LIST_QUICKLIST_2,
  RDB_LIST_ZIPLIST,
} from "../../rdb/layout";
import { goOnUnlessZero, place } from "../../rewrite/progress";
import { lpCount } from "../../structures/listpack";
import { loaded, registerRdbType, registerType } from "../table";
import { listCheck } from "./check";
import { listDefrag } from "./defrag";
import { listDigest } from "./digest";
import {
  listWalk,
  listWalkEnd,
  listWalkLength,
  listWalkNext,
  listWalkPtr,
} from "./figures";
import { listOf } from "./forms";
import { listCopy, listFreeSome, listUsage } from "./mod";
import { listCount } from "./node";
import { pagedListNew } from "./paged";
import { listWeight, pagedAppendNodes, pagedRewrite, pagedSaveFrom } from "./paged_transfer";
import { decodeList, listEncoding } from "./rdb_decode";
import { encodeList, encodeNodesFrom } from "./rdb_encode";
import { writeList } from "./rewrite";
import {
  laneBlockingPop,
  laneLindex,
  laneLlen,
  laneLmove,
  laneLpos,
  laneLrange,
  laneLrem,
  laneLset,
  laneLtrim,
  lanePop,
  lanePush,
  lanePushx,
  laneRpoplpush,
} from "./lane";
import { ENCODING_QUICKLIST, TYPE_LIST } from "./tag";

@unmanaged
export class ListOperations {
  length(encoding: u32, value: u32): u32 {
    if (encoding == ENCODING_QUICKLIST) return listCount(value);
    if (encoding == ENCODING_PAGED) return treeLength(pagedTree(value, 0));
    return value != 0 ? lpCount(value) : 0;
  }

  memory(encoding: u32, value: u32): f64 {
    return listUsage(encoding, value);
  }

  copy(encoding: u32, value: u32): u32 {
    return listCopy(encoding, value);
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return listFreeSome(encoding, value, limit);
  }

  rdbType(entry: u32): u32 {
    // The number of nodes of a paged list would not be known in advance.
    return entryIsPaged(entry) ? RDB_LIST : RDB_LIST_QUICKLIST_2;
  }

  save(entry: u32, _rdbType: u32): void {
    if (!entryIsPaged(entry)) return encodeList(entryEncoding(entry), valuePtr(entry));
    let index: u32 = 0;
    do index = pagedSaveFrom(entry, index);
    while (index != 0);
  }

  load(rdbType: u32, _version: u32): u64 {
    const value = decodeList(rdbType);
    return loaded(listEncoding, value);
  }

  rewrite(entry: u32): bool {
    return entryIsPaged(entry) ? pagedRewrite(entry) : writeList(entryEncoding(entry), valuePtr(entry));
  }

  digest(digest: u32, entry: u32): bool {
    return listDigest(digest, entry);
  }

  check(_db: u32, entry: u32): u32 {
    return listCheck(entry);
  }
}

/** Passes the elements to SORT. */
function sortElements(entry: u32): bool {
  listWalk(entry, 0);
  let found = listWalkNext();
  while (found > 0 && sortAdd(listWalkPtr(), listWalkLength())) {
    found = listWalkNext();
  }
  listWalkEnd();
  return found == 0;
}

function bulkLoad(paged: u32, entry: u32, progress: BulkLoad): bool {
  pagedAppendNodes(paged, listOf(entry), progress);
  return true;
}

function savePiece(entry: u32, _rdbType: u32): bool {
  return goOnUnlessZero(entryIsPaged(entry) ? pagedSaveFrom(entry, place) : encodeNodesFrom(valuePtr(entry), place));
}

export function registerList(): void {
  const type = registerType<ListOperations>(TYPE_LIST);
  type.isDivisible = (rdbType: u32, isForAikv: bool): bool =>
    isForAikv || rdbType == RDB_LIST || rdbType == RDB_LIST_QUICKLIST_2;
  type.defrag = listDefrag;
  type.hasSizeClasses = true;
  type.sortLoad = sortElements;
  const paged = pagedOperations(TYPE_LIST);
  paged.weight = listWeight;
  paged.create = pagedListNew;
  paged.bulkLoad = bulkLoad;
  paged.savePiece = savePiece;
  registerRdbType(TYPE_LIST, RDB_LIST);
  registerRdbType(TYPE_LIST, RDB_LIST_ZIPLIST);
  registerRdbType(TYPE_LIST, RDB_LIST_QUICKLIST);
  registerRdbType(TYPE_LIST, RDB_LIST_QUICKLIST_2);
  addKeepingKernel("lpush", (): bool => lanePush(true));
  addKeepingKernel("rpush", (): bool => lanePush(false));
  addWritingKernel("lpop", (): bool => lanePop(true));
  addWritingKernel("rpop", (): bool => lanePop(false));
  addReadingKernel("llen", laneLlen);
  addReadingKernel("lrange", laneLrange);
  addWritingKernel("lrem", laneLrem);
  addWritingKernel("lmove", laneLmove, Keys.FirstTwo);
  addWritingKernel("rpoplpush", laneRpoplpush, Keys.FirstTwo);
  addReadingKernel("lindex", laneLindex);
  addWritingKernel("blpop", (): bool => laneBlockingPop(true), Keys.AllButLast);
  addWritingKernel("brpop", (): bool => laneBlockingPop(false), Keys.AllButLast);
  addReadingKernel("lpos", laneLpos);
  addKeepingKernel("lset", laneLset);
  addWritingKernel("ltrim", laneLtrim);
  addKeepingKernel("lpushx", (): bool => lanePushx(true));
  addKeepingKernel("rpushx", (): bool => lanePushx(false));
}
