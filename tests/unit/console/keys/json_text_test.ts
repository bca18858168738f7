import { strict as assert } from "node:assert";
import * as fc from "fast-check";
import { indentJson } from "../../../../console/keys/json_text.ts";

Deno.test("indenting JSON keeps numbers, escapes, and the order and repetition of names", () => {
  assert.equal(
    indentJson(
      String
        .raw`{"2":12345678901234567890 ,"1":[1.50,1E400,-0,{ }],"1":"\u00e9 {,\"\\"}`,
    ),
    String.raw`{
  "2": 12345678901234567890,
  "1": [
    1.50,
    1E400,
    -0,
    {}
  ],
  "1": "\u00e9 {,\"\\"
}`,
  );
});

Deno.test("JSON is indented as JSON.stringify does it", async () => {
  await fc.assert(
    fc.property(fc.array(fc.jsonValue({ maxDepth: 4 })), (value) => {
      const indented = JSON.stringify(value, null, 2);
      assert.equal(indentJson(JSON.stringify(value)), indented);
      assert.equal(indentJson(indented), indented);
    }),
    { seed: 1, numRuns: 200 },
  );
});

Deno.test("scalars, invalid JSON and extreme nesting are left as text", () => {
  const deep = "[".repeat(100_000) + "]".repeat(100_000);
  for (const text of ["", "12", '"a"', "[1,", "{a:1}", "[1] x", deep]) {
    assert.equal(indentJson(text), undefined, text.slice(0, 20));
  }
});
