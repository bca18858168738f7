/**
 * Transaction records on a standalone master, which has loaded the files of a cluster
 * node or was the replica of one. No other shard can ever resolve them.
 */

import type { Effects } from "../../effects/mod.ts";
import type { Log } from "../../monitoring/log/log.ts";
import type { TransactionLedger } from "../mod.ts";

/** IDs that the warning names. */
const NAMED_MAX = 10;

/** Parts of the server that dropping such records uses. */
export interface OrphanedRecordsParts {
  readonly ledger: TransactionLedger;
  readonly effects: Effects;
  readonly log: Log;
  readonly cluster: unknown;
  readonly followsMaster: boolean;
  readonly persistence: { readonly isLoading: boolean };
  readonly pause: { readonly mode: unknown };
}

/** Aborts what is prepared and forgets what is decided, with a warning. Called by the cron. */
export function dropOrphanedRecords(parts: OrphanedRecordsParts): void {
  const { ledger, effects, log } = parts;
  if (
    !ledger.hasInherited || parts.cluster !== undefined ||
    parts.followsMaster || parts.persistence.isLoading ||
    parts.pause.mode !== undefined
  ) return;
  ledger.hasInherited = false;
  if (ledger.isEmpty) return;
  const prepared = [...ledger.prepared.keys()];
  const decided = [...ledger.decided.keys()];
  const ids = [...prepared, ...decided];
  const named = ids.slice(0, NAMED_MAX).join(", ") +
    (ids.length > NAMED_MAX ? ", ..." : "");
  log.storage.warning(
    `The data came from a cluster node with unresolved cross-shard transactions, which a standalone server cannot resolve. Aborting ${prepared.length} prepared and forgetting ${decided.length} committed (${named}). Other shards may have the opposite outcome. To get a consistent copy of a cluster, use aikv-backup.`,
  );
  for (const id of prepared) ledger.resolve(id, "aborted");
  ledger.forget(decided);
  effects.close(true);
}
