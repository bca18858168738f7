/** A shard commits by offsets in its stream, so its master needs the stream even without replicas. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";

Deno.test("a cluster's master without replicas still replies after repl-backlog-ttl", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1, "appendonly yes");
    await master.call("SET", "key", "early");
    master.advance(3_601_000);
    await world.run(2_000);
    assert.equal(await master.call("SET", "key", "late"), "OK");
    assert.equal(await master.info("repl_backlog_active"), "1");
  }));
