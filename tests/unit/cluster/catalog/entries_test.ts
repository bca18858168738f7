/** The text of a catalog's entries. */

import { strict as assert } from "node:assert";
import {
  entryText,
  parseEntry,
} from "../../../../src/cluster/catalog/entries.ts";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";

const ENTRY = { part: "users", name: '\0"\xff', version: 7, value: "on ~*" };

Deno.test("an entry of format 1 is read, and one of a later format is not", () => {
  const text =
    '{"format":1,"part":"options","name":"timeout","version":5,"value":null}';
  assert.deepEqual(parseEntry(text), {
    part: "options",
    name: "timeout",
    version: 5,
    value: null,
  });
  assert.equal(parseEntry(text.replace(":1,", ":2,")), undefined);
});

Deno.test("a damaged entry is ignored, or is another valid one", () => {
  const random = new SeededRandom(testSeed());
  const text = entryText(ENTRY);
  assert.deepEqual(parseEntry(text), ENTRY);
  for (let round = 0; round < 10_000; round++) {
    const at = random.integer(0, text.length);
    const put = random.pick(["", '"', "null", "[", "{}", "1e400", ".5", ","]);
    const found = parseEntry(
      text.slice(0, at) + put + text.slice(at + random.integer(0, 9)),
    );
    if (found) assert.deepEqual(parseEntry(entryText(found)), found);
  }
});
