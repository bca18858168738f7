/** Vector queries as part of an index. The key `k7` has the vector (7, 0). */
import { strict as assert } from "node:assert";
import {
  Index,
  type SearchOptions,
} from "../../../../src/search/engine/mod.ts";
import type {
  Knn,
  Query,
  QueryNode,
} from "../../../../src/search/model/query.ts";
import type {
  Schema,
  VectorField,
} from "../../../../src/search/model/schema.ts";
import { newSearchCore, poolOf } from "../../../_support/search_core.ts";
import {
  ALL,
  body,
  documentOf,
  fieldOf,
  FIELDS,
  finish,
  load,
  price,
  settle,
  termOf,
  textOf,
} from "./_documents.ts";
import { withLeastMemory } from "./_faults.ts";

const vectorOf = (x: number) => new Uint8Array(Float32Array.of(x, 0).buffer);

for (const algorithm of ["FLAT", "HNSW"] as const) {
  Deno.test(`${algorithm}: KNN and ranges combine with filters, scores, orders and hidden keys`, () => {
    const field = fieldOf<VectorField>(FIELDS.length, "VECTOR", {
      ...{ algorithm, component: "FLOAT32", dimension: 2, metric: "L2" },
      ...{ m: 8, efConstruction: 40, efRuntime: 10, epsilon: 0.01 },
    });
    const core = newSearchCore();
    const schema = { fields: [...FIELDS, field] } as unknown as Schema;
    const index = new Index(
      poolOf(core),
      schema,
      (key) => [vectorOf(Number(key.slice(1)))],
    );
    for (let i = 0; i < 1200; i++) {
      const x = i % 600;
      index.put(
        `k${x}`,
        documentOf({
          texts: [textOf(body, [x % 2 ? "odd" : "even"])],
          numbers: [{ field: price, values: [-x] }],
          vectors: i === 610 ? [] : [{ field, values: [vectorOf(x)] }],
        }),
      );
    }
    settle(index);
    index.remove("k11");
    assert(load(index));

    const near = { field, vector: vectorOf(10.25), distanceName: "d" };
    const knn = { ...near, k: 3 } as Knn;
    const search = (query: Query, options: Partial<SearchOptions> = {}) => {
      const sort = { by: "d", isAscending: true };
      return withLeastMemory(core, () =>
        finish(
          index.search(query, { scorer: "DISMAX", limit: 9, sort, ...options }),
        ))
        .hits.map(({ key, score, distances }) =>
          `${key} ${score} ${distances?.get("d")}`
        );
    };
    assert.deepEqual(search({ root: ALL, knn }), [
      "k9 1 1.5625",
      "k12 1 3.0625",
      "k8 1 5.0625",
    ]);
    const odd = { ...termOf("odd"), weight: 2 };
    assert.deepEqual(
      search(
        { root: odd, knn },
        {
          accepts: (key) => key !== "k13",
          sort: { by: price, isAscending: true },
        },
      ),
      ["k15 2 22.5625", "k9 2 1.5625", "k7 2 10.5625"],
    );
    assert.deepEqual(search({ root: termOf("absent"), knn }), []);

    const range: QueryNode = {
      kind: "vector range",
      weight: 1,
      radius: 4,
      epsilon: undefined,
      ...near,
    };
    const root: QueryNode = {
      kind: "or",
      weight: 1,
      children: [range, { kind: "keys", weight: 1, keys: ["k0"] }],
    };
    assert.deepEqual(
      search(
        { root, knn: undefined },
        { sort: { by: "d", isAscending: false } },
      ),
      ["k12 0 3.0625", "k9 0 1.5625", "k0 0 undefined"],
    );
    index.free();
    assert.equal(core.usedBytes, 0);
  });
}
