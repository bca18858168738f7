/** A replica that was killed before its log had a new base restarted with the data from before the full sync. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { fill, inSync } from "../unit/replication/_pair.ts";

for (const end of ["kill", "cutPower"]) {
  Deno.test(`a full sync survives a restart before the rewrite ends: ${end}`, () =>
    simulate(async (world) => {
      const master = await world.start(
        "master",
        "repl-diskless-sync-delay 0\n",
      );
      const replica = await world.start(
        "replica",
        "appendonly yes\nrdb-key-save-delay 100000\n",
      );
      await replica.call("SET", "old", "1");
      await fill(world, master, "key");
      await replica.call("REPLICAOF", master.host, master.port);
      await world.until(
        "the data are loaded",
        async () => await replica.info("master_link_status") === "up",
      );
      assert.equal(await replica.info("aikv_disk_state"), "stale");
      replica[end]();
      await replica.start();
      assert.equal(await replica.digest(), await master.digest());

      // The new log takes over from the snapshot.
      await replica.call("REPLICAOF", master.host, master.port);
      await master.call("SET", "later", "1");
      await inSync(world, master, replica);
      replica.kill();
      await replica.start();
      assert.equal(await replica.digest(), await master.digest());
    }));
}
