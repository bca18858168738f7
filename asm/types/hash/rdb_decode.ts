/** Hashes from RDB, those of which fields expire included. */
import { free } from "../../base/memory";
import { ENCODING_HASHTABLE, ENCODING_LISTPACK, ENCODING_PAGED } from "../../keyspace/entry";
import { hashBelongsSmall } from "./limits";
import {
  EXPIRY_STEP,
  packExpire,
  packFind,
  packNext,
  packPut,
  packToTable,
  PLAIN_STEP,
} from "./pack";
import { tableNew } from "../../structures/field_table/table";
import { lpAppend, lpCount, lpFirst, lpGet, lpInt, lpNew, lpNext } from "../../structures/listpack";
import { VALKEY_HASH } from "../../rdb/dialect";
import {
  isTemplateType,
  templateBegin,
  templateEnd,
  templateField,
  templateFieldLength,
  templateNext,
} from "./rdb_templates";
import {
  read64,
  readCount,
  readLength,
  readString,
  textLength,
  textPtr,
} from "../../rdb/input";
import {
  RDB_HASH,
  RDB_HASH_LISTPACK,
  RDB_HASH_LISTPACK_EX,
  RDB_HASH_LISTPACK_EX_OLD,
  RDB_HASH_METADATA,
  RDB_HASH_METADATA_OLD,
  RDB_HASH_ZIPMAP,
  RDB_SET_METADATA,
} from "../../rdb/layout";
import {
  isUnique,
  longestOf,
  refuse,
  takeListpack,
  takeZiplist,
  takeZipmap,
  zipmapLongest,
} from "../../rdb/packs";
import {
  problem,
  PROBLEM_EMPTY,
  PROBLEM_EXPIRY,
  PROBLEM_HASH_DUPLICATE,
  PROBLEM_HASH_LISTPACK,
  PROBLEM_HASH_ZIPLIST,
  PROBLEM_LENGTH,
  PROBLEM_MEMORY,
  PROBLEM_ZIPMAP,
  problemNote,
} from "../../rdb/problem";
import { ENCODING_LISTPACK_EX } from "./tag";
import { loadedPaged, loadEnd, loadField } from "./paged_convert";

/** Times beyond 48 bits are none (Redis: EB_EXPIRE_TIME_MAX). */
export const WHEN_MAX: u64 = 0xffffffffffff;

/** Encoding of the hash that `decodeHash` made last. */
export let hashEncoding: u32 = 0;

/** A listpack becomes a table, and is freed; 0 when out of memory. */
function tableOf(lp: u32, step: u32): u32 {
  const table = packToTable(lp, step);
  free(lp);
  if (table == 0) problemNote(PROBLEM_MEMORY);
  hashEncoding = ENCODING_HASHTABLE;
  return table;
}

/** A sound listpack as a hash, kept small where it belongs. */
function finishPack(lp: u32, step: u32, longest: u32, code: u32): u32 {
  if (lp == 0) return 0;
  const count = lpCount(lp);
  if (count == 0) return refuse(lp, PROBLEM_EMPTY);
  if (count % step != 0) return refuse(lp, code);
  if (!isUnique(lp, step)) {
    return refuse(lp, problem != 0 ? problem : code);
  }
  if (!hashBelongsSmall(count / step, longest)) return tableOf(lp, step);
  hashEncoding = step == PLAIN_STEP ? ENCODING_LISTPACK : ENCODING_LISTPACK_EX;
  return lp;
}

/** Whether every third element is a time, the fields in order of them, 0 last. */
function hasOrderedExpiries(lp: u32): bool {
  if (lpCount(lp) % EXPIRY_STEP != 0) return false;
  let before: i64 = 1;
  for (let p = lpFirst(lp); p != 0; p = packNext(lp, p, EXPIRY_STEP)) {
    if (!lpGet(lpNext(lp, lpNext(lp, p)))) return false;
    const whenMs = lpInt;
    if (whenMs < 0 || <u64>whenMs > WHEN_MAX) return false;
    if (whenMs != 0 ? before == 0 || whenMs < before : false) return false;
    before = whenMs;
  }
  return true;
}

function readPack(type: u32): u32 {
  if (type == RDB_HASH_LISTPACK_EX) read64();
  if (!readString()) return 0;
  if (type == RDB_HASH_LISTPACK) {
    const code = PROBLEM_HASH_LISTPACK;
    return finishPack(takeListpack(code), PLAIN_STEP, 0, code);
  }
  if (type == RDB_HASH_ZIPMAP) {
    const lp = takeZipmap(PROBLEM_ZIPMAP);
    return finishPack(lp, PLAIN_STEP, zipmapLongest, PROBLEM_ZIPMAP);
  }
  if (type == RDB_HASH_LISTPACK_EX || type == RDB_HASH_LISTPACK_EX_OLD) {
    const code = PROBLEM_HASH_LISTPACK;
    const lp = takeListpack(code);
    if (lp != 0 && !hasOrderedExpiries(lp)) return refuse(lp, code);
    return finishPack(lp, EXPIRY_STEP, 0, code);
  }
  const lp = takeZiplist(PROBLEM_HASH_ZIPLIST);
  const longest = lp == 0 ? 0 : longestOf(lp);
  return finishPack(lp, PLAIN_STEP, longest, PROBLEM_HASH_ZIPLIST);
}

/** The field whose value is to be read. */
let name: u32 = 0;
let nameLength: u32 = 0;

/** Reads field and value; the value is the string last read then. */
function readPair(): bool {
  if (!readString()) return false;
  name = textPtr;
  nameLength = textLength;
  return readString();
}

/** `readPair` of a hash with a template. */
function readTemplatePair(): bool {
  const isRead = templateNext();
  name = templateField;
  nameLength = templateFieldLength;
  return isRead;
}

/** Adds the pair read to a table. */
function addPair(table: u32, whenMs: i64): void {
  loadField(table, name, nameLength, textPtr, textLength, whenMs, PROBLEM_HASH_DUPLICATE);
}

/** The large hash that `addPair` has filled; 0 after a problem. */
function finishTable(table: u32): u32 {
  hashEncoding = loadedPaged != 0 ? ENCODING_PAGED : ENCODING_HASHTABLE;
  return loadEnd(table);
}

/** Fields and values one by one, small for as long as they may be. */
function readPairs(count: u32, hasTemplate: bool): u32 {
  if (problem == 0 && count == 0) problemNote(PROBLEM_EMPTY);
  if (problem != 0) return 0;
  let lp: u32 = 0;
  let table: u32 = 0;
  if (hashBelongsSmall(count, 0)) lp = lpNew();
  else table = tableNew();
  if (lp == 0 && table == 0) return refuse(0, PROBLEM_MEMORY);
  for (let i: u32 = 0; i < count; i++) {
    if (!(hasTemplate ? readTemplatePair() : readPair())) break;
    if (
      table == 0 && !hashBelongsSmall(count, max<u32>(nameLength, textLength))
    ) {
      if (!isUnique(lp, PLAIN_STEP)) problemNote(PROBLEM_HASH_DUPLICATE);
      else table = packToTable(lp, PLAIN_STEP);
      if (table == 0) {
        problemNote(PROBLEM_MEMORY);
        break;
      }
      free(lp);
      lp = 0;
    }
    if (table != 0) addPair(table, 0);
    else lp = appendPair(lp);
    if (problem != 0) break;
  }
  if (problem != 0) free(lp);
  else if (lp != 0) return finishPack(lp, PLAIN_STEP, 0, PROBLEM_HASH_DUPLICATE);
  return finishTable(table);
}

/** Appends the pair read; the listpack, whole or not. */
function appendPair(lp: u32): u32 {
  const withName = lpAppend(lp, name, nameLength);
  if (withName != 0) {
    lp = withName;
    const withValue = lpAppend(lp, textPtr, textLength);
    if (withValue != 0) return withValue;
  }
  problemNote(PROBLEM_MEMORY);
  return lp;
}

/** Reads the next pair, with its expiry, counted from the first; 0: it has none. */
function readExpiringPair(type: u32, firstMs: u64): u64 {
  let whenMs: u64 = 0;
  if (type != VALKEY_HASH) {
    whenMs = readLength();
    if (whenMs != 0) whenMs += firstMs - 1;
  }
  readPair();
  if (type == VALKEY_HASH) {
    whenMs = read64();
    if (<i64>whenMs == -1) return 0;
  }
  if (whenMs > WHEN_MAX) problemNote(PROBLEM_EXPIRY);
  return whenMs;
}

/** Fields, each with its expiry. */
function readExpiring(type: u32): u32 {
  const firstMs = type == RDB_HASH_METADATA_OLD || type == VALKEY_HASH
    ? 1
    : read64();
  const count = readCount();
  if (problem == 0 && count == 0) problemNote(PROBLEM_EMPTY);
  if (problem != 0) return 0;
  const isSet = type == RDB_SET_METADATA;
  const isSmall = !isSet && hashBelongsSmall(count, 0);
  let lp = isSmall ? lpNew() : 0;
  let table: u32 = lp == 0 ? tableNew() : 0;
  if (lp == 0 && table == 0) return refuse(0, PROBLEM_MEMORY);
  for (let i: u32 = 0; i < count; i++) {
    const whenMs = readExpiringPair(type, firstMs);
    if (problem != 0) break;
    // A member has no value.
    if (isSet && textLength != 0) problemNote(PROBLEM_LENGTH);
    if (lp != 0 && !hashBelongsSmall(count, max<u32>(nameLength, textLength))) {
      table = tableOf(lp, EXPIRY_STEP);
      lp = 0;
    }
    if (problem != 0) break;
    if (lp != 0) lp = addExpiring(lp, <i64>whenMs);
    else addPair(table, <i64>whenMs);
    if (problem != 0) break;
  }
  if (problem != 0) free(lp);
  if (problem != 0 || lp == 0) return finishTable(table);
  hashEncoding = ENCODING_LISTPACK_EX;
  return lp;
}

/** Adds the pair read where its expiry belongs; the listpack, whole or not. */
function addExpiring(lp: u32, whenMs: i64): u32 {
  if (packFind(lp, name, nameLength, EXPIRY_STEP) != 0) {
    problemNote(PROBLEM_HASH_DUPLICATE);
    return lp;
  }
  const longer = packPut(
    lp,
    name,
    nameLength,
    textPtr,
    textLength,
    EXPIRY_STEP,
    false,
  );
  if (longer == 0) {
    problemNote(PROBLEM_MEMORY);
    return lp;
  }
  if (whenMs == 0) return longer;
  const at = packFind(longer, name, nameLength, EXPIRY_STEP);
  const ordered = packExpire(longer, at, whenMs);
  if (ordered == 0) problemNote(PROBLEM_MEMORY);
  return ordered == 0 ? longer : ordered;
}

/** A hash, or the table of a set, after `loadBegin`; 0 if there is a problem. No undo log may be open. */
export function decodeHash(type: u32): u32 {
  if (type == RDB_HASH) return readPairs(readCount(), false);
  if (isTemplateType(type)) {
    const hash = readPairs(templateBegin(type), true);
    templateEnd();
    return hash;
  }
  const isExpiring = type == RDB_HASH_METADATA ||
    type == RDB_HASH_METADATA_OLD || type == RDB_SET_METADATA ||
    type == VALKEY_HASH;
  if (isExpiring) return readExpiring(type);
  return readPack(type);
}
