/** Paged streams, compared with the memory engine. */

import assert from "node:assert/strict";
import type { PlainValue } from "../_support/mod.ts";
import type { SeededRandom } from "../_support/random.ts";
import { simulate, type World } from "../_support/simulation/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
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

type Words = (string | number)[];

const KEYS = ["a", "b"];
/** IDs are in the future, so the clock has no part in those that `*` makes. */
const BASE_MS = 9_000_000_000_000;
/** Only entries that XNACK has given back are idle for so long. */
const LONG_IDLE_MS = 1_000_000_000;
const TIMES = new Set(["idle", "inactive", "seen-time", "active-time"]);

/** Replaces the times in a reply of XINFO, and those of pending entries. */
function withoutTimes(reply: unknown): unknown {
  if (!Array.isArray(reply)) return reply;
  const isPending = /^\d+-\d+$/.test(String(reply[0])) && reply.length > 2;
  return reply.map((item, i) =>
    TIMES.has(reply[i - 1]) ||
      isPending && i <= 2 && typeof item === "number"
      ? 0
      : withoutTimes(item)
  );
}

function fields(random: SeededRandom): string[] {
  return random.chance(0.8)
    ? ["f", `${random.integer(0, 100_000)}`]
    : ["g", "x".repeat(random.integer(0, 200)), "h", "y"];
}

function counted(ids: string[]): Words {
  return ["IDS", ids.length, ...ids];
}

function references(random: SeededRandom): string {
  return random.pick(["KEEPREF", "DELREF", "ACKED"]);
}

function workload(nodeEntries: number): Workload {
  let clock = 0;
  const newId = (random: SeededRandom) =>
    random.chance(0.5) ? `${BASE_MS + ++clock}-*` : "*";
  const id = (random: SeededRandom) => {
    const age = random.integer(0, random.pick([3, 40, 400]));
    return `${BASE_MS + clock - age}-${random.pick([0, 0, 0, 1, 2])}`;
  };
  const ids = (random: SeededRandom) =>
    Array.from({ length: random.integer(1, 8) }, () => id(random));
  const trimming = (random: SeededRandom) => {
    const sign = random.pick(["=", "~"]);
    return [
      ...random.chance(0.5)
        ? ["MAXLEN", sign, random.integer(0, random.pick([20, 600, 600]))]
        : ["MINID", sign, `${BASE_MS + clock - random.integer(0, 500)}`],
      ...sign === "~" && random.chance(0.3)
        ? ["LIMIT", random.integer(0, 30)]
        : [],
      ...random.chance(0.4) ? [references(random)] : [],
    ];
  };
  const command = (random: SeededRandom): Command => {
    const key = random.pick(KEYS);
    const group = random.pick(["g", "g", "h"]);
    const who = random.pick(["c", "d"]);
    const count = ["COUNT", random.integer(1, 30)];
    const read = ["XREADGROUP", "GROUP", group, who, ...count];
    const add = () => ["XADD", key, newId(random), ...fields(random)];
    const choices: (() => Words)[] = [
      ...Array(14).fill(add),
      () => ["XADD", key, ...trimming(random), newId(random), "f", 1],
      () => ["XADD", key, "MAXLEN", "~", random.integer(50, 400), "*", "f", 2],
      () => ["XADD", key, "IDMP", who, random.integer(0, 9), "*", "f", 3],
      () => ["XTRIM", key, ...trimming(random)],
      () => ["XDEL", key, ...ids(random)],
      () => ["XDEL", key, ...ids(random), ...ids(random), ...ids(random)],
      () => ["XDELEX", key, references(random), ...counted(ids(random))],
      () => [
        "XACKDEL",
        key,
        group,
        references(random),
        ...counted(ids(random)),
      ],
      () => ["XLEN", key],
      () => ["XRANGE", key, id(random), random.pick(["+", id(random)])],
      () => ["XREVRANGE", key, random.pick(["+", id(random)]), "-", ...count],
      () => ["XREAD", ...count, "STREAMS", ...KEYS, id(random), "+"],
      () => [...read, "STREAMS", key, ">"],
      () => [...read, "NOACK", "STREAMS", key, ">"],
      () => [...read, "STREAMS", key, id(random)],
      () => [...read, "CLAIM", LONG_IDLE_MS, "STREAMS", key, ">"],
      () => ["XACK", key, group, ...ids(random)],
      () => ["XNACK", key, group, "FAIL", ...counted(ids(random))],
      () => ["XCLAIM", key, group, who, 0, ...ids(random), "FORCE"],
      () => ["XAUTOCLAIM", key, group, who, 0, id(random), ...count],
      () => ["XPENDING", key, group],
      () => ["XPENDING", key, group, "-", "+", 50],
      () => ["XGROUP", "CREATE", key, group, id(random)],
      () => ["XGROUP", "SETID", key, group, id(random)],
      () => ["XGROUP", "CREATECONSUMER", key, group, who],
      () => ["XINFO", "STREAM", key, ...random.pick([[], ["FULL"]])],
      () => ["XINFO", "GROUPS", key],
      () => ["XINFO", "CONSUMERS", key, group],
      () =>
        random.pick([
          ["XGROUP", "DELCONSUMER", key, group, who],
          ["XGROUP", "DESTROY", key, "h"],
          ["XSETID", key, id(random)],
          ["XCFGSET", key, "IDMP-MAXSIZE", random.integer(1, 9)],
          ["OBJECT", "ENCODING", key],
          ["COPY", ...random.pick([["a", "b"], ["b", "a"]]), "REPLACE"],
          ["RENAME", "a", "b"],
          ["DEL", key],
        ]),
    ];
    const chosen = random.pick(choices)().map(String);
    // A new stream would take its first ID from the clock.
    return chosen[0] === "XADD" && chosen.includes("*")
      ? ["XADD", key, "NOMKSTREAM", ...chosen.slice(2)]
      : chosen;
  };
  return {
    keys: KEYS,
    settings: `stream-node-max-entries ${nodeEntries}\n`,
    fill: (random, key) => [
      ...Array.from(
        { length: 200 },
        () => ["XADD", key, `${BASE_MS + ++clock}-0`, ...fields(random)],
      ),
      ["XGROUP", "CREATE", key, "g", "0"],
    ],
    command,
    normalize: (_: Command, reply: PlainValue) => withoutTimes(reply),
  };
}

for (const nodeEntries of [1, 4, 140]) {
  Deno.test(`paged streams with nodes of ${nodeEntries} behave as those in memory`, () =>
    inWorlds((world) => compareEngines(world, workload(nodeEntries), 60)));
}

const LENGTH = 30_000;

/** Fills the stream `s` with the entries from 1-0 to LENGTH-0, about 900 nodes. */
async function startWithStream(world: World, engine: keyof typeof ENGINES) {
  world.build = "aikv_invariants";
  const server = await world.start(engine, ENGINES[engine]);
  for (let first = 1; first <= LENGTH; first += 1000) {
    const add = (
      _: unknown,
      i: number,
    ) => ["XADD", "s", `${first + i}-0`, "f", `${i}`.padEnd(100, ".")];
    await pipeline(server, Array.from({ length: 1000 }, add));
  }
  assert.equal(isPaged(server, "s"), engine === "lsm");
  return server;
}

Deno.test("a command on a cold stream reads only a few pages", () =>
  simulate(async (world) => {
    const server = await startWithStream(world, "lsm");
    const costs: [number, Words][] = [
      [0, ["XLEN", "s"]],
      [0, ["XGROUP", "CREATE", "s", "g", 15_000]],
      [0, ["XREVRANGE", "s", "+", "-", "COUNT", 1]],
      [5, ["XADD", "s", "*", "f", "v"]],
      [5, ["XADD", "s", "*", "f", "v".repeat(5000)]],
      [4, ["XRANGE", "s", 20_000, "+", "COUNT", 2]],
      [4, ["XREADGROUP", "GROUP", "g", "c", "COUNT", 2, "STREAMS", "s", ">"]],
      [0, ["XACK", "s", "g", 15_001]],
      [6, ["XDEL", "s", 7000]],
      [20, ["XINFO", "STREAM", "s"]],
      [30, ["XTRIM", "s", "MINID", 14_000]],
      [30, ["XTRIM", "s", "MAXLEN", 1000]],
    ];
    for (const [most, command] of costs) {
      const pages = await pagesReadBy(world, server, command.map(String));
      assert(pages <= most, `${command.slice(0, 4)} read ${pages} pages`);
    }
    assert.equal(await server.call("XLEN", "s"), 1000);
    nodeOf(server).check("after trimming");
  }));

Deno.test("a paged stream has the payload of one in memory, and is restored in pages", () =>
  simulate(async (world) => {
    const memory = await startWithStream(world, "memory");
    const paged = await startWithStream(world, "lsm");
    await evictAll(world, paged);
    const payload = nodeOf(memory).run("DUMP", "s") as string;
    assert(nodeOf(paged).run("DUMP", "s") === payload, "the same payload");
    for (const server of [memory, paged]) {
      assert.deepEqual(
        await pipeline(server, [["RESTORE", "t", "0", payload]]),
        [
          "OK",
        ],
      );
    }
    assert(isPaged(paged, "t"));
    await evictAll(world, paged);
    await restart(paged);
    assert.equal(await paged.digest(), await memory.digest());
    nodeOf(paged).check("after RESTORE");
  }));
