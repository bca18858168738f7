/** Point-in-time restore of a cluster under load, across failovers and slot migrations. */

import { strict as assert } from "node:assert";
import { moveSlot, nodeIdOf, TestCluster } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { scaled, startServer, type TestServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import {
  Ledger,
  makeMistake,
  TestArchive,
  untilArchived,
} from "../e2e/_backup.ts";

const OPTIONS = ["--repl-backlog-size", "16384", "--save", ""];

/** Migrates slots atomically; resolves to the time at which the source had given them up. */
async function migrate(
  cluster: TestCluster,
  [first, last]: readonly number[],
  target: TestServer,
): Promise<number> {
  using from = await (await cluster.masterOf(first)).connect();
  using to = await target.connect();
  const range = ["SLOTSRANGE", first, last, "NODE", await nodeIdOf(to)];
  await from.call("CLUSTER", "MIGRATESLOTS", ...range);
  await until(
    "the slots have moved",
    async () => await cluster.masterOf(first) === target,
  );
  const timeMs = Date.now();
  await cluster.settle();
  return timeMs;
}

Deno.test("memory: a cluster is restored across a kill of the backup and a failover, into a larger one", async () => {
  await using cluster = await TestCluster.create(2, { options: OPTIONS });
  await cluster.addReplicas();
  const [, survivor] = cluster.nodes;
  const archive = new TestArchive(await temporaryDirectory());
  await using ledger = new Ledger(cluster.nodes);
  await using doomed = archive.follow(survivor);
  await untilArchived(cluster.nodes[2], doomed);
  await doomed.end("SIGKILL");
  await ledger.advance();
  // Only the replica will have the writes of this time, and know it.
  const unreadMs = Date.now();
  await ledger.advance();
  await cluster.killMaster(0);
  await using backup = archive.follow(survivor);
  await untilArchived(survivor, backup);
  const masters = [await cluster.masterOf(0), await cluster.masterOf(16383)];
  const mistakeMs = await makeMistake(ledger, masters);
  await untilArchived(survivor, backup);
  await archive.restore(survivor, mistakeMs);
  await ledger.assertRestored(cluster.nodes, mistakeMs);
  assert.deepEqual((await archive.list()).gaps, []);
  await using larger = await TestCluster.create(3);
  await archive.restore(larger.nodes[0], unreadMs);
  await ledger.assertRestored(larger.nodes, unreadMs);
});

Deno.test("lsm: no key is lost or doubled while a shard is added and slots migrate", async () => {
  await using cluster = await TestCluster.create(2, {
    options: [...OPTIONS, "--storage-engine", "lsm"],
  });
  const [first, second] = cluster.nodes;
  const archive = new TestArchive(await temporaryDirectory());
  await using ledger = new Ledger(cluster.nodes);
  await using backup = archive.follow(first, "--compress");
  await untilArchived(first, backup);
  const third = await cluster.add();
  using client = await third.connect();
  await client.call("CLUSTER", "MEET", "127.0.0.1", first.port);
  await cluster.settle();
  await backup.untilPrinted(/(is complete[^]*){3}/);
  const times = [await migrate(cluster, [0, 4000], third)];
  for (let rounds = scaled(1) - 1; rounds > 0; rounds--) {
    times.push(await migrate(cluster, [0, 4000], second));
    times.push(await migrate(cluster, [0, 4000], third));
  }
  await moveSlot(Ledger.slots().find((slot) => slot > 8192)!, second, third);
  const mistakeMs = await makeMistake(ledger, cluster.nodes);
  await untilArchived(first, backup);
  await archive.restore(first, mistakeMs);
  await ledger.assertRestored(cluster.nodes, mistakeMs);
  assert.deepEqual((await archive.list()).gaps, []);
  await using single = await startServer();
  for (const timeMs of times) {
    await archive.restore(single, timeMs);
    await ledger.assertRestored([single], timeMs);
  }
});
