/** The operations of JSON documents (types/table.ts). */
import { ENCODING_RAW } from "../../keyspace/entry";
import { RDB_JSON } from "../../rdb/layout";
import { loaded, registerModule, registerRdbType, registerType } from "../table";
import { jsonBytes, jsonCopy, jsonFree, jsonHandle, jsonText, jsonUsage } from "./json";
import { decodeDocument } from "./rdb_decode";
import {
  JSON_MODULE,
  JSON_VERSION_CBOR,
  JSON_VERSION_INDEXED,
  JSON_VERSION_TEXT,
  JSON_VERSION_TREE,
} from "./rdb_encode";
import { TYPE_JSON } from "./tag";

@unmanaged
export class JsonOperations {
  length(_encoding: u32, _value: u32): u32 {
    return 0;
  }

  memory(_encoding: u32, value: u32): f64 {
    return jsonUsage(value);
  }

  copy(_encoding: u32, value: u32): u32 {
    return jsonCopy(value);
  }

  freeSome(_encoding: u32, value: u32, _limit: u32): bool {
    jsonFree(value);
    return false;
  }

  rdbType(_entry: u32): u32 {
    return RDB_JSON;
  }

  /** Callers pass the text to `putDocument`, because the host may have to supply it. */
  save(_entry: u32, _rdbType: u32): void {
    unreachable();
  }

  load(rdbType: u32, version: u32): u64 {
    decodeDocument(rdbType, version);
    return loaded(ENCODING_RAW, 0);
  }

  /** Callers pass the text to `commandsText`. */
  rewrite(_entry: u32): bool {
    return unreachable();
  }

  /** The host adds the tree. */
  digest(_digest: u32, _entry: u32): bool {
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return (jsonHandle(entry) != 0 || jsonText(entry) != 0) && jsonBytes(entry) >= 0 ? 0 : 1;
  }
}

export function registerJson(): void {
  registerType<JsonOperations>(TYPE_JSON);
  registerRdbType(TYPE_JSON, RDB_JSON);
  const versions = 1 << JSON_VERSION_TREE | 1 << JSON_VERSION_INDEXED |
    1 << JSON_VERSION_TEXT | 1 << JSON_VERSION_CBOR;
  registerModule(TYPE_JSON, JSON_MODULE, versions);
}
