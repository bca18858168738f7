/** Faults of simulated clusters, after which all is well again. */

import type { SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";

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
