/**
 * Sets with expiring members as Redis 8.12 writes them. Both types begin with the
 * earliest expiry (i64 ms).
 *
 *   RDB_SET_LISTPACK_EX   a listpack: member, expiry (0: none), member, …
 *   RDB_SET_TABLE_EX      length members, and for each: 0, or its expiry less the
 *                         earliest plus 1, as a length; the member
 */
import { free } from "../../base/memory";
import { tableLength, tableNew } from "../../structures/field_table/table";
import {
  lpFirst,
  lpGet,
  lpInt,
  lpLength,
  lpNext,
  lpPtr,
  lpView,
} from "../../structures/listpack";
import { WHEN_MAX } from "../hash/rdb_decode";
import {
  read64,
  readCount,
  readLength,
  readString,
  textLength,
  textPtr,
} from "../../rdb/input";
import { RDB_SET_LISTPACK_EX } from "../../rdb/layout";
import { refuse, takeListpack } from "../../rdb/packs";
import {
  problem,
  PROBLEM_EMPTY,
  PROBLEM_MEMBER_EXPIRY,
  PROBLEM_MEMORY,
  PROBLEM_SET_DUPLICATE,
  PROBLEM_SET_LISTPACK,
  problemNote,
} from "../../rdb/problem";
import { loadEnd, loadField } from "../hash/paged_convert";

function addMember(table: u32, member: u32, length: u32, whenMs: u64): void {
  if (whenMs > WHEN_MAX) problemNote(PROBLEM_MEMBER_EXPIRY);
  else loadField(table, member, length, member, 0, <i64>whenMs, PROBLEM_SET_DUPLICATE);
}

function readPackedMembers(table: u32): void {
  readString();
  const lp = takeListpack(PROBLEM_SET_LISTPACK);
  if (lp == 0) return;
  for (let member = lpFirst(lp); member != 0 && problem == 0;) {
    const expiry = lpNext(lp, member);
    if (expiry == 0 || !lpGet(expiry)) {
      problemNote(PROBLEM_SET_LISTPACK);
      break;
    }
    const whenMs = <u64>lpInt;
    lpView(member);
    addMember(table, lpPtr, lpLength, whenMs);
    member = lpNext(lp, expiry);
  }
  free(lp);
}

function readMembers(table: u32, firstMs: u64): void {
  for (let left = readCount(); left > 0 && problem == 0; left--) {
    const distance = readLength();
    if (distance != 0 && max<u64>(distance, firstMs) > WHEN_MAX) {
      problemNote(PROBLEM_MEMBER_EXPIRY);
    }
    const whenMs = distance == 0 ? 0 : max<u64>(firstMs + distance - 1, 1);
    if (readString()) addMember(table, textPtr, textLength, whenMs);
  }
}

/** Such a set, after `loadBegin`; 0 if there is a problem. No undo log may be open. */
export function decodeTimedSet(type: u32): u32 {
  const firstMs = read64();
  const table = tableNew();
  if (table == 0) return refuse(0, PROBLEM_MEMORY);
  if (type == RDB_SET_LISTPACK_EX) readPackedMembers(table);
  else readMembers(table, firstMs);
  if (tableLength(table) == 0) problemNote(PROBLEM_EMPTY);
  return loadEnd(table);
}
