/** Values of every type when the LSM engine stores them in pages. */

import assert from "node:assert/strict";
import { StoreUnreadable } from "../../../../src/keyspace/mod.ts";
import type {
  SimulatedServer,
  World,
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
import type { Command, Fixture } from "./_fixture.ts";
import { script } from "./_script.ts";
import { nodeOf, pipeline, populate, simulateEachType } from "./_simulated.ts";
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
