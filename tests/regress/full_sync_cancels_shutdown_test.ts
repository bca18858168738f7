/** A removed replica discarded its keys during its final snapshot, which made the shutdown fail. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  startCluster,
  untilLogged,
} from "../unit/cluster/node/_nodes.ts";

Deno.test("a replica that has just been removed ends at SIGTERM", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    for (let key = 0; key < 40; key++) await master.call("SET", key, "v");
    await replica.call("CONFIG", "SET", "save", "3600 1");
    await replica.call("CONFIG", "SET", "rdb-key-save-delay", 100_000);
    await master.call("CLUSTER", "FORGET", await nodeIdOf(replica));
    await untilLogged(world, replica, /was removed from the cluster/);
    replica.server.lifecycle.takeSignal("SIGTERM");
    await untilLogged(world, replica, /ready to exit|shutdown failed/);
    assert(!replica.isAlive || replica.server.state.isEnding);
    await untilLogged(world, replica, /DB saved on disk/);
  }));
