/** The operations of strings (types/table.ts). Their `value` is the entry. */
import { alloc, usableSize } from "../../base/memory";
import { digestMix } from "../../base/sha1";
import {
  ENCODING_RAW,
  entryBody,
  entryBodyBytes,
  valuePtr,
} from "../../keyspace/entry";
import { entryFreeValue, isLongString } from "../../keyspace/entry_value";
import { readString } from "../../rdb/input";
import { RDB_BITMAP, RDB_STRING } from "../../rdb/layout";
import { loaded, registerRdbType, registerType } from "../table";
import { decodeBitmap } from "./decode_bitmap";
import { encodeString } from "./rdb_encode";
import { writeString } from "./rewrite";
import { stringLength, stringView, stringViewLength } from "./string";
import { TYPE_STRING } from "./tag";

@unmanaged
export class StringOperations {
  length(_encoding: u32, value: u32): u32 {
    return stringLength(value);
  }

  memory(_encoding: u32, value: u32): f64 {
    return isLongString(value) ? <f64>usableSize(valuePtr(value)) : 0;
  }

  /** Only a string in a block of its own is copied here. */
  copy(_encoding: u32, value: u32): u32 {
    const bytes = stringLength(value);
    const block = alloc(bytes);
    if (block != 0) memory.copy(block, valuePtr(value), bytes);
    return block;
  }

  freeSome(_encoding: u32, value: u32, _limit: u32): bool {
    entryFreeValue(value);
    return false;
  }

  rdbType(_entry: u32): u32 {
    return RDB_STRING;
  }

  save(entry: u32, _rdbType: u32): void {
    encodeString(entry);
  }

  load(rdbType: u32, _version: u32): u64 {
    if (rdbType == RDB_STRING) readString();
    else decodeBitmap();
    return loaded(ENCODING_RAW, 0);
  }

  rewrite(entry: u32): bool {
    return writeString(entry);
  }

  digest(digest: u32, entry: u32): bool {
    const text = stringView(entry);
    digestMix(digest, text, stringViewLength());
    return true;
  }

  /** The bytes fit the block that holds them. */
  check(_db: u32, entry: u32): u32 {
    const isLong = isLongString(entry);
    const block = isLong ? valuePtr(entry) : entry;
    const bytes = isLong
      ? stringLength(entry)
      : entryBody(entry) - entry + entryBodyBytes(entry);
    return bytes == 0 || bytes <= usableSize(block) ? 0 : 1;
  }
}

export function registerString(): void {
  const type = registerType<StringOperations>(TYPE_STRING);
  type.hasSizeClasses = true;
  registerRdbType(TYPE_STRING, RDB_STRING);
  registerRdbType(TYPE_STRING, RDB_BITMAP);
}
