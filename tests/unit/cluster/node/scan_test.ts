/** CLUSTERSCAN and CLUSTER FLUSHSLOT, as Valkey 9.1 has them. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
} from "../../../_support/simulation/mod.ts";
import { startCluster } from "./_nodes.ts";

const ENGINES = { "in memory": "", "on disk": "storage-engine lsm\n" };

type Call = SimulatedServer["call"];

/** The reply of the node that serves the command, wherever it was sent. */
async function follow(
  nodes: readonly SimulatedServer[],
  ...words: Parameters<Call>
): Promise<unknown> {
  for (const node of nodes) {
    try {
      return await node.call(...words);
    } catch (error) {
      if (!/^MOVED /.test((error as Error).message)) throw error;
    }
  }
  throw new Error(`nobody serves ${words.join(" ")}`);
}

/** All keys that a scan finds, and the number of its steps. */
async function scanAll(
  nodes: readonly SimulatedServer[],
  ...options: (string | number)[]
): Promise<{ readonly keys: string[]; readonly steps: number }> {
  const keys: string[] = [];
  let cursor = "0";
  let steps = 0;
  do {
    const reply = await follow(nodes, "CLUSTERSCAN", cursor, ...options);
    const [next, found] = reply as [string, string[]];
    keys.push(...found);
    cursor = next;
    steps++;
  } while (cursor !== "0");
  return { keys: keys.sort(), steps };
}

for (const [place, settings] of Object.entries(ENGINES)) {
  Deno.test(`CLUSTERSCAN finds the keys of all nodes, those ${place}`, async () => {
    await simulate(async (world) => {
      const nodes = await startCluster(world, 2, settings);
      const names = Array.from({ length: 300 }, (_, i) => `key:${i}`);
      const tagged = Array.from({ length: 200 }, (_, i) => `{a}${i}`);
      for (const name of [...names, ...tagged]) {
        await follow(nodes, "SET", name, "v");
      }
      await follow(nodes, "RPUSH", "{a}list", "v");
      const all = [...names, ...tagged, "{a}list"].sort();
      if (settings !== "") {
        for (const node of nodes) await node.call("BGREWRITEAOF");
        await world.run(1000);
        for (const node of nodes) await node.call("LSM", "EVICT");
      }
      const found = await scanAll(nodes, "COUNT", 20);
      assert.deepEqual([...new Set(found.keys)], all);
      assert(found.steps > 20 && found.steps < 100, `${found.steps}`);
      const ofSlot = [...tagged, "{a}list"].sort();
      const slot = Number(await nodes[0].call("CLUSTER", "KEYSLOT", "{a}"));
      for (const options of [["SLOT", slot], ["MATCH", "{a}*"]]) {
        assert.deepEqual((await scanAll(nodes, ...options)).keys, ofSlot);
      }
      const lists = await scanAll(nodes, "TYPE", "list");
      assert.deepEqual(lists.keys, ["{a}list"]);
      // A place within a slot means nothing to other processes.
      const [cursor] = await follow(
        nodes,
        ...["CLUSTERSCAN", "0-{a}-0", "COUNT", 10],
      ) as [string];
      assert.match(cursor, /^[0-9a-f]{6}-\{[0-9a-z]+\}-[1-9][0-9]*$/);
      const foreign = cursor.replace(/^[^-]+/, "zzzzzz");
      const reply = await follow(nodes, "CLUSTERSCAN", foreign, "COUNT", 1000);
      assert((reply as [string, string[]])[1].length >= ofSlot.length);
    });
  });
}

Deno.test("CLUSTERSCAN refuses what it cannot mean", async () => {
  await simulate(async (world) => {
    const [node] = await startCluster(world, 1);
    const facts: Readonly<Record<string, string>> = {
      "x": "ERR Invalid cursor",
      "1": "ERR Invalid cursor",
      "0 SLOT 16384": "ERR Invalid or out of range slot",
      "0 SLOT x": "ERR Invalid or out of range slot",
      "0 SLOT 5 SLOT 6": "ERR SLOT option can only be specified once",
      "0-{a}-0 SLOT 5": "ERR Cursor slot mismatch with SLOT argument",
      "0 TYPE nosuch": "ERR unknown type name 'nosuch'",
      "0 COUNT 0": "ERR syntax error",
      "0 SLOT": "ERR syntax error",
    };
    for (const [words, error] of Object.entries(facts)) {
      await assert.rejects(
        node.call("CLUSTERSCAN", ...words.split(" ")),
        { message: error },
        words,
      );
    }
  });
});

Deno.test("CLUSTER FLUSHSLOT removes the keys of one slot from all databases", async () => {
  await simulate(async (world) => {
    const [node] = await startCluster(world, 1);
    const client = await node.connect();
    for (const db of [0, 3]) {
      await client.call("SELECT", db);
      for (const key of ["{a}1", "{a}2", "b"]) await client.call("SET", key, 1);
    }
    const slot = Number(await client.call("CLUSTER", "KEYSLOT", "{a}"));
    for (const words of [[slot, "x"], [slot, "SYNC", "SYNC"], ["x"]]) {
      await assert.rejects(client.call("CLUSTER", "FLUSHSLOT", ...words));
    }
    assert.equal(await client.call("DBSIZE"), 3);
    assert.equal(await client.call("CLUSTER", "FLUSHSLOT", slot), "OK");
    for (const db of [0, 3]) {
      await client.call("SELECT", db);
      assert.deepEqual(await client.call("KEYS", "*"), ["b"]);
    }
    assert.equal(
      await client.call("CLUSTER", "FLUSHSLOT", slot, "ASYNC"),
      "OK",
    );
  });
});
