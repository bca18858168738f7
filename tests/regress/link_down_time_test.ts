/** `master_link_down_since_seconds`, by which Sentinel excludes stale replicas, began at each REPLICAOF. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { Replication } from "../../src/replication/node/replication.ts";

Deno.test("a link's down time is -1 until it has been up, and survives a change of master", () =>
  simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0\n");
    const replica = await world.start("replica");
    const follow = async (port: number) => {
      await replica.call("REPLICAOF", master.host, port);
      await world.run(3100);
      return [
        await replica.info("master_link_down_since_seconds"),
        await replica.info("total_disconnect_time_sec"),
      ];
    };
    assert.deepEqual(await follow(1), ["-1", "0"]);
    // The Prometheus gauge, on which alerts depend, counts all the same.
    assert(replica.server!.get(Replication).master!.downMs! > 3000);
    assert.deepEqual(await follow(master.port), [undefined, "0"]);
    assert.deepEqual(await follow(1), ["3", "3"]);
    assert.deepEqual(await follow(2), ["6", "6"]);
    assert.deepEqual(await follow(master.port), [undefined, "6"]);
    await replica.call("REPLICAOF", "NO", "ONE");
    assert.deepEqual(await follow(1), ["-1", "0"]);
  }));
