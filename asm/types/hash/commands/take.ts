/** HGETDEL: fields whose values are replied, and which are gone then. */
import { touched } from "../../../keyspace/touched";
import { argLength, argPtr } from "../../../resp/frame";
import { replyNull } from "../../../resp/reply";
import { FIELD_EXPIRED, FIELD_FOUND, hashTake } from "../hash";
import { hashGetReply } from "./hashes";

/**
 * Replies with the values of `count` fields in the frame from an argument on, and
 * takes the fields out; one past its time stays, and is replied as none. Returns
 * how many were taken, or -1 when out of memory (only while an undo log is open).
 * A hash that becomes empty is the caller's to delete.
 */
export function hashGetDelete(
  db: u32,
  entry: u32,
  first: u32,
  count: u32,
): i32 {
  let taken: u32 = 0;
  for (let i = first; i < first + count; i++) {
    const name = argPtr(i);
    const length = argLength(i);
    const found = hashGetReply(entry, name, length);
    if (found == FIELD_EXPIRED) replyNull();
    if (found != FIELD_FOUND) continue;
    if (hashTake(db, entry, name, length) < 0) return -1;
    taken++;
  }
  if (taken != 0) touched(db, entry, taken);
  return <i32>taken;
}
