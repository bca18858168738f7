/** Documents between their packed and expanded forms. */

import assert from "node:assert/strict";
import { LocalNode } from "../suite/_node.ts";
import { times } from "../suite/_fixture.ts";
import { expand } from "./_cache_sizes.ts";

const NO_CACHE = { "json-cache-size": "0" };

/** An object with a counter `n` and so many records; its tree is about 270 bytes for each. */
function records(count: number): string {
  const items = times(count, (i) => ({ id: i, name: `name ${i}` }));
  return JSON.stringify({ n: 0, items });
}

/** Runs the background work to its end, so many seconds later. Returns its steps. */
function idle(node: LocalNode, seconds: number): number {
  node.elapse(seconds * 1000);
  let steps = 0;
  while (node.server.json.cron(node.test.nowMs, () => true)) steps++;
  return steps;
}

async function start(
  settings: Readonly<Record<string, string>> = {},
): Promise<LocalNode> {
  const node = await LocalNode.start(settings);
  idle(node, 0);
  return node;
}

function usage(node: LocalNode, key: string): number {
  return Number(node.run("MEMORY", "USAGE", key));
}

Deno.test("a document takes about the size of its text, except while its tree is being edited", async () => {
  const node = await start();
  const { trees } = node.server.json;
  const text = records(100);
  node.run("JSON.SET", "k", "$", text);
  const packed = usage(node, "k");
  assert(packed > text.length && packed < 1.25 * text.length + 64, `${packed}`);
  idle(node, 11);
  assert.equal(trees.count, 0);
  const used = node.usedBytes();
  assert.equal(node.run("JSON.GET", "k", "$.items[7].id"), "[7]");
  expand(node, "k");
  assert.deepEqual([trees.count, node.usedBytes()], [1, used]);
  node.run("JSON.NUMINCRBY", "k", "$.n", "1");
  assert(usage(node, "k") > 5 * text.length);
  idle(node, 9);
  assert.equal(trees.count, 1);
  idle(node, 2);
  assert.deepEqual([trees.count, usage(node, "k")], [0, packed]);
  assert.equal(node.run("JSON.GET", "k"), text.replace('"n":0', '"n":1'));
});

Deno.test("paths read and edit a text until that has cost as much as its tree", async () => {
  const node = await start();
  const { trees } = node.server.json;
  node.run("JSON.SET", "small", "$", records(100));
  node.run("JSON.SET", "large", "$", records(10_000));
  const increment = (key) =>
    node.run("JSON.NUMINCRBY", key, ".items[-1].id", "1");
  times(3, () => increment("small"));
  times(5, () => increment("large"));
  assert.equal(
    node.run("JSON.GET", "small", "$.items[9][?(@==9)]"),
    "[9]",
  );
  assert.equal(trees.expansions, 0);
  times(100, () => increment("large"));
  assert.equal(increment("large"), "10105");
  assert.equal(trees.expansions, 1);
});

Deno.test("a command that turns to the tree halfway sees and changes each match once", async () => {
  const node = await start(NO_CACHE);
  node.run("JSON.SET", "k", "$", records(200));
  const ids = JSON.stringify(times(200, (i) => i + 1));
  assert.equal(node.run("JSON.NUMINCRBY", "k", "$.items[*].id", "1"), ids);
  assert.equal(node.run("JSON.GET", "k", "$..id"), ids);
  assert.equal(node.server.json.trees.expansions, 2);
});

Deno.test("reading, replacing, copying and saving a whole document do not expand it", async () => {
  const node = await start(NO_CACHE);
  const text = records(3);
  node.run("JSON.SET", "k", "$", "[]");
  node.run("PEXPIRE", "k", "5000");
  node.run("JSON.SET", "k", "$", text);
  node.run("JSON.MSET", "k", ".", text);
  assert.equal(node.run("PTTL", "k"), "5000");
  assert.equal(node.run("JSON.GET", "k"), text);
  assert.equal(node.run("JSON.GET", "k", "$"), `[${text}]`);
  node.run("COPY", "k", "copy");
  node.run("RESTORE", "restored", "0", node.run("DUMP", "k") as string);
  node.run("SAVE");
  assert.deepEqual(
    node.run("JSON.MGET", "copy", "none", "restored", "$"),
    [`[${text}]`, null, `[${text}]`],
  );
  assert.equal(node.server.json.trees.expansions, 0);
});

Deno.test("packing keeps the kinds of numbers, the order of keys and any nesting", async () => {
  const text =
    '{"2":1,"1":1.0,"b":[-0,-0.0,1e2,1E300,5e-324,0.1,9007199254740993,18446744073709551615,' +
    '-9223372036854775808,18446744073709551616],"s":"\\ufeff\\/\\u0000\\ud83d\\ude00\\"","b2":1,"b2":2}';
  const results: unknown[] = [];
  for (const settings of [{}, NO_CACHE]) {
    const node = await start(settings);
    const replay = (...words: string[]): void =>
      node.replay(
        `*${words.length}\r\n` +
          words.map((word) => `$${word.length}\r\n${word}\r\n`).join(""),
      );
    node.run("JSON.SET", "k", "$", text);
    expand(node, "k");
    node.run("JSON.NUMINCRBY", "k", "$.b[2]", "1");
    replay("JSON.SET", "half", "$", "[0.1,1,3]", "FPHA", "FP16");
    replay("JSON.SET", "rest", "$", "[1]x");
    replay("JSON.SET", "deep", "$", "[".repeat(900) + "]".repeat(900));
    expand(node, "half", "deep");
    node.run("JSON.ARRAPPEND", "deep", "$", "1");
    assert.equal(node.run("JSON.GET", "half"), "[0.0999755859375,1.0,3.0]");
    assert.equal(node.run("JSON.GET", "rest"), "[1]");
    results.push(["k", "half", "deep"].map((key) => [
      node.run("JSON.GET", key),
      node.run("JSON.TYPE", key, "$..*"),
      node.run("JSON.DEBUG", "MEMORY", key),
    ]));
    assert.equal(node.server.json.trees.count === 3, settings !== NO_CACHE);
  }
  assert.deepEqual(results[1], results[0]);
});

Deno.test("the cache keeps the most recently used trees within its size", async () => {
  const node = await start({ "json-cache-size": "100000" });
  const { core: { x }, json: { trees } } = node.server;
  const keys = times(200, (i) => `k${i}`);
  for (const key of ["hot", ...keys]) {
    node.run("JSON.SET", key, "$", records(10));
  }
  assert.equal(trees.count, 0);
  for (const key of keys) {
    expand(node, key, "hot");
    node.run("JSON.NUMINCRBY", key, "$.n", "1");
    node.run("JSON.NUMINCRBY", "hot", "$.n", "1");
    assert(x.jsonTreeBytes() <= 100_000);
  }
  assert(trees.expansions <= keys.length + 1);
  assert.deepEqual(
    node.run("JSON.MGET", "hot", ...keys, ".n"),
    ["200", ...keys.map(() => "1")],
  );
});

Deno.test("large documents that are edited in turn stay expanded, also beside a scan of small ones", async () => {
  const node = await start({ "json-cache-size": "1", maxmemory: "8mb" });
  const { trees } = node.server.json;
  const large = times(4, (i) => `large${i}`);
  const small = times(50, (i) => `small${i}`);
  for (const key of large) node.run("JSON.SET", key, "$", records(4000));
  for (const key of small) node.run("JSON.SET", key, "$", records(1));
  for (const key of small) {
    for (const each of [key, ...large]) {
      expand(node, each);
      node.run("JSON.NUMINCRBY", each, "$.n", "1");
    }
    idle(node, 30);
  }
  assert.equal(trees.expansions, small.length + large.length);
});

Deno.test("a large document is packed in steps, and an edit in between is kept", async () => {
  const node = await start();
  const { json } = node.server;
  const long = "\\u0001\xc3\xa9".repeat(40_000);
  const text = `{"gone":1,"s":"${long}",${records(20_000).slice(1)}`;
  node.run("JSON.SET", "k", "$", text);
  expand(node, "k");
  node.run("JSON.DEL", "k", "$.gone");
  node.elapse(61_000);
  for (let i = 0; i < 20; i++) assert(json.cron(node.test.nowMs, () => true));
  node.run("JSON.SET", "k", "$.n", "5");
  assert.equal(idle(node, 1), 0);
  assert(idle(node, 61) > 30);
  assert.equal(json.trees.count, 0);
  const expected = text.replace('"gone":1,', "").replace('"n":0', '"n":5');
  assert(node.run("JSON.GET", "k") === expected);
});

Deno.test("a script rolls back edits and replacements of packed documents", async () => {
  const node = await start(NO_CACHE);
  for (const key of ["a", "b", "c"]) node.run("JSON.SET", key, "$", records(5));
  const script = `
    for i = 1, 3 do
      redis.call('JSON.NUMINCRBY', 'a', '$.n', 1)
      redis.call('JSON.SET', 'b', '$', '[0]')
      redis.call('JSON.ARRAPPEND', 'b', '$', i)
      redis.call('COPY', 'a', 'c', 'REPLACE')
    end
    if ARGV[1] then error('stop') end`;
  const usages = (): number[] => ["a", "b", "c"].map((key) => usage(node, key));
  const before = [node.state(), usages()];
  assert(node.send(["EVAL", script, "0", "fail"]) instanceof Error);
  assert.deepEqual([node.state(), usages()], before);
  node.run("EVAL", script, "0");
  assert.equal(node.run("JSON.GET", "b"), "[0,3]");
  assert.deepEqual(node.run("JSON.MGET", "a", "c", ".n"), ["3", "3"]);
});

Deno.test("at maxmemory, edited documents are packed before a write is refused", async () => {
  const node = await start();
  const keys = times(300, (i) => `k${i}`);
  for (const key of keys) node.run("JSON.SET", key, "$", records(100));
  const maxmemory = node.usedBytes() + 5000;
  node.run("CONFIG", "SET", "maxmemory", String(maxmemory));
  const { memoryCheck } = node.server;
  for (const key of keys) {
    expand(node, key);
    node.run("JSON.SET", key, "$.n", "1");
    assert(node.usedBytes() > maxmemory);
    assert.equal(memoryCheck.isExceeded(), false);
    assert(node.usedBytes() <= maxmemory);
  }
});

for (const policy of ["allkeys-lru", "noeviction"]) {
  Deno.test(`documents that one script has edited are packed, not evicted or in the way (${policy})`, async () => {
    const node = await start({ "maxmemory-policy": policy });
    for (let i = 0; i < 500; i++) {
      node.run("JSON.SET", `k${i}`, "$", records(100));
    }
    const maxmemory = node.usedBytes() * 2;
    node.run("CONFIG", "SET", "maxmemory", String(maxmemory));
    const script =
      "for i = 0, 499 do redis.call('JSON.SET', 'k' .. i, '$..id', '1') end";
    node.run("EVAL", script, "0");
    assert(node.usedBytes() > 2 * maxmemory);
    assert.equal(node.server.memoryCheck.isExceeded(), false);
    assert.equal(node.server.keyspace.size(0), 500);
  });
}
