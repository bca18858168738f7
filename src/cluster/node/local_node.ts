/** The lower components of a node, for the components that are built on them. */

import type { Server } from "../../server/server.ts";
import type { Links } from "../bus/links.ts";
import type { SharedPort } from "./shared_port.ts";
import type { Forwarding } from "../forwarding/node/forwarding.ts";
import type { SlotJournal } from "../slot_migration/node/slot_journal.ts";
import type { ClusterView } from "../topology/view.ts";
import type { Transactions } from "../transactions/node/transactions.ts";
import type { ClusterBus } from "./cluster_bus.ts";
import type { NodeHealth } from "./node_health.ts";
import type { NodeShard } from "./node_shard.ts";
import type { Routing } from "./routing.ts";
import type { NodeSlotKeys } from "./slot_keys.ts";
import type { ViewTracker } from "./view_tracker.ts";

/** `ClusterNode` implements it. Its components cannot import that class, which imports them. */
export interface LocalNode {
  readonly server: Server;
  /** The current view. Each change replaces it, so it must be read again after a wait. */
  readonly view: ClusterView;
  readonly tracker: ViewTracker;
  readonly bus: ClusterBus;
  readonly links: Links;
  readonly keys: NodeSlotKeys;
  readonly health: NodeHealth;
  readonly routing: Routing;
  readonly transactions: Transactions;
  readonly forwarding: Forwarding;
  readonly sharedPort: SharedPort;
  readonly shard: NodeShard;
  readonly journal: SlotJournal;
  /** Slot migration and the removal of stray keys depend on each other. */
  readonly strayKeys: {
    remove(slots: readonly number[]): Promise<void>;
    removeAll(): void;
  };
}
