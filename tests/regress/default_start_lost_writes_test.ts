/** A server with default options kept only snapshots, so a kill lost acknowledged writes. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { CONFIG_FILE } from "../_support/simulation/server.ts";

/** Restarts a new server without the simulation's own `appendonly no`. */
async function startWith(world, settings) {
  const node = await world.start("node", settings);
  node.kill();
  const text = fromBytes(node.files.readFile(CONFIG_FILE));
  node.files.put(CONFIG_FILE, toBytes(text.replace("appendonly no\n", "")));
  node.forget();
  await node.start();
  return node;
}

async function keepsWrite(node) {
  const count = await node.call("INCR", "count");
  node.kill();
  await node.start();
  return await node.call("GET", "count") === String(count);
}

for (
  const [settings, isKept] of Object.entries({
    "": true,
    "save 60 1": true,
    'save ""\nsave 60 1': true,
    'appendonly yes\nsave ""': true,
    'save ""': false,
    "appendonly no": false,
  })
) {
  Deno.test(`a kill ${isKept ? "keeps" : "loses"} a write with ${JSON.stringify(settings)}`, () =>
    simulate(async (world) => {
      assert.equal(await keepsWrite(await startWith(world, settings)), isKept);
    }));
}

for (
  const [settings, change, isOn] of [
    ["", ["save", ""], true],
    ["", ["appendonly", "no"], false],
    ['save ""', ["appendonly", "yes"], true],
    ['save ""', ["save", "60 1"], false],
  ]
) {
  Deno.test(`CONFIG REWRITE keeps the log as it is after ${JSON.stringify([settings, change])}`, () =>
    simulate(async (world) => {
      const node = await startWith(world, settings);
      await node.call("CONFIG", "SET", ...change);
      await node.call("CONFIG", "REWRITE");
      await world.run(1000);
      for (let start = 0; start < 2; start++) {
        const info = await node.call("INFO", "persistence");
        assert.match(info, isOn ? /aof_enabled:1/ : /aof_enabled:0/);
        node.kill();
        await node.start();
      }
    }));
}
