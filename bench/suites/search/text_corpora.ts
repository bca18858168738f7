/** The documents and queries of the suite `search-text`. */

import type { Run } from "../../runner/suite.ts";
import { dictionaryEntries } from "./datasets.ts";
import { CATEGORY_COUNT, PRICE_MAX, products, wordOf } from "./products.ts";

/** A query in AiKv's syntax, and in that of `Lucene.java`. */
export type Query = readonly [aikv: string, lucene: string];

/** Whether a query returns the best ten, the number of all matches, or both. AiKv always counts. */
export type Result = "both" | "top" | "count";

export interface TextCorpus {
  /** The arguments of `FT.CREATE` after the prefix. */
  readonly definition: string;
  /** Further arguments of `FT.SEARCH`. */
  readonly options: readonly string[];
  readonly count: number;
  documents(): Iterable<Record<string, string | number>>;
  /** The queries of a round, by the label of their row. */
  readonly rows: Readonly<Record<string, readonly [Result, readonly Query[]]>>;
}

const QUERY_COUNT = 1000;
const QUERY_WORD_BYTES_MIN = 4;

const CLASSES = ["term", "and", "or", "phrase"] as const;

function queryOf(kind: typeof CLASSES[number], a: string, b: string): Query {
  const texts = {
    term: a,
    and: `${a} ${b}`,
    or: `${a}|${b}`,
    phrase: `"${a} ${b}"`,
  };
  return [texts[kind], `${kind} ${a} ${b}`];
}

function term(rank: number): Query {
  return pair("term", rank, rank);
}

function pair(kind: typeof CLASSES[number], one: number, other: number): Query {
  return queryOf(kind, wordOf(one), wordOf(other));
}

/** A fifth of the prices, in one category or in all. */
function range(from: number, category?: string): Query {
  const bounds = `${from} ${from + PRICE_MAX / 5}`;
  return category === undefined ? [`@price:[${bounds}]`, `range ${bounds}`] : [
    `@category:{${category}} @price:[${bounds}]`,
    `tagRange ${category} ${bounds}`,
  ];
}

/** The number of queries in a round, and each by its number. Ranks are those of frequency. */
const KINDS: Record<string, [count: number, queryOf: (n: number) => Query]> = {
  "term, rank 1 to 10": [100, (n) => term(n % 10)],
  "term, rank 100 to 400": [900, (n) => term(100 + n % 300)],
  "term, rank 10,000": [3000, (n) => term(10_000 + n)],
  "two terms": [100, (n) => pair("and", n % 10, 100 + 3 * n)],
  "either term": [50, (n) => pair("or", 10 + n % 10, 100 + 6 * n)],
  "phrase, rank 1 to 10": [10, (n) => pair("phrase", n % 5, 5 + n % 5)],
  "phrase, rank 20 to 400": [
    100,
    (n) => pair("phrase", 20 + n % 10, 100 + 3 * n),
  ],
  "tag and range": [200, (n) => range(n, `c${n % CATEGORY_COUNT}`)],
  "range": [50, (n) => range(n)],
};

export function productCorpus({ scaled }: Run): TextCorpus {
  const count = scaled(1_000_000);
  return {
    definition: "SCHEMA title TEXT body TEXT category TAG price NUMERIC",
    options: [],
    count,
    documents: () =>
      products(count) as Iterable<Record<string, string | number>>,
    rows: Object.fromEntries(
      Object.entries(KINDS).map(([label, [length, query]]) => [
        label,
        ["both", Array.from({ length: scaled(length) }, (_, n) => query(n))],
      ]),
    ),
  };
}

/**
 * The query classes of search-benchmark-game, and like it without stems or stop words. A
 * query has two neighboring words from the middle of an entry.
 */
export function dictionaryCorpus({ scaled }: Run): TextCorpus {
  const all = dictionaryEntries();
  const entries = all.slice(0, scaled(all.length));
  const step = Math.ceil(entries.length / QUERY_COUNT);
  const pairs = entries.filter((_, at) => at % step === 0).flatMap((entry) => {
    const words = entry.split(" ");
    const at = words.findIndex((word, at) =>
      2 * at >= words.length && word !== words[at - 1] &&
      Math.min(word.length, words[at - 1].length) >= QUERY_WORD_BYTES_MIN
    );
    return at < 0 ? [] : [[words[at - 1], words[at]]];
  });
  return {
    definition: "STOPWORDS 0 SCHEMA body TEXT NOSTEM",
    options: ["VERBATIM"],
    count: entries.length,
    documents: () => entries.map((body) => ({ body })),
    rows: Object.fromEntries(
      CLASSES.flatMap((kind) =>
        ([
          ["top", "top 10"],
          ["count", "count"],
          ["both", "top 10 and count"],
        ] as const).map(([result, label]) => [
          `gcide: ${kind}, ${label}`,
          [result, pairs.map(([a, b]) => queryOf(kind, a, b))],
        ])
      ),
    ),
  };
}
