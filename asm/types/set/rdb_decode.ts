/** Sets from RDB. */
import { free } from "../../base/memory";
import {
  ENCODING_HASHTABLE,
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  ENCODING_TABLE,
} from "../../keyspace/entry";
import { lpCount, lpFirst, lpLength, lpNext, lpPtr, lpView } from "../../structures/listpack";
import { intsetAt, intsetIsSound, intsetLength } from "./intset";
import {
  memberAdd,
  memberAddInteger,
  NOTHING,
  OUT_OF_MEMORY,
  setBelongsIntset,
  setBelongsPacked,
  workEncoding,
  workForget,
  workFree,
  workNew,
  workPtr,
} from "./member";
import { copyText, readCount, readString, textLength, textPtr } from "../../rdb/input";
import { decodeHash } from "../hash/rdb_decode";
import { decodeTimedSet } from "./rdb_decode_timed";
import {
  RDB_SET,
  RDB_SET_INTSET,
  RDB_SET_LISTPACK_EX,
  RDB_SET_METADATA,
  RDB_SET_TABLE_EX,
} from "../../rdb/layout";
import {
  countVerified,
  isUnique,
  refuse,
  takeListpack,
} from "../../rdb/packs";
import {
  problem,
  PROBLEM_EMPTY,
  PROBLEM_INTSET,
  PROBLEM_MEMORY,
  PROBLEM_SET_DUPLICATE,
  PROBLEM_SET_LISTPACK,
  problemNote,
} from "../../rdb/problem";
import { ENCODING_INTSET, TYPE_SET } from "./tag";
import { buildAddText, buildBegin, buildKeep } from "./build";
import { loadBegin, loadedPaged } from "../hash/paged_convert";

/** Encoding of the set that `decodeSet` made last. */
export let setEncoding: u32 = 0;

function added(result: i32): void {
  if (result == NOTHING) problemNote(PROBLEM_SET_DUPLICATE);
  else if (result == OUT_OF_MEMORY) problemNote(PROBLEM_MEMORY);
}

/** The set that the work has become; 0, and the work freed, if there is a problem. */
function finish(): u32 {
  if (problem != 0) {
    workFree();
    return 0;
  }
  setEncoding = workEncoding;
  return workPtr;
}

function readMembers(): u32 {
  const count = readCount();
  if (problem == 0 && count == 0) problemNote(PROBLEM_EMPTY);
  if (problem != 0) return 0;
  for (let i: u32 = 0; i < count; i++) {
    if (!readString()) break;
    if (i == 0) {
      const encoding = setBelongsIntset(count)
        ? ENCODING_INTSET
        : ENCODING_HASHTABLE;
      if (!buildBegin(encoding)) return refuse(0, PROBLEM_MEMORY);
    }
    added(buildAddText(textPtr, textLength));
    if (problem != 0) break;
  }
  if (workPtr != 0) buildKeep();
  return finish();
}

function readIntset(): u32 {
  if (!readString()) return 0;
  countVerified();
  if (!intsetIsSound(textPtr, textLength)) return refuse(0, PROBLEM_INTSET);
  const count = intsetLength(textPtr);
  if (setBelongsIntset(count)) {
    setEncoding = ENCODING_INTSET;
    return copyText();
  }
  const intset = textPtr;
  if (!workNew(ENCODING_HASHTABLE)) problemNote(PROBLEM_MEMORY);
  for (let i: u32 = 0; i < count && problem == 0; i++) {
    added(memberAddInteger(intsetAt(intset, i)));
  }
  return finish();
}

function readPack(): u32 {
  if (!readString()) return 0;
  const lp = takeListpack(PROBLEM_SET_LISTPACK);
  if (lp == 0) return 0;
  const count = lpCount(lp);
  if (count == 0) return refuse(lp, PROBLEM_EMPTY);
  if (!isUnique(lp, 1)) return refuse(lp, PROBLEM_SET_LISTPACK);
  if (setBelongsPacked(count)) {
    setEncoding = ENCODING_LISTPACK;
    return lp;
  }
  if (!workNew(ENCODING_HASHTABLE)) problemNote(PROBLEM_MEMORY);
  for (let p = lpFirst(lp); p != 0 && problem == 0; p = lpNext(lp, p)) {
    lpView(p);
    added(memberAdd(lpPtr, lpLength));
  }
  free(lp);
  return finish();
}

/** A set; 0 if there is a problem. No undo log may be open. */
export function decodeSet(type: u32): u32 {
  workForget();
  if (type == RDB_SET_METADATA || type == RDB_SET_LISTPACK_EX || type == RDB_SET_TABLE_EX) {
    loadBegin(TYPE_SET);
    const set = type == RDB_SET_METADATA ? decodeHash(type) : decodeTimedSet(type);
    setEncoding = loadedPaged != 0 ? ENCODING_PAGED : ENCODING_TABLE;
    return set;
  }
  if (type == RDB_SET_INTSET) return readIntset();
  return type == RDB_SET ? readMembers() : readPack();
}
