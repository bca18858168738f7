/** From the values of a key to terms, tags, numbers, points and vectors. */

import assert from "node:assert/strict";
import { fromText, toText } from "../../../../src/base/byte_string.ts";
import type { Field, Schema } from "../../../../src/search/model/schema.ts";
import { analyze } from "../../../../src/search/text/mod.ts";
import type { FieldValue } from "../../../../src/types/fields.ts";
import { schemaOf } from "./_schema.ts";

const JSON_INDEX = { on: "JSON" } as const;

function analyzeOne(
  field: Field["type"] | Partial<Field>,
  values: FieldValue[],
  rest: Partial<Schema> = {},
) {
  return analyze(schemaOf({ f: field }, rest), () => values, new Map());
}

/** The terms of a text, with `+` before a stem. */
function termsOf(text: string, rest: Partial<Schema> = {}): string {
  const [{ terms }] = analyzeOne("TEXT", [fromText(text)], rest).texts;
  return toText(terms.join(" ")).replaceAll("\x01", "+");
}

Deno.test("punctuation and white space separate words, unless escaped", () => {
  assert.equal(termsOf("x,y.z-1 b_c\td\ne"), "x y z 1 b_c d e");
  assert.equal(termsOf("x\\-y b\\ c d\\\\e f\\g h\\"), "x-y b c d\\e fg h");
  assert.equal(termsOf("\x01x \x02 \\"), "x");
});

Deno.test("words are folded to lower case in any script, and invalid UTF-8 is kept", () => {
  assert.equal(termsOf("ÉTÉ Дом ΟΔΟΣ οδος à"), "été дом οδοσ οδοσ à");
  const { texts } = analyzeOne("TEXT", ["AB\xff\xc9"]);
  assert.deepEqual(texts[0].terms, ["ab\xff\xc9"]);
});

Deno.test("a word of four bytes or more is followed by its stem, if that differs", () => {
  assert.equal(
    termsOf("running run its skies"),
    "running +run run its skies +sky",
  );
  assert.equal(termsOf("Häusern", { language: "german" }), "häusern +haus");
  assert.equal(termsOf("книгами", { language: "russian" }), "книгами +книг");
  const unstemmed = analyzeOne({ type: "TEXT", isStemmed: false }, ["running"]);
  assert.deepEqual(unstemmed.texts[0].terms, ["running"]);
});

Deno.test("stop words take no position, and values of one field are 100 apart", () => {
  const { texts } = analyzeOne("TEXT", [["x of the y", null, "z"]], JSON_INDEX);
  assert.deepEqual(texts[0].positions, [1, 2, 102]);
  assert.equal(termsOf("the x", { stopWords: ["X"] }), "the");
});

Deno.test("a word is followed by its synonym groups", () => {
  const synonyms = new Map([["boy", ["g"]], ["kid", ["g"]]]);
  const { texts } = analyze(schemaOf({ f: "TEXT" }), () => ["BOY"], synonyms);
  assert.deepEqual(
    [texts[0].terms, texts[0].positions],
    [["boy", "\x02g"], [1, 1]],
  );
});

Deno.test("a document's own language and score apply, if they are valid", () => {
  const schema = schemaOf(
    { f: "TEXT" },
    { languageField: "l", scoreField: "s" },
  );
  const run = (values: Record<string, string>) => {
    const { score, texts } = analyze(
      schema,
      (name) => [values[name]],
      new Map(),
    );
    return [score, texts[0].terms.at(-1)];
  };
  assert.deepEqual(run({ f: "kindern", l: "German", s: "0.5" }), [
    0.5,
    "\x01kind",
  ]);
  assert.deepEqual(run({ f: "kindern", l: "constructor", s: "x" }), [
    1,
    "kindern",
  ]);
});

Deno.test("tags are split, trimmed and folded, and empty ones need INDEXEMPTY", () => {
  const tags = (field: Partial<Field>, ...values: FieldValue[]) =>
    analyzeOne({ type: "TAG", ...field } as Field, values, JSON_INDEX).tags[0]
      .values;
  assert.deepEqual(tags({}, fromText(" A b ,,À")), ["a b", fromText("à")]);
  assert.deepEqual(tags({ indexesEmpty: true }, "a, ,"), ["a", "", ""]);
  assert.deepEqual(tags({ separator: "", isCaseSensitive: true }, " A,b"), [
    " A,b",
  ]);
  assert.deepEqual(tags({}, true), ["true"]);
  assert.deepEqual(tags({}, "a", null, "b"), ["a", "b"]);
  assert.deepEqual(tags({}, null), []);
});

Deno.test("a sortable field keeps its first value, folded unless UNF, also with NOINDEX", () => {
  const field = { type: "TEXT", isSortable: true, isIndexed: false } as const;
  const folded = analyzeOne(field, ["Ab", "c"], JSON_INDEX);
  assert.deepEqual([folded.sortValues, folded.texts], [["ab"], []]);
  const kept = analyzeOne({ ...field, isUnnormalized: true }, ["Ab"]);
  assert.deepEqual(kept.sortValues, ["Ab"]);
});

Deno.test("numbers, points and vectors are read from strings and from JSON", () => {
  assert.deepEqual(analyzeOne("NUMERIC", ["-inf"]).numbers[0].values, [
    -Infinity,
  ]);
  assert.deepEqual(
    analyzeOne("NUMERIC", [[1, null, 2]], JSON_INDEX).numbers[0].values,
    [1, 2],
  );
  assert.deepEqual(
    analyzeOne("GEO", ["1,2", "3 4"], JSON_INDEX).points[0].values,
    [1, 2, 3, 4],
  );
  const { values } =
    analyzeOne("VECTOR", [[[1, 2], [3, 4]]], JSON_INDEX).vectors[0];
  assert.deepEqual(values.map(({ buffer }) => [...new Float32Array(buffer)]), [
    [1, 2],
    [3, 4],
  ]);
});

Deno.test("JSON numbers are rounded to the nearest half-precision number", () => {
  const numbers = [
    0,
    1,
    -0.1,
    2049,
    2051,
    65519,
    65520,
    1e300,
    2 ** -24,
    2 ** -25,
    6.1e-5,
    2 - 2 ** -52,
  ];
  const field = {
    type: "VECTOR",
    component: "FLOAT16",
    dimension: numbers.length,
  } as const;
  const [{ buffer }] =
    analyzeOne(field, [numbers], JSON_INDEX).vectors[0].values;
  assert.deepEqual(
    [...new Float16Array(buffer)],
    numbers.map(Math.f16round),
  );
});

Deno.test("a value that does not fit its field fails with the reason", () => {
  const cases: [Field["type"], Schema["on"], FieldValue, RegExp][] = [
    ["NUMERIC", "HASH", "", /Invalid numeric value: ''/],
    ["NUMERIC", "HASH", "nan", /Invalid numeric value/],
    ["NUMERIC", "JSON", "1", /String type can represent only/],
    ["NUMERIC", "JSON", [1, "2"], /can only contain numeric or nulls/],
    ["TAG", "JSON", 1, /Numeric type can represent only/],
    ["TEXT", "JSON", true, /Boolean type/],
    ["TEXT", "JSON", { json: "{}" }, /Object type/],
    ["TEXT", "JSON", [["a"]], /can only contain strings or nulls/],
    ["GEO", "HASH", "1", /Invalid geo string/],
    ["GEO", "HASH", "0,86", /Invalid geo coordinates/],
    ["TEXT", "HASH", "x".repeat(2 ** 24 + 1), /more than 16777216 bytes/],
    ["TEXT", "HASH", "x ".repeat(1_000_001), /more than 1000000 terms/],
    ["TAG", "HASH", ",".repeat(2 ** 24), /more than 1000000 terms/],
    ["NUMERIC", "JSON", Array(1_000_001).fill(1), /more than 1000000 terms/],
    ["VECTOR", "HASH", "abc", /blob size 3 \(expected size 8\)/],
    ["VECTOR", "JSON", [1], /Expected 2, got 1/],
    ["VECTOR", "JSON", [1, "2"], /Invalid vector element at index 1/],
    ["VECTOR", "JSON", Array(4097).fill([1, 2]), /more than 4096 vectors/],
  ];
  for (const [type, on, value, reason] of cases) {
    assert.throws(() => analyzeOne(type, [value], { on }), reason);
  }
});
