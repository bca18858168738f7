/**
 * Transaction records on a standalone master, which has loaded the files of a cluster
 * node or was the replica of one. No other shard can ever resolve them.
 */

import type { Server } from "../../server/server.ts";
import type { TransactionLedger } from "../mod.ts";

/** IDs that the warning names. */
const NAMED_MAX = 10;

/** Aborts what is prepared and forgets what is decided, with a warning. Called by the cron. */
export function dropOrphanedRecords(
  { cluster, effects, log, pause, state }: Server,
  ledger: TransactionLedger,
): void {
  if (
    !ledger.hasInherited || cluster !== undefined || state.followsMaster ||
    pause.mode !== undefined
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
