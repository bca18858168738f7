/** A start that converted its files forgot their replication offset, so a stale node was elected. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { CONFIG_FILE } from "../_support/simulation/server.ts";
import {
  addReplicas,
  shutDown,
  startCluster,
  untilAgreed,
} from "../unit/cluster/node/_nodes.ts";

for (
  const [before, change] of [
    ["", "appendonly yes"],
    ["", "storage-engine lsm"],
    ["appendonly yes", "storage-engine lsm"],
  ]
) {
  Deno.test(`the newest copy leads after a restart with ${change}, from ${before || "snapshots"}`, () =>
    simulate(async (world) => {
      const [master] = await startCluster(world, 1, `${before}\n`);
      const [replica] = await addReplicas(world, master, 1, `${before}\n`);
      for (const node of [replica, master]) {
        await master.call("INCR", "key");
        await shutDown(world, node);
      }
      const text = fromBytes(master.files.readFile(CONFIG_FILE));
      master.files.put(CONFIG_FILE, toBytes(`${text}${change}\n`));
      // The converted files have the offset from the first moment.
      await master.start();
      master.cutPower();
      for (const node of [replica, master]) await node.start();
      await untilAgreed(world, [master, replica]);
      assert.equal(await master.call("GET", "key"), "2");
    }));
}
