/**
 * The documents of a server. The trees are JavaScript's; the core has a small
 * block for each in the key space, with the handle by which it is found here,
 * and with its share of `used_memory`.
 *
 * The core never calls back. What it has done meanwhile (edits undone, documents
 * gone, or wanted by a snapshot) is looked at before anything else happens to
 * documents (`settle`).
 */

import { type Core, TYPE_JSON } from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { parseCbor } from "./cbor.ts";
import { JsonDocument, JsonEdit } from "./document.ts";
import { DOCUMENT_DEPTH_MAX, TEXT_DEPTH_MAX } from "./limits.ts";
import { parseJson, parseJsonPrefix, type ParseLimits } from "./parse.ts";
import { JsonSyntaxError, JsonTooLarge, JsonUnstorable } from "./problems.ts";
import { COMPACT, JsonWriter } from "./serialize.ts";
import { DOCUMENT_BYTES, valueBytes } from "./size.ts";
import { cloneValue, type JsonValue } from "./value.ts";
import { JsonWork } from "./work.ts";

/** Memory a command may take besides that of documents, as a share of theirs. */
const WORK_SHARE = 0.25;

/** A byte of a document takes at most so many in its text, as `\u0001` does. */
const TEXT_BYTES_PER_BYTE = 6;

/** Encodings in which a whole document is stored. */
export type DocumentEncoding = "json" | "cbor";

/** See the top of the file. */
export class JsonDocuments {
  readonly writer = new JsonWriter();
  /** Budget that is left to the running command. */
  readonly work: JsonWork;
  /** The size that the running command may give a document, in memory and as text. */
  #documentBytesMax = Infinity;
  /** For texts of snapshots, which may be written in the midst of another text. */
  readonly #snapshotWriter = new JsonWriter();
  readonly #core: Core;
  /** Bytes all documents may take: V8 ends the process rather than refuse memory. */
  readonly #bytesMax: number;
  readonly #nowMs: (() => number) | undefined;
  /** By handle; handles begin at 1. */
  readonly #documents: (JsonDocument | undefined)[] = [undefined];
  readonly #freeHandles: number[] = [];
  /** Edits recorded in the core's undo log, in order. */
  readonly #undoable: JsonEdit[] = [];

  /** Bytes of what those edits have removed. */
  #keptBytes = 0;

  /**
   * @param bytesMax bytes that all documents may take of V8's heap
   * @param nowMs a clock, see `JsonWork`
   */
  constructor(core: Core, bytesMax: number, nowMs?: () => number) {
    this.#core = core;
    this.#bytesMax = bytesMax;
    this.#nowMs = nowMs;
    this.work = new JsonWork(bytesMax, nowMs);
  }

  /** Another command begins that may use documents. */
  begin(isReplay: boolean, documentBytesMax = Infinity): void {
    this.settle();
    this.#documentBytesMax = documentBytesMax;
    const bytesMax = this.#room + this.#bytesMax * WORK_SHARE;
    this.work.begin(isReplay, bytesMax);
  }

  /** Documents that are kept, those that nobody can reach any more included. */
  get count(): number {
    return this.#documents.length - 1 - this.#freeHandles.length;
  }

  /**
   * Catches up with the core: takes back what it has undone, writes what a
   * snapshot wants, gives up what is gone.
   */
  settle(): void {
    const { x } = this.#core;
    if (x.jsonPending() !== 0) {
      // Before documents are given up: a handle must not be used again first.
      for (let undone = x.jsonUndone(); undone > 0; undone--) {
        const edit = this.#undoable.pop()!;
        this.#keptBytes -= edit.keptBytes;
        edit.rollback();
      }
      this.#writeWanted();
      for (
        let handle = x.jsonRetired();
        handle !== 0;
        handle = x.jsonRetired()
      ) {
        this.#release(handle);
      }
    }
    if (this.#undoable.length > 0 && x.jsonRecorded() === 0) {
      for (const edit of this.#undoable) edit.settle();
      this.#undoable.length = 0;
      this.#keptBytes = 0;
    }
  }

  /** Hands over the texts that a snapshot wants, before any document changes. */
  #writeWanted(): void {
    const { x } = this.#core;
    let handle = x.snapshotDocument();
    if (handle === 0) return;
    for (; handle !== 0; handle = x.snapshotDocument()) {
      if (!this.#handOver(this.#documents[handle]!)) x.snapshotBreak();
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

  #keep(document: JsonDocument): number {
    const handle = this.#freeHandles.pop() ?? this.#documents.length;
    this.#documents[handle] = document;
    return handle;
  }

  #release(handle: number): void {
    this.#documents[handle] = undefined;
    this.#freeHandles.push(handle);
  }

  /** Bytes that may be added. */
  get #room(): number {
    const bytes = this.#core.x.jsonTotalBytes() + this.#keptBytes;
    return Math.max(0, this.#bytesMax - bytes);
  }

  /** @throws OutOfMemory if the documents would take too much. */
  #needRoom(bytes: number): void {
    if (bytes > this.#room) throw new OutOfMemory();
  }

  /**
   * A client's JSON text as a value. `otherBytes` is what other values take that
   * are in no document yet.
   *
   * @throws JsonSyntaxError, OutOfMemory
   */
  parse(bytes: Uint8Array, otherBytes = 0): JsonValue {
    return this.#parse(parseJson, bytes, TEXT_DEPTH_MAX, otherBytes);
  }

  /**
   * A text in a log or from a master. It may be deeper than a client's, and text behind
   * the value is ignored, as RedisJSON 2 did when it accepted the command.
   */
  parseReplayed(bytes: Uint8Array, otherBytes = 0): JsonValue {
    return this.#parse(parseJsonPrefix, bytes, DOCUMENT_DEPTH_MAX, otherBytes);
  }

  /** A stored document; undefined if the bytes are none. @throws OutOfMemory */
  tryParseOwn(
    bytes: Uint8Array,
    encoding: DocumentEncoding = "json",
  ): JsonValue | undefined {
    const parse = encoding === "json" ? parseJson : parseCbor;
    try {
      return this.#parse(parse, bytes, DOCUMENT_DEPTH_MAX, 0);
    } catch (error) {
      if (error instanceof JsonSyntaxError) return undefined;
      throw error;
    }
  }

  #parse(
    parse: (bytes: Uint8Array, limits: ParseLimits) => JsonValue,
    bytes: Uint8Array,
    depthMax: number,
    otherBytes: number,
  ): JsonValue {
    const bytesMax = Math.max(0, this.#room - otherBytes);
    return orOutOfMemory(() => parse(bytes, { depthMax, bytesMax }));
  }

  /** Whether the value of an entry is a document. */
  holds(entry: number): boolean {
    return this.#core.x.entryType(entry) === TYPE_JSON;
  }

  /** A budget for reading one entry's document, apart from that of the running command. */
  newWork(entry: number): JsonWork {
    const bytesMax = this.#room + this.#bytesMax * WORK_SHARE;
    const work = new JsonWork(bytesMax, this.#nowMs);
    work.allow({ lookedAtBy: -1 }, this.#core.x.jsonBytes(entry));
    return work;
  }

  /** The document of an entry of type TYPE_JSON. */
  of(entry: number): JsonDocument {
    this.settle();
    const { x } = this.#core;
    const document = this.#documents[x.jsonHandle(entry)]!;
    this.work.allow(document, x.jsonBytes(entry));
    return document;
  }

  /** The key holds a new document, whatever it held before. Returns its entry. */
  store(
    db: number,
    keyPtr: number,
    keyLength: number,
    root: JsonValue,
  ): number {
    this.settle();
    const bytes = DOCUMENT_BYTES + valueBytes(root);
    this.#needRoom(bytes);
    const handle = this.#keep(new JsonDocument(root));
    const entry = this.#core.x.jsonStore(db, keyPtr, keyLength, handle, bytes);
    if (entry !== 0) return entry;
    this.#release(handle);
    throw new OutOfMemory();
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
    const root = this.tryParseOwn(text, encoding);
    return root === undefined
      ? undefined
      : this.store(db, keyPtr, keyLength, root);
  }

  /**
   * Edits the document of an entry: everything the callback does, or nothing if
   * it throws. Counts as one change if there was any.
   */
  edit<T>(db: number, entry: number, change: (edit: JsonEdit) => T): T {
    const edit = new JsonEdit(this.of(entry), this.work, this.#room);
    let result: T;
    try {
      result = change(edit);
      if (edit.isEmpty) return result;
      this.#checkSize(edit, this.#core.x.jsonBytes(entry) + edit.bytes);
      if (this.#core.x.jsonEdited(db, entry, edit.bytes) === 0) {
        throw new OutOfMemory();
      }
    } catch (error) {
      edit.rollback();
      if (error instanceof JsonTooLarge) throw new OutOfMemory();
      throw error;
    }
    if (this.#core.x.undoIsOpen() !== 0) {
      this.#undoable.push(edit);
      this.#keptBytes += edit.keptBytes;
    } else edit.settle();
    return result;
  }

  /** @throws JsonUnstorable if an edit grows its document, now of `bytes`, beyond the limit. */
  #checkSize(
    { document, bytes: grown, keptBytes }: JsonEdit,
    bytes: number,
  ): void {
    const limit = this.#documentBytesMax;
    const added = grown + keptBytes;
    const bound = document.textBytesMax + TEXT_BYTES_PER_BYTE * added;
    document.textBytesMax = Infinity;
    if (bytes > limit && grown > 0) throw new JsonUnstorable();
    if (bytes > limit || bytes * TEXT_BYTES_PER_BYTE <= limit) return;
    const textBytes = bound <= limit ? bound : this.#textBytes(document.root);
    if (textBytes > limit && added > 0) throw new JsonUnstorable();
    document.textBytesMax = textBytes;
  }

  /** Whether a new document is within a size, in memory and as text. */
  fits(root: JsonValue, limit: number = this.#documentBytesMax): boolean {
    if (limit === Infinity) return true;
    const bytes = DOCUMENT_BYTES + valueBytes(root);
    return bytes * TEXT_BYTES_PER_BYTE <= limit ||
      bytes <= limit && this.#textBytes(root) <= limit;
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
   * Makes the copy that the core wants when it copies the entry next. After
   * that, `withdraw` takes back a copy that it did not want.
   */
  offer(entry: number): void {
    const document = this.of(entry);
    this.#needRoom(this.#core.x.jsonBytes(entry));
    this.#core.x.jsonOffer(
      this.#keep(new JsonDocument(cloneValue(document.root))),
    );
  }

  withdraw(): void {
    const handle = this.#core.x.jsonWithdraw();
    if (handle !== 0) this.#release(handle);
  }

  /** The text of an entry's document; valid until the next text is written. @throws OutOfMemory */
  text(entry: number): Uint8Array {
    const { root } = this.of(entry);
    return orOutOfMemory(() => this.writer.write(root));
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
    const { root } = this.of(entry);
    return orOutOfMemory(() => this.writer.writeSorted(root));
  }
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
