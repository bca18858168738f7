/**
 * Cross-shard transactions in a cluster without replicas, whose disks are slow and sync once a
 * second. Nodes are killed or lose power, and no transaction is found in some shards only.
 *
 * The soak tier makes 300 rounds of faults.
 */

import { strict as assert } from "node:assert";
import { slotOfKey } from "../_support/slots.ts";
import { sampled } from "../_support/scale.ts";
import {
  ForwardingCluster,
  pipeline,
} from "../unit/cluster/forwarding/node/_cluster.ts";
import { inWorlds } from "./_worlds.ts";

const CLIENTS = 4;
const ROUNDS_PER_WORLD = sampled(20, 6);
const TOKENS = 20;
const CASES = [
  ["logs", 3, "appendonly yes\nappendfsync everysec"],
  ["logs that are never synced", 1, "appendonly yes\nappendfsync no"],
  ["LSM stores", 1, "storage-engine lsm\nappendfsync everysec"],
] as const;
const SCRIPT = "redis.call('INCR',ARGV[1]);return(redis.call('DECR',ARGV[2]))";

for (const [name, worlds, settings] of CASES) {
  Deno.test(`crashes on slow disks split no transaction (${name})`, async () => {
    await inWorlds(async (world) => {
      const random = world.random.fork();
      const cluster = await ForwardingCluster.start(
        world,
        3,
        `save ""\nauto-aof-rewrite-min-size 32kb\n${settings}`,
      );
      const { servers } = cluster;
      // Two of each kind in a shard, so that some transactions stay within it.
      const named = (kind) =>
        [0, 0, 1, 1, 2, 2].map((at, n) => cluster.key(at, `${kind}${n}`));
      const [balances, lists, copies] = ["b", "l", "c"].map(named);
      const slowDown = (server) => {
        server.files.syncGate = {
          then: (resolve) => world.after(random.integer(30, 600), resolve),
        };
      };
      const tokens = Array.from({ length: TOKENS }, (_, at) => `${at}`);
      await servers[0].call("RPUSH", lists[0], ...tokens);
      await world.run(2000);
      await servers[0].call("MSET", ...copies.flatMap((key) => [key, 0]));
      servers.forEach(slowDown);

      let done = 0;
      const transaction = () => {
        const [from, to] = random.shuffle(balances);
        const [source, target] = random.shuffle(lists);
        return random.pick([
          ["MULTI", `INCR ${from}`, `DECR ${to}`, "EXEC"],
          [`EVAL ${SCRIPT} 0 ${from} ${to}`],
          [`LMOVE ${source} ${target} LEFT RIGHT`],
          [`MSET ${copies.map((key) => `${key} ${done}`).join(" ")}`],
        ]);
      };
      for (let round = 0; round < ROUNDS_PER_WORLD; round++) {
        let isOver = false;
        const entries = new Map();
        const working = Array.from({ length: CLIENTS }, async () => {
          const entry = random.pick(servers);
          const client = await entry.connect();
          entries.set(client, entry);
          try {
            while (!isOver) {
              const reply = (await pipeline(client, ...transaction())).at(-1);
              if (!/^-[A-Z]/.test(`${reply}`)) done++;
              await world.run(random.pick([5, 50]));
            }
          } catch (error) {
            if (/no reply within/.test(`${error}`)) throw error;
          }
          client.close();
        });
        if (random.chance(0.2)) {
          const slot = slotOfKey(random.pick([...balances, ...lists]));
          await random.pick(servers)
            .call("CLUSTER", "MIGRATION", "IMPORT", slot, slot).catch(() => {});
        }
        await world.run(random.integer(100, 2500));
        const victims = random.shuffle(servers)
          .slice(0, random.pick([1, 1, 1, 2, 3]));
        for (const victim of victims) {
          if (random.chance(0.5)) victim.kill();
          else victim.cutPower();
        }
        isOver = true;
        // Nobody tells the clients of a machine without power.
        for (const [client, entry] of entries) {
          if (victims.includes(entry)) client.close();
        }
        for (const victim of victims) {
          await victim.start();
          slowDown(victim);
        }
        await Promise.all(working);

        let state;
        await world.until("the keys can be read", async () => {
          const client = await random.pick(servers).connect();
          state = (await pipeline(
            client,
            "MULTI",
            `MGET ${balances.join(" ")}`,
            `MGET ${copies.join(" ")}`,
            ...lists.map((key) => `LRANGE ${key} 0 -1`),
            "EXEC",
          ).catch(() => [])).at(-1);
          client.close();
          return Array.isArray(state);
        });
        const [amounts, values, ...held] = state;
        const where = `in round ${round}`;
        const sum = amounts.reduce((sum, one) => sum + Number(one), 0);
        assert.equal(sum, 0, `the balances are ${amounts} ${where}`);
        assert.equal(new Set(values).size, 1, `MSET left ${values} ${where}`);
        assert.deepEqual(held.flat().sort((a, b) => a - b), tokens, where);
      }
      assert.ok(done > ROUNDS_PER_WORLD, `only ${done} transactions were done`);
    }, worlds);
  });
}
