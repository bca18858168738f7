/** Replies of entries of a stream, in one call a stream. */
import {
  cursorLast,
  cursorNext,
  cursorStart,
  entryFields,
  entryMs,
  entrySeq,
  fieldName,
  fieldNext,
  fieldsStart,
  fieldValue,
} from "../cursor";
import { idCompare, STREAM_LAST } from "../layout";
import { lengthOf } from "../stream";
import { lpLength, lpPtr, lpView } from "../../../structures/listpack";
import {
  replyArray,
  replyBulk,
  replyDeferred,
  replyDeferredArray,
  replyInteger,
} from "../../../resp/reply";
import { outputWritten } from "../../../resp/output";
import { budgetSpend, streamBudgetHasRoom } from "./budget";
import { END, ID, idDecrement, idSet, replyId, START } from "./ids";

/** Replies the entry the cursor is at: its ID, and its fields and values. */
export function replyEntry(): void {
  replyArray(2);
  replyContent();
}

/** As `replyEntry`, and how long ago and how often the entry was delivered before. */
export function replyDelivered(idleMs: i64, deliveries: i64): void {
  replyArray(4);
  replyContent();
  replyInteger(idleMs);
  replyInteger(deliveries);
}

function replyContent(): void {
  replyId(entryMs, entrySeq);
  const fields = entryFields;
  replyArray(fields << 1);
  if (fields == 0) return;
  fieldsStart();
  for (let i: u32 = 0;;) {
    lpView(fieldName());
    replyBulk(lpPtr, lpLength);
    lpView(fieldValue());
    replyBulk(lpPtr, lpLength);
    if (++i == fields) return;
    fieldNext();
  }
}

/** Replies an array of at most `count` entries (0: all) from START to END. */
export function streamRangeReply(
  stream: u32,
  count: f64,
  reverse: bool,
): void {
  const header = replyDeferred();
  cursorStart(
    stream,
    load<u64>(START),
    load<u64>(START, 8),
    load<u64>(END),
    load<u64>(END, 8),
    reverse,
  );
  let entries: u32 = 0;
  while (cursorNext()) {
    replyEntry();
    entries++;
    if (count != 0 && <f64>entries >= count) break;
  }
  replyDeferredArray(header, entries);
}

/** XREAD of one stream: at most `count` entries (0: all) from START on, within the budget. */
export function streamReadReply(stream: u32, count: f64): void {
  const header = replyDeferred();
  cursorStart(stream, load<u64>(START), load<u64>(START, 8), u64.MAX_VALUE, u64.MAX_VALUE, false);
  let entries: u32 = 0;
  while (mayRead(entries, count) && cursorNext()) {
    const start = outputWritten();
    replyEntry();
    budgetSpend(start);
    entries++;
  }
  replyDeferredArray(header, entries);
}

/** Whether another entry of a stream fits `count` (0: no limit) and the command's budget. */
export function mayRead(entries: u32, count: f64): bool {
  return (count == 0 || <f64>entries < count) && streamBudgetHasRoom();
}

/** START and END span everything. */
export function streamRangeAll(): void {
  idSet(START, 0, 0);
  idSet(END, u64.MAX_VALUE, u64.MAX_VALUE);
}

/** START and END span what comes behind the ID register. */
export function streamRangeAfter(): void {
  const seq = load<u64>(ID, 8) + 1;
  idSet(START, seq == 0 ? load<u64>(ID) + 1 : load<u64>(ID), seq);
  idSet(END, u64.MAX_VALUE, u64.MAX_VALUE);
}

/** Whether the stream has an entry above the ID at an address. */
export function hasAfter(stream: u32, id: u32): bool {
  if (lengthOf(stream) == 0 || !cursorLast(stream)) return false;
  return idCompare(id, entryMs, entrySeq) < 0;
}

/** Whether the stream has an entry above the ID register. */
export function streamHasAfter(stream: u32): bool {
  return hasAfter(stream, ID);
}

/** The ID register holds the last ID of the stream (0: no stream). */
export function streamIdLast(stream: u32): void {
  if (stream == 0) idSet(ID, 0, 0);
  else idSet(ID, load<u64>(stream + STREAM_LAST), load<u64>(stream + STREAM_LAST, 8));
}

/** The ID register holds what comes before the last entry (0: no stream). */
export function streamIdBeforeLast(stream: u32): void {
  idSet(ID, 0, 0);
  if (stream == 0 || lengthOf(stream) == 0 || !cursorLast(stream)) return;
  idSet(ID, entryMs, entrySeq);
  idDecrement(ID);
}
