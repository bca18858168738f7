/** JSON documents (json.ts) that the host stores under keys, and edits. */
import { free } from "../../base/memory";
import { collectionStore } from "../../keyspace/collection";
import { ENCODING_RAW, valuePtr } from "../../keyspace/entry";
import { documentsWait } from "../../keyspace/snapshot_documents";
import { touched } from "../../keyspace/touched";
import { UNDO_JSON, undoOpen, undoRecord, undoReserve } from "../../keyspace/undo";
import {
  documentGrow,
  documentNew,
  jsonNote,
  retiredDocuments,
  undoneEdits,
} from "./json";
import { TYPE_JSON } from "./tag";

/** The key holds a document, whatever it held before: its entry, or 0 when out of memory. */
export function jsonStore(
  db: u32,
  key: u32,
  keyLength: u32,
  handle: u32,
  bytes: f64,
): u32 {
  const document = documentNew(handle, bytes);
  if (document == 0) return 0;
  const entry = collectionStore(
    db,
    key,
    keyLength,
    TYPE_JSON,
    ENCODING_RAW,
    document,
  );
  if (entry == 0) {
    // The handle is the host's again.
    documentGrow(document, -bytes);
    free(document);
  }
  return entry;
}

/**
 * The host has edited a document, which takes `bytes` more: one change. False
 * when out of memory for the undo record: then the host takes the edit back.
 */
export function jsonEdited(db: u32, entry: u32, bytes: f64): bool {
  if (!undoReserve(1)) return false;
  const document = valuePtr(entry);
  if (undoOpen) {
    undoRecord(UNDO_JSON, db, document, 0, <i64>bytes);
    jsonNote();
  }
  documentGrow(document, bytes);
  touched(db, entry, 1);
  return true;
}

/** Whether the host has anything to do: see `jsonUndone`, `jsonRetired`, `snapshotDocument`. */
export function jsonPending(): bool {
  return undoneEdits != 0 || retiredDocuments != 0 || documentsWait();
}
