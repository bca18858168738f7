/** The operations of sets (types/table.ts). */
import { sortAdd } from "../../commands/sort";
import {
  ENCODING_HASHTABLE,
  entryEncoding,
  valuePtr,
} from "../../keyspace/entry";
import {
  RDB_SET,
  RDB_SET_INTSET,
  RDB_SET_LISTPACK,
  RDB_SET_LISTPACK_EX,
  RDB_SET_METADATA,
  RDB_SET_TABLE_EX,
} from "../../rdb/layout";
import { loaded, registerRdbType, registerType } from "../table";
import { setCheck } from "./check";
import { setDigest } from "./digest";
import { eachBegin, eachNext } from "./each";
import { setFreeSome, viewAsText, viewLength, viewPtr } from "./member";
import { setCopy, setLength, setUsage } from "./mod";
import { decodeSet, setEncoding } from "./rdb_decode";
import { encodeSet, savedSetFits, setRdbType } from "./rdb_encode";
import { writeSet } from "./rewrite";
import { TYPE_SET } from "./tag";

@unmanaged
export class SetOperations {
  length(encoding: u32, value: u32): u32 {
    return setLength(encoding, value);
  }

  memory(encoding: u32, value: u32): f64 {
    return setUsage(encoding, value);
  }

  copy(encoding: u32, value: u32): u32 {
    return setCopy(encoding, value);
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return setFreeSome(encoding, value, limit);
  }

  rdbType(entry: u32): u32 {
    return setRdbType(entryEncoding(entry), valuePtr(entry));
  }

  save(entry: u32, _rdbType: u32): void {
    encodeSet(entryEncoding(entry), valuePtr(entry));
  }

  load(rdbType: u32, _version: u32): u64 {
    const value = decodeSet(rdbType);
    return loaded(setEncoding, value);
  }

  rewrite(entry: u32): bool {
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

export function registerSet(): void {
  const type = registerType<SetOperations>(TYPE_SET);
  type.hasSizeClasses = true;
  type.savedFits = savedSetFits;
  type.sortLoad = sortElements;
  type.memberDict = memberDict;
  registerRdbType(TYPE_SET, RDB_SET);
  registerRdbType(TYPE_SET, RDB_SET_INTSET);
  registerRdbType(TYPE_SET, RDB_SET_LISTPACK);
  registerRdbType(TYPE_SET, RDB_SET_METADATA);
  registerRdbType(TYPE_SET, RDB_SET_LISTPACK_EX);
  registerRdbType(TYPE_SET, RDB_SET_TABLE_EX);
}
