/** A transaction whose coordinator, decider or participant fails in the middle of its commit. */

import { strict as assert } from "node:assert";
import { slotOfKey } from "../../../../_support/slots.ts";
import { addReplicas } from "../../node/_nodes.ts";
import { spanning } from "./_spanning.ts";
import { Storage } from "../../../../../src/persistence/node/storage.ts";

const DURABLE =
  "appendonly yes\nappendfsync always\ncluster-require-full-coverage no";

/** Starts an MSET in the second and third shard, and stops when a ledger has a record. */
async function halfway(
  { world, servers, keys, client },
  kind: "prepared" | "decided",
) {
  const shards = servers.slice(1);
  for (const { machine } of shards) {
    world.network.setQuality(servers[0].machine, machine, { latencyMs: 20 });
  }
  await client.call("MGET", keys[1], keys[2]);
  client.post("MSET", keys[1], "new", keys[2], "new");
  const holder = (kind) =>
    shards.find(({ server }) => server.get(Storage).ledger[kind].size > 0);
  assert.ok(await world.time.runUntil(() => holder(kind) !== undefined, 1000));
  // The record reaches the disk and the replicas, but nobody has heard of it.
  await world.run(10);
  const participant = holder("prepared");
  const decider = shards.find((one) => one !== participant);
  return { participant, decider, key: keys[servers.indexOf(participant)] };
}

const valuesAt = (server, [, b, c]) => server.call("MGET", b, c);

for (const [kind, value] of [["prepared", null], ["decided", "new"]]) {
  spanning(
    `the shards finish a ${kind} transaction whose coordinator dies`,
    async (test) => {
      const { decider } = await halfway(test, kind);
      test.servers[0].kill();
      assert.deepEqual(await valuesAt(decider, test.keys), [value, value]);
    },
    DURABLE,
  );

  spanning(
    `a ${kind} transaction is whole or absent after all nodes restart`,
    async (test) => {
      const { decider } = await halfway(test, kind);
      for (const server of test.servers) server.kill();
      for (const server of test.servers) await server.start();
      await test.cluster.settle();
      assert.deepEqual(await valuesAt(decider, test.keys), [value, value]);
    },
    DURABLE,
  );
}

spanning(
  "a participant's replica applies what its master had prepared",
  async (test) => {
    const { world, servers, client } = test;
    for (const master of servers.slice(1)) await addReplicas(world, master, 1);
    const { participant } = await halfway(test, "decided");
    participant.kill();
    assert.equal(await client.reply(), "OK");
    assert.deepEqual(await valuesAt(client, test.keys), ["new", "new"]);
  },
);

spanning(
  "a client whose decider dies loses its connection, and the keys stay locked until it is back",
  async (test) => {
    const { participant, decider, key } = await halfway(test, "decided");
    test.world.network.breakConnections(
      test.servers[0].machine,
      decider.machine,
    );
    decider.kill();
    await assert.rejects(test.client.reply());
    await assert.rejects(
      participant.call("GET", key),
      /BUSY The keys are locked/,
    );
    assert.equal(await participant.info("cluster_transactions_in_doubt"), "1");
    const slot = slotOfKey(key);
    await assert.rejects(
      participant.call("CLUSTER", "DELSLOTS", slot),
      /TRYAGAIN A slot is locked/,
    );
    await decider.start();
    assert.equal(await participant.call("GET", key), "new");
  },
  DURABLE,
);

spanning(
  "a slot that is in doubt migrates only after its transaction",
  async (test) => {
    const { world, cluster, servers } = test;
    const { decider, key } = await halfway(test, "decided");
    world.network.breakConnections(servers[0].machine, servers[1].machine);
    world.network.breakConnections(servers[0].machine, servers[2].machine);
    decider.stop();
    world.after(3000, () => decider.goOn());
    await cluster.moveAtOnce(slotOfKey(key), 0);
    assert.equal(await servers[0].call("GET", key), "new");
  },
  DURABLE,
);

spanning(
  "a coordinator that stands still loses its locks",
  async ({ world, servers, keys: [, b, c], client }) => {
    world.network.setQuality(servers[0].machine, servers[1].machine, {
      latencyMs: 20,
    });
    client.post("EVAL", "while redis.call('INCR', KEYS[1]) do end", 2, b, c);
    await world.run(500);
    servers[0].stall();
    await world.run(1000);
    assert.equal(await servers[1].call("GET", b), null);
    servers[0].goOn();
    assert.ok(await client.reply() instanceof Error);
  },
  DURABLE,
);

spanning(
  "a blocking command waits for locks until its own timeout",
  async (test) => {
    const { world, servers, keys: [list] } = test;
    const { decider, key } = await halfway(test, "decided");
    world.network.breakConnections(servers[0].machine, decider.machine);
    decider.kill();
    const locked = `{${key}}list`;
    const patient = await servers[0].connect();
    patient.post("BLPOP", list, locked, 0);
    await assert.rejects(
      servers[0].call("BLPOP", list, locked, 1),
      /BUSY .* waited too long for locked keys/,
    );
    await world.run(1000);
    await decider.start();
    await servers[0].call("RPUSH", list, "job");
    assert.deepEqual(await patient.reply(), [list, "job"]);
  },
  DURABLE,
);
