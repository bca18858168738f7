/**
 * HGET and HGETALL of a compressed hash that stays in the second tier (tier/in_place.ts).
 * They read its stored form, which spares building the hash. HKEYS and HVALS do not, because
 * programs pair their replies, and a table has another order than its stored form.
 */
import { bytesEqual } from "../../base/bytes";
import { memoryNearLimit } from "../../base/memory";
import { laneDb, laneKeyHash } from "../../commands/lane_common";
import { VALUE_EXPIRES, VALUE_HEAD_BYTES } from "../../keyspace/stored_layout";
import { countLookup } from "../../keyspace/keyspace";
import { inputBegin, inputPause, inputResume, readCount, readString, textLength, textPtr, textSet } from "../../rdb/input";
import { RDB_HASH, RDB_HASH_LISTPACK } from "../../rdb/layout";
import { problemReset } from "../../rdb/problem";
import { argLength, argPtr } from "../../resp/frame";
import { replyBulk, replyMap, replyNull } from "../../resp/reply";
import { lpCount, lpFirst, lpLength, lpNext, lpPtr, lpView } from "../../structures/listpack";
import { peekedPayload, peekedTouch, tierPeek } from "../../tier/in_place";
import { payloadBytes } from "../../tier/record";
import { TYPE_HASH } from "./tag";

/** The stored listpack and its next element; 0 if the fields are stored one by one. */
let lp: u32 = 0;
let element: u32 = 0;
/** Where somebody else was reading RDB. */
let place: u64 = 0;

/** Begins to read the command's hash, and returns its number of fields; 0 if an ordinary lookup must follow. */
function open(): u32 {
  if (memoryNearLimit()) return 0;
  const record = tierPeek(laneDb, argPtr(1), argLength(1), laneKeyHash(), TYPE_HASH, false);
  if (record == 0) return 0;
  const stored = peekedPayload();
  const type = <u32>load<u8>(stored);
  if (type != RDB_HASH && type != RDB_HASH_LISTPACK) return 0;
  peekedTouch();
  countLookup(true);
  const headBytes = VALUE_HEAD_BYTES + (load<u8>(stored, 1) & VALUE_EXPIRES ? 8 : 0);
  problemReset();
  place = inputPause();
  inputBegin(stored + headBytes, payloadBytes(record) - headBytes);
  lp = 0;
  if (type == RDB_HASH) return readCount();
  readText();
  element = lpFirst(lp = textPtr);
  return lpCount(lp) >> 1;
}

/** Sets `textPtr` and `textLength` to the next field or value. */
function readText(): void {
  if (lp == 0) {
    if (!readString()) unreachable();
    return;
  }
  lpView(element);
  textSet(lpPtr, lpLength);
  element = lpNext(lp, element);
}

export function hashGetInTier(): bool {
  let left = open();
  if (left == 0) return false;
  for (; left != 0; left--) {
    readText();
    const isFound = textLength == argLength(2) && bytesEqual(textPtr, argPtr(2), textLength);
    readText();
    if (isFound) break;
  }
  if (left == 0) replyNull();
  else replyBulk(textPtr, textLength);
  inputResume(place);
  return true;
}

export function hashAllInTier(): bool {
  const count = open();
  if (count == 0) return false;
  replyMap(count);
  for (let left = count << 1; left != 0; left--) {
    readText();
    replyBulk(textPtr, textLength);
  }
  inputResume(place);
  return true;
}
