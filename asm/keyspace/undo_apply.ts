/**
 * Ends the undo log (undo.ts): keeps all that it records, or takes it back. The
 * log itself knows nothing of what its records are about, so that everything can
 * record changes in it.
 *
 * Putting an entry back may take memory (a child bucket, a chunk of the expiry
 * index) that it gave up when it was removed, and a log is often rolled back
 * just because memory ran out. So the expiry index keeps its chunks while the
 * log is open, and rolling back may use the allocator's reserve.
 */
import {
  bufferData,
  bufferLength,
  bufferReset,
  bufferSetLength,
} from "../base/buffer";
import { free, memoryUseReserve, resize } from "../base/memory";
import { pageCommit, pageRelease, pageUndo } from "../paged/pool";
import { valueDrop, valueFree } from "../types/value";
import { attach, detach } from "./attach";
import { changeLogCommit, changeLogRollback } from "./change_log";
import { coldFree } from "./cold";
import {
  databaseBlessed,
  databaseCold,
  databaseDict,
  databaseExpires,
  databaseSet,
  databaseSetBlessed,
  databaseSetCold,
  databaseSwapRaw,
} from "./database";
import {
  dictAdd,
  dictLocate,
  dictPutFound,
  dictRemoveFound,
  elementHash,
} from "../structures/dict/dict";
import {
  ENCODING_INT,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryExpires,
  entryFlags,
  entrySetWhen,
} from "./entry";
import { entryFree } from "./entry_value";
import { expiresUpdate } from "./expires";
import { fieldExpiresReserve, fieldExpiresSchedule } from "./field_expires";
import { blessedDrop, databaseRetire } from "./flush";
import {
  UNDO_ADDED,
  UNDO_BYTES,
  UNDO_COPIED,
  UNDO_DEFERRED,
  UNDO_DISCARDED,
  UNDO_ELEMENT_ADDED,
  UNDO_ELEMENT_REMOVED,
  UNDO_ELEMENT_REPLACED,
  UNDO_FIELD_EXPIRY,
  UNDO_FLUSHED,
  UNDO_FRESH,
  UNDO_GROWN,
  UNDO_INT,
  UNDO_LENGTH,
  UNDO_MOVED,
  UNDO_NOTHING,
  UNDO_PAGE,
  UNDO_RECORD_BYTES,
  UNDO_REMOVED,
  UNDO_REPLACED,
  UNDO_RESHAPED,
  UNDO_SWAPPED,
  UNDO_VALUE_DEFERRED,
  UNDO_VALUE_FRESH,
  UNDO_WHEN,
  UNDO_WORD,
  undoBegin,
  undoClose,
  undoLog,
  undoSetLatestMark,
} from "./undo";
import { namesUndo } from "./undo_names";

/** Keeps what was done: frees what only the log still held. */
export function undoCommit(): void {
  undoClose();
  changeLogCommit();
  const end = bufferLength(undoLog);
  for (let offset: u32 = 0; offset < end; offset += UNDO_RECORD_BYTES) {
    const at = bufferData(undoLog) + offset;
    const a = load<u32>(at, 8);
    switch (load<u8>(at)) {
      case UNDO_REMOVED:
      case UNDO_REPLACED:
        entryFree(a);
        break;
      case UNDO_RESHAPED:
      case UNDO_MOVED:
      case UNDO_BYTES:
        free(load<u8>(at) == UNDO_BYTES ? load<u32>(at, 12) : a);
        break;
      case UNDO_FLUSHED:
        databaseRetire(a, load<u32>(at, 12));
        coldFree(load<u32>(at, 16));
        blessedDrop(load<u32>(at, 20));
        break;
      case UNDO_COPIED:
        free(load<u32>(at, 12));
        break;
      case UNDO_DEFERRED:
      case UNDO_DISCARDED:
        free(a);
        break;
      case UNDO_VALUE_DEFERRED: {
        const shape = <u32>load<i64>(at, 16);
        valueDrop(shape >> 8, shape & 255, load<u32>(at, 12));
        break;
      }
      case UNDO_PAGE:
        pageCommit(a, load<u32>(at, 12), offset + 1);
        break;
    }
  }
  bufferReset(undoLog);
  undoSetLatestMark(1);
}

/**
 * Releases the only mark that is in use: from here on, a rollback takes back everything.
 * So a page keeps just its first before-image, however many commands a script runs.
 */
export function undoRelease(mark: u32): void {
  for (let offset = bufferLength(undoLog); offset >= mark;) {
    offset -= UNDO_RECORD_BYTES;
    const at = bufferData(undoLog) + offset;
    if (load<u8>(at) == UNDO_PAGE && pageRelease(load<u32>(at, 8), load<u32>(at, 12))) {
      store<u8>(at, UNDO_NOTHING);
    }
  }
  undoSetLatestMark(1);
}

/** A reshaped or moved entry's value belongs to the old shell again. */
function returnValue(old: u32, current: u32): void {
  if (
    entryEncoding(old) != ENCODING_INT &&
    (entryFlags(old) & ENTRY_INLINE) == 0
  ) {
    store<u64>(entryBody(old), load<u64>(entryBody(current)));
  }
}

function undoOne(at: u32): bool {
  const db = load<u32>(at, 4);
  const a = load<u32>(at, 8);
  const b = load<u32>(at, 12);
  const c = load<i64>(at, 16);
  switch (load<u8>(at)) {
    case UNDO_ADDED:
      detach(db, a);
      entryFree(a);
      return true;
    case UNDO_REMOVED:
      return attach(db, a);
    case UNDO_REPLACED:
      detach(db, b);
      entryFree(b);
      return attach(db, a);
    case UNDO_RESHAPED:
      detach(db, b);
      returnValue(a, b);
      free(b);
      return attach(db, a);
    case UNDO_MOVED:
      detach(<u32>c, b);
      returnValue(a, b);
      free(b);
      return attach(db, a);
    case UNDO_INT:
      store<i64>(entryBody(a), c);
      return true;
    case UNDO_LENGTH:
      store<u32>(entryBody(a), <u32>c, 4);
      return true;
    case UNDO_GROWN: {
      const data = resize(load<u32>(entryBody(a)), b);
      if (data != 0) store<u32>(entryBody(a), data);
      return true;
    }
    case UNDO_BYTES: {
      const saved = b;
      memory.copy(
        load<u32>(entryBody(a)) + <u32>c,
        saved + 4,
        load<u32>(saved),
      );
      free(saved);
      return true;
    }
    case UNDO_WHEN:
      entrySetWhen(a, c);
      if (entryExpires(a)) expiresUpdate(databaseExpires(db), a);
      return true;
    case UNDO_FLUSHED:
      databaseRetire(databaseDict(db), databaseExpires(db));
      databaseSet(db, a, b);
      coldFree(databaseCold(db));
      databaseSetCold(db, <u32>c);
      blessedDrop(databaseBlessed(db));
      databaseSetBlessed(db, <u32>(c >> 32));
      return true;
    case UNDO_SWAPPED:
      databaseSwapRaw(a, b);
      return true;
    case UNDO_DISCARDED:
      namesUndo(db, a, b);
      return true;
  }
  if (load<u8>(at) == UNDO_FIELD_EXPIRY) {
    if (!fieldExpiresReserve(db)) return false;
    fieldExpiresSchedule(db, a, c);
    return true;
  }
  return undoMemory(load<u8>(at), a, b, c);
}

/** Takes back one change of a collection. */
function undoMemory(kind: u8, a: u32, b: u32, c: i64): bool {
  switch (kind) {
    case UNDO_WORD:
      if (b == 4) store<u32>(a, <u32>c);
      else if (b == 8) store<i64>(a, c);
      else if (b == 2) store<u16>(a, <u16>c);
      else store<u8>(a, <u8>c);
      return true;
    case UNDO_COPIED:
      memory.copy(a, b + 4, load<u32>(b));
      free(b);
      return true;
    case UNDO_PAGE:
      pageUndo(a, b);
      return true;
    case UNDO_FRESH:
      free(a);
      return true;
    case UNDO_ELEMENT_ADDED:
      if (!dictLocate(a, b, elementHash(a, b))) return false;
      dictRemoveFound(a);
      return true;
    case UNDO_ELEMENT_REMOVED:
      return dictAdd(a, b, elementHash(a, b));
    case UNDO_ELEMENT_REPLACED:
      if (!dictLocate(a, b, elementHash(a, b))) return false;
      dictPutFound(<u32>c);
      return true;
    case UNDO_VALUE_FRESH:
      valueFree(<u32>c >> 8, <u32>c & 255, b);
      return true;
  }
  return true;
}

/**
 * Takes back everything recorded since `mark`; 0 takes back all and closes the
 * log. False if memory, its reserve included, ran out while putting an entry
 * back, which cannot be survived.
 */
export function undoRollback(mark: u32): bool {
  const end: u32 = mark == 0 ? 0 : mark - 1;
  undoClose();
  memoryUseReserve(true);
  let ok = true;
  let offset = bufferLength(undoLog);
  while (offset > end) {
    offset -= UNDO_RECORD_BYTES;
    if (!undoOne(bufferData(undoLog) + offset)) ok = false;
  }
  memoryUseReserve(false);
  changeLogRollback(mark == 0);
  bufferSetLength(undoLog, end);
  undoSetLatestMark(end + 1);
  if (mark == 0) bufferReset(undoLog);
  else undoBegin();
  return ok;
}
