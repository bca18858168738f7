/** The ways to restart nodes. */

import type { Node } from "../node.ts";
import type { Site } from "../site.ts";
import type { Subject } from "./action.ts";

/** Shuts nodes down, at once or one after another. */
export async function stop(site: Site, nodes: readonly Node[]): Promise<void> {
  const isAtOnce = site.random.chance(0.5);
  const endings = [];
  for (const node of site.random.shuffle(nodes)) {
    site.note(`${node.name}: SHUTDOWN`);
    endings.push(node.shutDown("shutdown"));
    if (!isAtOnce) await endings.at(-1);
  }
  await Promise.all(endings);
}

/** Sometimes restarts them again, before they have recovered. */
async function restart(site: Site, nodes: readonly Node[]): Promise<void> {
  do {
    await stop(site, nodes);
    await site.world.run(site.random.pick([0, 0, 1_000]));
    await site.startNodes();
    await site.world.run(site.random.pick([0, 20, 500]));
  } while (site.random.chance(0.3));
}

/** Follows "Switching engines" of docs/operating/lsm-engine.md. */
async function switchEngine(site: Site, node: Node): Promise<void> {
  const isLsm = node.options.storageEngine === "lsm";
  site.note(`${node.name} leaves the ${node.options.storageEngine} engine`);
  if (!await node.shutDown("saved")) return;
  if (isLsm) {
    const { files } = node.server;
    for (const path of files.contents.keys()) {
      if (/^\W*(lsm|appendonlydir)\//.test(path)) files.remove(path);
    }
    node.server.files = files.afterCrash((limit) => limit - 1);
    node.disk.noteLogsRemoved();
  }
  node.editOption("storage-engine", isLsm ? "memory" : "lsm");
  await site.startNodes();
}

export const restarts: Subject = (site) => ({
  "restart all nodes": () => restart(site, site.nodes),
  "switch the engine": () => switchEngine(site, site.anyNode()),
  ...site.isCluster && {
    "restart a node": () => restart(site, [site.anyNode()]),
    async "restart one node at a time"() {
      for (const node of site.random.shuffle(site.nodes)) {
        await stop(site, [node]);
        await site.recover();
      }
    },
  },
});
