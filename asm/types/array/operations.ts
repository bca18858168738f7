/** The operations of arrays (types/table.ts). */
import { ENCODING_PAGED, entryIsPaged, valuePtr } from "../../keyspace/entry";
import { BulkLoad } from "../../paged/bulk_load";
import { pagedOwn } from "../../paged/layout";
import { pagedOperations } from "../../paged/operations";
import { pagedUsage } from "../../paged/value";
import { RDB_ARRAY } from "../../rdb/layout";
import { goOnUnlessZero, part, place } from "../../rewrite/progress";
import { registerRdbType, registerType } from "../table";
import { arrayCheck } from "./check";
import { arrayDigest } from "./commands/digest";
import { arrayDefrag } from "./defrag";
import { addArrayKernels } from "./lane";
import { arrayCopy, arrayFreeSome, arrayLengthOf, arrayUsage } from "./mod";
import { pagedRewrite, pagedSaveFrom } from "./paged_transfer";
import {
  arrayWeight,
  pagedAbsorb,
  pagedArrayCheck,
  pagedArrayCopy,
  pagedArrayFreeSome,
  pagedArrayLoaded,
  pagedArrayNew,
} from "./paged_value";
import { decodeArray } from "./rdb_decode";
import { encodeArray, encodeArrayFrom } from "./rdb_encode";
import { writeArray } from "./rewrite";
import { TYPE_ARRAY } from "./tag";

@unmanaged
export class ArrayOperations {
  length(encoding: u32, value: u32): u32 {
    return arrayLengthOf(encoding, encoding == ENCODING_PAGED ? pagedOwn(value) : value);
  }

  memory(encoding: u32, value: u32): f64 {
    return encoding == ENCODING_PAGED ? pagedUsage(value) : arrayUsage(encoding, value);
  }

  copy(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? pagedArrayCopy(value) : arrayCopy(encoding, value);
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return encoding == ENCODING_PAGED ? pagedArrayFreeSome(value, limit) : arrayFreeSome(encoding, value, limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_ARRAY;
  }

  save(entry: u32, _rdbType: u32): void {
    if (!entryIsPaged(entry)) return encodeArray(valuePtr(entry));
    let rank: u32 = 0;
    do rank = pagedSaveFrom(entry, rank);
    while (rank != 0);
  }

  load(_rdbType: u32, _version: u32): u64 {
    return decodeArray();
  }

  rewrite(entry: u32): bool {
    return entryIsPaged(entry) ? pagedRewrite(entry) : writeArray(entry, valuePtr(entry));
  }

  digest(digest: u32, entry: u32): bool {
    arrayDigest(digest, entry);
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return entryIsPaged(entry) ? pagedArrayCheck(valuePtr(entry)) : arrayCheck(valuePtr(entry));
  }
}

function savePiece(entry: u32, _rdbType: u32): bool {
  return goOnUnlessZero(entryIsPaged(entry) ? pagedSaveFrom(entry, place) : encodeArrayFrom(valuePtr(entry), place, part));
}

export function registerArray(): void {
  const type = registerType<ArrayOperations>(TYPE_ARRAY);
  type.defrag = arrayDefrag;
  registerRdbType(TYPE_ARRAY, RDB_ARRAY);
  const paged = pagedOperations(TYPE_ARRAY);
  paged.weight = arrayWeight;
  paged.create = pagedArrayNew;
  paged.bulkLoad = (value: u32, entry: u32, progress: BulkLoad): bool => pagedAbsorb(value, valuePtr(entry), progress);
  paged.savePiece = savePiece;
  paged.loadRest = pagedArrayLoaded;
  addArrayKernels();
}
