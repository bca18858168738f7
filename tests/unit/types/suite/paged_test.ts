/** Values of every type when the LSM engine stores them in pages. */

import assert from "node:assert/strict";
import { StoreUnreadable } from "../../../../src/keyspace/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { sampled } from "../../../_support/scale.ts";
import { CHURN, evictAll, isPaged } from "../../../property/_paged.ts";
import {
  describe,
  keysOf,
  randomWrites,
  readsOf,
  sampleKey,
} from "./_commands.ts";
import { type Command, type Fixture, times } from "./_fixture.ts";
import { script } from "./_script.ts";
import {
  ENGINES,
  nodeOf,
  pipeline,
  populate,
  simulateEachType,
} from "./_simulated.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const FAILURE = "ERR the page is unreadable";

/** A server with the samples of a type, of which the large ones are paged. */
async function start(world: World, fixture: Fixture): Promise<SimulatedServer> {
  const thresholds = Object.entries(fixture.lowThresholds ?? {})
    .map(([name, value]) => `${name} ${value}\n`);
  const server = await world.start("server", CHURN + thresholds.join(""));
  await populate(server, fixture);
  const hasPages = fixture.samples.some((_, i) =>
    isPaged(server, sampleKey(i))
  );
  assert.ok(hasPages, "no sample is paged");
  return server;
}

/** Sends a command while all reads of pages fail, except the first few; whether one has. */
async function sendWithFailure(
  server: SimulatedServer,
  command: Command,
  readable: number,
) {
  const { pages } = server.server!.get(Storage).engine!.keys;
  const { fetchPage } = pages;
  let hasFailed = false;
  pages.fetchPage = (key, reader, isOptional) => {
    if (readable-- > 0) return fetchPage.call(pages, key, reader, isOptional);
    if (isOptional) return -1;
    hasFailed = true;
    throw new StoreUnreadable(FAILURE);
  };
  const replies = await pipeline(server, [command]);
  pages.fetchPage = fetchPage;
  const isRefused = replies.flat().some((reply) =>
    reply instanceof Error && reply.message.includes(FAILURE)
  );
  return { hasFailed, isRefused };
}

simulateEachType(
  "every write to pages survives eviction and a restart",
  async (world, fixture) => {
    const server = await start(world, fixture);
    for (const write of randomWrites(world.random, fixture)) {
      await pipeline(server, [write]);
      const expected = nodeOf(server).state(keysOf(write));
      await evictAll(world, server);
      assert.deepEqual(
        nodeOf(server).state(keysOf(write)),
        expected,
        describe(write),
      );
    }
    await pipeline(server, randomWrites(world.random, fixture));
    const expected = nodeOf(server).state();
    await restart(server);
    assert.deepEqual(nodeOf(server).state(), expected, "after a restart");
  },
);

simulateEachType(
  "a script that fails leaves all pages as they were",
  async (world, fixture) => {
    const server = await start(world, fixture);
    for (let round = 0; round < 3; round++) {
      // Clean pages and dirty ones are rolled back in different ways.
      if (round === 1) await evictAll(world, server);
      else await pipeline(server, randomWrites(world.random, fixture));
      const expected = nodeOf(server).state();
      await pipeline(server, [
        script(randomWrites(world.random, fixture), "fail"),
      ]);
      assert.deepEqual(nodeOf(server).state(), expected);
      await evictAll(world, server);
      assert.deepEqual(nodeOf(server).state(), expected, "from the store");
    }
  },
);

simulateEachType(
  "a command that meets an unreadable page changes nothing",
  async (world, fixture) => {
    const { random } = world;
    const server = await start(world, fixture);
    const keys = fixture.samples.map((_, i) => sampleKey(i)).filter((key) =>
      isPaged(server, key)
    );
    let refusals = 0;
    const commands = [
      ...readsOf(fixture, random.pick(keys)),
      ...randomWrites(random, fixture, keys),
    ];
    for (const command of commands) {
      const expected = nodeOf(server).state(keysOf(command));
      const isScript = random.chance(0.3);
      // With each attempt one more page is readable, until the command succeeds.
      for (
        let readable = 0;;
        readable += 1 + sampled(readable >> 2, readable)
      ) {
        await evictAll(world, server);
        const sent = isScript ? script([command], "succeed") : command;
        const { hasFailed, isRefused } = await sendWithFailure(
          server,
          sent,
          readable,
        );
        if (!hasFailed) break;
        const what = `${describe(command)} after ${readable} pages`;
        assert(isScript || isRefused, `no error from ${what}`);
        assert.deepEqual(nodeOf(server).state(keysOf(command)), expected, what);
        refusals++;
      }
      if (!keys.every((key) => isPaged(server, key))) {
        await populate(
          server,
          fixture,
        );
      }
    }
    assert(refusals > 0);
    const expected = nodeOf(server).state();
    await restart(server);
    assert.deepEqual(nodeOf(server).state(), expected, "after a restart");
  },
);

/** The commands that make a paged value, and a write of one item, in several pages if the type has that. */
const SKETCHES: readonly (readonly [readonly string[], string])[] = [
  [["BF.RESERVE k 0.00001 5000"], "BF.ADD k"],
  [["CF.RESERVE k 20000"], "CF.ADD k"],
  [["CMS.INITBYDIM k 300 12"], "CMS.INCRBY k 7"],
  [["TOPK.RESERVE k 5 200 12 0.9"], "TOPK.ADD k"],
  [["TDIGEST.CREATE k", `TDIGEST.ADD k${" 1".repeat(300)}`], "TDIGEST.ADD k"],
];

for (const [creation, write] of SKETCHES) {
  Deno.test(`the kernel of ${write.split(" ")[0]} changes all of its pages or none`, () =>
    simulate(async (world) => {
      world.build = "aikv_invariants";
      const paged = await world.start("paged", CHURN);
      const whole = await world.start("whole", ENGINES.memory);
      for (const server of [paged, whole]) {
        await pipeline(server, creation.map((line) => line.split(" ")));
      }
      assert.ok(isPaged(paged, "k"));
      const { executor } = paged.server!;
      const process = executor.process.bind(executor);
      let handled = 0;
      executor.process = (...args) => (handled++, process(...args));
      let refusals = 0;
      for (let item = 1; item < 50; item++) {
        const command = [...write.split(" "), `${item}`];
        await evictAll(world, paged);
        const { isRefused } = await sendWithFailure(paged, command, 49 - item);
        if (isRefused) refusals++;
        else await pipeline(whole, [command]);
        assert.equal(await paged.digest(), await whole.digest(), `${command}`);
      }
      assert(refusals > 0 && refusals < 49, `${refusals} were refused`);
      await pipeline(paged, [["PING"]]);
      handled = 0;
      await pipeline(paged, times(20, (i) => [...write.split(" "), `10${i}`]));
      assert(handled < 5, `${handled} handlers ran`);
    }));
}
