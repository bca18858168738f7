import { strict as assert } from "node:assert";
import { scaled } from "../../../_support/scale.ts";
import { Index, SCORERS } from "../../../../src/search/engine/mod.ts";
import type { QueryNode } from "../../../../src/search/model/query.ts";
import { OutOfMemory } from "../../../../src/keyspace/mod.ts";
import {
  coreTest,
  newSearchCore,
  poolOf,
} from "../../../_support/search_core.ts";
import {
  color,
  finish,
  load,
  newIndex,
  price,
  Random,
  sizes,
  termOf,
  title,
} from "./_documents.ts";
import { withLeastMemory } from "./_faults.ts";
import { matchesPattern, Model } from "./_model.ts";

function allMatches(
  index: Index,
  root: QueryNode,
  scorer: typeof SCORERS[number],
) {
  const matches = index.matches(
    { root, knn: undefined },
    { scorer, expansionsMax: 9999 },
  );
  const hits = [];
  for (let batch; (batch = finish(matches.next())).length > 0;) {
    hits.push(...batch);
  }
  matches.close();
  return hits;
}

function assertQuery(
  index: Index,
  model: Model,
  random: Random,
  hasExactScores = true,
  root = random.query(random.below(4)),
) {
  const query = { root, knn: undefined };
  const scorer = random.below(2) ? "BM25STD" : random.pick(SCORERS);
  const label = `${scorer} ${
    JSON.stringify(
      root,
      (name, value) => name.startsWith("field") ? undefined : value,
    )
  }`;
  const expected = model.matches(root, scorer);
  const hits = allMatches(index, root, scorer);
  assert.deepEqual(
    hits.map(({ key }) => key),
    expected.map(({ key }) => key),
    label,
  );
  hits.forEach(({ key, score }, at) => {
    const isClose = Math.abs(score - expected[at].score) <= 1e-6 * score;
    assert(
      isClose || !hasExactScores,
      `${key}: ${score} for ${expected[at].score} in ${label}`,
    );
  });

  const limit = random.pick([0, 1, 10, 10, 500]);
  const accepts = random.below(4)
    ? undefined
    : (key: string) => !key.endsWith("1");
  const visible = hits.filter(({ key }) => accepts?.(key) ?? true);
  const options = { scorer, limit, accepts, expansionsMax: 9999 };
  assert.deepEqual(finish(index.search(query, options)), {
    total: visible.length,
    hits: visible.toSorted((a, b) => b.score - a.score).slice(0, limit),
    isTruncated: false,
  }, label);

  const sort = {
    by: random.pick([title, price, sizes]),
    isAscending: !random.below(2),
  };
  const valueOf = ({ key }: { key: string }) => {
    const { sortValues, numbers } = model.entries.get(key)!.document;
    return sort.by === title
      ? sortValues[0]
      : numbers.find(({ field }) => field === sort.by)?.values[0];
  };
  const present = visible.filter((hit) => valueOf(hit) !== undefined)
    .sort((a, b) =>
      Number(valueOf(a)! > valueOf(b)!) - Number(valueOf(a)! < valueOf(b)!)
    );
  const absent = visible.filter((hit) => valueOf(hit) === undefined);
  const sorted = [present, absent].flatMap((part) =>
    sort.isAscending ? part : part.reverse()
  );
  const found = finish(index.search(query, { ...options, sort })).hits;
  assert.deepEqual(found, sorted.slice(0, limit), label);
  for (const hit of found) {
    assert.equal(index.sortValue(hit.key, sort.by), valueOf(hit));
    assert.equal(index.sortValue(hit.key, sort.by, hit), valueOf(hit));
  }
}

function assertTerms(index: Index, model: Model, random: Random) {
  const terms = [...model.counts().keys()].sort();
  const tags = terms.filter((term) => term[0] === "#").map((term) =>
    term.slice(1)
  );
  assert.deepEqual(finish(index.tagValues(color)), tags);
  const pattern = random.pattern();
  assert.deepEqual(
    [...finish(index.terms(pattern))],
    terms.filter((term) => term[0] !== "#" && matchesPattern(pattern, term)),
    JSON.stringify(pattern),
  );
  assert.deepEqual([...index.keys()].sort(), [...model.entries.keys()].sort());
}

function write(index: Index, model: Model, random: Random, keyCount: number) {
  const key = `k${random.below(keyCount)}`;
  if (random.below(5) === 0) {
    return assert.equal(index.remove(key), model.entries.delete(key));
  }
  const document = random.document();
  model.entries.delete(key);
  index.put(key, document);
  model.put(key, document);
}

coreTest(
  "after random writes and reloads, every query equals a brute-force scan",
  (core) => {
    for (const [seed, keyCount] of [3, 40, 150, 700].entries()) {
      const [random, model, index] = [
        new Random(seed + 1),
        new Model(),
        newIndex(core),
      ];
      let hasCollected = false;
      for (let round = 0; round < scaled(30); round++) {
        for (let i = 0; i < 20 + keyCount / 6; i++) {
          write(index, model, random, keyCount);
        }
        if (random.below(3) === 0) assert(load(index));
        for (let i = random.below(8); i > 0; i--) index.merge("light");
        hasCollected ||= index.statistics().collectionCount > 0;
        for (let i = 0; i < 4; i++) assertQuery(index, model, random);
        assertTerms(index, model, random);
      }
      assert(hasCollected);
      index.free();
      assert.equal(core.usedBytes, 0);
      assert.equal(core.x.memoryCheck(), 0);
    }
  },
);

coreTest(
  "queries over several windows equal a brute-force scan, also while garbage is collected",
  (core) => {
    const [random, model, index] = [new Random(7), new Model(), newIndex(core)];
    for (let i = 0; i < 9000; i++) {
      const document = { ...random.document(), score: 1 };
      index.put(`k${i}`, document);
      model.put(`k${i}`, document);
    }
    for (let i = 0; i < 8; i++) assertQuery(index, model, random);
    while (index.statistics().collectionCount === 0) {
      for (let i = 0; i < 500; i++) write(index, model, random, 9000);
      assertQuery(index, model, random, false);
    }
  },
);

coreTest(
  "single terms, pairs and phrases over many blocks equal a brute-force scan, with and without garbage",
  (core) => {
    const [random, model, index] = [
      new Random(11),
      new Model(),
      newIndex(core),
    ];
    for (let i = 0; i < 9000; i++) {
      const document = { ...random.document(), score: 1 };
      index.put(`k${i}`, document);
      model.put(`k${i}`, document);
    }
    const [frequent, other, rare] = ["a", "b", "abc"].map((word) =>
      termOf(word)
    );
    const and = (children: QueryNode[], slop?: number): QueryNode => (
      { kind: "and", weight: 1, children, slop, isInOrder: slop !== undefined }
    );
    const or = (...children: QueryNode[]): QueryNode => (
      { kind: "or", weight: 2, children }
    );
    const roots = [
      frequent,
      or(termOf("absent"), frequent),
      or(frequent, rare),
      and([frequent, rare]),
      and([frequent, other], 0),
      and([other, frequent], 2),
      and([rare, frequent], 0),
      and([or(termOf("absent"), frequent), rare, other], 3),
    ];
    for (const isClean of [true, false]) {
      for (const root of [...roots, ...roots]) {
        assertQuery(index, model, random, isClean, root);
      }
      for (let i = 0; i < 500; i++) write(index, model, random, 9000);
    }
  },
);

Deno.test("when memory runs out, the key is left out and the index stays exact", () => {
  const core = newSearchCore();
  const [random, model, index] = [new Random(11), new Model(), newIndex(core)];
  let failureCount = 0;
  for (let round = 0; round < 6000; round++) {
    core.x.memoryFailAfter(random.below(3) ? -1 : random.below(6));
    try {
      write(index, model, random, 400);
      // Faults are injected only under a cap.
      core.x.memoryCap(1);
      index.merge("light");
      if (round % 20 === 0) allMatches(index, random.query(), "TFIDF");
      if (round % 200 === 0) load(index);
    } catch (error) {
      assert(error instanceof OutOfMemory, error as Error);
      failureCount++;
    }
    core.x.memoryFailAfter(-1);
    core.x.memoryCap(0);
    if (round % 100 === 0) assertQuery(index, model, random);
  }
  assertTerms(index, model, random);
  assert(failureCount > 100);
  index.free();
  assert.equal(core.usedBytes, 0);
});

Deno.test("a query that lacks memory at any allocation fails, or has all its hits", () => {
  const core = newSearchCore();
  const [random, index] = [new Random(12), newIndex(core)];
  for (let i = 0; i < 500; i++) index.put(`k${i}`, random.document());
  for (let i = 0; i < scaled(30); i++) {
    const root = random.query();
    const query = () => [
      allMatches(index, root, "TFIDF"),
      finish(
        index.search(
          { root, knn: undefined },
          { scorer: "BM25STD", limit: 200 },
        ),
      ),
    ];
    assert.deepEqual(withLeastMemory(core, query), query());
  }
});

coreTest("skipping blocks never changes the best hits", (core) => {
  const [random, index] = [new Random(13), newIndex(core)];
  for (let i = 0; i < 20_000; i++) index.put(`k${i}`, random.document());
  for (let i = 0; i < scaled(40); i++) {
    const root = random.query(random.below(3));
    const options = {
      scorer: "BM25STD",
      limit: 5,
      expansionsMax: 9999,
    } as const;
    const all = allMatches(index, root, "BM25STD").sort((a, b) =>
      b.score - a.score
    );
    const { total, hits } = finish(
      index.search({ root, knn: undefined }, options),
    );
    assert.deepEqual([total, hits], [all.length, all.slice(0, 5)]);
  }
});

coreTest(
  "a merge that lacks memory at any allocation changes nothing and leaks nothing",
  (core) => {
    const [random, model, index] = [
      new Random(14),
      new Model(),
      newIndex(core),
    ];
    for (let round = 0; round < 3; round++) {
      for (let i = 0; i < 150; i++) write(index, model, random, 400);
      withLeastMemory(core, () => index.save().release());
    }
    withLeastMemory(core, () => {
      // A merge is retried after a pause.
      for (let tick = 0; tick < 50; tick++) index.merge("light");
      if (index.segmentCount > 1) throw new OutOfMemory();
    });
    for (let i = 0; i < 20; i++) assertQuery(index, model, random);
    assertTerms(index, model, random);
    index.free();
    assert.equal(poolOf(core).usedBytes, 0);
  },
);
