/** Posting lists whose gaps, counts and positions take each width of their encoding. */
import { strict as assert } from "node:assert";
import { newSearchCore } from "../../../_support/search_core.ts";
import {
  body,
  documentOf,
  finish,
  newIndex,
  settle,
  termOf,
  textOf,
  title,
} from "./_documents.ts";

Deno.test("gaps and frequencies of every width are decoded, in blocks and in tails", () => {
  const index = newIndex(newSearchCore());
  const widths = Array.from({ length: 15 }, (_, width) => width);
  // Each word has a block and a tail, of which one or both have a long gap.
  const docsOf = (width: number) =>
    Array.from(
      { length: 140 },
      (_, at) =>
        at + (Number(at > 60 && width < 13) + Number(at > 130)) * 2 ** width,
    );
  const lists = widths.map((width) => new Set(docsOf(width)));
  for (let doc = 0; doc < 2 ** 14 + 140; doc++) {
    const terms = widths.filter((width) => lists[width].has(doc)).flatMap((
      width,
    ) =>
      Array(doc % 9 === 0 ? 2 ** (width % 10) + doc % 2 : 1).fill(`w${width}`)
    );
    const texts = terms.length === 0
      ? []
      : [textOf(doc % 4 ? body : title, terms, 1 + doc)];
    index.put(`${doc}`, documentOf({ texts }));
  }
  settle(index);
  const search = (root, limit: number) =>
    finish(index.search({ root, knn: undefined }, { scorer: "BM25STD", limit }))
      .hits.map(({ key, score }) => [Number(key), score]);
  for (const width of widths) {
    const term = termOf(`w${width}`);
    // A negation has it evaluated by windows, which read each frequency on its own.
    const not = (child) => ({ kind: "not", weight: 1, child });
    const all = search({
      kind: "and",
      weight: 1,
      children: [term, not(termOf("absent"))],
    }, 200);
    assert.deepEqual(
      all.map(([doc]) => doc).sort((a, b) => a - b),
      docsOf(width),
    );
    assert.deepEqual(search(term, 200), all);
    assert.deepEqual(search(term, 3), all.slice(0, 3));
  }
});
