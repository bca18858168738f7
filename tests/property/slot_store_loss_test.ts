/**
 * Clients of a simulated cluster lose nothing while slots move, in one step or key by key,
 * nodes lose power at each step of a move, and the store is wiped or rolled back.
 */

import { strict as assert } from "node:assert";
import {
  addReplicas,
  startCluster,
  untilAgreed,
} from "../unit/cluster/node/_nodes.ts";
import { ClusterCounter } from "./_cluster_counter.ts";
import { loseLatestChanges } from "./_cluster_trouble.ts";
import { inWorlds } from "./_worlds.ts";
import { sampled } from "../_support/scale.ts";

const LOSSES = 4;
const SLOTS = { "{a}": 15495, "{b}": 3300 };
const SETTINGS =
  'cluster-require-full-coverage no\nsave ""\nappendonly yes\nappendfsync always\n';

const viewOf = (node) => node.server.cluster.view;
const mastersOf = (world) =>
  world.servers.filter((node) =>
    node.isAlive && node.server?.cluster && viewOf(node).isMaster
  );

/** A connection to a node without power is never closed by that node. */
async function ask(world, node, ...words) {
  const client = await node.connect();
  world.after(2_000, () => client.close());
  await client.call(...words);
}

async function moveAtomically(world, random) {
  const slot = random.pick(Object.values(SLOTS));
  const target = random.pick(mastersOf(world));
  await ask(world, target, "CLUSTER", "MIGRATION", "IMPORT", slot, slot);
}

/** As `redis-cli --cluster reshard` does, and `fix` for a move that was interrupted. */
async function moveKeyByKey(world, random) {
  const slot = random.pick(Object.values(SLOTS));
  const masters = mastersOf(world);
  const source = masters.find((node) =>
    viewOf(node).ownerOf(slot) === viewOf(node).myShard
  );
  if (source === undefined) return;
  const { migrating } = viewOf(source).myShard;
  const open = viewOf(source).shardsByNode.get(migrating.get(slot));
  const target = open === undefined
    ? random.pick(masters.filter((node) => node !== source))
    : masters.find((node) => viewOf(node).myShard.id === open.id);
  const [from, to] = [viewOf(source).me, viewOf(target).me];
  await ask(world, target, "CLUSTER", "SETSLOT", slot, "IMPORTING", from);
  await ask(world, source, "CLUSTER", "SETSLOT", slot, "MIGRATING", to);
  const [tag] = Object.entries(SLOTS).find(([, one]) => one === slot);
  const address = [target.host, 6379, "", 0, 1000];
  await ask(world, source, "MIGRATE", ...address, "REPLACE", "KEYS", tag);
  await ask(world, target, "CLUSTER", "SETSLOT", slot, "NODE", to);
}

const CLUSTERS = {
  "in one step, three masters": [3, 0, moveAtomically],
  ...sampled(
    {
      "in one step, with replicas": [2, 1, moveAtomically],
      "key by key, three masters": [3, 0, moveKeyByKey],
    },
    {},
  ),
  "key by key, with replicas": [2, 1, moveKeyByKey],
};

for (const [name, [masters, replicas, move]] of Object.entries(CLUSTERS)) {
  Deno.test(`clients lose nothing while slots move and the store loses changes (${name})`, async () => {
    let redirections = 0;
    await inWorlds(async (world) => {
      for (const master of await startCluster(world, masters, SETTINGS)) {
        await addReplicas(world, master, replicas, SETTINGS);
      }
      const counters = Object.keys(SLOTS).map((tag) =>
        new ClusterCounter(world, tag)
      );
      let isTroubled = true;
      let doneCount = 0;
      const count = async (counter) => {
        const random = world.random.fork();
        do {
          await world.run(random.integer(0, 40));
          await counter.increment();
        } while (isTroubled);
        await counter.increment();
        doneCount++;
      };
      const operate = async (random) => {
        const endMs = () => world.time.nowMs + 60_000;
        for (let untilMs = endMs(); doneCount < counters.length;) {
          if (isTroubled) untilMs = endMs();
          assert(world.time.nowMs < untilMs, "a slot is served by nobody");
          await move(world, random).catch(() => {});
          await world.run(random.integer(1, 200));
        }
      };
      const trouble = async (random) => {
        for (let loss = 0; loss < LOSSES; loss++) {
          await loseLatestChanges(world, random, (node) => {
            node.cutPower();
            world.after(
              5,
              () => counters.forEach((one) => one.disconnect(node)),
            );
          });
        }
        isTroubled = false;
      };
      await Promise.all([
        ...counters.map(count),
        operate(world.random.fork()),
        trouble(world.random.fork()),
      ]);
      await untilAgreed(world, world.servers);
      if (move === moveAtomically) {
        await world.until(
          "no slot is open, and each key is in one shard",
          () =>
            mastersOf(world).every((node) =>
              viewOf(node).myShard.importing.size === 0
            ) &&
            mastersOf(world).reduce(
              (sum, { server }) => sum + server.keyspace.size(0),
              0,
            ) === counters.length,
        );
      }
      for (const counter of counters) redirections += counter.redirections;
    }, 1);
    assert(redirections > 5 * LOSSES, `${redirections} redirections`);
  });
}
