import assert from "node:assert/strict";
import { STEM_MARK } from "../../../../src/search/model/document.ts";
import { Stemmer } from "../../../../src/search/text/stemmer.ts";

Deno.test("the cache returns each word's own stem when words evict each other", () => {
  const stemmer = new Stemmer((word) => word.replace(/[0-4]$/, ""));
  const words = Array.from({ length: 80_000 }, (_, n) => `w${n}`);
  words.push(...[62, 63, 64].map((length) => "1".repeat(length)));
  for (const word of [...words, ...words.toReversed()]) {
    const expected = word.at(-1)! < "5" ? STEM_MARK + word.slice(0, -1) : "";
    assert.equal(stemmer.termOf(word), expected);
  }
});

Deno.test("a repeated word is stemmed once", () => {
  let count = 0;
  const stemmer = new Stemmer((word) => (count++, word.replace(/s$/, "")));
  for (const word of ["cats", "fish", "cats", "fish"]) stemmer.termOf(word);
  assert.equal(count, 2);
});
