/** A schema with vectors, and writes to it that replace many documents. */
import type { VectorField } from "../../../../src/search/model/schema.ts";
import { fieldOf, FIELDS, Random } from "./_documents.ts";

export const vector = fieldOf<VectorField>(FIELDS.length, "VECTOR", {
  ...{ algorithm: "HNSW", component: "FLOAT32", dimension: 2, metric: "L2" },
  ...{ m: 4, efConstruction: 40, efRuntime: 10, epsilon: 0.01 },
});
export const schema = { fields: [...FIELDS, vector] };

/** The key `k7` has the vector (7, 0). */
export const vectorsOf = (key: string) => [
  new Uint8Array(Float32Array.of(Number(key.slice(1)), 0).buffer),
];

export function* writes() {
  const random = new Random(3);
  for (let i = 0; i < 482; i++) {
    const key = `k${i % 280}`;
    const vectors = [{ field: vector, values: vectorsOf(key) }];
    yield [key, { ...random.document(), vectors }] as const;
  }
}
