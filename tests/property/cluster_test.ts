/**
 * Clients of a simulated cluster lose nothing while slots move between its nodes,
 * nodes are killed and start again, the store is out of reach or loses everything,
 * and clusters are asked for changes that contradict each other.
 *
 * `AIKV_PROPERTY_RUNS` sets how many worlds a test makes, `AIKV_TEST_SEED` repeats
 * a run.
 */

import { strict as assert } from "node:assert";
import type { Argument, SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { sampled } from "../_support/scale.ts";
import {
  nodeIdOf,
  startCluster,
  untilAgreed,
} from "../unit/cluster/node/_nodes.ts";
import { ClusterCounter } from "./_cluster_counter.ts";
import { inWorlds } from "./_worlds.ts";

const MOVES = sampled(25, 10);
const TAGS = ["{a}", "{b}", "{c}", "{d}"];
/** Slots of these tags. */
const SLOTS = [15495, 3300, 7365, 11298];

/** Moves slots as `redis-cli --cluster` does, and tries again what has failed. */
class Operator {
  constructor(readonly world: World, readonly random: SeededRandom) {}

  async moveSlots(): Promise<void> {
    for (let move = 0; move < MOVES; move++) {
      const slot = this.random.pick(SLOTS);
      const target = this.random.pick(this.world.servers);
      while (!await this.#attempt(() => this.#move(slot, target))) {
        await this.world.run(this.random.integer(1, 500));
      }
    }
  }

  /** False if somebody refused, or was not there. */
  async #attempt(act: () => Promise<void>): Promise<boolean> {
    try {
      await act();
      return true;
    } catch (error) {
      if (error instanceof assert.AssertionError) throw error;
      return false;
    }
  }

  async #move(slot: number, target: SimulatedServer): Promise<void> {
    const source = await this.#ownerOf(slot, target);
    if (source === target) return;
    const [from, to] = [await nodeIdOf(source), await nodeIdOf(target)];
    await target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", from);
    await source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", to);
    for (;;) {
      const count = this.random.integer(1, 3);
      const keys = await source.call("CLUSTER", "GETKEYSINSLOT", slot, count);
      if ((keys as string[]).length === 0) break;
      const words: Argument[] = [target.host, target.port, "", 0, 500];
      await source.call("MIGRATE", ...words, "REPLACE", "KEYS", ...keys as []);
    }
    const first = this.random.pick([source, target]);
    await first.call("CLUSTER", "SETSLOT", slot, "NODE", to);
  }

  async #ownerOf(
    slot: number,
    node: SimulatedServer,
  ): Promise<SimulatedServer> {
    const ranges = await node.call("CLUSTER", "SLOTS") as [
      number,
      number,
      [string],
    ][];
    const [, , [host]] = ranges.find(([first, last]) =>
      first <= slot && slot <= last
    )!;
    return this.world.servers.find((each) => each.host === host)!;
  }
}

/** Something goes wrong, and is well again in the end. */
async function makeTrouble(world: World, random: SeededRandom): Promise<void> {
  const { network, store } = world;
  const [one, other] = random.shuffle(world.servers);
  const durationMs = random.integer(0, 3_000);
  await random.pickWeighted<() => Promise<void>>([
    [3, async () => {
      one.kill();
      await world.run(durationMs);
      await one.start();
    }],
    [2, async () => {
      one.stop();
      await world.run(durationMs);
      one.goOn();
    }],
    [2, async () => {
      network.separate(one.machine, random.pick([store, other]).machine);
      await world.run(durationMs * random.integer(1, 5));
      network.heal();
    }],
    [1, async () => {
      network.block(store.machine, one.machine);
      await world.run(durationMs);
      network.heal();
    }],
    [1, async () => {
      network.breakConnections(one.machine, other.machine);
      await world.run(durationMs);
    }],
    // All nodes run, and know what the store has had.
    [1, async () => {
      await world.run(1_000);
      store.lose();
      await world.run(1_000);
    }],
  ])();
}

Deno.test("clients lose nothing while slots move and nodes fail", async () => {
  await inWorlds(async (world) => {
    const random = world.random.fork();
    const nodes = await startCluster(
      world,
      3,
      "appendonly yes\nappendfsync always\ncluster-require-full-coverage no\n",
    );
    const counters = TAGS.flatMap((tag) =>
      [1, 2, 3].map((index) => new ClusterCounter(world, `${tag}${index}`))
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
        await world.run(trouble.integer(0, 1_000));
        await makeTrouble(world, trouble);
      }
    };
    await Promise.all([...working, troubling()]);
    await untilAgreed(world, nodes);
    for (const counter of counters) await counter.increment();
    const redirections = counters.reduce(
      (sum, counter) => sum + counter.redirections,
      0,
    );
    assert(redirections > MOVES);
  });
});
