/** Blessed keys (BLESS) stay so wherever the data go. */

import { strict as assert } from "node:assert";
import { type RespClient, sleep, startServer } from "../_support/mod.ts";
import { ENGINES, goCold, infoField } from "./_engines.ts";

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

async function blessed(client: RespClient): Promise<string[]> {
  const names: string[] = [];
  for (const db of [0, 2]) {
    await client.call("SELECT", db);
    const reply = await client.call("BLESS", "SCAN", 0, "NO-EVICT");
    const [, keys] = reply as [string, string[]];
    names.push(...keys.map((key) => `${db} ${key}`));
  }
  await client.call("SELECT", 0);
  return names.sort();
}

/** Keys `a` and `12` in database 0 and `a` in database 2 are blessed, others not. */
async function fill(client: RespClient): Promise<void> {
  await client.call("SELECT", 2);
  await client.call("SET", "a", "v");
  await client.call("BLESS", "SET", "a", "NO-EVICT");
  await client.call("SELECT", 0);
  for (const key of ["a", "b", "c", "12"]) {
    await client.call("RPUSH", key, "v");
    if (key !== "c") await client.call("BLESS", "SET", key, "NO-EVICT");
  }
  await client.call("BLESS", "CLEAR", "b", "NO-EVICT");
}

const FILLED = ["0 12", "0 a", "2 a"];

for (const [name, options] of Object.entries(PERSISTENCE)) {
  Deno.test(`blessed keys are so after a restart (${name})`, async () => {
    const directory = await Deno.makeTempDir({ prefix: "aikv-blessed-" });
    const all = { options: [...options, "--dir", directory] };
    try {
      {
        await using server = await startServer(all);
        using client = await server.connect();
        await fill(client);
        if (options.length === 0) {
          await client.call("SAVE");
          // The file is of that moment.
          await client.call("BLESS", "SET", "c", "NO-EVICT");
        } else {
          await goCold({ client, isLsm: true });
          await client.call("BLESS", "CLEAR", "12", "NO-EVICT");
          await client.call("DEL", "a");
          await client.call("BLESS", "SET", "c", "NO-EVICT");
        }
        await client.call("SHUTDOWN", "NOSAVE").catch(() => {});
        await server.waitForExit();
      }
      await using server = await startServer(all);
      using client = await server.connect();
      while (await infoField(client, "loading") !== "0") await sleep(20);
      const expected = options.length === 0 ? FILLED : ["0 c", "2 a"];
      assert.deepEqual(await blessed(client), expected);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  });
}

for (const [name, options] of Object.entries(ENGINES)) {
  Deno.test(`a replica has its master's blessed keys (${name})`, async () => {
    await using master = await startServer({ options: [...options] });
    using client = await master.connect();
    await fill(client);
    await goCold({ client, isLsm: name !== "memory" });
    await using replica = await startServer({ options: [...options] });
    using reader = await replica.connect();
    await reader.call("SET", "own", "v");
    await reader.call("BLESS", "SET", "own", "NO-EVICT");
    await reader.call("REPLICAOF", "127.0.0.1", master.port);
    while (await infoField(reader, "master_link_status") !== "up") {
      await sleep(20);
    }
    assert.deepEqual(await blessed(reader), FILLED);
    await client.call("BLESS", "SET", "c", "NO-EVICT");
    await client.call("RENAME", "a", "z");
    await client.call("WAIT", 1, 10_000);
    assert.deepEqual(await blessed(reader), ["0 12", "0 c", "0 z", "2 a"]);
  });
}

Deno.test("DEBUG RELOAD leaves keys blessed", async () => {
  for (const options of Object.values(ENGINES)) {
    await using server = await startServer({
      options: [...options, "--enable-debug-command", "yes"],
    });
    using client = await server.connect();
    await fill(client);
    assert.equal(await client.call("DEBUG", "RELOAD"), "OK");
    assert.deepEqual(await blessed(client), FILLED);
  }
});
