/**
 * Care for the LSM store, by command and by and by: checkpoints that somebody
 * waits for, backups, scrubbing, compacting, and what is told of it.
 */

import { fileErrorText } from "../../base/file_error.ts";
import type { Clock } from "../../base/interfaces.ts";
import { FREE_BATCH } from "../../base/limits.ts";
import type { Call } from "../../framework/call.ts";
import type { LsmControl, LsmFigures } from "../../framework/services.ts";
import type { Core } from "../../core/mod.ts";
import type { JsonDocuments } from "../../json/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type {
  BaseFile,
  KeyStore,
  LsmStore,
  RewriteStart,
  StoredKeys,
} from "../mod.ts";
import { type ListingParts, listKeys } from "./background_keys.ts";
import type { CheckpointLog } from "./checkpoint_log.ts";

/** How fast the store is verified by and by: all of a terabyte in twelve days. */
const SCRUB_BYTES_A_SECOND = 1024 * 1024;
/** Between two looks at a checkpoint that loading waits for. */
const STORE_LOOK_MS = 1;
/** Memory that loading frees between two turns of clients. */
const EVICTION_STEP_BYTES = 1024 * 1024;
/** Entries that are reloaded between two steps of the walk over them. */
const RELOAD_BATCH = 256;

/** Parts of the engine that maintenance uses. */
export interface MaintenanceParts {
  readonly server: ListingParts & {
    readonly core: Core;
    readonly clock: Clock;
    readonly log: Logs;
    readonly json: JsonDocuments;
    readonly appendOnly: CheckpointLog;
  };
  readonly keys: KeyStore;
  /** Bytes that keys may take in memory. */
  memoryMax(): number;
  startCheckpoint(): BaseFile;
  /** Takes keys out of memory that the store has, as far as there is too much. */
  evictSome(): void;
  /** Takes so many bytes of those out of memory; false if it finds too few. */
  evictBytes(bytes: number): boolean;
  /** Takes all keys out of memory that the store has; how many. */
  evictAll(): number;
  figures(): Pick<LsmFigures, "evicted" | "stalls" | "disk">;
}

/** A backup that was asked for. */
interface Backup {
  readonly status: "running" | "ok" | "err";
  readonly startedMs: number;
  readonly seconds: number;
}

/** Logs what opening a store has cut off, and has it log the problems that it meets. */
export function logProblems(store: LsmStore, { storage: log }: Logs): void {
  const { torn } = store.report;
  if (torn !== null) {
    log.warning(
      `Truncated the last ${torn.bytes} bytes of ${torn.file} in the LSM store, which were incomplete or corrupt`,
    );
  }
  store.onCorruption = ({ message }) =>
    log.warning(
      `The LSM store is corrupt: ${message}. To repair it, stop the server and run aikv-check --skip-damage on its directory.`,
    );
  store.onCompactionFailure = (error) =>
    log.warning(
      `A compaction of the LSM store failed: ${fileErrorText(error)}`,
    );
}

/** See the top of the file. */
export class LsmMaintenance implements LsmControl {
  readonly #parts: MaintenanceParts;
  #backup: Backup | undefined = undefined;
  /** Tables that a scrub by command has still to verify. */
  #toScrub = 0;
  #isVerifying = false;
  #nextScrubMs = 0;
  #isCompacting = false;
  /** Loading may take so much memory before `makeRoom` tries again. */
  #roomBytes = 0;

  constructor(parts: MaintenanceParts) {
    this.#parts = parts;
  }

  get stored(): StoredKeys {
    return this.#parts.keys.stored;
  }

  listKeys(call: Call, replyNow: (call: Call) => void): void {
    listKeys(this.#parts.server, this.#parts.keys, call, replyNow);
    this.startAwaited();
  }

  get #log() {
    return this.#parts.server.log.storage;
  }

  checkpoint(): RewriteStart {
    return this.#parts.server.appendOnly.rewrite();
  }

  evictAll(): number {
    return this.#parts.evictAll();
  }

  /**
   * While data are being loaded: takes what the store has out of memory when there
   * is too much. In an import, what it does not have goes there first; a log that
   * is half replayed has no place that the store could remember. The same goes for
   * data that replace all others.
   */
  async makeRoom(): Promise<void> {
    const { server, keys, evictAll } = this.#parts;
    const { x } = server.core;
    const { isImporting, isReplacing } = keys;
    if (!isImporting && !isReplacing) return this.#parts.evictSome();
    const { memoryMax, startCheckpoint } = this.#parts;
    if (x.memoryUsed() <= Math.max(memoryMax(), this.#roomBytes)) return;
    // A server that imports has no log yet.
    await (isImporting ? startCheckpoint().done : this.#store());
    while (this.#parts.evictBytes(EVICTION_STEP_BYTES)) {
      await new Promise<void>((resolve) => server.afterWaitingEvents(resolve));
    }
    evictAll();
    while (x.retiredFree(FREE_BATCH) !== 0);
    // Where that did not help, it is not tried again at once.
    this.#roomBytes = x.memoryUsed() * 1.25;
  }

  /** All data are about to be emptied and replaced: a part of the new ones is not to be kept. */
  beginReplacement(): void {
    this.#parts.keys.isReplacing = true;
  }

  /**
   * The data are as they are to be: resolves when the store has them, since the log
   * does not tell how they came. Rejects if it cannot have them.
   */
  async endReplacement(): Promise<void> {
    this.#parts.keys.isReplacing = false;
    await this.#store();
  }

  /** Makes a checkpoint as soon as that may be, and waits for its end. */
  async #store(): Promise<void> {
    const { server: { appendOnly }, keys } = this.#parts;
    let outcome: "stored" | "failed" | undefined;
    keys.awaitNext({
      stored: () => outcome = "stored",
      failed: () => outcome = "failed",
    });
    // The cron leaves that to whoever loads.
    while (outcome === undefined || appendOnly.isRewriting) {
      this.startAwaited();
      await new Promise((resolve) => setTimeout(resolve, STORE_LOOK_MS));
    }
    if (outcome === "failed") throw new Error("the checkpoint failed");
  }

  // ------------------------------------------------------------------- backups

  backUp(directory: string): string | undefined {
    if (this.#backup?.status === "running") {
      return "A backup is already in progress";
    }
    const { server: { clock }, keys } = this.#parts;
    try {
      keys.store.prepareBackup(directory);
    } catch (error) {
      return `Cannot back up to that directory: ${fileErrorText(error)}`;
    }
    const startedMs = clock.monotonicMs();
    this.#backup = { status: "running", startedMs, seconds: -1 };
    const end = (status: "ok" | "err") => {
      const seconds = Math.round((clock.monotonicMs() - startedMs) / 1000);
      this.#backup = { status, startedMs, seconds };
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
    const { server, keys } = this.#parts;
    if (!keys.isAwaited || server.appendOnly.isRewriting) return;
    if (this.checkpoint() === "failed") keys.disappoint();
  }

  // ----------------------------------------------------- compacting, scrubbing

  compact(): string | undefined {
    if (this.#isCompacting) return "A full compaction is already in progress";
    const { store } = this.#parts.keys;
    const obstacle = store.compactionObstacle;
    if (obstacle !== undefined) {
      return `Cannot compact the LSM store: ${obstacle.message}`;
    }
    this.#isCompacting = true;
    const errors = store.statistics.backgroundErrors;
    store.compactAll().finally(() => {
      this.#isCompacting = false;
      if (store.statistics.backgroundErrors === errors) {
        this.#log.notice("Full compaction of the LSM store completed");
      } else {this.#log.warning(
          "Full compaction of the LSM store did not complete",
        );}
    });
    return undefined;
  }

  scrub(): boolean {
    if (this.#toScrub > 0) return false;
    const { levels } = this.#parts.keys.store.statistics;
    this.#toScrub = levels.reduce((sum, { tables }) => sum + tables, 0);
    return true;
  }

  async #verifyNext(): Promise<void> {
    const { server: { clock }, keys: { store } } = this.#parts;
    this.#isVerifying = true;
    try {
      await store.scrubNext();
    } catch (error) {
      this.#log.warning(`A scrub failed: ${fileErrorText(error)}`);
      this.#toScrub = 0;
    } finally {
      this.#isVerifying = false;
    }
    const { levels, fileBytes } = store.statistics;
    const tables = levels.reduce((sum, level) => sum + level.tables, 0);
    const tableBytes = fileBytes / Math.max(1, tables);
    this.#nextScrubMs = clock.monotonicMs() +
      Math.max(1000, tableBytes / SCRUB_BYTES_A_SECOND * 1000);
    if (this.#toScrub > 0 && --this.#toScrub === 0) {
      this.#log.notice(
        `Scrub of the LSM store completed: ${store.corruptions.length} corrupt SSTables`,
      );
    }
  }

  /** To be called by the cron. */
  cron(): void {
    this.startAwaited();
    const { server } = this.#parts;
    if (this.#isVerifying) return;
    const isDue = server.clock.monotonicMs() >= this.#nextScrubMs;
    if (this.#toScrub > 0 || isDue) this.#verifyNext();
  }

  // ------------------------------------------------------------------ reloading

  reload(): void {
    const { server, keys, evictAll } = this.#parts;
    const { x } = server.core;
    keys.forEachDatabase((db) => {
      let cursor = 0;
      do {
        cursor = x.scanRun(db, cursor, RELOAD_BATCH, 0);
        if (x.emittedWasLost() !== 0) throw new OutOfMemory();
        const entries = Array.from(
          { length: x.emittedTotal() },
          (_, index) => x.emittedAt(index),
        );
        for (const entry of entries) this.#reloadEntry(db, entry);
      } while (cursor !== 0);
    });
    evictAll();
  }

  #reloadEntry(db: number, entry: number): void {
    const { core, json } = this.#parts.server;
    const { x } = core;
    let text = 0;
    let length = 0;
    if (json.holds(entry)) {
      const bytes = json.text(entry);
      text = core.putBytes(bytes);
      length = bytes.length;
      if (text === 0) throw new OutOfMemory();
    }
    if (x.coldReload(db, entry, text, length) === 0) throw new OutOfMemory();
  }

  // -------------------------------------------------------------------- figures

  figures(): LsmFigures {
    const { server, keys } = this.#parts;
    const backup = this.#backup;
    return {
      ...this.#parts.figures(),
      store: keys.store.statistics,
      fetches: keys.fetches,
      pages: {
        fetches: keys.pages.fetches,
        cachedPages: server.core.x.pagesCount() >>> 0,
        cachedBytes: server.core.x.pagesBytes(),
        swapBytes: keys.pages.swap.bytes,
      },
      checkpoints: server.appendOnly.figures,
      isCompacting: this.#isCompacting,
      tablesToScrub: this.#toScrub,
      backupStatus: backup?.status ?? "none",
      backupSeconds: backup?.seconds ?? -1,
    };
  }
}
