/** Documents as texts in pieces: their memory, and edits whose cost must not follow their size. */

import assert from "node:assert/strict";
import { simulate } from "../../../_support/simulation/mod.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import { LocalNode } from "../suite/_node.ts";
import { times } from "../suite/_fixture.ts";

/** An object with a counter `n` and so many records. */
function records(count: number): string {
  const items = times(count, (i) => ({ id: i, name: `name ${i}` }));
  return JSON.stringify({ n: 0, items });
}

function usage(node: LocalNode, key: string): number {
  return Number(node.run("MEMORY", "USAGE", key));
}

Deno.test("a document takes about the size of its text, also while it is edited", async () => {
  const node = await LocalNode.start();
  for (const count of [100, 1000, 30_000]) {
    const text = records(count);
    const empty = node.usedBytes();
    node.run("JSON.SET", "k", "$", text);
    node.run("JSON.NUMINCRBY", "k", "$.items[*].id", "1");
    node.run("JSON.NUMINCRBY", "k", "$..id", "-1");
    for (const bytes of [usage(node, "k"), node.usedBytes() - empty]) {
      assert(
        bytes > text.length && bytes < 1.25 * text.length + 512,
        `${bytes}`,
      );
    }
    assert(node.run("JSON.GET", "k") === text);
    node.run("DEL", "k");
  }
});

Deno.test("every other element of a long array is deleted by one command", async () => {
  const node = await LocalNode.start();
  node.run("JSON.SET", "k", "$", `[${times(100_000, (i) => i % 2)}]`);
  assert.equal(node.run("JSON.DEL", "k", "$[?(@==1)]"), "50000");
  assert(node.run("JSON.GET", "k") === `[${times(50_000, () => 0)}]`);
  node.check("after the deletion");
});

Deno.test("a patch of many names searches a wide object only a few times", async () => {
  const node = await LocalNode.start();
  const object = Object.fromEntries(times(6000, (i) => [`k${i}`, i]));
  node.run("JSON.SET", "k", "$", JSON.stringify(object));
  const patch = Object.fromEntries(
    times(3000, (i) => [`k${i * 7919 % 8000}`, i % 3 === 0 ? null : [i]]),
  );
  const { core } = node.server;
  let searches = 0;
  const { x } = core;
  const value = (...args) => {
    searches += Number(args[4] !== 0);
    return x.jsonSeek(...args);
  };
  core.x = Object.create(x, { jsonSeek: { value } });
  node.run("JSON.MERGE", "k", "$", JSON.stringify(patch));
  core.x = x;
  const merged = Object.entries({ ...object, ...patch })
    .filter(([, value]) => value !== null);
  assert(
    node.run("JSON.GET", "k") === JSON.stringify(Object.fromEntries(merged)),
  );
  assert(searches > 0 && searches < 100, `${searches}`);
});

Deno.test("a whole document is read, replaced, copied and restored", async () => {
  const node = await LocalNode.start();
  const text = records(3000);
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
});

Deno.test("a text keeps the kinds of numbers, the order of keys and any nesting", async () => {
  const text =
    '{"2":1,"1":1.0,"b":[-0,-0.0,1e2,1E300,5e-324,0.1,9007199254740993,18446744073709551615,' +
    '-9223372036854775808,18446744073709551616],"s":"\\ufeff\\/\\u0000\\ud83d\\ude00\\"","b2":1,"b2":2}';
  const node = await LocalNode.start();
  const replay = (...words: string[]): void =>
    node.replay(
      `*${words.length}\r\n` +
        words.map((word) => `$${word.length}\r\n${word}\r\n`).join(""),
    );
  node.run("JSON.SET", "k", "$", text);
  node.run("JSON.NUMINCRBY", "k", "$.b[2]", "1");
  replay("JSON.SET", "half", "$", "[0.1,1,3]", "FPHA", "FP16");
  replay("JSON.SET", "rest", "$", "[1]x");
  replay("JSON.SET", "deep", "$", "[".repeat(900) + "]".repeat(900));
  node.run("JSON.ARRAPPEND", "deep", "$", "1");
  assert.equal(node.run("JSON.GET", "half"), "[0.0999755859375,1.0,3.0]");
  assert.equal(node.run("JSON.GET", "rest"), "[1]");
  assert.equal(node.run("JSON.ARRLEN", "deep"), "2");
  assert.equal(
    node.run("JSON.GET", "k"),
    '{"2":1,"1":1.0,"b":[-0.0,-0.0,101.0,1e300,5e-324,0.1,9007199254740993,18446744073709551615,' +
      '-9223372036854775808,1.8446744073709552e19],"s":"\xef\xbb\xbf/\\u0000\xf0\x9f\x98\x80\\"","b2":2}',
  );
});

Deno.test("a script rolls back edits and replacements of documents", async () => {
  const node = await LocalNode.start();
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

Deno.test("a document that fits a cache evicts nothing, and neither do its edits", async () => {
  const node = await LocalNode.start({
    maxmemory: "8mb",
    "maxmemory-policy": "allkeys-lru",
  });
  for (let i = 0; i < 500; i++) {
    node.run("JSON.SET", `k${i}`, "$", records(100));
  }
  node.run("JSON.SET", "large", "$", records(100_000));
  const script =
    "for i = 0, 499 do redis.call('JSON.SET', 'k' .. i, '$..id', '1') end";
  node.run("EVAL", script, "0");
  node.run("JSON.SET", "large", "$.n", "1");
  assert.equal(node.server.memoryCheck.isExceeded(), false);
  assert.equal(node.server.keyspace.size(0), 501);
});

Deno.test("the LSM engine appends to a long string in place", () =>
  simulate(async (world) => {
    const node = await world.start("node", "storage-engine lsm");
    await node.call("JSON.SET", "k", "$", records(20_000));
    await checkpoint(world, node);
    let text = "a line\n".repeat(300_000);
    await node.call("JSON.SET", "k", "$.n", JSON.stringify(text));
    for (const suffix of ["x", '"'.repeat(5000), "\u0001"]) {
      await checkpoint(world, node);
      await restart(node);
      text += suffix;
      const length = await node.call(
        "JSON.STRAPPEND",
        "k",
        ".n",
        JSON.stringify(suffix),
      );
      assert.equal(length, text.length);
      assert(node.server.core.x.pagesChangedBytes() < 50_000);
    }
    assert(await node.call("JSON.GET", "k", ".n") === JSON.stringify(text));
    await node.call("JSON.SET", "k", "$.n", "0");
    assert(await node.call("JSON.GET", "k") === records(20_000));
  }));
