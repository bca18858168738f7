/** Everything that a server keeps on disk, and the loading of it at the start. */

import { FileError } from "../../base/file_error.ts";
import type { Server } from "../../server/server.ts";
import { AofError, removeAbandoned } from "../mod.ts";
import { AppendOnly } from "./append_only.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import { importAtStart } from "./lsm_start.ts";
import {
  copiesBesideStore,
  isLogNewest,
  refuseUnreadStore,
} from "./newest_copy.ts";
import { ServerPersistence } from "./persistence.ts";
import { Rollback } from "./rollback.ts";
import { StorageState } from "./storage_state.ts";

/** A generous estimate, which includes the space that compaction needs. */
const STORE_BYTES_PER_SNAPSHOT_BYTE = 4;

/** The state of the persistence subsystem: snapshots, the append-only file and the LSM engine. */
export class Storage extends StorageState<LsmEngine> {
  readonly snapshots: ServerPersistence;
  readonly appendOnly: AppendOnly;
  readonly rollback: Rollback;
  /** Called before a server without a log loads its RDB file. */
  beforeSnapshotLoad: () => void = () => {};
  #onReviewed: (() => void)[] = [];
  readonly #server: Server;

  constructor(server: Server) {
    super(server);
    this.#server = server;
    this.snapshots = new ServerPersistence(server, this);
    this.appendOnly = new AppendOnly(server, this, this.snapshots);
    this.rollback = new Rollback(server, this, this.snapshots);
  }

  /** The error for writes while they cannot be kept on disk. */
  get diskText(): string | undefined {
    return this.snapshots.saving.writeRefusal() ??
      this.appendOnly.writeRefusal();
  }

  /** Whether the options ask for the data to be kept on disk. */
  get isPersistent(): boolean {
    return this.appendOnly.control.isWanted ||
      this.snapshots.saving.hasSavePoints;
  }

  /** Whether a write now would be less durable than the options promise. */
  get defersWrites(): boolean {
    const { state } = this.watermark;
    if (this.#server.state.followsMaster) return false;
    // Under the other policies, the promise begins with the reply to `CONFIG SET`.
    const isPromised = this.options.appendfsync === "always" ||
      this.appendOnly.control.hasGap;
    return state === "stale" || state === "incomplete" && isPromised;
  }

  /** Whether the LSM store should keep its data, unasked, while it loads a snapshot of this size. */
  canKeepBeside(snapshotBytes: number): boolean {
    const { appendOnly, engine, options: { lsmDir, lsmMaxDisk } } = this;
    if (engine === undefined || !appendOnly.figures.isLastRewriteOk) {
      return false;
    }
    const { fileBytes } = engine.keys.store;
    const freeBytes = this.#server.files.freeBytes?.(lsmDir) ?? 0;
    const neededBytes = snapshotBytes * STORE_BYTES_PER_SNAPSHOT_BYTE;
    return neededBytes <=
      Math.min(freeBytes, (lsmMaxDisk || Infinity) - fileBytes);
  }

  reviewWrites(): void {
    // A log that has just been turned on needs the mark before it has a base.
    if (this.repair.isRepaired) this.repair.updateMarks();
    this.#server.updateAdmission();
    this.heldWriters.resumeAll();
    if (!this.defersWrites) this.#server.blocking.endPause();
    for (const resolve of this.#onReviewed.splice(0)) resolve();
  }

  /** Waits for a base that is under way. Resolves to whether the files are current then. */
  async awaitBase(): Promise<boolean> {
    const { space } = this.appendOnly;
    while (space?.isReclaiming) await space.settled;
    while (this.appendOnly.control.expectsBase) {
      await new Promise<void>((resolve) => this.#onReviewed.push(resolve));
    }
    return this.watermark.state === "current";
  }

  /**
   * Resolves when a log that is being turned on protects the data, or to the error that says
   * why it does not. Undefined if there is nothing to wait for.
   */
  whenLogged(): Promise<string | undefined> | undefined {
    const { appendOnly: { control }, options, watermark } = this;
    // Tests set that option to act while the rewrite is held open.
    if (!watermark.needsBase || options.rdbKeySaveDelay !== 0) return undefined;
    return this.awaitBase().then(() => {
      if (!control.isWanted) {
        return "ERR appendonly was turned off before the AOF was written";
      }
      // A full sync that has begun meanwhile admits no write before the log has a base.
      return watermark.needsBase || watermark.state === "lost"
        ? "ERR appendonly is set, but the AOF cannot be written and protects nothing yet. Check server logs."
        : undefined;
    });
  }

  /** Loads the newest data that there is. False if that fails, and the log says why. */
  async load(): Promise<boolean> {
    const server = this.#server;
    removeAbandoned(server.files);
    this.repair.load();
    this.rollback.load();
    try {
      if (!await this.#loadNewest()) return false;
    } catch (error) {
      if (error instanceof FileError) {
        server.log.storage.warning(
          `Cannot read ${error.path} in ${server.config.values.dir}: ${error.message}`,
        );
      } else if (!(error instanceof AofError)) throw error;
      return false;
    }
    this.appendOnly.control.followOption();
    return true;
  }

  async #loadNewest(): Promise<boolean> {
    const server = this.#server;
    const { appendOnly, engine, options, snapshots } = this;
    const { control } = appendOnly;
    if (engine === undefined) {
      refuseUnreadStore(server);
      const isFromLog = isLogNewest(server, control.isWanted);
      if (!control.isWanted) return await this.#loadWithoutLog(isFromLog);
    } else if (
      !await importAtStart(server, engine, appendOnly, snapshots.loading)
    ) return false;
    if (!await appendOnly.loadAtStart()) return false;
    const copies = engine ? copiesBesideStore(server) : [options.dbfilename];
    for (const path of copies) control.coverage.record(path);
    return true;
  }

  async #loadWithoutLog(isFromLog: boolean): Promise<boolean> {
    if (!isFromLog) this.beforeSnapshotLoad();
    if (!await this.appendOnly.loadWhileOff(isFromLog)) return false;
    if (isFromLog) this.snapshots.saving.noteOutdated();
    this.appendOnly.control.noteLoaded();
    return true;
  }
}
