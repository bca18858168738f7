/** The faults that can meet any action: crashes during it or right after it, and a store that is away or wiped. */

import type { Node } from "./node.ts";
import type { Site } from "./site.ts";
import { someOf } from "./swarm.ts";

/** Returns a number up to `max`, with each order of magnitude equally likely. */
const spread = ({ random }: Site, max: number) =>
  Math.floor(max ** (random.integer(0, 1000) / 1000));

function crash(site: Site, first?: Node): void {
  const { random, nodes } = site;
  const ending = random.pick(["power", "power", "kill"] as const);
  const victims = new Set([
    first ?? random.pick(nodes),
    ...random.pick([[], someOf(random, nodes), nodes]),
  ]);
  site.crash([...victims], ending);
  if (random.chance(0.3)) site.administration?.kill();
}

/** Plans a crash for some time or change of a file. The result causes it now, if it is still due. */
function planCrash(site: Site): () => void {
  let isDue = true;
  const strike = (node?: Node) => {
    if (!isDue) return;
    isDue = false;
    crash(site, node);
  };
  const trigger = site.random.pick(["time", "file", "end"]);
  if (trigger === "time") site.world.after(spread(site, 8_000), strike);
  if (trigger === "file") {
    let left = spread(site, 300);
    site.onFileChange = (node) => void (--left === 0 && strike(node));
  }
  return strike;
}

/** Cuts nodes off from the store, until the network is healed. */
export function cutOffStore(site: Site, nodes: readonly Node[]): void {
  const { network, store } = site.world;
  site.note(
    `the store is away for ${nodes.map(({ name }) => name).join(", ")}`,
  );
  site.isDisturbed = true;
  for (const { server } of nodes) {
    network.separate(server.machine, store.machine);
  }
}

export function wipeStore(site: Site): void {
  site.note("the store loses its data");
  site.isDisturbed = true;
  site.world.store.lose();
}

async function storeOutage(site: Site): Promise<void> {
  const { random, nodes, world } = site;
  if (random.chance(0.3)) {
    await world.run(spread(site, 2_000));
    return wipeStore(site);
  }
  cutOffStore(site, random.pick([nodes, someOf(random, nodes)]));
  await world.run(random.pick([300, 4_000, 17_000]));
  site.note("the store is back");
  world.network.heal();
}

/** Runs an action with the faults that the swarm allows. None comes after it has resolved. */
export async function withFaults(
  site: Site,
  act: () => Promise<void>,
  needsStore: boolean,
): Promise<void> {
  const { random, swarm } = site;
  const outage = !needsStore && random.chance(swarm.storeFaultChance) &&
    storeOutage(site);
  const strike = random.chance(swarm.crashChance) && planCrash(site);
  await act();
  if (strike) {
    await site.world.run(random.pick([0, 0, spread(site, 3_000)]));
    strike();
    await site.world.run(random.pick([0, 100, 1_500]));
  }
  await site.startNodes();
  await outage;
}
