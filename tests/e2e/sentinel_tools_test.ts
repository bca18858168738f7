/** The tools recognize a cluster on the port that looks standalone, and take all of its shards. */

import assert from "node:assert/strict";
import { TestCluster } from "../_support/cluster.ts";
import { startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, urlOf } from "./_backup.ts";
import { run } from "./_local_cluster.ts";
import { follow } from "./_moving.ts";
import { openSentinelPort } from "./_sentinel_shard.ts";

/** They are in different shards. */
const KEYS = ["a", "b"];

async function startShards(): Promise<TestCluster> {
  const cluster = await TestCluster.create(2, {
    options: ["--cluster-forward", "yes"],
  });
  for (const node of cluster.nodes) await openSentinelPort(node);
  return cluster;
}

Deno.test("aikv-cluster, aikv-backup and aikv-follow take both shards behind Sentinel's master", async () => {
  await using source = await startShards();
  await using target = await startShards();
  const [[from], [to]] = [source.nodes, target.nodes];
  using old = await from.connect();
  using fresh = await to.connect();
  await old.call("MSET", ...KEYS.flatMap((key) => [key, key]));
  assert.match(String(await old.call("INFO")), /cluster_enabled:0/);

  const { text } = await run("status", "--node", `127.0.0.1:${from.port}`);
  for (const { port } of source.nodes) assert(text.includes(`:${port}`), text);

  const archive = new TestArchive(await temporaryDirectory());
  await archive.expect(0, "snapshot", "--from", urlOf(from));
  await archive.expect(0, "restore", "--to", urlOf(to));
  assert.deepEqual(await fresh.call("MGET", ...KEYS), KEYS);
  await fresh.call("FLUSHALL");

  const moved = await follow(from, to, "--switch");
  assert.equal(moved.code, 0, moved.text);
  assert.deepEqual(await fresh.call("MGET", ...KEYS), KEYS);

  await using single = await startServer();
  using client = await single.connect();
  const joined = await follow(to, single, "--switch");
  assert.equal(joined.code, 0, joined.text);
  assert.deepEqual(await client.call("MGET", ...KEYS), KEYS);
});
