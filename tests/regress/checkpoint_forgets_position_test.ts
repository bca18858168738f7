/** A checkpoint removed the only log file with the position, so a stale replica outranked its master. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";
import { apply } from "../operator/actions/layout.ts";
import { Site } from "../operator/site.ts";
import { drawSwarm } from "../operator/swarm.ts";

const TORN = "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSE";

for (const [engine, tail] of [["lsm", ""], ["lsm", TORN], ["memory", TORN]]) {
  Deno.test(`a master keeps its writes if its new log is ${tail ? "torn" : "empty"}: ${engine}`, () =>
    simulate(async (world) => {
      const swarm = drawSwarm(world.random, 1);
      const site = new Site(world, world.random, { ...swarm, diskDelayMs: 0 });
      site.configuration["storage-engine"] = engine;
      site.configuration["appendonly"] = "yes";
      site.configuration["appendfsync"] = "always";
      const [master, replica] = site.shards[0] = await site.addNodes(2);
      await apply(site);
      await master.call("SET", "key", "old");
      await world.run(200);
      replica.crash("kill");
      await master.call("SET", "key", "new");
      const { files } = master.server;
      const lastLog = () =>
        [...files.contents.keys()].findLast((path) =>
          path.endsWith(".incr.aof")
        );
      const log = lastLog();
      await master.call("BGREWRITEAOF");
      assert(await world.time.runUntil(() => files.stat(log) === null, 1_000));
      master.crash("kill");
      master.server.files.put(lastLog(), new TextEncoder().encode(tail));
      await site.recover();
      assert.equal(await master.call("GET", "key"), "new");
    }));
}
