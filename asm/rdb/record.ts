/** A key as a snapshot has it: its database where that changes, expiry, access, type, key, value. */
import { frequency, idleSeconds } from "../keyspace/clock";
import {
  entryExpires,
  entryKey,
  entryKeyLength,
  entryWhen,
} from "../keyspace/entry";
import {
  OPCODE_EXPIRETIME_MS,
  OPCODE_FREQ,
  OPCODE_IDLE,
  OPCODE_SELECTDB,
  RDB_JSON,
  RDB_MODULE_2,
  RDB_STRING,
} from "./layout";
import { put64Bits, putByte, putLength, putString } from "./out";
import { entryOperations, TypeOperations } from "../types/table";

/** How records tell of accesses, as `maxmemory-policy` wants it. */
export const ACCESS_NONE: u32 = 0;
export const ACCESS_IDLE: u32 = 1;
export const ACCESS_FREQUENCY: u32 = 2;

/**
 * Readers of records: AiKv, which knows all we have, and older ones. To these
 * documents are strings of their text, and streams have no producers. Redis 7.0 knows no
 * fields that expire.
 */
export const FORM_AIKV: u32 = 0;
export const FORM_REDIS_7_4: u32 = 1;
export const FORM_REDIS_7_0: u32 = 2;
/** As 7.4, and it knows arrays, vector sets and producers. */
export const FORM_REDIS_8_8: u32 = 3;
/** As Redis 7.4, with a type of its own for fields that expire. */
export const FORM_VALKEY_9_0: u32 = 4;

const NO_DATABASE: u32 = 0xffffffff;

let access: u32 = ACCESS_NONE;
let form: u32 = FORM_AIKV;
let lastDb: u32 = NO_DATABASE;

/** Before the first record. */
export function recordsBegin(accessKind: u32, reader: u32): void {
  access = accessKind;
  form = reader;
  lastDb = NO_DATABASE;
}

/** Idle time or frequency of an entry, as its record tells it; 0 if that does not. */
export function recordAccess(entry: u32): u32 {
  if (access == ACCESS_IDLE) return idleSeconds(entry);
  return access == ACCESS_FREQUENCY ? frequency(entry) : 0;
}

/** All that stands before a value; `whenMs` 0: it does not expire. */
function recordHead(
  db: u32,
  whenMs: i64,
  accessed: u32,
  type: u32,
  key: u32,
  keyLength: u32,
): void {
  if (db != lastDb) {
    putByte(OPCODE_SELECTDB);
    putLength(db);
    lastDb = db;
  }
  keyHead(access, whenMs, accessed, type, key, keyLength);
}

/** `recordHead` without the database; `access` says what `accessed` tells. */
export function keyHead(
  access: u32,
  whenMs: i64,
  accessed: u32,
  type: u32,
  key: u32,
  keyLength: u32,
): void {
  if (whenMs != 0) {
    putByte(OPCODE_EXPIRETIME_MS);
    put64Bits(<u64>whenMs);
  }
  if (access == ACCESS_IDLE) {
    putByte(OPCODE_IDLE);
    putLength(accessed);
  } else if (access == ACCESS_FREQUENCY) {
    putByte(OPCODE_FREQ);
    putByte(accessed);
  }
  putByte(type);
  putString(key, keyLength);
}

/** `json-export-format redisjson`: every reader gets documents as RedisJSON's values. */
let exportsModuleDocuments: bool = false;

export function rdbExportModuleDocuments(value: bool): void {
  exportsModuleDocuments = value;
}

/** The type that a document is written as. */
export function documentType(form: u32): u32 {
  if (exportsModuleDocuments) return RDB_MODULE_2;
  return form == FORM_AIKV ? RDB_JSON : RDB_STRING;
}

/** The type that an entry is written as: an older one if the reader does not know its own. */
export function typeFor(entry: u32, form: u32): u32 {
  const operations = entryOperations(entry);
  return typeInForm(operations, operations.rdbType(entry), form);
}

/** `typeFor` of a value that AiKv writes as this type. */
// @ts-ignore: decorator
@inline
export function typeInForm(operations: TypeOperations, type: u32, form: u32): u32 {
  const older = operations.olderRdbType;
  return form != FORM_AIKV && older ? older(type, form) : type;
}

/** Where the reader knows no fields that expire, there must be none (`fieldExpiresAny`). */
export function recordWrite(db: u32, entry: u32): void {
  entryOperations(entry).save(entry, recordBegin(db, entry));
}

/** Writes all of a record but its value, and returns the value's type. */
// @ts-ignore: decorator
@inline
export function recordBegin(db: u32, entry: u32): u32 {
  const operations = entryOperations(entry);
  const type = typeInForm(operations, operations.rdbType(entry), form);
  const saveAux = operations.saveAux;
  if (saveAux) saveAux(entry, type);
  recordHead(
    db,
    entryExpires(entry) ? entryWhen(entry) : 0,
    recordAccess(entry),
    type,
    entryKey(entry),
    entryKeyLength(entry),
  );
  return type;
}
