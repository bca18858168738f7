/** `activedefrag` on a simulated server: when passes start, pause and stop, and what INFO reports. */

import assert from "node:assert/strict";
import { Snapshots } from "../../../src/persistence/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../_support/simulation/mod.ts";
import { nodeOf } from "../types/suite/_simulated.ts";

const KEYS = 40_000;
const SETTINGS =
  'save ""\nenable-debug-command yes\nactive-defrag-ignore-bytes 1mb\n';

/** A server from which three of every four keys have been deleted. */
async function fragmented(
  world: World,
  create = (key: string): string[] => ["SET", key, "v".repeat(200)],
  keys = KEYS,
): Promise<SimulatedServer> {
  const server = await world.start("server", SETTINGS);
  // The buffers for its reply take slabs of their own.
  await server.info("used_memory");
  const { run } = nodeOf(server);
  for (let i = 0; i < keys; i++) run(...create(`key:${i}`));
  for (let i = 0; i < keys; i++) if (i % 4 !== 0) run("DEL", `key:${i}`);
  return server;
}

async function figure(server: SimulatedServer, field: string): Promise<number> {
  return Number(await server.info(field));
}

function untilRunning(
  world: World,
  server: SimulatedServer,
  isRunning: boolean,
): Promise<void> {
  return world.until(
    `defragmentation is ${isRunning ? "running" : "over"}`,
    async () => await figure(server, "active_defrag_running") > 0 === isRunning,
  );
}

/** Checks that no key is examined for some seconds. */
async function assertIdle(
  world: World,
  server: SimulatedServer,
): Promise<void> {
  const examined = async (): Promise<number> =>
    await figure(server, "active_defrag_key_hits") +
    await figure(server, "active_defrag_key_misses");
  const before = await examined();
  await world.run(3000);
  assert.equal(await examined(), before);
}

Deno.test("activedefrag frees sparse pages, reports its work, and stops", () =>
  simulate(async (world) => {
    const server = await fragmented(world);
    const digest = await server.call("DEBUG", "DIGEST");
    await assertIdle(world, server);
    const before = await figure(server, "allocator_frag_bytes");
    await server.call("CONFIG", "SET", "activedefrag", "yes");
    await untilRunning(world, server, true);
    await untilRunning(world, server, false);
    // Three quarters of the entries of 224 bytes are free pages, less a few slabs.
    const freed = before - await figure(server, "allocator_frag_bytes");
    assert(freed > KEYS * 0.75 * 224 * 0.95, `${freed} bytes were freed`);
    const hits = await figure(server, "active_defrag_key_hits");
    assert(hits > KEYS / 8 && hits < KEYS / 4, `${hits} keys were moved`);
    assert(await figure(server, "active_defrag_hits") >= hits);
    assert(await figure(server, "active_defrag_misses") > 0);
    assert(await figure(server, "total_active_defrag_time") > 0);
    assert.equal(await figure(server, "current_active_defrag_time"), 0);
    assert.equal(await server.call("DEBUG", "DIGEST"), digest);
    await assertIdle(world, server);
    await server.call("CONFIG", "RESETSTAT");
    for (const name of ["hits", "misses", "key_hits", "key_misses"]) {
      assert.equal(await figure(server, `active_defrag_${name}`), 0);
    }
    assert.equal(await figure(server, "total_active_defrag_time"), 0);
  }));

Deno.test("a pass starts only above both thresholds, with an effort between the limits", () =>
  simulate(async (world) => {
    const server = await fragmented(world);
    const set = (name: string, value: string | number): Promise<unknown> =>
      server.call("CONFIG", "SET", `active-defrag-${name}`, value);
    await set("ignore-bytes", "100mb");
    await server.call("CONFIG", "SET", "activedefrag", "yes");
    await assertIdle(world, server);
    await set("threshold-lower", 1000);
    await set("ignore-bytes", "1mb");
    await assertIdle(world, server);

    // A snapshot that does not advance keeps the pass from ending.
    const { core } = server.server!;
    const snapshot = new Snapshots(core, 16).begin("rdb", "none");
    const percent = (await figure(server, "allocator_frag_ratio") - 1) * 100;
    await set("cycle-min", 10);
    await set("cycle-max", 50);
    await set("threshold-upper", Math.round(percent * 2));
    await set("threshold-lower", 0);
    await untilRunning(world, server, true);
    const effort = await figure(server, "active_defrag_running");
    assert(Math.abs(effort - 30) <= 1, `an effort of ${effort}`);
    await set("threshold-upper", 1);
    await assertIdle(world, server);
    assert.equal(await figure(server, "active_defrag_running"), 50);
    assert(await figure(server, "current_active_defrag_time") >= 3000);

    await server.call("CONFIG", "SET", "activedefrag", "no");
    await untilRunning(world, server, false);
    snapshot.close();
    await assertIdle(world, server);
    assert.equal(await figure(server, "active_defrag_hits"), 0);
  }));

Deno.test("a further pass removes what arose during the first, even below active-defrag-ignore-bytes", () =>
  simulate(async (world) => {
    const server = await fragmented(world);
    const { core } = server.server!;
    const snapshot = new Snapshots(core, 16).begin("rdb", "none");
    await server.call("CONFIG", "SET", "activedefrag", "yes");
    await untilRunning(world, server, true);
    await server.call("CONFIG", "SET", "active-defrag-ignore-bytes", "100mb");
    const { run } = nodeOf(server);
    for (let i = 0; i < 30_000; i++) run("SET", `s:${i}`, "v".repeat(600));
    for (let i = 0; i < 30_000; i += 2) run("DEL", `s:${i}`);
    snapshot.close();
    await untilRunning(world, server, false);
    // Either group of keys has left more than 6 MiB unused.
    const bytes = await figure(server, "allocator_frag_bytes");
    assert(bytes < 5 << 20, `${bytes} bytes are fragmented`);
    await assertIdle(world, server);
  }));

Deno.test("the duration of a pass follows its share of the simulated time", async () => {
  const durations: number[] = [];
  for (const percent of [2, 20]) {
    await simulate(async (world) => {
      const server = await fragmented(world);
      await server.call(
        ...["CONFIG", "SET", "activedefrag", "yes"],
        ...["active-defrag-cycle-min", percent],
        ...["active-defrag-cycle-max", percent],
      );
      await world.run(5000);
      durations.push(await figure(server, "total_active_defrag_time"));
    });
  }
  const ratio = durations[0] / durations[1];
  assert(ratio > 7 && ratio < 13, `durations of ${durations} ms`);
});

Deno.test("blocks that cannot move do not keep it running, and new fragmentation starts it again", () =>
  simulate(async (world) => {
    const vector = (key: string): string[] => [
      ...["VADD", key, "VALUES", "2", "1", "2", "element"],
      ...["SETATTR", `{"text":"${"x".repeat(2000)}"}`],
    ];
    const server = await fragmented(world, vector, 4000);
    await server.call("CONFIG", "SET", "activedefrag", "yes");
    await world.run(2000);
    assert(await figure(server, "active_defrag_key_misses") > 0);
    assert(await figure(server, "allocator_frag_bytes") > 5 << 20);
    assert.equal(await figure(server, "active_defrag_running"), 0);
    await assertIdle(world, server);

    const hits = await figure(server, "active_defrag_hits");
    const { run } = nodeOf(server);
    for (let i = 0; i < 8000; i++) run("SET", `s:${i}`, "v".repeat(600));
    for (let i = 0; i < 8000; i += 2) run("DEL", `s:${i}`);
    await world.run(2000);
    assert(await figure(server, "active_defrag_hits") > hits + 1000);
    await assertIdle(world, server);
  }));
