/** A master that was shutting down was elected again, dropped its slow replicas and exited. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilLeads,
} from "../unit/cluster/node/_nodes.ts";

for (const when of ["before", "after"]) {
  Deno.test(`a replica that freezes ${when} the handover of a shutdown serves when it thaws`, () =>
    simulate(async (world) => {
      const settings = "cluster-failover-timeout 100";
      const [master] = await startCluster(world, 1, settings);
      const [replica] = await addReplicas(world, master, 1, settings);
      await master.call("SET", "key", "value");
      (await master.connect()).post("SHUTDOWN");
      if (when === "after") await untilLeads(world, replica);
      replica.stop();
      await world.until("the master has exited", () => !master.isAlive);
      replica.goOn();
      await world.run(5000);
      assert.equal(await replica.call("GET", "key"), "value");
    }));
}
