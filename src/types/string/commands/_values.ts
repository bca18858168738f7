/** Helpers that the string commands share. */

import {
  type LongDouble,
  longDoubleFromInteger,
} from "../../../base/long_double.ts";
import {
  longDoubleAt,
  NUMBER_TEXT_BYTES_MAX,
} from "../../../framework/long_double.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { ENCODING_INT, TYPE_STRING } from "../../../core/mod.ts";

/**
 * Replies with the string of an entry, null if there is none (0). If it is no
 * string, replies WRONGTYPE and returns false.
 */
export function replyString(call: Call, entry: number): boolean {
  if (entry === 0) {
    call.reply.null();
    return true;
  }
  if (!call.checkType(entry, TYPE_STRING)) return false;
  call.x.stringReply(entry);
  return true;
}

/** Digits of a 64-bit integer with its sign. */
export const INTEGER_BYTES_MAX = 20;

/** `stringSetDigits` of the core: the key expires when it did, or never. */
export const KEEP_EXPIRY = -1n;
export const NO_EXPIRY = 0n;

/** The number with a fraction that a string holds, or null. */
export function longDoubleIn(call: Call, entry: number): LongDouble | null {
  const { x } = call;
  if (x.entryEncoding(entry) === ENCODING_INT) {
    return longDoubleFromInteger(x.stringInt(entry));
  }
  const length = x.stringLength(entry) >>> 0;
  // The view of a paged string is a copy.
  if (length > NUMBER_TEXT_BYTES_MAX) return null;
  return longDoubleAt(call, x.stringView(entry), length);
}

/** How long the client's output is: what `needAfterReply` may go back to. */
export function replyMark(call: Call): number {
  const output = call.x.outputSelected();
  return output === 0 ? 0 : call.x.outputLength(output);
}

/**
 * As `Keyspace.need`, for a command that must write its reply before it changes
 * the value: takes the reply back before the command fails.
 */
export function needAfterReply(
  call: Call,
  mark: number,
  result: number,
): number {
  if (result === 0) {
    const output = call.x.outputSelected();
    if (output !== 0) call.x.outputTruncate(output, mark);
  }
  return call.keyspace.need(result);
}

/**
 * Deletes the key, if there is one (not 0): for GETDEL, or because the expiry that it
 * was to get has passed already. `isLazy` has others told `UNLINK`.
 */
export function deleteAtOnce(
  call: Call,
  entry: number,
  isLazy: boolean,
  mark: number = replyMark(call),
): void {
  if (entry === 0) return;
  needAfterReply(call, mark, call.x.deleteEntry(call.db, entry));
  if (call.services.effects.isRecording) {
    call.rewrite([isLazy ? "UNLINK" : "DEL", call.effectArg(1)]);
  }
  call.notify("generic", "del", 1);
}

/** `deleteAtOnce` instead of storing a value: that counts as expired, as in Redis 8. */
export function expireAtOnce(
  call: Call,
  entry: number,
  isLazy: boolean,
  mark?: number,
): void {
  call.keyspace.stats.expiredKeys++;
  deleteAtOnce(call, entry, isLazy, mark);
}

/** Tells listeners that the key at this argument holds another string. */
export function notifyStored(
  call: Call,
  index: number,
  isNew: boolean,
  event: string,
): void {
  if (isNew) call.notify("new", "new", index);
  call.notify("string", event, index);
}

/** The same for a string that has taken the place of a value; `old` is `typeOf` that one. */
export function notifySet(call: Call, index: number, old: number): void {
  call.notifyPut(old, index);
  call.notify("string", "set", index);
}

/** Longest string that the core makes. */
const STRING_BYTES_MAX = 0xffe00000;

/** Longest string that a command may make. A log or a master may have had a higher limit. */
export function stringBytesMax(call: Call): number {
  return call.isReplay
    ? STRING_BYTES_MAX
    : call.services.config.values.protoMaxBulkLen;
}

/** Whether a string may not be as long as this; if so, replies the error. */
export function isTooLong(call: Call, bytes: number | bigint): boolean {
  if (bytes <= stringBytesMax(call)) return false;
  call.reply.error(errors.STRING_TOO_LONG);
  return true;
}
