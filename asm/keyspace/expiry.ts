/** When entries expire: known, set and taken away. */
import { free, tightBlockBytes, usableSize } from "../base/memory";
import { expiryMs } from "./clock";
import { coldOn, markChanged } from "./cold";
import { databaseDict, databaseExpires } from "./database";
import { keysLocate } from "./database_keys";
import { dictPutFound } from "../structures/dict/dict";
import {
  ENTRY_EXPIRES,
  ENTRY_INLINE,
  entryBody,
  entryBodyBytes,
  entryBytes,
  entryExpires,
  entryFlags,
  entryKey,
  entryKeyLength,
  entryNew,
  entrySetFlags,
  entrySetWhen,
  entryWhen,
} from "./entry";
import {
  expiresAdd,
  expiresRemove,
  expiresReserve,
  expiresUpdate,
} from "./expires";
import { fieldExpiresRelocate } from "./field_expires";
import { keyHash } from "./key_hash";
import { expiryGiven } from "./local_expiries";
import { touched } from "./touched";
import {
  UNDO_RESHAPED,
  UNDO_WHEN,
  undoOpen,
  undoRecord,
  undoReserve,
} from "./undo";

// @ts-ignore: decorator
@inline
export function isExpired(entry: u32): bool {
  return entryExpires(entry) && entryWhen(entry) < expiryMs;
}

/** Milliseconds of Unix time at which the entry expires, -1 for never. */
export function expiryOf(entry: u32): i64 {
  return entryExpires(entry) ? entryWhen(entry) : -1;
}

/** A copy of the entry's shell with or without room for an expiry. */
function reshape(entry: u32, expires: bool): u32 {
  const bodyBytes = entryBodyBytes(entry);
  const flags = entryFlags(entry) & ENTRY_INLINE |
    (expires ? ENTRY_EXPIRES : 0);
  const shell = entryNew(
    entryKey(entry),
    entryKeyLength(entry),
    load<u32>(entry),
    flags,
    bodyBytes,
  );
  if (shell == 0) return 0;
  memory.copy(entryBody(shell), entryBody(entry), bodyBytes);
  return shell;
}

/** Swaps a shell in for the entry; the value belongs to the new shell. */
function adopt(db: u32, entry: u32, shell: u32): bool {
  const hash = keyHash(entryKey(entry), entryKeyLength(entry));
  if (!keysLocate(databaseDict(db), entry, hash)) return false;
  dictPutFound(shell);
  if (coldOn) markChanged(shell, entry);
  fieldExpiresRelocate(db, shell);
  if (undoOpen) undoRecord(UNDO_RESHAPED, db, entry, shell, 0);
  else free(entry);
  return true;
}

/**
 * Sets when the entry expires, in milliseconds of Unix time. Returns the entry,
 * which may have moved, or 0 when out of memory.
 */
export function setExpiry(db: u32, entry: u32, whenMs: i64): u32 {
  const heap = databaseExpires(db);
  if (!undoReserve(1)) return 0;
  if (entryExpires(entry)) {
    if (undoOpen) undoRecord(UNDO_WHEN, db, entry, 0, entryWhen(entry));
    entrySetWhen(entry, whenMs);
    expiresUpdate(heap, entry);
    expiryGiven(db, entry);
    touched(db, entry, 0);
    return entry;
  }
  if (!expiresReserve(heap)) return 0;
  const keyLength = entryKeyLength(entry);
  const bodyBytes = entryBodyBytes(entry);
  const bytes = entryBytes(keyLength, true, bodyBytes);
  let current = entry;
  if (!undoOpen && bytes <= usableSize(entry)) {
    const tail = bytes - 8 - 12;
    memory.copy(entry + 20, entry + 8, tail);
    entrySetFlags(entry, entryFlags(entry) | ENTRY_EXPIRES);
  } else {
    current = reshape(entry, true);
    if (current == 0 || !adopt(db, entry, current)) return 0;
  }
  entrySetWhen(current, whenMs);
  expiresAdd(heap, current);
  expiryGiven(db, current);
  touched(db, current, 0);
  return current;
}

/**
 * Takes the entry's expiry away. Returns the entry, which may have moved, or 0
 * when out of memory (only while an undo log is open).
 */
export function removeExpiry(db: u32, entry: u32): u32 {
  if (!entryExpires(entry)) return entry;
  if (!undoReserve(1)) return 0;
  const bytes = entryBytes(entryKeyLength(entry), false, entryBodyBytes(entry));
  const heap = databaseExpires(db);
  const shell = undoOpen || tightBlockBytes(bytes) < usableSize(entry)
    ? reshape(entry, false)
    : 0;
  if (shell == 0 && undoOpen) return 0;
  expiresRemove(heap, entry);
  if (shell != 0) {
    adopt(db, entry, shell);
    touched(db, shell, 0);
    return shell;
  }
  entrySetFlags(entry, entryFlags(entry) & ~ENTRY_EXPIRES);
  memory.copy(entry + 8, entry + 20, bytes - 8);
  touched(db, entry, 0);
  return entry;
}
