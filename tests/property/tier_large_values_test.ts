/** One collection that is larger than the heap, with the memory engine. */

import assert from "node:assert/strict";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import {
  isOom,
  limitHeap,
  MIB,
  restart,
  saveInBackground,
  startSmall,
} from "../_support/simulation/small_heap.ts";
import { sampled } from "../_support/scale.ts";
import {
  importUntilFirstKey,
  startCluster,
} from "../unit/cluster/node/_nodes.ts";
import { TAG } from "../unit/types/suite/_commands.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { script } from "../unit/types/suite/_script.ts";
import { nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import { isPaged } from "./_paged.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const HEAP_MIB = 16;
/** A chosen size turns the second tier on for a small heap. The usual share of the heap is lower. */
const SETTINGS = 'save ""\nfirst-tier-size 1gb\n';
const ELEMENT_BYTES = 1000;
const ELEMENTS = 20_000;
const BATCH = 200;

interface Shape {
  readonly add: (key: string, i: number) => Command;
  readonly length: string;
  /** Removes some of the elements. */
  readonly shrink: readonly Command[];
}

function element(i: number): string {
  return `${i}:`.padEnd(ELEMENT_BYTES, `${i * 7919}`);
}

const SHAPES: Readonly<Record<string, Shape>> = {
  hash: {
    add: (key, i) => ["HSET", key, `f${i}`, element(i)],
    length: "HLEN",
    shrink: [[
      "HDEL",
      "big",
      ...Array.from({ length: 4000 }, (_, i) => `f${i * 5}`),
    ]],
  },
  list: {
    add: (key, i) => ["RPUSH", key, element(i)],
    length: "LLEN",
    shrink: [["LTRIM", "big", `${ELEMENTS / 2}`, "-1"]],
  },
  set: {
    add: (key, i) => ["SADD", key, element(i)],
    length: "SCARD",
    shrink: [["SREM", "big", element(1), element(2)]],
  },
  zset: {
    add: (key, i) => ["ZADD", key, `${i % 1000}`, element(i)],
    length: "ZCARD",
    shrink: [["ZREMRANGEBYSCORE", "big", "0", "499"]],
  },
  stream: {
    add: (key, i) => ["XADD", key, `${i + 1}-0`, "f", element(i)],
    length: "XLEN",
    shrink: [["XTRIM", "big", "MAXLEN", `${ELEMENTS / 2}`]],
  },
  array: {
    add: (key, i) => ["ARSET", key, `${i}`, element(i)],
    length: "ARCOUNT",
    shrink: [["ARDELRANGE", "big", "0", `${ELEMENTS / 2}`]],
  },
};

async function send(server: SimulatedServer, commands: readonly Command[]) {
  const replies = await pipeline(server, commands);
  assert.deepEqual(replies.filter((reply) => reply instanceof Error), []);
}

async function grow(
  server: SimulatedServer,
  { add }: Shape,
  key: string,
  from: number,
  to: number,
) {
  for (let start = from; start < to; start += BATCH) {
    const length = Math.min(BATCH, to - start);
    await send(server, Array.from({ length }, (_, i) => add(key, start + i)));
  }
}

async function untilEmpty(world: World, server: SimulatedServer) {
  const { x } = server.server!.core;
  await world.until(
    "both tiers are empty",
    () => x.tieredBytes() === 0 && x.pagesCount() === 0 && x.tierIsOn() === 0,
  );
}

// unit/types/suite/tier_paged_test.ts pages every type above the second tier.
for (const type of sampled(Object.keys(SHAPES), ["list", "zset"])) {
  const shape = SHAPES[type];
  Deno.test(`a ${type} outgrows the heap, and is saved, loaded, rolled back and copied`, () =>
    simulate(async (world) => {
      const server = await startSmall(world, "server", HEAP_MIB, SETTINGS);
      const whole = await world.start("whole", 'save ""\nfirst-tier-size 0\n');
      await grow(server, shape, "big", 0, ELEMENTS / 8);
      assert(!isPaged(server, "big"), "paged while it fits");
      await grow(server, shape, "big", ELEMENTS / 8, ELEMENTS);
      await grow(whole, shape, "big", 0, ELEMENTS);
      assert(isPaged(server, "big"));
      const digest = await whole.digest();
      assert.equal(await server.digest(), digest);
      assert(Number(await server.info("used_memory")) > HEAP_MIB * MIB);
      assert.equal(
        await server.call("OBJECT", "ENCODING", "big"),
        await whole.call("OBJECT", "ENCODING", "big"),
      );

      await pipeline(server, [script(shape.shrink, "fail")]);
      assert.equal(await server.digest(), digest, "after a rollback");

      await send(server, [["BGSAVE"], ...shape.shrink]);
      await send(whole, shape.shrink);
      assert.equal(await server.digest(), await whole.digest());
      await send(server, [["DEL", "big"]]);
      await world.until(
        "BGSAVE has ended",
        () => !server.server!.get(Storage).snapshots.isSavingInBackground,
      );
      await untilEmpty(world, server);
      await restart(server);
      assert.equal(await server.digest(), digest, "after a restart");

      await send(server, [["COPY", "big", "copy"], ["DEL", "big"]]);
      await send(server, [["RENAME", "copy", "big"]]);
      assert.equal(Number(await server.call(shape.length, "big")), ELEMENTS);
      assert.equal(await server.digest(), digest, "of the copy");
      await server.call("FLUSHALL");
      await untilEmpty(world, server);
    }));
}

Deno.test("a hash larger than the heap reaches a replica and a rewritten log", () =>
  simulate(async (world) => {
    const master = await startSmall(
      world,
      "master",
      HEAP_MIB,
      `${SETTINGS}appendonly yes\naof-use-rdb-preamble no\n`,
    );
    const replica = await startSmall(
      world,
      "replica",
      HEAP_MIB,
      `${SETTINGS}repl-diskless-load swapdb\n`,
    );
    await grow(master, SHAPES.hash, "big", 0, ELEMENTS);
    await replica.call("REPLICAOF", master.machine.address, "6379");
    await grow(master, SHAPES.hash, "big", ELEMENTS, ELEMENTS + 1000);
    await world.until(
      "the replica has caught up",
      async () =>
        await replica.info("master_link_status") === "up" &&
        await replica.info("master_repl_offset") ===
          await master.info("master_repl_offset"),
    );
    const digest = await master.digest();
    assert.equal(await replica.digest(), digest);
    assert.equal(await saveInBackground(world, master, "BGREWRITEAOF"), "ok");
    await restart(master);
    assert.equal(await master.digest(), digest);
  }));

Deno.test("a list larger than the heap moves with its slot while it is written to", () =>
  simulate(async (world) => {
    const [source, target] = await startCluster(world, 2, SETTINGS);
    for (const node of [source, target]) limitHeap(node, HEAP_MIB);
    const key = `${TAG}big`;
    const slot = await source.call("CLUSTER", "KEYSLOT", key) as number;
    await grow(source, SHAPES.list, key, 0, ELEMENTS);
    await importUntilFirstKey(world, target, slot);
    assert(source.server!.core.x.snapshotHasViews() !== 0);
    const node = nodeOf(source);
    node.run("LPOP", key, "100");
    node.run("LSET", key, "-1", "last");
    node.run("RPUSH", key, "new");
    node.run("SET", `${key}:other`, "1");
    const digest = node.run("DEBUG", "DIGEST");
    await world.until(
      "the slot has moved",
      async () => await source.call("DBSIZE") === 0,
    );
    assert.equal(await target.digest(), digest);
  }));

Deno.test("pages count for maxmemory, and their key is evicted", () =>
  simulate(async (world) => {
    const server = await startSmall(world, "server", HEAP_MIB, SETTINGS);
    await grow(server, SHAPES.list, "big", 0, ELEMENTS);
    await server.call("CONFIG", "SET", "maxmemory", `${HEAP_MIB}mb`);
    assert(isOom((await pipeline(server, [["SET", "a", "b"]]))[0]));
    await server.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    await send(server, [["SET", "a", "b"]]);
    assert.equal(Number(await server.call("EXISTS", "big")), 0);
    await untilEmpty(world, server);
  }));

Deno.test("collections of moderate size are paged once keys leave, and small ones are demoted", () =>
  simulate(async (world) => {
    const server = await startSmall(world, "server", HEAP_MIB, SETTINGS);
    const keys = Array.from({ length: 100 }, (_, i) => `k${i}`);
    for (const key of keys) {
      await grow(server, SHAPES.hash, key, 0, 200);
      await grow(server, SHAPES.hash, `small:${key}`, 0, 10);
    }
    const { x } = server.server!.core;
    assert(x.tierKeys(0) > 0 && x.pagesSwapped() > 0);
    assert(!keys.some((key) => isPaged(server, `small:${key}`)));
    const paged = keys.filter((key) => isPaged(server, key));
    assert(paged.length > 0);
    for (const key of paged) {
      assert.deepEqual(
        await pipeline(server, [["HGET", key, "f7"]]),
        [element(7)],
      );
    }
  }));
