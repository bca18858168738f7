/** After restarts, tiny transactions "exceeded the limit", and keys were "being migrated" on one shard. */

import { strict as assert } from "node:assert";
import { Storage } from "../../src/persistence/node/storage.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

const DURABLE = "appendonly yes\ncluster-require-full-coverage no";

spanning(
  "a transaction that waits for one in doubt is told of the locks",
  async ({ world, servers, keys: [a, b, c], client }) => {
    const shards = servers.slice(1);
    for (const { machine } of shards) {
      world.network.setQuality(servers[0].machine, machine, { latencyMs: 20 });
    }
    client.post("MSET", b, "new", c, "new");
    const prepared = () =>
      shards.find(({ server }) => server.get(Storage).ledger.prepared.size);
    assert.ok(await world.time.runUntil(() => !!prepared(), 1000));
    const key = prepared() === servers[1] ? b : c;
    const decider = shards.find((one) => one !== prepared());
    decider.stop();
    await assert.rejects(
      servers[0].call("MSET", a, 1, key, 1),
      /BUSY .* waited too long for locked keys/,
    );
    decider.kill();
    await decider.start();
    assert.equal(await servers[0].call("MSET", a, 1, key, 1), "OK");
  },
  DURABLE,
);

/** Restarts the only node, and cuts it off from the store when it has just been elected. */
async function restartUntilElected(world) {
  const [node] = await startCluster(
    world,
    1,
    `${DURABLE}\ncluster-forward yes`,
  );
  await node.call("RPUSH", "list", "1");
  await node.call("SET", "key", "value");
  world.network.setQuality(node.machine, world.store.machine, { latencyMs: 5 });
  node.kill();
  await node.start();
  const client = await node.connect();
  const isElected = () => node.server.cluster.routing.holds.keepsWrites(0);
  assert.ok(await world.time.runUntil(isElected, 20_000));
  world.network.separate(node.machine, world.store.machine);
  return client;
}

Deno.test("a script waits until a new master has read its slots", () =>
  simulate(async (world) => {
    const client = await restartUntilElected(world);
    client.post("EVAL", "return redis.call('GET', 'key')", 0);
    await world.run(100);
    world.network.heal();
    assert.equal(await client.reply(), "value");
  }));

Deno.test("a transaction at a master that cannot read its slots is not told of a migration", () =>
  simulate(async (world) => {
    const client = await restartUntilElected(world);
    await assert.rejects(
      client.call("SORT", "list", "BY", "w*"),
      /CLUSTERDOWN/,
    );
  }));
