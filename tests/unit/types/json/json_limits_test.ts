/** Few bytes of a request that would take hours or more memory than there is: an error, and the document stays as it was. */

import assert from "node:assert/strict";
import { TypeServer } from "../_type_server.ts";
import { list, NO_MEMORY, testBudgets } from "./_budgets.ts";

// json_real_budgets_test.ts runs these with the real limits.
testBudgets(async () => {
  const test = await TypeServer.start();
  const { work } = test.server.json;
  const begin = work.begin.bind(work);
  work.begin = (isReplay, bytesMax) => begin(isReplay, bytesMax, 2 ** 16);
  return test;
}, 4000);

Deno.test("a regular expression takes time that is linear in the text", async () => {
  const server = await TypeServer.start();
  const text = "a".repeat(40);
  await server.call("JSON.SET", "j", "$", JSON.stringify([`${text}!`, text]));
  for (
    const filter of [
      '@ =~ "(a+)+$"',
      '@ =~ "^(a|a)*$"',
      'match(@, "(a*)*")',
      'search(@, "^(a|aa)+$")',
    ]
  ) {
    const path = `$[?(${filter})]`;
    assert.equal(
      await server.call("JSON.GET", "j", path),
      `["${text}"]`,
      path,
    );
  }
  const long = `$[?(@ =~ "${"a".repeat(1001)}")]`;
  assert.match(
    await server.call("JSON.GET", "j", long) as string,
    /too long/,
  );
  await server.call("JSON.SET", "j", "$[0]", `"${"ab".repeat(500_000)}"`);
  assert.match(
    await server.call(
      "JSON.GET",
      "j",
      '$[?(@ =~ "(a|b)*a(a|b){20}c")]',
    ) as string,
    /text too long for the regular expression/,
  );
});

Deno.test("a value that many places would hold is refused before it is copied", async () => {
  const server = await TypeServer.start();
  const places = 30_000;
  const big = list("12345678", 100_000);
  const refused = async (element: string, ...commands: string[][]) => {
    await server.call("JSON.SET", "j", "$", list(element, places));
    const used = await server.call("MEMORY", "USAGE", "j");
    for (const command of commands) {
      assert.equal(await server.call(...command), NO_MEMORY, command[0]);
      assert.equal(await server.call("MEMORY", "USAGE", "j"), used, command[0]);
    }
    assert.equal(
      await server.call("JSON.GET", "j", "$[0,-1]"),
      `[${element},${element}]`,
    );
  };
  await refused(
    "{}",
    ["JSON.SET", "j", "$[*]", big],
    ["JSON.SET", "j", "$[*]", `"${"x".repeat(500_000)}"`],
    ["JSON.MSET", "k", "$", "1", "j", "$[*]", big],
    ["JSON.MERGE", "j", "$[*]", `{"a":${big}}`],
  );
  assert.equal(await server.call("EXISTS", "k"), 0);
  await refused(
    "[]",
    ["JSON.ARRAPPEND", "j", "$[*]", big],
    ["JSON.ARRAPPEND", "j", "$[*]", big, big],
    ["JSON.ARRINSERT", "j", "$[*]", "0", big],
  );
  assert.equal(await server.call("JSON.SET", "j", "$[:100]", "[1]"), "OK");
});

Deno.test("paths, options and words of any length are refused by their length", async () => {
  const server = await TypeServer.start();
  await server.call("JSON.SET", "j", "$", '{"a":"x"}');
  const long = "a".repeat(1_000_000);
  for (
    const command of [
      ["JSON.GET", "j", long],
      ["JSON.SET", "j", long, "1"],
      ["JSON.DEL", "j", `$.${long}`],
      ["JSON.STRLEN", "j", long],
      ["JSON.GET", "j", "INDENT", long],
      ["JSON.SET", "j", "$", "1", long],
    ]
  ) {
    const said = await server.call(...command) as string;
    assert.match(said, /^\(error\) /);
    assert.ok(said.length < 100, said.slice(0, 200));
  }
  const said = await server.call(
    "JSON.STRAPPEND",
    "j",
    "$.a",
    list("1", 500_000),
  ) as string;
  assert.match(
    said,
    /^\(error\) WRONGTYPE wrong type of path value - expected string/,
  );
  assert.ok(said.length < 10_000);
  assert.equal(await server.call("JSON.GET", "j"), '{"a":"x"}');
});

Deno.test("a key may be as long as a text, and is written as a string is", async () => {
  const server = await TypeServer.start();
  const key = "\\u0001".repeat(100_000);
  await server.call("JSON.SET", "j", "$", `{"${key}":1}`);
  assert.equal(await server.call("JSON.GET", "j"), `{"${key}":1}`);
});
