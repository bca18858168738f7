/** Commands that change more pages than memory holds. */

import assert from "node:assert/strict";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import { ENGINES, pipeline } from "../unit/types/suite/_simulated.ts";
import { evictAll } from "./_paged.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const MIB = 1024 * 1024;
const MEMBERS = 60_000;

/** A server whose set `s` is three times its memory for data. */
async function start(world: World): Promise<SimulatedServer> {
  const server = await world.start("a", `${ENGINES.lsm}maxmemory 8mb\n`);
  for (let first = 0; first < MEMBERS; first += 500) {
    const members = Array.from(
      { length: 500 },
      (_, i) => `${first + i}`.padEnd(200, "m"),
    );
    await server.call("SADD", "s", ...members);
  }
  await evictAll(world, server);
  return server;
}

/** Runs a command, and returns the most that the pool held while it did. */
async function peakDuring(
  server: SimulatedServer,
  ...command: string[]
): Promise<number> {
  const { x } = server.server!.core;
  const { engine } = server.server!.get(Storage);
  const { pages } = engine!.keys;
  const { swapIn, swapOut } = pages;
  let peak = 0;
  const watched = (swap) => (...place) => {
    peak = Math.max(peak, x.pagesBytes());
    return swap.apply(pages, place);
  };
  Object.assign(pages, { swapIn: watched(swapIn), swapOut: watched(swapOut) });
  await server.call(...command).catch((error) =>
    assert.match(error.message, /on purpose/)
  );
  Object.assign(pages, { swapIn, swapOut });
  assert(peak > 0, `${command[0]} used the swap file`);
  return peak;
}

Deno.test("large results stay within memory, also while a checkpoint has their pages", () =>
  simulate(async (world) => {
    const server = await start(world);
    const digest = await server.call("DEBUG", "DIGEST-VALUE", "s");
    assert(await peakDuring(server, "COPY", "s", "t") < 8 * MIB);
    // The checkpoint has begun, but has written hardly anything.
    const { appendOnly } = server.server!.get(Storage);
    assert(appendOnly.isRewriting || appendOnly.rewrite() !== "failed");
    assert(await peakDuring(server, "SINTERCARD", "2", "t", "s") < 8 * MIB);
    await evictAll(world, server);
    await world.until(
      "the swap file is gone",
      () => server.files.stat("lsm/SWAP") === null,
    );
    await restart(server);
    assert.deepEqual(await server.call("DEBUG", "DIGEST-VALUE", "t"), digest);
  }));

Deno.test("a command whose pages are in the swap file is repeated after a crash", () =>
  simulate(async (world) => {
    const server = await start(world);
    await server.call("SUNIONSTORE", "t", "s");
    assert.notEqual(server.files.stat("lsm/SWAP"), null);
    await restart(server);
    assert.equal(await server.call("SINTERCARD", 2, "s", "t"), MEMBERS);
  }));

Deno.test("a script's failure takes back pages that are in the swap file", () =>
  simulate(async (world) => {
    const server = await start(world);
    const digest = await server.digest();
    const script =
      "redis.call('SPOP', 's', 30000) redis.call('SPOP', 's', 15000) error('on purpose')";
    await peakDuring(server, "EVAL", script, "0");
    assert.equal(await server.digest(), digest);
    await evictAll(world, server);
    assert.equal(await server.digest(), digest);
  }));

Deno.test("writers wait for a checkpoint before the swap file grows further", () =>
  simulate(async (world) => {
    const server = await start(world);
    const { swap } = server.server!.get(Storage).engine!.keys.pages;
    const { x } = server.server!.core;
    const append = swap.append.bind(swap);
    let peak = 0;
    swap.append = (page) => {
      peak = Math.max(peak, x.pagesChangedBytes());
      return append(page);
    };
    const copies = [1, 2, 3, 4].map((i) => ["COPY", "s", `t${i}`]);
    assert.deepEqual(await pipeline(server, copies), [1, 1, 1, 1]);
    const bytes = Number(await server.call("MEMORY", "USAGE", "s"));
    assert(peak > 0 && peak < 1.5 * bytes, `${peak} bytes were dirty at once`);
  }));

Deno.test("the space of a copy comes back as soon as that of other values", () =>
  simulate(async (world) => {
    const server = await start(world);
    await server.call("CONFIG", "SET", "maxmemory", "1gb");
    // Random bytes, so that the copy's checkpoint is large.
    const noise = world.random.bytes(MIB);
    for (let i = 0; i < 16; i++) await server.call("APPEND", "r", noise);
    await evictAll(world, server);
    await server.call("COPY", "r", "t");
    await world.run(20_000);
    await server.call("DEL", "r", "s", "t");
    await world.run(90_000);
    assert(Number(await server.info("lsm_file_bytes")) < MIB);
  }));
