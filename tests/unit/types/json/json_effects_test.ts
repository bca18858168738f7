/** What JSON commands propagate, tell listeners, count, watch and give back. */

import assert from "node:assert/strict";
import { toBytes } from "../../../../src/base/byte_string.ts";
import { OutOfMemory } from "../../../../src/keyspace/mod.ts";
import { JsonServer } from "./json_harness.ts";

async function effectsOf(server: JsonServer, line: string): Promise<string[]> {
  server.takeBatches();
  server.takeEvents();
  await server.run(line);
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
  const server = await JsonServer.start();
  const { x } = server.server.core;
  for (const [line, event] of CHANGES) {
    const dirty = x.dirtyCount();
    const words = line.replaceAll("'", "");
    assert.deepEqual(await effectsOf(server, line), [`0 ${words}`], line);
    const isNew = line === CHANGES[0][0];
    assert.deepEqual(
      server.takeEvents(),
      [...(isNew ? ["new new 0:doc"] : []), `module json.${event} 0:doc`],
      line,
    );
    assert.equal(x.dirtyCount() - dirty, 1, line);
  }
});

Deno.test("a JSON command that changes nothing is neither propagated nor told", async () => {
  const server = await JsonServer.start();
  await server.run(`JSON.SET doc $ '{"s":"x","n":1,"a":[]}'`);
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
  assert.equal(await server.run("JSON.GET doc"), '{"s":"x","n":1,"a":[]}');
});

Deno.test("numbers of many places change together or not at all", async () => {
  const server = await JsonServer.start();
  await server.run("JSON.SET doc $ '[1,1.6e308,2]'");
  assert.equal(
    await server.run("JSON.NUMMULTBY doc $[*] 10"),
    "(error) result is not a number",
  );
  assert.equal(await server.run("JSON.GET doc"), "[1,1.6e308,2]");
});

Deno.test("JSON.MSET that runs out of memory leaves, propagates and tells nothing", async () => {
  const server = await JsonServer.start();
  const { json } = server.server;
  await server.run("JSON.SET a $ 1");
  server.takeBatches();
  server.takeEvents();
  const { store } = json;
  json.store = () => {
    throw new OutOfMemory();
  };
  const { x } = server.server.core;
  const dirty = x.dirtyCount();
  assert.match(
    await server.run("JSON.MSET a $ 2 b $ 3") as string,
    /^\(error\) OOM/,
  );
  json.store = store;
  assert.equal(x.dirtyCount(), dirty);
  assert.deepEqual(server.takeBatches(), []);
  assert.deepEqual(server.takeEvents(), []);
  assert.equal(await server.run("JSON.GET a"), "1");
  assert.equal(await server.run("EXISTS b"), 0);
  server.takeEvents();
  assert.equal(await server.run("JSON.MSET a $ 2 b $ 3"), "OK");
  assert.deepEqual(server.takeEvents(), [
    ...["module json.mset 0:a", "new new 0:b", "module json.mset 0:b"],
  ]);
});

Deno.test("a watched document makes EXEC fail when it is edited", async () => {
  const server = await JsonServer.start();
  await server.run("JSON.SET doc $ '[1]'");
  const other = server.harness.connect();
  assert.equal(
    await other.send("WATCH doc", "MULTI", "PING"),
    "+OK\r\n+OK\r\n+QUEUED\r\n",
  );
  await server.run("JSON.ARRAPPEND doc $ 2");
  assert.equal(await other.send("EXEC"), "*-1\r\n");
  await other.send("WATCH doc", "MULTI", "PING");
  await server.run("JSON.GET doc");
  assert.equal(await other.send("EXEC"), "*1\r\n+PONG\r\n");
});

Deno.test("a document keeps its expiry when its root is replaced, as in RedisJSON", async () => {
  const server = await JsonServer.start();
  await server.run("JSON.SET doc $ 1");
  await server.run("EXPIRE doc 100");
  await server.run("JSON.SET doc $ 2");
  assert.equal(await server.run("TTL doc"), 100);
  await server.harness.elapse(100_001);
  assert.equal(await server.run("JSON.GET doc"), null);
});

Deno.test("COPY, RENAME and MOVE leave whole documents", async () => {
  const server = await JsonServer.start();
  await server.run(`JSON.SET a $ '{"x":[1,{"y":2}]}'`);
  assert.equal(await server.run("COPY a b"), 1);
  assert.equal(await server.run("COPY a b"), 0);
  await server.run("JSON.SET b $.x[1].y 3");
  assert.equal(await server.run("JSON.GET a"), '{"x":[1,{"y":2}]}');
  assert.equal(await server.run("JSON.GET b"), '{"x":[1,{"y":3}]}');
  assert.equal(await server.run("COPY a b REPLACE"), 1);
  assert.equal(await server.run("JSON.GET b"), '{"x":[1,{"y":2}]}');
  assert.equal(await server.run("RENAME b c"), "OK");
  assert.equal(await server.run("JSON.GET c $.x[0]"), "[1]");
  assert.equal(await server.run("MOVE c 3"), 1);
  await server.run("SELECT 3");
  assert.equal(await server.run("JSON.GET c $.x[0]"), "[1]");
});

Deno.test("every way to remove a document gives its memory back", async () => {
  const server = await JsonServer.start();
  const { core, json } = server.server;
  const big = JSON.stringify(
    Array.from({ length: 500 }, (_, i) => `item ${i}`),
  );
  // Buffers grow once.
  await server.call("JSON.SET", "doc", "$", big);
  const empty = async () => {
    await server.run("SET any x");
    await server.run("FLUSHALL");
    while (core.x.retiredFree(1000) !== 0);
    json.settle();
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
    assert.ok(server.usedBytes > before + 12_000, lines[0]);
    for (const line of lines) await server.run(line);
    while (core.x.retiredFree(1000) !== 0);
    json.settle();
    assert.equal(core.x.jsonTotalBytes(), 0, lines.join("; "));
    assert.equal(json.count, 0, lines.join("; "));
    await empty();
    assert.equal(server.usedBytes, before, lines.join("; "));
  }
  await server.call("JSON.SET", "doc", "$", big);
  await server.run("PEXPIRE doc 5");
  await server.harness.elapse(10);
  await server.run("EXISTS doc");
  await empty();
  assert.equal(server.usedBytes, before, "expired");
});

Deno.test("MEMORY USAGE and used_memory follow a document's edits exactly", async () => {
  const server = await JsonServer.start();
  await server.run(`JSON.SET doc $ '{"a":[],"s":"x"}'`);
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
    "JSON.SET doc $ '[1,[2]]'",
  ];
  for (const line of edits) {
    await server.run(line);
    const text = await server.run("JSON.GET doc") as string;
    const used = server.usedBytes;
    const usage = await server.run("MEMORY USAGE doc") as number;
    // The same document, never edited.
    await server.call("JSON.SET", "cpy", "$", toBytes(text));
    assert.equal(await server.run("JSON.GET cpy"), text);
    const same = await server.run("MEMORY USAGE cpy") as number;
    assert.equal(usage, same, line);
    assert.ok(server.usedBytes > used);
    await server.run("DEL cpy");
    server.server.json.settle();
    assert.equal(server.usedBytes, used, line);
  }
});

Deno.test("documents are evicted like other keys", async () => {
  const server = await JsonServer.start();
  const text = JSON.stringify(Array.from({ length: 1000 }, (_, i) => `n${i}`));
  for (let i = 0; i < 50; i++) {
    await server.call("JSON.SET", `k${i}`, "$", text);
  }
  const used = server.usedBytes;
  await server.run(`CONFIG SET maxmemory ${Math.floor(used / 2)}`);
  assert.match(
    await server.call("JSON.SET", "more", "$", text) as string,
    /OOM/,
    "noeviction",
  );
  await server.run("CONFIG SET maxmemory-policy allkeys-lru");
  assert.equal(await server.call("JSON.SET", "more", "$", text), "OK");
  const left = await server.run("DBSIZE") as number;
  assert.ok(left < 30, `${left} keys left`);
  assert.ok(server.usedBytes < used * 0.6);
});

Deno.test("DEBUG DIGEST tells documents apart, but not the order of keys", async () => {
  const server = await JsonServer.start();
  const digest = async (text: string) => {
    await server.call("JSON.SET", "d", "$", text);
    return (await server.run("DEBUG DIGEST-VALUE d") as string[])[0];
  };
  const one = await digest('{"a":1,"b":[1,2]}');
  assert.equal(await digest('{"b":[1,2],"a":1}'), one);
  for (
    const other of ['{"a":1.0,"b":[1,2]}', '{"a":1,"b":[2,1]}', '{"a":1}', "1"]
  ) assert.notEqual(await digest(other), one, other);
  assert.match(await server.run("DEBUG OBJECT d") as string, /encoding:raw/);
});

Deno.test("SCAN finds documents by the name of their type", async () => {
  const server = await JsonServer.start();
  await server.run("JSON.SET doc $ 1");
  await server.run("SET string x");
  assert.deepEqual(await server.run("SCAN 0 TYPE ReJSON-RL"), ["0", ["doc"]]);
  assert.equal(await server.run("OBJECT ENCODING doc"), "raw");
});

Deno.test("users may be kept from documents by category and by key", async () => {
  const server = await JsonServer.start();
  await server.run("JSON.SET doc $ 1");
  await server.run("ACL SETUSER u on nopass ~d* +@read");
  const client = server.harness.connect();
  await client.send("AUTH u x");
  assert.equal(await client.send("JSON.GET doc"), "$1\r\n1\r\n");
  assert.match(await client.send("JSON.SET doc $ 2"), /^-NOPERM/);
  assert.match(await client.send("JSON.MGET doc else $"), /^-NOPERM/);
});

Deno.test("keys are found where commands have them", async () => {
  const server = await JsonServer.start();
  const keys = (line: string) => server.run(`COMMAND GETKEYS ${line}`);
  assert.deepEqual(await keys("JSON.MSET a $ 1 b $ 2"), ["a", "b"]);
  assert.deepEqual(await keys("JSON.MGET a b c $"), ["a", "b", "c"]);
  assert.deepEqual(await keys("JSON.DEBUG MEMORY a"), ["a"]);
  assert.deepEqual(await keys("JSON.SET a $ 1"), ["a"]);
});
