/**
 * The documents of a server. The core keeps them as texts, which commands read and edit
 * through views (packed/). A document is expanded into a tree (tree_cache.ts) once that is cheaper.
 *
 * The core never calls back. What it has done meanwhile (edits undone, documents
 * gone, or wanted by a snapshot) is looked at before anything else happens to
 * documents (`settle`).
 */

import { type Core, SCAN_FIRST_TIER, TYPE_JSON } from "../core/mod.ts";
import { OutOfMemory } from "../keyspace/mod.ts";
import { parseCbor } from "./cbor.ts";
import { type JsonDocument, JsonEdit, type Rooted } from "./document.ts";
import {
  DOCUMENT_DEPTH_MAX,
  STRING_LENGTH_MAX,
  TEXT_BYTES_MAX,
  TEXT_BYTES_PER_BYTE,
  TEXT_DEPTH_MAX,
  TREE_BYTES_PER_BYTE,
} from "./limits.ts";
import { canonicalText, lasting } from "./packed/canonical.ts";
import { PackedDocuments } from "./packed/documents.ts";
import {
  parseJson,
  parseJsonChecked,
  parseJsonPrefix,
  type ParseLimits,
} from "./parse.ts";
import { JsonSyntaxError, JsonTooLarge } from "./problems.ts";
import { COMPACT, JsonWriter } from "./serialize.ts";
import { valueBytes } from "./size.ts";
import { TreeCache } from "./tree_cache.ts";
import { UndoableEdits } from "./undoable_edits.ts";
import { cloneValue, type JsonValue } from "./value.ts";
import { JsonWork } from "./work.ts";
import { PagedDocuments, type PieceLoader } from "./paged/documents.ts";

/** Memory a command may take besides that of documents, as a share of theirs. */
const WORK_SHARE = 0.25;

/** Share by which edited trees may exceed their limit, so that values can still be deleted. */
const OVERDRAFT_SHARE = 1 / 16;

/** The share of the heap's headroom by which `vacateHeap` proceeds. */
const VACATED_SHARE = 1 / 4;
const SCAN_COUNT = 100;

/** The value of a new document. */
export interface NewDocument {
  readonly root: JsonValue;
  /** Its canonical text, if it came as that. A view of the core must be used at once. */
  readonly text?: Uint8Array | undefined;
}

/** A new document as a valid text in bytes of its own. Reading `root` parses it. */
export class UnparsedDocument implements NewDocument {
  /** @param form a text that is to be packed is canonical */
  constructor(
    readonly form: "packed" | "paged",
    readonly bytes: Uint8Array,
    readonly limits: ParseLimits,
  ) {}

  get root(): JsonValue {
    return parseWhole(this.bytes, this.limits, false).root;
  }
}

/** The same document without any view of the core, so that it outlasts allocations. */
export function ownDocument(document: NewDocument): NewDocument {
  return document.text === undefined ? document : { root: document.root };
}

/** Encodings in which a whole document is stored. */
export type DocumentEncoding = "json" | "cbor";

/** See the top of the file. */
export class JsonDocuments {
  readonly writer = new JsonWriter();
  /** Budget that is left to the running command. */
  readonly work: JsonWork;
  readonly trees: TreeCache;
  readonly paged: PagedDocuments;
  /** For texts of snapshots, which may be written in the midst of another text. */
  readonly #snapshotWriter = new JsonWriter(TEXT_BYTES_MAX);
  readonly #core: Core;
  /** Bytes all trees may take: V8 ends the process rather than refuse memory. */
  readonly #bytesMax: number;
  readonly #packed: PackedDocuments;
  readonly #undoable: UndoableEdits;
  /** The free space, 0 or less, that the last `vacateHeap` left. */
  #vacatedAtBytes = 0;

  /**
   * @param bytesMax bytes that all trees may take of V8's heap
   */
  constructor(core: Core, bytesMax: number) {
    this.#core = core;
    this.#bytesMax = bytesMax;
    this.work = new JsonWork(bytesMax);
    this.trees = new TreeCache(core, bytesMax);
    this.#undoable = new UndoableEdits(this.trees);
    this.paged = new PagedDocuments(core, this.work);
    this.#packed = new PackedDocuments(core, this.work, {
      expand: (entry) => this.#expand(entry).root,
      edit: (db, entry, change) => this.#editTree(db, entry, change),
    });
  }

  /** Another command begins that may use documents. */
  begin(isReplay: boolean): void {
    this.settle();
    this.#undoable.endCommand();
    this.trees.trim();
    this.work.begin(isReplay, this.#workBytes);
  }

  /** Packs idle documents until the time is up; true if more remain. */
  cron(nowMs: number, isTimeUp: () => boolean): boolean {
    this.settle();
    return this.trees.work(nowMs, isTimeUp);
  }

  /** Makes some edited documents count as their texts while `isShort`; true if any do. */
  writeBack(isShort: () => boolean): boolean {
    if (this.#core.x.jsonUnpackedBytes() === 0) return false;
    this.settle();
    return this.trees.writeBack(isShort);
  }

  /**
   * Makes space in the core's heap for data that must be accepted, by turning texts into
   * trees. A release that keeps all documents as trees can have written more than the
   * heap holds. It acts after a failed allocation of `failedBytes`, or when a share of
   * the headroom is in use. True if any text was freed.
   */
  vacateHeap(failedBytes: number = 0): boolean {
    const { x } = this.#core;
    if (x.jsonCount() === 0) return false;
    const freeBytes = x.memoryDataFree();
    const stepBytes = x.memoryHeadroom() * VACATED_SHARE;
    if (freeBytes >= 0) this.#vacatedAtBytes = 0;
    if (failedBytes === 0 && freeBytes > this.#vacatedAtBytes - stepBytes) {
      return false;
    }
    const goalBytes = Math.max(0, freeBytes + failedBytes + stepBytes);
    this.settle();
    let hasFreed = false;
    for (const entry of this.#entries()) {
      if (x.jsonText(entry) === 0) continue;
      if (x.memoryDataFree() >= goalBytes) break;
      if (this.trees.bytesOf(entry) > this.#room) break;
      this.trees.unpack(entry);
      hasFreed = true;
    }
    this.#vacatedAtBytes = Math.min(0, x.memoryDataFree());
    return hasFreed;
  }

  /** The entries of all documents in memory. No key may change meanwhile. */
  *#entries(): Generator<number> {
    const { x } = this.#core;
    for (let db = 0; db < x.databasesAll(); db++) {
      let cursor = 0;
      do {
        cursor = x.scanRun(db, cursor, SCAN_COUNT, SCAN_FIRST_TIER);
        for (let i = 0; i < x.emittedTotal(); i++) {
          if (this.holdsWhole(x.emittedAt(i))) yield x.emittedAt(i);
        }
      } while (cursor !== 0);
    }
  }

  /** Bytes of V8's heap that are kept for a rollback of the open undo log. */
  get rollbackBytes(): number {
    return this.#core.x.jsonRecorded() === 0 ? 0 : this.#undoable.heapBytes;
  }

  /** Documents in memory, including those of flushed databases that are not freed yet. */
  get count(): number {
    return this.#core.x.jsonCount();
  }

  /**
   * Catches up with the core: takes back what it has undone, writes what a
   * snapshot wants, gives up what is gone.
   */
  settle(): void {
    const { x } = this.#core;
    if (x.jsonPending() !== 0) {
      // Before documents are given up: a handle must not be used again first.
      const undone = x.jsonUndone();
      if (undone > 0) this.#undoable.rollBack(undone);
      this.#writeWanted();
      for (
        let handle = x.jsonRetired();
        handle !== 0;
        handle = x.jsonRetired()
      ) {
        this.trees.release(handle);
      }
    }
    if (!this.#undoable.isEmpty && x.jsonRecorded() === 0) {
      this.#undoable.commit();
    }
  }

  /** Hands over the texts that a snapshot wants, before any document changes. */
  #writeWanted(): void {
    const { x } = this.#core;
    let handle = x.snapshotDocument();
    if (handle === 0) return;
    for (; handle !== 0; handle = x.snapshotDocument()) {
      if (!this.#handOver(this.trees.at(handle))) x.snapshotBreak();
    }
    // Gives the room of a large text back.
    this.#snapshotWriter.begin(COMPACT);
  }

  /** False if there is no memory for the text. */
  #handOver(document: JsonDocument): boolean {
    const core = this.#core;
    try {
      const text = this.#snapshotWriter.write(document.root);
      const ptr = core.x.alloc(text.length);
      if (ptr === 0) return false;
      core.u8.set(text, ptr >>> 0);
      core.x.snapshotDocumentText(ptr, text.length);
      core.x.free(ptr);
      return true;
    } catch (error) {
      if (error instanceof JsonTooLarge) return false;
      throw error;
    }
  }

  /** Bytes that may be added to the trees. */
  get #room(): number {
    return Math.max(0, this.trees.freeBytes - this.#undoable.keptBytes);
  }

  /** Bytes that a command may take until it ends. */
  get #workBytes(): number {
    return this.#room + this.#bytesMax * WORK_SHARE;
  }

  /** The limits on a client's text, or on one that was accepted before. */
  #limits(isAccepted: boolean, otherBytes = 0): ParseLimits {
    const bytes = isAccepted ? this.#workBytes : this.#room;
    return {
      depthMax: isAccepted ? DOCUMENT_DEPTH_MAX : TEXT_DEPTH_MAX,
      bytesMax: Math.max(0, bytes - otherBytes),
    };
  }

  /**
   * A client's JSON text as a value. `otherBytes` is what other values take that
   * are in no document yet.
   *
   * @throws JsonSyntaxError, OutOfMemory
   */
  parse(bytes: Uint8Array, otherBytes = 0): JsonValue {
    const limits = this.#limits(false, otherBytes);
    return orOutOfMemory(() => parseJson(bytes, limits));
  }

  /**
   * A text in a log or from a master. It may be deeper than a client's, and text behind
   * the value is ignored, as RedisJSON 2 did when it accepted the command.
   */
  parseReplayed(bytes: Uint8Array, otherBytes = 0): JsonValue {
    const limits = this.#limits(true, otherBytes);
    return orOutOfMemory(() => parseJsonPrefix(bytes, limits));
  }

  /** `parse` or `parseReplayed` of a whole document. */
  parseDocument(
    bytes: Uint8Array,
    isReplay: boolean,
    otherBytes = 0,
  ): NewDocument {
    const limits = this.#limits(isReplay, otherBytes);
    return this.#long(bytes, limits) ?? this.#whole(bytes, limits, isReplay);
  }

  /** The document of a text that is not paged. It is parsed only if the core declines it. */
  #whole(
    bytes: Uint8Array,
    limits: ParseLimits,
    isPrefix = false,
  ): NewDocument {
    const source = lasting(this.#core, bytes);
    const text = bytes.length <= this.trees.packableTextBytesMax
      ? canonicalText(this.#core, source, limits.depthMax)
      : undefined;
    return text === undefined
      ? parseWhole(source(), limits, isPrefix)
      : new UnparsedDocument("packed", text, limits);
  }

  /** The document of a text that is valid and is to be paged, without its tree. */
  #long(bytes: Uint8Array, limits: ParseLimits): NewDocument | undefined {
    const { paged } = this;
    if (bytes.length < paged.textBytesMin) return undefined;
    if (!paged.isValid(bytes, limits.depthMax)) return undefined;
    return new UnparsedDocument("paged", bytes.slice(), limits);
  }

  /** A stored document; undefined if the bytes are none. @throws OutOfMemory */
  tryParseOwn(
    bytes: Uint8Array,
    encoding: DocumentEncoding = "json",
  ): NewDocument | undefined {
    const limits = this.#limits(true);
    try {
      return encoding === "json"
        ? this.#long(bytes, limits) ?? this.#whole(bytes, limits)
        : { root: orOutOfMemory(() => parseCbor(bytes, limits)) };
    } catch (error) {
      if (error instanceof JsonSyntaxError) return undefined;
      throw error;
    }
  }

  /** Whether the value of an entry is a document. */
  holds(entry: number): boolean {
    return this.#core.x.entryType(entry) === TYPE_JSON;
  }

  /** Whether it is one that is not paged, so that the core cannot write it alone. */
  holdsWhole(entry: number): boolean {
    return this.holds(entry) && !this.paged.holds(entry);
  }

  /** The bytes that the tree of an entry takes, or may take. */
  #treeBytes(entry: number): number {
    const { x } = this.#core;
    return this.paged.holds(entry)
      ? this.paged.textLength(entry) * TEXT_BYTES_PER_BYTE
      : x.jsonBytes(entry) ||
        x.jsonTextLength(x.jsonText(entry)) * TREE_BYTES_PER_BYTE;
  }

  /** A budget for reading one entry's document, apart from that of the running command. */
  newWork(entry: number): JsonWork {
    const work = new JsonWork(this.#workBytes);
    work.allow({ lookedAtBy: -1 }, this.#treeBytes(entry));
    return work;
  }

  /** The document of an entry of type TYPE_JSON; valid until a key is looked up or changed. */
  of(entry: number): Rooted {
    if (this.paged.holds(entry)) return this.paged.of(entry);
    return this.#hasTree(entry) ? this.#expand(entry) : this.#packed.of(entry);
  }

  #expand(entry: number): JsonDocument {
    this.settle();
    const document = this.trees.of(entry);
    this.work.allow(document, document.bytes);
    return document;
  }

  #hasTree(entry: number): boolean {
    return !this.paged.holds(entry) && this.#core.x.jsonHandle(entry) !== 0;
  }

  #create(document: NewDocument): number {
    const { trees } = this;
    const packed = document instanceof UnparsedDocument
      ? trees.createPacked(document.bytes)
      : 0;
    const block = packed ||
      trees.create(document.root, this.#room, document.text);
    // Settling can grow the core's memory, which would have detached `text`.
    this.settle();
    return block;
  }

  /** The head of a new document if it is to be paged; else 0. */
  #page(document: NewDocument): number {
    const { paged } = this;
    if (paged.textBytesMin === Infinity) return 0;
    if (document instanceof UnparsedDocument) {
      return document.form === "paged" ? paged.build(document.bytes) : 0;
    }
    const { root, text } = document;
    if (text !== undefined || valueBytes(root) < paged.treeBytesMin) return 0;
    return this.#pageTree(root);
  }

  #pageTree(root: JsonValue): number {
    const writer = new JsonWriter(TEXT_BYTES_MAX);
    return this.paged.build(orOutOfMemory(() => writer.write(root)));
  }

  /** The key holds a new document, whatever it held before. Returns its entry. */
  store(
    db: number,
    keyPtr: number,
    keyLength: number,
    document: NewDocument,
  ): number {
    const { x } = this.#core;
    const head = this.#page(document);
    const entry = head === 0
      ? x.jsonStore(db, keyPtr, keyLength, this.#create(document))
      : x.jsonPagesStore(db, keyPtr, keyLength, head);
    if (entry === 0) throw new OutOfMemory();
    return entry;
  }

  /** `storeText` of a document that the LSM store has whole, and that stays so. 0 if that fails. */
  storeFetched(
    db: number,
    keyPtr: number,
    keyLength: number,
    text: Uint8Array,
  ): number {
    try {
      const block = this.#create(this.#whole(text, this.#limits(true)));
      return this.#core.x.jsonStore(db, keyPtr, keyLength, block);
    } catch (error) {
      if (error instanceof JsonSyntaxError) return 0;
      if (error instanceof OutOfMemory) return 0;
      throw error;
    }
  }

  /**
   * `store` of a stored document; undefined if it is none.
   * @throws OutOfMemory
   */
  storeText(
    db: number,
    keyPtr: number,
    keyLength: number,
    text: Uint8Array,
    encoding?: DocumentEncoding,
  ): number | undefined {
    const document = this.tryParseOwn(text, encoding);
    return document === undefined
      ? undefined
      : this.store(db, keyPtr, keyLength, document);
  }

  /** A loader for the text of a long document in a file. */
  pieceLoader(): PieceLoader {
    return this.paged.loader();
  }

  /** Replaces the whole value of an entry's document, without expanding the old one. */
  replace(db: number, entry: number, document: NewDocument): void {
    const head = this.#page(document);
    if (head !== 0) {
      const isReplaced = this.#core.x.jsonPagesReplace(db, entry, head, 1);
      if (isReplaced === 0) throw new OutOfMemory();
      return;
    }
    // A new tree may need the space of the old one.
    if (this.#hasTree(entry) && !(document instanceof UnparsedDocument)) {
      this.edit(db, entry, (edit) => edit.replaceAt([], document.root));
      return;
    }
    const block = this.#create(document);
    if (this.#core.x.jsonReplace(db, entry, block) === 0) {
      throw new OutOfMemory();
    }
  }

  /**
   * Edits the document of an entry: everything the callback does, or nothing if
   * it throws. Counts as one change if there was any. The callback may be abandoned and
   * run again, so it must set anew whatever it keeps outside the edit.
   */
  edit<T>(db: number, entry: number, change: (edit: JsonEdit) => T): T {
    if (this.paged.holds(entry)) return this.paged.edit(db, entry, change);
    return orOutOfMemory(() =>
      this.#hasTree(entry)
        ? this.#editTree(db, entry, change)
        : this.#packed.edit(db, entry, change)
    );
  }

  #editTree<T>(db: number, entry: number, change: (edit: JsonEdit) => T): T {
    const document = this.#expand(entry);
    const room = this.#room;
    if (room === 0) this.#checkOverdraft(entry);
    const edit = new JsonEdit(document, this.work, room);
    let result: T;
    try {
      result = change(edit);
      if (edit.isEmpty) return result;
      this.#checkSize(edit, document.bytes + edit.bytes);
      if (this.#core.x.jsonEdited(db, entry, edit.bytes) === 0) {
        throw new OutOfMemory();
      }
    } catch (error) {
      edit.rollback();
      throw error;
    }
    const isUndoable = this.#core.x.undoIsOpen() !== 0;
    this.trees.changed(document, edit.bytes, isUndoable ? 1 : 0);
    const isCopyDue = isUndoable && this.#undoable.push(edit);
    if (!isUndoable) edit.settle();
    if (document.bytes >= this.paged.treeBytesMin) {
      this.#convert(db, entry, document);
    } else if (isCopyDue) this.#replaceByCopy(db, entry, document);
    return result;
  }

  /** Without the memory for a copy, the document stays. */
  #replaceByCopy(
    db: number,
    entry: number,
    { root, bytes }: JsonDocument,
  ): void {
    if (bytes > this.#room) return;
    try {
      const block = this.#create({ root: cloneValue(root) });
      if (this.#core.x.jsonReplace(db, entry, block) === 0) return;
      this.#undoable.noteCopy(this.trees.of(entry));
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
    }
  }

  /** Pages a document that an edit has left large. If that fails, it stays whole until its next edit. */
  #convert(db: number, entry: number, { root }: JsonDocument): void {
    try {
      this.#core.x.jsonPagesReplace(db, entry, this.#pageTree(root), 0);
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
    }
  }

  /** An edit keeps a tree that could have been dropped, even if it adds nothing. @throws OutOfMemory */
  #checkOverdraft(entry: number): void {
    if (
      this.#core.x.jsonText(entry) !== 0 &&
      this.trees.freeBytes < -this.#bytesMax * OVERDRAFT_SHARE
    ) throw new OutOfMemory();
  }

  /** @throws JsonTooLarge if an edit adds to its document, now of `bytes`, and the text exceeds the limit. */
  #checkSize(
    { document, bytes: grown, keptBytes }: JsonEdit<JsonDocument>,
    bytes: number,
  ): void {
    const limit = this.work.isReplay ? Infinity : TEXT_BYTES_MAX;
    const added = grown + keptBytes;
    const bound = document.textBytesMax + TEXT_BYTES_PER_BYTE * added;
    document.textBytesMax = Infinity;
    if (bytes * TEXT_BYTES_PER_BYTE <= limit) return;
    const textBytes = bound <= limit || added <= 0
      ? bound
      : this.#textBytes(document.root);
    if (textBytes > limit && added > 0) throw new JsonTooLarge();
    document.textBytesMax = textBytes;
  }

  #textBytes(root: JsonValue): number {
    try {
      return this.#snapshotWriter.write(root).length;
    } catch (error) {
      if (error instanceof JsonTooLarge) return Infinity;
      throw error;
    } finally {
      // Gives the room of a large text back.
      this.#snapshotWriter.begin(COMPACT);
    }
  }

  /**
   * Makes the copy that the core wants if it copies an edited document next. After
   * that, `withdraw` takes back a copy that it did not want.
   */
  offer(entry: number): void {
    const { x } = this.#core;
    if (this.paged.holds(entry) || x.jsonText(entry) !== 0) return;
    const { root, bytes } = this.#expand(entry);
    if (bytes > Math.max(this.#room, this.trees.packableBytesMax)) {
      throw new OutOfMemory();
    }
    x.jsonOffer(this.#create({ root: cloneValue(root) }));
  }

  withdraw(): void {
    this.#core.x.jsonWithdraw();
  }

  /** A writer for all of a document. The shared one stops at the length of a string. */
  #writerFor(entry: number): JsonWriter {
    const bytesMax = this.#treeBytes(entry) * TEXT_BYTES_PER_BYTE;
    return bytesMax > STRING_LENGTH_MAX
      ? new JsonWriter(TEXT_BYTES_MAX)
      : this.writer;
  }

  /** The text of an entry's document; valid until the next text is written. @throws OutOfMemory */
  text(entry: number, writer: JsonWriter = this.#writerFor(entry)): Uint8Array {
    if (this.paged.holds(entry)) return this.paged.text(entry);
    const core = this.#core;
    const text = core.x.jsonText(entry);
    if (text !== 0) {
      return writer.copy(core.view(text, core.x.jsonTextLength(text)));
    }
    const { root } = this.of(entry);
    return orOutOfMemory(() => writer.write(root));
  }

  /** The text of a value, in bytes of its own. Throws `OutOfMemory`. */
  copyOfText(value: JsonValue): Uint8Array {
    return orOutOfMemory(() => this.writer.write(value).slice());
  }

  /**
   * Replaces the document of a key by a string with its text, which is what a Redis was
   * sent and uses in its stream. Returns the new entry. Throws `OutOfMemory`.
   */
  replaceByText(
    db: number,
    keyPtr: number,
    keyLength: number,
    entry: number,
  ): number {
    const { x } = this.#core;
    this.begin(true);
    const text = this.text(entry);
    const ptr = x.alloc(text.length);
    if (ptr === 0) throw new OutOfMemory();
    this.#core.view(ptr, text.length).set(text);
    const stored = x.stringSet(db, keyPtr, keyLength, ptr, text.length, 1);
    x.free(ptr);
    if (stored === 0) throw new OutOfMemory();
    return stored;
  }

  /**
   * A text that is the same for documents that differ in the order of keys only.
   * @throws OutOfMemory
   */
  digestText(entry: number): Uint8Array {
    const root = this.holdsWhole(entry) && !this.#hasTree(entry)
      ? this.trees.parse(entry)
      : this.of(entry).root;
    return orOutOfMemory(() => this.#writerFor(entry).writeSorted(root));
  }
}

function parseWhole(
  bytes: Uint8Array,
  limits: ParseLimits,
  isPrefix: boolean,
): NewDocument {
  const { root, isCanonical } = orOutOfMemory(() =>
    parseJsonChecked(bytes, limits, isPrefix)
  );
  return { root, text: isCanonical ? bytes : undefined };
}

/** The result of `work`; a text or value that is too large to exist counts as missing memory. */
function orOutOfMemory<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof JsonTooLarge) throw new OutOfMemory();
    throw error;
  }
}
