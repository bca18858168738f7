import type { SearchCore } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Knn, VectorRangeNode } from "../model/query.ts";
import type { VectorField } from "../model/schema.ts";
import type { Work } from "../model/work.ts";
import { Codes } from "./codes.ts";
import {
  type Filter,
  type Neighbor,
  type VectorReader,
  VectorSearch,
} from "./vector_search.ts";

/** A piece of the saved form ends with the record that takes it to this size. */
const PIECE_BYTES = 1 << 20;

/**
 * The index of one vector field. It holds a compact code of each vector, and queries read
 * the vectors themselves from the keys. Methods throw `OutOfMemory`.
 */
export class VectorIndex {
  readonly #x: SearchCore["x"];
  #codes: Codes;

  constructor(core: SearchCore, field: VectorField) {
    this.#x = core.x;
    this.#codes = new Codes(core, field);
  }

  /** The number of vectors. */
  get count(): number {
    return this.#codes.count;
  }

  get bytes(): number {
    return this.#x.vectorsBytes(this.#codes.pointer);
  }

  has(id: number): boolean {
    return this.#x.vectorsHas(this.#codes.pointer, id) !== 0;
  }

  /**
   * Sets the vectors of a document. Those that it already has keep their links. After a
   * lack of memory it has none.
   */
  put(id: number, vectors: readonly Uint8Array[]): void {
    const codes = this.#codes;
    const wasPresent = this.has(id);
    const isPut = vectors.every((vector, at) => codes.put(id, at, vector));
    this.#x.vectorsTrim(codes.pointer, id, isPut ? vectors.length : 0);
    codes.documentCount += Number(this.has(id)) - Number(wasPresent);
    if (!isPut) throw new OutOfMemory();
  }

  remove(id: number): void {
    this.put(id, []);
  }

  free(): void {
    this.#codes.free();
  }

  /** The `k` nearest documents that pass a filter, the nearest first. */
  nearest(knn: Knn, read: VectorReader, filter?: Filter): Work<Neighbor[]> {
    return new VectorSearch(this.#codes, knn, read, knn.k, Infinity)
      .nearest(knn, filter);
  }

  /** The documents within a radius, by ascending ID. */
  within(range: VectorRangeNode, read: VectorReader): Work<Neighbor[]> {
    return new VectorSearch(this.#codes, range, read, Infinity, range.radius)
      .within(range.epsilon ?? this.#codes.field.epsilon);
  }

  /** The saved form (`asm/search/vector/saved.ts`). The index must not change between pieces. */
  *save(): Generator<Uint8Array> {
    const codes = this.#codes;
    const bytes = PIECE_BYTES + this.#x.vectorsRecordBytesMax(codes.pointer);
    const count = codes.count;
    for (let node = 0; node < count;) {
      yield codes.withBlock(bytes, (block) => {
        let end = block;
        while (node < count && end - block < PIECE_BYTES) {
          end += this.#x.vectorsSaveNode(codes.pointer, node++, end);
        }
        return codes.core.u8.slice(block, end);
      });
    }
  }

  /**
   * Fills an empty index with the pieces of `save`. False if they are corrupt or do not
   * fit in memory, and the index is empty then.
   */
  load(
    pieces: Iterable<Uint8Array>,
    isDocument: (id: number) => boolean,
  ): boolean {
    const codes = this.#codes;
    let isLoaded = true;
    for (const piece of pieces) {
      isLoaded &&= this.#loadPiece(piece, isDocument);
    }
    if (isLoaded && this.#x.vectorsLoadEnd(codes.pointer)) return true;
    codes.free();
    this.#codes = new Codes(codes.core, codes.field);
    return false;
  }

  #loadPiece(piece: Uint8Array, isDocument: (id: number) => boolean): boolean {
    const codes = this.#codes;
    const block = this.#x.alloc(piece.length) >>> 0;
    if (block === 0) return false;
    codes.core.u8.set(piece, block);
    const end = block + piece.length;
    let at = block;
    while (at + 4 <= end) {
      const id = codes.core.u32[at / 4];
      if (!isDocument(id)) break;
      if (!this.has(id)) codes.documentCount++;
      const bytes = this.#x.vectorsLoadNode(codes.pointer, at, end - at);
      if (bytes === 0) break;
      at += bytes;
    }
    this.#x.free(block);
    return at === end;
  }

  /** 0 if the graph is valid, or else the number of the problem: for tests. */
  check(): number {
    return this.#x.vectorsCheck(this.#codes.pointer);
  }
}
