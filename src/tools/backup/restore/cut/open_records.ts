/** The ledger of a shard at one offset, as a restore follows it. */

import type {
  DecidedRecord,
  LedgerEntry,
  PreparedRecord,
} from "../../../../persistence/mod.ts";

/** The transactions that are prepared or decided, and not finished. */
export class OpenRecords {
  readonly prepared: Map<string, PreparedRecord>;
  readonly decided: Map<string, DecidedRecord>;

  /** Begins empty, or as a copy. */
  constructor(from?: OpenRecords) {
    this.prepared = new Map(from?.prepared);
    this.decided = new Map(from?.decided);
  }

  apply(entries: readonly LedgerEntry[]): void {
    for (const entry of entries) {
      if (entry.kind === "prepared") {
        this.prepared.set(entry.record.id, entry.record);
      } else if (entry.kind === "decided") {
        this.decided.set(entry.record.id, entry.record);
      } else if (entry.kind === "forgotten") {
        for (const id of entry.ids) this.decided.delete(id);
      } else this.prepared.delete(entry.id);
    }
  }
}
