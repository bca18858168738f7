/** The operations of sorted sets (types/table.ts). */
import { free, usableSize } from "../../base/memory";
import { sortAdd } from "../../commands/sort";
import { ENCODING_LISTPACK, ENCODING_PAGED, entryEncoding, entryIsPaged, valuePtr } from "../../keyspace/entry";
import { BulkLoad } from "../../paged/bulk_load";
import { pagedOperations } from "../../paged/operations";
import { pagedFreeSome, pagedUsage } from "../../paged/value";
import {
  RDB_ZSET,
  RDB_ZSET_2,
  RDB_ZSET_LISTPACK,
  RDB_ZSET_ZIPLIST,
} from "../../rdb/layout";
import { goOnUnlessZero, place } from "../../rewrite/progress";
import { loaded, registerRdbType, registerType } from "../table";
import { zsetCheck } from "./check";
import { zsetDefrag } from "./defrag";
import { zsetDigest } from "./digest";
import { addGeoKernels } from "./geo/lane";
import { addMemberKernels } from "./lane";
import { addRangeKernels } from "./lane_range";
import { largeDict, largeFreeSome, largeUsage, largeWeight } from "./large";
import { zsetCopy, zsetLength } from "./mod";
import { pagedCreate, pagedProbe } from "./paged";
import { pagedBulkLoad } from "./paged_fill";
import { pagedRewrite, pagedSave, pagedSavePiece } from "./paged_save";
import { decodeScored, scoredEncoding } from "./rdb_decode";
import { encodeLargeAfter, encodeScored } from "./rdb_encode";
import { writeScored } from "./rewrite";
import { ENCODING_SKIPLIST, TYPE_ZSET } from "./tag";
import { walkFrom, walkLength, walkNext, walkPtr } from "./walk";

@unmanaged
export class ZsetOperations {
  length(encoding: u32, value: u32): u32 {
    return zsetLength(encoding, value);
  }

  memory(encoding: u32, value: u32): f64 {
    if (encoding == ENCODING_PAGED) return pagedUsage(value);
    return encoding == ENCODING_LISTPACK
      ? <f64>usableSize(value)
      : largeUsage(value);
  }

  copy(encoding: u32, value: u32): u32 {
    return zsetCopy(encoding, value);
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    if (encoding == ENCODING_PAGED) return pagedFreeSome(value, limit);
    if (encoding != ENCODING_LISTPACK) return largeFreeSome(value, limit);
    free(value);
    return false;
  }

  rdbType(entry: u32): u32 {
    return entryEncoding(entry) == ENCODING_LISTPACK ? RDB_ZSET_LISTPACK : RDB_ZSET_2;
  }

  save(entry: u32, _rdbType: u32): void {
    if (entryIsPaged(entry)) pagedSave(valuePtr(entry));
    else encodeScored(entryEncoding(entry), valuePtr(entry));
  }

  load(rdbType: u32, _version: u32): u64 {
    const value = decodeScored(rdbType);
    return loaded(scoredEncoding, value);
  }

  rewrite(entry: u32): bool {
    if (entryIsPaged(entry)) return pagedRewrite(valuePtr(entry));
    return writeScored(entryEncoding(entry), valuePtr(entry));
  }

  digest(digest: u32, entry: u32): bool {
    zsetDigest(digest, entry);
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return zsetCheck(entry) ? 0 : 1;
  }
}

/** Passes the elements to SORT. */
function sortElements(entry: u32): bool {
  walkFrom(entryEncoding(entry), valuePtr(entry), 0, false);
  while (walkNext()) if (!sortAdd(walkPtr, walkLength)) return false;
  return true;
}

function memberDict(encoding: u32, value: u32): u32 {
  return encoding == ENCODING_SKIPLIST ? largeDict(value) : 0;
}

function savePiece(entry: u32, _rdbType: u32): bool {
  if (entryIsPaged(entry)) return pagedSavePiece(valuePtr(entry));
  return goOnUnlessZero(encodeLargeAfter(valuePtr(entry), place));
}

function registerPaging(): void {
  const paging = pagedOperations(TYPE_ZSET);
  paging.weight = (entry: u32): f64 =>
    entryEncoding(entry) == ENCODING_SKIPLIST ? largeWeight(valuePtr(entry)) : 0;
  paging.create = pagedCreate;
  paging.bulkLoad = (paged: u32, entry: u32, progress: BulkLoad): bool =>
    pagedBulkLoad(paged, entryEncoding(entry), valuePtr(entry), progress);
  paging.probe = pagedProbe;
  paging.savePiece = savePiece;
}

export function registerZset(): void {
  const type = registerType<ZsetOperations>(TYPE_ZSET);
  type.isDivisible = (rdbType: u32, isForAikv: bool): bool => isForAikv || rdbType == RDB_ZSET_2;
  type.defrag = zsetDefrag;
  type.hasSizeClasses = true;
  type.sortLoad = sortElements;
  type.memberDict = memberDict;
  registerPaging();
  addMemberKernels();
  addRangeKernels();
  addGeoKernels();
  registerRdbType(TYPE_ZSET, RDB_ZSET);
  registerRdbType(TYPE_ZSET, RDB_ZSET_2);
  registerRdbType(TYPE_ZSET, RDB_ZSET_ZIPLIST);
  registerRdbType(TYPE_ZSET, RDB_ZSET_LISTPACK);
}
