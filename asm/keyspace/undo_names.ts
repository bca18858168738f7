/**
 * The records of deleted keys that the LSM store still has (UNDO_DISCARDED). A rollback needs
 * only their names, and those of consecutive deletions share a block.
 *
 *   name: u8 1 if the key expires, then the key as a member (structures/dict/element.ts)
 */
import { bufferData, bufferLength, bufferSetLength } from "../base/buffer";
import { alloc, free, resize } from "../base/memory";
import { memberHeaderBytes, memberKey, memberKeyLength, memberWrite } from "../structures/dict/element";
import { coldCount, unburyKey } from "./cold";
import { databaseCold } from "./database";
import { UNDO_DISCARDED, UNDO_RECORD_BYTES, undoLatestMark, undoLog, UndoRecord, undoSetLatestMark } from "./undo";

const BLOCK_BYTES_MAX: u32 = 2048;

export function nameBytes(length: u32): u32 {
  return 1 + memberHeaderBytes(length) + length;
}

/** A block with one name; 0 when out of memory. */
export function nameNew(key: u32, length: u32, expires: bool): u32 {
  const block = alloc(nameBytes(length));
  if (block == 0) return 0;
  store<u8>(block, <u8>expires);
  memberWrite(block + 1, key, length);
  return block;
}

/** Joins the records of names that end the log, unless a mark lies between them. */
export function namesJoin(): void {
  while (bufferLength(undoLog) >= undoLatestMark - 1 + 2 * UNDO_RECORD_BYTES) {
    const length = bufferLength(undoLog) - UNDO_RECORD_BYTES;
    const last = changetype<UndoRecord>(bufferData(undoLog) + length);
    const before = changetype<UndoRecord>(bufferData(undoLog) + length - UNDO_RECORD_BYTES);
    if (last.kind != UNDO_DISCARDED || before.kind != UNDO_DISCARDED) return;
    if (last.db != before.db || before.b + last.b > BLOCK_BYTES_MAX) return;
    const block = resize(before.a, before.b + last.b);
    if (block == 0) return;
    memory.copy(block + before.b, last.a, last.b);
    free(last.a);
    before.a = block;
    before.b += last.b;
    bufferSetLength(undoLog, length);
    // This keeps the barrier within the log.
    undoSetLatestMark(undoLatestMark);
  }
}

/** Lets the store's keys of these names be seen again, and frees the block. */
export function namesUndo(db: u32, block: u32, bytes: u32): void {
  for (let at = block; at < block + bytes; at += nameBytes(memberKeyLength(at + 1))) {
    const key = memberKey(at + 1);
    const length = memberKeyLength(at + 1);
    unburyKey(db, key, length);
    coldCount(databaseCold(db), key, length, 1, load<u8>(at) != 0);
  }
  free(block);
}
