/**
 * Strings as the commands that recreate them.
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
import { keyEntry } from "../../rewrite/items";
import {
  bulk,
  bulkInteger,
  bulkKey,
  bulkWord,
  command,
} from "../../rewrite/out";
import { goOnAt, place } from "../../rewrite/progress";

/** Bytes of a longer string are written piece by piece. */
const TEXT_BYTES_MAX: u32 = 256 * 1024;

export function writeString(entry: u32): bool {
  const body = entryBody(entry);
  const isInline = (entryFlags(entry) & ENTRY_INLINE) != 0;
  const isText = !isInline && entryEncoding(entry) != ENCODING_INT;
  if (isText && load<u32>(body, 4) > TEXT_BYTES_MAX) {
    return writeText(load<u32>(body), load<u32>(body, 4));
  }
  command(3);
  bulkWord("SET");
  bulkKey(entry);
  if (isText) bulk(load<u32>(body), load<u32>(body, 4));
  else if (isInline) bulk(body, entryInlineLength(entry));
  else bulkInteger(load<i64>(body));
  return false;
}

/** Writes a piece of a long text, the last one first: that makes room for the others. */
function writeText(text: u32, length: u32): bool {
  const end = place == 0 ? length : place;
  const start = end > TEXT_BYTES_MAX ? end - TEXT_BYTES_MAX : 0;
  command(4);
  bulkWord("SETRANGE");
  bulkKey(keyEntry);
  bulkInteger(start);
  bulk(text + start, end - start);
  goOnAt(0, start);
  return start != 0;
}
