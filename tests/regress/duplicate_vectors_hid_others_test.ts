/** Identical vectors took all of each other's links in an HNSW graph, and all candidates of a search. */

import assert from "node:assert/strict";
import { SeededRandom } from "../_support/random.ts";
import { scaledUp } from "../_support/scale.ts";
import { load, settle } from "../unit/search/engine/_documents.ts";
import { Vectors } from "../unit/search/vector/_vectors.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";

const OTHER_COUNT = 200;
const DUPLICATE_COUNT = scaledUp(3000);

/** Unit vectors, each of which is its own nearest by every metric. With no groups, the duplicates are zero. */
function dataOf(dimension: number, groupCount: number, order: string) {
  const random = new SeededRandom(3);
  const draw = () => {
    const vector = Array.from(
      { length: dimension },
      () => random.integer(-999, 999),
    );
    const length = Math.hypot(...vector);
    return vector.map((value) => value / length);
  };
  const others = Array.from({ length: OTHER_COUNT }, draw);
  const groups = Array.from({ length: groupCount }, draw);
  const duplicates = Array.from(
    { length: DUPLICATE_COUNT },
    (_, i) => groups[i % groupCount] ?? Array(dimension).fill(0),
  );
  const all = [...others, ...duplicates].map((vector, id) => ({
    vector,
    id,
    rank: { first: -id, last: id, mixed: random.nextUint32() }[order],
  })).sort((a, b) => a.rank - b.rank);
  const removed = all.filter(({ id }) => id >= OTHER_COUNT && id % 3 !== 0);
  return { others, groups, all, removed };
}

for (
  const [metric, quantization, dimension, groupCount, order] of [
    ["L2", "NOQUANT", 16, 1, "first"],
    ["L2", "Q8", 16, 0, "first"],
    ["COSINE", "Q8", 40, 5, "mixed"],
    ["IP", "BIN", 40, 5, "first"],
    ["IP", "NOQUANT", 16, 5, "last"],
  ]
) {
  const name = `${
    groupCount === 0 ? "zero vectors" : `duplicates of ${groupCount} vectors`
  }, added ${order},`;

  Deno.test(`${name} hide no vector of an index (${metric})`, () => {
    const { others, groups, all, removed } = dataOf(
      dimension,
      groupCount,
      order,
    );
    const vectors = new Vectors({ metric, dimension });
    const check = () => {
      settle(vectors.index);
      assert(load(vectors.index));
      others.forEach((vector, id) =>
        assert.equal(vectors.nearest(vector, 1)[0].id, id)
      );
      for (const vector of groups) {
        assert.equal(
          vectors.nearest(vector, 20).filter(({ distance }) => distance < 1e-5)
            .length,
          20,
        );
        assert.equal(
          vectors.within(vector, 1e-5).length,
          all.filter((one) =>
            one.vector === vector && vectors.documents.has(one.id)
          ).length,
        );
      }
    };
    for (const { id, vector } of all) vectors.put(id, vector);
    check();
    for (const { id } of removed) vectors.put(id);
    check();
  });

  Deno.test(`${name} hide no element of a vector set (${quantization})`, async () => {
    const { others, groups, all, removed } = dataOf(
      dimension,
      groupCount,
      order,
    );
    const node = await LocalNode.start();
    const run = (command, vector, ...rest) =>
      node.run(
        command,
        "v",
        "VALUES",
        ...[dimension, ...vector, ...rest].map(String),
      );
    const check = (present) => {
      node.check(name);
      others.forEach((vector, id) =>
        assert.deepEqual(run("VSIM", vector, "COUNT", 1, "EF", 20), [`${id}`])
      );
      for (const vector of groups) {
        const ids = present.filter((one) => one.vector === vector).map((
          { id },
        ) => `${id}`);
        assert.deepEqual(
          run("VSIM", vector, "COUNT", ids.length).sort(),
          ids.toSorted(),
        );
        const id = ids[ids.length >> 1];
        assert.deepEqual(
          run(
            "VSIM",
            vector,
            "FILTER",
            `.id == ${id}`,
            "FILTER-EF",
            2 * ids.length,
          ),
          [id],
        );
      }
    };
    for (const { id, vector } of all) {
      run(
        "VADD",
        vector,
        id,
        quantization,
        "EF",
        40,
        "SETATTR",
        `{"id":${id}}`,
      );
    }
    check(all);
    for (const { id } of removed) node.run("VREM", "v", `${id}`);
    const left = [...new Set(all).difference(new Set(removed))];
    check(left);
    node.run("RESTORE", "v", "0", node.run("DUMP", "v"), "REPLACE");
    check(left);
  });
}
