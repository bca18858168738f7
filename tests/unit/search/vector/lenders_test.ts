/** Writes that leave a document's vectors unchanged. */
import { strict as assert } from "node:assert";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import { coreTest, poolOf } from "../../../_support/search_core.ts";
import { ALL, finish, load, settle } from "../engine/_documents.ts";
import { withLeastMemory } from "../engine/_faults.ts";
import { Vectors } from "./_vectors.ts";

const FIELD = { dimension: 2, m: 8, efConstruction: 20, efRuntime: 24 };
const COUNT = 400;
const IDS = Array.from({ length: COUNT }, (_, id) => id);

function filled(core) {
  const vectors = new Vectors(FIELD, core);
  for (const id of IDS) vectors.put(id, [id, 0]);
  settle(vectors.index);
  return vectors;
}

coreTest(
  "an unchanged vector gets no second node, and a merge returns it to its document",
  (core) => {
    const vectors = filled(core);
    const { index } = vectors;
    const { vectorBytes } = index.sizes();
    for (let round = 0; round < 2; round++) {
      for (const id of IDS) vectors.put(id, [id, 0]);
      assert(load(index));
      assert.equal(index.sizes().vectorBytes, vectorBytes);
      assert.equal(index.documentCount, COUNT);
      assert.deepEqual(vectors.nearest([7, 1], 1), [{ id: 7, distance: 1 }]);
    }
    settle(index);
    assert.equal(index.sizes().maxDocumentNumber, COUNT);
    assert.equal(index.sizes().vectorBytes, vectorBytes);
  },
);

coreTest(
  "a query that has begun finds a vector that is lent meanwhile",
  (core) => {
    const vectors = filled(core);
    vectors.put(7, [7, 0]);
    const matches = vectors.index.matches(
      { root: ALL, knn: vectors.knn([7.25, 0], 3) },
      { scorer: undefined },
    );
    for (const id of IDS) vectors.put(id, [id, 0]);
    vectors.index.remove("6");
    settle(vectors.index);
    assert.deepEqual(finish(matches.next()).map(({ key }) => key), [
      "7",
      "8",
      "9",
    ]);
    matches.close();
  },
);

for (const segmentBytes of [Infinity, 40_000]) {
  coreTest(
    `lent vectors survive merges of up to ${segmentBytes} bytes, reloads and failed writes`,
    (core) => {
      const random = new SeededRandom(testSeed());
      const vectors = filled(core);
      const { index } = vectors;
      const pool = poolOf(core);
      const point = () => [random.integer(0, COUNT * 1000) / 1000, 0];
      const values = IDS.map((id) => [[id, 0]]);
      for (let step = 1; step <= 2500; step++) {
        pool.limits = { ...pool.limits, segmentBytes };
        const id = random.integer(0, random.chance(0.3) ? 9 : COUNT - 1);
        if (random.chance(0.1)) {
          values[id] = Array.from({ length: random.integer(0, 2) }, point);
        }
        const put = () => vectors.put(id, ...values[id]);
        if (random.chance(0.05)) {
          index.remove(`${id}`);
          vectors.documents.delete(id);
        } else if (random.chance(0.02)) withLeastMemory(core, put);
        else put();
        if (random.chance(0.02)) index.save().release();
        if (random.chance(0.2)) {
          index.merge(random.chance(0.2) ? "short" : "light");
        }
        if (step % 400 === 0) assert(load(index));
        if (step % 50 !== 0) continue;
        const query = point();
        for (const share of [1, 0.8, 0.05]) {
          const ids = share === 1
            ? undefined
            : IDS.filter(() => random.chance(share));
          const all = vectors.bruteForce(query, ids);
          assert.deepEqual(vectors.nearest(query, COUNT, ids), all);
          const [nearest] = vectors.nearest(query, 1, ids, {
            hybridPolicy: "BATCHES",
          });
          assert.equal(nearest?.distance, all[0]?.distance);
        }
        assert.equal(vectors.within(query, 1e9).length, vectors.documents.size);
      }
      for (const id of IDS) index.remove(`${id}`);
      settle(index);
      assert.equal(index.sizes().vectorBytes, 0);
      index.free();
      assert.equal(core.usedBytes, 0);
    },
  );
}
