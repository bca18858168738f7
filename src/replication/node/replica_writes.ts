/** Special cases of the rule that a read-only replica refuses a write when it arrives. */

import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import type { Config } from "../../config/mod.ts";

/** Parts of the server that these cases depend on. */
export interface ReplicaWriteParts {
  readonly config: Config;
  readonly cluster: unknown;
  readonly clients: { readonly connections: ReadonlyMap<number, unknown> };
}

/** In a cluster, search definitions go to the cluster store, which a replica may write too. */
export function isForStore(
  parts: ReplicaWriteParts,
  { firstKey, spec }: CommandEntry,
): boolean {
  return parts.cluster !== undefined && spec.group === "search" &&
    firstKey === 0;
}

/**
 * Whether EXEC must refuse a write that was queued behind REPLICAOF. Redis runs it, but no
 * replica could acknowledge it. Transactions from the master or a log have no connection.
 */
export function isUnacknowledgeable(
  { clients, cluster, config }: ReplicaWriteParts,
  client: Client,
  { flagBits }: CommandEntry,
): boolean {
  return config.values.minReplicasToAcknowledge > 0 && cluster === undefined &&
    (flagBits & FLAG_BITS.write) !== 0 && clients.connections.has(client.id);
}
