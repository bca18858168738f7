/**
 * An LSM node loses its directory while slots move, and is replaced. Every write has a key of its
 * own, so each absent key can be traced to its reply.
 */

import assert from "node:assert/strict";
import { hasEnded } from "../../src/cluster/slot_migration/node/move_tasks.ts";
import { testSeed } from "../_support/random.ts";
import { scaled } from "../_support/scale.ts";
import { simulate, type World } from "../_support/simulation/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { apply } from "./actions/layout.ts";
import { isData, putFiles } from "./directory.ts";
import type { Node } from "./node.ts";
import { Site } from "./site.ts";
import { drawSwarm } from "./swarm.ts";

interface Write {
  readonly key: string;
  readonly sentMs: number;
  readonly isAcknowledged: boolean;
}

async function deploy(world: World, shardSize: number): Promise<Site> {
  const random = world.random.fork();
  const swarm = drawSwarm(random, 2);
  const configuration = { ...swarm.configuration, "storage-engine": "lsm" };
  const site = new Site(world, random, {
    ...swarm,
    configuration,
    diskDelayMs: random.pick([0, 5]),
  });
  while (site.shards.length < 2) {
    site.shards.push(await site.addNodes(shardSize));
  }
  await apply(site);
  await site.recover();
  return site;
}

/** Writes through all nodes, until the result is called. */
function startWriting(site: Site): () => Promise<Write[]> {
  const writes: Write[] = [];
  // Larger clusters have more clients, and take longer to reshard.
  const pauseMsMax = site.nodes.length ** 2;
  let isRunning = true;
  const clients = site.nodes.map(async (node) => {
    while (isRunning) {
      const [key, sentMs] = [site.model.newValue(), site.nowMs];
      const isAcknowledged = await node.send(["SET", key, key]) === "OK";
      writes.push({ key, sentMs, isAcknowledged });
      await site.world.run(
        isAcknowledged ? site.random.integer(0, pauseMsMax) : 200,
      );
    }
  });
  return async () => {
    isRunning = false;
    await Promise.all(clients);
    return writes;
  };
}

/** Adds a shard, and returns a node of a shard that gives or takes slots at this moment. */
async function beginResharding(site: Site): Promise<Node> {
  const { random, world, tools, shards } = site;
  const list = shards[2].map(({ address }) => address).join();
  site.administration = tools.startAdmin(
    "add-shard",
    "--node",
    shards[0][0].address,
    "--shard",
    list,
  );
  const slotCount = random.integer(1, 4_500);
  await world.until(
    "slots move",
    () => shards[2][0].cluster.view.myShard.slotCount >= slotCount,
  );
  const moving = () =>
    shards.filter((shard) =>
      shard.some((node) => !node.cluster.moves.tasks.every(hasEnded))
    );
  assert(await world.time.runUntil(() => moving().length === 2, 5_000));
  const shard = random.pick(moving());
  await world.run(random.integer(0, 400) / 10);
  return random.pick([shard[0], ...shard]);
}

async function loseDirectory(world: World, shardSize: number): Promise<void> {
  const site = await deploy(world, shardSize);
  site.shards = [...site.shards, await site.addNodes(shardSize)];
  const stopWriting = startWriting(site);
  const lost = await beginResharding(site);
  const [lostMs, lostShard] = [site.nowMs, lost.cluster.view.myShard.id];
  site.crash([lost], site.random.pick(["kill", "power"]));
  const keepsIdentity = site.random.chance(0.3);
  putFiles(lost, new Map(), (path) => !keepsIdentity || isData(path));
  await world.run(site.random.pick([100, 1_500]));
  site.administration.kill();
  const other = site.nodes.find((node) => node !== lost);
  const { owners } = other.cluster.view.document;
  await site.startNodes();
  if (!keepsIdentity) {
    await site.administer(
      ...["replace", "--node", other.address, "--new", lost.address],
      ...shardSize === 1 ? ["--accept-data-loss", "yes"] : [],
    );
  }
  await apply(site);
  await site.recover();
  const writes = await stopWriting();
  const found = new Set(
    await other.call("MGET", ...writes.map(({ key }) => key)),
  );
  const hadNoOtherCopy = ({ key, sentMs }: Write) =>
    shardSize === 1 && sentMs <= lostMs && owners[slotOfKey(key)] === lostShard;
  const promised = writes.filter((one) =>
    one.isAcknowledged && !hadNoOtherCopy(one)
  );
  assert(promised.some(({ sentMs }) => sentMs < lostMs));
  assert.deepEqual(promised.filter(({ key }) => !found.has(key)), []);
}

for (let index = 0; index < scaled(1, "AIKV_OPERATOR_RUNS"); index++) {
  const seed = (testSeed() + index) >>> 0;
  Deno.test(`a directory lost during resharding costs no acknowledged write if there is a replica (seed ${seed})`, () =>
    simulate((world) => loseDirectory(world, 2), seed));
  Deno.test(`without a replica, it costs only the keys of its own slots (seed ${seed})`, () =>
    simulate((world) => loseDirectory(world, 1), seed));
}
