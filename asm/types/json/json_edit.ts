/** JSON documents (json.ts) that the host stores under keys, and edits. */
import { bytesCopy, bytesMove } from "../../base/bytes";
import { collectionStore } from "../../keyspace/collection";
import { ENCODING_RAW, valuePtr } from "../../keyspace/entry";
import { replaceValue } from "../../keyspace/entry_value";
import { documentsWait } from "../../keyspace/snapshot_documents";
import { touched } from "../../keyspace/touched";
import { UNDO_JSON, undoOpen, undoRecord, undoReserve } from "../../keyspace/undo";
import {
  documentChange,
  documentOf,
  jsonFree,
  jsonNew,
  jsonNote,
  jsonTextFree,
  jsonTextLength,
  jsonTextResize,
  packableTextBytesMax,
  retiredDocuments,
  undoneEdits,
} from "./json";
import { jsonPagingBytes } from "./paged";
import { jsonTextSplice } from "./scan";
import { TYPE_JSON } from "./tag";

/** Undo records that `replaceValue` takes. */
const REPLACE_RECORDS: u32 = 4;

/**
 * The key holds a new document, whatever it held before: its entry. When out of
 * memory it returns 0, and the document is freed.
 */
export function jsonStore(
  db: u32,
  key: u32,
  keyLength: u32,
  document: u32,
): u32 {
  const entry = collectionStore(
    db,
    key,
    keyLength,
    TYPE_JSON,
    ENCODING_RAW,
    document,
  );
  if (entry == 0) jsonFree(document);
  return entry;
}

/**
 * A new document takes the place of an entry's: one change. When out of memory it
 * returns false, and the new one is freed.
 */
export function jsonReplace(db: u32, entry: u32, document: u32): bool {
  if (!undoReserve(REPLACE_RECORDS)) {
    jsonFree(document);
    return false;
  }
  replaceValue(entry, ENCODING_RAW, document);
  touched(db, entry, 1);
  return true;
}

/** The longest text that an edit may leave. A longer document may have to be paged, or to stay expanded. */
export function jsonEditedBytesMax(): f64 {
  return min<f64>(packableTextBytesMax, jsonPagingBytes() - 1);
}

/** Replaces a range of a packed document's text with bytes: one change. False when out of memory. */
export function jsonSplice(db: u32, entry: u32, start: u32, end: u32, ptr: u32, length: u32): bool {
  const document = documentOf(entry);
  const text = document.text;
  if (INVARIANTS) if (document.handle != 0 || start > end || end > jsonTextLength(text)) unreachable();
  const tailBytes = jsonTextLength(text) - end;
  if (!undoOpen && jsonTextResize(text, start + length + tailBytes)) {
    if (start + length != end) bytesMove(text + start + length, text + end, tailBytes);
    bytesCopy(text + start, ptr, length);
    document.treeBytes = 0;
    touched(db, entry, 1);
    return true;
  }
  const copy = jsonTextSplice(text, start, end, length);
  if (copy == 0) return false;
  bytesCopy(copy + start, ptr, length);
  const replacement = jsonNew(0, copy, 0);
  return replacement != 0 && jsonReplace(db, entry, replacement);
}

/**
 * The host has edited a document, which takes `bytes` more and loses its text: one
 * change. False when out of memory for the undo record: then the host takes the edit back.
 */
export function jsonEdited(db: u32, entry: u32, bytes: f64): bool {
  if (!undoReserve(1)) return false;
  const document = documentOf(entry);
  if (undoOpen) {
    undoRecord(UNDO_JSON, db, valuePtr(entry), document.text, <i64>bytes);
    jsonNote();
  } else jsonTextFree(document.text);
  documentChange(document, document.handle, 0, bytes);
  touched(db, entry, 1);
  return true;
}

/** Whether the host has anything to do: see `jsonUndone`, `jsonRetired`, `snapshotDocument`. */
export function jsonPending(): bool {
  return undoneEdits != 0 || retiredDocuments != 0 || documentsWait();
}
