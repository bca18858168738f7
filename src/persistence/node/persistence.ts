/**
 * Snapshots as the rest of the server sees them. `RdbSaving` decides when to save,
 * `SnapshotWriter` writes, `BackgroundSnapshot` tracks what runs in the background,
 * and `RdbLoading` loads. This file holds the operations that involve several of them.
 */

import type { Server } from "../../server/server.ts";
import {
  type CommandOutput,
  findUnfitKey,
  type RdbSink,
  type SnapshotOutput,
} from "../mod.ts";
import { BackgroundSnapshot } from "./background_snapshot.ts";
import {
  DataReplacement,
  type ReplaceOptions,
  type ReplaceResult,
  type ReplicaSource,
} from "./data_replacement.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import { RdbLoading } from "./rdb_loading.ts";
import { RdbSaving } from "./rdb_saving.ts";
import {
  type Background,
  SnapshotWriter,
  type StreamOptions,
} from "./snapshot_writer.ts";
import type { StorageState } from "./storage_state.ts";

export type { StreamOptions };

/** DEBUG RELOAD. */
export interface ReloadOptions {
  readonly saves: boolean;
  readonly flushes: boolean;
  /** Keys that are there already are replaced. */
  readonly merges: boolean;
}

/** A snapshot is under way already: this one may begin when that has ended. */
export class SnapshotBusy extends Error {
  constructor() {
    super("a snapshot is already in progress");
  }
}

/** Saves, streams and loads snapshots. */
export class ServerPersistence {
  readonly writer: SnapshotWriter;
  readonly background: BackgroundSnapshot;
  readonly saving: RdbSaving;
  readonly loading: RdbLoading;
  readonly #server: Server;
  readonly #storage: StorageState<LsmEngine>;

  constructor(server: Server, storage: StorageState<LsmEngine>) {
    this.#server = server;
    this.#storage = storage;
    this.writer = new SnapshotWriter(server, storage);
    this.background = new BackgroundSnapshot(server.clock);
    this.loading = new RdbLoading(
      server,
      storage,
      () => this.saving.noteLoaded(),
    );
    this.saving = new RdbSaving(
      server,
      storage.watermark,
      this.writer,
      this.background,
    );
  }

  get isLoading(): boolean {
    return this.#server.state.isLoading;
  }

  /** Whether data is being loaded while clients are served the old data. */
  get isLoadingAside(): boolean {
    return this.loading.isBusy && !this.isLoading;
  }

  get isSavingInBackground(): boolean {
    return this.background.isRunning;
  }

  /**
   * Begins to send the data as they are now: it counts as a save in the background,
   * but for what INFO says of the last one. What comes of it is told by `done`,
   * which must be heard: with the LSM engine it may also be `UnfitKey` then. Throws
   * {@linkcode SnapshotBusy}, `UnfitKey`, `OutOfMemory`.
   */
  startStream(sink: RdbSink, options: StreamOptions): Background {
    if (this.isSnapshotBusy) throw new SnapshotBusy();
    if (options.content === "all") {
      const unfit = findUnfitKey(this.#server.keyspace, options.form);
      if (unfit !== undefined) throw unfit;
    }
    return this.background.track(this.writer.startStream(sink, options));
  }

  /**
   * Begins to write the keys of some slots as commands, for another node of the cluster.
   * Throws {@linkcode SnapshotBusy} and `OutOfMemory`.
   */
  startSlots(
    output: SnapshotOutput & CommandOutput,
    slots: readonly number[],
  ): Background {
    if (this.isSnapshotBusy) throw new SnapshotBusy();
    return this.background.track(this.writer.start(output, slots));
  }

  /** Begins a rollback copy, in place of the snapshots that its full sync would abort anyway. */
  startRollback(sink: RdbSink): Background {
    this.#giveUpSnapshots();
    return this.background.track(this.writer.startRollback(sink));
  }

  #giveUpSnapshots(): void {
    this.background.abort();
    this.writer.makeRoom();
  }

  /** Whether {@linkcode startStream} would throw, as another snapshot is under way. */
  get isSnapshotBusy(): boolean {
    return this.isSavingInBackground ||
      (!this.#server.engine.evictsToDisk &&
        this.writer.snapshots.current !== undefined);
  }

  /**
   * Replaces all data by an RDB that a master sends. The server must not be loading
   * anything else. A save under way is given up: it is of the old data.
   */
  replaceData(
    source: ReplicaSource,
    options: ReplaceOptions,
  ): Promise<ReplaceResult> {
    if (this.loading.isBusy) throw new Error("loading is already in progress");
    return new DataReplacement(
      this.#server,
      this.#storage,
      this.loading,
      () => this.#giveUpSnapshots(),
      source,
      options,
    ).run();
  }

  /** Saves, empties and loads, as the options say. If that fails, the log says why. */
  reload(options: ReloadOptions): boolean {
    const { log, keyspace } = this.#server;
    const { engine } = this.#storage;
    if (this.loading.isBusy) {
      log.storage.warning(
        "Cannot reload the DB while loading is in progress",
      );
      return false;
    }
    if (
      engine !== undefined && options.saves && options.flushes &&
      !options.merges
    ) {
      // Its own form is what keys come back from; a file may not fit in memory.
      engine.maintenance.reload();
      engine.evictAll();
      log.storage.warning("DB reloaded by DEBUG RELOAD");
      return true;
    }
    if (options.saves && !this.saving.save()) return false;
    if (options.flushes) {
      this.#storage.clearMetadata();
      for (let db = 0; db < keyspace.databases; db++) keyspace.flush(db);
      keyspace.freeAllRetired(0);
    }
    if (!this.loading.loadNow(options.merges)) return false;
    log.storage.warning("DB reloaded by DEBUG RELOAD");
    return true;
  }
}
