/** Eviction from two tiers, and what happens when either is full. */

import assert from "node:assert/strict";
import { scaled } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import {
  fill,
  isOom,
  limitHeap,
  MIB,
  restart,
  saveInBackground,
  startSmall,
} from "../_support/simulation/small_heap.ts";
import { times } from "../unit/types/suite/_fixture.ts";
import { LocalNode, type Node } from "../unit/types/suite/_node.ts";
import { pipeline } from "../unit/types/suite/_simulated.ts";
import {
  AMPLE_BYTES,
  assertCrossed,
  checkedWorld,
  checkTiers,
  demote,
  TINY_TIER,
} from "./_tiers.ts";
import { randomWrite } from "./_writes.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

/** With a size of its own, a small heap has a second tier; its usual share then applies. */
const TIERED = 'save ""\nrepl-diskless-sync-delay 0\nfirst-tier-size 1gb\n';
const VALUE = "v".repeat(500);
/** Sets a key that is too long to leave the first tier. */
const SET_UNMOVABLE =
  "redis.call('SET', string.rep('u', 100000) .. ARGV[1], 1)";

function countOf(node: Node, pattern: string): number {
  return node.run("KEYS", pattern)!.length;
}

for (
  const policy of [
    ...["allkeys-lru", "allkeys-lrm", "allkeys-lfu", "allkeys-random"],
    ...["volatile-lru", "volatile-lrm", "volatile-lfu", "volatile-random"],
    "volatile-ttl",
  ]
) {
  Deno.test(`${policy} evicts the right keys from the second tier, and no blessed one`, async () => {
    const node = await LocalNode.start({
      "first-tier-size": "1",
      "maxmemory-policy": policy,
    });
    for (let i = 0; i < 500; i++) {
      node.run("SET", `cold:${i}`, VALUE, "EX", "1000");
      node.run("SET", `hot:${i}`, VALUE, "EX", "9000");
      if (i >= 50) continue;
      node.run("SET", `lasting:${i}`, VALUE);
      node.run("SET", `blessed:${i}`, VALUE, "EX", "500");
      node.run("BLESS", "SET", `blessed:${i}`, "NO-EVICT");
    }
    node.elapse(10_000);
    for (let i = 0; i < 1000; i++) {
      node.run("SET", `hot:${i % 500}`, VALUE, "KEEPTTL");
    }
    const limit = node.usedBytes() - 250 * VALUE.length;
    node.run("CONFIG", "SET", "maxmemory", `${limit}`);
    node.run("SET", "last", "write");
    assert(node.usedBytes() < limit + 1000);
    const lost = (name: string) => 500 - countOf(node, `${name}:*`);
    assert(lost("cold") > 50 && lost("cold") + lost("hot") < 400);
    if (policy.endsWith("random")) assert(lost("hot") > 50);
    else assert(lost("hot") < lost("cold") / 5, `${lost("hot")} hot keys`);
    assert.equal(countOf(node, "blessed:*"), 50);
    if (policy.startsWith("volatile")) {
      assert.equal(countOf(node, "lasting:*"), 50);
    }
    checkTiers(node);
    assertCrossed(node);
  });
}

Deno.test("a volatile policy finds the last keys that expire among many that no longer do", async () => {
  const node = await LocalNode.start({ "maxmemory-policy": "volatile-random" });
  const each = (command: string): void => {
    const script = `for i = 0, 19999 do redis.call(${command}) end`;
    node.run("EVAL", script, "0");
    demote(node);
  };
  node.run("DEBUG", "POPULATE", "40000");
  each("'EXPIRE', 'key:' .. i, 1000");
  each("'PERSIST', 'key:' .. i");
  for (let i = 0; i < 5; i++) node.run("EXPIRE", `key:${i}`, "1000");
  demote(node);
  node.run("CONFIG", "SET", "maxmemory", "1");
  assert.match(String(node.send(["SET", "key", "v"])), /OOM/);
  assert.equal(node.run("DBSIZE"), "39995");
  checkTiers(node);
});

/** A server with a heap of 16 MiB and a second tier of so many. */
async function startTiered(
  world: World,
  mebibytes: number,
  settings = "",
): Promise<SimulatedServer> {
  const server = await startSmall(world, "server", 16, TIERED + settings);
  server.server!.core.x.tierConfigure(mebibytes * MIB, AMPLE_BYTES);
  return server;
}

/** Settings with which only the sizes of the tiers cause eviction. */
function evicting(policy: string): string {
  return `maxmemory 1gb\nmaxmemory-policy ${policy}\n`;
}

async function assertStrings(
  server: SimulatedServer,
  count: number,
  bytes: number,
): Promise<void> {
  const lengths = await pipeline(
    server,
    times(count, (i) => ["STRLEN", `k${i}`]),
  );
  assert.deepEqual(new Set(lengths), new Set([bytes]));
}

checkedWorld(
  "with both tiers full, writes are refused, and reads, saves and deletions work",
  async (world) => {
    const server = await startTiered(world, 24);
    const count = await fill(server, 20_000);
    assert(count * 20_000 > 30 * MIB, `${count} keys`);
    for (let i = 0; i < 200; i++) await server.call("DEL", `k${i * 7}`);
    for (let i = 0; i < 100; i++) {
      await server.call("SETRANGE", `k${i * 7}`, 19_999, "x");
    }
    await assertStrings(server, 700, 20_000);
    assert.equal(await saveInBackground(world, server, "BGSAVE"), "ok");
    const digest = await server.digest();
    checkTiers(server);
    await restart(server);
    assert.equal(await server.digest(), digest);
  },
);

checkedWorld(
  "with both tiers full, eviction makes room and keeps both in use",
  async (world) => {
    const server = await startTiered(world, 24, evicting("allkeys-lru"));
    assert.equal(await fill(server, 20_000, 4000), 4000);
    const count = await server.call("DBSIZE") as number;
    assert(count * 20_000 > 28 * MIB && count < 2500, `${count} keys`);
    checkTiers(server);
  },
);

checkedWorld(
  "with both tiers full, no write evicts more than a twentieth of the keys",
  async (world) => {
    const server = await startTiered(world, 24, evicting("allkeys-lru"));
    let before = 0;
    for (let i = 0; i < 3000; i++) {
      await server.call("SETRANGE", `k${i}`, 19_999, "x");
      const count = await server.call("DBSIZE") as number;
      assert(count > before * 0.95, `${count} of ${before} keys are left`);
      before = count;
    }
    assert(before < 2500, "nothing was evicted");
  },
);

for (const policy of ["allkeys-lru", "volatile-lru"]) {
  checkedWorld(
    `keys that cannot move do not make ${policy} empty the second tier`,
    async (world) => {
      const server = await startTiered(world, 64, evicting(policy));
      await pipeline(
        server,
        times(2000, (i) => ["SET", `small:${i}`, VALUE, "EX", "1000"]),
      );
      demote(server);
      await world.run(5000);
      const replies: unknown[] = [];
      for (let i = 0; i < 130; i++) {
        replies.push(
          await server.call("EVAL", SET_UNMOVABLE, 0, i).catch((error) =>
            error
          ),
        );
      }
      assert.equal(replies.some(isOom), policy === "volatile-lru");
      assert.equal(server.server!.core.x.tierKeys(0), 2000);
      checkTiers(server);
    },
  );
}

/** Takes all of the heap but some holes of 128 KiB, as buffers of clients may; the result gives it back. */
function exhaust({ server }: SimulatedServer, holes: number): () => void {
  const { x } = server!.core;
  const blocks: number[] = [];
  for (let block; (block = x.alloc(MIB / 8)) !== 0;) blocks.push(block);
  for (let i = 0; i < holes; i++) x.free(blocks.splice(-2 * (i + 1), 1)[0]);
  return () => blocks.forEach((block) => x.free(block));
}

checkedWorld(
  "a key that cannot be promoted fails its commands, and nothing else",
  async (world) => {
    const server = await startTiered(world, 64, "notify-keyspace-events KEA");
    const target = await world.start("target");
    const large = "x".repeat(300_000);
    await pipeline(server, [
      ["SET", "string", large],
      ["RPUSH", "list", large],
      ["SET", "scanned", large, "EX", "100"],
      ["SET", "expiring", large, "EX", "200"],
      ["HSETEX", "hash", "EX", "200", "FIELDS", "1", "field", large],
    ]);
    const [watcher, waiter] = [await server.connect(), await server.connect()];
    await watcher.call("WATCH", "string");
    await waiter.call("SELECT", 1);
    waiter.post("BLPOP", "list", 0);
    await server.call("DEBUG", "SET-ACTIVE-EXPIRE", 0);
    demote(server);
    const release = exhaust(server, 12);
    for (
      const command of [
        ["GET", "string"],
        ["APPEND", "string", "x"],
        ["LPOP", "list"],
        ["EVAL", "return redis.call('GET', 'string')", 0],
        ["MIGRATE", target.host, target.port, "string", 0, 1000],
        ["DEBUG", "DIGEST"],
      ]
    ) {
      const reply = await server.call(...command).catch((error) => error);
      assert.match(`${command}: ${String(reply).slice(0, 100)}`, /OOM/);
    }
    await server.call("SWAPDB", 0, 1);
    await assert.rejects(waiter.reply().then(throwIfError), /OOM/);
    await server.call("SWAPDB", 0, 1);
    await watcher.call("MULTI");
    assert.equal(await watcher.call("EXEC"), null);
    await server.call("BGSAVE");
    await world.run(100);
    assert.equal(
      server.server!.get(Storage).snapshots.isSavingInBackground,
      false,
    );
    await server.call("CONFIG", "SET", "stop-writes-on-bgsave-error", "no");
    server.aheadMs += 150_000;
    await server.call("SCAN", 0, "COUNT", 100);
    assert.equal(await server.call("DBSIZE"), 4);
    server.aheadMs += 100_000;
    await server.call("DEBUG", "SET-ACTIVE-EXPIRE", 1);
    await world.run(3000);
    release();
    assert.equal(await server.info("rdb_last_bgsave_status"), "err");
    await world.until(
      "the rest has expired",
      async () => await server.call("DBSIZE") === 2,
    );
    assert.equal(await server.call("GET", "string"), large);
    assert.equal(await server.call("LPOP", "list"), large);
    checkTiers(server);
  },
);

function throwIfError(reply: unknown): void {
  if (reply instanceof Error) throw reply;
}

checkedWorld(
  "a master whose heap is full now and then stays equal to its replica and its log",
  async (world) => {
    const { random } = world;
    const log = "appendonly yes\nappendfsync always\n";
    const master = await startSmall(world, "master", 16, TIERED + log);
    await master.call("CONFIG", "SET", ...TINY_TIER.trim().split(" "));
    const replica = await world.start(
      "replica",
      `${TIERED}replicaof ${master.host} ${master.port}`,
    );
    limitHeap(replica, 16);
    await fill(master, 200_000, 150);
    let refused = 0;
    for (let round = 0; round < scaled(4); round++) {
      const writes = times(
        200,
        () => randomWrite(random, (i) => `k${i % 200}`).split(" "),
      ).filter(([name]) => !name.startsWith("FLUSH"));
      await pipeline(master, writes.slice(100));
      const release = exhaust(master, random.pick([4, 12]));
      const replies = await pipeline(master, writes.slice(0, 100));
      refused += replies.filter(isOom).length;
      await world.run(300);
      release();
      checkTiers(master);
    }
    assert(refused > 0, "no write was refused");
    await world.run(3000);
    assert.equal(await master.call("WAIT", 1, 20_000), 1);
    const digest = await master.digest();
    assert.equal(await replica.digest(), digest);
    assertCrossed(replica);
    await restart(master);
    assert.equal(await master.digest(), digest);
  },
);

checkedWorld(
  "long replies, requests and snapshots find room in a fragmented heap",
  async (world) => {
    const server = await startSmall(world, "server", 64, TIERED);
    const longBytes = 6 * MIB;
    await server.call("SETRANGE", "long", longBytes - 1, "x");
    assert.equal(await fill(server, 200_000, 500), 500);
    for (let round = 0; round < 3; round++) {
      await pipeline(
        server,
        times(
          300,
          () => ["GETRANGE", `k${world.random.integer(0, 499)}`, 0, 0],
        ),
      );
      assert.equal(String(await server.call("GET", "long")).length, longBytes);
      const values = await server.call(
        "MGET",
        ...times(60, (i) => `k${7 * i + round}`),
      );
      assert(values.every((value) => value.length === 200_000));
      await server.call("SET", "other", "y".repeat(longBytes));
      await server.call("SAVE");
    }
    await assert.rejects(
      server.call("MGET", ...times(200, (i) => `k${i}`)),
      /OOM/,
    );
    assert.equal(await server.call("DBSIZE"), 502);
    checkTiers(server);
  },
);
