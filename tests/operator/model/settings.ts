/**
 * The users and options of each node, by the rules of docs/operating/configuration.md and of
 * the catalog in docs/operating/forwarding.md.
 */

import assert from "node:assert/strict";
import type { Value } from "./register.ts";

/** The possible values of a setting on one node. */
interface Copy {
  running: Value[];
  inFile: Value[];
  /**
   * An edit of the file that no start has read. A `new` one wins over the catalog.
   * One with an earlier value, or beside other changes, is `unclear`.
   */
  edit?: "new" | "unclear";
  /** The file may have a value for this machine that is newer than the catalog's. */
  mayKeepOwn?: boolean;
  /** Since its last save, the file may have differed from what the node had noted about it. */
  wasEdited?: boolean;
  /** A start has read the last edit before there was an entry, so the cluster knows nothing of it. */
  hasLocalEdit?: boolean;
}

/** One user or option. Nodes are known by their names. */
export class Setting {
  readonly #copies = new Map<string, Copy>();
  /** The possible values in the catalog. Undefined stands for no entry. */
  #entry: (Value | undefined)[] = [undefined];
  readonly #seen = new Set<Value>();

  constructor(
    readonly name: string,
    readonly scope: "cluster" | "machine" | "node",
  ) {}

  /** A new node has started with this value, and will join the others. */
  noteNode(node: string, value: Value): void {
    const running = this.#entry.map((one) => one === undefined ? value : one);
    this.#copies.set(node, { running, inFile: [value] });
  }

  running(node: string): readonly Value[] {
    return this.#copies.get(node)!.running;
  }

  inFile(node: string): readonly Value[] {
    return this.#copies.get(node)!.inFile;
  }

  wasEdited(node: string): boolean {
    return this.#copies.get(node)!.wasEdited === true;
  }

  /** Begins a change of one node. Call the result when it is acknowledged. */
  change(node: string, ...values: Value[]): () => void {
    const copy = this.#copies.get(node)!;
    copy.running = [...copy.running, ...values];
    copy.mayKeepOwn ||= this.scope === "machine" &&
      values.some((one) => copy.inFile.includes(one));
    return () => copy.running = values;
  }

  /** Begins a change of the whole cluster. Call the result when it is acknowledged. */
  changeAll(...values: Value[]): () => void {
    this.#entry = [...this.#entry, ...values];
    for (const copy of this.#copies.values()) {
      // An edit counts once, and brings back no password.
      if (values.includes(copy.inFile[0])) copy.edit &&= "unclear";
    }
    for (const node of this.#copies.keys()) this.change(node, ...values);
    return () => {
      this.#entry = values;
      for (const copy of this.#copies.values()) {
        copy.running = values;
        copy.mayKeepOwn = false;
      }
    };
  }

  /** Begins `CONFIG REWRITE` or `ACL SAVE`. Call the result when it is acknowledged. */
  save(node: string): () => void {
    const copy = this.#copies.get(node)!;
    const { running } = copy;
    copy.inFile = [...copy.inFile, ...running];
    copy.mayKeepOwn = this.scope === "machine";
    this.#doubtEdits();
    // After a crash between the file and the note about it, the file looks edited.
    copy.wasEdited = true;
    return () => {
      copy.wasEdited = false;
      copy.inFile = running;
      copy.edit = undefined;
    };
  }

  noteEdit(node: string, value: Value): void {
    const isAlone = [...this.#copies.values()].every(({ edit, inFile }) =>
      edit === undefined || edit === "new" && inFile[0] === value
    );
    if (!isAlone) this.#doubtEdits();
    const isNew = isAlone && value !== null && !this.#seen.has(value);
    const edit = isNew ? "new" : "unclear";
    Object.assign(this.#copies.get(node)!, {
      inFile: [value],
      edit,
      wasEdited: true,
      hasLocalEdit: false,
    });
  }

  #doubtEdits(): void {
    for (const copy of this.#copies.values()) {
      if (copy.edit === "new") copy.edit = "unclear";
    }
  }

  /** A node with an older copy of the catalog may take its file for an edit once more. */
  noteRollback(node: string): void {
    const copy = this.#copies.get(node)!;
    copy.mayKeepOwn ||= this.scope === "machine";
    copy.wasEdited = true;
    if (copy.hasLocalEdit) copy.edit ??= "unclear";
  }

  /** A node whose copy of the catalog is corrupt reports an edit instead of applying it. */
  noteCorruptCopy(node: string): void {
    this.#copies.get(node)!.edit &&= "unclear";
  }

  noteRestart(node: string): void {
    const copy = this.#copies.get(node)!;
    const { inFile, edit } = copy;
    copy.edit = undefined;
    if (edit !== undefined) {
      copy.hasLocalEdit ||= this.#entry.includes(undefined);
    }
    // No file revives a deleted user.
    const mayWin = edit !== undefined &&
      this.#entry.some((one) => typeof one === "string");
    if (mayWin && this.scope === "cluster") {
      const isCertain = edit === "new" && this.#entry.length === 1;
      const acknowledge = this.changeAll(...inFile);
      if (isCertain) acknowledge();
    }
    copy.mayKeepOwn ||= mayWin && this.scope === "machine";
    copy.running = this.#entry
      .flatMap((one) => one === undefined ? inFile : [one])
      .concat(copy.mayKeepOwn ? inFile : []);
  }

  /** Checks, after all nodes are observed, that they agree on what the catalog has. */
  checkAgreement(nodes: readonly string[]): void {
    if (this.scope !== "cluster" || this.#entry.includes(undefined)) return;
    this.#entry = [...new Set(nodes.flatMap((node) => this.running(node)))];
    assert(
      this.#entry.length === 1,
      `the nodes differ on ${this.name}: ${this.#entry}`,
    );
  }

  /** Checks the value that a node has, and rules out the others. */
  observe(node: string, found: Value): void {
    const copy = this.#copies.get(node)!;
    const expected = [...new Set(copy.running)].map(String).join(" or ");
    assert(
      copy.running.includes(found),
      `${this.name} is ${found} at ${node}, not ${expected}`,
    );
    copy.running = [found];
    this.#seen.add(found);
  }
}
