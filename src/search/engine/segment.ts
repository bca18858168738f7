/** A segment in the search module (`asm/search/segment.ts`), with its vector fields and its files. */

import type { PageFile } from "../../base/page_file.ts";
import type { SearchCore } from "../../core/mod.ts";
import { Codes } from "../vector/mod.ts";
import type { Layout } from "./layout.ts";
import type { Pool } from "./pool.ts";

/** It is freed when its index, and all queries, merges and snapshots have released it. */
export class Segment {
  /** 0 once it is freed. */
  handle = 0;
  /** In the order of `Layout.vectorFields`. */
  readonly vectors: Codes[] = [];
  /** The file with the live set and the lenders, if they have been saved and have not changed since. */
  liveFile: PageFile | undefined = undefined;
  isMerging = false;
  isSealed = true;
  /** The documents that were added to this mutable segment as borrowers. */
  borrowerCount = 0;
  /** Its part of `Store.garbageBytes`. */
  garbageBytes = 0;
  /** By the id of some keys, their documents (`subsets.ts`); the least recently used first. */
  readonly subsets = new Map<string, number>();
  readonly #pool: Pool;
  readonly #layout: Layout;
  readonly #x: SearchCore["x"];
  #holderCount = 1;

  /** A sealed segment that has no pages yet. It takes over the file, also if it throws. */
  constructor(pool: Pool, layout: Layout, readonly file?: PageFile) {
    this.#pool = pool;
    this.#layout = layout;
    this.#x = pool.core.x;
    const { columnCount, vectorFields } = layout;
    try {
      this.handle = this.#x.segmentNew(columnCount, vectorFields.length, !file);
    } catch (error) {
      file?.close();
      throw error;
    }
    if (file !== undefined) pool.attach(this.handle, file);
  }

  /** An empty mutable segment. Its vectors are only scanned. */
  static mutable(pool: Pool, layout: Layout): Segment {
    const segment = new Segment(pool, layout);
    try {
      segment.isSealed = false;
      pool.core.x.segmentMakeMutable(segment.handle);
      for (const field of layout.vectorFields) {
        segment.vectors.push(new Codes(pool.core, field, false));
      }
      return segment;
    } catch (error) {
      segment.release();
      throw error;
    }
  }

  /** To be called when a sealed segment has all its pages and its header. */
  openVectors(): void {
    for (const [at, field] of this.#layout.vectorFields.entries()) {
      const isLinked = this.#x.vectorsAreLinked(this.handle, at) !== 0;
      this.vectors[at] = new Codes(
        this.#pool.core,
        field,
        isLinked,
        this.handle,
      );
      this.vectors[at].open(at);
    }
  }

  hold(): this {
    this.#holderCount++;
    return this;
  }

  release(): void {
    if (--this.#holderCount > 0) return;
    if (this.handle === 0) throw new Error("a segment was released twice");
    for (const codes of this.vectors) codes.free();
    for (const subset of this.subsets.values()) this.#x.liveRelease(subset);
    this.#x.segmentFree(this.handle);
    this.#pool.detach(this.handle);
    this.file?.close();
    this.liveFile?.close();
    this.handle = 0;
  }

  /** The current live set (`asm/search/live.ts`). */
  get live(): number {
    return this.#x.segmentLive(this.handle);
  }

  get liveCount(): number {
    return this.#x.liveCount(this.live);
  }

  /** The current set of lenders (`asm/search/lenders.ts`), or 0. */
  get lenders(): number {
    return this.#x.segmentLenders(this.handle);
  }

  get lenderCount(): number {
    return this.#x.liveCount(this.lenders);
  }

  /** The documents that are no garbage: the live ones and the lenders. */
  get keptCount(): number {
    return this.liveCount + this.lenderCount;
  }

  /** The number of documents, removed ones included. */
  get count(): number {
    return this.#x.liveLimit(this.live) - 1;
  }

  /** Whether a document is certain to be the current version of its key. */
  has(doc: number): boolean {
    return this.handle !== 0 && this.#x.liveHas(this.live, doc) !== 0;
  }

  /** Removes a live document, which may become a lender, or else a lender. */
  remove(doc: number, lends = false): void {
    if (lends) this.#x.lenderAdd(this.handle, doc);
    else if (this.has(doc)) this.#x.documentRemove(this.handle, doc);
    else this.#x.lenderRemove(this.handle, doc);
    this.liveFile?.close();
    this.liveFile = undefined;
  }

  /** The share of the removed documents, by their number or their postings, whichever is greater. */
  get garbageShare(): number {
    const { count, liveCount } = this;
    if (count === liveCount) return 0;
    const x = this.#x;
    const { handle, lenderCount } = this;
    const size = x.segmentTotalSize(handle);
    const byNumber = 1 - (liveCount + lenderCount) / count;
    const bySize = size === 0 ? 0 : 1 - x.liveTotalSize(this.live) / size;
    if (lenderCount === 0) return Math.max(byNumber, bySize);
    // Of a lender, a merge drops only the postings and the cells.
    const bytes = x.segmentPostingBytes(handle) + x.segmentColumnBytes(handle);
    return byNumber + Math.max(0, bySize - byNumber) * bytes / this.bytes;
  }

  get vectorBytes(): number {
    if (this.isSealed) return this.#x.segmentVectorBytes(this.handle);
    return this.vectors.reduce((sum, codes) => sum + codes.bytes, 0);
  }

  /** For a sealed segment, exactly the bytes of its pages. */
  get bytes(): number {
    const [x, { handle }] = [this.#x, this];
    return x.segmentHeaderBytes(handle) + x.segmentPostingBytes(handle) +
      x.segmentDocumentBytes(handle) + x.segmentColumnBytes(handle) +
      this.vectorBytes;
  }
}
