import { strict as assert } from "node:assert";
import { OutOfMemory } from "../../../../src/keyspace/mod.ts";
import { SearchError } from "../../../../src/search/model/errors.ts";
import {
  Codes,
  type Neighbor,
  VectorSearch,
} from "../../../../src/search/vector/mod.ts";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import { scaled } from "../../../_support/scale.ts";
import {
  coreTest,
  newSearchCore,
  poolOf,
} from "../../../_support/search_core.ts";
import { ALL, finish, load, settle } from "../engine/_documents.ts";
import { Vectors } from "./_vectors.ts";

const METRICS = ["L2", "IP", "COSINE"] as const;

const range = (count: number) => Array.from({ length: count }, (_, i) => i);
const idsOf = (found: Neighbor[]) => found.map(({ id }) => id);

/** Draws vectors that vary in six hidden directions, as embeddings do in a few. */
function embeddings(dimension: number, random = new SeededRandom(testSeed())) {
  const uniform = () => random.nextUint32() / 2 ** 31 - 1;
  const directions = range(dimension).map(() => range(6).map(uniform));
  return () => {
    const amounts = range(6).map(uniform);
    return directions.map((row) =>
      row.reduce((sum, part, i) => sum + part * amounts[i], uniform() / 10)
    );
  };
}

function filled(
  options: ConstructorParameters<typeof Vectors>[0],
  count: number,
) {
  const vectors = new Vectors(options);
  const draw = embeddings(vectors.field.dimension);
  for (const id of range(count)) vectors.put(id, draw());
  settle(vectors.index);
  return { vectors, draw };
}

function assertSame(found: Neighbor[], expected: Neighbor[]): void {
  assert.deepEqual(idsOf(found), idsOf(expected));
  found.forEach(({ distance }, i) => {
    const wanted = expected[i].distance;
    assert(
      distance === wanted ||
        Math.abs(distance - wanted) <= 1e-6 * Math.abs(wanted) + 1e-12,
      `${distance} is not ${wanted}`,
    );
  });
}

/** The share of the ten nearest among some documents that 30 queries find. */
function recall(
  vectors: Vectors,
  draw: () => number[],
  ids?: number[],
): number {
  return range(30).flatMap(() => {
    const query = draw();
    const truth = idsOf(vectors.bruteForce(query, ids).slice(0, 10));
    return idsOf(vectors.nearest(query, 10, ids))
      .filter((id) => truth.includes(id));
  }).length / 300;
}

Deno.test("distances are the squared Euclidean one, and 1 less the product or the cosine", () => {
  for (const component of ["FLOAT16", "FLOAT32", "FLOAT64"] as const) {
    const distances = METRICS.map((metric) => {
      const vectors = new Vectors({ component, metric, dimension: 3 });
      vectors.put(1, [3, 0, -4]);
      return Math.fround(vectors.nearest([0, 0, -2], 1)[0].distance);
    });
    assert.deepEqual(distances, [13, -7, Math.fround(0.2)]);
  }
});

Deno.test("after random writes a FLAT index answers as brute force does", () => {
  const random = new SeededRandom(testSeed());
  const core = newSearchCore();
  const emptyBytes = core.usedBytes;
  for (const _ of range(scaled(60))) {
    const component = random.pick(["FLOAT16", "FLOAT32", "FLOAT64"] as const);
    const dimension = random.pick([3, 32, 33, 100]);
    const metric = random.pick(METRICS);
    const vectors = new Vectors(
      { algorithm: "FLAT", component, dimension, metric },
      core,
    );
    // Vectors far from the origin have codes that can hardly tell them apart.
    const offset = random.pick([0, 0, 100]);
    const scale = component === "FLOAT16" ? 1 : random.pick([1, 1e-3, 1e12]);
    const near = embeddings(dimension, random);
    const draw = () => near().map((value) => (value + offset) * scale);
    for (const _ of range(400)) {
      const count = random.pick([0, 1, 1, 1, 3]);
      vectors.put(random.integer(0, 300), ...range(count).map(draw));
      if (random.chance(0.005)) settle(vectors.index);
    }
    const query = draw();
    const all = vectors.bruteForce(query);
    const k = random.pick([0, 1, 10, 1000]);
    assertSame(vectors.nearest(query, k), all.slice(0, k));
    const some = range(400).filter(() => random.chance(0.2));
    assertSame(
      vectors.nearest(query, k, some),
      vectors.bruteForce(query, some).slice(0, k),
    );
    const radius = vectors.nearest(query, 20)[19].distance;
    assert.deepEqual(
      idsOf(vectors.within(query, radius)),
      idsOf(
        vectors.nearest(query, 1000).filter((one) => one.distance <= radius),
      )
        .sort((a, b) => a - b),
    );
    vectors.index.free();
    assert.equal(core.usedBytes, emptyBytes);
  }
});

Deno.test("zero, huge, tiny and undefined components are ranked like any other", () => {
  const sizes = [0, 1, 1e-42, 1e-60, 1e30, 1e100, Infinity, NaN];
  for (const dimension of [2, 40]) {
    for (const metric of METRICS) {
      const vectors = new Vectors({ component: "FLOAT64", dimension, metric });
      const of = (size: number, id: number) =>
        range(dimension).map((i) => size * (i === 0 ? id + 1 : -1));
      sizes.forEach((size, id) => vectors.put(id, of(size, id)));
      for (const size of sizes) {
        const query = of(size, 0.25);
        const expected = vectors.bruteForce(query).slice(0, 3);
        assertSame(vectors.nearest(query, 3), expected);
      }
      for (const id of range(300)) vectors.put(id, of(sizes[id % 8], id));
      settle(vectors.index);
      assert(load(vectors.index), "the graph is valid");
    }
  }
});

Deno.test("HNSW finds the nearest by each metric, and reads few keys", () => {
  for (const metric of METRICS) {
    const { vectors, draw } = filled({ metric }, 2000);
    assert(recall(vectors, draw) >= 0.95, metric);
    assert(vectors.readCount < 30 * 20, `${vectors.readCount} reads`);
  }
});

Deno.test("only a query's own EF_RUNTIME narrows its search below k + 8", () => {
  const core = newSearchCore("paged");
  const vectors = new Vectors({
    dimension: 600,
    m: 4,
    efConstruction: 8,
    efRuntime: 2,
  }, core);
  const draw = embeddings(600);
  for (const id of range(500)) vectors.put(id, draw());
  settle(vectors.index);
  const queries = range(10).map(draw);
  const [narrow, wide, usual] = [2, 10, undefined].map((efRuntime) => {
    const before = poolOf(core).fetchCount;
    for (const query of queries) {
      assert.equal(
        vectors.nearest(query, 2, undefined, { efRuntime }).length,
        2,
      );
    }
    return poolOf(core).fetchCount - before;
  });
  assert(narrow < wide, `${narrow} and ${wide} pages`);
  assert.equal(usual, wide);
});

Deno.test("HNSW finds the nearest under any filter, and within a radius", () => {
  const { vectors, draw } = filled({}, 3000);
  for (const step of [2, 10, 100]) {
    const ids = range(3000).filter((id) => id % step === 0);
    assert(recall(vectors, draw, ids) >= 0.97, `one in ${step}`);
  }
  const query = draw();
  const all = vectors.bruteForce(query);
  const farthest = idsOf(all.slice(-50));
  for (const hybridPolicy of [undefined, "BATCHES", "ADHOC_BF"] as const) {
    assertSame(
      vectors.nearest(query, 5, farthest, { hybridPolicy }),
      all.slice(-50, -45),
    );
  }
  assert.deepEqual(vectors.nearest(query, 5, []), []);
  for (const count of [1, 20, 1000]) {
    assert.deepEqual(
      idsOf(vectors.within(query, all[count - 1].distance)),
      idsOf(all.slice(0, count)).sort((a, b) => a - b),
    );
  }
  // Documents that the reader refuses do not count towards k.
  for (const { id } of all.slice(0, 100)) vectors.documents.delete(id);
  assertSame(vectors.nearest(query, 5), all.slice(100, 105));
});

Deno.test("HNSW widens its search where codes cannot tell vectors apart", () => {
  const vectors = new Vectors({});
  const near = embeddings(48);
  const draw = () => near().map((value) => value + 1000);
  for (const id of range(600)) vectors.put(id, draw());
  settle(vectors.index);
  assert(recall(vectors, draw) >= 0.95);
});

Deno.test("a query among many copies of its vector reads only k keys", () => {
  const vectors = new Vectors({});
  const vector = embeddings(48)();
  for (const id of range(500)) vectors.put(id, vector);
  settle(vectors.index);
  assert.equal(vectors.nearest(vector, 10).length, 10);
  assert.equal(vectors.readCount, 10);
});

coreTest(
  "the graph stays valid through updates and removals, and is freed entirely",
  (core) => {
    const random = new SeededRandom(testSeed());
    const emptyBytes = core.usedBytes;
    const vectors = new Vectors({ m: 8 }, core);
    const draw = embeddings(48);
    for (const step of range(scaled(3000))) {
      const count = random.pick([0, 1, 1, 4]);
      vectors.put(random.integer(0, 700), ...range(count).map(draw));
      if (step % 200 !== 0) continue;
      settle(vectors.index);
      // Loading checks the graphs.
      assert(load(vectors.index));
    }
    assert(recall(vectors, draw) >= 0.95);
    for (const id of range(701)) vectors.index.remove(`${id}`);
    assert.deepEqual(vectors.nearest(draw(), 3), []);
    vectors.index.free();
    assert.equal(core.usedBytes, emptyBytes);
  },
);

Deno.test("graphs in several segments find the nearest, and fetch few pages in one step", () => {
  const vectors = new Vectors({}, newSearchCore("paged"));
  const draw = embeddings(48);
  for (const id of range(6000)) vectors.put(id, draw());
  settle(vectors.index);
  assert(vectors.index.segmentCount >= 3);
  assert(recall(vectors, draw) >= 0.97);
  const pool = poolOf(vectors.core);
  const counts = [pool.fetchCount];
  const work = vectors.search({ root: ALL, knn: vectors.knn(draw(), 10) });
  finish(work, () => counts.push(pool.fetchCount));
  assert(counts.at(-1)! - counts[0] > 150);
  assert(counts.every((count, at) => at === 0 || count - counts[at - 1] < 80));
});

Deno.test("a long scan yields, and survives writes, other queries and the end of its index", () => {
  const { vectors, draw } = filled({ algorithm: "FLAT", dimension: 4 }, 20_000);
  const far = [100, 100, 100, 100];
  vectors.put(200_000, far);
  const query = { root: ALL, knn: vectors.knn(far, 1) };
  const work = vectors.search(query);
  assert(!work.next().done);
  vectors.put(0);
  vectors.put(300, draw());
  vectors.nearest(draw(), 1);
  settle(vectors.index);
  assert.deepEqual(finish(work), [{ id: 200_000, distance: 0 }]);
  const orphan = vectors.search(query);
  orphan.next();
  vectors.index.free();
  assert.throws(() => finish(orphan), SearchError);
});

Deno.test("writes and merges that find no memory fail, and the index stays usable", () => {
  const vectors = new Vectors({ m: 4 });
  const { core, index } = vectors;
  const draw = embeddings(48);
  let failureCount = 0;
  for (const id of range(1500)) {
    // Sealing needs more allocations than a write.
    core.x.memoryFailAfter(id % 50 === 0 ? -1 : id % 7);
    try {
      vectors.put(id % 900, draw(), draw());
    } catch (error) {
      assert(error instanceof OutOfMemory && !index.has(`${id % 900}`));
      failureCount++;
    }
    core.x.memoryFailAfter(id % 97 * 20);
    index.merge("light");
  }
  core.x.memoryFailAfter(-1);
  assert(failureCount > 100);
  assert(load(index));
  assert(recall(vectors, draw) >= 0.9);
  index.free();
  assert.equal(core.usedBytes, 0);
});

Deno.test("a range stops with an error after a million documents", () => {
  const vectors = new Vectors({ algorithm: "FLAT", dimension: 1 });
  const range = vectors.knn([0], 0);
  const codes = new Codes(vectors.core, vectors.field, false);
  for (let doc = 1; doc < 1_000_100; doc++) codes.put(doc, range.vector);
  let readCount = 0;
  const search = new VectorSearch(range, Infinity, 1, {
    isExact: false,
    holdNeighbor: () => {},
    ownerOf: (id) => id + 1,
    vectorsOf: () => (readCount++, [range.vector]),
    inSteps: (read) => poolOf(vectors.core).inSteps(read),
  });
  assert.throws(
    () => finish(search.addWithin(codes, 0)),
    /more than 1000000 documents/,
  );
  assert.equal(readCount, 1_000_001);
});
