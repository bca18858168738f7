/**
 * Clients of a simulated cluster lose nothing while masters are killed and cut off,
 * replicas take their places, and the store is out of reach, wiped or rolled back.
 *
 * `AIKV_PROPERTY_RUNS` sets how many worlds a test makes, `AIKV_TEST_SEED` repeats
 * a run.
 */

import { strict as assert } from "node:assert";
import {
  addReplicas,
  startCluster,
  untilAgreed,
  untilInSync,
} from "../unit/cluster/node/_nodes.ts";
import type { SimulatedServer } from "../_support/simulation/mod.ts";
import { sampled } from "../_support/scale.ts";
import { ClusterCounter } from "./_cluster_counter.ts";
import { loseStore, makeTrouble, stallInScript } from "./_cluster_trouble.ts";
import { CopiesInSync } from "./_copies_in_sync.ts";
import { inWorlds } from "./_worlds.ts";

const FAULTS = sampled(10, 4);
const REPLICAS = 2;
const NO_FILES = 'save ""\n';
const LOG = 'save ""\nappendonly yes\nappendfsync always\n';
const LSM = 'save ""\nstorage-engine lsm\nappendfsync always\n';

for (
  const [name, settings] of [
    ["no files", NO_FILES],
    ["logs", LOG],
    ["LSM stores", LSM],
  ] as const
) {
  Deno.test(`clients lose nothing while replicas take the places of masters (${name})`, async () => {
    let redirections = 0;
    await inWorlds(async (world) => {
      const random = world.random.fork();
      const common =
        `cluster-require-full-coverage no\nbusy-reply-threshold 1\nlua-compile no\n${settings}`;
      const masters = await startCluster(world, 2, common);
      for (const master of masters) {
        await addReplicas(world, master, REPLICAS, common);
      }
      const counters = ["a", "b", "c", "d"].map((key) =>
        new ClusterCounter(world, key)
      );
      let isOver = false;
      const working = counters.map(async (counter) => {
        while (!isOver) {
          await counter.increment();
          await world.run(random.integer(0, 20));
        }
      });
      const copies = new CopiesInSync(world);
      const isDurable = settings !== NO_FILES;
      const trouble = random.fork();
      const kill = (node: SimulatedServer) => {
        if (isDurable || !copies.isNeeded(node)) node.kill();
      };
      for (let fault = 0; fault < FAULTS; fault++) {
        await world.run(trouble.integer(0, 1_000));
        await trouble.pickWeighted([
          [6, makeTrouble],
          [1, stallInScript],
          [isDurable ? 1 : 0, loseStore],
        ])(world, trouble, kill);
      }
      isOver = true;
      await Promise.all(working);
      for (const node of world.servers) {
        await untilInSync(world, node, REPLICAS + 1);
      }
      await untilAgreed(world, world.servers);
      for (const counter of counters) await counter.increment();
      for (const counter of counters) redirections += counter.redirections;
      await world.run(1_000);
      const digests = new Set<string>();
      for (const node of world.servers) digests.add(await node.digest());
      assert.equal(digests.size, masters.length, "copies of a shard differ");
    });
    assert(redirections > 0, "no replica ever led");
  });
}
