/** The operations of arrays (types/table.ts). */
import { valuePtr } from "../../keyspace/entry";
import { RDB_ARRAY } from "../../rdb/layout";
import { loaded, registerRdbType, registerType } from "../table";
import { arrayCheck } from "./check";
import { arrayDigest } from "./commands/digest";
import { arrayCopy, arrayFreeSome, arrayLengthOf, arrayUsage } from "./mod";
import { decodeArray } from "./rdb_decode";
import { encodeArray } from "./rdb_encode";
import { writeArray } from "./rewrite";
import { ENCODING_SLICED_ARRAY, TYPE_ARRAY } from "./tag";

@unmanaged
export class ArrayOperations {
  length(encoding: u32, value: u32): u32 {
    return arrayLengthOf(encoding, value);
  }

  memory(encoding: u32, value: u32): f64 {
    return arrayUsage(encoding, value);
  }

  copy(encoding: u32, value: u32): u32 {
    return arrayCopy(encoding, value);
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return arrayFreeSome(encoding, value, limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_ARRAY;
  }

  save(entry: u32, _rdbType: u32): void {
    encodeArray(valuePtr(entry));
  }

  load(_rdbType: u32, _version: u32): u64 {
    return loaded(ENCODING_SLICED_ARRAY, decodeArray());
  }

  rewrite(entry: u32): bool {
    return writeArray(entry, valuePtr(entry));
  }

  digest(digest: u32, entry: u32): bool {
    arrayDigest(digest, entry);
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return arrayCheck(valuePtr(entry));
  }
}

export function registerArray(): void {
  registerType<ArrayOperations>(TYPE_ARRAY);
  registerRdbType(TYPE_ARRAY, RDB_ARRAY);
}
