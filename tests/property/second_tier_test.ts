/** The key space over two tiers: writes, scans, snapshots, expiry and freeing. */

import assert from "node:assert/strict";
import type { RdbForm } from "../../src/base/rdb_form.ts";
import { Snapshots } from "../../src/persistence/mod.ts";
import { findUnfitKey } from "../../src/persistence/snapshots/unfit_keys.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import { type Command, sorted, times } from "../unit/types/suite/_fixture.ts";
import { LocalNode, type Node } from "../unit/types/suite/_node.ts";
import { nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import { load, save } from "../unit/types/suite/_snapshots.ts";
import {
  assertCrossed,
  checkedWorld,
  checkTiers,
  demote,
  shuffleTiers,
  TINY_TIER,
} from "./_tiers.ts";
import { randomWrite } from "./_writes.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const QUIET = 'save ""\nrepl-diskless-sync-delay 0\n';

/** Names of so many keys. Some are empty, some just fit a record, and some are too long for one. */
function names(count: number): (number: number) => string {
  const odd = ["", "k".repeat(300), "k".repeat(16384), "k".repeat(16385)];
  return (number) => odd[number % count] ?? `key:${number % count}`;
}

function writes(random: SeededRandom, count: number, keys: number): Command[] {
  return times(count, () => randomWrite(random, names(keys)).split(" "));
}

for (const [size, keys] of [["1", 40], ["1mb", 400]] as const) {
  checkedWorld(
    `a master with a first tier of ${size} and ${keys} keys equals its replica without tiers`,
    async (world) => {
      const { random } = world;
      const master = await world.start(
        "master",
        `${QUIET}first-tier-size ${size}\n`,
      );
      const replica = await world.start(
        "replica",
        `${QUIET}first-tier-size 0\nreplicaof ${master.host} ${master.port}`,
      );
      for (let round = 0; round < scaled(6); round++) {
        await pipeline(master, [
          ["DEBUG", "POPULATE", "300", "filler", "5000"],
          ...writes(random, 200, keys),
          ...times(20, () => [
            ["MULTI"],
            ...writes(random, 6, keys),
            ["EXEC"],
          ]).flat(),
          ["EVAL", DELETE_FILLERS, "0"],
        ]);
        checkTiers(master);
        // All that has a time to live expires.
        await world.run(random.pick([0, 100]));
        if (round % 3 !== 2) continue;
        await world.run(1000);
        assert.equal(await master.call("WAIT", 1, 10_000), 1);
        assert.equal(await replica.digest(), await master.digest());
      }
      assertCrossed(master);
    },
  );
}

/** DEBUG POPULATE is not replicated, so its keys must not stay. */
const DELETE_FILLERS = `for db = 0, 2 do
  redis.call('SELECT', db)
  for _, key in ipairs(redis.call('KEYS', 'filler:*')) do redis.call('DEL', key) end
end`;

Deno.test("a new key at the address of a promoted and deleted one keeps its own place", async () => {
  const node = await LocalNode.start({ "first-tier-size": "1" });
  for (let i = 100; i < 200; i++) {
    node.run("SET", `a${i}`, "value");
    node.run("MULTI");
    node.run("DEL", `a${i}`);
    node.run("SET", `b${i}`, "value");
    node.run("EXEC");
    assert.equal(node.run("GET", `b${i}`), "value");
  }
  checkTiers(node);
});

/** The keys of a whole scan, with repetitions; `between` runs before each step. */
function scanAll(node: Node, count: number, between: () => void): string[] {
  const found: string[] = [];
  let cursor = "0";
  do {
    between();
    const reply = node.run("SCAN", cursor, "COUNT", String(count));
    const [next, keys] = reply as [string, string[]];
    found.push(...keys);
    cursor = next;
  } while (cursor !== "0");
  return found;
}

/** Scans while keys move, and then also while other keys come and go in waves. */
function scanMoving(node: Node, random: SeededRandom, tags: number): void {
  const name = (i: number) => `{${i % 600 % tags}}steady:${i % 600}`;
  const steady = times(600, name).sort();
  for (const key of steady) node.run("SET", key, "v");
  const move = () => shuffleTiers(node, random, name);
  for (const count of [1, 10, 100]) {
    assert.deepEqual(scanAll(node, count, move).sort(), steady);
    assert.deepEqual(sorted(node.run("KEYS", "*")), steady);
  }
  const others: string[] = [];
  for (const peak of [1000, 4000]) {
    let isGrowing = random.chance(0.5);
    const found = scanAll(node, 10, () => {
      move();
      for (let i = 0; i < peak / 20; i++) {
        if (others.length === 0) isGrowing = true;
        if (others.length >= peak) isGrowing = false;
        if (isGrowing) others.push(`{${i % tags}}other:${others.length}`);
        if (isGrowing) node.run("SET", others.at(-1)!, "v");
        else node.run("DEL", others.pop()!);
      }
    });
    const distinct = new Set(found.filter((key) => key.includes("steady")));
    assert.deepEqual([...distinct].sort(), steady);
    checkTiers(node);
  }
  assertCrossed(node);
}

Deno.test("SCAN misses no key that changes tiers, and repeats none while no key comes or goes", async () => {
  const random = new SeededRandom(testSeed());
  for (let round = 0; round < scaled(1); round++) {
    scanMoving(await LocalNode.start(), random, 1);
  }
});

checkedWorld("SCAN keeps its guarantees in a cluster", async (world) => {
  const [server] = await startCluster(world, 1, QUIET);
  const node = nodeOf(server);
  scanMoving(node, world.random, 5);
  const slot = node.run("CLUSTER", "KEYSLOT", "{3}") as string;
  const inSlot = sorted(node.run("KEYS", "{3}*"));
  assert.equal(
    node.run("CLUSTER", "COUNTKEYSINSLOT", slot),
    `${inSlot.length}`,
  );
  assert.deepEqual(
    sorted(node.run("CLUSTER", "GETKEYSINSLOT", slot, "100000")),
    inSlot,
  );
});

for (const format of ["rdb", "commands"] as const) {
  Deno.test(`a snapshot as ${format} is of one moment while keys are written, moved and flushed`, async () => {
    const random = new SeededRandom(testSeed());
    const [node, other] = [await LocalNode.start(), await LocalNode.start()];
    const work = (count: number): void => {
      for (const write of writes(random, count, 500)) node.send(write);
      shuffleTiers(node, random, names(500));
    };
    for (let round = 0; round < scaled(4); round++) {
      for (let i = 0; i < 8; i++) work(100);
      const expected = node.run("DEBUG", "DIGEST");
      const text = save(node, format, () => {
        if (random.chance(0.3)) work(random.pick([0, 1, 10]));
        if (random.chance(0.02)) node.run("SWAPDB", "0", "1");
        if (random.chance(0.01)) node.run("FLUSHDB");
      });
      checkTiers(node);
      load(other, format, text);
      assert.equal(other.run("DEBUG", "DIGEST"), expected, `round ${round}`);
    }
    assertCrossed(node);
  });
}

checkedWorld(
  "strings that SET overwrites in the second tier are seen by WATCH, the log and snapshots",
  async (world) => {
    const server = await world.start("server", QUIET + TINY_TIER);
    const setAll = (value: string): Command[] =>
      times(
        2000,
        (i) => ["SET", `key:${i}`, i % 2 === 0 ? value : `v${value}`],
      );
    await pipeline(server, setAll("100"));
    const expected = await server.digest();
    const watcher = await server.connect();
    for (let i = 0; i < 10; i++) {
      await watcher.call("WATCH", "key:0");
      await server.call("SET", "key:0", "100");
      await watcher.call("MULTI");
      assert.equal(await watcher.call("EXEC"), null);
    }
    await pipeline(server, [["BGSAVE"], ...setAll("200"), ...setAll("300")]);
    await world.until(
      "BGSAVE has ended",
      () => !server.server!.get(Storage).snapshots.isSavingInBackground,
    );
    checkTiers(server);
    await restart(server);
    assert.equal(await server.digest(), expected);
    await server.call(
      "CONFIG",
      "SET",
      "appendonly",
      "yes",
      "appendfsync",
      "always",
    );
    await server.call("CONFIG", "REWRITE");
    await world.run(1000);
    await pipeline(server, setAll("400"));
    assert(server.server!.core.x.tierPromotions() < 500, "few keys have moved");
    await restart(server);
    assert.deepEqual(await server.call("MGET", "key:0", "key:1999"), [
      "400",
      "v400",
    ]);
  },
);

for (const renewed of [0, 3, 40]) {
  Deno.test(`a snapshot has all keys after many aborted ones, with ${renewed} buckets renewed after each`, async () => {
    const random = new SeededRandom(testSeed());
    const [node, other] = [await LocalNode.start(), await LocalNode.start()];
    const { core } = node.server;
    node.run("DEBUG", "POPULATE", "500");
    const expected = node.run("DEBUG", "DIGEST");
    const move = () => shuffleTiers(node, random, (i) => `key:${i % 500}`);
    for (let round = 0; round < scaled(4); round++) {
      for (let left = random.integer(20, 70); left > 0; left--) {
        const snapshot = new Snapshots(core, 16).begin("rdb", "none");
        snapshot.step(() => true, random.integer(1, 30));
        snapshot.drop();
        snapshot.close();
        for (let i = 0; i < 2 && renewed > 0; i++) {
          core.x.epochsRenew(renewed);
          move();
        }
        if (random.chance(0.2)) move();
      }
      load(other, "rdb", save(node, "rdb", () => {}));
      assert.equal(other.run("DEBUG", "DIGEST"), expected, `round ${round}`);
    }
  });
}

const FILL = `for i = 1, tonumber(ARGV[1]) do
  redis.call('SET', 'key:' .. i, i, 'PXAT', ARGV[2])
  if i % 10 == 0 then
    redis.call('SET', 'lasting:' .. i, i)
    redis.call('HSET', 'hash:' .. i, 'leaves', 1, 'stays', 2)
    redis.call('HPEXPIREAT', 'hash:' .. i, ARGV[2], 'FIELDS', 1, 'leaves')
    redis.call('SADDEX', 'set:' .. i, 'PXAT', ARGV[2], 'MEMBERS', 1, 'leaves')
  end
end`;

for (const [heard, count] of [["no", 50_000], ["yes", 5000]] as const) {
  checkedWorld(
    `${count} keys with one deadline expire unasked, and so do fields and members (appendonly ${heard})`,
    async (world) => {
      const server = await world.start(
        "server",
        `${QUIET}appendonly ${heard}\nbusy-reply-threshold 0\n`,
      );
      const { x } = server.server!.core;
      await server.call("EVAL", FILL, 0, count, server.nowMs() + 3_600_000);
      demote(server);
      assert.match(
        (await server.info("db0"))!,
        RegExp(`^keys=${count * 1.3},expires=${count},.*expiry=${count / 5}$`),
      );
      assert.equal(x.tierKeys(0), count * 1.3);
      server.aheadMs += 3_600_000;
      await world.until(
        "all have expired",
        async () =>
          await server.info("expired_subkeys") === `${count / 5}` &&
          await server.call("DBSIZE") === count / 5,
      );
      assert.equal(await server.info("expired_keys"), `${count}`);
      assert.deepEqual(await server.call("HKEYS", "hash:10"), ["stays"]);
      checkTiers(server);
    },
  );
}

Deno.test("SCAN and RANDOMKEY delete the expired keys that they meet in the second tier", async () => {
  for (const command of [["SCAN", "0", "COUNT", "1000"], ["RANDOMKEY"]]) {
    const node = await LocalNode.start();
    node.run("DEBUG", "POPULATE", "100", "key", "2000");
    for (let i = 0; i < 100; i++) node.run("PEXPIRE", `key:${i}`, "10");
    node.run("BLESS", "SET", "key:1", "NO-EVICT");
    demote(node);
    node.elapse(20);
    node.recordEffects();
    node.run(...command);
    assert.equal(node.takeEffects().match(/DEL/g)?.length, 100);
    assert.equal(node.run("DBSIZE"), "0");
    assert.deepEqual(node.run("BLESS", "SCAN", "0", "NO-EVICT"), ["0", []]);
    assert.equal(node.server.core.x.tieredBytes(), 0);
    checkTiers(node);
  }
});

Deno.test("FLUSHALL frees all of the second tier, also when its keys are gone already", async () => {
  const node = await LocalNode.start();
  const { x } = node.server.core;
  for (const isEmptied of [false, true]) {
    node.assertNoLeak("the second tier", () => {
      const random = new SeededRandom(testSeed());
      for (let i = 0; i < 20; i++) {
        for (const write of writes(random, 50, 300)) node.send(write);
        shuffleTiers(node, random, names(300));
      }
      demote(node);
      for (let db = 0; isEmptied && db < 3; db++) {
        node.run("SELECT", `${db}`);
        node.run("DEL", "none", ...sorted(node.run("KEYS", "*")));
      }
      node.run("SELECT", "0");
    });
    x.tierWork(1);
    assert.deepEqual(
      [x.tieredBytes(), x.tierActiveBytes(), x.tierIsOn()],
      [0, 0, 0],
    );
  }
});

for (const mode of ["swapdb", "disabled"]) {
  checkedWorld(
    `a replica with tiers replaces its data by a full sync (repl-diskless-load ${mode})`,
    async (world) => {
      const settings = QUIET + TINY_TIER;
      const master = await world.start("master", settings);
      const replica = await world.start(
        "replica",
        `${settings}repl-diskless-load ${mode}\n`,
      );
      for (const server of [master, replica]) {
        await pipeline(server, writes(world.random, 500, 300));
        await server.call("DEBUG", "POPULATE", 1000, server.name, 1500);
      }
      await world.run(1000);
      await replica.call("REPLICAOF", master.host, master.port);
      await master.call("SET", "last", "write");
      assert.equal(await master.call("WAIT", 1, 20_000), 1);
      assert.equal(await replica.digest(), await master.digest());
      const { x } = replica.server!.core;
      assert(x.tierKeys(0) >= 1000);
      checkTiers(replica);
      await master.call("FLUSHALL");
      await world.until("the old data are freed", () => x.tieredBytes() === 0);
    },
  );
}

Deno.test("what older servers cannot hold is found in the second tier", async () => {
  const node = await LocalNode.start();
  const unfit = (form: RdbForm) => findUnfitKey(node.server.keyspace, form);
  for (
    const [form, ...command] of [
      ["redis-7.0", "HSETEX", "key", "EX", "100", "FIELDS", "1", "f", "v"],
      ["redis-8.8", "SADDEX", "key", "EX", "100", "MEMBERS", "1", "m"],
      ["redis-7.4", "ARSET", "key", "1", "v"],
    ] as const
  ) {
    node.run(...command);
    const fields = node.run("INFO", "datatypes");
    const { message } = unfit(form)!;
    demote(node);
    assert.equal(node.server.core.x.tierKeys(0), 1);
    assert.equal(unfit(form)?.message, message);
    assert.equal(node.run("INFO", "datatypes"), fields);
    node.run("DEL", "key");
    assert.equal(unfit(form), undefined);
  }
});
