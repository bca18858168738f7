/**
 * A checkpoint: all that the store does not have yet, as it is at one moment,
 * written as one batch. Graves and periods of the core (asm/keyspace/cold.ts)
 * are settled when it is there, or has failed.
 */

import type { Core } from "../../core/mod.ts";
import type { Snapshot } from "../snapshots/snapshot.ts";
import { encodeMark, type Mark } from "./mark.ts";
import type { FileChanges, StoredPageFiles } from "./page_files.ts";
import type { Batch } from "./store.ts";

/** Pending bytes that are worth a chunk. */
const CHUNK_BYTES_MIN = 256 * 1024;

/** Dependencies of a checkpoint. */
export interface CheckpointParts {
  readonly core: Core;
  readonly pageFiles: StoredPageFiles;
  readonly afterWaitingEvents: (callback: () => void) => void;
  /** Begins the batch. */
  begin(): Batch;
  /** The mark that the store keeps for this moment. */
  mark(): Mark;
  /** Resolves when a restart would find the log's file that the mark names. */
  readonly whenLogNamed: Promise<void>;
  /** Adds what belongs to no database, and returns what the mark must say of it. */
  addServer(batch: Batch): Pick<Mark, "ledger">;
  /** Calls back when nothing that was done may still be undone: mostly at once. */
  readonly whenSettled: (callback: () => void) => void;
  /** Follows its last steps, which go on even if it is discarded. */
  whileStoring(steps: Promise<void>): Promise<void>;
  /** It is in the store; resolves when what it made superfluous is dropped. */
  onStored(mark: Mark): Promise<void>;
  /** It will never be. */
  onFailed(): void;
}

/** The destination of a snapshot of the dirty keys. It is no file, but written like one. */
export class Checkpoint {
  readonly format = "store";
  /** Writers wait until the log has its next file, and a step between two syncs would prolong that. */
  readonly whenReady: Promise<void>;
  readonly #parts: CheckpointParts;
  readonly #batch: Batch;
  #mark: Mark | undefined = undefined;
  #files: FileChanges | undefined = undefined;
  #isDiscarded = false;
  #isOver = false;

  constructor(parts: CheckpointParts) {
    this.#parts = parts;
    this.whenReady = parts.whenLogNamed;
    this.#batch = parts.begin();
  }

  writeHeader(): void {
    const mark = this.#parts.mark();
    this.#mark = { ...mark, ...this.#parts.addServer(this.#batch) };
    this.#files = this.#parts.pageFiles.changesOf(this.#batch);
  }

  takePending(snapshot: Snapshot, all: boolean): void {
    const bytes = snapshot.pendingBytes;
    if (bytes === 0 || (!all && bytes < CHUNK_BYTES_MIN)) return;
    this.#batch.add(snapshot.pending().slice());
    snapshot.drop();
  }

  async takePendingLater(snapshot: Snapshot, all: boolean): Promise<void> {
    this.takePending(snapshot, all);
    await this.#batch.ready();
  }

  writeEnd(): void {}

  finish(): never {
    throw new Error("a checkpoint cannot finish synchronously");
  }

  async finishLater(): Promise<void> {
    const mark = this.#mark!;
    for (const _ of this.#isDiscarded ? [] : this.#files!.steps) {
      await this.#batch.ready();
      await new Promise<void>(this.#parts.afterWaitingEvents);
      if (this.#isDiscarded) return;
    }
    await this.#parts.whileStoring(this.#store(mark));
  }

  async #store(mark: Mark): Promise<void> {
    await this.#batch.commit(encodeMark(mark));
    if (!this.#isDiscarded) this.#files!.stored();
    await new Promise<void>((resolve) => {
      this.#parts.whenSettled(() => {
        this.#settle(true);
        resolve();
      });
    });
    await this.#parts.onStored(mark);
  }

  #settle(isWhole: boolean): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#parts.core.x.coldArrived(isWhole ? 1 : 0);
  }

  discard(): void {
    if (this.#isOver) return;
    this.#isDiscarded = true;
    // If it is on its way into the store already, it may arrive there: then what
    // is in memory is written once more.
    this.#batch.abandon().catch(() => {});
    this.#parts.whenSettled(() => this.#settle(false));
    this.#parts.onFailed();
  }
}
