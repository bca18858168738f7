/** A node that was restarted with a mistyped `cluster-store` replicated on without a word. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";
import { SimulatedStore } from "../_support/simulation/store.ts";
import {
  addReplicas,
  roleOf,
  startCluster,
  untilLogged,
} from "../unit/cluster/node/_nodes.ts";

const SETTINGS = "appendonly yes\n";
const WARNING = /cannot be elected.*the same cluster-store/;

for (const role of ["master", "replica"]) {
  Deno.test(`a ${role} that is restarted with another store says so, and never leads`, () =>
    simulate(async (world) => {
      const [master] = await startCluster(world, 1, SETTINGS);
      const nodes = [master, ...await addReplicas(world, master, 2, SETTINGS)];
      await master.call("SET", "key", "value");
      const [stray] = nodes.splice(role === "master" ? 0 : 1, 1);
      stray.kill();
      world.store.open = SimulatedStore.prototype.open
        .bind(new SimulatedStore(world.network));
      await stray.start();
      await untilLogged(world, stray, WARNING);

      for (const { machine } of nodes) {
        world.network.separate(stray.machine, machine);
      }
      await world.run(15_000);
      assert.equal(await roleOf(stray), "slave");
      const roles = await Promise.all(nodes.map(roleOf));
      const leader = nodes[roles.indexOf("master")];
      assert.equal(await leader.call("APPEND", "key", "s"), 6);
      assert(!nodes.some(({ log }) => log.some((line) => WARNING.test(line))));
    }));
}
