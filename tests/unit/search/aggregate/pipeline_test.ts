/** Pipelines over documents in memory, on one node and divided between shards. */

import assert from "node:assert/strict";
import {
  type Clause,
  parseClause,
} from "../../../../src/search/aggregate/clauses.ts";
import {
  decodeRow,
  divide,
  encodeRow,
} from "../../../../src/search/aggregate/distribution.ts";
import { Budget, MemoryPool } from "../../../../src/search/aggregate/memory.ts";
import {
  type Context,
  pipe,
  readInto,
} from "../../../../src/search/aggregate/pipeline.ts";
import { planSteps } from "../../../../src/search/aggregate/plan.ts";
import { paced, Row } from "../../../../src/search/aggregate/rows.ts";
import type { Step } from "../../../../src/search/aggregate/steps.ts";
import {
  numberText,
  type Value,
} from "../../../../src/search/expression/value.ts";
import { Arguments } from "../../../../src/search/model/arguments.ts";
import { SearchError } from "../../../../src/search/model/errors.ts";
import type { Schema } from "../../../../src/search/model/schema.ts";
import fc from "../../../_support/fast_check.ts";
import { SeededRandom } from "../../../_support/random.ts";

type Document = Record<string, Value | undefined>;

const SCHEMA = {
  on: "HASH",
  fields: ["g", "n"].map((name) => ({ name, selector: name })),
} as unknown as Schema;

function plan(text: string): Step[] {
  const args = new Arguments(text.split(" "));
  const clauses: Clause[] = [];
  while (!args.isAtEnd) {
    if (!parseClause(args, clauses)) throw args.unknown("test");
  }
  return planSteps(clauses, SCHEMA, []);
}

function execute(
  steps: readonly Step[],
  input: Row[],
  documents: Document[],
  pool = new MemoryPool(() => true),
) {
  const random = new SeededRandom(1);
  const context: Context = {
    budget: new Budget(pool),
    random: () => random.nextUint32() / 2 ** 32,
    total: 0,
    observe: (rows) => rows,
    load(row, { loads }) {
      for (const { name, selector } of loads) {
        const value = documents[Number(row.key)][selector];
        if (value !== undefined) row.set(name, value);
      }
      return true;
    },
  };
  const page: Row[] = [];
  const pauses = [
    ...readInto(page, pipe(paced(input), steps, context), Infinity, context),
  ];
  return { page, pauseCount: pauses.length };
}

const rowsOf = (documents: Document[]) =>
  documents.map((_, i) => new Row(String(i)));

/** Each row as `name=value` pairs. */
function shown(rows: Row[]): string[] {
  const text = (value: Value) =>
    typeof value === "number" ? numberText(Math.fround(value)) : value;
  return rows.map((row) =>
    [...row.properties].map(([name, value]) => `${name}=${text(value)}`).join(
      " ",
    )
  );
}

function run(text: string, documents: Document[]): string[] {
  return shown(execute(plan(text), rowsOf(documents), documents).page);
}

const DOCUMENTS = [
  { g: "a", n: 9 },
  { g: "b", n: 4 },
  { g: "a", n: 1 },
  { g: "a", n: 5 },
  { g: "b" },
  { n: 7 },
];

Deno.test("reducers skip the rows that lack their property", () => {
  const results = {
    "COUNT 0": [3, 2, 1],
    "SUM 1 @n": [15, 4, 7],
    "AVG 1 n": [5, 4, 7],
    "MIN 1 @n": [1, 4, 7],
    "MAX 1 @n": [9, 4, 7],
    "STDDEV 1 @n": [4, 0, 0],
    "QUANTILE 2 @n 0.5": [5, 4, 7],
    "COUNT_DISTINCT 1 @g": [1, 1, 0],
    "COUNT_DISTINCTISH 1 @n": [3, 1, 1],
    "TOLIST 1 @n": ["9,1,5", 4, 7],
    "FIRST_VALUE 1 @n": [9, 4, 7],
    "FIRST_VALUE 3 @n BY @n": [1, 4, 7],
    "FIRST_VALUE 4 @g BY @n DESC": ["a", "b", null],
    "RANDOM_SAMPLE 2 @g 2": ["a,a", "b,b", ""],
  };
  for (const [reducer, values] of Object.entries(results)) {
    assert.deepEqual(
      run(`GROUPBY 1 @g REDUCE ${reducer} AS r`, DOCUMENTS),
      ["a", "b", null].map((group, i) => `g=${group} r=${values[i]}`),
      reducer,
    );
  }
});

Deno.test("a reducer or expression without AS is named after its arguments", () =>
  assert.deepEqual(
    run("GROUPBY 0 REDUCE QUANTILE 2 @n 1 APPLY 1+1", DOCUMENTS),
    [
      "__generated_aliasquantilen,1=9 1+1=2",
    ],
  ));

Deno.test("a row belongs to a group for each element of a list", () =>
  assert.deepEqual(
    run("LOAD 1 g APPLY split(@g) AS t GROUPBY 1 @t REDUCE COUNT 0 AS c", [
      { g: "x,y" },
      { g: "y" },
      { g: "" },
    ]),
    ["t=x c=1", "t=y c=2", "t=null c=1"],
  ));

Deno.test("missing values are sorted last, and SORTBY alone keeps ten rows", () => {
  assert.deepEqual(run("SORTBY 4 @g DESC @n ASC", DOCUMENTS), [
    ...["g=b n=4", "g=b", "g=a n=1", "g=a n=5", "g=a n=9", "n=7"],
  ]);
  const many = Array.from({ length: 30 }, (_, n) => ({ n }));
  assert.equal(run("SORTBY 1 @n", many).length, 10);
  assert.equal(run("SORTBY 1 @n MAX 12", many).length, 12);
  assert.deepEqual(run("LIMIT 1 2 SORTBY 2 @n DESC", many), ["n=28", "n=27"]);
});

Deno.test("properties are checked before any row is read", () => {
  const errors = {
    "APPLY @n AS x":
      /^SEARCH_PROP_NOT_FOUND Property not loaded nor in pipeline: `n`$/,
    "SORTBY 1 @x":
      /^SEARCH_PROP_NOT_FOUND Property `x` not loaded nor in schema$/,
    "GROUPBY 1 @g GROUPBY 1 @n": /^SEARCH_PROP_NOT_FOUND No such property `n`$/,
    "GROUPBY 1 @g REDUCE COUNT 0 AS g": /specified more than once$/,
    "GROUPBY 1 @g LOAD 1 @n": /^SEARCH_PARSE_ARGS LOAD cannot be applied after/,
    "GROUPBY 1 g": /Did you mean `@g`\?$/,
    "GROUPBY 0 REDUCE MEDIAN 1 @n":
      /^SEARCH_REDUCER_NOT_FOUND No such reducer: MEDIAN$/,
    "GROUPBY 0 REDUCE FIRST_VALUE 2 @n BY":
      /^SEARCH_PARSE_ARGS Missing arguments/,
    [Array(300).fill("FILTER 1").join(" ")]: /at most 256 steps$/,
  };
  for (const [text, message] of Object.entries(errors)) {
    assert.throws(() => plan(text), { name: "SearchError", message });
  }
});

Deno.test("memory is limited for one query and for all, but a top-k sort holds little", () => {
  const g = "x".repeat(1 << 20);
  const documents = Array.from({ length: 300 }, (_, n) => ({ g, n }));
  const read = (text: string, pool?: MemoryPool) =>
    execute(plan(text), rowsOf(documents), documents, pool);
  assert.throws(
    () => read("LOAD 1 g"),
    /^SearchError: SEARCH_LIMIT_OVER The query needs more than/,
  );
  const { page, pauseCount } = read("LOAD 1 g SORTBY 2 @n DESC");
  assert.equal(page.length, 10);
  assert(pauseCount >= 300);
  const pool = new MemoryPool(() => true);
  const hold = () => read("LOAD 1 g LIMIT 0 200", pool);
  hold();
  hold();
  assert.throws(hold, /Queries and cursors together/);
});

Deno.test("a pipeline gives the same rows on shards as on one node", async () => {
  const document = fc.record({
    g: fc.constantFrom("a", "b,a", '\xff\n"', undefined),
    n: fc.constantFrom(-2, 0, 1, 3, 8, Infinity, undefined),
  });
  const reducers = [
    "COUNT 0",
    "SUM 1 n",
    "AVG 1 n",
    "MIN 1 n",
    "MAX 1 n",
    "TOLIST 1 g",
    "COUNT_DISTINCT 1 n",
  ]
    .concat("QUANTILE 2 n 0.3", "FIRST_VALUE 1 n", "FIRST_VALUE 4 g BY n DESC")
    .map((reducer) => `REDUCE ${reducer}`).join(" ");
  const pipeline = fc.constantFrom(
    `GROUPBY 1 @g ${reducers} SORTBY 1 @g LIMIT 1 2`,
    "LOAD 1 n FILTER exists(@n)&&@n<9 GROUPBY 0 REDUCE STDDEV 1 n",
    "SORTBY 2 @n DESC LIMIT 2 5 LOAD 1 g FILTER exists(@g)",
    "SORTBY 1 @n MAX 6 GROUPBY 2 @g @n REDUCE COUNT 0",
    "LIMIT 3 4 LOAD 2 g n",
  );
  await fc.assert(
    fc.property(
      fc.array(document, { maxLength: 40, size: "max" }),
      fc.nat(40),
      pipeline,
      (documents, cut, text) => {
        const { shard, merge } = divide(plan(text));
        const rows = rowsOf(documents);
        const parts = [rows.slice(0, cut), rows.slice(cut)]
          .flatMap((part) => execute(shard, part, documents).page)
          .map((row) => decodeRow(encodeRow(row)));
        assert.deepEqual(
          shown(execute(merge, parts, []).page),
          run(text, documents),
        );
      },
    ),
    { numRuns: 500 },
  );
});

Deno.test("any arguments are run or refused with a SearchError", async () => {
  const word = fc.constantFrom(
    ..."LOAD GROUPBY REDUCE SORTBY MAX LIMIT APPLY FILTER AS BY DESC * 0 1 2 -1 @g @n"
      .split(" "),
    ...[
      "GROUPBY 1 @g",
      "LOAD 2 g n",
      "SORTBY 1 @n",
      "APPLY split(@g) AS g",
      "LIMIT 1 3",
    ],
    ...["TOLIST 1 @g", "RANDOM_SAMPLE 2 @g 0", "QUANTILE 2 @g 0"].map((text) =>
      `GROUPBY 0 REDUCE ${text} AS g`
    ),
  );
  await fc.assert(
    fc.property(fc.array(word, { maxLength: 5 }), (words) => {
      try {
        run(words.join(" "), DOCUMENTS);
      } catch (error) {
        if (!(error instanceof SearchError)) throw error;
      }
    }),
    { numRuns: 3000 },
  );
});
