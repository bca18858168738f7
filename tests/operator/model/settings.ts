/**
 * The users and options of each node, by the rules of docs/operating/configuration.md and of
 * the catalog in docs/reference/forwarding.md.
 */

import assert from "node:assert/strict";
import type { Value } from "./register.ts";

/** The possible values of a setting on one node. */
interface Copy {
  running: Value[];
  inFile: Value[];
  /** The file was edited after the last change of the cluster's value. */
  isEdited: boolean;
}

/** One user or option. Nodes are known by their names. */
export class Setting {
  readonly #copies = new Map<string, Copy>();
  /** The possible values in the catalog. Undefined stands for no entry. */
  #entry: (Value | undefined)[] = [undefined];

  constructor(readonly name: string) {}

  /** A new node has started with this value, and will join the others. */
  noteNode(node: string, value: Value): void {
    const running = this.#entry.map((one) => one === undefined ? value : one);
    this.#copies.set(node, { running, inFile: [value], isEdited: false });
  }

  running(node: string): readonly Value[] {
    return this.#copies.get(node)!.running;
  }

  inFile(node: string): readonly Value[] {
    return this.#copies.get(node)!.inFile;
  }

  /** Begins a change of one node. Call the result when it is acknowledged. */
  change(node: string, ...values: Value[]): () => void {
    const copy = this.#copies.get(node)!;
    copy.running = [...copy.running, ...values];
    return () => copy.running = values;
  }

  /** Begins a change of the whole cluster. Call the result when it is acknowledged. */
  changeAll(...values: Value[]): () => void {
    this.#entry = [...this.#entry, ...values];
    for (const node of this.#copies.keys()) this.change(node, ...values);
    return () => {
      this.#entry = values;
      for (const copy of this.#copies.values()) {
        copy.running = values;
        copy.isEdited = false;
      }
    };
  }

  /** Begins `CONFIG REWRITE` or `ACL SAVE`. Call the result when it is acknowledged. */
  save(node: string): () => void {
    const copy = this.#copies.get(node)!;
    const { running } = copy;
    copy.inFile = [...copy.inFile, ...running];
    return () => {
      copy.inFile = running;
      copy.isEdited = false;
    };
  }

  noteEdit(node: string, value: Value): void {
    Object.assign(this.#copies.get(node)!, { inFile: [value], isEdited: true });
  }

  noteRestart(node: string): void {
    const copy = this.#copies.get(node)!;
    const { inFile, isEdited } = copy;
    copy.isEdited = false;
    if (isEdited && this.#entry.some((one) => one !== undefined)) {
      this.changeAll(...inFile);
    }
    const isOwn = copy.running.some((one) => !this.#entry.includes(one));
    copy.running = this.#entry
      .flatMap((one) => one === undefined ? inFile : [one])
      .concat(isOwn ? inFile : []);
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
  }
}
