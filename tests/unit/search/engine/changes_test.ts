/** Queries while the index changes, and the memory of an index that never stops changing. */
import { strict as assert } from "node:assert";
import { SearchError } from "../../../../src/search/model/errors.ts";
import { coreTest, newSearchCore } from "../../../_support/search_core.ts";
import {
  ALL,
  body,
  color,
  documentOf,
  finish,
  newIndex,
  Random,
  termOf,
  textOf,
  title,
} from "./_documents.ts";

const COUNT = 10_000;

function withWords(...words: string[]) {
  return documentOf({
    texts: [textOf(body, words)],
    sortValues: [words.join()],
  });
}

function filled(core = newSearchCore()) {
  const index = newIndex(core);
  for (let i = 0; i < COUNT; i++) {
    index.put(`k${i}`, withWords("common", `w${i}`));
  }
  return index;
}

/** Updates keys that end in 0 to 4, removes those that end in 9, and adds others that do not match. */
function churn(index: ReturnType<typeof newIndex>, random: Random) {
  for (let i = 0; i < 2500; i++) {
    const number = random.below(COUNT);
    if (number % 10 < 5) {
      index.put(`k${number}`, withWords("common", `w${number}`));
    }
    if (number % 10 === 9 && index.remove(`k${number}`)) {
      index.put(`new${number}`, withWords("other"));
    }
  }
}

function assertEachOnce(keys: string[]) {
  assert.equal(new Set(keys).size, keys.length);
  assert.deepEqual(keys.filter((key) => key.startsWith("new")), []);
  assert.equal(keys.filter((key) => !key.endsWith("9")).length, COUNT * 0.9);
}

coreTest(
  "batches have each key that always matches exactly once, across garbage collections",
  (core) => {
    const [index, random] = [filled(core), new Random(1)];
    const matches = index.matches(
      { root: termOf("comm", "prefix"), knn: undefined },
      { scorer: "TFIDF" },
    );
    const keys: string[] = [];
    for (let batch; (batch = finish(matches.next())).length > 0;) {
      keys.push(...batch.map(({ key }) => key));
      for (let i = 0; i < 4; i++) churn(index, random);
    }
    matches.close();
    assertEachOnce(keys);
    assert(index.statistics().collectionCount >= 2);
  },
);

Deno.test("a search never returns a new key in place of a removed one", () => {
  for (const sort of [undefined, { by: title, isAscending: true }]) {
    const [index, random] = [filled(), new Random(2)];
    const options = {
      scorer: "BM25STD",
      limit: 2 * COUNT,
      sort,
      accepts: () => true,
    } as const;
    const work = index.search(
      { root: termOf("common"), knn: undefined },
      options,
    );
    const { total, hits } = finish(work, () => churn(index, random));
    assertEachOnce(hits.map(({ key }) => key));
    assert.equal(total, hits.length);
    assert(index.statistics().collectionCount > 0);
  }
});

Deno.test("an expensive query yields within one window", () => {
  const index = newIndex();
  for (let i = 0; i < 2000; i++) {
    index.put(`k${i}`, withWords(i % 2 ? "odd" : "even"));
  }
  const children = Array.from({ length: 2000 }, () => termOf("odd"));
  let visited = 0;
  const steps = new Set<number>();
  const options = { scorer: undefined, limit: 0, accepts: () => ++visited > 0 };
  const work = index.search({
    root: { kind: "or", weight: 1, children },
    knn: undefined,
  }, options);
  assert.equal(finish(work, () => steps.add(visited)).total, 1000);
  assert(steps.size > 3);
});

Deno.test("abandoned queries are freed, and those of a freed index fail", () => {
  const core = newSearchCore();
  const index = filled(core);
  const query = { root: ALL, knn: undefined };
  const options = {
    scorer: "BM25STD",
    limit: COUNT,
    sort: { by: title, isAscending: false },
  } as const;
  const usedBytes = core.usedBytes;
  const abandoned = index.search(query, options);
  assert.equal(abandoned.next().done, false);
  abandoned.return(undefined!);
  assert.equal(core.usedBytes, usedBytes);

  const running = [
    index.search(query, options),
    index.terms({ kind: "infix", text: "w" }),
  ];
  const matches = index.matches(query, options);
  for (const work of [...running, matches.next()]) work.next();
  index.free();
  assert.equal(core.usedBytes, 0);
  for (const work of [...running, matches.next()]) {
    assert.throws(() => work.next(), SearchError);
  }
  matches.close();
  assert.equal(core.x.memoryCheck(), 0);
});

Deno.test("endless updates with ever new terms and keys take bounded memory and numbers", () => {
  const core = newSearchCore();
  const index = newIndex(core);
  const bytes: number[] = [];
  for (let i = 0; i < 30_000; i++) {
    index.put(`k${i}`, {
      ...withWords("common", `w${i * 7919 % 100_003}`),
      tags: [{ field: color, values: [`t${i}`] }],
    });
    index.remove(`k${i - 1000}`);
    if (i % 100 !== 0) continue;
    bytes.push(core.usedBytes);
    assert(index.statistics().maxDocumentNumber < 2000);
  }
  assert(
    Math.max(...bytes) < 2.5 * bytes[10],
    `${Math.max(...bytes)} from ${bytes[10]}`,
  );
  assert.equal(finish(index.tagValues(color)).length, 1000);

  for (const key of index.keys()) index.remove(key);
  while (index.merge("light"));
  const { recordCount, postingBytes, documentBytes, columnBytes } = index
    .statistics();
  assert(recordCount <= 256);
  const rest = core.usedBytes - postingBytes - documentBytes - columnBytes;
  assert(rest >= 0 && rest < 8192, `${rest} bytes are not accounted for`);
  assert.equal(core.x.memoryCheck(), 0);
});

Deno.test("updates of one large document among many small ones are collected", () => {
  const index = filled();
  const large = withWords(...Array.from({ length: 5000 }, (_, i) => `w${i}`));
  for (let i = 0; i < 40; i++) index.put("large", large);
  assert(index.statistics().recordCount < 3 * (3 * COUNT + 5000));
});
