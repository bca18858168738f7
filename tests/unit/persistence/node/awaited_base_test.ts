/** Writes and saves that wait for a base of the log: after a promotion, and for a checkpoint. */

import { strict as assert } from "node:assert";
import { FileError } from "../../../../src/base/file_error.ts";
import { simulate } from "../../../_support/simulation/mod.ts";

const WRITES = [
  ["SET", "plain", "v"],
  ["EVAL", "return redis.call('SET', 'script', 'v')", 0],
];

async function synced(world, policy, prepare = (_node) => {}) {
  const master = await world.start(
    "master",
    'save ""\nrepl-diskless-sync-delay 0\n',
  );
  for (let n = 0; n < 20; n++) await master.call("SET", `key:${n}`, n);
  const node = await world.start(
    "replica",
    `save ""\nappendonly yes\nappendfsync ${policy}\nrdb-key-save-delay 100000\n`,
  );
  prepare(node);
  await node.call("REPLICAOF", master.host, master.port);
  while (!/link_status:up/.test(await node.call("INFO", "replication"))) {
    await world.run(10);
  }
  return node;
}

async function promoted(...parts) {
  const node = await synced(...parts);
  await node.call("REPLICAOF", "NO", "ONE");
  return node;
}

const isRewriting = async (node) =>
  /aof_rewrite_in_progress:1/.test(await node.call("INFO", "persistence"));

for (
  const [policy, write] of [
    ["always", WRITES[0]],
    ["always", WRITES[1]],
    ["no", WRITES[0]],
  ]
) {
  Deno.test(`under ${policy}, ${write[0]} waits for the base and survives a kill`, () =>
    simulate(async (world) => {
      const node = await promoted(world, policy);
      assert.equal(await node.call("GET", "key:1"), "1");
      assert.ok(await isRewriting(node));
      assert.equal(await node.call(...write), "OK");
      node.kill();
      await node.start();
      assert.equal(await node.call("DBSIZE"), 21);
    }));
}

Deno.test("under always, a transaction that promotes cannot write", () =>
  simulate(async (world) => {
    const node = await synced(world, "always");
    await node.call("CONFIG", "SET", "replica-read-only", "no");
    const client = await node.connect();
    for (const command of [["MULTI"], ["REPLICAOF", "NO", "ONE"], ...WRITES]) {
      await client.call(...command);
    }
    const [, ...errors] = await client.call("EXEC");
    assert.deepEqual(errors.map((one) => /MISCONF/.test(one)), [true, true]);
    assert.equal(await node.call("DBSIZE"), 20);
  }));

for (const [policy, waits] of [["always", true], ["everysec", false]]) {
  Deno.test(`when the log is turned on under ${policy}, writes ${waits ? "wait" : "do not wait"} for its base`, () =>
    simulate(async (world) => {
      const node = await world.start(
        "node",
        `appendfsync ${policy}\nrdb-key-save-delay 100000\n`,
      );
      await node.call("DEBUG", "POPULATE", 20);
      await node.call("CONFIG", "SET", "appendonly", "yes");
      assert.equal(await node.call(...WRITES[0]), "OK");
      assert.equal(
        await node.info("aikv_disk_state"),
        waits ? "current" : "incomplete",
      );
    }));
}

Deno.test("under always, writes fail while the base cannot be written", () =>
  simulate(async (world) => {
    const node = await promoted(world, "always", ({ files }) => {
      files.hook = (operation, path) => {
        if (operation === "write" && /temp-rewrite/.test(path)) {
          throw new FileError("ENOSPC", path, "No space left on device");
        }
      };
    });
    await assert.rejects(node.call(...WRITES[0]), /MISCONF/);
    await node.call("CONFIG", "SET", "appendonly", "no");
    assert.equal(await node.call(...WRITES[0]), "OK");
  }));

Deno.test("with the LSM engine, a save fails if the log cannot be written", () =>
  simulate(async (world) => {
    const node = await world.start(
      "node",
      'save ""\nstorage-engine lsm\nappendfsync no\n',
    );
    node.files.roomBytes = 0;
    await assert.rejects(node.call("SET", "key", "v"));
    await node.call("BGSAVE");
    await world.run(5000);
    assert.match(
      await node.call("INFO", "persistence"),
      /rdb_bgsave_in_progress:0[^]*rdb_last_bgsave_status:err/,
    );
  }));
