/** One field's codes in the search module (`asm/search/vector`), and the calls that query them. */

import type { SearchCore } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { SearchError } from "../model/errors.ts";
import type { VectorField } from "../model/schema.ts";

/** In the order of their numbers in `asm/search/vector/exact.ts`. */
const COMPONENTS = ["FLOAT32", "FLOAT64", "FLOAT16"];
const METRICS = ["L2", "IP", "COSINE"];
const COMPONENT_BYTES = { FLOAT32: 4, FLOAT64: 8, FLOAT16: 2 };
const CANDIDATE_BYTES = 8;
/** An insertion does not yield, so it considers no more candidates than this. */
const EF_CONSTRUCTION_MAX = 4096;

export function componentBytes(field: Pick<VectorField, "component">): number {
  return COMPONENT_BYTES[field.component];
}

/** Documents, and ascending lower bounds of their distances from the query. */
export interface Candidates {
  readonly ids: Uint32Array;
  readonly bounds: Float32Array;
}

/** Documents to scan: a list of IDs, or `length` IDs from `first` on. */
export type Slice = Uint32Array | {
  readonly first: number;
  readonly length: number;
};

export class Codes {
  /** The number of documents that have a vector. */
  documentCount = 0;
  #pointer: number;
  /** The vector that the module holds as its query. */
  #query: Uint8Array | undefined;

  constructor(readonly core: SearchCore, readonly field: VectorField) {
    const isFlat = field.algorithm === "FLAT";
    const ef = Math.max(field.efConstruction, field.m, 1);
    this.#pointer = core.x.vectorsNew(
      field.dimension,
      COMPONENTS.indexOf(field.component),
      METRICS.indexOf(field.metric),
      isFlat ? 0 : field.m,
      isFlat ? 0 : Math.min(ef, EF_CONSTRUCTION_MAX),
    );
    if (this.#pointer === 0) throw new OutOfMemory();
  }

  /** The address of the index. A query can outlive it, and fails then. */
  get pointer(): number {
    if (this.#pointer === 0) throw new SearchError("The index was dropped");
    return this.#pointer;
  }

  get count(): number {
    return this.core.x.vectorsCount(this.pointer);
  }

  free(): void {
    if (this.#pointer !== 0) this.core.x.vectorsFree(this.#pointer);
    this.#pointer = 0;
  }

  /** Calls `use` with a block of the module's memory, which is freed afterwards. */
  withBlock<Result>(bytes: number, use: (block: number) => Result): Result {
    const block = this.core.x.alloc(bytes) >>> 0;
    if (block === 0) throw new OutOfMemory();
    try {
      return use(block);
    } finally {
      this.core.x.free(block);
    }
  }

  /** Inserts a vector among those of a document; false when out of memory. */
  put(id: number, position: number, vector: Uint8Array): boolean {
    this.#query = undefined;
    this.#input(vector);
    return this.core.x.vectorsPut(this.pointer, id, position) !== 0;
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
    return this.rounded(least);
  }

  /** A distance in the precision of the field. */
  rounded(distance: number): number {
    return this.field.component === "FLOAT64"
      ? distance
      : Math.fround(distance);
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
    return this.withBlock(bytes, (block) => {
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

  /** The `ef` best candidates that a search of the graph finds. It must not be empty. */
  traverse(query: Uint8Array, ef: number): Candidates {
    this.#select(query);
    return this.withBlock(ef * CANDIDATE_BYTES, (block) => {
      const count = this.core.x.vectorsTraverse(this.pointer, ef, block);
      if (count === 0) throw new OutOfMemory();
      return this.#candidates(block, count);
    });
  }

  #candidates(block: number, count: number): Candidates {
    const { u32 } = this.core;
    const words = new Uint32Array(2 * count);
    for (let i = 0, at = block / 4; i < count; i++, at += 2) {
      words[i] = u32[at];
      words[count + i] = u32[at + 1];
    }
    return {
      ids: words.subarray(0, count),
      bounds: new Float32Array(words.buffer, 4 * count),
    };
  }

  /** Queries take turns at their yields, so each call names its query. */
  #select(query: Uint8Array): void {
    if (query === this.#query) return;
    this.#input(query);
    this.core.x.vectorsQuery(this.pointer);
    this.#query = query;
  }

  #input(vector: Uint8Array): void {
    if (vector.length !== this.field.dimension * componentBytes(this.field)) {
      throw new Error(`a vector of ${vector.length} bytes reached the index`);
    }
    this.core.u8.set(vector, this.core.x.vectorsInput(this.pointer) >>> 0);
  }
}
