/** A replica whose data differed from its master's counted as in sync, and could be elected. */

import assert from "node:assert/strict";
import { diverge } from "../_support/consistency.ts";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  roleOf,
  startCluster,
  untilInSync,
  untilLeads,
  untilLogged,
} from "../unit/cluster/node/_nodes.ts";

Deno.test("a replica that lacks a key is found, and is not elected until it has resynchronized", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    await diverge(master, "SET", "key", "value");
    await untilLogged(world, master, /differs from its master in slot 12539/);
    assert.equal(await replica.info("cluster_node_inconsistent"), "1");
    master.stop();
    await world.run(20_000);
    assert.equal(await roleOf(replica), "slave");
    master.goOn();
    await world.run(2000);

    assert.equal(await replica.call("CLUSTER", "RESYNC"), "OK");
    await world.until(
      "the finding is cleared",
      async () => await replica.info("cluster_node_inconsistent") === "0",
    );
    assert.equal(await replica.info("cluster_compare_differing_slots"), "");
    // The in-sync set names the former copy until the new one has caught up.
    await world.run(2000);
    await untilInSync(world, master, 2);
    master.kill();
    await untilLeads(world, replica);
    assert.equal(await replica.call("GET", "key"), "value");
  }));

Deno.test("a write that a script keeps from replicas on purpose does not prevent a failover", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    const script = "redis.set_repl(redis.REPL_AOF) redis.call('INCR', KEYS[1])";
    await master.call("EVAL", script, 1, "key");
    await world.run(30_000);
    master.kill();
    await untilLeads(world, replica);
  }));
