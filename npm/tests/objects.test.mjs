// Objects as arguments and as results; runs where the package is installed.
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { open } from "aikv";
import { temporary } from "./_support.mjs";

const INVALID = { name: "TypeError", code: "AIKV_INVALID_ARGUMENT" };
const BYTES = Buffer.of(0, 255, 128);

/** Runs on a database, on a connection of its own, and in RESP3. */
function everywhere(name, body) {
  for (const place of ["a database", "a connection", "RESP3"]) {
    test(`${name} (${place})`, { timeout: 120_000 }, async () => {
      const db = await open();
      try {
        if (place === "RESP3") await db.hello(3);
        await body(place === "a connection" ? db.connect() : db);
      } finally {
        await db.close();
      }
    });
  }
}

async function all(items) {
  const list = [];
  for await (const item of items) list.push(item);
  return list;
}

everywhere("a hash is written and read as an object", async (db) => {
  const fields = { name: "Äda", age: 36, big: 2n ** 63n, gone: undefined };
  assert.equal(await db.hset("h", fields), 3);
  assert.deepEqual(await db.objects.hgetall("h"), {
    name: "Äda",
    age: "36",
    big: "9223372036854775808",
  });
  assert.equal((await db.hgetall("h")).length, 6);
  assert.deepEqual(await db.objects.hgetall("none"), {});
  assert.equal(await db.hmset("b", new Map([["é", BYTES]])), "OK");
  assert.deepEqual(await db.objects.hgetall("b", { buffers: true }), {
    é: BYTES,
  });
  assert.equal(await db.hset("realm", runInNewContext("({ a: 1 })")), 1);
  await db.set("text", "x");
  await assert.rejects(db.objects.hgetall("text"), { code: "WRONGTYPE" });
});

everywhere("__proto__ is a name like any other", async (db) => {
  const fields = JSON.parse('{"__proto__":"x","constructor":"y"}');
  await db.ftCreate("i", "SCHEMA", "constructor", "TAG");
  assert.equal(await db.hset("h", fields), 2);
  assert.deepEqual(await db.objects.hgetall("h"), fields);
  assert.deepEqual((await db.objects.ftSearch("i", "*")).hits[0].value, fields);
  const document = JSON.parse('{"__proto__":{"isAdmin":true}}');
  document.id = 2n ** 60n;
  await db.ftCreate("ij", "ON", "JSON", "SCHEMA", "$.t", "TAG");
  await db.objects.jsonSet("j", "$", document);
  assert.deepEqual(await db.objects.jsonGet("j"), document);
  const { hits } = await db.objects.ftSearch("ij", "*");
  assert.deepEqual(hits[0].value, document);
  assert.equal(hits[0].value.isAdmin, undefined);
});

everywhere("other pairs may be an object too", async (db) => {
  assert.equal(await db.mset({ a: 1, b: "2" }), "OK");
  assert.equal(await db.msetnx({ b: 3, c: 4 }), 0);
  assert.deepEqual(await db.mget("a", "b", "c"), ["1", "2", null]);
  assert.equal(await db.zadd("z", { low: -Infinity, high: 2.5 }), 2);
  assert.equal(await db.zadd("z", "XX", "CH", { high: 3, other: 1 }), 1);
  assert.deepEqual(await db.zmscore("z", "low", "high"), ["-inf", "3"]);
  await db.xadd("s", "MAXLEN", 5, "1-1", { kind: "click" });
  assert.deepEqual(await db.xrange("s", "-", "+"), [["1-1", [
    "kind",
    "click",
  ]]]);
});

everywhere("options may be an object", async (db) => {
  assert.equal(await db.set("k", "a", { ex: 100, nx: true }), "OK");
  assert.equal(await db.set("k", "b", { nx: true }), null);
  assert.equal(await db.set("k", "c", { get: true, keepttl: true }), "a");
  assert.ok(await db.ttl("k") > 90);
  assert.equal(await db.set("k", "d", { nx: false, ex: undefined }), "OK");
  assert.equal(await db.ttl("k"), -1);
  assert.equal(await db.set("k", "e", {}), "OK");
  assert.equal(await db.expire("k", 10, { xx: true }), 0);
  await db.zadd("z", { a: 1, b: 2, c: 3 });
  const options = { limit: [1, 1], rev: true, byscore: true };
  assert.deepEqual(await db.zrange("z", 9, 0, options), ["b"]);
});

everywhere("JSON values go in and come out", async (db) => {
  const { objects } = db;
  const order = {
    items: [{ price: 1.5 }, { price: 2 }],
    note: 'é"\\ 12345678901234567890',
    id: 2n ** 63n - 1n,
    debt: -(2n ** 53n),
    large: [2 ** 53, -(2 ** 60), 1e21, 0.12345678901234568],
    empty: {},
    none: null,
  };
  assert.equal(await objects.jsonSet("j", "$", order), "OK");
  assert.deepEqual(await objects.jsonGet("j"), order);
  assert.equal(await db.jsonGet("j", ".id"), "9223372036854775807");
  assert.deepEqual(await objects.jsonGet("j", "$..price"), [1.5, 2]);
  assert.equal(await objects.jsonGet("j", ".note"), order.note);
  assert.equal(await objects.jsonGet("none"), null);
  assert.equal(await objects.jsonSet("j", "$", 1, { nx: true }), null);

  const extras = { at: new Date(0), vector: Float32Array.of(1, 0.5) };
  await objects.jsonSet("k", "$", { ...extras, text: "x", gone: undefined });
  await objects.jsonMerge("k", "$", { text: null, isNew: true });
  assert.deepEqual(await objects.jsonArrappend("k", "$.vector", "a", {}), [4]);
  assert.deepEqual(await objects.jsonMget(["k", "none"]), [
    { at: "1970-01-01T00:00:00.000Z", vector: [1, 0.5, "a", {}], isNew: true },
    null,
  ]);
  assert.deepEqual(await objects.jsonMget([]), []);
  await objects.jsonSet("k", "$", BYTES);
  assert.deepEqual(await objects.jsonGet("k"), [...BYTES]);
});

everywhere("the hits of a search are objects", async (db) => {
  const search = (...args) => db.objects.ftSearch("i", ...args);
  await db.ftCreate("i", "SCHEMA", "t", "TEXT", "n", "NUMERIC");
  await db.hset("a", { t: "red dog", n: 1, $: "no JSON" });
  await db.hset("b", { t: "red cat", n: 2 });
  assert.deepEqual(await search("red", { sortby: "n", limit: [0, 1] }), {
    total: 2,
    hits: [{ key: "a", value: { t: "red dog", n: "1", $: "no JSON" } }],
  });
  assert.deepEqual(await search("fox"), { total: 0, hits: [] });
  assert.deepEqual(await search("red", { limit: [0, 0] }), {
    total: 2,
    hits: [],
  });
  for (const bare of [{ nocontent: true }, { return: [] }]) {
    const { hits } = await search("red", { ...bare, sortby: ["n", "DESC"] });
    assert.deepEqual(hits, [{ key: "b", value: {} }, { key: "a", value: {} }]);
    const [hit] = (await search("cat", { ...bare, withscores: true })).hits;
    assert.ok(hit.score > 0 && hit.key === "b");
  }
  const options = { params: { w: "cat" }, dialect: 2, return: ["t"] };
  const { hits: [hit] } = await search("$w", {
    ...options,
    withscores: true,
    highlight: true,
  });
  assert.deepEqual(hit.value, { t: "red <b>cat</b>" });
  assert.ok(hit.score > 0);
  await db.hset("b", { image: BYTES });
  assert.deepEqual(await search("cat", { return: ["image"], buffers: true }), {
    total: 1,
    hits: [{ key: "b", value: { image: BYTES } }],
  });
});

everywhere("a hit has its JSON document, and its distance", async (db) => {
  await db.ftCreate(
    ..."i ON JSON SCHEMA $.v AS v VECTOR FLAT 6".split(" "),
    ..."TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2".split(" "),
  );
  await db.objects.jsonSet("near", "$", { v: [1, 0], tags: ["a"] });
  await db.objects.jsonSet("far", "$", { v: [9, 9] });
  for (const dialect of [2, 3]) {
    const { hits } = await db.objects.ftSearch("i", "*=>[KNN 1 @v $q AS d]", {
      params: { q: Float32Array.of(1, 2) },
      dialect,
    });
    const value = { v: [1, 0], tags: ["a"], d: "4" };
    assert.deepEqual(hits, [{ key: "near", value }]);
  }
});

everywhere("for await goes through all pages of a scan", async (db) => {
  const { objects } = db;
  const names = Array.from({ length: 1000 }, (_, i) => `n${i}`).sort();
  const numbered = Object.fromEntries(names.map((name, i) => [name, i]));
  await Promise.all([
    ...[db.mset(numbered), db.hset("h", numbered), db.zadd("z", numbered)],
    db.sadd("s", ...names),
  ]);
  assert.deepEqual((await all(objects.scan({ match: "n*" }))).sort(), names);
  assert.deepEqual(await all(objects.scan({ type: "hash", count: 99 })), ["h"]);
  assert.deepEqual((await all(objects.sscan("s"))).sort(), names);
  assert.deepEqual(Object.fromEntries(await all(objects.zscan("z"))), numbered);
  assert.deepEqual(
    Object.fromEntries(await all(objects.hscan("h"))),
    await objects.hgetall("h"),
  );
  assert.deepEqual(await all(objects.hscan("none")), []);
  await db.zadd("z", "-inf", BYTES);
  const binary = objects.zscan("z", { match: "[^n]*", buffers: true });
  assert.deepEqual(await all(binary), [[BYTES, -Infinity]]);
  await assert.rejects(all(objects.sscan("h")), { code: "WRONGTYPE" });
});

everywhere("bad objects are refused, and nothing runs", async (db) => {
  const { objects } = db;
  const cycle = {};
  cycle.self = cycle;
  const calls = [
    ...[{}, { a: undefined }, { a: null }, { a: true }, { a: {} }, ["a", 1]]
      .map((fields) => () => db.hset("k", fields)),
    ...[{ EX: 1 }, { ex: null }, { nx: 1 }, new Map(), new Date(), null]
      .map((options) => () => db.set("k", "v", options)),
    ...[undefined, NaN, [Infinity], cycle, { a: new Set() }, () => {}]
      .map((value) => () => objects.jsonSet("k", "$", value)),
    ...[{ limit: 5 }, { return: "a" }, { params: 1 }, { sort: "a" }, null]
      .map((options) => () => objects.ftSearch("i", "*", options)),
    () => db.set("k", { a: 1 }),
    () => db.hset("k", "field", { a: 1 }),
    () => db.rpush("k", { a: 1 }),
    () => objects.hgetall(),
    () => objects.hgetall("k", { buffer: true }),
    () => objects.jsonMget("k"),
  ];
  for (const call of calls) await assert.rejects(call, INVALID);
  await assert.rejects(objects.jsonSet("k", "$", 2n ** 64n), {
    ...INVALID,
    name: "RangeError",
  });
  assert.throws(() => objects.scan("k*"), INVALID);
  assert.throws(() => objects.hscan("k", { type: "hash" }), INVALID);
  assert.throws(() => objects.sscan(), INVALID);
  assert.equal(await db.dbsize(), 0);
});

test("an object may have more fields than a call has arguments", async () => {
  const db = await open();
  const fields = new Map(Array.from({ length: 100_000 }, (_, i) => [i, i]));
  assert.equal(await db.hset("h", fields), fields.size);
  await db.close();
  await assert.rejects(db.objects.hgetall("h"), { code: "AIKV_CLOSED" });
});

test("a call keeps the arguments that it was made with", async () => {
  const directory = temporary();
  const [owner, other] = [await open(directory), await open(directory)];
  for (const db of [owner, other]) {
    await db.flushall();
    await db.sadd("s", "1");
    // A call that may block defers the later ones.
    const held = db.blpop("none", 0.001);
    const bytes = Buffer.from("1");
    const key = Buffer.from("s");
    const commands = [["SET", "b", bytes]];
    const [fields, options, list] = [{ f: bytes }, { nx: true }, [1]];
    const members = db.objects.sscan(key, { match: bytes });
    const calls = [
      db.set("a", bytes),
      db.pipeline(commands),
      db.transaction([[
        "SET",
        "c",
        new DataView(bytes.buffer, bytes.byteOffset, 1),
      ]]),
      db.hset("h", fields),
      db.set("a", "other", options),
      db.objects.jsonSet("j", "$", list),
    ];
    bytes.fill("2");
    key.fill("x");
    [commands[0][1], fields.f, options.nx, list[0]] = ["x", "2", false, 2];
    await Promise.all([held, ...calls]);
    assert.deepEqual(await db.mget("a", "b", "c"), ["1", "1", "1"]);
    assert.equal(await db.hget("h", "f"), "1");
    assert.equal(await db.jsonGet("j"), "[1]");
    assert.deepEqual(await all(members), ["1"]);
  }
  const detached = new Uint8Array(1);
  structuredClone(detached, { transfer: [detached.buffer] });
  await assert.rejects(owner.set("a", detached), INVALID);
  await other.close();
  await owner.close();
});
