/** The paged documents of a server: when one is paged, and how it is made, edited and read whole. */

import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { JsonEdit } from "../document.ts";
import { TEXT_BYTES_MAX, TEXT_BYTES_PER_BYTE } from "../limits.ts";
import { JsonSyntaxError, JsonTooLarge } from "../problems.ts";
import type { JsonWork } from "../work.ts";
import { PagedDocument } from "./document.ts";
import { PagedEdit } from "./edit.ts";
import { DocumentPages, splitAll, TOP } from "./pages.ts";
import { DISCARD, TextSplitter } from "./splitter.ts";

/** A tree takes at least as much as its text, and often six times as much. */
const TREE_FACTOR = 3;

/** Adds a piece of text to the document of a head; false if the text is no JSON. */
export type PieceLoader = (
  head: number,
  piece: Uint8Array,
  isLast: boolean,
) => boolean;

function isJson(work: () => void): boolean {
  try {
    work();
    return true;
  } catch (error) {
    if (error instanceof JsonSyntaxError) return false;
    throw error;
  }
}

/** See the top of the file. */
export class PagedDocuments {
  readonly #core: Core;
  readonly #work: JsonWork;

  constructor(core: Core, work: JsonWork) {
    this.#core = core;
    this.#work = work;
  }

  /** The length of text from which a document is paged; infinite with the memory engine. */
  get textBytesMin(): number {
    return this.#core.x.jsonPagingBytes();
  }

  /** The same for the size of a tree. */
  get treeBytesMin(): number {
    return TREE_FACTOR * this.textBytesMin;
  }

  holds(entry: number): boolean {
    return this.#core.x.jsonPages(entry) !== 0;
  }

  textLength(entry: number): number {
    const { x } = this.#core;
    return x.jsonPagesTextLength(x.jsonPages(entry));
  }

  /** Checks a text without making its tree. */
  isValid(text: Uint8Array, depthMax: number): boolean {
    const fragmentBytes = this.#core.x.jsonFragmentBytes();
    const splitter = new TextSplitter(DISCARD, fragmentBytes, depthMax);
    return isJson(() => splitAll(splitter, text));
  }

  of(entry: number): PagedDocument {
    const pages = new DocumentPages(this.#core, this.#core.x.jsonPages(entry));
    const bytes = pages.textLength * TEXT_BYTES_PER_BYTE;
    this.#work.allow({ lookedAtBy: -1 }, bytes);
    return new PagedDocument(pages, this.#work);
  }

  /** The head of a new document with a valid text, which is no view of the core. */
  build(text: Uint8Array): number {
    const { x } = this.#core;
    const head = x.jsonPagesNew();
    const wasOpen = x.undoSuspend();
    try {
      const pages = new DocumentPages(this.#core, head);
      splitAll(pages.splitter(pages.inserting(TOP, 0)), text);
      return head;
    } catch (error) {
      x.jsonPagesDrop(head);
      throw error;
    } finally {
      x.undoResume(wasOpen);
    }
  }

  /** A loader for one document of a file. Its head may leave memory between two pieces. */
  loader(): PieceLoader {
    const pages = new DocumentPages(this.#core, 0);
    const splitter = pages.splitter(pages.inserting(TOP, 0));
    return (head, piece, isLast) =>
      isJson(() => {
        pages.head = head;
        splitter.push(piece);
        if (isLast) splitter.end();
      });
  }

  /** As `JsonDocuments.edit`. */
  edit<T>(db: number, entry: number, change: (edit: JsonEdit) => T): T {
    const { x } = this.#core;
    const document = this.of(entry);
    const { textLength } = document.pages;
    const edit = new PagedEdit(document, this.#work);
    const isNested = x.undoIsOpen() !== 0;
    const mark = isNested ? x.undoMark() : 0;
    if (!isNested) x.undoBegin();
    let result: T;
    try {
      result = change(edit);
      const limit = this.#work.isReplay ? Infinity : TEXT_BYTES_MAX;
      if (document.pages.textLength > Math.max(textLength, limit)) {
        throw new JsonTooLarge();
      }
    } catch (error) {
      if (!x.undoRollback(mark)) throw new Error("no memory to undo an edit");
      throw error instanceof JsonTooLarge ? new OutOfMemory() : error;
    }
    if (!edit.isEmpty) x.jsonPagesTouch(db, entry);
    if (!isNested) x.undoCommit();
    return result;
  }

  /** The text of an entry's document, in bytes of its own. */
  text(entry: number): Uint8Array {
    const core = this.#core;
    const length = this.textLength(entry);
    const ptr = core.x.alloc(length);
    if (ptr === 0) throw new OutOfMemory();
    try {
      core.x.jsonPagesText(core.x.jsonPages(entry), ptr);
      return core.bytes(ptr, length);
    } finally {
      core.x.free(ptr);
    }
  }
}
