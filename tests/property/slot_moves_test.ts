/**
 * Clients of a simulated cluster lose nothing while slots move in one step, and the
 * source, the target and the store fail: no write is missing, none is done twice, and
 * no key stays where its slot is not. Where all nodes that have a slot's keys end at the
 * same time, and keep nothing on disk, these are lost, and nothing else.
 *
 * `AIKV_PROPERTY_RUNS` sets how many worlds a test makes, `AIKV_TEST_SEED` repeats
 * a run.
 */

import { strict as assert } from "node:assert";
import type { SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { sampled } from "../_support/scale.ts";
import {
  addReplicas,
  nodeIdOf,
  startCluster,
  untilAgreed,
} from "../unit/cluster/node/_nodes.ts";
import { ClusterCounter } from "./_cluster_counter.ts";
import { makeTrouble } from "./_cluster_trouble.ts";
import { CopiesInSync } from "./_copies_in_sync.ts";
import { assertCrossed, TINY_TIER } from "./_tiers.ts";
import { inWorlds } from "./_worlds.ts";

const MOVES = sampled(10, 4);
const TAGS = ["{a}", "{b}", "{c}", "{d}"];
/** Slots of these tags. */
const SLOTS = [15495, 3300, 7365, 11298];
/** Keys that nobody changes, so that a copy takes its time. */
const STILL_KEYS = 200;
/** Clients that count in keys of a slot. */
const COUNTERS = 2;

/** Has slots move here and there, by the commands of Redis and of Valkey. */
class Operator {
  constructor(readonly world: World, readonly random: SeededRandom) {}

  async moveSlots(): Promise<void> {
    for (let move = 0; move < MOVES;) {
      if (await this.#attempt()) move++;
      await this.world.run(this.random.integer(1, 300));
    }
  }

  /** Whether a move has begun. */
  async #attempt(): Promise<boolean> {
    const { random, world } = this;
    const [one, other] = random.shuffle(world.servers);
    const slot = random.pick(SLOTS);
    // Those before it may have gone elsewhere, alone: then they cannot go with it.
    const first = slot - random.pick([0, 50]);
    try {
      if (random.chance(0.1)) {
        await one.call("CLUSTER", "MIGRATION", "CANCEL", "ALL");
        return false;
      }
      if (random.chance(0.5)) {
        await one.call("CLUSTER", "MIGRATION", "IMPORT", first, slot);
        return true;
      }
      const id = await nodeIdOf(other);
      const words = ["SLOTSRANGE", first, slot, "NODE", id];
      await one.call("CLUSTER", "MIGRATESLOTS", ...words);
      return true;
    } catch {
      return false;
    }
  }
}

/**
 * Nodes that have lost their data may find older ones on their disks, also of slots that
 * have moved since. They keep these keys, and no move brings newer ones, until people say
 * that nobody wants them.
 */
async function dropFoundKeys(nodes: readonly SimulatedServer[]): Promise<void> {
  for (const slot of SLOTS) {
    for (const node of nodes) {
      const { isMaster, myShard } = node.server!.cluster!.view;
      if (!isMaster || !myShard.importing.has(slot)) continue;
      const limit = STILL_KEYS + COUNTERS;
      const keys = await node.call("CLUSTER", "GETKEYSINSLOT", slot, limit);
      await node.call("ASKING");
      await node.call("DEL", ...keys as string[]);
      await node.call("CLUSTER", "SETSLOT", slot, "STABLE");
    }
  }
}

/** Moves that are under way somewhere, as text. */
async function movesOf(nodes: readonly SimulatedServer[]): Promise<string> {
  const moves: string[] = [];
  for (const node of nodes) {
    const tasks = await node.call("CLUSTER", "MIGRATION", "STATUS", "ALL");
    for (const fields of tasks as unknown[][]) {
      const state = String(fields[fields.indexOf("state") + 1]);
      if (/completed|canceled|failed/.test(state)) continue;
      moves.push(`${node.name}: ${fields.join(" ")}`);
    }
  }
  return moves.join("\n");
}

const COMMON = 'cluster-require-full-coverage no\nsave ""\n';
const LOG = "appendonly yes\nappendfsync always\n";
const LSM = "storage-engine lsm\nlsm-churn yes\n";
/**
 * Masters, the replicas of each, settings of all nodes, and how they end: any of them by
 * a power cut, only those whose data others have in sync, or several at once.
 */
const CLUSTERS = {
  "logs": [3, 0, LOG, "power"],
  "logs and tiny first tiers": [3, 0, LOG + TINY_TIER, "power"],
  "LSM stores": [3, 0, LOG + LSM, "power"],
  "replicas and no files": [2, 2, "", "spare"],
  "all copies gone now and then": [2, 1, "", "several"],
} as const;

/** Has the power of a node fail, in the midst of its work with files if it has any. */
async function cutPower(
  world: World,
  random: SeededRandom,
  node: SimulatedServer,
): Promise<void> {
  node.cutPowerAfter(random.integer(0, 20));
  await world.run(10);
  node.cutPower();
}

async function setStillKeys(owner: SimulatedServer, tag: string) {
  const keys = Array.from({ length: STILL_KEYS }, (_, key) => key);
  await owner.call(
    "MSET",
    ...keys.flatMap((key) => [`${tag}still${key}`, key]),
  );
}

/** The master of a slot, in the view of the first node. */
function ownerOf(
  nodes: readonly SimulatedServer[],
  slot: number,
): SimulatedServer {
  const { master } = nodes[0].server!.cluster!.view.ownerOf(slot)!;
  return nodes.find(({ server }) => server!.cluster!.view.me === master.id)!;
}

/**
 * Whether all that clients have put into the nodes, and nothing else, is at the masters
 * and all others. A replica that is behind may have as many keys, but of other slots.
 */
function isInPlace(nodes: readonly SimulatedServer[], keys: number): boolean {
  const hasOthers = ({ server }: SimulatedServer) =>
    server!.keyspace.shownSize(0) !== server!.keyspace.size(0);
  if (nodes.some(hasOthers)) return false;
  const { shards } = nodes[0].server!.cluster!.view;
  const sizeOf = (id: string) => {
    const node = nodes.find(({ server }) => server!.cluster!.view.me === id)!;
    return node.server!.keyspace.size(0);
  };
  const sizes = shards.map(({ master }) => sizeOf(master.id));
  return sizes.reduce((sum, size) => sum + size, 0) === keys &&
    shards.every(({ replicas }, index) =>
      replicas.every(({ id }) => sizeOf(id) === sizes[index])
    );
}

for (
  const [name, [masters, replicas, more, end]] of Object.entries(CLUSTERS)
) {
  Deno.test(`clients lose nothing while slots move in one step, whatever fails (${name})`, async () => {
    const settings = COMMON + more;
    let moved = 0;
    await inWorlds(async (world) => {
      const random = world.random.fork();
      const first = await startCluster(world, masters, settings);
      for (const [index, tag] of TAGS.entries()) {
        await setStillKeys(ownerOf(first, SLOTS[index]), tag);
      }
      for (const master of first) {
        await addReplicas(world, master, replicas, settings);
      }
      const nodes = world.servers;
      const copies = new CopiesInSync(world);
      const lossesOf = (slot: number) =>
        end === "several" ? copies.lossesOf(slot) : 0;
      const counters = TAGS.flatMap((tag, index) =>
        Array.from({ length: COUNTERS }, (_, number) =>
          new ClusterCounter(
            world,
            `${tag}${number}`,
            () => lossesOf(SLOTS[index]),
          ))
      );
      let isMoving = true;
      const working = [
        new Operator(world, random.fork()).moveSlots()
          .finally(() => isMoving = false),
        ...counters.map(async (counter) => {
          while (isMoving) {
            await counter.increment();
            await world.run(random.integer(0, 20));
          }
        }),
      ];
      const trouble = random.fork();
      const troubling = async () => {
        while (isMoving) {
          await world.run(trouble.integer(0, 1_500));
          await makeTrouble(world, trouble, async (node) => {
            if (end === "power") return await cutPower(world, trouble, node);
            if (end === "spare" && copies.isNeeded(node)) return;
            copies.kill(node);
            if (end !== "several") return;
            for (const one of nodes) if (trouble.chance(0.5)) copies.kill(one);
          });
        }
      };
      await Promise.all([...working, troubling()]);
      await untilAgreed(world, nodes);
      if (end === "several") await dropFoundKeys(nodes);
      for (let seconds = 0; await movesOf(nodes) !== ""; seconds++) {
        assert(seconds < 60, `not ended: ${await movesOf(nodes)}`);
        await world.run(1000);
      }
      for (const counter of counters) await counter.increment();
      for (const [index, tag] of TAGS.entries()) {
        const owner = ownerOf(nodes, SLOTS[index]);
        if (lossesOf(SLOTS[index]) > 0) await setStillKeys(owner, tag);
      }
      const keys = TAGS.length * STILL_KEYS + counters.length;
      await world.until(
        "nothing is left over",
        () => isInPlace(nodes, keys),
      );
      if (more.includes(TINY_TIER)) assertCrossed(...nodes);
      moved += counters.reduce((sum, one) => sum + one.redirections, 0);
    }, 1);
    assert(moved > 0);
  });
}
