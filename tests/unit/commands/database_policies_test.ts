/** `maxmemory-db-policy` with the memory engine: who is evicted, and what commands report. */

import assert from "node:assert/strict";
import { simulate } from "../../_support/simulation/mod.ts";
import { limitHeap } from "../../_support/simulation/small_heap.ts";
import { ask, inCluster, restart } from "../cluster/catalog/_catalog.ts";

const VALUE = "x".repeat(1000);
const OPTION = "maxmemory-db-policy";

function onServer(name: string, settings: string, run) {
  Deno.test(name, () =>
    simulate(async (world) => {
      const server = await world.start("server", `save ""\n${settings}\n`);
      await run(server, world);
    }));
}

/** Writes keys of a kilobyte to a database, and returns how many were refused. */
async function fill(server, db, prefix, count, ...options) {
  const client = await server.connect();
  await client.call("SELECT", db);
  let refused = 0;
  for (let first = 0; first < count; first += 50) {
    for (let i = first; i < first + 50; i++) {
      client.post("SET", prefix + i, VALUE, ...options);
    }
    for (let i = 0; i < 50; i++) {
      const reply = await client.reply();
      if (reply === "OK") continue;
      assert.match(reply.message, /^OOM/);
      refused++;
    }
  }
  client.close();
  return refused;
}

async function count(server, db, pattern = "*") {
  return (await ask(server, [`SELECT ${db}`, `KEYS ${pattern}`])).length;
}

const POLICIES = ["lru", "lfu", "lrm", "random"].map((how) => `allkeys-${how}`)
  .concat("volatile-ttl");

for (const tier of ["0", "1"]) {
  for (const policy of POLICIES) {
    onServer(
      `a full server evicts only from the database with ${policy}, until it is empty (first-tier-size ${tier})`,
      `maxmemory 3mb\nfirst-tier-size ${tier}\n${OPTION} 1=${policy}`,
      async (server) => {
        assert.equal(await fill(server, 0, "job:", 500, "EX", 1000), 0);
        assert.equal(await fill(server, 1, "cache:", 6000, "EX", 9000), 0);
        assert.equal(await count(server, 0), 500);
        assert.ok(await count(server, 1) > 500);
        const refused = await fill(server, 0, "more:", 4000);
        assert.ok(refused > 0);
        assert.equal(await count(server, 1), 0);
        assert.equal(await count(server, 0), 4500 - refused);
      },
    );
  }
}

for (const size of ["0", "8mb"]) {
  onServer(
    `a full heap evicts only where that is allowed (second-tier-size ${size})`,
    `maxmemory 1gb\nsecond-tier-size ${size}\n${OPTION} 1=allkeys-lru`,
    async (server) => {
      limitHeap(server, 16);
      assert.equal(await fill(server, 0, "job:", 2000), 0);
      assert.equal(await fill(server, 1, "cache:", 30_000), 0);
      assert.ok(await count(server, 1) < 25_000);
      assert.equal(await fill(server, 0, "more:", 2000), 0);
      assert.equal(await count(server, 0), 4000);
    },
  );
}

onServer(
  "each database is evicted from by its own policy",
  `maxmemory 4mb\nmaxmemory-policy allkeys-random\n${OPTION} 1=noeviction 2=volatile-ttl 3=volatile-lru`,
  async (server) => {
    await fill(server, 1, "job:", 200, "EX", 100);
    await fill(server, 2, "lasting:", 100);
    await fill(server, 2, "soon:", 400, "EX", 1000);
    await fill(server, 2, "late:", 400, "EX", 9000);
    await fill(server, 3, "lasting:", 100);
    await fill(server, 3, "volatile:", 400, "EX", 9000);
    assert.equal(await fill(server, 0, "any:", 3500), 0);
    assert.equal(await count(server, 1), 200);
    assert.equal(await count(server, 2, "lasting:*"), 100);
    assert.equal(await count(server, 3, "lasting:*"), 100);
    assert.ok(await count(server, 2, "soon:*") < 200);
    assert.ok(await count(server, 2, "late:*") > 300);
    const left = await count(server, 3, "volatile:*");
    assert.ok(left > 100 && left < 350, `${left} are left`);
  },
);

onServer(
  "LRU and LFU work side by side",
  `${OPTION} 1=allkeys-lru 2=allkeys-lfu\nlfu-decay-time 0\nlfu-log-factor 0`,
  async (server, world) => {
    for (const db of [1, 2]) {
      await fill(server, db, "frequent:", 500);
      const names = Array.from({ length: 500 }, (_, i) => `frequent:${i}`);
      const read = `TOUCH ${names.join(" ")}`;
      await ask(server, [`SELECT ${db}`, read, read, read]);
    }
    await world.run(120_000);
    for (const db of [1, 2]) await fill(server, db, "recent:", 500);
    const object = (db, what) =>
      ask(server, [`SELECT ${db}`, `OBJECT ${what} frequent:0`]);
    assert.equal(await object(1, "IDLETIME"), 120);
    assert.match(await object(1, "FREQ"), /LFU maxmemory policy is not/);
    assert.equal(await object(2, "FREQ"), 8);
    assert.match(await object(2, "IDLETIME"), /LFU maxmemory policy is sel/);
    await server.call("SAVE");

    const [, used] = /used_memory:(\d+)/.exec(await server.call("INFO"));
    await server.call("CONFIG", "SET", "maxmemory", used - 600_000);
    await world.run(1000);
    assert.ok(await count(server, 1, "frequent:*") < 300);
    assert.ok(await count(server, 1, "recent:*") > 450);
    assert.ok(await count(server, 2, "frequent:*") > 450);
    assert.ok(await count(server, 2, "recent:*") < 300);

    server.kill();
    await server.start();
    assert.equal(await object(2, "FREQ"), 8, "the snapshot has the counters");
  },
);

onServer(
  "a policy stays with its number, whichever keys arrive there",
  `maxmemory 3mb\n${OPTION} 1=allkeys-lru`,
  async (server, world) => {
    await fill(server, 0, "job:", 200);
    await fill(server, 1, "cache:", 4000);
    await ask(server, ["SELECT 1", "SET moved 1", "SET copied 1"]);
    await ask(server, ["SELECT 1", "MOVE moved 2", "COPY copied copied DB 2"]);
    await server.call("SWAPDB", 0, 1);
    const cached = await count(server, 0);
    await server.call("CONFIG", "SET", "maxmemory", 1);
    await world.run(1000);
    assert.match(await ask(server, ["SET k v"]), /^-OOM/);
    assert.equal(await count(server, 0), cached);
    assert.equal(await count(server, 1), 0);
    assert.equal(await count(server, 2), 2);
  },
);

onServer(
  "a large filter may take the room of another database's cache",
  `maxmemory 8mb\n${OPTION} 1=allkeys-lru`,
  async (server) => {
    await fill(server, 1, "cache:", 9000);
    assert.equal(await ask(server, ["BF.RESERVE f 0.01 3000000"]), "OK");
  },
);

onServer(
  "the option is read from several lines, changed, shown and rewritten",
  `${OPTION} 3=volatile-ttl\n${OPTION} 1=ALLKEYS-LRU`,
  async (server) => {
    const value = async () => (await server.call("CONFIG", "GET", OPTION))[1];
    const info = (db) => ask(server, [`SELECT ${db}`, "INFO memory"]);
    assert.equal(await value(), "1=allkeys-lru 3=volatile-ttl");
    assert.match(await info(0), /^maxmemory_policy:noeviction\r$/m);
    assert.match(await info(1), /^maxmemory_policy:allkeys-lru\r$/m);
    assert.match(
      await info(1),
      /aikv_maxmemory_policies:default=noeviction,db1=allkeys-lru,db3=volatile-ttl\r/,
    );
    await server.call("CONFIG", "SET", OPTION, "2=allkeys-lrm 0=allkeys-lru");
    await server.call("CONFIG", "REWRITE");
    server.kill();
    await server.start();
    assert.equal(await value(), "0=allkeys-lru 2=allkeys-lrm");
    assert.match(server.log.join(), /LRM policies act as LRU/);
    for (
      const [bad, error] of [
        ["allkeys-lru", /must be DATABASE=POLICY/],
        ["-1=allkeys-lru", /must be DATABASE=POLICY/],
        ["1=lru", /must be one of/],
        ["1=allkeys-lru 1=noeviction", /database 1 is named twice/],
        ["16=allkeys-lru", /there is no database 16/],
      ]
    ) await assert.rejects(server.call("CONFIG", "SET", OPTION, bad), error);
    assert.equal(await value(), "0=allkeys-lru 2=allkeys-lrm");
    await server.call("CONFIG", "SET", OPTION, "");
    assert.doesNotMatch(await info(0), /policies|allkeys/);
    await server.call("SET", "k", 1);
    await server.call("CONFIG", "SET", "maxmemory", 1);
    assert.match(await ask(server, ["SET k v"]), /^-OOM/);
    assert.equal(await count(server, 0), 1);
  },
);

inCluster(
  "the catalog gives the policies to every node, also after a restart",
  async ({ world, servers, join }) => {
    await servers[0].call("CONFIG", "SET", OPTION, "1=allkeys-lru");
    await restart(world, [servers[1]]);
    await fill(servers[0], 0, "job:", 600);
    assert.equal(await fill(servers[0], 1, "cache:", 15_000), 0);
    assert.equal(await count(servers[2], 0), 600);
    for (const node of servers) {
      assert.match(await node.call("INFO", "stats"), /evicted_keys:[1-9]/);
    }
    const added = await join();
    assert.equal(
      (await added.call("CONFIG", "GET", OPTION))[1],
      "1=allkeys-lru",
    );
  },
  "maxmemory 4mb",
);
