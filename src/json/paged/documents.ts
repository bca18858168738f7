/** The paged documents of a server: when one is paged, and how it is made, edited and read whole. */

import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { JsonEdit } from "../edit.ts";
import { parseBytes } from "../input.ts";
import { TEXT_BYTES_MAX } from "../limits.ts";
import { exceeded, isRefusal, JsonTooLarge } from "../problems.ts";
import type { Span } from "../span.ts";
import { TextDocument } from "../text/document.ts";
import { JsonWork } from "../work.ts";
import { FragmentSlot, PagedDocument } from "./document.ts";
import { DocumentPages, TOP } from "./pages.ts";
import { TextSplitter } from "./splitter.ts";

/** Adds a piece of text to the document of a head; false if the text is no JSON. */
type PieceLoader = (
  head: number,
  piece: Uint8Array,
  isLast: boolean,
) => boolean;

function isJson(work: () => void): boolean {
  try {
    work();
    return true;
  } catch (error) {
    if (isRefusal(error)) return false;
    throw error;
  }
}

/** Builds, reads and edits the documents that the LSM engine keeps in pages. */
export class PagedDocuments {
  /** Whoever has used a document clears it. */
  readonly slot: FragmentSlot;
  readonly #core: Core;

  constructor(core: Core) {
    this.#core = core;
    this.slot = new FragmentSlot(core);
    let load: PieceLoader | undefined;
    core.documentPiece = (head, ptr, length, isFirst, isLast) => {
      const current = isFirst ? this.#loader() : load!;
      load = isLast ? undefined : current;
      return current(head, core.view(ptr, length), isLast !== 0);
    };
  }

  /** The length of text from which a document is paged; infinite with the memory engine. */
  get textBytesMin(): number {
    return this.#core.x.jsonPagingBytes();
  }

  holds(entry: number): boolean {
    return this.#core.x.jsonPages(entry) !== 0;
  }

  of(entry: number, work: JsonWork): PagedDocument {
    const pages = new DocumentPages(this.#core, this.#core.x.jsonPages(entry));
    work.allow(entry, pages.textLength, true);
    return new PagedDocument(pages, this.slot, work);
  }

  /** The head of a new document with a text of the core. */
  build(text: number): number {
    const { x } = this.#core;
    const head = x.jsonPagesNew();
    const wasOpen = x.undoSuspend();
    try {
      new DocumentPages(this.#core, head).fill(text);
      return head;
    } catch (error) {
      x.jsonPagesDrop(head);
      throw error;
    } finally {
      x.undoResume(wasOpen);
    }
  }

  /** A loader for one document. Its head may leave memory between two pieces. */
  #loader(): PieceLoader {
    const core = this.#core;
    const pages = new DocumentPages(core, 0);
    const work = new JsonWork();
    let text = 0;
    const release = (): void => {
      core.x.jsonTextRelease(text);
      text = 0;
    };
    const parse = (bytes: Uint8Array, depthMax: number): Span => {
      release();
      text = parseBytes(core, bytes, { depthMax, isPrefix: false });
      return new TextDocument(core, work, text).span();
    };
    const splitter = new TextSplitter(
      pages.inserting(TOP, 0),
      core.x.jsonFragmentBytes(),
      parse,
    );
    return (head, piece, isLast) => {
      try {
        return isJson(() => {
          pages.head = head;
          splitter.push(piece);
          if (isLast) splitter.end();
        });
      } finally {
        release();
      }
    };
  }

  /** As `JsonDocuments.edit`. */
  edit<T>(
    db: number,
    entry: number,
    work: JsonWork,
    change: (edit: JsonEdit) => T,
  ): T {
    const { x } = this.#core;
    const document = this.of(entry, work);
    const { pages, pages: { textLength } } = document;
    const isNested = x.undoIsOpen() !== 0;
    const mark = isNested ? x.undoMark() : 0;
    if (!isNested) x.undoBegin();
    let result: T;
    try {
      result = change(new JsonEdit(document, work));
      const limit = work.isReplay ? Infinity : TEXT_BYTES_MAX;
      if (document.pages.textLength > Math.max(textLength, limit)) {
        throw exceeded("document");
      }
    } catch (error) {
      this.slot.clear();
      if (!x.undoRollback(mark)) throw new Error("no memory to undo an edit");
      throw error instanceof JsonTooLarge ? new OutOfMemory() : error;
    }
    if (pages.version > 0) x.jsonPagesTouch(db, entry);
    if (!isNested) x.undoCommit();
    return result;
  }
}
