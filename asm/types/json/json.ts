/**
 * JSON documents. A document has its text here, a tree in the host, or both:
 *
 *   packed     text only
 *   expanded   text and tree; the host may drop the tree, which `memoryUsed` omits
 *   edited     tree only, which counts in the memory used
 *
 *   document, 16 bytes; it does not move while the host has a tree, and so its address
 *   +0 u32 handle, by which the host knows the tree; 0 if there is none
 *   +4 u32 text, 0 if there is none; of a retired document, the next one
 *   +8 f64 bytes the tree takes in the host, or would take; 0 until it is measured
 *
 *   text block, which holds no pointers; a `text` is the address of its bytes
 *   +0 u32 length   +4 the bytes, as JSON.GET returns them
 *
 * The host learns of what happens here by asking, since nothing calls it: which
 * trees nobody can reach any more (`jsonRetired`), how many of its edits have
 * been taken back (`jsonUndone`), and whose text a snapshot wants
 * (`snapshotDocument`). Edits of a document and changes of the
 * key space do not depend on each other, so both logs can be undone apart; but
 * edits must be before the retired documents are given up, and texts written in
 * between.
 */
import {
  alloc,
  CAP_DATA,
  free,
  memoryCap,
  memoryDataFree,
  memoryExternal,
  memoryRecap,
  memoryUncap,
  usableSize,
} from "../../base/memory";
import { relocate, relocateAt } from "../../base/relocation";
import { blockBytes } from "../../base/size_classes";
import { entryBody, valuePtr } from "../../keyspace/entry";

@unmanaged
export class Document {
  handle: u32;
  text: u32;
  treeBytes: f64;
}

const TEXT_HEADER_BYTES: u32 = 4;

/** List of documents with trees that nobody can reach any more. */
export let retiredDocuments: u32 = 0;
/** The host's copy of a document that is about to be copied. */
let offered: u32 = 0;
/** Edits in the undo log. */
let recorded: u32 = 0;
/** Edits taken back that the host has not heard of. */
export let undoneEdits: u32 = 0;
/** Documents that have not been freed. */
let count: u32 = 0;
/** Bytes of all trees. */
let allTreeBytes: f64 = 0;
/** Bytes of the trees of edited documents. */
let total: f64 = 0;
/** The part of `total` that the host will pack, and for which the heap must keep space. */
export let unpackedBytes: f64 = 0;
/** The largest tree that the host packs. */
let packableBytesMax: f64 = 0;
/** The length up to which the tree of any text is that small. */
export let packableTextBytesMax: f64 = 0;

// @ts-ignore: decorator
@inline
export function documentOf(entry: u32): Document {
  return changetype<Document>(valuePtr(entry));
}

/** Adds a document to the totals (`sign` 1), or takes it out of them (-1). */
// @ts-ignore: decorator
@inline
function account(document: Document, sign: f64): void {
  if (document.handle == 0) return;
  const bytes = sign * document.treeBytes;
  allTreeBytes += bytes;
  if (document.text != 0) return;
  total += bytes;
  if (document.treeBytes <= packableBytesMax) unpackedBytes += bytes;
  memoryExternal(bytes);
}

/** Gives a document another tree and text, and makes its tree `bytes` larger. */
export function documentChange(document: Document, handle: u32, text: u32, bytes: f64): void {
  if (INVARIANTS) if (handle == 0 && text == 0) unreachable();
  account(document, -1);
  document.handle = handle;
  document.text = text;
  document.treeBytes += bytes;
  account(document, 1);
}

/** Sets the size of the largest tree that the host packs, before there is any document. */
export function jsonPackUpTo(bytes: f64, textBytes: f64): void {
  packableTextBytesMax = textBytes;
  packableBytesMax = bytes;
}

/**
 * Space for a text that the caller fills; 0 when out of memory. It never takes the
 * headroom, because a document that finds no space can remain a tree.
 */
export function jsonTextNew(length: u32): u32 {
  if (memoryDataFree() < 0) return 0;
  const cap = memoryUncap();
  memoryCap(CAP_DATA);
  const block = alloc(TEXT_HEADER_BYTES + length);
  memoryRecap(cap);
  if (block == 0) return 0;
  store<u32>(block, length);
  return block + TEXT_HEADER_BYTES;
}

/** Frees a text; 0 does nothing. */
export function jsonTextFree(text: u32): void {
  if (text != 0) free(text - TEXT_HEADER_BYTES);
}

export function jsonTextLength(text: u32): u32 {
  return load<u32>(text - TEXT_HEADER_BYTES);
}

/** Gives a text another length if a new one would take the same block; false if not. */
export function jsonTextResize(text: u32, length: u32): bool {
  if (blockBytes(TEXT_HEADER_BYTES + length) != blockBytes(TEXT_HEADER_BYTES + jsonTextLength(text))) return false;
  store<u32>(text - TEXT_HEADER_BYTES, length);
  return true;
}

/** A document of a tree, a text or both; 0 when out of memory, and the text is freed. */
export function jsonNew(handle: u32, text: u32, treeBytes: f64): u32 {
  const block = alloc(offsetof<Document>());
  if (block == 0) {
    jsonTextFree(text);
    return 0;
  }
  memory.fill(block, 0, offsetof<Document>());
  documentChange(changetype<Document>(block), handle, text, treeBytes);
  count++;
  return block;
}

/** By which the host knows the tree of an entry; 0 if the document is packed. */
export function jsonHandle(entry: u32): u32 {
  return documentOf(entry).handle;
}

/** The text of an entry; 0 if the document is edited. */
export function jsonText(entry: u32): u32 {
  return documentOf(entry).text;
}

/** Bytes the tree of an entry takes in the host, or would take; 0 if it has never had one. */
export function jsonBytes(entry: u32): f64 {
  return documentOf(entry).treeBytes;
}

/** The host has made the tree of an entry's packed document. Returns the document. */
export function jsonExpanded(entry: u32, handle: u32, treeBytes: f64): u32 {
  const document = documentOf(entry);
  if (INVARIANTS) if (document.handle != 0) unreachable();
  documentChange(document, handle, document.text, treeBytes - document.treeBytes);
  return changetype<u32>(document);
}

/** Whether a document has no text. */
export function jsonIsEdited(block: u32): bool {
  return changetype<Document>(block).text == 0;
}

/** Gives an edited document the text of its tree. */
export function jsonSetText(block: u32, text: u32): void {
  const document = changetype<Document>(block);
  if (document.text != 0) unreachable();
  documentChange(document, document.handle, text, 0);
}

/** Frees the text of a document that has a tree, and returns its length. */
export function jsonDropText(block: u32): u32 {
  const document = changetype<Document>(block);
  const text = document.text;
  if (text == 0 || document.handle == 0) unreachable();
  const length = jsonTextLength(text);
  documentChange(document, document.handle, 0, 0);
  jsonTextFree(text);
  return length;
}

/** The host drops the tree of a document that has a text. */
export function jsonDropTree(block: u32): void {
  const document = changetype<Document>(block);
  if (document.text == 0) unreachable();
  documentChange(document, 0, document.text, 0);
}

export function jsonCount(): u32 {
  return count;
}

/** Bytes that all trees take in the host. */
export function jsonTreeBytes(): f64 {
  return allTreeBytes;
}

/** Bytes that the trees of edited documents take in the host. */
export function jsonTotalBytes(): f64 {
  return total;
}

/** Bytes of the trees of edited documents that are small enough to be packed. */
export function jsonUnpackedBytes(): f64 {
  return unpackedBytes;
}

/** An edit is in the undo log. */
export function jsonNote(): void {
  recorded++;
}

/** For the undo log: an edit is taken back, before which the document had `text`. */
export function jsonUndo(block: u32, text: u32, bytes: f64): void {
  const document = changetype<Document>(block);
  if (INVARIANTS) if (document.handle == 0 || document.text != 0) unreachable();
  documentChange(document, document.handle, text, -bytes);
  recorded--;
  undoneEdits++;
}

/** For the undo log: an edit will stay, before which the document had `text`. */
export function jsonCommit(text: u32): void {
  jsonTextFree(text);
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

/** The handle of a tree that nobody can reach any more, 0 if there is none left. */
export function jsonRetired(): u32 {
  const block = retiredDocuments;
  if (block == 0) return 0;
  const document = changetype<Document>(block);
  const handle = document.handle;
  retiredDocuments = document.text;
  free(block);
  return handle;
}

/** The host has made a copy of the edited document that is copied next. */
export function jsonOffer(block: u32): void {
  offered = block;
}

/** Frees the copy if it was not taken. */
export function jsonWithdraw(): void {
  if (offered != 0) jsonFree(offered);
  offered = 0;
}

/** A packed copy of a document, or the one that was offered; 0 when out of memory. */
export function jsonCopy(block: u32): u32 {
  if (offered != 0) {
    const copy = offered;
    offered = 0;
    return copy;
  }
  const document = changetype<Document>(block);
  if (INVARIANTS) if (document.text == 0) unreachable();
  if (document.text == 0) return 0;
  const bytes = TEXT_HEADER_BYTES + jsonTextLength(document.text);
  const copy = alloc(bytes);
  if (copy == 0) return 0;
  memory.copy(copy, document.text - TEXT_HEADER_BYTES, bytes);
  return jsonNew(0, copy + TEXT_HEADER_BYTES, document.treeBytes);
}

export function jsonUsage(block: u32): f64 {
  const document = changetype<Document>(block);
  return <f64>usableSize(block) +
    (document.text == 0 ? document.treeBytes : <f64>usableSize(document.text - TEXT_HEADER_BYTES));
}

/** Relocates the text of an entry's document, and the document if it is packed. */
export function jsonDefrag(entry: u32): void {
  if (jsonHandle(entry) == 0) relocateAt(entryBody(entry));
  const document = documentOf(entry);
  if (document.text == 0) return;
  document.text = relocate(document.text - TEXT_HEADER_BYTES) + TEXT_HEADER_BYTES;
}

/** Frees a document. One with a tree is retired: its block is freed when the host has heard of it. */
export function jsonFree(block: u32): void {
  const document = changetype<Document>(block);
  account(document, -1);
  jsonTextFree(document.text);
  count--;
  if (document.handle == 0) free(block);
  else {
    document.text = retiredDocuments;
    retiredDocuments = block;
  }
}
