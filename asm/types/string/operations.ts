/** The operations of strings (types/table.ts). Their `value` is the entry, or the head of a paged one. */
import { bytesMove } from "../../base/bytes";
import { alloc, usableSize } from "../../base/memory";
import { addKeepingKernel, addReadingKernel, addWritingKernel, Keys } from "../../commands/kernels";
import { ENCODING_PAGED, ENCODING_RAW, entryBody, entryBodyBytes, entryIsPaged, valuePtr } from "../../keyspace/entry";
import { entryFreeValue, entryLength, isLongString } from "../../keyspace/entry_value";
import { BULK_STEP_BYTES, BulkLoad } from "../../paged/bulk_load";
import { pagedBytesCheck, pagedSaveBytes } from "../../paged/bytes";
import { pagedOperations } from "../../paged/operations";
import { pagesInTier } from "../../paged/tier_swap";
import { pagedCopy, pagedFreeSome, pagedUsage, pagingIsEager } from "../../paged/value";
import { readString } from "../../rdb/input";
import { RDB_BITMAP, RDB_STRING } from "../../rdb/layout";
import { putStringPiece } from "../../rdb/long_string";
import { frameArgc } from "../../resp/frame";
import { goOnAt, place } from "../../rewrite/progress";
import { hllLooksRight } from "../../structures/hyperloglog";
import { loaded, registerRdbType, registerType } from "../table";
import { decodeBitmap } from "./decode_bitmap";
import { stringDigest } from "./digest";
import {
  laneAddInteger,
  laneAppend,
  laneDecrby,
  laneGet,
  laneGetdel,
  laneGetex,
  laneGetrange,
  laneIncrby,
  laneIncrbyfloat,
  laneMget,
  laneMset,
  laneSet,
  laneSetex,
  laneSetnx,
  laneSetrange,
  laneStrlen,
} from "./lane";
import { laneBitcount, laneBitpos, laneGetbit, lanePfadd, lanePfcount, laneSetbit } from "./lane_bits";
import { pagedStringLength, pagedStringNew, pagedWrite, UNEDITED_BYTES_MIN } from "./paged";
import { pagedRewrite } from "./paged_rewrite";
import { encodeString } from "./rdb_encode";
import { writeString } from "./rewrite";
import { stringLength, stringView, stringViewLength } from "./string";
import { hasOwnBlock, isEdited } from "./string_edit";
import { TYPE_STRING } from "./tag";

@unmanaged
export class StringOperations {
  length(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? pagedStringLength(value) : stringLength(value);
  }

  memory(encoding: u32, value: u32): f64 {
    if (encoding == ENCODING_PAGED) return pagedUsage(value);
    return isLongString(value) ? <f64>usableSize(valuePtr(value)) : 0;
  }

  /** A string in the entry's own block is not copied here. */
  copy(encoding: u32, value: u32): u32 {
    if (encoding == ENCODING_PAGED) return pagedCopy(value);
    const bytes = stringLength(value);
    const block = alloc(bytes);
    if (block != 0) bytesMove(block, valuePtr(value), bytes);
    return block;
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    if (encoding == ENCODING_PAGED) return pagedFreeSome(value, limit);
    entryFreeValue(value);
    return false;
  }

  rdbType(_entry: u32): u32 {
    return RDB_STRING;
  }

  save(entry: u32, _rdbType: u32): void {
    if (!entryIsPaged(entry)) return encodeString(entry);
    let offset: u32 = 0;
    do offset = pagedSaveBytes(valuePtr(entry), 0, entryLength(entry), offset);
    while (offset != 0);
  }

  load(rdbType: u32, _version: u32): u64 {
    if (rdbType == RDB_STRING) readString();
    else decodeBitmap();
    return loaded(ENCODING_RAW, 0);
  }

  rewrite(entry: u32): bool {
    return entryIsPaged(entry) ? pagedRewrite(valuePtr(entry)) : writeString(entry);
  }

  digest(digest: u32, entry: u32): bool {
    stringDigest(digest, entry);
    return true;
  }

  /** The bytes fit the block that holds them. */
  check(_db: u32, entry: u32): u32 {
    if (entryIsPaged(entry)) return pagedBytesCheck(valuePtr(entry), entryLength(entry));
    const isLong = isLongString(entry);
    const block = isLong ? valuePtr(entry) : entry;
    const bytes = isLong
      ? stringLength(entry)
      : entryBody(entry) - entry + entryBodyBytes(entry);
    return bytes == 0 || bytes <= usableSize(block) ? 0 : 1;
  }
}

/** A HyperLogLog stays whole, and so does a string that is not edited, unless it is long and above a store. */
function weight(entry: u32): f64 {
  if (!hasOwnBlock(entry)) return 0;
  const length = stringLength(entry);
  const gains = isEdited(entry) || !pagesInTier && (length >= UNEDITED_BYTES_MIN || pagingIsEager());
  return gains && !hllLooksRight(valuePtr(entry), length) ? <f64>length : 0;
}

function bulkLoad(paged: u32, entry: u32, progress: BulkLoad): bool {
  const text = stringView(entry);
  const length = stringViewLength();
  for (let at = <u32>progress.place; at < length && !progress.pausesAt(paged, at); at += BULK_STEP_BYTES) {
    pagedWrite(paged, pagedStringLength(paged), text + at, min<u32>(length - at, BULK_STEP_BYTES));
    progress.spend(BULK_STEP_BYTES);
  }
  return true;
}

function savePiece(entry: u32, _rdbType: u32): bool {
  const value = valuePtr(entry);
  const length = entryLength(entry);
  goOnAt(0, entryIsPaged(entry) ? pagedSaveBytes(value, 0, length, place) : putStringPiece(value, length, place));
  return place != 0;
}

export function registerString(): void {
  const type = registerType<StringOperations>(TYPE_STRING);
  type.hasSizeClasses = true;
  registerRdbType(TYPE_STRING, RDB_STRING);
  registerRdbType(TYPE_STRING, RDB_BITMAP);
  const paging = pagedOperations(TYPE_STRING);
  paging.weight = weight;
  paging.create = pagedStringNew;
  paging.bulkLoad = bulkLoad;
  paging.savePiece = savePiece;
  addReadingKernel("get", laneGet);
  addKeepingKernel("set", laneSet).isReplacing = true;
  addReadingKernel("mget", laneMget, Keys.All);
  addKeepingKernel("mset", laneMset, Keys.EveryOther);
  addKeepingKernel("incr", (): bool => frameArgc == 2 && laneAddInteger(1));
  addKeepingKernel("decr", (): bool => frameArgc == 2 && laneAddInteger(-1));
  addKeepingKernel("incrby", laneIncrby);
  addReadingKernel("strlen", laneStrlen);
  addWritingKernel("setex", (): bool => laneSetex(1000)).isReplacing = true;
  addWritingKernel("psetex", (): bool => laneSetex(1)).isReplacing = true;
  addKeepingKernel("setnx", laneSetnx);
  addWritingKernel("getdel", laneGetdel);
  addWritingKernel("getex", laneGetex);
  addKeepingKernel("append", laneAppend);
  addReadingKernel("getrange", laneGetrange);
  addReadingKernel("substr", laneGetrange);
  addKeepingKernel("setrange", laneSetrange);
  addKeepingKernel("decrby", laneDecrby);
  addKeepingKernel("incrbyfloat", laneIncrbyfloat);
  addReadingKernel("getbit", laneGetbit);
  addKeepingKernel("setbit", laneSetbit);
  addReadingKernel("bitcount", laneBitcount);
  addReadingKernel("bitpos", laneBitpos);
  addKeepingKernel("pfadd", lanePfadd);
  addReadingKernel("pfcount", lanePfcount);
}
