/** The procedures for etcd in docs/operating/cluster-failures.md. */

import { cutOffStore, wipeStore } from "../faults.ts";
import type { Subject } from "./action.ts";
import { stop } from "./restarts.ts";

export const store: Subject = (site) => {
  if (!site.isCluster) return {};
  const { world } = site;
  const snapshots = [];
  const backUp = () =>
    void snapshots.push({ atMs: site.nowMs, restore: world.store.snapshot() });
  return {
    "back up the store": backUp,
    async "restore the store"() {
      if (snapshots.length === 0) return backUp();
      const { atMs, restore } = site.random.pick(snapshots);
      const timeouts = site.nodes
        .map(({ options }) => options.clusterFailoverTimeout);
      cutOffStore(site, site.nodes);
      await world.run(20 * Math.max(500, ...timeouts));
      site.note(`the store is back, as it was at ${atMs.toFixed()} ms`);
      restore();
      world.network.heal();
    },
    "wipe the store": () => wipeStore(site),
    // To stopped nodes, another store is one that has nothing.
    async "move to another store"() {
      await stop(site, site.nodes);
      world.store.lose();
      await site.startNodes();
    },
  };
};
