/** Verifies the invariants of a set. The codes tell the checks apart; 0 means valid. */
import { dictCheck } from "../../keyspace/check";
import { ENCODING_HASHTABLE, ENCODING_LISTPACK, entryEncoding, valuePtr } from "../../keyspace/entry";
import { lpBytes, lpValidate } from "../../structures/listpack";
import { hashCheck } from "../hash/check";
import { intsetBytes, intsetIsSound } from "./intset";
import { ENCODING_INTSET, entryIsTimedSet } from "./tag";

/** Checks the structure of the set's encoding. */
export function setCheck(db: u32, entry: u32): i32 {
  const encoding = entryEncoding(entry);
  const set = valuePtr(entry);
  if (entryIsTimedSet(entry)) return hashCheck(db, entry);
  if (encoding == ENCODING_HASHTABLE) return dictCheck(set);
  if (encoding == ENCODING_INTSET) return intsetIsSound(set, intsetBytes(set)) ? 0 : 90;
  return encoding == ENCODING_LISTPACK && lpValidate(set, lpBytes(set)) ? 0 : 91;
}
