import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import { startCluster } from "../../cluster/node/_nodes.ts";
import { moveToDisk } from "../../server/changes/observers/_setup.ts";
import { infoOf, run } from "../catalog/_server.ts";
import { assertFeatures, SETTINGS, WRITES } from "./_cases.ts";

const ENGINES = {
  memory: "appendonly yes\nappendfsync always\n",
  LSM: "storage-engine lsm\nmaxmemory 1gb\n",
};

async function write(node) {
  for (const words of WRITES) await node.call(...words);
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  Deno.test(`the query features hold after a restart, on a replica and for a restricted user (${engine})`, () =>
    simulate(async (world) => {
      const master = await world.start("master", SETTINGS + settings);
      await write(master);
      await assertFeatures(await master.connect());
      assert.equal((await infoOf(master, "shapes")).hash_indexing_failures, 1);
      await moveToDisk(world, master);
      master.kill();
      await master.start();
      await assertFeatures(await master.connect());

      await run(master, "ACL SETUSER app on nopass +@search +hello ~app:*");
      const restricted = await master.connect();
      await run(restricted, "AUTH app any");
      await assertFeatures(restricted);

      const replica = await world.start("replica", SETTINGS + settings);
      await replica.call("REPLICAOF", master.host, master.port);
      await world.until(
        "the replica has the data",
        async () => await replica.info("master_link_status") === "up",
      );
      await assertFeatures(await replica.connect());
    }));
}

Deno.test("the query features hold at every node of a cluster", () =>
  simulate(async (world) => {
    const masters = await startCluster(
      world,
      2,
      `${SETTINGS}cluster-forward yes\n`,
    );
    await write(masters[0]);
    for (const node of masters) await assertFeatures(await node.connect());
  }));
