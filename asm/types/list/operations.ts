/** The operations of lists (types/table.ts). */
import { sortAdd } from "../../commands/sort";
import { entryEncoding, valuePtr } from "../../keyspace/entry";
import {
  RDB_LIST,
  RDB_LIST_QUICKLIST,
  RDB_LIST_QUICKLIST_2,
  RDB_LIST_ZIPLIST,
} from "../../rdb/layout";
import { loaded, registerRdbType, registerType } from "../table";
import { listCheck } from "./check";
import { listDigest } from "./digest";
import {
  listWalk,
  listWalkEnd,
  listWalkLength,
  listWalkNext,
  listWalkPtr,
} from "./figures";
import { listCopy, listFreeSome, listLength, listUsage } from "./mod";
import { decodeList, listEncoding } from "./rdb_decode";
import { encodeList } from "./rdb_encode";
import { writeList } from "./rewrite";
import { TYPE_LIST } from "./tag";

@unmanaged
export class ListOperations {
  length(encoding: u32, value: u32): u32 {
    return listLength(encoding, value);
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

  rdbType(_entry: u32): u32 {
    return RDB_LIST_QUICKLIST_2;
  }

  save(entry: u32, _rdbType: u32): void {
    encodeList(entryEncoding(entry), valuePtr(entry));
  }

  load(rdbType: u32, _version: u32): u64 {
    const value = decodeList(rdbType);
    return loaded(listEncoding, value);
  }

  rewrite(entry: u32): bool {
    return writeList(entryEncoding(entry), valuePtr(entry));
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
  listWalk(entry);
  let found = listWalkNext();
  while (found > 0 && sortAdd(listWalkPtr(), listWalkLength())) {
    found = listWalkNext();
  }
  listWalkEnd();
  return found == 0;
}

export function registerList(): void {
  const type = registerType<ListOperations>(TYPE_LIST);
  type.hasSizeClasses = true;
  type.sortLoad = sortElements;
  registerRdbType(TYPE_LIST, RDB_LIST);
  registerRdbType(TYPE_LIST, RDB_LIST_ZIPLIST);
  registerRdbType(TYPE_LIST, RDB_LIST_QUICKLIST);
  registerRdbType(TYPE_LIST, RDB_LIST_QUICKLIST_2);
}
