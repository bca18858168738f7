/**
 * JSON documents. The tree is the host's; here is a block that stands for it in
 * the key space: whose it is, and what it counts in the memory used.
 *
 *   document, 16 bytes
 *   +0 u32 handle, by which the host knows the tree; never 0
 *   +4 u32 next retired document
 *   +8 f64 bytes the tree takes in the host
 *
 * The host learns of what happens here by asking, since nothing calls it: which
 * documents nobody can reach any more (`jsonRetired`), how many of its edits have
 * been taken back (`jsonUndone`), and whose text a snapshot wants
 * (`snapshotDocument`). Edits of a document and changes of the
 * key space do not depend on each other, so both logs can be undone apart; but
 * edits must be before the retired documents are given up, and texts written in
 * between.
 */
import { alloc, free, memoryExternal, usableSize } from "../../base/memory";
import { valuePtr } from "../../keyspace/entry";

const DOCUMENT_BYTES: u32 = 16;

/** List of documents that nobody can reach any more. */
export let retiredDocuments: u32 = 0;
/** The host's copy of a document that is about to be copied. */
let offered: u32 = 0;
/** Edits in the undo log. */
let recorded: u32 = 0;
/** Edits taken back that the host has not heard of. */
export let undoneEdits: u32 = 0;
/** Bytes of all trees. */
let total: f64 = 0;

/** The tree of a document takes so many bytes more in the host. */
export function documentGrow(document: u32, bytes: f64): void {
  store<f64>(document, load<f64>(document, 8) + bytes, 8);
  total += bytes;
  memoryExternal(bytes);
}

export function documentNew(handle: u32, bytes: f64): u32 {
  const document = alloc(DOCUMENT_BYTES);
  if (document == 0) return 0;
  store<u32>(document, handle);
  store<u32>(document, 0, 4);
  store<f64>(document, 0, 8);
  documentGrow(document, bytes);
  return document;
}

/** By which the host knows the document of an entry. */
export function jsonHandle(entry: u32): u32 {
  return load<u32>(valuePtr(entry));
}

/** Bytes the tree of an entry takes in the host. */
export function jsonBytes(entry: u32): f64 {
  return load<f64>(valuePtr(entry), 8);
}

/** Bytes the trees of all documents take in the host. */
export function jsonTotalBytes(): f64 {
  return total;
}

/** An edit is in the undo log. */
export function jsonNote(): void {
  recorded++;
}

/** For the undo log: an edit is taken back. */
export function jsonUndo(document: u32, bytes: f64): void {
  documentGrow(document, -bytes);
  recorded--;
  undoneEdits++;
}

/** For the undo log: an edit will stay. */
export function jsonCommit(): void {
  recorded--;
}

/** How many of its latest edits the host must take back; asking again gives 0. */
export function jsonUndone(): u32 {
  const count = undoneEdits;
  undoneEdits = 0;
  return count;
}

/** Edits that may still have to be taken back. */
export function jsonRecorded(): u32 {
  return recorded;
}

/** The handle of a document that nobody can reach any more, 0 if there is none left. */
export function jsonRetired(): u32 {
  const document = retiredDocuments;
  if (document == 0) return 0;
  const handle = load<u32>(document);
  retiredDocuments = load<u32>(document, 4);
  free(document);
  return handle;
}

/** The host has made a copy of the document that is copied next. */
export function jsonOffer(handle: u32): void {
  offered = handle;
}

/** The copy that was not taken, 0 if it was. */
export function jsonWithdraw(): u32 {
  const handle = offered;
  offered = 0;
  return handle;
}

export function jsonCopy(document: u32): u32 {
  if (INVARIANTS) if (offered == 0) unreachable();
  if (offered == 0) return 0;
  const copy = documentNew(offered, load<f64>(document, 8));
  if (copy != 0) offered = 0;
  return copy;
}

export function jsonUsage(document: u32): f64 {
  return <f64>usableSize(document) + load<f64>(document, 8);
}

/** Retires a document; its bytes are free at once, the block when the host has heard of it. */
export function jsonFree(document: u32): void {
  documentGrow(document, -load<f64>(document, 8));
  store<u32>(document, retiredDocuments, 4);
  retiredDocuments = document;
}
