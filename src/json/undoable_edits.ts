/**
 * The edits of JSON documents that the core's undo log has recorded.
 *
 * An edit keeps what it has removed. So a script that overwrites a value again and again
 * continues on a copy of the document. Its rollback drops that copy whole, and the edits
 * of its earlier commands need to keep nothing.
 */

import type { JsonDocument, JsonEdit } from "./document.ts";
import type { TreeCache } from "./tree_cache.ts";

/** Heap that an edit takes while it can be rolled back, without what it has removed. */
const EDIT_BYTES = 512;
/** The same once only its size is known. */
const STUB_BYTES = 64;
/** A document is copied when its edits keep more than this, and more than the copy takes. */
const COPY_FROM_BYTES = 256 * 1024;

type Edit = JsonEdit<JsonDocument>;

/** An edit, or only what has to be counted back if `edit` is gone. */
interface Recorded {
  readonly document: JsonDocument;
  readonly bytes: number;
  edit: Edit | undefined;
}

/** A stack of edits, in the order of their records. */
export class UndoableEdits {
  /** Bytes of what the edits have removed, and of the inverses of their further changes. */
  keptBytes = 0;
  readonly #trees: TreeCache;
  readonly #records: Recorded[] = [];
  /** The heap that the edits of each document have taken. */
  readonly #taken = new Map<JsonDocument, number>();
  readonly #copies = new Set<JsonDocument>();
  /** The records before this one are of commands that have ended. */
  #endedCount = 0;
  #stubCount = 0;

  constructor(trees: TreeCache) {
    this.#trees = trees;
  }

  get isEmpty(): boolean {
    return this.#records.length === 0;
  }

  /** All that is kept for a rollback. */
  get heapBytes(): number {
    const wholeCount = this.#records.length - this.#stubCount;
    return this.keptBytes + wholeCount * EDIT_BYTES +
      this.#stubCount * STUB_BYTES;
  }

  /** Returns whether the document should be replaced by a copy, for `noteCopy`. */
  push(edit: Edit): boolean {
    const { document, bytes, undoBytes } = edit;
    this.#records.push({ document, bytes, edit });
    this.keptBytes += undoBytes;
    if (this.#copies.has(document)) return false;
    const taken = this.#taken.get(document) ?? 0;
    this.#taken.set(document, taken + undoBytes + EDIT_BYTES);
    return taken > Math.max(COPY_FROM_BYTES, document.bytes);
  }

  noteCopy(document: JsonDocument): void {
    this.#copies.add(document);
  }

  /** A command begins, so earlier edits can only be rolled back together with all others. */
  endCommand(): void {
    const records = this.#records;
    while (this.#endedCount < records.length) {
      const record = records[this.#endedCount++];
      if (!this.#copies.has(record.document)) continue;
      record.edit!.settle();
      this.keptBytes -= record.edit!.undoBytes;
      record.edit = undefined;
      this.#stubCount++;
    }
  }

  rollBackLast(): void {
    const { document, bytes, edit } = this.#records.pop()!;
    this.#endedCount = Math.min(this.#endedCount, this.#records.length);
    if (edit === undefined) this.#stubCount--;
    else this.keptBytes -= edit.undoBytes;
    this.#trees.changed(document, -bytes, -1);
    edit?.rollback();
    if (this.isEmpty) this.commit();
  }

  /** None of the edits can be rolled back any more. */
  commit(): void {
    for (const { document, edit } of this.#records) {
      edit?.settle();
      this.#trees.changed(document, 0, -1);
    }
    this.#records.length = 0;
    this.#taken.clear();
    this.#copies.clear();
    this.keptBytes = this.#endedCount = this.#stubCount = 0;
  }
}
