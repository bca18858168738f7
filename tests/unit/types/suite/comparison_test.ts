/** Replicas agree with their master on values of every type, however each node stores them. */

import assert from "node:assert/strict";
import {
  assertNoAlarm,
  compare,
  diverge,
} from "../../../_support/consistency.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import {
  addReplicas,
  startCluster,
  untilInSync,
  untilLeads,
} from "../../cluster/node/_nodes.ts";
import { largeValue } from "./_large.ts";
import {
  ENGINES,
  pipeline,
  populate,
  simulateEachType,
  write,
} from "./_simulated.ts";

const STORES = {
  "the LSM store": `${ENGINES.lsm}lsm-paging-threshold 1kb\n`,
  "the second tier": `${ENGINES.memory}first-tier-size 1\n`,
};

for (const [store, settings] of Object.entries(STORES)) {
  simulateEachType(
    `a comparison with a copy in ${store} finds only real differences`,
    async (world, fixture) => {
      const thresholds = Object.entries(fixture.lowThresholds ?? {}).map((
        pair,
      ) => `${pair.join(" ")}\n`);
      const [plain] = await startCluster(world, 1, ENGINES.memory);
      await populate(plain, fixture);
      const [other] = await addReplicas(
        world,
        plain,
        1,
        settings + thresholds.join(""),
      );
      await compare(world, plain);
      await write(world, plain, fixture);
      await pipeline(plain, [...largeValue(fixture, "large", 800_000)]);
      await compare(world, plain);

      await other.call("CLUSTER", "FAILOVER");
      await untilLeads(world, other);
      await untilInSync(world, other, 2);
      await write(world, other, fixture);
      if (other.server!.engine.evictsToDisk) {
        await checkpoint(world, other);
        await other.call("LSM", "EVICT");
      }
      await compare(world, other);
      assertNoAlarm(world.servers);

      await diverge(other, ...fixture.touches("large").write.split(" "));
      await compare(world, other);
      assert.equal(
        await plain.info("cluster_compare_differing_slots"),
        String(await plain.call("CLUSTER", "KEYSLOT", "large")),
      );
    },
  );
}
