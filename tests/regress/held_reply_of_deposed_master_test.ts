/** A write's reply that waited outside the reply gate left after its master had been deposed (R12). */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilInSync,
  untilLeads,
} from "../unit/cluster/node/_nodes.ts";

/** Each writes `b` at the first master, and then waits for the second, which has `a`. */
const PIPELINES = {
  "a subscription": "MULTI\nSET b lost\nSUBSCRIBE __keyevent@0__:set\nEXEC\n",
  "a forwarded command": "SET b lost\nGET a\n",
  "a forwarded pipeline": "SET b lost\nGET a\nGET a\n",
};

for (const [name, pipeline] of Object.entries(PIPELINES)) {
  Deno.test(`a lost write is not acknowledged after its reply has waited for ${name}`, async () => {
    await simulate(async (world) => {
      const settings = "cluster-forward yes\nnotify-keyspace-events KEA";
      const [master, other] = await startCluster(world, 2, settings);
      const [heir] = await addReplicas(world, master, 1, settings);
      const client = await master.connect();
      await client.call("GET", "a");
      other.stop();
      for (const { machine } of [heir, world.store]) {
        world.network.separate(master.machine, machine);
      }
      client.postBytes(pipeline);
      await untilLeads(world, heir);
      world.network.heal();
      await untilInSync(world, heir, 2);
      await world.run(200);
      other.goOn();
      assert.equal(await heir.call("GET", "b"), null);
      await assert.rejects(client.reply(), /closed/i);
    });
  });
}
