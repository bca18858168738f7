/** Indexes and queries of unusual size. */
import { strict as assert } from "node:assert";
import type { Index } from "../../../../src/search/engine/mod.ts";
import { PLAN_NODES_MAX } from "../../../../src/search/engine/planner.ts";
import { LISTED_TERM_BYTES_MAX } from "../../../../src/search/engine/terms.ts";
import type { QueryNode } from "../../../../src/search/model/query.ts";
import type { TextField } from "../../../../src/search/model/schema.ts";
import {
  coreTest,
  newSearchCore,
  poolOf,
} from "../../../_support/search_core.ts";
import {
  ALL,
  body,
  color,
  documentOf,
  fieldOf,
  finish,
  load,
  newIndex,
  save,
  settle,
  termOf,
  textOf,
} from "./_documents.ts";

function search(
  index: Index,
  root: QueryNode,
  limit = 1000,
  expansionsMax?: number,
) {
  return finish(
    index.search(
      { root, knn: undefined },
      { scorer: "BM25STD", limit, expansionsMax },
    ),
  );
}

function keysOf(index: Index, root: QueryNode): string[] {
  return search(index, root).hits.map(({ key }) => key).sort();
}

function phraseOf(...words: string[]): QueryNode {
  return {
    kind: "and",
    weight: 1,
    slop: 0,
    isInOrder: true,
    children: words.map((word) => termOf(word)),
  };
}

coreTest(
  "a pattern expands to the first 200 terms that documents have, and reports the rest",
  (core) => {
    const index = newIndex(core);
    for (let i = 1000; i < 1210; i++) {
      index.put(`k${i}`, documentOf({ texts: [textOf(body, [`w${i}`])] }));
    }
    const expand = () => search(index, termOf("w", "prefix"), 1000, 200);
    assert.equal(expand().hits.map(({ key }) => key).sort().at(-1), "k1199");
    assert.equal(expand().isTruncated, true);
    for (let i = 1000; i < 1010; i++) index.remove(`k${i}`);
    const { total, isTruncated } = expand();
    assert.deepEqual([total, isTruncated], [200, false]);
  },
);

Deno.test("a query with too many nodes is refused and freed", () => {
  const core = newSearchCore();
  const index = newIndex(core);
  const children = Array.from({ length: PLAN_NODES_MAX }, () => ALL);
  assert.throws(
    () => search(index, { kind: "or", weight: 1, children }),
    /Query is too large/,
  );
  assert(core.usedBytes < 10_000);
});

Deno.test("tags that are too long in all are not listed", () => {
  const index = newIndex();
  const values = ["a", "b"].map((letter) =>
    letter.repeat(LISTED_TERM_BYTES_MAX / 2 + 1)
  );
  index.put("key", documentOf({ tags: [{ field: color, values }] }));
  assert.throws(() => finish(index.tagValues(color)), /Too many terms/);
});

Deno.test("each of 70 text fields can be searched by itself, and phrases span them", () => {
  const fields = Array.from(
    { length: 70 },
    (_, at) => fieldOf<TextField>(at, "TEXT"),
  );
  const index = newIndex(newSearchCore(), fields);
  for (const field of fields) {
    index.put(field.name, documentOf({ texts: [textOf(field, ["word"])] }));
  }
  index.put(
    "both",
    documentOf({
      texts: [textOf(fields[31], ["a"]), textOf(fields[32], ["b"], 2)],
    }),
  );
  for (const field of fields) {
    assert.deepEqual(
      keysOf(index, { ...termOf("word"), fields: [field] } as QueryNode),
      [field.name],
    );
  }
  assert.equal(search(index, termOf("wo", "prefix")).total, 70);
  assert.deepEqual(keysOf(index, phraseOf("a", "b")), ["both"]);
});

coreTest(
  "long keys, long tags and documents of many words are indexed",
  (core) => {
    const index = newIndex(core);
    const [key, tag] = ["k".repeat(1 << 20), "\xff\0".repeat(1 << 19)];
    const words = Array.from(
      { length: 300_000 },
      (_, at) => at === 299_998 ? "rare" : "word",
    );
    index.put(
      key,
      documentOf({
        texts: [textOf(body, words)],
        tags: [{ field: color, values: [tag, ""] }],
      }),
    );
    for (let i = 0; i < 130; i++) {
      index.put(
        `k${i}`,
        documentOf({ texts: [textOf(body, ["word", "rare"])] }),
      );
    }
    assert(load(index));
    assert(keysOf(index, phraseOf("word", "rare", "word")).join() === key);
    assert(finish(index.tagValues(color)).join() === `,${tag}`);
    assert(index.remove(key));
  },
);

coreTest(
  "top-k finds a document that is only slightly better, far behind the others",
  (core) => {
    const index = newIndex(core);
    for (let i = 0; i < 20_000; i++) {
      const filler = Array.from(
        { length: i === 17_000 ? 19 : 20 + i % 3 },
        () => "filler",
      );
      index.put(
        `k${i}`,
        documentOf({ texts: [textOf(body, ["word", ...filler])] }),
      );
    }
    const { total, hits } = search(index, termOf("word"), 2);
    assert.deepEqual(
      [total, ...hits.map(({ key }) => key)],
      [20_000, "k17000", "k0"],
    );
  },
);

Deno.test("an index outgrows the module, and its memory returns after removals", () => {
  const core = newSearchCore();
  core.x.memoryLimitPages(240);
  const index = newIndex(core);
  const keyOf = (i: number) => `${i}`.padEnd(1000, "k");
  let count = 0;
  for (; poolOf(core).usedBytes < 3 * 240 * 65536; count++) {
    index.put(
      keyOf(count),
      documentOf({ texts: [textOf(body, ["word", `w${count}`])] }),
    );
  }
  const saved = save(index);
  index.free();
  const copy = newIndex(core);
  assert(load(copy, [saved]));
  for (const i of [1, count - 1]) {
    assert.deepEqual(keysOf(copy, phraseOf("word", `w${i}`)), [keyOf(i)]);
  }
  assert.equal(search(copy, termOf("word")).total, count);
  const { termCount } = copy.statistics();
  assert(Math.abs(termCount / count - 1) < 0.1, `${termCount} ${count}`);
  for (let i = 0; i < count - 10; i++) assert(copy.remove(keyOf(i)));
  settle(copy);
  assert.equal(search(copy, termOf("word")).total, 10);
  assert(poolOf(core).usedBytes < 100_000);
});

Deno.test("a phrase that compares too many positions is refused as too large, not for memory", () => {
  const index = newIndex();
  const words = new Array(70_000).fill("a");
  index.put("k", documentOf({ texts: [textOf(body, words)] }));
  assert.throws(
    () => search(index, phraseOf(...words.slice(0, 2000))),
    /Query is too large: it compares too many word positions/,
  );
  assert.deepEqual(keysOf(index, phraseOf("a", "a")), ["k"]);
});
