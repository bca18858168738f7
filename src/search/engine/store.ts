/** The segments of an index, and the working memory that its writer, queries and merges share. */

import type { SearchCore } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { SearchError } from "../model/errors.ts";
import type { Work } from "../../base/work.ts";
import type { IndexSchema, Version } from "./interfaces.ts";
import { KEYS, Layout } from "./layout.ts";
import { GARBAGE_SHARE_MAX } from "./merge_policy.ts";
import type { Pool } from "./pool.ts";
import { Segment } from "./segment.ts";

/** A result of the module, which is 0 when it is out of memory. */
export function allocated(result: number): number {
  if (result === 0) throw new OutOfMemory();
  return result;
}

export class Store {
  readonly core: SearchCore;
  readonly x: SearchCore["x"];
  layout: Layout;
  /** The oldest first. The last is mutable. A key has a live document in at most one. */
  readonly segments: Segment[] = [];
  /** Segments that were replaced while a view held them. Removals still reach them. */
  readonly #replaced = new Set<Segment>();
  /** A removal has made a sealed segment due for a merge, or emptied it. */
  hasNewGarbage = false;
  /** The estimated bytes of the removed documents in `segments`. */
  garbageBytes = 0;
  /** The merges that have dropped removed documents, and the bytes of those. */
  collectionCount = 0;
  collectedBytes = 0;
  /** Documents that were removed because their update failed. */
  lossCount = 0;
  #handle: number;
  #input = 0;
  #inputBytes = -1;

  constructor(readonly pool: Pool, readonly schema: IndexSchema) {
    this.core = pool.core;
    this.x = pool.core.x;
    this.layout = new Layout(schema.fields, schema.on);
    this.#handle = this.x.workspaceNew();
    pool.indexCount++;
    pool.configure();
    try {
      this.segments.push(Segment.mutable(pool, this.layout));
    } catch (error) {
      this.free();
      throw error;
    }
  }

  /** Gives an empty store the layout of a saved state, which may lack the optional columns. False if it has neither. */
  adopt(signature: unknown): boolean {
    if (signature === this.layout.signature) return true;
    const plain = new Layout(this.schema.fields);
    if (signature !== plain.signature) return false;
    this.segments.splice(0, 1, Segment.mutable(this.pool, plain))[0].release();
    this.layout = plain;
    return true;
  }

  /** The working memory in the module. */
  get handle(): number {
    this.#checkExists();
    return this.#handle;
  }

  #checkExists(): void {
    if (this.#handle !== 0) return;
    throw new SearchError(
      "The index was dropped during the query",
      "INDEX_DROPPED_BG",
    );
  }

  /** Runs work that must not be resumed once the index is freed, or `lossCount` has changed. */
  *guard<Result>(work: Work<Result>, lossCount: number): Work<Result> {
    try {
      while (true) {
        this.#checkExists();
        if (lossCount !== this.lossCount) {
          throw new SearchError(
            "ERR The index was incomplete during the query",
            null,
          );
        }
        const step = work.next();
        this.pool.trim();
        if (step.done) return step.value;
        yield;
      }
    } finally {
      work.return(undefined as Result);
    }
  }

  free(): void {
    if (this.#handle === 0) return;
    for (const segment of this.segments.splice(0)) {
      this.noteGarbage(segment, 0);
      segment.release();
    }
    this.x.workspaceFree(this.#handle);
    this.pool.indexCount--;
    this.#handle = 0;
    // Work that is resumed must not write to the input area.
    this.#inputBytes = -1;
  }

  /** The address of the module's input area, with room for so many bytes. */
  input(bytes: number): number {
    if (bytes > this.#inputBytes) {
      this.#input = this.x.workspaceInput(this.handle, bytes) >>> 0;
      this.#inputBytes = bytes;
    }
    return this.#input;
  }

  /** Writes two byte strings to the input area, and returns their length. */
  write(prefix: string, text: string, offset = 0): number {
    let at = this.input(offset + prefix.length + text.length) + offset;
    const { u8 } = this.core;
    for (let i = 0; i < prefix.length; i++) u8[at++] = prefix.charCodeAt(i);
    for (let i = 0; i < text.length; i++) u8[at++] = text.charCodeAt(i);
    return prefix.length + text.length;
  }

  /** The text at an address that the module has just returned. */
  returnedText(ptr: number): string | undefined {
    return ptr === 0 ? undefined : this.core.text(ptr, this.x.returnedLength());
  }

  /** A document's text in a column. */
  textIn({ segment, doc }: Version, column: number): string | undefined {
    return this.returnedText(
      this.x.documentTextIn(segment.handle, doc, column),
    );
  }

  get mutable(): Segment {
    return this.segments[this.segments.length - 1];
  }

  get documentCount(): number {
    return this.segments.reduce((sum, { liveCount }) => sum + liveCount, 0);
  }

  /** The live document of a key. */
  find(key: string, segments = this.segments): Version | undefined {
    const length = this.write(KEYS, key);
    for (let at = segments.length - 1; at >= 0; at--) {
      const segment = segments[at];
      const doc = this.x.documentFind(segment.handle, 0, this.#input, length);
      if (doc !== 0) return { segment, doc };
    }
    return undefined;
  }

  /** The lender (`asm/search/lenders.ts`) of a key. */
  findLender(key: string): Version | undefined {
    if (this.layout.vectorFields.length === 0) return undefined;
    const length = this.write(KEYS, key);
    for (const segment of this.segments) {
      if (segment.lenderCount === 0) continue;
      const { handle, lenders } = segment;
      const doc = this.x.documentFind(handle, lenders, this.#input, length);
      if (doc !== 0) return { segment, doc };
    }
    return undefined;
  }

  /** Removes the live document of a key, which may become its lender. If it throws, the key still has it. */
  remove(key: string, live: Version, lends: boolean): void {
    for (const segment of this.#heldReplaced()) {
      const copy = this.find(key, [segment]);
      if (copy !== undefined) segment.remove(copy.doc);
    }
    this.#removeVersion(live, lends);
  }

  /** Removes the lender of a key that has no live document, if there is one. */
  removeLender(key: string): void {
    const lender = this.findLender(key);
    if (lender !== undefined) this.#removeVersion(lender, false);
  }

  #removeVersion({ segment, doc }: Version, lends: boolean): void {
    const wasDue = segment.garbageShare > GARBAGE_SHARE_MAX;
    segment.remove(doc, lends);
    const { garbageShare } = segment;
    this.noteGarbage(segment, garbageShare);
    this.hasNewGarbage ||= segment.isSealed &&
      (wasDue ? segment.keptCount === 0 : garbageShare > GARBAGE_SHARE_MAX);
  }

  /** Counts this share of a segment as garbage, in place of the one before. */
  noteGarbage(segment: Segment, share: number): void {
    const bytes = share === 0 ? 0 : Math.round(segment.bytes * share);
    this.garbageBytes += bytes - segment.garbageBytes;
    this.pool.garbageBytes += bytes - segment.garbageBytes;
    segment.garbageBytes = bytes;
  }

  #heldReplaced(): Set<Segment> {
    for (const segment of this.#replaced) {
      if (segment.handle === 0) this.#replaced.delete(segment);
    }
    return this.#replaced;
  }

  /** Takes over a segment with the live documents of some adjacent ones, if they have any. */
  replace(inputs: readonly Segment[], output?: Segment): void {
    const start = this.segments.indexOf(inputs[0]);
    if (inputs.some((input, at) => this.segments[start + at] !== input)) {
      throw new Error("the inputs of a merge are not adjacent segments");
    }
    this.segments.splice(start, inputs.length, ...output ? [output] : []);
    if (inputs.some((input) => input.garbageShare > 0)) this.collectionCount++;
    if (output !== undefined) this.noteGarbage(output, output.garbageShare);
    for (const input of inputs) {
      this.collectedBytes += Math.round(input.bytes * input.garbageShare);
      this.noteGarbage(input, 0);
      input.release();
      this.#heldReplaced().add(input);
    }
  }

  /** Drops the sealed segments that are all garbage, except the inputs of merges. */
  dropEmpty(): void {
    for (const segment of this.segments.slice(0, -1)) {
      if (segment.keptCount === 0 && !segment.isMerging) {
        this.replace([segment]);
      }
    }
  }
}
