/**
 * Transfers between accounts in different shards of a simulated cluster, while nodes are
 * killed, stalled and cut off and slots migrate: the sum never changes, every acknowledged
 * transfer is there, the history is strictly serializable, and no lock or record is left.
 *
 * `AIKV_PROPERTY_RUNS` sets how many worlds a test makes, `AIKV_TEST_SEED` repeats a run.
 */

import { strict as assert } from "node:assert";
import type { SimulatedClient } from "../_support/simulation/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { sampled } from "../_support/scale.ts";
import {
  addReplicas,
  startCluster,
  untilAgreed,
  untilInSync,
} from "../unit/cluster/node/_nodes.ts";
import { Bank } from "./_bank.ts";
import { makeTrouble } from "./_cluster_trouble.ts";
import { CopiesInSync } from "./_copies_in_sync.ts";
import { inWorlds } from "./_worlds.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const FAULTS = sampled(8, 3);
const CLIENTS = 6;
const SETTINGS = {
  "no files": "",
  "logs": "appendonly yes\nappendfsync always\n",
  "LSM stores": "storage-engine lsm\nappendfsync always\n",
};

const connectionOf = (client: SimulatedClient) => async (commands) => {
  for (const words of commands) client.post(...words);
  const replies = [];
  for (const _ of commands) replies.push(await client.reply());
  return replies;
};

for (const name of sampled(Object.keys(SETTINGS), ["logs", "LSM stores"])) {
  const settings = SETTINGS[name];
  Deno.test(`transfers between shards are strictly serializable through faults and migrations (${name})`, async () => {
    await inWorlds(async (world) => {
      const random = world.random.fork();
      const common =
        `cluster-forward yes\ncluster-require-full-coverage no\nsave ""\n${settings}`;
      for (const master of await startCluster(world, 3, common)) {
        await addReplicas(world, master, 1, common);
      }
      const bank = new Bank(5);
      const living = () => world.servers.filter(({ isAlive }) => isAlive);
      let isOver = false;
      const working = Array.from({ length: CLIENTS }, async () => {
        while (!isOver) {
          let client: SimulatedClient | undefined;
          try {
            client = await random.pick(living()).connect();
            for (let left = 20; left > 0 && !isOver; left--) {
              await bank.act(connectionOf(client), random);
              await world.run(random.pick([0, 1, 200]));
            }
          } catch (error) {
            const isFault = error instanceof assert.AssertionError ||
              /no reply within/.test(`${error}`);
            if (isFault) throw error;
            await world.run(50);
          }
          client?.close();
        }
      });
      const copies = new CopiesInSync(world);
      const trouble = world.random.fork();
      const causing = async () => {
        for (let fault = 0; fault < FAULTS; fault++) {
          const slot = slotOfKey(trouble.pick(bank.keys));
          const masters = living().filter(({ server }) =>
            server?.cluster?.view.isMaster
          );
          const target = trouble.pick(masters);
          const shard = target.server.cluster.view.myShard.id;
          const isImporting = await target
            .call("CLUSTER", "MIGRATION", "IMPORT", slot, slot)
            .then(() => true, () => false);
          await world.run(trouble.pick([0, 5, 700]));
          // The fault comes while some transaction is half committed.
          await world.time.runUntil(
            () =>
              living().some(({ server }) =>
                server?.get(Storage).ledger.prepared.size
              ),
            500,
          );
          await makeTrouble(world, trouble, (node) => {
            if (settings !== "" || !copies.isNeeded(node)) node.kill();
          });
          // Otherwise the next import and fault overlap with this one.
          if (!isImporting || trouble.chance(0.5)) continue;
          await world.until(
            `the import of slot ${slot} has finished`,
            () =>
              !world.store.database.table.read(`imports/${shard}/`).entries
                .size,
          );
        }
        isOver = true;
      };
      await Promise.all([...working, causing()]);
      for (const node of world.servers) await untilInSync(world, node, 2);
      await untilAgreed(world, world.servers);
      await world.until("no transaction is left", async () => {
        for (const node of world.servers) {
          for (const field of ["active", "records"]) {
            if (await node.info(`cluster_transactions_${field}`) !== "0") {
              return false;
            }
          }
        }
        return true;
      });
      await bank.verify(connectionOf(await world.servers[0].connect()));
      assert.ok(
        bank.transfers > 20 && bank.reads > 5,
        "too little has happened",
      );
    });
  });
}
