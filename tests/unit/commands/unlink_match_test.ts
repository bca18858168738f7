/** UNLINKMATCH, and a SCAN that finds nothing, on one server. */

import assert from "node:assert/strict";
import { simulate } from "../../_support/simulation/mod.ts";
import { ask } from "../cluster/catalog/_catalog.ts";
import { TestServer } from "./server_harness.ts";

const STORAGES = {
  "memory engine": "",
  "second tier": "first-tier-size 1mb",
  "LSM engine": "storage-engine lsm\nmaxmemory 8mb",
};

function onServer(name: string, run, settings = "") {
  Deno.test(name, () =>
    simulate(async (world) => {
      const server = await world.start("server", `save ""\n${settings}\n`);
      await run(server, world);
    }));
}

async function fill(server, prefix: string, count: number, value = "1") {
  for (let first = 0; first < count; first += 500) {
    const length = Math.min(500, count - first);
    const pairs = Array.from(
      { length },
      (_, i) => [prefix + (first + i), value],
    );
    await server.call("MSET", ...pairs.flat());
  }
}

async function scanAll(server, ...options) {
  const pages = [];
  let cursor = "0";
  do {
    const [next, keys] = await server.call("SCAN", cursor, ...options);
    pages.push(keys);
    cursor = next;
  } while (cursor !== "0");
  return pages;
}

for (const [storage, settings] of Object.entries(STORAGES)) {
  onServer(
    `UNLINKMATCH deletes exactly the keys that match (${storage})`,
    async (server, world) => {
      await fill(server, "a:", 6000, "x".repeat(1000));
      await fill(server, "b:", 6000, "x".repeat(1000));
      await world.run(2000);
      assert.equal(await server.call("UNLINKMATCH", "a:*"), 6000);
      assert.equal(await server.call("DBSIZE"), 6000);
      assert.deepEqual(await server.call("KEYS", "a:*"), []);
      assert.equal(await server.call("UNLINKMATCH", "a:*"), 0);
    },
    settings,
  );

  onServer(
    `a SCAN that finds nothing continues, but not without bound (${storage})`,
    async (server, world) => {
      await fill(server, "a:", 10_000, "x".repeat(1000));
      await fill(server, "b:", 5);
      await world.run(2000);
      const pages = await scanAll(server, "MATCH", "b:*");
      assert.equal(new Set(pages.flat()).size, 5);
      assert.ok(pages.length >= 8 && pages.length <= 30, `${pages.length}`);
      const dense = await scanAll(server, "MATCH", "a:*");
      assert.ok(dense.every((keys) => keys.length < 50), "COUNT still holds");
    },
    settings,
  );
}

onServer("UNLINKMATCH keeps to its database and type", async (server) => {
  await ask(server, ["SET k 1", "SELECT 1", "SET k 1", "HSET h f 1"]);
  assert.equal(await ask(server, ["SELECT 1", "UNLINKMATCH * type HASH"]), 1);
  assert.deepEqual(await ask(server, ["SELECT 1", "KEYS *"]), ["k"]);
  assert.equal(await ask(server, ["SELECT 1", "UNLINKMATCH *"]), 1);
  assert.equal(await server.call("DBSIZE"), 1);
});

onServer("UNLINKMATCH takes binary and empty names", async (server) => {
  const name = new Uint8Array([0xff, 0, 13, 10]);
  await server.call("MSET", name, 1, "", 1, "k", 1);
  assert.equal(await server.call("UNLINKMATCH", new Uint8Array([0xff, 42])), 1);
  assert.equal(await server.call("UNLINKMATCH", "*"), 2);
});

onServer("UNLINKMATCH refuses what it cannot do", async (server) => {
  await server.call("SET", "k", 1);
  for (
    const [error, ...lines] of [
      [/syntax error/, "UNLINKMATCH k* other*"],
      [/syntax error/, "UNLINKMATCH * COUNT 1"],
      [/unknown type name 'rope'/, "UNLINKMATCH * TYPE rope"],
      [/EXECABORT/, "MULTI", "UNLINKMATCH *", "EXEC"],
      [/not allowed from script/, "EVAL redis.call('UNLINKMATCH','*') 0"],
      [/READONLY/, "REPLICAOF nowhere 1", "UNLINKMATCH none"],
    ]
  ) assert.match(await ask(server, lines), error);
  assert.equal(await server.call("DBSIZE"), 1);
});

onServer(
  "UNLINKMATCH skips keys that its user may not delete",
  async (server) => {
    const as = async (...rules) => {
      await server.call(
        "ACL",
        "SETUSER",
        "u",
        "reset",
        "on",
        "nopass",
        ...rules,
      );
      return await ask(server, ["AUTH u x", "UNLINKMATCH *"]);
    };
    for (const prefix of ["a:", "b:", "c:", "d:"]) {
      await fill(
        server,
        prefix,
        9,
      );
    }
    assert.match(
      await as("~*", "+@all", "-@dangerous"),
      /NOPERM.*'unlinkmatch'/,
    );
    assert.match(await as("~*", "+@all", "-unlink"), /NOPERM.*'unlink'/);
    assert.match(await as("~*", "+@all", "-scan"), /NOPERM.*'scan'/);
    await server.call("ACL", "LOG", "RESET");
    assert.equal(await as("~a:*", "%R~b:*", "+@all"), 9);
    assert.equal(await as("~b:*", "+@all", "(~c:* +@all)", "(~d:* +get)"), 18);
    assert.equal((await server.call("KEYS", "d:*")).length, 9);
    assert.deepEqual(await server.call("ACL", "LOG"), []);
  },
);

onServer("UNLINKMATCH works on a server that is full", async (server) => {
  await fill(server, "a:", 3000);
  await server.call("CONFIG", "SET", "maxmemory", 1, "maxclients", 1);
  assert.equal(await server.call("UNLINKMATCH", "a:*"), 3000);
});

onServer(
  "the keys of UNLINKMATCH leave replicas, the log and indexes",
  async (server, world) => {
    const replica = await world.start(
      "replica",
      `replicaof ${server.host} 6379`,
    );
    await ask(server, ["FT.CREATE i SCHEMA t TAG", "HSET a:h t x"]);
    await fill(server, "a:", 2500);
    assert.equal(await ask(server, ["SET b 1", "WAIT 1 0"]), 1);
    world.network.setQuality(server.machine, replica.machine, {
      latencyMs: 500,
    });
    assert.equal(await ask(server, ["UNLINKMATCH a:*", "WAIT 1 0"]), 1);
    assert.deepEqual(await replica.call("KEYS", "*"), ["b"]);
    assert.deepEqual(await server.call("FT.SEARCH", "i", "*"), [0]);
    server.kill();
    await server.start();
    assert.deepEqual(await server.call("KEYS", "*"), ["b"]);
  },
  "appendonly yes\nappendfsync always",
);

/** Starts a deletion of 5,000 keys, and pauses writes when some are gone. */
async function pauseMidway() {
  const test = await TestServer.start({ "notify-keyspace-events": "Eg" });
  const [caller, admin] = [test.connect(), test.connect()];
  const pairs = Array.from({ length: 5000 }, (_, i) => `k${i} 1`);
  await admin.send(`MSET ${pairs.join(" ")}`);
  test.takeBatches();
  const size = () => test.server.keyspace.size(0);
  await caller.send("UNLINKMATCH k*", "PING");
  while (size() === 5000) await test.elapse(0);
  await admin.send("CLIENT PAUSE 100000 WRITE");
  const left = size();
  for (let i = 0; i < 30; i++) await test.elapse(0);
  assert.ok(left > 0 && size() === left, "the pause stops it midway");
  const finish = async () => {
    await admin.send("CLIENT UNPAUSE");
    while (/lib-name=unlinkmatch/.test(await admin.send("CLIENT LIST")));
    return await caller.receive();
  };
  return { test, admin, size, finish };
}

Deno.test("UNLINKMATCH yields, obeys a pause, and propagates plain UNLINKs", async () => {
  const { test, size, finish } = await pauseMidway();
  const listener = test.connect();
  await listener.send("SUBSCRIBE __keyevent@0__:del");
  const left = size();
  assert.equal(await finish(), ":5000\r\n+PONG\r\n");
  assert.equal((await listener.receive()).match(/message/g).length, left);
  const effects = test.takeBatches().flatMap(({ effects }) => effects);
  assert.ok(effects.length >= 5);
  assert.ok(effects.every((effect) => effect.startsWith("0 UNLINK k")));
});

Deno.test("UNLINKMATCH stops when its client is killed", async () => {
  const { admin, size, finish } = await pauseMidway();
  const [, id] = /id=(\d+).*cmd=unlinkmatch/.exec(
    await admin.send("CLIENT LIST"),
  );
  await admin.send(`CLIENT KILL ID ${id}`);
  await finish();
  assert.ok(size() > 0);
});

Deno.test("UNLINKMATCH fails when it loses its permission or its local client", async () => {
  for (
    const [command, error] of [
      ["ACL SETUSER default resetkeys", /^-NOPERM/],
      ["CLIENT KILL LIB-NAME unlinkmatch", /^-ERR UNLINKMATCH was interrupted/],
    ]
  ) {
    const { admin, size, finish } = await pauseMidway();
    const left = size();
    await admin.send(command);
    assert.match(await finish(), error);
    assert.equal(size(), left);
  }
});
