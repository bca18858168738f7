/**
 * The documents of a server. The core keeps their canonical texts in pieces (text/), or with
 * the LSM engine the large ones in pages (paged/). Commands read and edit both through views,
 * and no tree outlasts a command.
 */

import { type Core, TYPE_JSON } from "../core/mod.ts";
import { OutOfMemory } from "../keyspace/mod.ts";
import { writeCbor } from "./cbor.ts";
import { type JsonDocument, JsonEdit } from "./edit.ts";
import { roundArrays, type Rounding } from "./float_formats.ts";
import { addInput, type InputRules, parseBytes, takeInput } from "./input.ts";
import {
  DOCUMENT_DEPTH_MAX,
  TEXT_BYTES_MAX,
  TEXT_DEPTH_MAX,
} from "./limits.ts";
import { PagedDocuments } from "./paged/documents.ts";
import { parseStored } from "./parse.ts";
import { isRefusal, JsonTooLarge } from "./problems.ts";
import { COMPACT, JsonWriter } from "./serialize.ts";
import { valueBytes } from "./size.ts";
import type { NewValue, Span } from "./span.ts";
import { CLOSE_BRACKET, COMMA, OPEN_BRACKET } from "./syntax.ts";
import { TextDocument, textOf } from "./text/document.ts";
import { isContainer, type JsonValue } from "./value.ts";
import { forReadingWhole } from "./view.ts";
import { JsonWork } from "./work.ts";

const FROM_CLIENT: InputRules = { depthMax: TEXT_DEPTH_MAX, isPrefix: false };
const STORED: InputRules = { depthMax: DOCUMENT_DEPTH_MAX, isPrefix: false };
/** RedisJSON 2 ignored what follows a value when it accepted the command. */
const REPLAYED: InputRules = { depthMax: DOCUMENT_DEPTH_MAX, isPrefix: true };

/** A command's budget exceeds `bytesMax` by this share, which the commands in logs may need. */
const WORK_SHARE = 0.25;

/** A document that is yet to be stored. It lasts until `JsonDocuments.end`. */
export interface NewDocument {
  readonly text: number;
}

/** The arguments of a command, in the core's memory. */
export interface Arguments {
  readonly argc: number;
  readonly isReplay: boolean;
  argPtr(index: number): number;
  argLength(index: number): number;
}

type Write = (writer: JsonWriter) => void;

/** Encodings in which a whole document is stored. */
export type DocumentEncoding = "json" | "cbor";

/** Makes, reads and edits documents. */
export class JsonDocuments {
  readonly writer = new JsonWriter();
  /** Budget that is left to the running command. */
  readonly work: JsonWork;
  readonly #core: Core;
  readonly #paged: PagedDocuments;
  /** For whole documents, which may be longer than a reply. */
  readonly #documentWriter = new JsonWriter(TEXT_BYTES_MAX);
  readonly #bytesMax: number;
  /** The texts of the running command's new documents. */
  readonly #newTexts: number[] = [];

  /** @param bytesMax of V8's heap for a command's matches: V8 ends the process rather than refuse memory */
  constructor(core: Core, bytesMax: number) {
    this.#core = core;
    this.#bytesMax = bytesMax;
    this.work = new JsonWork(bytesMax);
    this.#paged = new PagedDocuments(core);
  }

  /** Another command begins that may use documents. */
  begin(isReplay: boolean): void {
    this.work.begin(isReplay, this.#workBytes);
  }

  /** Frees the new documents that no key holds, and the buffers of long texts. */
  end(): void {
    const texts = this.#newTexts;
    while (texts.length > 0) this.#core.x.jsonTextRelease(texts.pop()!);
    this.#paged.slot.clear();
    this.writer.reset();
    this.#documentWriter.reset();
  }

  /** Documents in memory, including those of flushed databases that are not freed yet. */
  get count(): number {
    return this.#core.x.jsonCount();
  }

  get #workBytes(): number {
    return this.#bytesMax * (1 + WORK_SHARE);
  }

  /** The tree of a JSON text that is no view of the core. Throws as `parseDocument`. */
  parse(bytes: Uint8Array): JsonValue {
    const text = parseBytes(this.#core, bytes, STORED);
    try {
      return parseStored(this.#view(text).span().read());
    } finally {
      this.#core.x.jsonTextRelease(text);
    }
  }

  /** A command's text in the core's memory. @throws JsonSyntaxError, JsonLimitError, OutOfMemory */
  parseDocument(ptr: number, length: number, isReplay: boolean): NewDocument {
    return this.#parse(ptr, length, isReplay ? REPLAYED : FROM_CLIENT);
  }

  #parse(ptr: number, length: number, rules: InputRules): NewDocument {
    const core = this.#core;
    core.x.jsonInputReset();
    addInput(core, ptr, length, rules);
    return this.#keep(takeInput(core));
  }

  /** The array of the texts from an argument on. Throws as `parseDocument`. */
  parseArray(call: Arguments, first: number): NewDocument {
    const core = this.#core;
    const rules = call.isReplay ? REPLAYED : FROM_CLIENT;
    core.x.jsonInputReset();
    for (let i = first; i < call.argc; i++) {
      this.#addSyntax(i === first ? OPEN_BRACKET : COMMA);
      addInput(core, call.argPtr(i), call.argLength(i), rules);
    }
    this.#addSyntax(CLOSE_BRACKET);
    return this.#keep(takeInput(core));
  }

  #addSyntax(byte: number): void {
    if (this.#core.x.jsonInputAddByte(byte)) return;
    this.#core.x.jsonInputReset();
    throw new OutOfMemory();
  }

  /** `parseDocument` of the text that a callback writes. */
  transcode(write: Write, rules = FROM_CLIENT): NewDocument {
    return this.#keep(parseBytes(this.#core, this.#written(write), rules));
  }

  /** A new document with `FPHA` applied. @throws OutOfMemory, JsonLimitError */
  rounded({ text }: NewDocument, round: Rounding): NewDocument {
    const [source, target] = [this.#view(text), this.#view(text)];
    this.work.allowSteps(source.length);
    try {
      roundArrays(source, target, round);
      return this.#keep(this.#core.x.jsonTextRetain(target.text));
    } finally {
      target.close();
    }
  }

  /** The text of a new document, in bytes of its own. */
  copyOfNew({ text }: NewDocument): Uint8Array {
    const document = this.#view(text);
    return document.copy(0, document.length);
  }

  #written(write: Write): Uint8Array {
    const writer = this.#documentWriter;
    return orOutOfMemory(() => {
      writer.begin(COMPACT);
      write(writer);
      return writer.end();
    });
  }

  /** @throws OutOfMemory */
  documentOf(value: JsonValue): NewDocument {
    const bytes = this.#written((writer) => writer.value(value));
    return this.#keep(textOf(this.#core, bytes));
  }

  #keep(text: number): NewDocument {
    this.#newTexts.push(text);
    return { text };
  }

  /** A new document as a value for edits. */
  spanOf({ text }: NewDocument): Span {
    const span = this.#view(text).span();
    this.work.allowSteps(span.length);
    return span;
  }

  /** A copy of a value that outlasts the edits of its document. @throws OutOfMemory, JsonLimitError */
  copyOf(value: JsonValue): JsonValue {
    const whole = isContainer(value) ? forReadingWhole(value) : value;
    if (whole === value && isContainer(value)) {
      return this.#view(this.documentOf(value).text).root;
    }
    this.work.hold(valueBytes(whole));
    return whole;
  }

  /** A stored document in the core's memory; undefined if the bytes are none. @throws OutOfMemory */
  tryParseOwn(
    ptr: number,
    length: number,
    encoding: DocumentEncoding = "json",
  ): NewDocument | undefined {
    try {
      if (encoding === "json") return this.#parse(ptr, length, STORED);
      const bytes = this.#core.view(ptr, length);
      return this.transcode((writer) => writeCbor(writer, bytes), STORED);
    } catch (error) {
      if (isRefusal(error)) return undefined;
      throw error;
    }
  }

  /** Whether the value of an entry is a document. */
  holds(entry: number): boolean {
    return this.#core.x.entryType(entry) === TYPE_JSON;
  }

  /** Reads an entry's document outside a JSON command, with a budget of its own. */
  read<T>(
    entry: number,
    isUnlimited: boolean,
    use: (root: JsonValue, work: JsonWork) => T,
  ): T {
    const work = new JsonWork();
    work.begin(isUnlimited, this.#workBytes);
    try {
      return use(this.of(entry, work).root, work);
    } finally {
      this.#paged.slot.clear();
    }
  }

  /** The document of an entry of type TYPE_JSON; valid until a key is looked up or changed. */
  of(entry: number, work: JsonWork = this.work): JsonDocument {
    return this.#paged.holds(entry)
      ? this.#paged.of(entry, work)
      : this.#textOf(entry, work);
  }

  #textOf(entry: number, work: JsonWork): TextDocument {
    const document = this.#view(this.#core.x.jsonText(entry), work);
    work.allow(entry, document.length);
    return document;
  }

  #view(text: number, work: JsonWork = this.work): TextDocument {
    return new TextDocument(this.#core, work, text);
  }

  /** The head of a paged copy of a text, if that is to be paged; else 0. */
  #page(text: number): number {
    const length = this.#core.x.jsonTextLength(text) >>> 0;
    return length < this.#paged.textBytesMin ? 0 : this.#paged.build(text);
  }

  /** The key holds a new document, whatever it held before. Returns its entry. */
  store(
    db: number,
    keyPtr: number,
    keyLength: number,
    { text }: NewDocument,
  ): number {
    const { x } = this.#core;
    const head = this.#page(text);
    const entry = head === 0
      ? x.jsonStore(db, keyPtr, keyLength, text)
      : x.jsonPagesStore(db, keyPtr, keyLength, head);
    if (entry === 0) throw new OutOfMemory();
    return entry;
  }

  /**
   * `storeText` of a document that the LSM store has whole, and that stays so. 0 if that fails.
   * It may happen within a command.
   */
  storeFetched(
    db: number,
    keyPtr: number,
    keyLength: number,
    ptr: number,
    length: number,
  ): number {
    const { x } = this.#core;
    try {
      if (this.tryParseOwn(ptr, length) === undefined) return 0;
    } catch (error) {
      if (error instanceof OutOfMemory) return 0;
      throw error;
    }
    const text = this.#newTexts.pop()!;
    const entry = x.jsonStore(db, keyPtr, keyLength, text);
    x.jsonTextRelease(text);
    return entry;
  }

  /**
   * `store` of a stored document in the core's memory; undefined if it is none.
   * @throws OutOfMemory
   */
  storeText(
    db: number,
    keyPtr: number,
    keyLength: number,
    text: Uint8Array,
    encoding?: DocumentEncoding,
  ): number | undefined {
    try {
      const document = this.tryParseOwn(text.byteOffset, text.length, encoding);
      return document && this.store(db, keyPtr, keyLength, document);
    } finally {
      this.end();
    }
  }

  /** Replaces the whole value of an entry's document. */
  replace(db: number, entry: number, { text }: NewDocument): void {
    const { x } = this.#core;
    const head = this.#page(text);
    const isReplaced = head === 0
      ? x.jsonReplace(db, entry, text)
      : x.jsonPagesReplace(db, entry, head, 1);
    if (isReplaced === 0) throw new OutOfMemory();
  }

  /**
   * Edits the document of an entry: everything the callback does, or nothing if
   * it throws. Counts as one change if there was any.
   */
  edit<T>(db: number, entry: number, change: (edit: JsonEdit) => T): T {
    const { work } = this;
    if (this.#paged.holds(entry)) {
      return this.#paged.edit(db, entry, work, change);
    }
    const document = this.#textOf(entry, work);
    try {
      const result = orOutOfMemory(() => change(new JsonEdit(document, work)));
      if (document.version > 0) this.#commit(db, entry, document.text);
      return result;
    } finally {
      document.close();
    }
  }

  /** If an edit has left a document large and paging fails, it stays whole until its next edit. */
  #commit(db: number, entry: number, text: number): void {
    const { x } = this.#core;
    if (x.jsonReplace(db, entry, text) === 0) throw new OutOfMemory();
    try {
      const head = this.#page(text);
      if (head !== 0) x.jsonPagesReplace(db, entry, head, 0);
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
    }
  }

  textLength(entry: number): number {
    const { x } = this.#core;
    return this.#paged.holds(entry)
      ? x.jsonPagesTextLength(x.jsonPages(entry))
      : x.jsonTextLength(x.jsonText(entry)) >>> 0;
  }

  /** Writes the text of an entry's document to an address of the core. */
  readText(entry: number, ptr: number): void {
    const { x } = this.#core;
    if (this.#paged.holds(entry)) x.jsonPagesText(x.jsonPages(entry), ptr);
    else x.jsonTextRead(x.jsonText(entry), 0, this.textLength(entry), ptr);
  }

  /** Calls back with the text of an entry's document in a block of the core. */
  #withText<T>(entry: number, use: (ptr: number, length: number) => T): T {
    const { x } = this.#core;
    const length = this.textLength(entry);
    const ptr = x.alloc(length);
    if (ptr === 0) throw new OutOfMemory();
    try {
      this.readText(entry, ptr);
      return use(ptr, length);
    } finally {
      x.free(ptr);
    }
  }

  /** The text of an entry's document, in bytes of its own. @throws OutOfMemory */
  text(entry: number): Uint8Array {
    const core = this.#core;
    if (this.#paged.holds(entry)) {
      return this.#withText(entry, (ptr, length) => core.bytes(ptr, length));
    }
    return this.#view(core.x.jsonText(entry)).copy(0, this.textLength(entry));
  }

  /** The text of a value, in bytes of its own. Throws `OutOfMemory`. */
  copyOfText(value: NewValue): Uint8Array {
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
    const stored = this.#withText(
      entry,
      (ptr, length) =>
        this.#core.x.stringSet(db, keyPtr, keyLength, ptr, length, 1),
    );
    if (stored === 0) throw new OutOfMemory();
    return stored;
  }

  /**
   * A text that is the same for documents that differ in the order of keys only.
   * @throws OutOfMemory
   */
  digestText(entry: number): Uint8Array {
    const writer = new JsonWriter(TEXT_BYTES_MAX);
    return orOutOfMemory(() =>
      this.read(entry, true, (root) => writer.writeSorted(root))
    );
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
