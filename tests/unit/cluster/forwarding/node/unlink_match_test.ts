/** UNLINKMATCH in a cluster, and a forwarded SCAN that finds nothing. */

import { strict as assert } from "node:assert";
import { slotOfKey } from "../../../../_support/slots.ts";
import { ask, DIRECT_PORT, inCluster } from "../../catalog/_catalog.ts";
import { addReplicas, untilLeads } from "../../node/_nodes.ts";

const DOOMED = [
  ...Array.from({ length: 6000 }, (_, at) => `a:${at}`),
  ...Array.from({ length: 30 }, (_, at) => `a:{crowded}${at}`),
];
const KEPT = ["b:1", "b:2", "b:3", "b:{crowded}"];
const CROWDED = slotOfKey("crowded");

async function fill(node) {
  await node.call("MSET", ...[...DOOMED, ...KEPT].flatMap((key) => [key, 1]));
}

async function assertOnlyKept(node) {
  assert.deepEqual((await node.call("KEYS", "*")).toSorted(), KEPT);
}

for (const settings of ["storage-engine memory", "storage-engine lsm"]) {
  inCluster(
    `UNLINKMATCH covers all shards while slots change hands (${settings})`,
    async ({ world, servers, give }) => {
      await fill(servers[0]);
      world.network.setQuality(servers[0].machine, servers[1].machine, {
        latencyMs: 100,
      });
      const deleted = ask(servers[0], ["UNLINKMATCH a:*"]);
      await world.run(150);
      // These slots go to a shard that the command has passed already.
      await give(servers[0], 11000, 13000);
      assert.equal(await deleted, DOOMED.length);
      await assertOnlyKept(servers[0]);
    },
    settings,
  );
}

inCluster(
  "UNLINKMATCH finds both halves of a slot that moves key by key",
  async ({ servers, cluster }) => {
    await fill(servers[0]);
    let batches = 0;
    await cluster.move(CROWDED, (cluster.owners[CROWDED] + 1) % 3, async () => {
      if (batches++ !== 4) return;
      assert.equal(await ask(servers[0], ["UNLINKMATCH a:*"]), DOOMED.length);
    });
    await assertOnlyKept(servers[0]);
  },
);

inCluster(
  "on a direct port UNLINKMATCH covers one shard, and never redirects",
  async ({ servers, cluster }) => {
    await fill(servers[0]);
    const at = (cluster.owners[CROWDED] + 1) % 3;
    const unlink = () => ask(servers[at], ["UNLINKMATCH a:*"], DIRECT_PORT);
    const own = DOOMED.filter((key) => cluster.owners[slotOfKey(key)] === at);
    assert.equal(await unlink(), own.length);
    let batches = 0;
    await cluster.move(CROWDED, at, async () => {
      if (batches++ === 4) assert.match(await unlink(), /^-TRYAGAIN/);
    });
    assert.ok(await unlink() >= 30);
  },
);

inCluster(
  "a replica forwards UNLINKMATCH, within the user's keys",
  async ({ world, servers }) => {
    const [replica] = await addReplicas(
      world,
      servers[0],
      1,
      "cluster-forward yes",
    );
    await fill(servers[0]);
    await ask(replica, ["ACL SETUSER u on nopass ~a:* +@all"]);
    assert.equal(
      await ask(replica, ["AUTH u x", "UNLINKMATCH *"]),
      DOOMED.length,
    );
    await assertOnlyKept(replica);
  },
);

inCluster(
  "UNLINKMATCH continues at the replica that replaces a master",
  async ({ world, servers }) => {
    const [replica] = await addReplicas(
      world,
      servers[2],
      1,
      "cluster-forward yes",
    );
    await fill(servers[0]);
    await ask(servers[1], ["CLIENT PAUSE 600000 WRITE"]);
    const deleted = ask(servers[0], ["UNLINKMATCH a:*"]);
    await world.run(500);
    servers[2].kill();
    await untilLeads(world, replica);
    await world.run(1000);
    await ask(servers[1], ["CLIENT UNPAUSE"]);
    assert.equal(await deleted, DOOMED.length);
    await assertOnlyKept(servers[0]);
  },
);

inCluster(
  "a forwarded SCAN that finds nothing continues, but not without bound",
  async ({ servers }) => {
    await fill(servers[0]);
    const pages = [];
    let cursor = "0";
    do {
      const [next, keys] = await servers[0].call("SCAN", cursor, "MATCH", "b*");
      pages.push(keys);
      cursor = next;
    } while (cursor !== "0");
    assert.deepEqual(pages.flat().toSorted(), KEPT);
    assert.ok(pages.length >= 6 && pages.length <= 16, `${pages.length}`);
  },
);
