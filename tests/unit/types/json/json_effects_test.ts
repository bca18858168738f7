/** What JSON commands propagate, tell listeners, count, watch and give back. */

import assert from "node:assert/strict";
import { toBytes } from "../../../../src/base/byte_string.ts";
import { OutOfMemory } from "../../../../src/keyspace/mod.ts";
import { TypeServer } from "../_type_server.ts";

async function effectsOf(server: TypeServer, line: string): Promise<string[]> {
  server.takeBatches();
  server.takeEvents();
  await server.ask(line);
  return server.takeBatches().flatMap(({ effects }) => [...effects]);
}

/** Commands that change `doc`, and the event of each. */
const CHANGES: readonly (readonly [line: string, event: string])[] = [
  [`JSON.SET doc $ '{"n":1,"a":[1,2,3],"s":"x","b":true,"o":{"k":1}}'`, "set"],
  ["JSON.SET doc $.n 2", "set"],
  ["JSON.MSET doc $.n 3", "mset"],
  [`JSON.MERGE doc $.o '{"z":2}'`, "merge"],
  ["JSON.NUMINCRBY doc $.n 1.5", "numincrby"],
  ["JSON.NUMMULTBY doc .n 2", "nummultby"],
  ["JSON.NUMPOWBY doc .n 2", "numpowby"],
  [`JSON.STRAPPEND doc $.s '"y"'`, "strappend"],
  ["JSON.TOGGLE doc $.b", "toggle"],
  ["JSON.ARRAPPEND doc $.a 4 5", "arrappend"],
  ["JSON.ARRINSERT doc $.a 1 9", "arrinsert"],
  ["JSON.ARRPOP doc $.a 0", "arrpop"],
  ["JSON.ARRTRIM doc $.a 0 1", "arrtrim"],
  ["JSON.CLEAR doc $.a", "clear"],
  ["JSON.DEL doc $.a", "del"],
  ["JSON.FORGET doc $.s", "del"],
  ["JSON.DEL doc", "del"],
];

Deno.test("a JSON command that changes a document is propagated as it came, once", async () => {
  const server = await TypeServer.start();
  const { x } = server.server.core;
  for (const [line, event] of CHANGES) {
    const dirty = x.dirtyCount();
    const words = line.replaceAll("'", "");
    assert.deepEqual(await effectsOf(server, line), [`0 ${words}`], line);
    const isNew = line === CHANGES[0][0];
    assert.deepEqual(
      server.takeEvents(),
      [...(isNew ? ["new new doc"] : []), `module json.${event} doc`],
      line,
    );
    assert.equal(x.dirtyCount() - dirty, 1, line);
  }
});

Deno.test("a JSON command that changes nothing is neither propagated nor told", async () => {
  const server = await TypeServer.start();
  await server.ask(`JSON.SET doc $ '{"s":"x","n":1,"a":[]}'`);
  for (
    const line of [
      ...["JSON.SET doc $.s.x 1", "JSON.SET doc $.n 1 NX", "JSON.GET doc"],
      ...["JSON.SET doc $.q 1 XX", "JSON.MERGE doc $.no.no 1"],
      ...["JSON.NUMINCRBY doc $.s 1", "JSON.NUMINCRBY doc .s 1"],
      ...["JSON.STRAPPEND doc $.n 1", "JSON.STRAPPEND doc $.s 1"],
      ...["JSON.TOGGLE doc $.s", "JSON.ARRPOP doc $.a", "JSON.ARRPOP doc .a"],
      ...["JSON.ARRAPPEND doc $.s 1", "JSON.ARRTRIM doc $.s 0 1"],
      ...["JSON.CLEAR doc $.a", "JSON.DEL doc $.no", "JSON.DEL none"],
      ...["JSON.MSET doc $.n 2 none $.x 1", "JSON.ARRINSERT doc $.a 5 1"],
    ]
  ) {
    assert.deepEqual(await effectsOf(server, line), [], line);
    assert.deepEqual(server.takeEvents(), [], line);
  }
  assert.equal(await server.ask("JSON.GET doc"), '{"s":"x","n":1,"a":[]}');
});

Deno.test("numbers of many places change together or not at all", async () => {
  const server = await TypeServer.start();
  await server.ask("JSON.SET doc $ '[1,1.6e308,2]'");
  assert.equal(
    await server.ask("JSON.NUMMULTBY doc $[*] 10"),
    "(error) ERR result is not a number",
  );
  assert.equal(await server.ask("JSON.GET doc"), "[1,1.6e308,2]");
});

Deno.test("JSON.MSET that runs out of memory leaves, propagates and tells nothing", async () => {
  const server = await TypeServer.start();
  const { json } = server.server;
  await server.ask("JSON.SET a $ 1");
  server.takeBatches();
  server.takeEvents();
  const { store } = json;
  json.store = () => {
    throw new OutOfMemory();
  };
  const { x } = server.server.core;
  const dirty = x.dirtyCount();
  assert.match(
    await server.ask("JSON.MSET a $ 2 b $ 3") as string,
    /^\(error\) OOM/,
  );
  json.store = store;
  assert.equal(x.dirtyCount(), dirty);
  assert.deepEqual(server.takeBatches(), []);
  assert.deepEqual(server.takeEvents(), []);
  assert.equal(await server.ask("JSON.GET a"), "1");
  assert.equal(await server.ask("EXISTS b"), 0);
  server.takeEvents();
  assert.equal(await server.ask("JSON.MSET a $ 2 b $ 3"), "OK");
  assert.deepEqual(server.takeEvents(), [
    ...["module json.mset a", "new new b", "module json.mset b"],
  ]);
});

Deno.test("a document keeps its expiry when its root is replaced, as in RedisJSON", async () => {
  const server = await TypeServer.start();
  await server.ask("JSON.SET doc $ 1");
  await server.ask("EXPIRE doc 100");
  await server.ask("JSON.SET doc $ 2");
  assert.equal(await server.ask("TTL doc"), 100);
  await server.harness.elapse(100_001);
  assert.equal(await server.ask("JSON.GET doc"), null);
});

Deno.test("every way to remove a document gives its memory back", async () => {
  const server = await TypeServer.start();
  const { core, json } = server.server;
  const big = JSON.stringify(
    Array.from({ length: 500 }, (_, i) => `item ${i}`),
  );
  // Buffers grow once.
  await server.call("JSON.SET", "doc", "$", big);
  const empty = async () => {
    await server.ask("SET any x");
    await server.ask("FLUSHALL");
    while (core.x.retiredFree(1000) !== 0);
  };
  await empty();
  const before = server.usedBytes;
  const removals = [
    ["DEL doc"],
    ["UNLINK doc"],
    ["JSON.DEL doc"],
    ["SET doc x", "DEL doc"],
    ["FLUSHALL"],
    ["FLUSHALL ASYNC"],
    ["SET other x", "RENAME other doc", "DEL doc"],
    ["COPY doc doc2", "DEL doc doc2"],
    ["JSON.SET doc $ 5", "DEL doc"],
  ];
  for (const lines of removals) {
    await server.call("JSON.SET", "doc", "$", big);
    assert.ok(server.usedBytes > before + big.length, lines[0]);
    for (const line of lines) await server.ask(line);
    while (core.x.retiredFree(1000) !== 0);
    assert.equal(json.count, 0, lines.join("; "));
    await empty();
    assert.equal(server.usedBytes, before, lines.join("; "));
  }
  await server.call("JSON.SET", "doc", "$", big);
  await server.ask("PEXPIRE doc 5");
  await server.harness.elapse(10);
  await server.ask("EXISTS doc");
  await empty();
  assert.equal(server.usedBytes, before, "expired");
});

Deno.test("MEMORY USAGE and used_memory follow a document's edits exactly", async () => {
  const server = await TypeServer.start();
  await server.ask(`JSON.SET doc $ '{"a":[],"s":"x"}'`);
  const edits = [
    "JSON.ARRAPPEND doc $.a 1 2.5 '\"text\"' '{\"k\":[null]}'",
    "JSON.STRAPPEND doc $.s '\"ġuro\"'",
    "JSON.ARRINSERT doc $.a 0 12345678901234567890 1e300",
    'JSON.SET doc $.new \'{"deep":{"er":1}}\'',
    'JSON.MERGE doc $ \'{"new":{"deep":null,"x":[1]},"s":7}\'',
    "JSON.ARRTRIM doc $.a 1 3",
    "JSON.ARRPOP doc $.a",
    "JSON.NUMINCRBY doc $.s 0.5",
    "JSON.CLEAR doc $.a",
    "JSON.DEL doc $.new.x",
    "JSON.MERGE doc $ '[1,[2]]'",
  ];
  for (const line of edits) {
    await server.ask(line);
    const text = await server.ask("JSON.GET doc") as string;
    const used = server.usedBytes;
    const usage = await server.ask("MEMORY USAGE doc") as number;
    // The same document, never edited.
    await server.call("JSON.SET", "cpy", "$", toBytes(text));
    assert.equal(await server.ask("JSON.GET cpy"), text);
    const same = await server.ask("MEMORY USAGE cpy") as number;
    assert.equal(usage, same, line);
    assert.ok(server.usedBytes > used);
    await server.ask("DEL cpy");
    assert.equal(server.usedBytes, used, line);
  }
});

Deno.test("documents are evicted like other keys", async () => {
  const server = await TypeServer.start();
  const text = JSON.stringify(Array.from({ length: 1000 }, (_, i) => `n${i}`));
  for (let i = 0; i < 50; i++) {
    await server.call("JSON.SET", `k${i}`, "$", text);
  }
  const used = server.usedBytes;
  await server.ask(`CONFIG SET maxmemory ${Math.floor(used / 2)}`);
  assert.match(
    await server.call("JSON.SET", "more", "$", text) as string,
    /OOM/,
    "noeviction",
  );
  await server.ask("CONFIG SET maxmemory-policy allkeys-lru");
  assert.equal(await server.call("JSON.SET", "more", "$", text), "OK");
  const left = await server.ask("DBSIZE") as number;
  assert.ok(left < 30, `${left} keys left`);
  assert.ok(server.usedBytes < used * 0.6);
});

Deno.test("DEBUG DIGEST tells documents apart, but not the order of keys", async () => {
  const server = await TypeServer.start();
  const digest = async (text: string) => {
    await server.call("JSON.SET", "d", "$", text);
    return (await server.ask("DEBUG DIGEST-VALUE d") as string[])[0];
  };
  const one = await digest('{"a":1,"b":[1,2]}');
  assert.equal(await digest('{"b":[1,2],"a":1}'), one);
  for (
    const other of [
      '{"a":1.0,"b":[1,2]}',
      '{"a":1,"b":[2,1]}',
      '{"a":1}',
      "1",
    ]
  ) assert.notEqual(await digest(other), one, other);
  assert.match(await server.ask("DEBUG OBJECT d") as string, /encoding:raw/);
});

Deno.test("users may be kept from documents by category and by key", async () => {
  const server = await TypeServer.start();
  await server.ask("JSON.SET doc $ 1");
  await server.ask("ACL SETUSER u on nopass ~d* +@read");
  const client = server.harness.connect();
  await client.send("AUTH u x");
  assert.equal(await client.send("JSON.GET doc"), "$1\r\n1\r\n");
  assert.match(await client.send("JSON.SET doc $ 2"), /^-NOPERM/);
  assert.match(await client.send("JSON.MGET doc else $"), /^-NOPERM/);
});

Deno.test("keys are found where commands have them", async () => {
  const server = await TypeServer.start();
  const keys = (line: string) => server.ask(`COMMAND GETKEYS ${line}`);
  assert.deepEqual(await keys("JSON.MSET a $ 1 b $ 2"), ["a", "b"]);
  assert.deepEqual(await keys("JSON.MGET a b c $"), ["a", "b", "c"]);
  assert.deepEqual(await keys("JSON.DEBUG MEMORY a"), ["a"]);
  assert.deepEqual(await keys("JSON.SET a $ 1"), ["a"]);
});
