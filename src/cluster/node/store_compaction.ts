/** The compaction of the cluster store, as a node takes part in it. */

import { StoreCompactor } from "../metadata_store/compactor.ts";
import type { Store } from "../metadata_store/store.ts";
import type { Server } from "../../server/server.ts";
import type { ViewTracker } from "./view_tracker.ts";
import { optionsOf } from "../options.ts";

type CompactionHost = Pick<Server, "config" | "log">;

/** Of the nodes that run, the one with the lowest id compacts the store. */
export function newCompactor(
  server: CompactionHost,
  store: Store,
  tracker: ViewTracker,
): StoreCompactor {
  return new StoreCompactor({
    store,
    log: server.log.cluster,
    policy: () => optionsOf(server).clusterStoreCompaction,
    isResponsible: () =>
      [...tracker.view.nodes.values()].every(({ id, health }) =>
        health !== "online" || id >= tracker.view.me
      ),
  });
}
