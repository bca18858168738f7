import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import { startCluster } from "../../cluster/node/_nodes.ts";
import { run, serverTest } from "../catalog/_server.ts";

const CREATE = "FT.CREATE i PREFIX 1 t: TEMPORARY 5 SCHEMA f TEXT";

async function expiresAfterLastUse(world, node) {
  await run(node, CREATE);
  await run(node, "SET other kept");
  for (let n = 0; n < 20; n++) await run(node, `HSET t:${n} f word`);
  // In a cluster, each of these reaches one shard only or all.
  for (
    const use of ["HSET t:0 f again", "HSET t:0 f more", "FT.SEARCH i word"]
  ) {
    await world.run(3000);
    await run(node, use);
    assert.equal(await run(node, "DBSIZE"), 21, use);
  }
  await world.run(4000);
  assert.deepEqual(await run(node, "FT._LIST"), ["i"]);
  await world.run(4000);
  assert.deepEqual(await run(node, "FT._LIST"), []);
  assert.deepEqual(await run(node, "KEYS *"), ["other"]);
}

for (
  const settings of ["appendonly yes\n", "storage-engine lsm\nmaxmemory 1gb\n"]
) {
  serverTest(
    `a temporary index goes with its keys, also from a replica and the log (${
      settings.split("\n")[0]
    })`,
    async (master, world) => {
      const replica = await world.start("replica", 'save ""\n');
      await replica.call("REPLICAOF", master.host, master.port);
      await expiresAfterLastUse(world, master);
      master.kill();
      await master.start();
      for (const node of [replica, master]) {
        assert.deepEqual(await run(node, "FT._LIST"), []);
        assert.equal(await run(node, "DBSIZE"), 1);
      }
    },
    `${settings}repl-diskless-sync-delay 0\n`,
  );
}

Deno.test("in a cluster, a use at one shard keeps a temporary index at all", () =>
  simulate(async (world) => {
    const [node] = await startCluster(
      world,
      2,
      'save ""\ncluster-forward yes\n',
    );
    await expiresAfterLastUse(world, node);
  }));
