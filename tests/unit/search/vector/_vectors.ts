import type { Knn, Query } from "../../../../src/search/model/query.ts";
import type { VectorField } from "../../../../src/search/model/schema.ts";
import { Index } from "../../../../src/search/engine/mod.ts";
import { newSearchCore, poolOf } from "../../../_support/search_core.ts";
import { ALL, documentOf, finish } from "../engine/_documents.ts";

const ARRAYS = {
  FLOAT32: Float32Array,
  FLOAT64: Float64Array,
  FLOAT16: Float16Array,
};

/** An index beside its documents, with brute force to compare it with. */
export class Vectors {
  readonly documents = new Map<number, Uint8Array[]>();
  readonly field: VectorField;
  readonly index: Index;
  readCount = 0;

  constructor(options: Partial<VectorField>, readonly core = newSearchCore()) {
    this.field = {
      type: "VECTOR",
      position: 0,
      algorithm: "HNSW",
      component: "FLOAT32",
      metric: "L2",
      dimension: 48,
      m: 16,
      efConstruction: 40,
      efRuntime: 10,
      epsilon: 0.01,
      ...options,
    } as VectorField;
    this.index = new Index(
      poolOf(core),
      { fields: [this.field] },
      (key) => this.read(Number(key)),
    );
  }

  readonly read = (id: number) => {
    this.readCount++;
    return this.documents.get(id);
  };

  bytes(vector: number[]): Uint8Array {
    return new Uint8Array(new ARRAYS[this.field.component](vector).buffer);
  }

  put(id: number, ...vectors: number[][]): void {
    const values = vectors.map((vector) => this.bytes(vector));
    this.documents.delete(id);
    this.index.put(
      `${id}`,
      documentOf({ vectors: [{ field: this.field, values }] }),
    );
    if (values.length > 0) this.documents.set(id, values);
  }

  knn(query: number[], k: number, options: Partial<Knn> = {}): Knn {
    const { field } = this;
    return {
      field,
      vector: this.bytes(query),
      k,
      distanceName: "d",
      ...options,
    } as Knn;
  }

  *search(query: Query) {
    const sort = { by: "d", isAscending: true };
    const { hits } = yield* this.index.search(query, {
      scorer: undefined,
      limit: 1e6,
      sort,
    });
    return hits.map(({ key, distances }) => ({
      id: Number(key),
      distance: distances!.get("d")!,
    }));
  }

  /** The nearest of some documents, or of all. */
  nearest(query: number[], k: number, ids?: number[], options?: Partial<Knn>) {
    const root = ids
      ? { kind: "keys", weight: 1, keys: ids.map(String) } as const
      : ALL;
    return finish(this.search({ root, knn: this.knn(query, k, options) }))
      .sort((a, b) => a.distance - b.distance || a.id - b.id);
  }

  within(query: number[], radius: number, epsilon?: number) {
    const root = {
      ...this.knn(query, 0),
      kind: "vector range",
      weight: 1,
      radius,
      epsilon,
    } as const;
    return finish(this.search({ root, knn: undefined })).sort((a, b) =>
      a.id - b.id
    );
  }

  /** Some documents, or all, by their distance from the query. */
  bruteForce(query: number[], ids = [...this.documents.keys()]) {
    const values = (bytes: Uint8Array) =>
      new ARRAYS[this.field.component](bytes.buffer as ArrayBuffer);
    const from = values(this.bytes(query));
    return ids.filter((id) => this.documents.has(id)).map((id) => ({
      id,
      distance: Math.min(
        ...this.documents.get(id)!.map((to) =>
          this.#distance(from, values(to))
        ),
      ),
    })).sort((a, b) => a.distance - b.distance || a.id - b.id);
  }

  #distance(a: ArrayLike<number>, b: ArrayLike<number>): number {
    let [ab, aa, bb, squares] = [0, 0, 0, 0];
    for (let i = 0; i < a.length; i++) {
      ab += a[i] * b[i];
      aa += a[i] * a[i];
      bb += b[i] * b[i];
      squares += (a[i] - b[i]) ** 2;
    }
    const cosine = aa * bb === 0 ? 0 : Math.min(1, ab / Math.sqrt(aa * bb));
    const distance =
      { L2: squares, IP: 1 - ab, COSINE: 1 - cosine }[this.field.metric];
    if (Number.isNaN(distance)) return Infinity;
    return this.field.component === "FLOAT64"
      ? distance
      : Math.fround(distance);
  }
}
