/** Commands of a log or of a master that cannot be applied are never skipped unasked. */

import { strict as assert } from "node:assert";
import { encodeCommands } from "../../_support/resp_client.ts";
import { simulate } from "../../_support/simulation/mod.ts";

const INCR = "appendonlydir/appendonly.aof.1.incr.aof";

/** Commands that fail after `SET a text`, and their errors. */
const FAILING = {
  "an unknown subcommand": [[["XGROUP", "FOO"]], /unknown subcommand 'FOO'/],
  "a container alone": [[["XGROUP"]], /wrong number of arguments/],
  "too few arguments": [[["HSET", "h"]], /wrong number of arguments/],
  "a wrong type": [[["RPUSH", "a", "x"]], /WRONGTYPE/],
  "a missing database": [[["SELECT", "99"]], /DB index is out of range/],
  "an error in a transaction": [
    [["MULTI"], ["INCR", "a"], ["EXEC"]],
    /'incr'.*not an integer/,
  ],
  "an unknown subcommand in a transaction": [
    [["MULTI"], ["CLUSTER", "FOO", "x"], ["EXEC"]],
    /unknown subcommand 'FOO'/,
  ],
};

async function withLog(world, settings, commands) {
  const node = await world.start("node", `appendonly yes\n${settings}`);
  node.kill();
  const bytes = encodeCommands([["SET", "a", "text"], ...commands, [
    "SET",
    "b",
    "1",
  ]]);
  node.files.put(INCR, bytes);
  return { node, bytes };
}

async function withReplica(world, settings) {
  const master = await world.start("master", "repl-diskless-sync-delay 0");
  const replica = await world.start(
    "replica",
    `replicaof ${master.host} ${master.port}\n${settings}`,
  );
  await world.run(2000);
  await master.call("SET", "a", "text");
  return { master, replica };
}

for (const [name, [commands, error]] of Object.entries(FAILING)) {
  Deno.test(`a log with ${name} refuses the start, and stays as it is`, async () => {
    await simulate(async (world) => {
      const { node, bytes } = await withLog(world, "", commands);
      await assert.rejects(node.start(), /did not start/);
      assert.match(node.log.at(-1), error);
      assert.match(
        node.log.at(-1),
        /at offset \d+ .*propagation-error-behavior ignore/,
      );
      assert.deepEqual(node.files.readFile(INCR), bytes);
    });
  });

  Deno.test(`a log with ${name} loads if errors are to be ignored`, async () => {
    await simulate(async (world) => {
      const settings = "propagation-error-behavior ignore";
      const { node } = await withLog(world, settings, commands);
      await node.start();
      assert.deepEqual(await node.call("MGET", "a", "b"), ["text", "1"]);
      assert.match(node.log.join("\n"), /== CRITICAL ==/);
    });
  });

  Deno.test(`a replica that is sent ${name} resynchronizes`, async () => {
    await simulate(async (world) => {
      const { master, replica } = await withReplica(world, "");
      for (const command of commands) {
        await master.call("DEBUG", "REPLICATE", ...command);
      }
      await master.call("SET", "b", "1");
      assert.equal(await master.call("WAIT", 1, 30_000), 1);
      assert.equal(await master.info("sync_full"), "2");
      assert.equal(await replica.digest(), await master.digest());
      const line = replica.log.find((one) => /cannot be applied/.test(one));
      assert.match(line, error);
    });
  });
}

Deno.test("an unknown command makes a replica resynchronize, an error that loses no write does not", async () => {
  await simulate(async (world) => {
    const { master } = await withReplica(world, "");
    for (const [command, syncs] of [["REPLCONF", "1"], ["NOSUCH", "2"]]) {
      await master.call("DEBUG", "REPLICATE", command, "new", "word");
      await master.call("INCR", "n");
      assert.equal(await master.call("WAIT", 1, 30_000), 1);
      assert.equal(await master.info("sync_full"), syncs);
    }
  });
});

Deno.test("a writable replica, and one that is to ignore errors, keep their link", async () => {
  for (
    const settings of [
      "replica-read-only no",
      "propagation-error-behavior ignore",
    ]
  ) {
    await simulate(async (world) => {
      const { master, replica } = await withReplica(world, settings);
      await master.call("DEBUG", "REPLICATE", "RPUSH", "a", "x");
      await master.call("SET", "b", "1");
      assert.equal(await master.call("WAIT", 1, 30_000), 1);
      assert.equal(await master.info("sync_full"), "1");
      assert.equal(await replica.info("unexpected_error_replies"), "1");
    });
  }
});

Deno.test("a logged script may catch the errors of its commands", async () => {
  await simulate(async (world) => {
    const script = "redis.pcall('INCR', 'a'); redis.call('SET', 'c', 2)";
    const { node } = await withLog(world, "", [["EVAL", script, "0"]]);
    await node.start();
    assert.deepEqual(await node.call("MGET", "b", "c"), ["1", "2"]);
  });
});

Deno.test("lack of memory is never ignored", async () => {
  await simulate(async (world) => {
    const { node } = await withLog(world, "propagation-error-behavior ignore", [
      ["SETRANGE", "huge", "100000000", "x"],
    ]);
    node.heapPages = 256;
    await assert.rejects(node.start(), /Out of memory reading .* at offset 30/);
  });
});
