/** Blessed keys (BLESS) stay so wherever the data go. */

import { strict as assert } from "node:assert";
import { simulate, type SimulatedServer } from "../_support/simulation/mod.ts";
import { saveInBackground } from "../_support/simulation/small_heap.ts";
import { ENGINES } from "./_engines.ts";

const PERSISTENCE: Readonly<Record<string, readonly string[]>> = {
  "RDB file": [],
  "append-only file": ["--appendonly", "yes"],
  "append-only file of commands": [
    ...["--appendonly", "yes", "--aof-use-rdb-preamble", "no"],
  ],
  "append-only file, tiny first tier": [
    ...["--appendonly", "yes", "--first-tier-size", "1"],
  ],
  "LSM store": ENGINES.lsm,
};

/** Command-line options as lines of a configuration file. */
function settingsOf(options: readonly string[]): string {
  return `save ""${options.join(" ").replaceAll("--", "\n")}`;
}

async function blessed(server: SimulatedServer): Promise<string[]> {
  const names: string[] = [];
  for (const db of [0, 2]) {
    await server.call("SELECT", db);
    const reply = await server.call("BLESS", "SCAN", 0, "NO-EVICT");
    const [, keys] = reply as [string, string[]];
    names.push(...keys.map((key) => `${db} ${key}`));
  }
  await server.call("SELECT", 0);
  return names.sort();
}

/** Keys `a` and `12` in database 0 and `a` in database 2 are blessed, others not. */
async function fill(server: SimulatedServer): Promise<void> {
  await server.call("SELECT", 2);
  await server.call("SET", "a", "v");
  await server.call("BLESS", "SET", "a", "NO-EVICT");
  await server.call("SELECT", 0);
  for (const key of ["a", "b", "c", "12"]) {
    await server.call("RPUSH", key, "v");
    if (key !== "c") await server.call("BLESS", "SET", key, "NO-EVICT");
  }
  await server.call("BLESS", "CLEAR", "b", "NO-EVICT");
}

const FILLED = ["0 12", "0 a", "2 a"];

for (const [name, options] of Object.entries(PERSISTENCE)) {
  Deno.test(`blessed keys are so after a restart (${name})`, () =>
    simulate(async (world) => {
      const server = await world.start("server", settingsOf(options));
      await fill(server);
      if (options.length === 0) await server.call("SAVE");
      else {
        assert.equal(
          await saveInBackground(world, server, "BGREWRITEAOF"),
          "ok",
        );
        await server.call("BLESS", "CLEAR", "12", "NO-EVICT");
        await server.call("DEL", "a");
      }
      await server.call("BLESS", "SET", "c", "NO-EVICT");
      await assert.rejects(server.call("SHUTDOWN", "NOSAVE"), /closed/);
      await server.start();
      const expected = options.length === 0 ? FILLED : ["0 c", "2 a"];
      assert.deepEqual(await blessed(server), expected);
    }));
}

for (const [name, options] of Object.entries(ENGINES)) {
  Deno.test(`a replica has its master's blessed keys (${name})`, () =>
    simulate(async (world) => {
      const master = await world.start("master", settingsOf(options));
      await fill(master);
      if (name !== "memory") {
        await saveInBackground(world, master, "BGREWRITEAOF");
      }
      const replica = await world.start("replica", settingsOf(options));
      await replica.call("SET", "own", "v");
      await replica.call("BLESS", "SET", "own", "NO-EVICT");
      await replica.call("REPLICAOF", master.host, master.port);
      assert.equal(await master.call("WAIT", 1, 20_000), 1);
      assert.deepEqual(await blessed(replica), FILLED);
      await master.call("BLESS", "SET", "c", "NO-EVICT");
      await master.call("RENAME", "a", "z");
      assert.equal(await master.call("WAIT", 1, 20_000), 1);
      assert.deepEqual(await blessed(replica), ["0 12", "0 c", "0 z", "2 a"]);
    }));

  Deno.test(`DEBUG RELOAD leaves keys blessed (${name})`, () =>
    simulate(async (world) => {
      const server = await world.start("server", settingsOf(options));
      await fill(server);
      assert.equal(await server.call("DEBUG", "RELOAD"), "OK");
      assert.deepEqual(await blessed(server), FILLED);
    }));
}
