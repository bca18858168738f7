/** HIGHLIGHT and SUMMARIZE. */

import assert from "node:assert/strict";
import { parseQuery } from "../../../../src/search/query/mod.ts";
import {
  Highlighter,
  type RenderOptions,
} from "../../../../src/search/text/mod.ts";
import { schemaOf } from "./_schema.ts";

const schema = schemaOf({ title: "TEXT", body: "TEXT" });
const synonyms = new Map([["boy", ["g"]], ["kid", ["g"]]]);
const tags = ["[", "]"] as const;

function render(text: string, value: string, options: RenderOptions): string {
  const query = parseQuery(text, { schema, synonyms, dialect: 2 });
  return new Highlighter(schema, synonyms, query)
    .render(value, schema.fields[0], options);
}

Deno.test("words are marked that match by stem, synonym or pattern", () => {
  const value = "The Kid runs, running to x\\-y.";
  const cases = {
    "run boy": "The [Kid] [runs], [running] to x\\-y.",
    '"runs" | x\\-y': "The Kid [runs], running to [x\\-y].",
    "*ing ~%kit%": "The [Kid] runs, [running] to x\\-y.",
    "w'r?n*s' th*": "The Kid [runs], running to x\\-y.",
    "-kid @body:run": value,
  };
  for (const [query, expected] of Object.entries(cases)) {
    assert.equal(render(query, value, { tags }), expected, query);
  }
});

Deno.test("a summary has the fragments with the most terms, in the order of the text", () => {
  const gap = "one two three four five six seven eight nine ten";
  const value = `${gap} cat ${gap} dog\n\n cat ${gap} dog cat cow ${gap}`;
  const summary = { fragments: 2, words: 4, separator: "|" };
  assert.equal(
    render("cat dog cow", value, { tags, summary }),
    "nine ten [dog] [cat] one two|nine ten [dog] [cat] [cow] one two|",
  );
  assert.equal(
    render("cow", value, { summary: { ...summary, words: 0 } }),
    "cow|",
  );
});

Deno.test("the summary of a text without matches is its beginning", () => {
  const summary = { fragments: 1, words: 2, separator: "|" };
  assert.equal(
    render("cat", "one  two three four five", { summary }),
    "one two three",
  );
  assert.equal(render("cat", "one two", { summary }), "one two");
});

Deno.test("too many patterns and too much markup are refused", () => {
  assert.throws(() => render("ab* ".repeat(65), "", { tags }), /at most 64/);
  const long = ["x".repeat(2 ** 20), ""] as const;
  assert.throws(
    () => render("cat", "cat ".repeat(65), { tags: long }),
    /too long/,
  );
});
