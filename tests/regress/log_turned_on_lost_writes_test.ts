/** `CONFIG SET appendonly yes` replied before the log had its base, and a kill lost what followed. */

import { strict as assert } from "node:assert";
import { FileError } from "../../src/base/file_error.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";

const TURN_ON = ["CONFIG", "SET", "appendonly", "yes"];

async function withoutLog(world) {
  const node = await world.start("node", "appendonly no\n");
  await node.call("DEBUG", "POPULATE", 20);
  return node;
}

async function transaction(node, ...commands) {
  const client = await node.connect();
  for (const command of [["MULTI"], ...commands]) await client.call(...command);
  return await client.call("EXEC");
}

function failRewrites({ files }) {
  files.hook = (operation, path) => {
    if (operation === "sync" && /temp-rewrite/.test(path)) {
      throw new FileError("ENOSPC", path, "No space left on device");
    }
  };
}

const WAYS = {
  "alone": (node) => node.call(...TURN_ON),
  "in a transaction": (node) => transaction(node, TURN_ON),
  "behind a snapshot": async (node) => {
    await node.call("BGSAVE");
    await node.call(...TURN_ON);
  },
  "for the second of two clients": async (node) => {
    const [first, second] = [await node.connect(), await node.connect()];
    first.call(...TURN_ON).catch(() => {});
    await second.call(...TURN_ON);
  },
  "in a transaction, after rewrites have failed": async (node, world) => {
    failRewrites(node);
    await assert.rejects(node.call(...TURN_ON), /protects nothing yet/);
    await world.run(2000);
    node.files.hook = () => {};
    await transaction(node, ["CONFIG", "SET", "appendonly", "no"], TURN_ON);
  },
};

for (const [way, turnOn] of Object.entries(WAYS)) {
  Deno.test(`the log protects everything once it is turned on ${way}`, () =>
    simulate(async (world) => {
      const node = await withoutLog(world);
      await turnOn(node, world);
      assert.equal(node.server.get(Storage).watermark.state, "current");
      await node.call("SET", "after", "v");
      node.kill();
      await node.start();
      assert.equal(await node.call("DBSIZE"), 21);
    }));
}

Deno.test("a transaction gets no reply if the base cannot be written", () =>
  simulate(async (world) => {
    const node = await withoutLog(world);
    failRewrites(node);
    await assert.rejects(transaction(node, TURN_ON), /closed/);
  }));

Deno.test("a log whose directory cannot be made stays off", () =>
  simulate(async (world) => {
    const node = await withoutLog(world);
    node.files.failures.set("makeDirectory", "EEXIST");
    await assert.rejects(node.call(...TURN_ON), /no file of that name\.$/);
    assert.equal(await node.info("aof_enabled", "persistence"), "0");
  }));

Deno.test("other clients are served during the wait, and can end it", () =>
  simulate(async (world) => {
    const node = await withoutLog(world);
    await node.call("CONFIG", "SET", "rdb-key-save-delay", 1_000_000);
    await node.call("BGSAVE");
    await node.call("CONFIG", "SET", "rdb-key-save-delay", 0);
    const waiting = assert.rejects(
      (await node.connect()).call(...TURN_ON),
      /was turned off/,
    );
    await world.run(10);
    assert.equal(await node.call("SET", "key", "v"), "OK");
    await node.call("CONFIG", "SET", "appendonly", "no");
    await waiting;
  }));

Deno.test("a cluster replies when every node has its base, or with an error", () =>
  simulate(async (world) => {
    const settings =
      "appendonly no\ncluster-forward yes\ncluster-shared-port 7000\n";
    const [first, other] = await startCluster(world, 2, settings);
    const client = await first.connect(7000);
    other.files.delay = () =>
      new Promise((resolve) => world.after(50, resolve));
    await client.call(...TURN_ON);
    for (const { server } of [first, other]) {
      assert.equal(server.get(Storage).watermark.state, "current");
    }
    await client.call("CONFIG", "SET", "appendonly", "no");
    failRewrites(other);
    await assert.rejects(client.call(...TURN_ON), /has not confirmed/);
  }));
