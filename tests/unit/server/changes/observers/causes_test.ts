/** Key observers hear of every cause of a change, and of nothing else. */

import { strict as assert } from "node:assert";
import {
  TYPE_HASH,
  TYPE_JSON,
  TYPE_STREAM,
} from "../../../../../src/core/mod.ts";
import { compileHashField } from "../../../../../src/types/hash/fields.ts";
import { compileJsonField } from "../../../../../src/types/json/fields.ts";
import { SeededRandom, testSeed } from "../../../../_support/mod.ts";
import {
  assertMirrored,
  Mirror,
} from "../../../../_support/simulation/mirror.ts";
import { isOom, restart } from "../../../../_support/simulation/small_heap.ts";
import {
  damageValue,
  filler,
  pipeline,
} from "../../../../property/_damaged_store.ts";
import {
  fillHashes,
  HASHES,
  heldBy,
  LSM,
  MEMORY,
  mirrorOf,
  mirrorTest,
  moveToDisk,
  onBothEngines,
  send,
} from "./_setup.ts";

/** Commands, and the mirror after them. Before them it has `h:1`, with `f=1`. */
const COMMANDS: readonly (readonly [string, Record<string, string>])[] = [
  ["HSET h:1 g 2", { "h:1": "f=1 g=2" }],
  ["HINCRBY h:2 n 5", { "h:1": "f=1", "h:2": "n=5" }],
  ["HDEL h:1 f", {}],
  ["UNLINK h:1", {}],
  ["PEXPIREAT h:1 33000000000000", { "h:1": "f=1 @33000000000000" }],
  ["HPEXPIREAT h:1 33000000000000 FIELDS 1 f", { "h:1": "f=1@33000000000000" }],
  ["SET h:1 12345678", {}],
  [`SET h:1 ${"x".repeat(100)}`, {}],
  ["BITOP NOT h:1 text", {}],
  ["SUNIONSTORE h:1 members", {}],
  ["JSON.SET json $ 1;RENAME json h:1", {}],
  ["RENAME h:1 elsewhere", {}],
  ["RENAME other h:2", { "h:1": "f=1", "h:2": "o=1" }],
  ["COPY text h:1 REPLACE", {}],
  ["COPY other h:1 REPLACE", { "h:1": "o=1" }],
  ["MOVE h:1 1", {}],
  ["SELECT 1;HSET h:2 a 1;MOVE h:2 0", { "h:1": "f=1", "h:2": "a=1" }],
  ["FLUSHDB;HSET h:2 a 1", { "h:2": "a=1" }],
  ["MULTI;HSET h:3 a 1;FLUSHALL ASYNC;HSET h:2 a 1;EXEC", { "h:2": "a=1" }],
];

onBothEngines(
  "commands are reported when they have run",
  async (world, node) => {
    for (const [commands, expected] of COMMANDS) {
      await send(node, "FLUSHALL", "HSET h:1 f 1", "HSET other o 1");
      await send(node, "SET text a", "SADD members a");
      await moveToDisk(world, node);
      await send(node, ...commands.split(";"));
      assert.deepEqual(heldBy(node), expected, commands);
      assert(mirrorOf(node).subscription.progress.isComplete, commands);
    }
  },
);

onBothEngines(
  "other keys, types and databases are not reported",
  async (_, node) => {
    const counts = { ...mirrorOf(node).counts };
    await send(node, "HSET h f 1", "HSET g:1 f 1", "HSET i:1 f 1", "SET h:1 a");
    await send(node, "DEL h:1", "SELECT 1", "HSET h:1 f 1", "FLUSHDB");
    await send(node, "SWAPDB 1 2", "SWAPDB 0 0");
    assert.deepEqual(mirrorOf(node).counts, counts);
  },
);

mirrorTest(
  "each of many overlapping subscriptions hears exactly its keys",
  MEMORY,
  async (_, node) => {
    const random = new SeededRandom(testSeed());
    const word = (min: number, max: number) =>
      Array.from(
        { length: random.integer(min, max) },
        () => random.pick([..."ab"]),
      )
        .join("");
    const mirrors = Array.from(
      { length: 60 },
      (_, index) =>
        new Mirror(node.server!, `m${index}`, {
          db: random.integer(0, 2),
          prefixes: [word(index < 20 ? 0 : 1, 4), word(2, 5)],
          types: [TYPE_HASH, 255],
        }),
    );
    for (const { subscription } of mirrors.splice(0, 20)) {
      subscription.close();
    }
    const written = [0, 1, 2].map(() =>
      new Set(Array.from({ length: 40 }, () => word(1, 6)))
    );
    for (const [db, keys] of written.entries()) {
      await send(
        node,
        `SELECT ${db}`,
        ...[...keys].map((key) => `HSET ${key} f 1`),
      );
    }
    for (const { selection: { db, prefixes }, values, counts } of mirrors) {
      const expected = [...written[db]]
        .filter((key) => prefixes.some((prefix) => key.startsWith(prefix)));
      assert.deepEqual([...values.keys()], expected);
      assert.equal(counts.changes, expected.length);
    }
  },
);

mirrorTest(
  "the fast lane stays open, for observed keys too",
  MEMORY,
  async (_, node) => {
    const { executor } = node.server!;
    let dispatched = 0;
    const process = executor.process.bind(executor);
    executor.process = (...args) => (dispatched++, process(...args));
    await send(node, "SET a 1", "HSET h:1 f 1", "HSET g f 1");
    assert.equal(dispatched, 0);
    assert.deepEqual(heldBy(node), { "h:1": "f=1" });
  },
);

mirrorTest(
  "a closed subscription hears nothing, and its memory is freed",
  MEMORY,
  async (_, node) => {
    const server = node.server!;
    const before = server.core.x.memoryUsed();
    const mirror = new Mirror(server, "other", {
      ...HASHES,
      prefixes: ["a", "b"],
    });
    assert.throws(
      () => new Mirror(server, "other", HASHES),
      /two key observers/,
    );
    assert.throws(
      () => new Mirror(server, "x", { ...HASHES, db: 16 }),
      RangeError,
    );
    mirror.subscription.close();
    mirror.subscription.close();
    assert.equal(server.core.x.memoryUsed(), before);
    await send(node, "HSET a f 1");
    assert.equal(mirror.counts.changes, 0);
  },
);

onBothEngines(
  "a reader sees the earlier writes of its transaction",
  async (_, node) => {
    const replies = await send(
      node,
      "MULTI",
      "HSET h:1 f 1",
      "MIRROR.GET m h:1",
      "EXEC",
    );
    assert.deepEqual(replies.at(-1), [1, "f=1"]);
  },
);

onBothEngines(
  "what a failed script has shown an observer is rolled back",
  async (world, node) => {
    await send(node, "HSET h:1 f 1", "HSET h:2 f 2");
    for (const change of ["'DEL', 'h:2'", "'FLUSHALL'", "'SWAPDB', 0, 1"]) {
      await moveToDisk(world, node);
      const script = `
      redis.call(${change})
      redis.call('HSET', 'h:1', 'f', 'new')
      redis.call('HSET', 'h:3', 'f', 'new')
      error(redis.call('MIRROR.GET', 'm', 'h:1'))`;
      await assert.rejects(node.call("EVAL", script, 0), /f=new/);
      await assertMirrored(world, node);
      assert.deepEqual(heldBy(node), { "h:1": "f=1", "h:2": "f=2" });
    }
  },
);

mirrorTest(
  "a subscription that began in a failed script is rebuilt",
  MEMORY,
  async (world, node) => {
    await send(node, "HSET h:1 f 1");
    const { core, core: { x } } = node.server!;
    mirrorOf(node).subscription.close();
    x.undoBegin();
    x.deleteKey(0, core.putText("h:1"), 3);
    assert(new Mirror(node.server!, "m", HASHES).subscription.finishBackfill());
    assert.deepEqual(heldBy(node), {});
    x.undoRollback(0);
    await world.run(200);
    assert.deepEqual(heldBy(node), { "h:1": "f=1" });
  },
);

mirrorTest(
  "a compiled script that runs again in the interpreter is rolled back first",
  MEMORY,
  async (_, node) => {
    const script = `
    local before = redis.call('MIRROR.GET', 'm', 'h:1')
    redis.call('HINCRBY', 'h:1', 'n', 1)
    redis.call('MIRROR.GET', 'm', 'h:1')
    if ARGV[1] == 'bail' then local _ = ('text').len end
    return before`;
    for (let run = 0; run < 10; run++) await node.call("EVAL", script, 0, "");
    const { counts } = mirrorOf(node);
    const { changes } = counts;
    assert.equal(await node.call("EVAL", script, 0, "bail"), "n=10");
    assert.equal(
      counts.changes,
      changes + 3,
      "the write, its rollback and the write",
    );
    assert.deepEqual(heldBy(node), { "h:1": "n=11" });
  },
);

mirrorTest(
  "an atomic command that runs out of memory leaves the mirror as it was",
  MEMORY,
  async (world, node) => {
    await fillHashes(node, 2);
    const { x } = node.server!.core;
    const value = "x".repeat(1 << 20);
    const pairs = Array.from({ length: 20 }, (_, i) => [`h:${i}`, value])
      .flat();
    x.memoryLimitPages(900);
    const [reply] = await pipeline(node, [[
      "MSET",
      ...pairs,
      "last",
      value.repeat(4),
    ]]);
    assert(isOom(reply), String(reply));
    assert(mirrorOf(node).counts.changes > 2, "MSET has begun to write");
    await assertMirrored(world, node);
    assert.deepEqual(heldBy(node), { "h:0": "f=0", "h:1": "f=1" });
  },
);

onBothEngines("expired keys and fields are reported", async (world, node) => {
  await send(node, "HSET h:1 f 1", "PEXPIRE h:1 5000", "HSET h:2 f 1 g 2");
  await send(node, "HPEXPIRE h:2 5000 FIELDS 1 f");
  await moveToDisk(world, node);
  await world.run(6000);
  assert.deepEqual(heldBy(node), { "h:2": "g=2" });
});

mirrorTest("evicted keys are reported", MEMORY, async (world, node) => {
  await fillHashes(node, 100);
  await send(
    node,
    "CONFIG SET maxmemory-policy allkeys-lru maxmemory 1",
    "PING",
  );
  await world.run(500);
  assert.equal(await node.info("evicted_keys"), "100");
  assert.deepEqual(heldBy(node), {});
});

onBothEngines("swapped databases are rebuilt", async (world, node) => {
  await send(node, "HSET h:1 f 1", "SELECT 1", "HSET h:2 f 2");
  await moveToDisk(world, node);
  await send(node, "SWAPDB 0 1");
  assert.equal(mirrorOf(node).subscription.progress.isComplete, false);
  await world.run(200);
  assert.deepEqual(heldBy(node), { "h:2": "f=2" });
});

onBothEngines("MIGRATE is reported at both ends", async (world, node) => {
  const target = await world.start("target", MEMORY);
  await send(node, "HSET h:1 f 1");
  await node.call("MIGRATE", target.host, target.port, "h:1", 0, 5000);
  assert.deepEqual([heldBy(node), heldBy(target)], [{}, { "h:1": "f=1" }]);
});

onBothEngines(
  "edits of JSON documents and of consumer groups are reported",
  async (world, node) => {
    const types = [TYPE_JSON, TYPE_STREAM];
    const mirror = new Mirror(node.server!, "other", { ...HASHES, types });
    await send(node, 'JSON.SET h:1 $ {"n":1}', "XADD h:2 1 f 1");
    await moveToDisk(world, node);
    await send(node, "JSON.NUMINCRBY h:1 $.n 2");
    assert.equal(mirror.values.get("h:1"), '{"n":3}');
    const { changes } = mirror.counts;
    await send(node, "XGROUP CREATE h:2 g 0");
    assert.equal(mirror.counts.changes, changes + 1);
  },
);

mirrorTest(
  "keys that move between memory and disk are not reported",
  LSM,
  async (world, node) => {
    const types = [TYPE_HASH, TYPE_JSON];
    const mirror = new Mirror(node.server!, "other", { ...HASHES, types });
    await send(node, "HSET h:1 f 1", "JSON.SET h:2 $ 1", "EXPIRE h:2 1000");
    await assertMirrored(world, node);
    const counts = { ...mirror.counts };
    await moveToDisk(world, node);
    assert.deepEqual(await send(node, "HGET h:1 f", "JSON.GET h:2"), [
      "1",
      "1",
    ]);
    await send(node, "DEBUG RELOAD");
    assert.deepEqual(mirror.counts, counts);
  },
);

mirrorTest(
  "the deletion of an unreadable key is reported",
  LSM,
  async (world, node) => {
    const text = filler(world);
    await node.call("HSET", "h:1", "f", text);
    await moveToDisk(world, node);
    damageValue(node, text, "last");
    await restart(node);
    assert("h:1" in heldBy(node));
    await assert.rejects(node.call("HGET", "h:1", "f"), /cannot be read/);
    await send(node, "DEL h:1");
    assert.deepEqual(heldBy(node), {});
  },
);

onBothEngines(
  "an observer reads hashes and JSON through their types' field readers",
  async (world, node) => {
    await send(node, "HSET h:1 title one", 'JSON.SET h:2 $ {"title":"two"}');
    await moveToDisk(world, node);
    const types = [TYPE_HASH, TYPE_JSON];
    const mirror = new Mirror(
      node.server!,
      "titles",
      { ...HASHES, types },
      (services, entry) => {
        const read = services.core.x.entryType(entry) === TYPE_JSON
          ? compileJsonField("$.title")
          : compileHashField("title");
        return read(services, entry).join();
      },
    );
    const titles = () => ["h:1", "h:2"].map((key) => mirror.values.get(key));
    await assertMirrored(world, node);
    assert.deepEqual(titles(), ["one", "two"]);
    const script = `
    redis.call('JSON.SET', 'h:2', '$.title', '"new"')
    error(redis.call('MIRROR.GET', 'titles', 'h:2'))`;
    await assert.rejects(node.call("EVAL", script, 0), /new/);
    await send(node, "HSET h:1 title three");
    assert.deepEqual(titles(), ["three", "two"]);
  },
);
