/**
 * Strings as RDB.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import {
  ENCODING_INT,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryFlags,
  entryInlineLength,
} from "../../keyspace/entry";
import { putInteger, putString } from "../../rdb/out";

export function encodeString(entry: u32): void {
  const body = entryBody(entry);
  if (entryEncoding(entry) == ENCODING_INT) putInteger(load<i64>(body));
  else if (entryFlags(entry) & ENTRY_INLINE) {
    putString(body, entryInlineLength(entry));
  } else putString(load<u32>(body), load<u32>(body, 4));
}
