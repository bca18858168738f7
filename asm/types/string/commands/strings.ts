/** Replies of string commands that would cost their handlers several calls. */
import { entryIsPaged, valuePtr } from "../../../keyspace/entry";
import { pagedRead } from "../../../paged/bytes";
import { replyBulk, replyBulkRoom, replyInteger } from "../../../resp/reply";
import { stringLength, stringSum, stringView, viewLength, viewPtr } from "../string";

/** Replies with the string an entry holds. */
export function stringReply(entry: u32): void {
  if (entryIsPaged(entry)) return stringRangeReply(entry, 0, stringLength(entry));
  stringView(entry);
  replyBulk(viewPtr, viewLength);
}

/** Replies with bytes that a string has. A paged one may throw after half a reply. */
export function stringRangeReply(entry: u32, offset: u32, length: u32): void {
  if (!entryIsPaged(entry)) return replyBulk(stringView(entry) + offset, length);
  const room = replyBulkRoom(length);
  if (room != 0) pagedRead(valuePtr(entry), offset, length, room);
}

/** Replies with what the last successful `stringAdd` arrived at. */
export function stringSumReply(): void {
  replyInteger(stringSum);
}
