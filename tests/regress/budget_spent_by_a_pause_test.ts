/** Paths and regular expressions were charged their wall-clock time, so a pause made them too expensive. */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { TypeServer } from "../unit/types/_type_server.ts";

/** Stores texts as a JSON array and as an array, and searches both. */
async function search(test, texts, pattern) {
  await test.call("JSON.SET", "j", "$", JSON.stringify(texts));
  await test.call("ARSET", "a", "0", ...texts);
  return [
    await test.call("JSON.GET", "j", `$[?(@ =~ "${pattern}")]`),
    await test.call("ARGREP", "a", "-", "+", "RE", pattern),
  ];
}

/** Texts of `a` and `b` that hardly repeat. */
const noise = (count) =>
  Array.from(
    { length: count },
    (_, at) =>
      [
        ...createHash("shake128", { outputLength: 1000 }).update(`${at}`)
          .digest(),
      ].map((byte) => "ab"[byte & 1]).join(""),
  );

Deno.test("a pause does not use up a command's budget", async () => {
  const test = await TypeServer.start();
  const { clock } = test.server;
  let nowMs = clock.monotonicMs();
  clock.monotonicMs = () => nowMs += 2000;
  await test.call("JSON.SET", "j", "$", '{"paused":[1,2]}');
  assert.equal(await test.call("JSON.GET", "j", "$..paused"), "[[1,2]]");
  assert.deepEqual(await search(test, ["x", "ab"], "a+b"), ['["ab"]', [1]]);
});

Deno.test("a regular expression pays for its work, not for its size", async () => {
  const test = await TypeServer.start();
  test.server.clock.monotonicMs = () => 0;
  const texts = noise(300);
  assert.deepEqual(await search(test, texts, "[ab]{200}[cd]"), ["[]", []]);
  for (const reply of await search(test, texts, "a[ab]{200}[cd]")) {
    assert.match(reply, /too expensive to evaluate/);
  }
  assert.deepEqual(await test.call("ARGREP", "a", "-", "+", "MATCH", "c"), []);
});

Deno.test("compiling the expressions of a document is work", async () => {
  const test = await TypeServer.start();
  const patterns = Array.from({ length: 100 }, (_, at) => `\\p{L}{1000}${at}`);
  await test.call("JSON.SET", "j", "$", JSON.stringify(patterns));
  assert.match(
    await test.call("JSON.GET", "j", "$[?search(@, @)]"),
    /too expensive/,
  );
});
