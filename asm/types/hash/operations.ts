/** The operations of hashes (types/table.ts). */
import { allocCopy } from "../../base/blocks";
import { free, usableSize } from "../../base/memory";
import {
  ENCODING_HASHTABLE,
  ENCODING_PAGED,
  entryEncoding,
  entryIsPaged,
  valuePtr,
} from "../../keyspace/entry";
import { pagedCopy, pagedFreeSome, pagedUsage } from "../../paged/value";
import { VALKEY_HASH } from "../../rdb/dialect";
import {
  RDB_HASH,
  RDB_HASH_LISTPACK,
  RDB_HASH_LISTPACK_EX,
  RDB_HASH_LISTPACK_EX_OLD,
  RDB_HASH_METADATA,
  RDB_HASH_METADATA_OLD,
  RDB_HASH_TEMPLATE_ARRAY,
  RDB_HASH_TEMPLATE_ARRAY_REF,
  RDB_HASH_TEMPLATE_LISTPACK,
  RDB_HASH_TEMPLATE_LISTPACK_REF,
  RDB_HASH_VALKEY,
  RDB_HASH_ZIPLIST,
  RDB_HASH_ZIPMAP,
} from "../../rdb/layout";
import { goOnUnlessZero, partAndPlace } from "../../rewrite/progress";
import { tableCopy, tableDict, tableFreeSome, tableLength, tableUsage } from "../../structures/field_table/table";
import { lpBytes, lpCount } from "../../structures/listpack";
import { loaded, registerRdbType, registerType } from "../table";
import { hashCheck } from "./check";
import { hashDefrag } from "./defrag";
import { hashDigest, hashDigestField, hashScanNames } from "./digest";
import { hashCount, stepOf } from "./hash";
import { addHashKernels } from "./lane";
import { decodeHash, hashEncoding } from "./rdb_decode";
import {
  encodeListpack,
  hashRdbType,
  olderHashType,
  savedHashFits,
} from "./rdb_encode";
import { encodePairs } from "./rdb_pairs";
import { encodeDict, encodeDictFrom } from "./rdb_table";
import { writeHash } from "./rewrite";
import { TYPE_HASH } from "./tag";
import { pagedOperations } from "../../paged/operations";
import { pagedCount, pagedFieldsNew, pagedFieldsProbe } from "./paged";
import { hashBulkLoad, hashWeight, loadBegin } from "./paged_convert";
import { pagedFieldsRewrite, pagedFieldsSave, pagedFieldsSavePiece } from "./paged_save";

@unmanaged
export class HashOperations {
  length(encoding: u32, value: u32): u32 {
    if (encoding == ENCODING_HASHTABLE) return tableLength(value);
    return encoding == ENCODING_PAGED ? pagedCount(value) : lpCount(value) / stepOf(encoding);
  }

  memory(encoding: u32, value: u32): f64 {
    if (encoding == ENCODING_HASHTABLE) return tableUsage(value);
    if (encoding == ENCODING_PAGED) return pagedUsage(value);
    return <f64>usableSize(value);
  }

  copy(encoding: u32, value: u32): u32 {
    if (encoding == ENCODING_HASHTABLE) return tableCopy(value);
    if (encoding == ENCODING_PAGED) return pagedCopy(value);
    return allocCopy(value, lpBytes(value));
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    if (encoding == ENCODING_HASHTABLE) return tableFreeSome(value, limit);
    if (encoding == ENCODING_PAGED) return pagedFreeSome(value, limit);
    free(value);
    return false;
  }

  rdbType(entry: u32): u32 {
    return hashRdbType(entryEncoding(entry), valuePtr(entry));
  }

  save(entry: u32, rdbType: u32): void {
    const encoding = entryEncoding(entry);
    const value = valuePtr(entry);
    if (encoding == ENCODING_PAGED) pagedFieldsSave(value, rdbType);
    else if (encoding == ENCODING_HASHTABLE) encodeDict(tableDict(value), value, rdbType);
    else if (rdbType == hashRdbType(encoding, value)) encodeListpack(encoding, value);
    else encodePairs(value, rdbType == RDB_HASH_VALKEY);
  }

  load(rdbType: u32, _version: u32): u64 {
    loadBegin(TYPE_HASH);
    const value = decodeHash(rdbType);
    return loaded(hashEncoding, value);
  }

  rewrite(entry: u32): bool {
    if (entryIsPaged(entry)) return pagedFieldsRewrite(entry);
    return writeHash(entryEncoding(entry), valuePtr(entry));
  }

  digest(digest: u32, entry: u32): bool {
    hashDigest(digest, entry);
    return true;
  }

  check(db: u32, entry: u32): u32 {
    return <u32>hashCheck(db, entry);
  }
}

function memberDict(encoding: u32, value: u32): u32 {
  return encoding == ENCODING_HASHTABLE ? tableDict(value) : 0;
}

function savePiece(entry: u32, rdbType: u32): bool {
  if (entryIsPaged(entry)) return pagedFieldsSavePiece(entry, rdbType);
  return goOnUnlessZero(encodeDictFrom(tableDict(valuePtr(entry)), valuePtr(entry), rdbType, partAndPlace()));
}

export function registerHash(): void {
  const type = registerType<HashOperations>(TYPE_HASH);
  type.scanNames = hashScanNames;
  type.countNames = hashCount;
  type.digestElement = hashDigestField;
  type.isDivisible = (rdbType: u32, isForAikv: bool): bool => isForAikv || rdbType == RDB_HASH;
  type.defrag = hashDefrag;
  type.hasSizeClasses = true;
  type.olderRdbType = olderHashType;
  type.savedFits = savedHashFits;
  type.memberDict = memberDict;
  type.isMemberFirst = true;
  const paged = pagedOperations(TYPE_HASH);
  paged.weight = hashWeight;
  paged.create = (): u32 => pagedFieldsNew(TYPE_HASH);
  paged.bulkLoad = hashBulkLoad;
  paged.probe = pagedFieldsProbe;
  paged.savePiece = savePiece;
  addHashKernels();
  registerRdbType(TYPE_HASH, RDB_HASH);
  registerRdbType(TYPE_HASH, RDB_HASH_ZIPMAP);
  registerRdbType(TYPE_HASH, RDB_HASH_ZIPLIST);
  registerRdbType(TYPE_HASH, RDB_HASH_LISTPACK);
  registerRdbType(TYPE_HASH, RDB_HASH_LISTPACK_EX);
  registerRdbType(TYPE_HASH, RDB_HASH_LISTPACK_EX_OLD);
  registerRdbType(TYPE_HASH, RDB_HASH_METADATA);
  registerRdbType(TYPE_HASH, RDB_HASH_METADATA_OLD);
  registerRdbType(TYPE_HASH, RDB_HASH_TEMPLATE_LISTPACK);
  registerRdbType(TYPE_HASH, RDB_HASH_TEMPLATE_LISTPACK_REF);
  registerRdbType(TYPE_HASH, RDB_HASH_TEMPLATE_ARRAY);
  registerRdbType(TYPE_HASH, RDB_HASH_TEMPLATE_ARRAY_REF);
  registerRdbType(TYPE_HASH, VALKEY_HASH);
}
