/** Clients of nodes that forward, while one of the nodes shuts down. */

import { strict as assert } from "node:assert";
import { ConnectionClosedError } from "../../../../_support/mod.ts";
import {
  simulate,
  type SimulatedServer,
} from "../../../../_support/simulation/mod.ts";
import { addReplicas, shutDown, untilAgreed } from "../../node/_nodes.ts";
import { ForwardingCluster } from "./_cluster.ts";

const FORWARDS = "cluster-forward yes";

for (const role of ["master", "replica"]) {
  Deno.test(`a ${role} that shuts down answers every command that was executed, and no other node's client notices`, async () => {
    await simulate(async (world) => {
      const cluster = await ForwardingCluster.start(world, 2);
      const [master, other] = cluster.servers;
      const [replica] = await addReplicas(world, master, 1, FORWARDS);
      const nodes = [master, replica, other];
      await untilAgreed(world, nodes);
      // A slow network keeps commands in flight, and their number small.
      const machines = [world.operator, ...nodes.map(({ machine }) => machine)];
      for (const [index, one] of machines.entries()) {
        for (const two of machines.slice(0, index)) {
          const latencyMs = two === world.operator ? 2 : 10;
          world.network.setQuality(one, two, { latencyMs });
        }
      }
      const leaving = role === "master" ? master : replica;
      // It would wait for ever, and must not delay the shutdown.
      (await leaving.connect()).post("BLPOP", cluster.key(1, 99), 0);

      let isWriting = true;
      const write = async (node: SimulatedServer, key: string) => {
        const client = await node.connect();
        let count = 0;
        try {
          while (isWriting) {
            assert.equal(await client.call("INCR", key), count + 1);
            count++;
          }
        } catch (error) {
          if (node !== leaving || !(error instanceof ConnectionClosedError)) {
            throw error;
          }
        }
        return { key, count };
      };
      const writers = nodes.flatMap((node, index) =>
        [0, 1].map((shard) => write(node, cluster.key(shard, index)))
      );
      await world.run(200);
      const startMs = world.time.nowMs;
      await shutDown(world, leaving);
      assert(world.time.nowMs - startMs < 2000, "BLPOP was waited for");
      await world.run(200);
      isWriting = false;
      for (const { key, count } of await Promise.all(writers)) {
        assert.equal(await other.call("GET", key), `${count}`, key);
      }
    });
  });
}

Deno.test("commands that were held back for a shutdown run when it is aborted", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one, other] = cluster.servers;
    const [first, second] = [await one.connect(), await one.connect()];
    await other.call("CLIENT", "PAUSE", 2000, "WRITE");
    first.post("INCR", cluster.key(1));
    await world.run(50);
    (await one.connect()).post("SHUTDOWN", "NOSAVE");
    await world.run(50);
    second.post("INCR", cluster.key(1, 1));
    await world.run(500);
    assert.equal(await one.call("SHUTDOWN", "ABORT"), "OK");
    assert.deepEqual([await first.reply(), await second.reply()], [1, 1]);
  });
});
