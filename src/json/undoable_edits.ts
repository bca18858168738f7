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
/** A document is copied when its edits keep more than this, and more than the copy takes. */
const COPY_FROM_BYTES = 256 * 1024;
/** The first few edits count for no document, so most commands leave the maps empty. */
const UNCOUNTED_BYTES = 8 * EDIT_BYTES;

type Edit = JsonEdit<JsonDocument>;

/** A stack of edits, in the order of their records. */
export class UndoableEdits {
  /** Bytes of what the edits have removed, and of the inverses of their further changes. */
  keptBytes = 0;
  readonly #trees: TreeCache;
  readonly #edits: Edit[] = [];
  /** The heap that the edits of each document have taken. */
  readonly #taken = new Map<JsonDocument, number>();
  /** For each copy, the number of its edits that have left the stack. */
  readonly #copies = new Map<JsonDocument, number>();
  /** The edits before this one are of commands that have ended. */
  #endedCount = 0;

  constructor(trees: TreeCache) {
    this.#trees = trees;
  }

  /** Each copy follows an edit, which stays in the stack. */
  get isEmpty(): boolean {
    return this.#edits.length === 0;
  }

  /** All that is kept for a rollback. */
  get heapBytes(): number {
    return this.keptBytes + this.#edits.length * EDIT_BYTES;
  }

  /** Returns whether the document should be replaced by a copy, for `noteCopy`. */
  push(edit: Edit): boolean {
    const { document, undoBytes } = edit;
    this.#edits.push(edit);
    this.keptBytes += undoBytes;
    if (this.heapBytes < UNCOUNTED_BYTES || this.#copies.has(document)) {
      return false;
    }
    const taken = this.#taken.get(document) ?? 0;
    this.#taken.set(document, taken + undoBytes + EDIT_BYTES);
    return taken > Math.max(COPY_FROM_BYTES, document.bytes);
  }

  noteCopy(document: JsonDocument): void {
    this.#copies.set(document, 0);
  }

  /** A command begins, so earlier edits can only be rolled back together with all others. */
  endCommand(): void {
    const edits = this.#edits;
    if (this.#endedCount === edits.length) return;
    for (const edit of edits.splice(this.#endedCount)) {
      const count = this.#copies.get(edit.document);
      if (count === undefined) edits.push(edit);
      else {
        edit.settle();
        this.keptBytes -= edit.undoBytes;
        this.#copies.set(edit.document, count + 1);
      }
    }
    this.#endedCount = edits.length;
  }

  /** Takes back the edits of so many of the latest records. */
  rollBack(count: number): void {
    for (; count > 0 && !this.isEmpty; count--) {
      const edit = this.#edits.pop()!;
      this.keptBytes -= edit.undoBytes;
      this.#trees.changed(edit.document, -edit.bytes, -1);
      edit.rollback();
    }
    this.#endedCount = Math.min(this.#endedCount, this.#edits.length);
    if (this.isEmpty) this.commit();
  }

  /** None of the edits can be rolled back any more. */
  commit(): void {
    for (const edit of this.#edits) {
      edit.settle();
      this.#trees.changed(edit.document, 0, -1);
    }
    for (const [copy, count] of this.#copies) {
      this.#trees.changed(copy, 0, -count);
    }
    this.#edits.length = 0;
    // V8 allocates a new table even for a map that is empty.
    if (this.#taken.size > 0) this.#taken.clear();
    if (this.#copies.size > 0) this.#copies.clear();
    this.keptBytes = this.#endedCount = 0;
  }
}
