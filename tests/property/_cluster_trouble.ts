/** Faults of simulated clusters, after which all is well again. */

import type { SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";

const LONG_SCRIPT = "redis.call('INCR', KEYS[1]) for i = 1, 2e6 do end";

/** A master stands still in the midst of a script that has written. */
export async function stallInScript(world: World, random: SeededRandom) {
  const node = random.pick(
    world.servers.filter(({ server }) => server!.cluster!.view.isMaster),
  );
  const client = await node.connect();
  // One of them is this node's.
  for (const key of ["{a}long", "{b}long"]) {
    client.post("EVAL", LONG_SCRIPT, 1, key);
  }
  await world.time.runUntil(() => node.server!.state.isScriptBusy, 100);
  node.stop();
  await world.run(random.integer(0, 3_000));
  node.goOn();
  await world.run(500);
  client.close();
}

/** The store loses changes while a node is down, and its peers perhaps as well. */
export async function loseStore(
  world: World,
  random: SeededRandom,
  kill: (node: SimulatedServer) => void,
) {
  const restore = world.store.snapshot();
  for (
    const node of random.shuffle(world.servers).slice(random.integer(0, 5))
  ) {
    kill(node);
    await world.run(random.integer(0, 1_000));
  }
  if (random.chance(0.5)) restore();
  else world.store.lose();
  for (const node of random.shuffle(world.servers)) {
    if (node.isAlive) continue;
    await node.start();
    await world.run(random.integer(0, 1_500));
  }
  await world.run(2_000);
}

/**
 * Nodes end within milliseconds of a change of the store, such as a step of a slot's move,
 * and it is wiped or restored to any time since this was called.
 */
export async function loseLatestChanges(
  world: World,
  random: SeededRandom,
  kill: (node: SimulatedServer) => void,
) {
  const { store, time } = world;
  const revisionOf = () => store.database.table.read("none").revision;
  const losses = [() => store.lose(), store.snapshot()];
  for (let count = random.integer(1, 6); count > 0; count--) {
    const revision = revisionOf();
    await time.runUntil(() => revisionOf() !== revision, 500);
    losses.push(store.snapshot());
  }
  for (const node of random.shuffle(world.servers)) {
    if (random.chance(0.8)) kill(node);
    await world.run(random.pick([0, 0, 1, 5, 50]));
  }
  random.pick(losses)();
  for (const node of random.shuffle(world.servers)) {
    if (node.isAlive) continue;
    await node.start();
    await world.run(random.integer(0, 2_000));
  }
  await world.run(3_000);
}

/**
 * Something goes wrong with one of the nodes, for a while.
 *
 * @param kill ends a node's process, or leaves it alone; others may end with it
 */
export async function makeTrouble(
  world: World,
  random: SeededRandom,
  kill: (node: SimulatedServer) => void | Promise<void>,
): Promise<void> {
  const { network, store } = world;
  const [one, other] = random.shuffle(world.servers);
  const durationMs = random.integer(0, 3_000);
  await random.pickWeighted<() => Promise<void>>([
    [6, async () => {
      await kill(one);
      await world.run(durationMs);
      for (const node of world.servers) if (!node.isAlive) await node.start();
    }],
    [3, async () => {
      one.stop();
      await world.run(durationMs);
      one.goOn();
    }],
    [3, async () => {
      one.stall();
      // Now and then for longer than cluster-busy-timeout.
      await world.run(durationMs * random.pick([1, 1, 1, 10]));
      one.goOn();
    }],
    [3, async () => {
      network.separate(one.machine, random.pick([store, other]).machine);
      await world.run(durationMs);
      network.heal();
    }],
    [3, async () => {
      for (const server of world.servers) {
        if (server !== one) network.separate(one.machine, server.machine);
      }
      network.separate(one.machine, store.machine);
      await world.run(durationMs);
      network.heal();
    }],
    [2, async () => {
      await one.call("CLUSTER", "FAILOVER").catch(() => {});
      await world.run(durationMs);
    }],
    [1, async () => {
      network.breakConnections(one.machine, other.machine);
      await world.run(durationMs);
    }],
  ])();
}
