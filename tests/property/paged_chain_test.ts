/** Sorted sets whose leaves have deltas (asm/paged/chain.ts). */

import assert from "node:assert/strict";
import { valuesRange } from "../../src/persistence/lsm/page_keys.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import type { SeededRandom } from "../_support/random.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import {
  restart,
  saveInBackground,
} from "../_support/simulation/small_heap.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { script } from "../unit/types/suite/_script.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import { evictAll, isPaged, pagesReadBy } from "./_paged.ts";

const MEMBERS = 150;
const ALL = ["ZRANGE", "z", "0", "-1", "WITHSCORES"];

function fill(count: number): Command {
  const pairs = Array.from({ length: count }, (_, i) => [`${i}`, `m${i}`]);
  return ["ZADD", "z", ...pairs.flat()];
}

/** A server whose set has tiny pages, which leave memory only when the test says so. */
async function withTinyPages(world: World): Promise<SimulatedServer> {
  world.build = "aikv_invariants";
  const server = await world.start("paged", ENGINES.lsm);
  await server.call("CONFIG", "SET", "lsm-churn", "yes");
  await pipeline(server, [fill(MEMBERS)]);
  await evictAll(world, server);
  await server.call("CONFIG", "SET", "lsm-churn", "no");
  assert(isPaged(server, "z"));
  return server;
}

/** Mostly changes that read no leaf by score, so that chains fill up. */
function command(random: SeededRandom): Command {
  const member = `m${random.integer(0, MEMBERS)}`;
  const n = random.integer(0, MEMBERS);
  return random.pickWeighted<Command>([
    [60, ["ZADD", "z", `${n}`, member]],
    [20, ["ZINCRBY", "z", random.pick(["0.5", "-0.5"]), member]],
    [2, ["ZADD", "z", "-0", member]],
    [1, ["ZADD", "z", `${n}`, member.repeat(80)]],
    [8, ["ZREM", "z", member]],
    [5, ["ZRANK", "z", member]],
    [2, ["ZRANGEBYSCORE", "z", `${n}`, `${n + 9}`]],
    [1, ["ZREMRANGEBYSCORE", "z", `${n}`, `${n + random.pick([3, 40])}`]],
    [1, ["ZPOPMIN", "z"]],
  ]);
}

Deno.test("deltas survive rollbacks, checkpoints, crashes, copies and snapshots, and none is leaked", () =>
  simulate(async (world) => {
    const { random } = world;
    const paged = await withTinyPages(world);
    const memory = await world.start("memory", ENGINES.memory);
    await pipeline(memory, [fill(MEMBERS)]);
    const compare = async (...commands: Command[]): Promise<void> =>
      assert.deepEqual(
        await pipeline(paged, commands),
        await pipeline(memory, commands),
      );
    for (let round = 0; round < 40; round++) {
      const some = (): Command[] =>
        Array.from({ length: random.integer(1, 30) }, () => command(random));
      if (random.chance(0.5)) await evictAll(world, paged);
      else await pipeline(paged, [["LSM", "EVICT"], ["BGREWRITEAOF"]]);
      if (random.chance(0.3)) await compare(ALL);
      await compare(...some());
      // The read applies deltas that are then rolled back.
      if (random.chance(0.4)) {
        await compare(script([...some(), ALL, ...some()], "fail"));
      }
      await compare(...some());
      if (random.chance(0.05)) await restart(paged);
      if (random.chance(0.1)) await compare(["COPY", "z", "copy", "REPLACE"]);
      await compare(ALL, ["DUMP", "z"]);
      nodeOf(paged).check(`round ${round}`);
    }
    assert.equal(await saveInBackground(world, paged, "BGSAVE"), "ok");
    const replica = await world.start("replica", ENGINES.memory);
    await replica.call("REPLICAOF", paged.host, paged.port);
    await world.until(
      "the full sync",
      async () => await replica.info("master_link_status") === "up",
    );
    assert.equal(await replica.digest(), await memory.digest());

    await evictAll(world, paged);
    const { pages, store } = paged.server!.get(Storage).engine!.keys;
    const before = pages.fetches;
    await pipeline(paged, [["COPY", "z", "last"]]);
    const scan = store.scan();
    const { from, to } = valuesRange(1, 1);
    scan.seek(from, to);
    let stored = 0;
    while (scan.nextNow() !== null) stored++;
    scan.close();
    // The owner record is not fetched.
    assert.equal(stored, pages.fetches - before + 1);
  }));

Deno.test("a leaf with deltas can be the last one of its tree", () =>
  simulate(async (world) => {
    const server = await withTinyPages(world);
    await server.call("ZINCRBY", "z", 0.5, "m1");
    for (let i = MEMBERS - 1; i > 0; i -= i > 20 ? 10 : 1) {
      await evictAll(world, server);
      await server.call("ZREMRANGEBYRANK", "z", i + 1, -1);
      await evictAll(world, server);
      assert.equal(await server.call("ZCOUNT", "z", 1.5, 1.5), 1);
      nodeOf(server).check(`${i + 1} members`);
    }
  }));

Deno.test("moving a member reads or rewrites a leaf by score only when its chain is full", () =>
  simulate(async (world) => {
    const server = await world.start("a", ENGINES.lsm);
    await pipeline(server, [fill(3000)]);
    // The path to the member, and the root by score.
    const least = await pagesReadBy(world, server, ["ZSCORE", "z", "m9"]) + 1;
    const more: number[] = [];
    for (let i = 0; i < 9; i++) {
      more.push(
        await pagesReadBy(world, server, ["ZINCRBY", "z", "1", "m9"]) - least,
      );
    }
    assert.deepEqual(more, [0, 0, 0, 0, 0, 0, 0, 15, 0]);

    await pagesReadBy(world, server, ALL);
    await server.call("ZADD", "z", 2000, "m1000");
    const bytes = server.server!.core.x.pagesChangedBytes();
    assert(bytes < 4096, `with the leaves in memory, ${bytes} bytes are dirty`);
  }));
