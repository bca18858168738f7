/** Paged values when the power fails, the disk is full, or a bit flips. */

import assert from "node:assert/strict";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import { lastStep } from "../crash/_ledger.ts";
import { pagedLedger } from "../crash/_paged_ledger.ts";
import { flipBit, pipeline, tablePaths, UNREADABLE } from "./_damaged_store.ts";
import { CHURN, evictAll, isPaged } from "./_paged.ts";
import { inWorlds } from "./_worlds.ts";

const OWNER = "w";
const WINDOW = 150;
const LEDGER = pagedLedger(WINDOW);
const TYPES = ["list", "hash", "set", "zset", "stream", "array", "string"];

/** Sends a step; true if all of it was acknowledged. */
async function write(server: SimulatedServer, step: number): Promise<boolean> {
  const commands = LEDGER.stepCommands(OWNER, step) as (string | number)[][];
  return Array.isArray((await pipeline(server, commands)).at(-1));
}

/** A server with a full window of steps, in pages. */
async function filled(world: World, settings: string) {
  world.build = "aikv_invariants";
  const server = await world.start("a", settings);
  for (let step = 1; step <= WINDOW; step++) assert(await write(server, step));
  for (const type of TYPES) assert(isPaged(server, `${OWNER}:${type}`), type);
  return server;
}

/** The last step that is there. All values must be as of that step. */
async function verify(server: SimulatedServer, least: number, most: number) {
  const step = await lastStep(server, OWNER);
  assert(
    step >= least && step <= most,
    `step ${step}, not ${least} to ${most}`,
  );
  assert.deepEqual(
    await LEDGER.actualState(server, OWNER),
    LEDGER.expectedState(step),
  );
  assert.equal(server.server!.core.x.valuesCheck(), 0);
  return step;
}

Deno.test("a power cut at any file operation loses no acknowledged write to a paged value", () =>
  inWorlds(async (world) => {
    const server = await filled(world, CHURN);
    let step = WINDOW;
    for (let cut = 0; cut < 8; cut++) {
      let acknowledged = step;
      server.cutPowerAfter(world.random.integer(0, 1500));
      while (server.isAlive) {
        const sent = ++step;
        write(server, sent).then(
          (isDone) => isDone && (acknowledged = sent),
          () => {},
        );
        await world.until(
          "a reply",
          () => acknowledged === sent || !server.isAlive,
        );
        await world.run(world.random.integer(0, 60));
      }
      await server.start();
      step = await verify(server, acknowledged, step);
    }
  }));

Deno.test("pages stay dirty while the disk is full, and reach the store afterwards", () =>
  inWorlds(async (world) => {
    const server = await filled(world, CHURN.replace("always", "everysec"));
    let step = WINDOW;
    let failures = 0;
    for (let round = 0; round < 6; round++) {
      // The log, the swap file and the checkpoints compete for what is left.
      server.files.roomBytes = world.random.integer(0, 40_000);
      for (let i = 0; i < 15; i++) {
        // A step that the log has not taken yet gets no reply.
        let isOver = false;
        write(server, step + 1).then(() => isOver = true, () => {});
        await world.run(200);
        step = await lastStep(server, OWNER);
        if (await server.info("lsm_last_checkpoint_status") === "err") {
          failures++;
        }
        if (!isOver) break;
      }
      await verify(server, step, step);
      server.files.roomBytes = Infinity;
      await world.run(5000);
      step = await lastStep(server, OWNER);
      assert(await write(server, ++step));
      await evictAll(world, server);
      if (round % 2 === 1) await restart(server);
      await verify(server, step, step);
    }
    assert(failures > 0, "no checkpoint has failed");
  }));

Deno.test("a flipped bit makes a paged value unreadable, never wrong, and DEL removes it", () =>
  inWorlds(async (world) => {
    const server = await filled(world, CHURN);
    await server.call("CONFIG", "SET", "lsm-churn", "no");
    await evictAll(world, server);
    await server.call("LSM", "COMPACT");
    await world.run(5000);
    const [path, ...others] = tablePaths(server);
    assert.deepEqual(others, [], "one table has all pages");
    let errors = 0;
    for (let flip = 0; flip < 10; flip++) {
      // Most of a table is data blocks, which come first.
      const offset = world.random.integer(
        0,
        server.files.stat(path)!.sizeBytes * 0.8,
      );
      const bit = world.random.integer(0, 7);
      server.kill();
      flipBit(server, path, offset, bit);
      await server.start();
      try {
        await verify(server, WINDOW, WINDOW);
      } catch (error) {
        assert.match((error as Error).message, UNREADABLE);
        errors++;
      }
      if (flip < 9) flipBit(server, path, offset, bit);
    }
    assert(errors >= 5, `${errors} of the flips were met`);
    for (const type of TYPES) {
      assert.equal(await server.call("DEL", `${OWNER}:${type}`), 1);
    }
    await restart(server);
    assert.deepEqual(
      await LEDGER.actualState(server, OWNER),
      LEDGER.expectedState(0),
    );
  }));
