/** JSON documents (json.ts) that the host stores under keys, and edits. */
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
  jsonNote,
  jsonTextFree,
  retiredDocuments,
  undoneEdits,
} from "./json";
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
