import { strict as assert } from "node:assert";
import { evenPieces, PieceReader } from "../../../../src/base/pieces.ts";
import { OutOfMemory } from "../../../../src/keyspace/mod.ts";
import { ExpiryQueue } from "../../../../src/search/catalog/expiry_queue.ts";
import { SeededRandom } from "../../../_support/mod.ts";
import { newSearchCore, poolOf } from "../../../_support/search_core.ts";
import type { SimulatedServer } from "../../../_support/simulation/mod.ts";
import { finish, save } from "../engine/_documents.ts";
import { infoOf, keysOf, refuses, run, serverTest } from "./_server.ts";
import { Search } from "../../../../src/search/node/search.ts";

const CREATE = "FT.CREATE i SCHEMA t TEXT";

/** Hashes with a few words of their own. */
const fill = (server: SimulatedServer, count: number) =>
  server.call(
    "EVAL",
    "for n = 1, ARGV[1] do redis.call('HSET', 'k' .. n, 't', 'all a' .. n .. ' b' .. n) end",
    ...[0, count],
  );

const usedMemory = async (server: SimulatedServer) =>
  Number(await server.info("used_memory"));

serverTest(
  "a failed script leaves the catalog and the very same index",
  async (server) => {
    await run(server, CREATE);
    await run(server, "HSET k t old");
    const index = () =>
      server.server!.get(Search).open({ db: 0 } as never, "i");
    const [before, dump] = [index(), await run(server, "FT._DUMP")];
    const script = `
    redis.call('HSET', 'k', 't', 'new')
    assert(redis.call('FT.SEARCH', 'i', 'new')[1] == 1)
    redis.call('FT.SYNUPDATE', 'i', 'g', 'old', 'aged')
    redis.call('FT.DROPINDEX', 'i', 'DD')
    redis.call('FT.CREATE', 'i', 'SCHEMA', 'u', 'TAG')
    redis.call('FT.DICTADD', 'd', 'word')
    error('on purpose')`;
    await assert.rejects(server.call("EVAL", script, 0), /on purpose/);
    assert.deepEqual(await run(server, "FT._DUMP"), dump);
    assert.equal(index(), before);
    assert.deepEqual(await keysOf(server, "i", "old"), ["k"]);
    assert.deepEqual(await keysOf(server, "i", "new | aged"), []);
  },
);

serverTest(
  "keys and fields stop matching when they expire, before they are removed",
  async (server) => {
    await run(server, "DEBUG SET-ACTIVE-EXPIRE 0");
    await run(server, CREATE);
    for (const key of ["a", "b", "c"]) {
      await run(server, `HSET ${key} t word other 1`);
    }
    await run(server, "PEXPIRE a 1000");
    await run(server, "HPEXPIRE b 1000 FIELDS 1 t");
    await run(server, "DEBUG RELOAD");
    server.aheadMs += 2000;
    assert.deepEqual(await run(server, "FT.SEARCH i word LIMIT 0 0"), [1]);
    assert.deepEqual(await keysOf(server, "i"), ["b", "c"]);
    assert.equal(await run(server, "DBSIZE"), 3);
  },
);

for (
  const [name, settings, save] of [
    ["an RDB file", "", "SAVE"],
    [
      "a base of commands",
      "appendonly yes\naof-use-rdb-preamble no\n",
      "BGREWRITEAOF",
    ],
    ["the LSM store", "storage-engine lsm\nmaxmemory 1gb\n", "BGREWRITEAOF"],
  ]
) {
  serverTest(
    `a restart from ${name} indexes no key again`,
    async (server, world) => {
      await run(
        server,
        `${CREATE} v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2`,
      );
      await run(server, "FT.SYNUPDATE i g all every");
      await fill(server, 50);
      await run(server, "HSET k1 v 1234");
      await run(server, save);
      await world.run(2000);
      server.kill();
      await server.start();
      assert.equal((await keysOf(server, "i", "every")).length, 50);
      assert.deepEqual(
        await run(
          server,
          "FT.SEARCH i",
          "*=>[KNN 1 @v $v]",
          ..."NOCONTENT PARAMS 2 v 1234 DIALECT 2".split(" "),
        ),
        [1, "k1"],
      );
      assert.equal((await infoOf(server, "i")).total_indexing_time, "0");
    },
    settings,
  );
}

serverTest(
  "an index counts in used_memory and maxmemory, and eviction keeps it exact",
  async (server, world) => {
    await fill(server, 3000);
    const withoutIndex = await usedMemory(server);
    assert.equal(server.server!.keyspace.indexBytes, 0);
    await run(server, CREATE);
    await keysOf(server, "i", "a1");
    const withIndex = await usedMemory(server);
    assert(withIndex > withoutIndex + 100_000);
    assert.match(
      await run(server, "INFO search"),
      /_of_indexes:1\r\n[^]*search_used_memory_indexes:\d{6}/,
    );
    await run(server, `CONFIG SET maxmemory ${withIndex - 50_000}`);
    await refuses(server, "HSET new t x", /^OOM/);
    await run(server, "CONFIG SET maxmemory-policy allkeys-random");
    await run(server, "HSET new t all");
    await world.run(500);
    const keys = await run(server, "KEYS *");
    assert(keys.length > 1000 && keys.length < 3000, `${keys.length} keys`);
    assert.deepEqual(await keysOf(server, "i", "all"), keys.sort());
    await run(server, "FT.DROPINDEX i");
    assert(await usedMemory(server) < withoutIndex);
  },
);

serverTest(
  "a query waits for the backfill while others are served, up to its timeout",
  async (server) => {
    await run(server, "DEBUG PAUSE-CRON 1");
    await fill(server, 3000);
    await run(server, CREATE);
    await refuses(
      server,
      "FT.SEARCH i all TIMEOUT 1",
      /^SEARCH_TIMEOUT Timeout limit was reached: the index is \d+% built$/,
    );
    const waiting = await server.connect();
    waiting.post("FT.SEARCH", "i", "all", "LIMIT", 0, 0);
    assert.match(await run(server, "CLIENT LIST"), /flags=b .*cmd=ft.search/);
    assert.deepEqual(await waiting.reply(), [3000]);
    await run(server, "FT.ALTER i SCHEMA ADD g TAG");
    waiting.post("FT.SEARCH", "i", "all");
    await run(server, "FT.DROPINDEX i");
    assert.match(String(await waiting.reply()), /index was dropped/);
  },
);

/** Asks for a full sync with these capabilities, and returns the connection. */
async function askToSync(server: SimulatedServer, ...capabilities: string[]) {
  const replica = await server.connect();
  await replica.call(
    "REPLCONF",
    ...capabilities.flatMap((name) => ["capa", name]),
  );
  replica.post("PSYNC", "?", -1);
  return replica;
}

serverTest(
  "the log warns of a Redis replica, which gets no indexes",
  async (server, world) => {
    await run(server, CREATE);
    await askToSync(server, "psync2");
    await world.until(
      "the warning",
      () =>
        server.log.some((line) =>
          /Redis or Valkey replica receives the keys, but no search/.test(line)
        ),
    );
  },
);

function dueKeys(queue: ExpiryQueue, nowMs: number): string[] {
  const keys: string[] = [];
  finish(queue.eachDue(nowMs, (key) => keys.push(key)));
  return keys.sort();
}

Deno.test("the expiry queue visits the keys that are due", () => {
  const random = new SeededRandom(1);
  const core = newSearchCore();
  const [queue, model] = [
    new ExpiryQueue(poolOf(core)),
    new Map<string, number>(),
  ];
  for (let step = 0; step < 5000; step++) {
    const key = `k${random.integer(0, 40)}`;
    const dueMs = random.chance(0.3) ? Infinity : random.integer(0, 1000);
    queue.set(key, dueMs);
    model.set(key, dueMs);
    const nowMs = random.integer(0, 200);
    assert.deepEqual(
      dueKeys(queue, nowMs),
      [...model.keys()].filter((key) => model.get(key)! < nowMs).sort(),
    );
  }
  for (const key of model.keys()) queue.set(key, Infinity);
  assert.equal(queue.index!.documentCount, 0);
  queue.clear();
  assert.equal(core.usedBytes, 0);
});

Deno.test("the expiry queue is saved in pieces, and survives a lack of memory", () => {
  const core = newSearchCore();
  const [queue, copy] = [
    new ExpiryQueue(poolOf(core)),
    new ExpiryQueue(poolOf(core)),
  ];
  const keys = Array.from(
    { length: 3000 },
    (_, n) => `${n}`.padEnd(n === 9 ? 200_000 : n % 90, "\xff"),
  );
  for (const [n, key] of [...keys.entries()].reverse()) {
    core.x.memoryFailAfter(n % 4);
    try {
      queue.set(key, n);
    } catch (error) {
      assert(error instanceof OutOfMemory && !queue.has(key));
    }
    core.x.memoryFailAfter(-1);
    queue.set(key, n);
  }
  const saved = [...evenPieces([save(queue.index!)], 750)];
  assert.equal(copy.load(new PieceReader(saved.slice(0, -1))), false);
  copy.clear();
  assert(copy.load(new PieceReader(saved)));
  assert.deepEqual(dueKeys(copy, 1000), keys.slice(0, 1000).sort());
  queue.clear();
  copy.clear();
  assert.equal(core.usedBytes, 0);
});

serverTest(
  "a failed script adds no old key to an index with SKIPINITIALSCAN",
  async (server) => {
    await run(server, "HSET old t word");
    await run(server, "FT.CREATE i SKIPINITIALSCAN SCHEMA t TEXT");
    await run(server, "HSET new t word");
    const query = "redis.call('FT.SEARCH', 'i', '*')";
    const scriptOf = (
      between: string,
    ) => `redis.call('HSET', 'old', 't', 'other') redis.call('DEL', 'new') ${between}
      redis.call('HSET', 'old', 'u', 1) ${between} error('on purpose')`;
    for (const between of ["", query]) {
      await assert.rejects(
        server.call("EVAL", scriptOf(between), 0),
        /purpose/,
      );
      assert.deepEqual(await keysOf(server, "i", "word"), ["new"]);
    }
    // A write before or after the script counts, even if both are reported together.
    for (const isBefore of [true, false]) {
      await run(server, "FT.DROPINDEX i");
      await run(server, "FT.CREATE i SKIPINITIALSCAN SCHEMA t TEXT");
      const client = await server.connect();
      const commands = [["HSET", "old", "v", 1], ["EVAL", scriptOf(query), 0]];
      if (!isBefore) commands.reverse();
      await client.call("MULTI");
      for (const command of commands) await client.call(...command);
      await client.call("EXEC").catch(() => {});
      assert.deepEqual(await keysOf(server, "i", "word"), ["old"]);
    }
  },
);

serverTest(
  "on a replica, a hash stops matching when its last field expires",
  async (master, world) => {
    await run(master, "DEBUG SET-ACTIVE-EXPIRE 0");
    const replica = await world.start("replica", 'save ""\n');
    await run(replica, `REPLICAOF ${master.host} ${master.port}`);
    await run(master, CREATE);
    await run(master, "HSETEX indexed PX 100000 FIELDS 1 t word");
    await run(master, "HSETEX other PX 100000 FIELDS 1 a 1");
    await run(master, "HSETEX other PX 200000 FIELDS 1 b 1");
    await run(master, "HSETEX lasting PX 100000 FIELDS 1 t word");
    await run(master, "HSET lasting a 1");
    await run(master, "WAIT 1 0");
    replica.aheadMs += 150_000;
    assert.deepEqual(await keysOf(replica, "i"), ["lasting", "other"]);
    replica.aheadMs += 100_000;
    assert.deepEqual(await run(replica, "FT.SEARCH i * LIMIT 0 0"), [1]);
    assert.equal(await run(replica, "DBSIZE"), 3);
  },
);
