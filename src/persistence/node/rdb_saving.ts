/**
 * Saving the RDB file: SAVE, BGSAVE, save points, the save at shutdown, and the
 * refusal of writes after a save has failed.
 */

import { assert } from "../../base/assert.ts";
import { fileErrorText } from "../../base/file_error.ts";
import type { Saver } from "../../server/lifecycle.ts";
import type { Server } from "../../server/server.ts";
import {
  type DiskDemand,
  type Medium,
  SnapshotAborted,
  type Watermark,
} from "../mod.ts";
import { PERSISTENCE_OPTIONS, type PersistenceValues } from "../options.ts";
import type { BackgroundSnapshot } from "./background_snapshot.ts";
import type { Background, OnFixed, SnapshotWriter } from "./snapshot_writer.ts";

/** How long a failed save is not tried again (Redis: CONFIG_BGSAVE_RETRY_DELAY). */
const RETRY_SECONDS = 5;

const MISCONF =
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.";

/** A save that others read as well. */
export interface SharedSave {
  /** Place of the file when `done` has resolved. */
  readonly path: string;
  readonly done: Promise<void>;
  abort(): void;
}

/** Decides when the RDB file is saved, and records the outcome. */
export class RdbSaving implements Saver, Medium {
  readonly isLog = false;
  /** A background save is to begin as soon as no other snapshot is in progress. */
  isScheduled = false;
  lastSaveSeconds: number;
  lastStatus: "ok" | "err" = "ok";
  /** Saves that have failed in a row. */
  failures = 0;
  readonly #server: Server;
  readonly #options: PersistenceValues;
  readonly #watermark: Watermark;
  readonly #writer: SnapshotWriter;
  readonly #background: BackgroundSnapshot;
  /** The core's count of changes when what was last saved was so. */
  #savedChanges = 0;
  /** The same count for the data that the file has; -1 if memory was loaded from elsewhere. */
  #fileChanges = 0;
  #lastTrySeconds = 0;

  constructor(
    server: Server,
    watermark: Watermark,
    writer: SnapshotWriter,
    background: BackgroundSnapshot,
  ) {
    this.#server = server;
    this.#options = server.config.of(PERSISTENCE_OPTIONS).values;
    this.#watermark = watermark;
    this.#writer = writer;
    this.#background = background;
    server.config.of(PERSISTENCE_OPTIONS).onChange(
      ["dir", "dbfilename"],
      () => {
        this.#fileChanges = -1;
        return null;
      },
    );
    this.lastSaveSeconds = Math.floor(server.turns.nowMs / 1000);
  }

  get changesSinceSave(): number {
    return this.#server.core.x.dirtyCount() - this.#savedChanges;
  }

  /** Loading has ended: what it changed does not count towards a save point. */
  noteLoaded(): void {
    this.#savedChanges = this.#server.core.x.dirtyCount();
    const isFromFile = this.#watermark.state === "unloaded" &&
      !this.#options.appendonly;
    this.#fileChanges = isFromFile ? this.#savedChanges : -1;
  }

  /** The data came from a log that is off, so the file is behind. */
  noteOutdated(): void {
    this.#fileChanges = -1;
    this.isScheduled = this.hasSavePoints;
  }

  /** Positions count changes, because effects are recorded only for sinks. */
  get head(): number {
    return this.#server.core.x.dirtyCount();
  }

  reached(demand: DiskDemand): number {
    return demand === "saved" && this.hasSavePoints
      ? this.#fileChanges
      : Infinity;
  }

  /** Whether the file has all the data. */
  get isCurrent(): boolean {
    return this.#fileChanges === this.head;
  }

  /** The next cron starts the save. */
  catchUp(): void {}

  /** The error for writes after a save has failed. */
  writeRefusal(): string | undefined {
    return this.lastStatus === "err" &&
        this.#options.stopWritesOnBgsaveError &&
        this.hasSavePoints
      ? MISCONF
      : undefined;
  }

  /** Whether the data are safe only where files are saved. The LSM engine has its log. */
  get hasSavePoints(): boolean {
    return !this.#server.engine.evictsToDisk &&
      this.#options.save.length > 0;
  }

  /** Saves all data now. If that fails, the log says why. */
  save(): boolean {
    if (this.#keepsFile()) return false;
    const { log, clock } = this.#server;
    const noteSaved = this.#begin();
    const startMs = clock.monotonicMs();
    try {
      this.#writer.makeRoom();
      this.#writer.writeFile();
    } catch (error) {
      log.storage.warning(
        `Write error saving DB on disk: ${fileErrorText(error)}`,
      );
      return false;
    }
    const ms = Math.round(clock.monotonicMs() - startMs);
    log.storage.notice(`DB saved on disk in ${ms} ms`);
    noteSaved();
    return true;
  }

  #keepsFile(): boolean {
    if (this.#watermark.state !== "replacing") return false;
    this.#server.log.storage.warning(
      "Not saving, because a full sync has removed the data and has not finished",
    );
    return true;
  }

  /** A save begins. The result is to be called when it has succeeded. */
  #begin(): () => void {
    assert(this.#watermark.state !== "unloaded", "a save before loading");
    const { head } = this;
    return () => this.#noteSaved(head);
  }

  #noteSaved(changes: number): void {
    this.#savedChanges = this.#fileChanges = changes;
    this.lastSaveSeconds = this.#nowSeconds();
    this.#setStatus("ok");
    this.#server.stats.saves++;
  }

  #setStatus(status: "ok" | "err"): void {
    this.lastStatus = status;
    this.failures = status === "ok" ? 0 : this.failures + 1;
    this.#server.updateAdmission();
  }

  /** Begins to save all data, while no other save runs. If that fails, the log says why. */
  saveInBackground(): boolean {
    return this.#save(() => {}) !== undefined;
  }

  /**
   * A save that a replica's wish for the data has brought about, if files are to be
   * saved at all; undefined if not.
   */
  startSave(onFixed: OnFixed): SharedSave | undefined {
    if (!this.hasSavePoints) return undefined;
    const path = this.#options.dbfilename;
    const background = this.#save(onFixed);
    if (background === undefined) throw new Error("the data cannot be saved");
    return {
      path,
      done: background.done,
      abort: () => background.abort(),
    };
  }

  /** Begins a save; undefined if that fails, and the log says why. */
  #save(onFixed: OnFixed): Background | undefined {
    const { log, lifecycle } = this.#server;
    this.isScheduled = false;
    if (this.#keepsFile()) return undefined;
    const noteSaved = this.#begin();
    this.#lastTrySeconds = this.#nowSeconds();
    let background: Background;
    try {
      background = this.#writer.startFile(undefined, onFixed);
    } catch (error) {
      log.storage.warning(
        `Can't save in background: ${fileErrorText(error)}`,
      );
      this.#setStatus("err");
      return undefined;
    }
    this.#background.begin(background);
    log.storage.notice(
      `Background saving started by pid ${lifecycle.processId}`,
    );
    this.#server.trace.follow("snapshot", background.done);
    background.done.then(
      () => {
        this.#background.end(background);
        log.storage.notice("Background saving terminated with success");
        noteSaved();
      },
      (error) => {
        this.#background.end(background);
        if (error instanceof SnapshotAborted) {
          log.storage.warning("Background saving was aborted");
          return;
        }
        log.storage.warning(`Background saving error: ${fileErrorText(error)}`);
        this.#setStatus("err");
      },
    );
    return background;
  }

  /** All databases have been emptied. */
  flushedAll(): void {
    this.#background.abort();
    if (this.hasSavePoints && !this.#isPartial) this.save();
  }

  /** Ten times a second or more: saves if a save point says so, or it was asked for. */
  cron(): void {
    const watermark = this.#watermark;
    if (!watermark.isLogged && watermark.isAwaited) watermark.advance();
    // A save is still running while its file is synced, after its snapshot has ended.
    const isBusy = this.#background.isRunning ||
      (!this.#server.engine.evictsToDisk &&
        this.#writer.snapshots.current !== undefined);
    if (isBusy || this.#server.state.isLoading) return;
    if (this.isScheduled) {
      this.saveInBackground();
      return;
    }
    if (!this.hasSavePoints || !watermark.isMemoryWhole) return;
    const { log } = this.#server;
    const nowSeconds = this.#nowSeconds();
    const changes = this.changesSinceSave;
    // A clock that was set back must not put off the next save.
    const mayTry = this.lastStatus === "ok" ||
      Math.abs(nowSeconds - this.#lastTrySeconds) > RETRY_SECONDS;
    if (mayTry && !watermark.isLogged && watermark.isDemanded(true)) {
      log.storage.notice("Saving, because another node relies on this copy");
      this.saveInBackground();
      return;
    }
    for (const point of this.#options.save) {
      if (
        changes >= point.changes && mayTry &&
        Math.abs(nowSeconds - this.lastSaveSeconds) > point.seconds
      ) {
        log.storage.notice(
          `${point.changes} changes in ${point.seconds} seconds. Saving...`,
        );
        this.saveInBackground();
        return;
      }
    }
  }

  /** Aborts the save in progress, which leaves nothing behind. */
  giveUp(): void {
    if (!this.#background.isRunning) return;
    this.#server.log.storage.warning(
      "A background save is in progress. Aborting it!",
    );
    this.#background.abort();
  }

  /** Half the data, or none after a failed sync, must not take the place of a whole file. */
  get #isPartial(): boolean {
    return this.#server.state.isLoading || !this.#watermark.isMemoryWhole;
  }

  async saveAtEndLater(): Promise<boolean> {
    if (this.#isPartial) return true;
    const { log } = this.#server;
    log.storage.notice("Saving the final RDB snapshot before exiting.");
    const noteSaved = this.#begin();
    try {
      this.#writer.makeRoom();
      this.#background.current = this.#writer.startFile(
        `temp-${this.#server.lifecycle.processId}.rdb`,
      );
      await this.#background.current.done;
    } catch (error) {
      log.storage.warning(
        `Write error saving DB on disk: ${fileErrorText(error)}`,
      );
      return false;
    } finally {
      this.#background.current = undefined;
    }
    log.storage.notice("DB saved on disk");
    noteSaved();
    return true;
  }

  saveAtEnd(): boolean {
    if (this.#isPartial) return true;
    this.#server.log.storage.notice(
      "Saving the final RDB snapshot before exiting.",
    );
    return this.save();
  }

  #nowSeconds(): number {
    return Math.floor(this.#server.clock.nowMs() / 1000);
  }
}
