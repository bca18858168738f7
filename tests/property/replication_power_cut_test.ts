/**
 * Masters and replicas whose power fails at any moment, also in the midst of
 * writing a file. They come back with what their disks had: they may go on from
 * there only where the data and the offset belong together.
 *
 * `AIKV_PROPERTY_RUNS` sets how many worlds a test makes, `AIKV_TEST_SEED` repeats
 * a run.
 */

import { strict as assert } from "node:assert";
import { ReplicationGroup } from "./_replication_group.ts";
import { inWorlds } from "./_worlds.ts";
import { sampled } from "../_support/scale.ts";

const ROUNDS = sampled(4, 2);
const STEPS = 10;
const NAMES = ["one", "two", "three"];

const WAYS_TO_KEEP = {
  "appendfsync always": 'save ""\nappendonly yes\nappendfsync always',
  "appendfsync everysec": 'save ""\nappendonly yes\nappendfsync everysec',
  "a base of commands": 'save ""\nappendonly yes\naof-use-rdb-preamble no',
  "RDB files": "save 1 1",
  "the LSM engine": 'save ""\nstorage-engine lsm',
};

for (const [way, settings] of Object.entries(WAYS_TO_KEEP)) {
  Deno.test(`whoever loses the power, all copies are the same in the end (${way})`, async () => {
    let resumed = 0;
    await inWorlds(async (world) => {
      const group = new ReplicationGroup(world);
      const { random, servers } = group;
      for (const name of NAMES) await world.start(name, settings);
      await group.arrange();
      for (let round = 0; round < ROUNDS; round++) {
        for (let step = 0; step < STEPS; step++) {
          const server = random.pick(servers);
          if (random.chance(0.3)) server.cutPowerAfter(random.integer(0, 60));
          for (const each of servers) {
            await group.write(each, random.integer(0, 20));
          }
          await random.pickWeighted<() => Promise<unknown>>([
            [4, () => Promise.resolve(undefined)],
            [1, () => Promise.resolve(server.cutPower())],
            [1, () => group.order(server, "BGREWRITEAOF")],
            [1, () => group.order(server, "BGSAVE")],
            [2, () => group.failOver()],
            [3, () => group.recover()],
          ])();
          await world.run(random.integer(1, 2_000));
        }
        await group.recover();
        const [master] = await group.arrange();
        await group.assertAgreement(master);
      }
      resumed += group.resumedFromDisk;
    }, 3);
    assert.ok(resumed > 0, "nobody has ever gone on from its disk");
  });
}
