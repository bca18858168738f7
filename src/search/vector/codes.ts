/** One field's codes in a segment (`asm/search/vector`), and the calls that query them. */

import type { SearchCore } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import {
  COMPONENTS,
  vectorBytesOf,
  type VectorField,
} from "../model/schema.ts";

/** In the order of their numbers in `asm/search/vector/exact.ts`. */
const METRICS = ["L2", "IP", "COSINE"];
const CANDIDATE_BYTES = 8;
const LINK_BYTES = 4;
/** An insertion does not yield, so it considers no more candidates than this. */
const EF_CONSTRUCTION_MAX = 4096;

/** A distance in the precision of a field. */
export function rounded(field: VectorField, distance: number): number {
  return field.component === "FLOAT64" ? distance : Math.fround(distance);
}

function insertionCandidates(field: VectorField): number {
  const ef = Math.max(field.efConstruction, field.m, 1);
  return field.algorithm === "FLAT" ? 0 : Math.min(ef, EF_CONSTRUCTION_MAX);
}

/** Documents, and ascending lower bounds of their distances from the query. */
export interface Candidates {
  readonly ids: readonly number[];
  readonly bounds: readonly number[];
}

/** Documents to scan: a list of IDs, or `length` IDs from `first` on. */
export type Slice = Uint32Array | {
  readonly first: number;
  readonly length: number;
};

export class Codes {
  /** Whether the codes form a graph. Otherwise they are scanned. */
  readonly isLinked: boolean;
  #pointer: number;
  /** The vector that the module holds as its query. */
  #query: Uint8Array | undefined;

  /** Empty mutable codes, or those of a sealed segment once `open` is called. FLAT ones are never linked. */
  constructor(
    readonly core: SearchCore,
    readonly field: VectorField,
    isLinked: boolean,
    segment = 0,
  ) {
    this.isLinked = isLinked && field.algorithm === "HNSW";
    this.#pointer = core.x.vectorsNew(
      field.dimension,
      COMPONENTS.indexOf(field.component),
      METRICS.indexOf(field.metric),
      this.isLinked ? field.m : 0,
      this.isLinked ? insertionCandidates(field) : 0,
      segment,
    );
    if (this.#pointer === 0) throw new OutOfMemory();
  }

  /** Makes them the codes of one of the segment's vector fields. */
  open(fieldIndex: number): void {
    if (!this.core.x.vectorsOpen(this.pointer, fieldIndex)) {
      throw new OutOfMemory();
    }
  }

  get pointer(): number {
    if (this.#pointer === 0) throw new Error("freed codes were used");
    return this.#pointer;
  }

  get count(): number {
    return this.core.x.vectorsCount(this.pointer);
  }

  /** The number of documents that have a vector, removed ones included. */
  get documentCount(): number {
    return this.core.x.vectorsDocumentCount(this.pointer);
  }

  get bytes(): number {
    return this.count * this.core.x.vectorsNodeBytes(this.pointer);
  }

  /** Roughly their bytes once a merge has given them the links that they lack. */
  get mergedBytes(): number {
    const { algorithm, m } = this.field;
    const lacksLinks = algorithm === "HNSW" && !this.isLinked;
    return this.bytes + (lacksLinks ? this.count * 2 * m * LINK_BYTES : 0);
  }

  /** The effort that a merge spends on one vector. */
  get linkingEffort(): number {
    return this.core.x.vectorsInsertionEffort(
      this.pointer,
      insertionCandidates(this.field),
    );
  }

  free(): void {
    if (this.#pointer !== 0) this.core.x.vectorsFree(this.#pointer);
    this.#pointer = 0;
  }

  /** Calls `use` with a block of the module's memory, which is freed afterwards. */
  #withBlock<Result>(bytes: number, use: (block: number) => Result): Result {
    const block = this.core.x.alloc(bytes) >>> 0;
    if (block === 0) throw new OutOfMemory();
    try {
      return use(block);
    } finally {
      this.core.x.free(block);
    }
  }

  /** Adds a vector to those of a document. */
  put(id: number, vector: Uint8Array): void {
    this.#query = undefined;
    this.#input(vector);
    if (!this.core.x.vectorsPut(this.pointer, id)) throw new OutOfMemory();
  }

  /** Whether a document has just the codes of these vectors. O(n²) in their number. */
  has(id: number, vectors: readonly Uint8Array[]): boolean {
    const { x } = this.core;
    if (vectors.length === 0) return x.vectorsHas(this.pointer, id, 0) !== 0;
    this.#query = undefined;
    return vectors.every((vector) => {
      this.#input(vector);
      return x.vectorsHas(this.pointer, id, vectors.length) !== 0;
    });
  }

  /** The exact distance of the nearest of some vectors. One that is no number is infinite. */
  distance(query: Uint8Array, vectors: readonly Uint8Array[]): number {
    this.#select(query);
    let least = Infinity;
    for (const vector of vectors) {
      this.#input(vector);
      const distance = this.core.x.vectorsDistance(this.pointer);
      if (distance < least) least = distance;
    }
    return rounded(this.field, least);
  }

  /** The `countMax` best candidates in a slice that may be within `limit` of the query. */
  scan(
    query: Uint8Array,
    slice: Slice,
    limit: number,
    isCertain: boolean,
    countMax: number,
  ): Candidates {
    this.#select(query);
    const isList = slice instanceof Uint32Array;
    const listOffset = countMax * CANDIDATE_BYTES;
    const bytes = listOffset + (isList ? slice.byteLength : 0);
    return this.#withBlock(bytes, (block) => {
      if (isList) this.core.u32.set(slice, (block + listOffset) / 4);
      const count = this.core.x.vectorsScan(
        this.pointer,
        isList ? block + listOffset : 0,
        isList ? 0 : slice.first,
        slice.length,
        limit,
        isCertain,
        block,
        countMax,
      );
      return this.#candidates(block, count);
    });
  }

  /** The `ef` best candidates that a search of the graph finds, which follows no links from the last `spareCount`. It must not be empty. */
  traverse(query: Uint8Array, ef: number, spareCount: number): Candidates {
    this.#select(query);
    return this.#withBlock(ef * CANDIDATE_BYTES, (block) => {
      const count = this.core.x.vectorsTraverse(
        this.pointer,
        ef,
        spareCount,
        block,
      );
      if (count === 0) throw new OutOfMemory();
      return this.#candidates(block, count);
    });
  }

  #candidates(block: number, count: number): Candidates {
    const { u32, f32 } = this.core;
    const ids: number[] = [];
    const bounds: number[] = [];
    for (let i = 0, at = block / 4; i < count; i++, at += 2) {
      ids.push(u32[at]);
      bounds.push(f32[at + 1]);
    }
    return { ids, bounds };
  }

  /** Queries take turns at their yields, so each call names its query. */
  #select(query: Uint8Array): void {
    if (query === this.#query) return;
    this.#input(query);
    this.core.x.vectorsQuery(this.pointer);
    this.#query = query;
  }

  #input(vector: Uint8Array): void {
    if (vector.length !== vectorBytesOf(this.field)) {
      throw new Error(`a vector of ${vector.length} bytes reached the index`);
    }
    this.core.u8.set(vector, this.core.x.vectorsInput(this.pointer) >>> 0);
  }
}
