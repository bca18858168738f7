/** Filters of VSIM on attributes; tests/differential compares them with Redis's. */

import assert from "node:assert/strict";
import { toBytes } from "../../../../src/base/byte_string.ts";
import { ExpressionError } from "../../../../src/types/vector_set/commands/_expression.ts";
import { Filter } from "../../../../src/types/vector_set/commands/_filter.ts";

const FILM =
  '{"title": "The \\"Matrix\\"", "year": 1999, "rating": 8.7, "seen": true, ' +
  '"director": null, "genres": ["action", "sci-fi", 3], "cast": {"year": 1}, "n-2_x": "12"}';

function wants(expression: string, attributes = FILM): boolean {
  // Behind something else, as in the core's memory.
  const bytes = toBytes(`{"year": 1}${attributes}9`);
  return new Filter(expression).wants(bytes, 11, attributes.length);
}

const TRUE = [
  ".year > 1998",
  ".year >= 1999 and .year <= 1999",
  ".year - 1900 == 99",
  ".rating * 2 == 17.4",
  ".year / 10 > 199 && .year % 100 == 99",
  "2 ** 3 ** 2 == 512",
  "10 - 3 - 2 == 5",
  "1 + 2 * 3 == 7",
  "(1 + 2) * 3 == 9",
  "not .seen or .year == 1999",
  "!(.year < 1999)",
  "not .year < 1",
  '"action" in .genres',
  "3 in .genres",
  "'3' in .genres",
  ".year in [1998, 1999]",
  ".n-2_x in ['a', 12]",
  "'Mat' in .title",
  ".title == 'The \"Matrix\"'",
  ".director == null",
  ".director != 0",
  ".seen == 1",
  "-1 < -0.5",
  ".genres",
  // Whatever leaves one value will do.
  "1 2 +",
];

const FALSE = [
  ".year > 1999",
  ".genre == 'action'",
  // A field that is missing, or no value, decides.
  "1 or .genre",
  "not .genre",
  "1 or .cast",
  ".director",
  "'' or 0 or null",
  "'drama' in .genres",
  ".year in []",
  "null in .genres",
  ".title in ['The']",
  "5 in 55",
  "'text' + 1 == 'text'",
  ".",
];

const SYNTAX_ERROR = "ERR syntax error in FILTER expression near: ";

const BROKEN: readonly [string, near: string][] = [
  ["", ""],
  ["()", "()"],
  ["1 +", "1 +"],
  ["(1", "(1"],
  ["1)", "1)"],
  ["1 2", "1 2"],
  ["!!1", "!!1"],
  [".year > 5 ? 1", "? 1"],
  [".year == 1.2.3 or 1", " or 1"],
  [".year == abc9", "9"],
  [".year in [1, x]", "x]"],
  [".title == 'open", ".title == 'open"],
];

Deno.test("filters calculate and compare as Redis's documentation says", () => {
  for (const expression of TRUE) {
    assert.equal(wants(expression), true, expression);
  }
  for (const expression of FALSE) {
    assert.equal(wants(expression), false, expression);
  }
});

Deno.test("an expression that is none tells near which text", () => {
  for (const [expression, near] of BROKEN) {
    assert.throws(
      () => new Filter(expression),
      (error) =>
        error instanceof ExpressionError &&
        error.message === `${SYNTAX_ERROR}${near}`,
      expression,
    );
  }
});

Deno.test("attributes are read as far as the fields that are asked for", () => {
  assert.equal(wants(".a == 1", '{"a": 1, broken'), true);
  assert.equal(wants(".b == 1", '{"a": 1, broken, "b": 1}'), false);
  assert.equal(wants(".a == 1", '{"a": 1, "a": 2}'), true);
  assert.equal(
    wants(".a == 1 and .b == 2", '{"b": 2, "c": [{"a": 5}], "a":1}'),
    true,
  );
  assert.equal(wants(".a == 1", '{"a": 1'), true);
  assert.equal(wants(".a == 19", '{"a": 1'), false, "nothing behind the end");
  assert.equal(wants(".a", "[1]"), false);
  assert.equal(wants(".a", '{"a": "x'), false);
  assert.equal(wants("1", ""), true);
});

Deno.test("neither nested lists nor long expressions exhaust the stack", () => {
  const deep = `{"a": ${"[".repeat(1e6)}`;
  assert.equal(wants(".a", deep), false);
  assert.equal(wants(`${"(".repeat(1000)}.year${")".repeat(1000)} > 1`), true);
  assert.equal(wants(`1${" + 1".repeat(2000)} == 2001`), true);
  assert.equal(wants("2" + " ** 1".repeat(2000)), true);
});

Deno.test("expressions have a size", () => {
  const list = (count: number) => `.year in [${"1999,".repeat(count)}]`;
  assert.equal(wants(list(100_000)), true);
  assert.throws(() => new Filter(list(250_000)), /too long/);
  assert.throws(() => new Filter(`1${" + 1".repeat(2100)}`), /too long/);
});

Deno.test("an expression nested beyond the limit is refused without being read to its end", () => {
  for (const opening of ["(", "!", "not(", "-("]) {
    // The last character is no token: whoever read that far would report it.
    const expression = `${opening.repeat(200_000)}1 #`;
    assert.throws(() => new Filter(expression), /too long/, opening);
  }
  assert.equal(wants(`${"(".repeat(2000)} null ${")".repeat(2000)}`), false);
  assert.throws(() => new Filter("nullx"), /syntax error/);
});
