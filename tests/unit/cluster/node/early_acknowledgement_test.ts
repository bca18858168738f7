/** A replica acknowledges small writes on receipt, and applies them before that can matter (R38). */

import { strict as assert } from "node:assert";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { Replication } from "../../../../src/replication/node/replication.ts";
import { simulate } from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilInSync,
  untilLeads,
  untilLogged,
} from "./_nodes.ts";

/** Runs a test with a master and its only replica. */
function withShard(settings: string, test): Promise<void> {
  return simulate(async (world) => {
    const all = `appendonly yes\n${settings}`;
    const [master] = await startCluster(world, 1, all);
    const [replica] = await addReplicas(world, master, 1, all);
    await replica.call("READONLY");
    await world.run(1000 + world.random.integer(0, 100));
    await test(world, master, replica);
  });
}

const streamOf = (node) => node.server.get(Replication).output;

const lagOf = (master, replica) =>
  streamOf(master).offset - streamOf(replica).offset;

/** Counts up until the replica has not applied an acknowledged write, and returns the count. */
async function countAhead(master, replica): Promise<string> {
  for (let round = 0; round < 20; round++) {
    const count = await master.call("INCR", "count");
    if (lagOf(master, replica) > 0) return String(count);
  }
  assert.fail("the replica has applied each write before its reply");
}

const copyOf = (node) =>
  JSON.parse(new TextDecoder().decode(node.files.readFile("nodes.conf.shard")))
    .copy;

Deno.test("a read on a replica finds every acknowledged write", () =>
  withShard("", async (_, master, replica) => {
    for (let round = 0; round < 50; round++) {
      const count = await countAhead(master, replica);
      assert.equal(await replica.call("GET", "count"), count);
    }
  }));

Deno.test("without readers, writes are applied by the next heartbeat or after 32 KiB", () =>
  withShard("", async (world, master, replica) => {
    await countAhead(master, replica);
    await world.run(250);
    assert.equal(lagOf(master, replica), 0);
    for (let round = 0; round < 50; round++) {
      await master.call("SET", "key", "x".repeat(10_000));
      assert(lagOf(master, replica) < 32 * 1024);
    }
  }));

for (const fault of ["kill", "cutPower"]) {
  Deno.test(`a replica takes over with the writes that it had not applied: ${fault}`, () =>
    withShard("", async (world, master, replica) => {
      const count = await countAhead(master, replica);
      master[fault]();
      // A client's turn would apply them.
      await untilLogged(world, replica, /master of its shard in epoch 2/);
      assert.equal(await replica.call("GET", "count"), count);
    }));
}

Deno.test("a replica that is stopped by a signal keeps those writes", () =>
  withShard("", async (world, master, replica) => {
    const count = await countAhead(master, replica);
    replica.server.lifecycle.takeSignal("SIGTERM");
    master.cutPower();
    await world.until("the replica has ended", () => !replica.isAlive);
    await replica.start();
    await replica.call("CLUSTER", "FAILOVER", "TAKEOVER");
    await untilLeads(world, replica);
    assert.equal(await replica.call("GET", "count"), count);
  }));

Deno.test("a halt applies those writes at once", () =>
  withShard("", async (_, master, replica) => {
    await countAhead(master, replica);
    replica.server.halt(true);
    assert.equal(lagOf(master, replica), 0);
  }));

Deno.test("a replica that cannot apply an acknowledged write gives up its copy number", () =>
  withShard("", async (world, master, replica) => {
    await master.call("SET", "text", "a");
    let copy, count;
    // A command that arrives in two pieces fails before it is acknowledged.
    do {
      await untilInSync(world, master, 2);
      await world.run(1000);
      replica.log.length = 0;
      copy = copyOf(replica);
      await master.call("DEBUG", "REPLICATE", "INCR", "text");
      count = String(await master.call("INCR", "count"));
    } while (replica.log.some((line) => /cannot be applied/.test(line)));
    master.stop();
    await untilLogged(world, replica, /cannot be applied/);
    assert.notEqual(copyOf(replica), copy);
    await world.run(3000);
    assert.equal(await replica.info("role"), "slave");
    master.goOn();
    await untilInSync(world, master, 2);
    await world.run(3000);
    assert.equal(await master.call("GET", "count"), count);
    assert.equal(await replica.digest(), await master.digest());
  }));

Deno.test("a backup's time index has a write from its acknowledgement on", () =>
  withShard("", async (_, master, replica) => {
    await countAhead(master, replica);
    assert.equal(streamOf(replica).times.lastOffset, streamOf(master).offset);
  }));

Deno.test("WAIT does not wait for a heartbeat", () =>
  withShard("", async (world, master, replica) => {
    for (let round = 0; round < 10; round++) {
      await countAhead(master, replica);
      const startMs = world.time.nowMs;
      assert.equal(await master.call("WAIT", 1, 0), 1);
      assert(world.time.nowMs - startMs < 20);
    }
  }));

const REASONS_TO_APPLY = {
  "syncs each write": ["CONFIG", "SET", "appendfsync", "always"],
  "must be a second copy": ["CONFIG", "SET", "cluster-min-in-sync", 2],
  "has a subscriber": ["SUBSCRIBE", "channel"],
  "has a monitor": ["MONITOR"],
  "has a blocked reader": ["XREAD", "BLOCK", 0, "STREAMS", "stream", "$"],
  "has a client that caches": ["CLIENT", "TRACKING", "ON", "BCAST"],
  "has a replica of its own": ["PSYNC", "?", -1],
};

for (const [what, command] of Object.entries(REASONS_TO_APPLY)) {
  Deno.test(`a replica that ${what} applies a write before it acknowledges it`, () =>
    withShard("", async (world, master, replica) => {
      const client = await replica.connect();
      await client.call("READONLY");
      client.post(...command);
      await world.run(100);
      for (let round = 0; round < 20; round++) {
        await master.call("INCR", "count");
        assert.equal(lagOf(master, replica), 0);
      }
    }));
}

Deno.test("a replica that reloads its log meanwhile misses no write", () =>
  withShard("", async (world, master, replica) => {
    const writer = await master.connect();
    for (let index = 0; index < 30_000; index++) writer.post("INCR", "count");
    await writer.takeReplies(30_000);
    const admin = await replica.connect();
    for (let round = 0; round < 4; round++) {
      admin.post("DEBUG", "LOADAOF");
      for (let index = 0; index < 20; index++) {
        await master.call("INCR", "count");
      }
      assert.equal(await admin.reply(), "OK");
    }
    await world.run(2000);
    assert.equal(await replica.call("GET", "count"), "30080");
  }));

Deno.test("a paused replica acknowledges nothing", () =>
  withShard("", async (world, master, replica) => {
    await countAhead(master, replica);
    await replica.call("CLIENT", "PAUSE", 100, "WRITE");
    const startMs = world.time.nowMs;
    await master.call("INCR", "count");
    assert(world.time.nowMs - startMs > 80);
  }));

Deno.test("concurrent writes share writes of the master's log, and each is there before its reply", () =>
  withShard("", async (_, master) => {
    const { writer } = master.server.get(Storage).appendOnly;
    const { file } = writer;
    const write = file.write;
    let log = "";
    let writeCount = 0;
    file.write = (feed) => {
      log += fromBytes(feed.bytes);
      writeCount++;
      write.call(file, feed);
    };
    const [CLIENTS, ROUNDS] = [16, 20];
    await Promise.all(Array.from({ length: CLIENTS }, async (_, id) => {
      const client = await master.connect();
      for (let round = 0; round < ROUNDS; round++) {
        await client.call("SET", "key", `<${id}.${round}>`);
        assert(log.includes(`<${id}.${round}>`));
      }
    }));
    assert(writeCount < 0.75 * CLIENTS * ROUNDS, `${writeCount} writes`);
  }));
