/** The operations of sets (types/table.ts). */
import { allocCopy } from "../../base/blocks";
import { addKeepingKernel, addReadingKernel, addWritingKernel } from "../../commands/kernels";
import { sortAdd } from "../../commands/sort";
import {
  ENCODING_HASHTABLE,
  ENCODING_PAGED,
  ENCODING_TABLE,
  entryEncoding,
  entryIsPaged,
  valuePtr,
} from "../../keyspace/entry";
import { BulkLoad } from "../../paged/bulk_load";
import { pagedCopy } from "../../paged/value";
import {
  RDB_SET,
  RDB_SET_INTSET,
  RDB_SET_LISTPACK,
  RDB_SET_LISTPACK_EX,
  RDB_SET_METADATA,
  RDB_SET_TABLE_EX,
} from "../../rdb/layout";
import { goOnUnlessZero, partAndPlace } from "../../rewrite/progress";
import { dictNew } from "../../structures/dict/dict";
import { walkFreeSome } from "../../structures/dict/dict_walk";
import { KIND_MEMBER } from "../../structures/dict/element";
import { lpBytes } from "../../structures/listpack";
import { loaded, registerRdbType, registerType } from "../table";
import { setCheck } from "./check";
import { intsetBytes } from "./intset";
import {
  laneSadd,
  laneScard,
  laneSismember,
  laneSmembers,
  laneSmismember,
  laneSpop,
  laneSrandmember,
  laneSrem,
} from "./lane";
import { setDefrag } from "./defrag";
import { setDigest, setDigestMember, setScanNames } from "./digest";
import { eachBegin, eachNext } from "./each";
import { memberCount, putNew, setFreeSome, viewAsText, viewLength, viewPtr } from "./member";
import { setUsage } from "./mod";
import { decodeSet, setEncoding } from "./rdb_decode";
import { encodeSet, encodeSetFrom, savedSetFits, setRdbType } from "./rdb_encode";
import { writeSet } from "./rewrite";
import { setCard } from "./set";
import { ENCODING_INTSET, TYPE_SET } from "./tag";
import { pagedOperations } from "../../paged/operations";
import { pagedAdd, pagedFieldsNew, pagedFieldsProbe } from "../hash/paged";
import { bulkLoadDict, dictWeight, hashBulkLoad } from "../hash/paged_convert";
import { pagedFieldsRewrite, pagedFieldsSave, pagedFieldsSavePiece } from "../hash/paged_save";
import { tableCopy, tableDict } from "../../structures/field_table/table";
import { probeElement } from "../../keyspace/paging_probe";

@unmanaged
export class SetOperations {
  length(encoding: u32, value: u32): u32 {
    return memberCount(encoding, value);
  }

  memory(encoding: u32, value: u32): f64 {
    return setUsage(encoding, value);
  }

  copy(encoding: u32, value: u32): u32 {
    if (encoding == ENCODING_INTSET) return allocCopy(value, intsetBytes(value));
    if (encoding == ENCODING_TABLE) return tableCopy(value);
    if (encoding == ENCODING_PAGED) return pagedCopy(value);
    if (encoding != ENCODING_HASHTABLE) return allocCopy(value, lpBytes(value));
    const dict = dictNew(KIND_MEMBER);
    if (dict == 0) return 0;
    eachBegin(encoding, value);
    while (eachNext()) {
      if (putNew(dict, viewPtr, viewLength)) continue;
      while (walkFreeSome(dict, 1 << 30));
      return 0;
    }
    return dict;
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return setFreeSome(encoding, value, limit);
  }

  rdbType(entry: u32): u32 {
    return setRdbType(entryEncoding(entry), valuePtr(entry));
  }

  save(entry: u32, rdbType: u32): void {
    if (entryIsPaged(entry)) pagedFieldsSave(valuePtr(entry), rdbType);
    else encodeSet(entryEncoding(entry), valuePtr(entry), rdbType);
  }

  load(rdbType: u32, _version: u32): u64 {
    const value = decodeSet(rdbType);
    return loaded(setEncoding, value);
  }

  rewrite(entry: u32): bool {
    if (entryIsPaged(entry)) return pagedFieldsRewrite(entry);
    return writeSet(entryEncoding(entry), valuePtr(entry));
  }

  digest(digest: u32, entry: u32): bool {
    setDigest(digest, entry);
    return true;
  }

  check(db: u32, entry: u32): u32 {
    return <u32>setCheck(db, entry);
  }
}

/** Passes the elements to SORT. */
function sortElements(entry: u32): bool {
  eachBegin(entryEncoding(entry), valuePtr(entry));
  while (eachNext()) {
    viewAsText();
    if (!sortAdd(viewPtr, viewLength)) return false;
  }
  return true;
}

function memberDict(encoding: u32, value: u32): u32 {
  return encoding == ENCODING_HASHTABLE ? value : 0;
}

function weight(entry: u32): f64 {
  const encoding = entryEncoding(entry);
  if (encoding == ENCODING_TABLE) return dictWeight(tableDict(valuePtr(entry)), true);
  return encoding == ENCODING_HASHTABLE ? dictWeight(valuePtr(entry), false) : 0;
}

function bulkLoad(paged: u32, entry: u32, progress: BulkLoad): bool {
  if (entryEncoding(entry) == ENCODING_TABLE) return hashBulkLoad(paged, entry, progress);
  if (entryEncoding(entry) == ENCODING_HASHTABLE) return bulkLoadDict(paged, valuePtr(entry), 0, progress);
  eachBegin(entryEncoding(entry), valuePtr(entry));
  while (eachNext()) {
    viewAsText();
    if (!pagedAdd(paged, viewPtr, viewLength, 0, 0, 0)) return false;
  }
  return true;
}

function savePiece(entry: u32, rdbType: u32): bool {
  if (entryIsPaged(entry)) return pagedFieldsSavePiece(entry, rdbType);
  return goOnUnlessZero(encodeSetFrom(entryEncoding(entry), valuePtr(entry), rdbType, partAndPlace()));
}

export function registerSet(): void {
  const type = registerType<SetOperations>(TYPE_SET);
  type.scanNames = setScanNames;
  type.countNames = setCard;
  type.digestElement = setDigestMember;
  type.isDivisible = (rdbType: u32, isForAikv: bool): bool => isForAikv || rdbType == RDB_SET;
  type.defrag = setDefrag;
  type.hasSizeClasses = true;
  type.savedFits = savedSetFits;
  type.sortLoad = sortElements;
  type.memberDict = memberDict;
  const paged = pagedOperations(TYPE_SET);
  paged.weight = weight;
  paged.create = (): u32 => pagedFieldsNew(TYPE_SET);
  paged.bulkLoad = bulkLoad;
  paged.probe = pagedFieldsProbe;
  paged.savePiece = savePiece;
  registerRdbType(TYPE_SET, RDB_SET);
  registerRdbType(TYPE_SET, RDB_SET_INTSET);
  registerRdbType(TYPE_SET, RDB_SET_LISTPACK);
  registerRdbType(TYPE_SET, RDB_SET_METADATA);
  registerRdbType(TYPE_SET, RDB_SET_LISTPACK_EX);
  registerRdbType(TYPE_SET, RDB_SET_TABLE_EX);
  addKeepingKernel("sadd", laneSadd).probe = probeElement;
  addWritingKernel("srem", laneSrem).probe = probeElement;
  addWritingKernel("spop", laneSpop);
  addReadingKernel("scard", laneScard);
  addReadingKernel("sismember", laneSismember).probe = probeElement;
  addReadingKernel("smembers", laneSmembers);
  addReadingKernel("smismember", laneSmismember);
  addReadingKernel("srandmember", laneSrandmember);
}
