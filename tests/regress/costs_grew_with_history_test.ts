/**
 * Tracked keys, channels and watched keys were in tables of V8 that slow down with every
 * deletion. Lua ordered a whole table for each `next` after an insertion. Cached scripts
 * stayed compiled, and nothing counted them.
 */

import assert from "node:assert/strict";
import { meter } from "../../src/scripting/lua/meter.ts";
import { entry, Table } from "../../src/scripting/lua/mod.ts";
import { Traversal } from "../../src/scripting/compiled/traversal.ts";
import { COMPILED_BYTES_MAX } from "../../src/scripting/scripts.ts";
import { type Argument, encodeCommand } from "../_support/mod.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";

function send(client: TestClient, ...commands: Argument[][]) {
  for (const command of commands) client.stream.push(encodeCommand(command));
  return client.receive();
}

async function field(client: TestClient, name: string): Promise<number> {
  const info = await client.send("INFO memory stats");
  return Number(new RegExp(`^${name}:(\\d+)`, "m").exec(info)![1]);
}

function times<Item>(count: number, make: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

async function started(settings = {}) {
  const test = await TestServer.start(settings, undefined, "aikv");
  test.stopRecording();
  Object.assign(test.server.process, { residentBytes: () => 1 });
  return { test, client: test.connect(), other: test.connect() };
}

/** Counts the deletions from maps and sets of more than 1,000 entries, which leave holes. */
async function holesLeftBy(run: () => Promise<unknown>): Promise<number> {
  let holes = 0;
  const originals = [Map.prototype, Set.prototype].map((prototype) => {
    const original = prototype.delete as (key: unknown) => boolean;
    prototype.delete = function (this: { size: number }, key: unknown) {
      if (this.size > 1000) holes++;
      return original.call(this, key);
    };
    return original;
  });
  try {
    await run();
  } finally {
    [Map.prototype.delete, Set.prototype.delete] = originals;
  }
  return holes;
}

Deno.test("names that come and go beside many others leave no holes in tables", async () => {
  const { test, client, other } = await started({
    "tracking-table-max-keys": "2000",
  });
  const names = times(2000, (i) => `name:${i}`);
  await send(client, ["HELLO", 3], ["CLIENT", "TRACKING", "ON"]);
  await send(client, ["MGET", ...names], ["WATCH", ...names]);
  await send(client, ["SUBSCRIBE", ...names]);
  const holes = await holesLeftBy(async () => {
    await send(client, ...times(500, (i) => ["GET", `new:${i}`]));
    for (let round = 0; round < 20; round++) {
      await send(client, ["GET", "hot"], ["SUBSCRIBE", "hot"]);
      await send(other, ["WATCH", "hot"], ["SET", "hot", 1], ["UNWATCH"]);
      assert.match(await send(client, ["UNSUBSCRIBE", "hot"]), /invalidate/);
    }
  });
  assert.equal(holes, 0);
  assert.equal(test.server.tracking.keyCount, 1999);
});

Deno.test("a tracked key takes less than in Redis, and the last client leaves without a visit to each", async () => {
  const { test, client, other } = await started();
  const before = await field(other, "used_memory");
  await send(client, ["HELLO", 3], ["CLIENT", "TRACKING", "ON"]);
  for (let round = 0; round < 50; round++) {
    await send(client, ["MGET", ...times(1000, (i) => `key:${round}:${i}`)]);
  }
  assert.equal(test.server.tracking.keyCount, 50_000);
  assert(await field(other, "used_memory") - before < 50_000 * 86);
  const { interest } = test.server.changeLog;
  const { countKey } = interest;
  let visits = 0;
  interest.countKey = (...given) => (visits++, countKey.apply(interest, given));
  await other.send("WATCH key:1:1");
  await client.hangUp();
  assert.equal(visits, 1);
  assert(await field(other, "used_memory") < before + 100_000);
  // The watched key shared its counter with tracked ones.
  await test.connect().send("SET key:1:1 changed");
  assert.match(await other.send("MULTI", "PING", "EXEC"), /\*-1\r\n$/);
});

Deno.test("a key with any number of readers is reported to each once, and its memory is released", async () => {
  const { test, other } = await started();
  const { tracking } = test.server;
  const readers = times(20, () => test.connect());
  for (const [index, reader] of readers.entries()) {
    await send(reader, ["HELLO", 3], ["CLIENT", "TRACKING", "ON"]);
    const keys = times(readers.length - index, (i) => `k${i}`);
    await send(reader, ["MGET", ...keys, ...keys]);
  }
  assert.equal(tracking.itemCount, 210);
  await send(other, ["MSET", ...times(20, (i) => [`k${i}`, 1]).flat()]);
  for (const [index, reader] of readers.entries()) {
    const messages = (await reader.receive()).match(/invalidate/g)!;
    assert.equal(messages.length, readers.length - index);
  }
  assert.equal(tracking.itemCount, 0);
  assert.equal(Number(test.server.core.x.externalBytes()), 0);
});

function keysOf(table: Table): unknown[] {
  const keys = [];
  for (let key; table.next(key);) keys.push(key = entry.key);
  return keys;
}

Deno.test("next between insertions takes linear work, and does not change the order", () => {
  const kinds = [
    (i: number) => `key:${i}`,
    (i: number) => i * 7.5,
    (i: number) => i % 3 === 0 ? i / 3 + 1 : `key:${i}`,
  ];
  for (const keyOf of kinds) {
    for (const isDeleting of [false, true]) {
      const [asked, plain] = [new Table(), new Table()];
      const before = meter.steps;
      for (let i = 0; i < 6000; i++) {
        for (const table of [asked, plain]) {
          table.set(keyOf(i), i);
          if (isDeleting && i % 5 === 4) table.set(keyOf(i - 2), undefined);
        }
        asked.next(undefined);
        assert.notEqual(asked.next(keyOf(i)), undefined);
      }
      assert(before - meter.steps < 6000 * 200, `${before - meter.steps}`);
      meter.steps = before;
      assert.deepEqual(keysOf(asked), keysOf(plain));
    }
  }
});

Deno.test("a compiled loop follows next when keys are added meanwhile", () => {
  for (let count = 33; count < 120; count++) {
    const table = new Table();
    for (let i = 0; i < count; i++) table.set(`key:${i}`, i);
    const traversal = new Traversal(table);
    for (let step = 0; step < 200; step++) {
      const expected = table.next(traversal.key) ? entry.key : undefined;
      assert.equal(traversal.next() ? traversal.key : undefined, expected);
      if (expected === undefined) break;
      table.set(`new:${step}`, step);
    }
  }
});

Deno.test("a script that has not run costs about its text, which used_memory counts", async () => {
  const { client, other } = await started();
  const before = await field(other, "used_memory");
  await send(client, ...times(2000, (i) => ["SCRIPT", "LOAD", `return ${i}`]));
  const bytes = await field(other, "used_memory_scripts");
  assert(bytes > 2000 * 100 && bytes < 2000 * 250);
  assert(await field(other, "used_memory") >= before + bytes);
  assert(await field(other, "used_memory_vm_eval") < 100_000);
  const loaded = await field(other, "used_memory");
  await other.send("SCRIPT FLUSH");
  assert.equal(await field(other, "used_memory"), loaded - bytes);
});

Deno.test("compiled scripts are bounded, and an evicted one runs again", async () => {
  const { client } = await started();
  const functions = "do local function f() end end ".repeat(1000);
  const script = (i: number) =>
    `#!lua flags=no-writes\n${functions}return ${i}`;
  const digests = [];
  for (let i = 0; i < 30; i++) {
    const reply = await send(client, ["SCRIPT", "LOAD", script(i)]);
    digests.push(reply.split("\r\n")[1]);
    assert.equal(await send(client, ["EVALSHA", digests[i], 0]), `:${i}\r\n`);
  }
  const bytes = await field(client, "used_memory_vm_eval");
  assert(bytes > COMPILED_BYTES_MAX / 2 && bytes < COMPILED_BYTES_MAX + 65536);
  assert(
    (await send(client, ["SCRIPT", "SHOW", digests[0]])).includes(script(0)),
  );
  assert.equal(
    await send(client, ["EVALSHA", digests[0].toUpperCase(), 0]),
    ":0\r\n",
  );
  assert.equal(await send(client, ["EVAL", script(1), 0]), ":1\r\n");
});

Deno.test("the scripts of EVAL and libraries count in used_memory until they go", async () => {
  const { test, client } = await started();
  const counted = () => Number(test.server.core.x.externalBytes());
  await send(client, ...times(700, (i) => ["EVAL", `return ${1000 + i}`, 0]));
  assert.equal(counted(), await field(client, "used_memory_scripts_eval"));
  assert.equal(counted() % 500, 0);
  await client.send("SCRIPT FLUSH");
  const load = (i: number) => [
    ...["FUNCTION", "LOAD", "REPLACE"],
    `#!lua name=l${i}\nredis.register_function('f${i}', function() end)`,
  ];
  await send(client, ...times(10, load), load(0), ["FUNCTION", "DELETE", "l1"]);
  assert(counted() > 9 * 2000);
  assert.equal(counted(), await field(client, "used_memory_functions"));
  await client.send("FUNCTION FLUSH");
  assert.equal(counted(), 0);
});
