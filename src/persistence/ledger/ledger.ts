/**
 * The durable state of two-phase commit on one shard: the transactions that it has
 * prepared, and the decisions that it must remember. The ledger is part of the data at
 * each offset of the stream. It is in every whole snapshot, and FLUSHALL leaves it alone.
 */

import { assert } from "../../base/assert.ts";
import { concatenated } from "../../base/byte_string.ts";
import type { Core } from "../../core/mod.ts";
import type { Effects } from "../../effects/mod.ts";
import { entryInFrame, isEntryInFrame } from "./frame.ts";
import {
  type DecidedRecord,
  encodeEntry,
  entryBytes,
  isRedoLog,
  isTransactionId,
  type LedgerEntry,
  type Outcome,
  type PreparedRecord,
} from "./record.ts";

/**
 * The ledger of a server. `prepare`, `resolve`, `decide` and `forget` change the maps,
 * count as a change of the data and emit their record; the caller closes the batch.
 * The undo log does not roll them back.
 */
export class TransactionLedger {
  /** Whether records have come from a snapshot, a log or a master since `clear`. */
  hasInherited = false;
  readonly #core: Core;
  readonly #effects: Effects;
  readonly #prepared = new Map<string, PreparedRecord>();
  readonly #decided = new Map<string, DecidedRecord>();
  readonly prepared: ReadonlyMap<string, PreparedRecord> = this.#prepared;
  readonly decided: ReadonlyMap<string, DecidedRecord> = this.#decided;

  constructor(core: Core, effects: Effects) {
    this.#core = core;
    this.#effects = effects;
  }

  get isEmpty(): boolean {
    return this.#prepared.size === 0 && this.#decided.size === 0;
  }

  /** Keeps the record, with its redo log, until it is resolved. */
  prepare(record: PreparedRecord): void {
    assert(isTransactionId(record.id), "invalid transaction ID");
    assert(isRedoLog(record.redo), "invalid redo log");
    this.#write({ kind: "prepared", record });
  }

  /** Drops a prepared record. Applying its redo log is the caller's job. */
  resolve(id: string, outcome: Outcome): void {
    assert(isTransactionId(id), "invalid transaction ID");
    this.#write({ kind: outcome, id });
  }

  /** Keeps the decision to commit until it is forgotten. */
  decide(record: DecidedRecord): void {
    assert(isTransactionId(record.id), "invalid transaction ID");
    this.#write({ kind: "decided", record });
  }

  /** Drops decisions that every participant has applied. */
  forget(ids: readonly string[]): void {
    assert(ids.every(isTransactionId), "invalid transaction ID");
    if (ids.length > 0) this.#write({ kind: "forgotten", ids });
  }

  #write(entry: LedgerEntry): void {
    this.#apply(entry);
    this.#core.x.dirtyAdd(1);
    const effects = this.#effects;
    if (effects.isRecording) effects.emitForAll(0, encodeEntry(entry));
  }

  #apply(entry: LedgerEntry): void {
    switch (entry.kind) {
      case "prepared":
        return void this.#prepared.set(entry.record.id, entry.record);
      case "decided":
        return void this.#decided.set(entry.record.id, entry.record);
      case "forgotten":
        for (const id of entry.ids) this.#decided.delete(id);
        return;
      default:
        this.#prepared.delete(entry.id);
    }
  }

  /** Applies an entry whose redo log is a view of somebody else's bytes. */
  #inherit(entry: LedgerEntry): void {
    this.hasInherited = true;
    if (entry.kind !== "prepared") return this.#apply(entry);
    const { record } = entry;
    this.#prepared.set(record.id, { ...record, redo: record.redo.slice() });
  }

  /**
   * Applies the REPLCONF in the current frame, which is of a log or a master and has
   * been validated; false if it is no record. It is propagated like any other write.
   */
  replayFrame(): boolean {
    if (!isEntryInFrame(this.#core)) return false;
    this.#inherit(entryInFrame(this.#core));
    this.#core.x.dirtyAdd(1);
    return true;
  }

  /** The commands that recreate the ledger, for a snapshot; no bytes if it is empty. */
  save(): Uint8Array<ArrayBuffer> {
    const pieces: Uint8Array[] = [];
    for (const record of this.#prepared.values()) {
      pieces.push(...entryBytes({ kind: "prepared", record }));
    }
    for (const record of this.#decided.values()) {
      pieces.push(...entryBytes({ kind: "decided", record }));
    }
    return concatenated(pieces);
  }

  /** Adds the records of a snapshot that has been loaded. */
  load(entries: readonly LedgerEntry[]): void {
    for (const entry of entries) this.#inherit(entry);
  }

  /** Drops every record without an effect, because all data are being replaced. */
  clear(): void {
    this.#prepared.clear();
    this.#decided.clear();
    this.hasInherited = false;
  }
}
