/** The compaction of the cluster store, as a node takes part in it. */

import type { Config } from "../../config/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import { StoreCompactor } from "../metadata_store/compactor.ts";
import type { Store } from "../metadata_store/store.ts";
import type { ClusterView } from "../topology/view.ts";

/** Of the nodes that run, the one with the lowest id compacts the store. */
export function newCompactor(
  { config, log }: { readonly config: Config; readonly log: Logs },
  store: Store,
  view: () => ClusterView,
): StoreCompactor {
  return new StoreCompactor({
    store,
    log: log.cluster,
    policy: () => config.values.clusterStoreCompaction,
    isResponsible: () =>
      [...view().nodes.values()].every(({ id, health }) =>
        health !== "online" || id >= view().me
      ),
  });
}
