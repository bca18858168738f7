/** Paged lists: the same as lists in memory, at the cost of the pages that a command touches. */

import assert from "node:assert/strict";
import type { SeededRandom } from "../_support/random.ts";
import { simulate, type World } from "../_support/simulation/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import { sampled } from "../_support/scale.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import {
  compareEngines,
  evictAll,
  isPaged,
  pagesReadBy,
  type Workload,
} from "./_paged.ts";
import { inWorlds } from "./_worlds.ts";

const KEYS = ["a", "b", "c"];

function element(random: SeededRandom): string {
  const length = random.pickWeighted([[30, 1], [8, 20], [1, 400], [1, 0]]);
  return `${random.integer(0, 5)}`.repeat(length);
}

function elements(random: SeededRandom, most: number): string[] {
  const length = random.integer(1, most);
  return Array.from({ length }, () => element(random));
}

function command(random: SeededRandom): Command {
  const [key, other] = [random.pick(KEYS), random.pick(KEYS)];
  const number = (min: number, max: number) => `${random.integer(min, max)}`;
  const index = () => number(-200, 200);
  const end = () => random.pick(["LEFT", "RIGHT"]);
  const pop = random.pick(["LPOP", "RPOP"]);
  const push = random.pick(["LPUSH", "RPUSH", "LPUSHX", "RPUSHX"]);
  const side = random.pick(["BEFORE", "AFTER"]);
  const order = random.pick(["OBO", "BULK"]);
  const rank = random.pick(["1", "3", "-1", "-4"]);
  const limits = ["COUNT", number(0, 5), "MAXLEN", number(0, 90)];
  return random.pickWeighted<Command>([
    [6, [push, key, element(random)]],
    [4, [push, key, ...elements(random, 60)]],
    [8, [pop, key]],
    [3, [pop, key, number(0, 50)]],
    [2, ["LMPOP", "2", key, other, end(), "COUNT", number(1, 30)]],
    [1, ["LLEN", key]],
    [2, ["LINDEX", key, index()]],
    [4, ["LRANGE", key, index(), index()]],
    [4, ["LSET", key, index(), element(random)]],
    [4, ["LINSERT", key, side, element(random), element(random)]],
    [4, ["LREM", key, number(-9, 9), element(random)]],
    [2, ["LTRIM", key, number(0, 40), number(-40, -1)]],
    [1, ["LTRIM", key, index(), index()]],
    [1, ["LPOS", key, element(random)]],
    [2, ["LPOS", key, element(random), "RANK", rank, ...limits]],
    [5, ["LMOVE", key, other, end(), end()]],
    [2, ["RPOPLPUSH", key, other]],
    [3, ["LMOVEM", key, other, end(), end(), "COUNT", number(1, 40), order]],
    [1, ["SORT", key, "ALPHA", "LIMIT", number(0, 50), "20"]],
    [1, ["SORT", key, "BY", "nosort", "DESC", "STORE", other]],
    [1, ["COPY", key, other, "REPLACE"]],
    [1, [random.pick(["RENAME", "UNLINK"]), key, other]],
  ]);
}

const WORKLOAD: Workload = {
  keys: KEYS,
  fill: (random, key) => [["RPUSH", key, ...elements(random, 300)]],
  command,
  settings: "list-max-listpack-size 8\nlist-compress-depth 1\n",
};

Deno.test("paged lists behave like lists in memory", () =>
  inWorlds((world) => compareEngines(world, WORKLOAD, sampled(150, 50))));

const LENGTH = 20_000;
const valueAt = (index: number): string => `element ${index}`.padEnd(50, ".");

/** A server with the default page sizes, and a paged list of LENGTH elements. */
async function startWithList(world: World) {
  world.build = "aikv_invariants";
  const server = await world.start("server", ENGINES.lsm);
  for (let first = 0; first < LENGTH; first += 200) {
    const values = Array.from({ length: 200 }, (_, i) => valueAt(first + i));
    await server.call("RPUSH", "list", ...values);
  }
  assert(isPaged(server, "list"));
  return server;
}

Deno.test("a command on a cold list reads only the pages that it touches", () =>
  simulate(async (world) => {
    const server = await startWithList(world);
    const pagesMax: [Command, number][] = [
      [["LLEN", "list"], 0],
      [["LINDEX", "list", "12345"], 3],
      [["LSET", "list", "7000", "other"], 3],
      [["LRANGE", "list", "9000", "9009"], 5],
      [["LPUSH", "list", "first"], 3],
      [["RPOP", "list"], 5],
      [["LMOVE", "list", "list", "LEFT", "RIGHT"], 7],
      [["LTRIM", "list", "8000", "12000"], 20],
      [["UNLINK", "list"], 0],
    ];
    for (const [command, most] of pagesMax) {
      const pages = await pagesReadBy(world, server, command);
      assert(pages <= most, `${command[0]} read ${pages} pages`);
    }
  }));

Deno.test("a paged list that is drained becomes a listpack", () =>
  simulate(async (world) => {
    const server = await startWithList(world);
    assert.equal(await server.call("OBJECT", "ENCODING", "list"), "quicklist");
    await server.call("LTRIM", "list", 0, 299);
    await evictAll(world, server);
    const pops = Array.from({ length: 290 }, () => ["RPOP", "list"]);
    const values = Array.from({ length: 300 }, (_, i) => valueAt(i));
    assert.deepEqual(await pipeline(server, pops), values.slice(10).reverse());
    await evictAll(world, server);
    await restart(server);
    assert.equal(await server.call("OBJECT", "ENCODING", "list"), "listpack");
    assert.deepEqual(
      await server.call("LRANGE", "list", 0, -1),
      values.slice(0, 10),
    );
  }));

Deno.test("RESTORE and SORT STORE build a long list in pages", () =>
  simulate(async (world) => {
    const server = await startWithList(world);
    // No value is converted within a script, so the size that is reported is that of pages.
    const sizes = await server.call(
      "EVAL",
      `redis.call("RESTORE", "restored", 0, redis.call("DUMP", "list"))
       redis.call("SORT", "list", "BY", "nosort", "STORE", "sorted")
       local function size(key) return redis.call("MEMORY", "USAGE", key) - #key end
       return {size("restored") - size("list"), size("sorted") - size("list")}`,
      0,
    ) as number[];
    for (const size of sizes) assert(Math.abs(Number(size)) < 32, `${size}`);
    nodeOf(server).check("built");
    await evictAll(world, server);
    const values = Array.from({ length: LENGTH }, (_, i) => valueAt(i));
    for (const key of ["restored", "sorted"]) {
      assert.deepEqual(await server.call("LRANGE", key, 0, -1), values);
    }
  }));

Deno.test("a long list that is stored whole stays whole until it is written", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const server = await world.start(
      "server",
      `${ENGINES.lsm}lsm-paging-threshold 64mb\n`,
    );
    const values = Array.from({ length: LENGTH }, (_, i) => valueAt(i));
    await server.call("RPUSH", "list", ...values);
    await evictAll(world, server);
    await server.call("CONFIG", "SET", "lsm-paging-threshold", "16kb");
    await world.run(200);
    assert.equal(await server.call("LINDEX", "list", 5), valueAt(5));
    assert(!isPaged(server, "list"));
    await server.call("RPOP", "list");
    assert(isPaged(server, "list"));
  }));
