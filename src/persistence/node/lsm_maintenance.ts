/**
 * Care for the LSM store, by command and by and by: checkpoints that somebody
 * waits for, backups, scrubbing, compacting, and what is told of it.
 */

import { fileErrorText } from "../../base/file_error.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Logs, MessageLog } from "../../monitoring/log/log.ts";
import type { Server } from "../../server/server.ts";
import type { KeyStore, LsmStore } from "../mod.ts";
import type { MaintenanceFigures } from "./figures.ts";
import type { RepairState } from "./repair_state.ts";
import type { CheckpointLog } from "./storage_state.ts";

/** How fast the store is verified by and by: all of a terabyte in twelve days. */
const SCRUB_BYTES_A_SECOND = 1024 * 1024;
/** Between two looks at a checkpoint that loading waits for. */
const STORE_LOOK_MS = 1;
/** Entries that are reloaded between two steps of the walk over them. */
const RELOAD_BATCH = 256;

/** Logs what opening a store has cut off, and has it log the problems that it meets. */
export function logProblems(
  store: LsmStore,
  { storage: log }: Logs,
  repair: RepairState,
): void {
  const { torn } = store.report;
  if (torn !== null) {
    log.warning(
      `Truncated the last ${torn.bytes} bytes of ${torn.file} in the LSM store, which were incomplete or corrupt`,
    );
  }
  store.onCorruption = ({ file, message }) => {
    log.warning(
      `The LSM store is corrupt: ${message}. To repair it, stop the server and run aikv-check --skip-damage on its directory.`,
    );
    repair.note(`${file} is corrupt`);
    repair.onCorruption();
  };
  store.onCompactionFailure = (error) =>
    log.warning(
      `A compaction of the LSM store failed: ${fileErrorText(error)}`,
    );
}

/** Runs backups, scrubs and full compactions, and the checkpoints that somebody waits for. */
export class LsmMaintenance {
  readonly figures: MaintenanceFigures = {
    isCompacting: false,
    tablesToScrub: 0,
    backupStatus: "none",
    backupSeconds: -1,
  };
  readonly #server: Server;
  readonly #keys: KeyStore;
  readonly #appendOnly: CheckpointLog;
  readonly #log: MessageLog;
  #isVerifying = false;
  #nextScrubMs = 0;
  /** The last epoch of the data that are being replaced. */
  #replacedEpoch = 0;

  constructor(server: Server, keys: KeyStore, appendOnly: CheckpointLog) {
    this.#server = server;
    this.#keys = keys;
    this.#appendOnly = appendOnly;
    this.#log = server.log.storage;
  }

  /** All data are about to be emptied and replaced: a part of the new ones is not to be kept. */
  beginReplacement(keepsOld: boolean): void {
    this.#replacedEpoch = this.#keys.store.epoch;
    this.#keys.beginReplacement(keepsOld);
  }

  /**
   * The data are as they are to be: resolves when the store has them, since the log
   * does not tell how they came. Rejects if it cannot have them.
   */
  async endReplacement(): Promise<void> {
    this.#keys.endReplacement();
    await this.checkpoint();
    await this.#keys.store.dropCorrupt(this.#replacedEpoch);
  }

  /** Makes a checkpoint as soon as that may be, and waits for its end. */
  async checkpoint(signal?: AbortSignal): Promise<void> {
    let outcome: "stored" | "failed" | undefined;
    this.#keys.awaitNext({
      stored: () => outcome = "stored",
      failed: () => outcome = "failed",
    });
    // The cron leaves that to whoever loads.
    while (outcome === undefined || this.#appendOnly.isRewriting) {
      signal?.throwIfAborted();
      this.startAwaited();
      await new Promise<void>((resolve) =>
        this.#server.setTimer(resolve, STORE_LOOK_MS)
      );
    }
    if (outcome === "failed") throw new Error("the checkpoint failed");
  }

  // ------------------------------------------------------------------- backups

  /** Begins a checkpoint that is copied to a new directory, or says why it cannot. */
  backUp(directory: string): string | undefined {
    const { figures } = this;
    if (figures.backupStatus === "running") {
      return "A backup is already in progress";
    }
    const { clock } = this.#server;
    const keys = this.#keys;
    try {
      keys.store.prepareBackup(directory);
    } catch (error) {
      return `Cannot back up to that directory: ${fileErrorText(error)}`;
    }
    const startedMs = clock.monotonicMs();
    figures.backupStatus = "running";
    figures.backupSeconds = -1;
    const end = (status: "ok" | "err") => {
      const tookMs = clock.monotonicMs() - startedMs;
      figures.backupStatus = status;
      figures.backupSeconds = Math.round(tookMs / 1000);
    };
    const fail = (reason: string) => {
      end("err");
      this.#log.warning(`The backup to ${directory} failed: ${reason}`);
    };
    keys.awaitNext({
      stored: () => {
        keys.store.backUp(directory).then(() => {
          end("ok");
          this.#log.notice(`Backup of the LSM store to ${directory} completed`);
        }, (error) => fail(fileErrorText(error)));
      },
      failed: () => fail("the checkpoint failed"),
    });
    this.startAwaited();
    return undefined;
  }

  /**
   * Begins the checkpoint that somebody waits for, now if that may be: what
   * changes from here on is not in it. The cron calls again.
   */
  startAwaited(): void {
    if (!this.#keys.isAwaited || this.#appendOnly.isRewriting) return;
    if (this.#appendOnly.rewrite() === "failed") this.#keys.disappoint();
  }

  // ----------------------------------------------------- compacting, scrubbing

  /** Begins to merge all tables, or says why it cannot. */
  compact(): string | undefined {
    if (this.figures.isCompacting) {
      return "A full compaction is already in progress";
    }
    const { store } = this.#keys;
    const obstacle = store.compactionObstacle;
    if (obstacle !== undefined) {
      return `Cannot compact the LSM store: ${obstacle.message}`;
    }
    this.figures.isCompacting = true;
    const errors = store.statistics.backgroundErrors;
    store.compactAll().finally(() => {
      this.figures.isCompacting = false;
      if (store.statistics.backgroundErrors === errors) {
        this.#log.notice("Full compaction of the LSM store completed");
      } else {
        this.#log.warning("Full compaction of the LSM store did not complete");
      }
    });
    return undefined;
  }

  /** Begins to verify all tables; false if that is under way. */
  scrub(): boolean {
    if (this.figures.tablesToScrub > 0) return false;
    this.figures.tablesToScrub = this.#keys.store.tables.length;
    return true;
  }

  async #verifyNext(): Promise<void> {
    const { store } = this.#keys;
    this.#isVerifying = true;
    try {
      await store.scrubNext();
    } catch (error) {
      this.#log.warning(`A scrub failed: ${fileErrorText(error)}`);
      this.figures.tablesToScrub = 0;
    } finally {
      this.#isVerifying = false;
    }
    const tableBytes = store.fileBytes / Math.max(1, store.tables.length);
    this.#nextScrubMs = this.#server.clock.monotonicMs() +
      Math.max(1000, tableBytes / SCRUB_BYTES_A_SECOND * 1000);
    if (this.figures.tablesToScrub > 0 && --this.figures.tablesToScrub === 0) {
      this.#log.notice(
        `Scrub of the LSM store completed: ${store.corruptions.length} corrupt SSTables`,
      );
    }
  }

  /** To be called by the cron. */
  cron(): void {
    this.startAwaited();
    if (this.#isVerifying) return;
    const isDue = this.#server.clock.monotonicMs() >= this.#nextScrubMs;
    if (this.figures.tablesToScrub > 0 || isDue) this.#verifyNext();
  }

  // ------------------------------------------------------------------ reloading

  /** Encodes each key in memory as the store would, and decodes it again (DEBUG RELOAD). */
  reload(): void {
    const { core: { x }, keyspace } = this.#server;
    this.#keys.forEachDatabase((db) => {
      let cursor = 0;
      do {
        cursor = x.scanRun(db, cursor, RELOAD_BATCH, 0);
        if (x.emittedWasLost() !== 0) throw new OutOfMemory();
        const entries = Array.from(
          { length: x.emittedTotal() },
          (_, index) => x.emittedAt(index),
        );
        for (const entry of entries) keyspace.need(x.coldReload(db, entry));
      } while (cursor !== 0);
    });
  }
}
