/** A cluster's search definitions are in no replication stream, so backups record them apart. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { sleep, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, untilArchived } from "./_backup.ts";

Deno.test("a cluster is restored with the indexes that it had at that time", async () => {
  await using cluster = await TestCluster.create(2, {
    options: ["--cluster-forward", "yes"],
  });
  await using target = await startServer();
  const [node] = cluster.nodes;
  using client = await node.connect();
  using restored = await target.connect();
  await client.call("FT.CREATE", "first", "SCHEMA", "t", "TEXT");
  const archive = new TestArchive(await temporaryDirectory());
  await using backup = archive.follow(node);
  await backup.untilPrinted(/can be restored/);
  // The changes wait at the servers, and are read together.
  backup.signal("SIGSTOP");
  await client.call("FT.CREATE", "second", "SCHEMA", "t", "TEXT");
  await client.call("HSET", "k", "t", "word");
  const betweenMs = Date.now();
  await sleep(5);
  await client.call("FT.DROPINDEX", "first");
  backup.signal("SIGCONT");
  const endMs = await untilArchived(node, backup);
  await archive.restore(target, betweenMs);
  assert.deepEqual(await restored.call("FT._LIST"), ["first", "second"]);
  await archive.restore(target, endMs);
  assert.deepEqual(await restored.call("FT._LIST"), ["second"]);
  assert.deepEqual(
    await restored.call("FT.SEARCH", "second", "word", "NOCONTENT"),
    [1, "k"],
  );
});
