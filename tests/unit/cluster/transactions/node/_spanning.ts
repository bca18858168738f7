/** A simulated cluster of three shards, and keys in each. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { ForwardingCluster } from "../../forwarding/node/_cluster.ts";

/** Runs a test with a client of the first node, and checks that no transaction is left. */
export function spanning(name: string, run, settings = "") {
  Deno.test(name, async () => {
    await simulate(async (world) => {
      const cluster = await ForwardingCluster.start(world, 3, settings);
      const { servers } = cluster;
      const keys = [0, 1, 2].map((index) => keyOf(cluster, index));
      const client = await servers[0].connect();
      await run({ world, cluster, servers, keys, client });
      await world.run(2500);
      for (const server of world.servers.filter(({ isAlive }) => isAlive)) {
        for (const field of ["active", "records", "lock_waiters"]) {
          const value = await server.info(`cluster_transactions_${field}`);
          assert.equal(value, "0", `${field} on ${server.name}`);
        }
      }
    });
  });
}

/** A key without a hash tag. */
export function keyOf(cluster: ForwardingCluster, index: number) {
  return cluster.key(index).replace(/^\{(.*)\}.*/, "$1");
}
