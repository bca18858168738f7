/** With `swapdb`, the AOF's base had the new data and the old offset, from which writes could be applied twice. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { ENGINES, inSync, startPair } from "../unit/replication/_pair.ts";

Deno.test("the base after a full sync does not have the position of the old data", () =>
  simulate(async (world) => {
    const { master, replica } = await startPair(
      world,
      `${ENGINES.memory}repl-diskless-load swapdb\nrepl-backlog-size 16kb`,
    );
    await master.call("INCR", "counter");
    await inSync(world, master, replica);
    const oldOffset = await replica.info("master_repl_offset");
    replica.kill();
    for (let i = 0; i < 5; i++) {
      await master.call("SET", "large", "x".repeat(100_000));
    }
    await replica.start();
    await inSync(world, master, replica);
    assert.equal(await master.info("sync_full"), "2");
    master.stop();
    replica.kill();
    for (const path of replica.files.contents.keys()) {
      if (path.endsWith(".incr.aof")) replica.files.truncate(path, 0);
    }
    await replica.start();
    assert.equal(await replica.call("EXISTS", "large"), 1);
    assert.notEqual(await replica.info("master_repl_offset"), oldOffset);
  }));
