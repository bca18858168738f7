/** Paged arrays: the same as arrays in memory, at the cost of the pages that a command touches. */

import assert from "node:assert/strict";
import type { SeededRandom } from "../_support/random.ts";
import { simulate, type World } from "../_support/simulation/mod.ts";
import { sampled } from "../_support/scale.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { ENGINES, nodeOf } from "../unit/types/suite/_simulated.ts";
import {
  compareEngines,
  evictAll,
  isPaged,
  pagesReadBy,
  type Workload,
} from "./_paged.ts";
import { inWorlds } from "./_worlds.ts";

const KEYS = ["a", "b", "c"];
const INDEX_MAX = 2n ** 64n - 2n;

function value(random: SeededRandom): string {
  const digit = random.integer(0, 9);
  const text = (length: number) => `x${digit}`.padEnd(length, "y");
  return random.pickWeighted([
    [6, `${random.integer(-99, 99)}`],
    [2, `${digit}.5`],
    [6, text(random.integer(6, 9))],
    [1, `${digit}e2000000`.slice(0, random.pick([3, 9]))],
    [1, text(300)],
    [1, ""],
  ]);
}

function values(random: SeededRandom, most: number): string[] {
  return Array.from({ length: random.integer(1, most) }, () => value(random));
}

/** An index near the start, in another directory of slices, or near the end. */
function index(random: SeededRandom): bigint {
  const base = random.pickWeighted([
    [12, 0n],
    [2, 2n ** 30n - 300n],
    [1, 2n ** 40n],
    [1, INDEX_MAX - 900n],
  ]);
  return base + BigInt(random.integer(0, 900));
}

function command(random: SeededRandom): Command {
  const [key, other] = [random.pick(KEYS), random.pick(KEYS)];
  const number = (min: number, max: number) => `${random.integer(min, max)}`;
  const at = () => `${index(random)}`;
  const start = index(random);
  const near = random.shuffle([`${start}`, `${start + 70n}`]);
  const operation = random.pick(["SUM", "MIN", "MAX", "XOR", "USED"]);
  const reversed = random.pick([[], ["REV"]]);
  const size = random.pick(["200", "200", "90", "700"]);
  return random.pickWeighted<Command>([
    [6, ["ARSET", key, at(), value(random)]],
    [4, ["ARSET", key, at(), ...values(random, 60)]],
    [4, ["ARMSET", key, at(), value(random), at(), value(random)]],
    [3, ["ARINSERT", key, ...values(random, 9)]],
    [2, ["ARRING", key, size, ...values(random, 90)]],
    [1, ["ARSEEK", key, at()]],
    [4, ["ARDEL", key, at(), at(), at()]],
    [4, ["ARDELRANGE", key, ...near]],
    [2, ["ARDELRANGE", key, at(), at()]],
    [2, ["ARGET", key, at()]],
    [2, ["ARMGET", key, at(), at(), at()]],
    [3, ["ARGETRANGE", key, ...near]],
    [3, ["ARSCAN", key, at(), at(), "LIMIT", number(1, 50)]],
    [2, ["ARLASTITEMS", key, number(1, 90), ...reversed]],
    [3, ["AROP", key, at(), at(), operation]],
    [1, ["AROP", key, at(), at(), "MATCH", value(random)]],
    [1, ["ARGREP", key, "+", "-", "GLOB", "x[1-3]*", "WITHVALUES"]],
    [1, ["ARGREP", key, at(), at(), "RE", "^x[45]y+$", "WITHVALUES"]],
    [3, [random.pick(["ARLEN", "ARCOUNT", "ARNEXT"]), key]],
    [3, ["ARINFO", key]],
    [1, ["COPY", key, other, "REPLACE"]],
    [1, [random.pick(["RENAME", "UNLINK"]), key, other]],
  ]);
}

const WORKLOAD: Workload = {
  keys: KEYS,
  fill: (random, key) => [["ARINSERT", key, ...values(random, 400)]],
  command,
  settings: "array-slice-size 256\n",
};

Deno.test("paged arrays behave like arrays in memory", () =>
  inWorlds((world) => compareEngines(world, WORKLOAD, sampled(120, 50))));

const LENGTH = 5 * 4096;
const valueAt = (index: number): string => `value ${index}`.padEnd(30, ".");

/** A server with the default page sizes, and a paged array of LENGTH values. */
async function startWithArray(world: World) {
  world.build = "aikv_invariants";
  const server = await world.start("server", ENGINES.lsm);
  for (let first = 0; first < LENGTH; first += 256) {
    const some = Array.from({ length: 256 }, (_, i) => valueAt(first + i));
    await server.call("ARINSERT", "array", ...some);
  }
  assert(isPaged(server, "array"));
  return server;
}

Deno.test("a command on a cold array reads only the pages that it touches", () =>
  simulate(async (world) => {
    const server = await startWithArray(world);
    const pagesMax: [Command, number][] = [
      [["ARCOUNT", "array"], 0],
      [["ARLEN", "array"], 3],
      [["ARINFO", "array"], 3],
      [["ARGET", "array", "12345"], 3],
      [["ARSET", "array", "7000", "other"], 3],
      [["ARINSERT", "array", "last"], 3],
      [["ARDEL", "array", "300"], 5],
      [["ARGETRANGE", "array", "9009", "9000"], 5],
      [["ARINFO", "array", "FULL"], 15],
      [["ARDELRANGE", "array", "1000", "19000"], 25],
      [["UNLINK", "array"], 0],
    ];
    for (const [command, most] of pagesMax) {
      const pages = await pagesReadBy(world, server, command);
      assert(pages <= most, `${command[0]} read ${pages} pages`);
    }
    await world.run(500);
    assert.equal(server.server!.core.x.arrayTotal(), 0);
  }));

Deno.test("ARINFO FULL estimates the slices of a paged array", () =>
  simulate(async (world) => {
    const server = await startWithArray(world);
    await server.call("ARSET", "array", 1_000_000, "a", "b");
    const info = await server.call("ARINFO", "array", "FULL") as unknown[];
    assert.equal(
      info.slice(14).join(" "),
      "dense-slices 5 sparse-slices 1 avg-dense-size 4096 avg-dense-fill 1 avg-sparse-size 2",
    );
  }));

Deno.test("RESTORE builds a long array in pages", () =>
  simulate(async (world) => {
    const server = await startWithArray(world);
    // No value is converted within a script, so the size that is reported is that of pages.
    const difference = await server.call(
      "EVAL",
      `redis.call("RESTORE", "other", 0, redis.call("DUMP", "array"))
       return redis.call("MEMORY", "USAGE", "other") - redis.call("MEMORY", "USAGE", "array")`,
      0,
    );
    assert.equal(Number(difference), 0);
    nodeOf(server).check("restored");
    await evictAll(world, server);
    assert.equal(Number(await server.call("ARNEXT", "other")), LENGTH);
    assert.deepEqual(
      await server.call("ARGETRANGE", "other", 0, LENGTH - 1),
      Array.from({ length: LENGTH }, (_, i) => valueAt(i)),
    );
  }));
