/** A server at the limit of its heap: saving, deleting, evicting, and what it reports. */

import { strict as assert } from "node:assert";
import { simulate } from "../../_support/simulation/mod.ts";
import {
  fill,
  isOom,
  limitHeap,
  MIB,
  restart,
  saveInBackground,
  startSmall,
} from "../../_support/simulation/small_heap.ts";

const EVICTING = "maxmemory 8gb\nmaxmemory-policy allkeys-lru\n";
const LSM = "storage-engine lsm\nmaxmemory 8gb\n";

/** Runs commands in a pipeline, and returns their replies. */
async function pipeline(client, commands) {
  for (const command of commands) client.post(...command);
  const replies = [];
  for (const _ of commands) replies.push(await client.reply());
  return replies;
}

const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));

Deno.test("a full server replies, saves, deletes and stops", async () => {
  await simulate(async (world) => {
    const node = await startSmall(world, "node", 96, "save 3600 1");
    const count = await fill(node, MIB);
    assert(count > 80, `${count} keys`);
    const values = await node.call("MGET", "k0", "k1");
    assert.deepEqual(values.map(({ length }) => length), [MIB, MIB]);
    assert.equal(await saveInBackground(world, node, "BGSAVE"), "ok");
    assert.equal(await node.call("EXPIRE", "k1", 1000), 1);
    assert.equal(await node.call("DEL", "k0"), 1);
    assert.equal(await node.call("SETRANGE", "again", MIB - 1, "x"), MIB);
    assert.match(
      node.log.join("\n"),
      /The heap has too little free space.*rejecting the write/,
    );
    assert.match(await node.call("MEMORY", "DOCTOR"), /Heap: only/);
    const digest = await node.digest();
    await assert.rejects(node.call("SHUTDOWN"), /closed without a reply/);
    await node.start();
    assert.equal(await node.digest(), digest);
  });
});

Deno.test("a write whose effects would find no room is refused before it is made", async () => {
  await simulate(async (world) => {
    const node = await startSmall(world, "node", 32, "appendonly yes");
    const value = "v".repeat(MIB);
    await node.call("SET", "key", value);
    await fill(node, 100_000);
    const script =
      "for i = 1, 20 do redis.call('SETRANGE', 'key', 0, ARGV[1]) end";
    await node.call("CONFIG", "SET", "lua-transactional", "no");
    await assert.rejects(
      node.call("EVAL", script, 0, "w".repeat(MIB / 4)),
      isOom,
    );
    assert.equal(await node.info("aof_last_write_status"), "ok");
    const digest = await node.digest();
    await restart(node);
    assert.equal(await node.digest(), digest);
  });
});

/** Commands that add about 400 kB to one key, of every type of collection. */
const GROWING = {
  list: (texts) => ["RPUSH", "big", ...texts],
  set: (texts) => ["SADD", "big", ...texts],
  zset: (texts) => ["ZADD", "big", ...texts.flatMap((text) => [1, text])],
  hash: (texts) => ["HSET", "big", ...texts.flatMap((text) => [text, "v"])],
  stream: (texts) => ["XADD", "big", "*", ...texts],
  array: (texts) => ["ARINSERT", "big", ...texts],
  vectorset: (_texts, round) => [
    ...["VADD", "big", "VALUES", 2, round, 1, `e${round}`],
    ...[
      "SETATTR",
      JSON.stringify({
        pad: "p".repeat(400_000),
      }),
    ],
  ],
};

for (const [type, make] of Object.entries(GROWING)) {
  Deno.test(
    `one ${type} that fills the heap is saved, loaded and replicated`,
    async () => {
      await simulate(async (world) => {
        const settings = "rdbcompression no\nrepl-diskless-sync-delay 0\n";
        const node = await startSmall(world, "node", 32, settings);
        const client = await node.connect();
        for (let round = 0;; round++) {
          const texts = times(100, (i) => `${round}.${i}`.padEnd(4000, "x"));
          const [reply] = await pipeline(client, [make(texts, round)]);
          if (isOom(reply)) break;
          assert(!(reply instanceof Error), String(reply));
        }
        assert(Number(await node.info("used_memory")) > 24 * MIB);
        const digest = await node.digest();
        assert.equal(await saveInBackground(world, node, "BGSAVE"), "ok");
        await restart(node);
        assert.equal(await node.digest(), digest);
        await node.call("SAVE");
        await restart(node);
        const replica = await startSmall(world, "replica", 32);
        await replica.call("REPLICAOF", node.host, node.port);
        await world.until(
          "the replica has the data",
          async () => await replica.info("master_link_status") === "up",
        );
        assert.equal(await replica.digest(), digest);
      });
    },
  );
}

Deno.test("a full server keeps room to read and to load its longest string", async () => {
  await simulate(async (world) => {
    const node = await startSmall(world, "node", 48, "appendonly yes");
    await node.call(
      "SET",
      "long",
      new Uint8Array(6 * MIB).map(() => world.random.nextUint32()),
    );
    await node.call("SETRANGE", "sparse", 6 * MIB, "x");
    const count = await fill(node, MIB / 4);
    assert.equal(
      await node.call("EVAL", "return #redis.call('GET', 'sparse')", 0),
      6 * MIB + 1,
    );
    const digest = await node.digest();
    // Every start orders the keys anew.
    for (let round = 0; round < 3; round++) {
      await restart(node);
      assert.equal(await saveInBackground(world, node, "BGREWRITEAOF"), "ok");
    }
    assert.equal(await node.digest(), digest);
    await node.call("DEL", "long", "sparse");
    assert(
      await fill(node, MIB / 4) > count + 4 * 16,
      "the room is given back",
    );
    await restart(node);
  });
});

Deno.test("memory that is freed lazily is there for the next write, and on replay", async () => {
  await simulate(async (world) => {
    const node = await startSmall(world, "node", 32, "appendonly yes");
    const count = await fill(node, MIB);
    const writes = times(count, (i) => ["SETRANGE", `n${i}`, MIB - 1, "x"]);
    const replies = await pipeline(await node.connect(), [
      ["FLUSHALL", "ASYNC"],
      ...writes,
    ]);
    assert.deepEqual(replies, ["OK", ...times(count, () => MIB)]);
    await restart(node);
    assert.equal(await node.call("DBSIZE"), count);
  });
});

Deno.test("maxmemory above the heap evicts at the heap's limit, and says so", async () => {
  await simulate(async (world) => {
    const node = await startSmall(world, "node", 96, EVICTING);
    assert.match(node.log.join("\n"), /maxmemory is 8\.00G, but one process/);
    assert.equal(await fill(node, MIB, 200), 200);
    assert(await node.call("DBSIZE") > 70);
    assert(Number(await node.info("evicted_keys")) > 100);
    assert.equal(await node.info("aikv_maxmemory_effective"), `${90 * MIB}`);
    assert.match(await node.call("MEMORY", "DOCTOR"), /Limit: maxmemory is/);
  });
});

Deno.test("without maxmemory, or with nothing that the policy may evict, a full heap loses no key", async () => {
  for (
    const settings of [
      "maxmemory-policy allkeys-lru",
      "maxmemory 8gb",
      "maxmemory 8gb\nmaxmemory-policy volatile-lru",
    ]
  ) {
    await simulate(async (world) => {
      // The limit includes the core's static tables, which get the half.
      const node = await startSmall(world, "node", 16.5, settings);
      const count = await fill(node, MIB, 100);
      assert(count > 10 && count < 16, `${count} keys with ${settings}`);
      assert.equal(await node.call("DBSIZE"), count);
    });
  }
});

const WAYS = {
  "a command": (write) => [write],
  "a transaction": (write) => [["MULTI"], write, ["EXEC"]],
  "a script": (
    write,
  ) => [["EVAL", "return redis.call(unpack(ARGV))", 0, ...write]],
};

for (const [way, wrap] of Object.entries(WAYS)) {
  Deno.test(`in a fragmented heap, ${way} evicts instead of failing`, async () => {
    await simulate(async (world) => {
      const settings = "maxmemory-policy allkeys-lru\nappendonly yes";
      const node = await startSmall(world, "node", 16, settings);
      const client = await node.connect();
      const count = 9000;
      await pipeline(
        client,
        times(count, (i) => ["SETRANGE", `a${i}`, 1000, "x"]),
      );
      const deleted = times(count, (i) => `a${i}`).filter((_, i) =>
        i % 10 !== 0
      );
      await client.call("DEL", ...deleted);
      await client.call("CONFIG", "SET", "maxmemory", "12mb");
      const writes = times(3000, (i) => wrap(["SETRANGE", `b${i}`, 2000, "x"]));
      const replies = await pipeline(client, writes.flat());
      assert.deepEqual(
        replies.flat().filter((one) => one instanceof Error),
        [],
      );
      assert.match(
        node.log.join("\n"),
        /The heap has too little free space.*evicting keys/,
      );
      assert.equal(await client.call("EXISTS", "b2999"), 1);
      assert(await client.call("DBSIZE") > 1000, "most keys stay");
      const digest = await node.digest();
      await restart(node);
      assert.equal(await node.digest(), digest);
    });
  });
}

Deno.test("a value that can never fit evicts nothing", async () => {
  await simulate(async (world) => {
    const node = await startSmall(world, "node", 16, EVICTING);
    await fill(node, MIB, 5);
    await assert.rejects(node.call("SETRANGE", "huge", 20 * MIB, "x"), isOom);
    await assert.rejects(node.call("SETRANGE", "huge", 10 * MIB, "x"), isOom);
    assert.equal(await node.call("DBSIZE"), 5);
  });
});

Deno.test("JSON documents may exceed V8's heap, and none is evicted for that", async () => {
  await simulate(async (world) => {
    const node = await world.start("node", EVICTING);
    node.v8HeapBytes = 8 * MIB;
    await restart(node);
    const client = await node.connect();
    const document = (bytes) => JSON.stringify("d".repeat(bytes));
    for (let i = 0; i < 100; i++) {
      const bytes = i % 10 === 9 ? MIB : 100_000;
      assert.equal(
        await client.call("JSON.SET", `j${i}`, "$", document(bytes)),
        "OK",
      );
    }
    assert.equal(await node.info("evicted_keys"), "0");
    assert.equal(await node.info("aikv_json_maxmemory"), `${4 * MIB}`);
  });
});

Deno.test("the LSM engine goes on beyond a heap that is smaller than maxmemory", async () => {
  await simulate(async (world) => {
    const node = await startSmall(world, "node", 32, LSM);
    assert.equal(await fill(node, MIB / 2, 150), 150);
    await restart(node);
    assert.equal(await node.call("DBSIZE"), 150);
    assert.equal(await node.call("STRLEN", "k0"), MIB / 2);
  });
});

Deno.test("an LSM replica with a small heap takes a burst that is larger", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0");
    const replica = await world.start("replica", LSM);
    limitHeap(replica, 64);
    await replica.call("REPLICAOF", master.host, master.port);
    await world.run(2000);
    const client = await master.connect();
    await pipeline(
      client,
      times(150, (i) => ["SETRANGE", `k${i}`, MIB - 1, "x"]),
    );
    assert.equal(await client.call("WAIT", 1, 5000), 1);
    assert.equal(await replica.call("DBSIZE"), 150);
    assert.equal(await master.info("sync_full"), "1");
    const late = await startSmall(world, "late", 64, LSM);
    await late.call("REPLICAOF", master.host, master.port);
    await world.until(
      "a full sync has ended",
      async () => await late.info("master_link_status") === "up",
      5000,
    );
    assert.equal(await late.call("DBSIZE"), 150);
  });
});

Deno.test("reads do not fill the heap while the oldest keys wait for a checkpoint", async () => {
  await simulate(async (world) => {
    const node = await startSmall(world, "node", 96, LSM);
    const client = await node.connect();
    const write = (prefix, count) =>
      pipeline(
        client,
        times(count, (i) => ["SETRANGE", `${prefix}${i}`, 99_999, "x"]),
      );
    await write("cold", 1500);
    assert.equal(await saveInBackground(world, node, "BGREWRITEAOF"), "ok");
    await client.call("LSM", "EVICT");
    await write("dirty", 500);
    await client.call("CONFIG", "SET", "rdb-key-save-delay", 10_000);
    const lengths = await pipeline(
      client,
      times(1500, (i) => ["STRLEN", `cold${i}`]),
    );
    assert.deepEqual(new Set(lengths.map(String)), new Set(["100000"]));
    assert.doesNotMatch(node.log.join("\n"), /out of memory/);
  });
});

Deno.test("a pipeline of reads from the LSM store stays near maxmemory", async () => {
  await simulate(async (world) => {
    const node = await world.start(
      "node",
      "storage-engine lsm\nmaxmemory 32mb",
    );
    assert.equal(await fill(node, MIB, 100), 100);
    assert.equal(await saveInBackground(world, node, "BGREWRITEAOF"), "ok");
    await restart(node);
    const client = await node.connect();
    const lengths = await pipeline(
      client,
      times(100, (i) => ["STRLEN", `k${i}`]),
    );
    assert.deepEqual(new Set(lengths), new Set([MIB]));
    const peak = Number(await node.info("used_memory_peak"));
    assert(peak < 32 * MIB, `${peak} bytes`);
  });
});
