import type { Knn } from "../../../../src/search/model/query.ts";
import type { VectorField } from "../../../../src/search/model/schema.ts";
import type { Work } from "../../../../src/search/model/work.ts";
import { type Filter, VectorIndex } from "../../../../src/search/vector/mod.ts";
import { newSearchCore } from "../../../_support/search_core.ts";

const ARRAYS = {
  FLOAT32: Float32Array,
  FLOAT64: Float64Array,
  FLOAT16: Float16Array,
};

export function finish<Result>(work: Work<Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
  }
}

export function filterOf(ids: number[], estimate = ids.length): Filter {
  const members = new Set(ids);
  return {
    estimate,
    *all() {
      yield;
      return Uint32Array.from(ids).sort();
    },
    *among(some) {
      yield;
      return some.filter((id) => members.has(id));
    },
  };
}

/** An index beside its documents, with brute force to compare it with. */
export class Vectors {
  readonly documents = new Map<number, Uint8Array[]>();
  readonly field: VectorField;
  index: VectorIndex;
  readCount = 0;

  constructor(options: Partial<VectorField>, readonly core = newSearchCore()) {
    this.field = {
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
    this.index = new VectorIndex(core, this.field);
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
    this.index.put(id, values);
    if (values.length > 0) this.documents.set(id, values);
  }

  knn(query: number[], k: number, options: Partial<Knn> = {}): Knn {
    return { vector: this.bytes(query), k, ...options } as Knn;
  }

  nearest(query: number[], k: number, filter?: Filter, options?: Partial<Knn>) {
    const knn = this.knn(query, k, options);
    return finish(this.index.nearest(knn, this.read, filter));
  }

  within(query: number[], radius: number, epsilon?: number) {
    const range = { vector: this.bytes(query), radius, epsilon };
    return finish(this.index.within(range as never, this.read));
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
