/** Few bytes of a request that would take hours or more memory than there is: an error, and the document stays as it was. */

import assert from "node:assert/strict";
import type { PlainValue } from "../../../_support/mod.ts";
import { TypeServer } from "../_type_server.ts";
import { testEachCache } from "./_cache_sizes.ts";

const TOO_LONG = "(error) ERR path is too expensive to evaluate";
const NO_MEMORY =
  "(error) OOM command not allowed when used memory > 'maxmemory'.";

/** Bytes that all trees take. */
const bytesOf = ({ server }: TypeServer) => server.core.x.jsonTreeBytes();
const nested = (levels: number) => "[".repeat(levels) + "]".repeat(levels);
const list = (element: string, count: number) =>
  `[${new Array(count).fill(element).join(",")}]`;

testEachCache(
  "a path whose unions or descents multiply ends in an error",
  async (cache) => {
    const server = await TypeServer.start(cache);
    await server.call("JSON.SET", "j", "$", nested(100));
    for (
      const path of [
        `$${"[0,0]".repeat(25)}`,
        `$${"..*".repeat(60)}`,
        `$[?count(@${"[0,0]".repeat(40)})==1]`,
        `$[?value(@${"..*".repeat(60)}.a)==1]`,
      ]
    ) {
      assert.equal(await server.call("JSON.GET", "j", path), TOO_LONG, path);
    }
    const doubled = `$${"[0,0]".repeat(25)}`;
    assert.equal(await server.call("JSON.DEL", "j", doubled), TOO_LONG);
    assert.equal(await server.call("JSON.GET", "j"), nested(100));
    // One place is enough to know that there are any.
    const many = `$[?@${"[0,0]".repeat(60)}]`;
    assert.equal(
      await server.call("JSON.GET", "j", many),
      nested(100),
    );
  },
);

testEachCache(
  "a regular expression takes time that is linear in the text",
  async (cache) => {
    const server = await TypeServer.start(cache);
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
  },
);

testEachCache(
  "a value that many places would hold is refused before it is copied",
  async (cache) => {
    const server = await TypeServer.start(cache);
    const places = 30_000;
    const big = list("12345678", 100_000);
    const refused = async (element: string, ...commands: string[][]) => {
      await server.call("JSON.SET", "j", "$", list(element, places));
      const used = bytesOf(server);
      for (const command of commands) {
        assert.equal(await server.call(...command), NO_MEMORY, command[0]);
        assert.equal(bytesOf(server), used, command[0]);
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
  },
);

testEachCache(
  "a large value that a path names thousands of times is not replied as often",
  async (cache) => {
    const server = await TypeServer.start(cache);
    await server.call("JSON.SET", "n", "$", `[${list("1", 1_000_000)}]`);
    await server.call("JSON.SET", "s", "$", `["${"x".repeat(10_000_000)}"]`);
    const path = `$[${new Array(5000).fill(0).join(",")}]`;
    const isRefused = (said: PlainValue, command: string) =>
      assert.ok(said === TOO_LONG || said === NO_MEMORY, `${command}: ${said}`);
    for (const key of ["n", "s"]) {
      for (
        const command of ["GET", "RESP", "DEBUG MEMORY", "STRLEN", "ARRINDEX"]
      ) {
        if (key === "n" && command === "STRLEN") continue;
        if (key === "s" && command === "ARRINDEX") continue;
        const words = `JSON.${command} ${key} ${path}`.split(" ");
        if (command === "ARRINDEX") words.push("7");
        isRefused(await server.call(...words), `${command} ${key}`);
      }
    }
    const keys = new Array(5000).fill("n");
    isRefused(await server.call("JSON.MGET", ...keys, "$"), "MGET");
    isRefused(await server.call("JSON.ARRPOP", "n", path, "0"), "ARRPOP");
    assert.deepEqual(await server.call("JSON.ARRLEN", "n", "$[0]"), [
      1_000_000,
    ]);
    assert.equal(await server.call("PING"), "PONG");
  },
);

testEachCache(
  "paths, options and words of any length are refused by their length",
  async (cache) => {
    const server = await TypeServer.start(cache);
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
  },
);

testEachCache(
  "a key may be as long as a text, and is written as a string is",
  async (cache) => {
    const server = await TypeServer.start(cache);
    const key = "\\u0001".repeat(100_000);
    await server.call("JSON.SET", "j", "$", `{"${key}":1}`);
    assert.equal(await server.call("JSON.GET", "j"), `{"${key}":1}`);
  },
);
