/** KEYS and SCAN over a store, in a simulated world: neither blocks other clients for long. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { maintain, pipeline } from "./_lsm_world.ts";

const LSM = 'storage-engine lsm\nsave ""\nmaxmemory 256mb\n';
const KEYS = 12_000;
const PER_COMMAND = 500;

function names(command: number): string[] {
  return Array.from(
    { length: PER_COMMAND },
    (_, i) => `k${command * PER_COMMAND + i}`,
  );
}

async function filled(world: World): Promise<SimulatedServer> {
  const server = await world.start("a", LSM);
  await pipeline(
    server,
    KEYS / PER_COMMAND,
    (i) => ["MSET", ...names(i).flatMap((name) => [name, "v"])],
  );
  await maintain(world, server, "CHECKPOINT", "COMPACT", "EVICT");
  return server;
}

function sorted(reply: unknown): string[] {
  return (reply as unknown[]).map(String).sort();
}

Deno.test("KEYS in the background matches patterns, survives its client, and needs no disk space", () =>
  simulate(async (world) => {
    const server = await filled(world);
    const gone = await server.connect();
    gone.post("KEYS", "*");
    gone.close();
    const expected = Array.from({ length: 10 }, (_, i) => `k77${i}`);
    assert.deepEqual(sorted(await server.call("KEYS", "k77?")), expected);
    assert.deepEqual(await server.call("KEYS", "none*"), []);
    server.files.roomBytes = 0;
    assert.deepEqual(sorted(await server.call("KEYS", "k77?")), expected);
  }));

Deno.test("a step of SCAN ends among tombstones, and with a pattern that matches nothing", () =>
  simulate(async (world) => {
    const server = await filled(world);
    const [cursor] = await server.call("SCAN", 0, "MATCH", "none") as string[];
    assert.notEqual(cursor, "0");
    await pipeline(server, KEYS / PER_COMMAND - 1, (i) => ["DEL", ...names(i)]);
    await server.call("DEL", ...names(KEYS / PER_COMMAND - 1).slice(1));
    await maintain(world, server, "CHECKPOINT");
    const found: string[] = [];
    let steps = 0;
    let next = "0";
    do {
      const reply = await server.call("SCAN", next) as [string, string[]];
      next = reply[0];
      found.push(...reply[1]);
      steps++;
    } while (next !== "0");
    assert.deepEqual(found, [`k${KEYS - PER_COMMAND}`]);
    assert.ok(steps > KEYS / 1000 && steps < KEYS / 300, `${steps} steps`);
  }));

for (const tag of ["", "{one slot}"]) {
  Deno.test(`RANDOMKEY spreads over the keys that a scan has not deleted ${tag}`, () =>
    simulate(async (world) => {
      const server = await world.start("a", LSM);
      await pipeline(
        server,
        KEYS / PER_COMMAND,
        (i) => ["MSET", ...names(i).flatMap((name) => [tag + name, "v"])],
      );
      await maintain(world, server, "CHECKPOINT", "EVICT");
      for (let cursor = "0"; await server.call("DBSIZE") as number > 3600;) {
        const [next, keys] = await server.call(
          ...["SCAN", cursor, "COUNT", 200],
        ) as [string, string[]];
        if (keys.length > 0) await server.call("DEL", ...keys);
        cursor = next;
      }
      for (const step of ["EVICT", "CHECKPOINT", "COMPACT"]) {
        await maintain(world, server, step);
        const drawn = new Set();
        for (let i = 0; i < 200; i++) drawn.add(await server.call("RANDOMKEY"));
        assert.equal(await server.call("EXISTS", ...drawn), drawn.size);
        assert(drawn.size > 175, `${drawn.size} keys after ${step}`);
      }
    }));
}

Deno.test("RANDOMKEY finds the last key among deleted ones that the store still has", () =>
  simulate(async (world) => {
    const server = await filled(world);
    await pipeline(
      server,
      KEYS / PER_COMMAND,
      (i) => ["DEL", ...names(i).filter((name) => name !== "k77")],
    );
    for (let i = 0; i < 10; i++) {
      assert.equal(await server.call("RANDOMKEY"), "k77");
    }
  }));
