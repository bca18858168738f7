/** After a change of options, a start loaded outdated files, or a new log deleted unread ones. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { CONFIG_FILE } from "../_support/simulation/server.ts";
import { shutDown } from "../unit/cluster/node/_nodes.ts";

const INCR = "appendonlydir/appendonly.aof.1.incr.aof";

function append({ files }, path, text) {
  files.put(path, toBytes(fromBytes(files.readFile(path)) + text));
}

/** The log has `old`, and memory has `new`. */
async function withLogTurnedOff(world) {
  const node = await world.start("node", "appendonly yes\n");
  await node.call("SET", "key", "old");
  await node.call("CONFIG", "SET", "appendonly", "no");
  await node.call("SET", "key", "new");
  return node;
}

for (const engine of ["memory", "lsm"]) {
  Deno.test(`a log that was turned off yields to a later snapshot: ${engine}`, () =>
    simulate(async (world) => {
      const node = await withLogTurnedOff(world);
      append(node, CONFIG_FILE, `storage-engine ${engine}\n`);
      for (let restart = 0; restart < 2; restart++) {
        await shutDown(world, node);
        await node.start();
        assert.equal(await node.call("GET", "key"), "new");
      }
      const kept = engine === "lsm" ? INCR : `${INCR}.orphaned`;
      assert.notEqual(node.files.stat(kept), null);
    }));
}

Deno.test("without a later snapshot, that log is loaded", () =>
  simulate(async (world) => {
    const node = await withLogTurnedOff(world);
    node.kill();
    await node.start();
    assert.equal(await node.call("GET", "key"), "old");
  }));

Deno.test("a log that the operator has edited is loaded once the snapshot is gone", () =>
  simulate(async (world) => {
    const node = await withLogTurnedOff(world);
    await shutDown(world, node);
    append(node, INCR, "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n");
    await assert.rejects(node.start(), /move dump.rdb away/);
    node.files.remove("dump.rdb");
    await node.start();
    assert.deepEqual(await node.call("MGET", "key", "n"), ["old", "1"]);
  }));

for (const command of ["CONFIG SET appendonly yes", "BGREWRITEAOF"]) {
  Deno.test(`${command} keeps a log that was not loaded`, () =>
    simulate(async (world) => {
      const node = await world.start("node", 'save ""\nappendonly yes\n');
      await node.call("SET", "key", "only copy");
      await node.call("CONFIG", "SET", "appendonly", "no");
      await shutDown(world, node);
      append(node, CONFIG_FILE, "appendonly no\n");
      await node.start();
      await node.call(...command.split(" "));
      await world.run(1000);
      await shutDown(world, node);
      for (const path of node.files.contents.keys()) {
        node.files.rename(path, path.replace(".orphaned", ""));
      }
      append(node, CONFIG_FILE, "appendonly yes\n");
      await node.start();
      assert.equal(await node.call("GET", "key"), "only copy");
    }));
}

Deno.test("a replica whose full sync broke off keeps its snapshot", () =>
  simulate(async (world) => {
    const master = await world.start(
      "master",
      "rdb-key-save-delay 100000\nrepl-diskless-sync-delay 0\n",
    );
    await master.call("DEBUG", "POPULATE", 100);
    const node = await world.start(
      "node",
      "save 1 0\nrepl-diskless-load flushdb\n",
    );
    await node.call("SET", "key", "old");
    await node.call("SAVE");
    await node.call("REPLICAOF", master.host, master.port);
    await world.until("it is empty", () => node.server.keyspace.size(0) !== 1);
    master.kill();
    await world.run(3000);
    for (const command of ["SAVE", "BGSAVE", "BGREWRITEAOF"]) {
      await assert.rejects(node.call(command), /ERR/);
    }
    await shutDown(world, node);
    await node.start();
    assert.equal(await node.call("GET", "key"), "old");
  }));

Deno.test("an LSM store with keys beyond `databases` is refused, and kept", () =>
  simulate(async (world) => {
    const node = await world.start("node", "storage-engine lsm\n");
    await node.call("SELECT", 9);
    await node.call("SET", "key", "v");
    await node.call("BGREWRITEAOF");
    await world.run(1000);
    await shutDown(world, node);
    append(node, CONFIG_FILE, "databases 4\n");
    await assert.rejects(node.start(), /set 'databases' to at least 10/);
    append(node, CONFIG_FILE, "databases 10\n");
    await node.start();
    assert.equal(node.server.keyspace.size(9), 1);
  }));

Deno.test("replaying FLUSHALL leaves the snapshot alone", () =>
  simulate(async (world) => {
    const node = await world.start("node", "appendonly yes\n");
    await node.call("FLUSHALL");
    await node.call("SET", "key", "v");
    await shutDown(world, node);
    const saved = node.files.readFile("dump.rdb");
    await node.start();
    assert.deepEqual(node.files.readFile("dump.rdb"), saved);
  }));

Deno.test("writes survive when restarts turn the log off and on again", () =>
  simulate(async (world) => {
    const node = await world.start("node", "appendonly yes\n");
    for (const [count, value] of ["no", "yes", "yes", "no"].entries()) {
      assert.equal(await node.call("INCR", "key"), count + 1);
      await shutDown(world, node);
      append(node, CONFIG_FILE, `appendonly ${value}\n`);
      await node.start();
    }
  }));

Deno.test("writes are refused once the log's base is found to be deleted", () =>
  simulate(async (world) => {
    const node = await world.start("node", "appendonly yes\n");
    node.files.remove("appendonlydir/appendonly.aof.1.base.rdb");
    await node.call("SET", "key", "v");
    await world.run(200);
    await assert.rejects(node.call("SET", "key", "w"), /MISCONF/);
  }));

Deno.test("SIGTERM waits for the log's first base", () =>
  simulate(async (world) => {
    const node = await world.start(
      "node",
      'save ""\nrdb-key-save-delay 100000\n',
    );
    await node.call("DEBUG", "POPULATE", 20);
    await node.call("CONFIG", "SET", "appendonly", "yes");
    node.server.lifecycle.takeSignal("SIGTERM");
    await world.until("it has exited", () => !node.isAlive);
    append(node, CONFIG_FILE, "appendonly yes\n");
    await node.start();
    assert.equal(await node.call("DBSIZE"), 20);
  }));
