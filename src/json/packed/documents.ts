/** Reads and edits packed documents through views of their texts. */

import type { Core } from "../../core/mod.ts";
import type { JsonEdit, Rooted } from "../document.ts";
import type { JsonValue } from "../value.ts";
import { ViewEdit } from "../view_edit.ts";
import type { JsonWork } from "../work.ts";
import { viewAt } from "./members.ts";
import { Rents } from "./rents.ts";
import { NEEDS_TREE, PackedText, type TextHost } from "./text.ts";

/** The trees, to which a document goes when its text does not serve. */
export interface Trees {
  expand(entry: number): JsonValue;
  edit<T>(db: number, entry: number, change: (edit: JsonEdit) => T): T;
}

class PackedDocument implements Rooted {
  readonly #text: PackedText;
  #root: JsonValue | undefined = undefined;

  constructor(text: PackedText) {
    this.#text = text;
  }

  get root(): JsonValue {
    const text = this.#text;
    return this.#root ??= text.isSpent
      ? text.expand()
      : viewAt(text, 0) ?? text.parse(0, text.length);
  }

  set root(value: JsonValue) {
    const text = this.#text;
    text.splice(0, text.length, text.write(value));
    this.#root = undefined;
  }
}

/** The documents of a server that have a text and no tree. */
export class PackedDocuments implements TextHost {
  readonly core: Core;
  readonly rents: Rents = new Rents();
  readonly #work: JsonWork;
  readonly #trees: Trees;

  constructor(core: Core, work: JsonWork, trees: Trees) {
    this.core = core;
    this.#work = work;
    this.#trees = trees;
  }

  expand(entry: number): JsonValue {
    this.rents.close(entry);
    return this.#trees.expand(entry);
  }

  of(entry: number): Rooted {
    return new PackedDocument(new PackedText(this, entry, false));
  }

  /** As `JsonDocuments.edit`. */
  edit<T>(db: number, entry: number, change: (edit: JsonEdit) => T): T {
    const text = new PackedText(this, entry, true);
    try {
      const result = change(new ViewEdit(new PackedDocument(text), this.#work));
      text.commit(db);
      return result;
    } catch (error) {
      text.discard();
      if (error !== NEEDS_TREE) throw error;
    }
    this.rents.close(entry);
    return this.#trees.edit(db, entry, change);
  }
}
