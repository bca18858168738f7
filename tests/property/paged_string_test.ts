/** Paged strings and bitmaps behave as whole ones, and cost what a command touches. */

import assert from "node:assert/strict";
import type { SeededRandom } from "../_support/random.ts";
import { simulate, type World } from "../_support/simulation/mod.ts";
import {
  restart,
  saveInBackground,
} from "../_support/simulation/small_heap.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { script } from "../unit/types/suite/_script.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import {
  CHURN,
  compareEngines,
  evictAll,
  isPaged,
  pagesReadBy,
} from "./_paged.ts";
import { inWorlds } from "./_worlds.ts";

const KEYS = ["a", "b", "c"];
const FUTURE_MS = "4000000000000";
const BITOPS = ["AND", "OR", "XOR", "DIFF", "DIFF1", "ANDOR", "ONE"];

/** Runs of zeros, of set bits and of other bytes. */
function text(random: SeededRandom, runs: number): string {
  return Array.from({ length: runs }, () => {
    const other = String.fromCharCode(...random.bytes(3));
    return random.pick(["\0", "\xff", other]).repeat(random.integer(1, 70));
  }).join("");
}

function fieldOperation(random: SeededRandom, isWrite: boolean): string[] {
  const type = random.pick(["u1", "i5", "u8", "i33", "u63", "i64"]);
  // Most fields cross the border between two chunks of 64 bytes.
  const bit = random.integer(1, 70) * 512 - random.integer(0, 70);
  if (!isWrite) return ["GET", type, `${bit}`];
  return [
    ...["OVERFLOW", random.pick(["WRAP", "SAT", "FAIL"])],
    ...[random.pick(["SET", "INCRBY"]), type, `${bit}`],
    `${random.integer(-300, 300)}`,
  ];
}

function randomCommand(random: SeededRandom): Command {
  const anyKey = () => random.pick([...KEYS, ...KEYS, "other"]);
  const key = anyKey();
  const number = (min: number, max: number) => `${random.integer(min, max)}`;
  const bit = () => number(0, random.chance(0.05) ? 300_000 : 30_000);
  const range = () =>
    random.pick([
      [],
      [number(-4000, 4000), number(-4000, 4000)],
      [number(-30_000, 30_000), number(-30_000, 30_000), "BIT"],
    ]);
  const fields = (writes: boolean) =>
    [1, 2, 3].flatMap(() =>
      fieldOperation(random, writes && random.chance(0.7))
    );
  const some = () => text(random, random.integer(0, 4));
  return random.pickWeighted<() => Command>([
    [6, () => ["SETRANGE", key, number(0, 5000), some()]],
    [3, () => ["APPEND", key, some()]],
    [6, () => ["SETBIT", key, bit(), number(0, 1)]],
    [4, () => ["BITFIELD", key, ...fields(true)]],
    [2, () => ["BITFIELD_RO", key, ...fields(false)]],
    [2, () => ["GETBIT", key, bit()]],
    [3, () => ["BITCOUNT", key, ...range()]],
    [4, () => ["BITPOS", key, number(0, 1), ...range()]],
    [3, () => ["GETRANGE", key, number(-4000, 4000), number(-4000, 4000)]],
    [1, () => ["SUBSTR", key, number(0, 100), number(0, 400)]],
    [3, () => ["BITOP", random.pick(BITOPS), key, anyKey(), anyKey(), "a"]],
    [1, () => ["BITOP", "NOT", key, anyKey()]],
    [2, () => [random.pick(["GET", "STRLEN", "DIGEST", "DUMP"]), key]],
    [1, () => ["MGET", key, anyKey()]],
    [1, () => [random.pick(["GETDEL", "DEL", "PERSIST", "INCR"]), key]],
    [1, () => ["INCRBYFLOAT", key, "1.5"]],
    [1, () => ["GETEX", key, "PXAT", FUTURE_MS]],
    [1, () => ["SET", key, text(random, 30), random.pick(["GET", "KEEPTTL"])]],
    [1, () => ["MSET", key, number(0, 99), anyKey(), text(random, 30)]],
    [1, () => ["SET", key, some(), "IFNE", some()]],
    [1, () => ["COPY", key, anyKey(), "REPLACE"]],
    [1, () => ["RENAME", key, anyKey()]],
    [1, () => [random.pick(["PFADD", "PFCOUNT"]), key]],
    [0.3, () => ["LCS", key, anyKey(), "LEN"]],
  ])();
}

Deno.test("paged strings reply as those of the memory engine do", () =>
  inWorlds((world) =>
    compareEngines(world, {
      keys: KEYS,
      fill: (random, key) => [["APPEND", key, text(random, 40)]],
      command: randomCommand,
    }, 120)
  ));

async function start(world: World, settings: string = ENGINES.lsm) {
  world.build = "aikv_invariants";
  return await world.start("server", settings);
}

Deno.test("a command on a part of a large cold string reads few pages", () =>
  simulate(async (world) => {
    const server = await start(world);
    await server.call("SET", "key", "0123456789".repeat(200_000));
    assert(isPaged(server, "key"));
    for (
      const [pagesMax, ...command] of [
        [0, "STRLEN", "key"],
        [0, "INCR", "other"],
        [3, "GETRANGE", "key", "1000000", "1000010"],
        [3, "SETRANGE", "key", "700000", "text"],
        [3, "APPEND", "key", "text"],
        [3, "GETBIT", "key", "9000000"],
        [3, "SETBIT", "key", "9000000", "1"],
        [3, "BITFIELD", "key", "INCRBY", "u16", "5000000", "1"],
        [3, "BITCOUNT", "key", "900000", "900100"],
        [3, "BITPOS", "key", "1", "1500000"],
      ] as const
    ) {
      const pages = await pagesReadBy(world, server, command);
      assert(pages <= pagesMax, `${command[0]} read ${pages} pages`);
    }
  }));

Deno.test("a bitmap of 512 MiB with two bits takes one page", () =>
  simulate(async (world) => {
    const server = await start(world);
    const last = 2 ** 32 - 1;
    await server.call("SETBIT", "bits", 7, 1);
    await server.call("SETBIT", "bits", last - 32_000 * 8, 0);
    await server.call("SETBIT", "bits", last, 1);
    assert.equal(server.server!.core.x.pagesCount(), 1);
    await evictAll(world, server);
    await restart(server);
    const replies = await pipeline(server, [
      ["STRLEN", "bits"],
      ["BITCOUNT", "bits"],
      ["BITPOS", "bits", "1", "1"],
      ["BITPOS", "bits", "0", "-1"],
      ["GETBIT", "bits", `${last}`],
    ]);
    assert.deepEqual(replies.map(Number), [2 ** 29, 2, last, last - 7, 1]);
  }));

Deno.test("a string of moderate length is paged once it is edited, and a HyperLogLog never", () =>
  simulate(async (world) => {
    const server = await start(
      world,
      `${ENGINES.lsm}lsm-paging-threshold 4kb\n`,
    );
    const edits = [
      ["APPEND", "key", "x"],
      ["SETRANGE", "key", "5", "x"],
      ["SETBIT", "key", "0", "1"],
      ["BITFIELD", "key", "SET", "u8", "0", "1"],
    ];
    for (const edit of edits) {
      await server.call("SET", "key", "v".repeat(100_000));
      assert(!isPaged(server, "key"), edit[0]);
      await pipeline(server, [edit]);
      assert(isPaged(server, "key"), edit[0]);
    }
    assert.equal(await server.call("OBJECT", "ENCODING", "key"), "raw");
    await server.call("PFADD", "log", "a");
    await server.call("PFDEBUG", "TODENSE", "log");
    await server.call("SETRANGE", "log", 0, "H");
    assert(!isPaged(server, "log"));
  }));

Deno.test("commands that need contiguous bytes work on paged strings", () =>
  simulate(async (world) => {
    const server = await start(world, CHURN);
    const empty = `HYLL\x01${"\0".repeat(11)}\x7f\xff`;
    const sparse = `${"\0".repeat(2000)}x`;
    await pipeline(server, [
      ["SET", "log", "?"],
      ["APPEND", "log", empty.slice(1)],
      ["SET", "weight1", "1"],
      ["APPEND", "weight1", "2"],
      ["SET", "weight2", "5"],
      ["RPUSH", "list", "1", "2"],
      ["SETRANGE", "sparse", "2000", "x"],
    ]);
    await pipeline(server, [["SETRANGE", "log", "0", "H"]]);
    await pipeline(server, [script([["PFADD", "log", "z"]], "fail")]);
    for (const key of ["log", "weight1", "sparse"]) {
      assert(isPaged(server, key), key);
    }
    const replies = await pipeline(server, [
      ["PFCOUNT", "log"],
      ["PFADD", "log", "a", "b"],
      ["SORT", "list", "BY", "weight*", "GET", "weight*"],
      ["INCR", "weight1"],
      ["DELEX", "sparse", "IFEQ", sparse.replace("\0\0x", "y\0x")],
      ["DELEX", "sparse", "IFEQ", sparse],
    ]);
    assert.deepEqual(replies.map(String), ["0", "1", "5,12", "13", "0", "1"]);
    assert(!isPaged(server, "log"));
    nodeOf(server).check("at the end");
    await restart(server);
    assert.equal(Number(await server.call("PFCOUNT", "log")), 2);
  }));

Deno.test("a long paged string is dumped and restored with its holes", () =>
  simulate(async (world) => {
    const server = await start(world);
    await server.call("SETRANGE", "key", 700_000, "end\0");
    await server.call("SETRANGE", "key", 260_000, "0123456789".repeat(900));
    await evictAll(world, server);
    const isEqual = await server.call(
      "EVAL",
      `redis.call("RESTORE", "copy", 0, redis.call("DUMP", "key"))
       return redis.call("GET", "copy") == string.rep("\\0", 260000) ..
         string.rep("0123456789", 900) .. string.rep("\\0", 431000) .. "end\\0"`,
      0,
    );
    assert.equal(Number(isEqual), 1);
    assert(isPaged(server, "copy"));
  }));

Deno.test("a write that makes the first paged value leaves no trace if the heap fills up halfway", async () => {
  // Each field is the last byte of a chunk, so together they take 32 MB.
  const fields = Array.from(
    { length: 8000 },
    (_, i) => ["SET", "u8", `#${i * 4032 + 4031}`, "1"],
  );
  const writes: readonly Command[] = [
    ["BITFIELD", "key", ...fields.flat()],
    ["BITOP", "NOT", "key", "sparse"],
  ];
  for (const write of writes) {
    await simulate(async (world) => {
      const server = await start(world);
      const node = nodeOf(server);
      const { x } = server.server!.core;
      node.run("SET", "key", "old");
      if (write[0] === "BITOP") node.run("SETBIT", "sparse", "300000000", "0");
      x.memoryLimitPages(400);
      assert.match(String(await pipeline(server, [write])), /OOM/, write[0]);
      assert.equal(node.run("GETRANGE", "key", "0", "9"), "old", write[0]);
      assert.equal(x.pagesCount(), 0, write[0]);
      node.check(write[0]);
    });
  }
});

/** Strings of several pieces, with holes, that end with a zero and with another byte. */
const WITH_HOLES: readonly Command[] = [
  ["SETRANGE", "{t}a", "700000", "end\0"],
  ["SETRANGE", "{t}a", "100", "0123456789".repeat(40_000)],
  ["SETBIT", "{t}b", "9000007", "1"],
];

Deno.test("paged strings with holes are saved in the background", () =>
  simulate(async (world) => {
    const server = await start(world);
    await pipeline(server, WITH_HOLES);
    await evictAll(world, server);
    assert.equal(await saveInBackground(world, server, "BGSAVE"), "ok");
    const reader = await world.start("reader", ENGINES.memory);
    reader.kill();
    reader.files.put("dump.rdb", server.files.readFile("dump.rdb"));
    await reader.start();
    assert.equal(await reader.digest(), await server.digest());
  }));

Deno.test("paged strings with holes move with their slot", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const servers = await startCluster(world, 2, ENGINES.lsm);
    const [reply] = await pipeline(servers[0], [["GET", "{t}"]]);
    const [from, to] = reply instanceof Error ? servers.toReversed() : servers;
    await pipeline(from, WITH_HOLES);
    assert(isPaged(from, "{t}a") && isPaged(from, "{t}b"));
    const digest = await from.digest();
    await evictAll(world, from);
    const slot = await from.call("CLUSTER", "KEYSLOT", "{t}") as number;
    await to.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
    await world.until(
      "the slot has moved",
      async () => await from.call("DBSIZE") === 0,
    );
    assert.equal(await to.digest(), digest);
    assert(Number(await to.call("MEMORY", "USAGE", "{t}b")) < 8192);
  }));
