/** SCAN and KEYS through a forwarding port return every lasting key, whatever moves meanwhile. */

import { strict as assert } from "node:assert";
import { slotOfKey } from "../../../../_support/slots.ts";
import { ask, inCluster } from "../../catalog/_catalog.ts";
import { addReplicas, untilLeads } from "../../node/_nodes.ts";

const KEYS = [
  ...Array.from({ length: 1500 }, (_, at) => `key:${at}`),
  ...Array.from({ length: 300 }, (_, at) => `{crowded}${at}`),
];
const CROWDED = slotOfKey("crowded");
const ENGINES = { memory: "", LSM: "storage-engine lsm" };

async function fill(node) {
  await node.call("MSET", ...KEYS.flatMap((key) => [key, 1]));
}

/** Scans at the nodes in turn, and calls `between` with the keys of each step. */
async function assertScanIsWhole(nodes, between) {
  const found = new Set();
  let cursor = "0";
  let steps = 0;
  do {
    assert.ok(steps < 2000, "the scan does not end");
    const node = nodes[steps++ % nodes.length];
    const [next, keys] = await node.call("SCAN", cursor, "COUNT", 20);
    for (const key of keys) found.add(key);
    cursor = next;
    await between(keys, steps);
  } while (cursor !== "0");
  assert.deepEqual(KEYS.filter((key) => !found.has(key)), []);
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  inCluster(
    `a scan misses no key while shards are added and removed (${engine})`,
    async ({ servers, join, give }) => {
      await fill(servers[0]);
      await assertScanIsWhole(servers.slice(0, 2), async (_, step) => {
        if (step === 3) await give(servers[0], 10923, 16383);
        if (step === 10) await give(await join(), 0, 4000);
      });
    },
    settings,
  );

  inCluster(
    `a scan misses no key of a slot that moves while it is scanned (${engine})`,
    async ({ servers, cluster }) => {
      await fill(servers[0]);
      let moves = 0;
      await assertScanIsWhole(servers, async (keys) => {
        if (!keys.some((key) => key.startsWith("{")) || moves++ > 3) return;
        await cluster.moveAtOnce(CROWDED, (cluster.owners[CROWDED] + 1) % 3);
      });
      assert.ok(moves > 3);
    },
    settings,
  );

  inCluster(
    `SCAN and KEYS miss no key of a slot that moves key by key (${engine})`,
    async ({ servers, cluster }) => {
      await fill(servers[0]);
      let batches = 0;
      const target = (cluster.owners[CROWDED] + 2) % 3;
      await cluster.move(CROWDED, target, async () => {
        if (batches++ % 40 !== 5) return;
        await assertScanIsWhole(servers, () => {});
        const keys = await servers[1].call("KEYS", "*");
        assert.deepEqual(keys.toSorted(), KEYS.toSorted());
      });
    },
    settings,
  );
}

inCluster(
  "a scan misses no key when a replica takes over",
  async ({ world, servers, cluster }) => {
    const owner = servers[cluster.owners[CROWDED]];
    const [replica] = await addReplicas(world, owner, 1, "cluster-forward yes");
    await fill(servers[0]);
    await assertScanIsWhole([replica], async (keys) => {
      if (!owner.isAlive || !keys.some((key) => key.startsWith("{"))) return;
      owner.kill();
      await untilLeads(world, replica);
      await world.run(1000);
    });
    assert.ok(!owner.isAlive);
  },
);

inCluster(
  "KEYS misses no key while slots change hands",
  async ({ world, servers, give }) => {
    await fill(servers[0]);
    world.network.setQuality(servers[0].machine, servers[2].machine, {
      latencyMs: 20,
    });
    let isOver = false;
    const moving = (async () => {
      for (const at of [1, 2, 0, 2, 1]) await give(servers[at], 11000, 13000);
      isOver = true;
    })();
    const client = await servers[0].connect();
    while (!isOver) {
      assert.equal((await client.call("KEYS", "*")).length, KEYS.length);
    }
    await moving;
  },
);

inCluster(
  "a master without slots answers for the only shard that has some",
  async ({ servers, give }) => {
    await give(servers[0], 5462, 10922);
    await give(servers[0], 10923, 16383);
    await fill(servers[1]);
    assert.equal(await servers[1].call("DBSIZE"), KEYS.length);
    assert.deepEqual(await ask(servers[1], ["MULTI", "DBSIZE", "EXEC"]), [
      KEYS.length,
    ]);
    await assertScanIsWhole(servers, () => {});
    await servers[1].call("FLUSHALL");
    assert.equal(await servers[0].call("DBSIZE"), 0);
  },
  "cluster-allow-replica-migration no",
);

inCluster("a scan needs no permission but its own", async ({ servers }) => {
  await fill(servers[0]);
  for (const name of ["scan", "keys"]) {
    await servers[0].call(
      "ACL",
      "SETUSER",
      name,
      "on",
      "nopass",
      "~*",
      `+${name}`,
    );
  }
  await servers[1].call("AUTH", "scan", "any");
  await assertScanIsWhole([servers[1]], () => {});
  await servers[1].call("AUTH", "keys", "any");
  assert.equal((await servers[1].call("KEYS", "*")).length, KEYS.length);
  await assert.rejects(servers[1].call("SCAN", 0), /NOPERM/);
});
