/**
 * Snapshots as the rest of the server sees them. `RdbSaving` decides when to save,
 * `SnapshotWriter` writes, `BackgroundSnapshot` tracks what runs in the background,
 * and `RdbLoading` loads. This file holds the operations that involve several of them.
 */

import type {
  Persistence,
  PersistenceFigures,
  ReloadOptions,
} from "../../framework/services.ts";
import {
  type BaseFile,
  type BaseOptions,
  type CommandOutput,
  findUnfitKey,
  lastProblemText,
  PROBLEM_MEMORY,
  type RdbForm,
  type RdbSink,
  type ReplicationPosition,
  type SaveParts,
  type SnapshotOutput,
  type Snapshots,
  type UnfitKey,
} from "../mod.ts";
import type { BaseWriter } from "./append_only.ts";
import { BackgroundSnapshot } from "./background_snapshot.ts";
import {
  DataReplacement,
  type ReplacementParts,
  type ReplaceOptions,
  type ReplaceResult,
  type ReplicaSource,
} from "./data_replacement.ts";
import { RdbLoading } from "./rdb_loading.ts";
import { RdbSaving, type SavingParts, type SharedSave } from "./rdb_saving.ts";
import {
  type Background,
  type OnFixed,
  SnapshotWriter,
  type SnapshotWriterParts,
  type StreamOptions,
} from "./snapshot_writer.ts";

export type { StreamOptions };

/** Parts of the server that snapshots use. */
export type PersistenceParts =
  & ReplacementParts
  & SavingParts
  & SnapshotWriterParts;

/** A snapshot is under way already: this one may begin when that has ended. */
export class SnapshotBusy extends Error {
  constructor() {
    super("a snapshot is already in progress");
  }
}

/** The facade over saving, streaming and loading snapshots. */
export class ServerPersistence implements Persistence, BaseWriter {
  readonly #parts: PersistenceParts;
  readonly #writer: SnapshotWriter;
  readonly #background: BackgroundSnapshot;
  readonly #saving: RdbSaving;
  readonly #loading: RdbLoading;

  constructor(parts: PersistenceParts) {
    this.#parts = parts;
    this.#writer = new SnapshotWriter(parts);
    this.#background = new BackgroundSnapshot(parts.clock);
    this.#loading = new RdbLoading(parts, () => this.#saving.noteLoaded());
    this.#saving = new RdbSaving(
      parts,
      this.#writer,
      this.#background,
      this.#loading,
    );
  }

  // --------------------------------------------------------------- figures

  get isLoading(): boolean {
    return this.#loading.isLoading;
  }

  get isLoadingAside(): boolean {
    return this.#loading.isBusy && !this.#loading.isLoading;
  }

  get isSavingInBackground(): boolean {
    return this.#background.isRunning;
  }

  get lastSaveSeconds(): number {
    return this.#saving.lastSaveSeconds;
  }

  figures(): PersistenceFigures {
    return {
      ...this.#saving.figures(),
      ...this.#background.figures(),
      ...this.#loading.figures(),
    };
  }

  problemOfCore(): string | undefined {
    const { core } = this.#parts;
    const isMemory = core.x.rdbProblem() === PROBLEM_MEMORY;
    return isMemory ? undefined : lastProblemText(core);
  }

  // ---------------------------------------------------------------- saving

  get isSaveScheduled(): boolean {
    return this.#saving.isScheduled;
  }

  set isSaveScheduled(isScheduled: boolean) {
    this.#saving.isScheduled = isScheduled;
  }

  writeRefusal(): string | undefined {
    return this.#saving.writeRefusal();
  }

  save(): boolean {
    return this.#saving.save();
  }

  saveInBackground(): boolean {
    return this.#saving.saveInBackground();
  }

  giveUp(): void {
    this.#saving.giveUp();
  }

  flushedAll(): void {
    this.#saving.flushedAll();
  }

  cron(): void {
    this.#saving.cron();
  }

  saveAtEnd(): boolean {
    return this.#saving.saveAtEnd();
  }

  saveAtEndLater(): Promise<boolean> {
    return this.#saving.saveAtEndLater();
  }

  startSave(onFixed: OnFixed): SharedSave | undefined {
    return this.#saving.startSave(onFixed);
  }

  failInBackground(): void {
    this.#writer.failLast();
  }

  // --------------------------------------------------------------- streams

  get snapshots(): Snapshots {
    return this.#writer.snapshots;
  }

  /** Where replication stands, for the header of an RDB. */
  get position(): () => ReplicationPosition | undefined {
    return this.#writer.position;
  }

  set position(position: () => ReplicationPosition | undefined) {
    this.#writer.position = position;
  }

  saveParts(): SaveParts {
    return this.#writer.saveParts();
  }

  /**
   * A key that a replica of this kind cannot hold, cheaply found: with the LSM
   * engine only among those in memory. Undefined if there is none.
   */
  findUnfitKey(form: RdbForm): UnfitKey | undefined {
    return findUnfitKey(this.#parts.keyspace, form);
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
      const unfit = this.findUnfitKey(options.form);
      if (unfit !== undefined) throw unfit;
    }
    return this.#background.track(this.#writer.startStream(sink, options));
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
    return this.#background.track(this.#writer.start(output, slots));
  }

  /** Whether {@linkcode startStream} would throw, as another snapshot is under way. */
  get isSnapshotBusy(): boolean {
    return this.isSavingInBackground ||
      (this.#parts.engine === undefined &&
        this.snapshots.current !== undefined);
  }

  // ------------------------------------------------ bases of append-only files

  startBase(options: BaseOptions): BaseFile {
    return this.#writer.startBase(options);
  }

  writeBase(options: BaseOptions): void {
    this.#writer.writeBase(options);
  }

  onPreempt(postpone: () => void): void {
    this.#writer.makeRoom = postpone;
  }

  loadBase(path: string): Generator<number, number> {
    return this.#loading.loadBase(path);
  }

  noteLoading(loadedBytes: number, totalBytes: number): void {
    this.#loading.noteLog(loadedBytes, totalBytes);
  }

  noteLoaded(): void {
    this.#loading.noteLogEnd();
  }

  // --------------------------------------------------------------- loading

  /**
   * Where the RDB loaded last says that replication stood; commands of a log that
   * came behind it are not counted.
   */
  get loadedPosition(): ReplicationPosition | undefined {
    return this.#loading.position;
  }

  /** See {@linkcode RdbLoading.loadAtStart}. */
  loadAtStart(): Promise<boolean> {
    return this.#loading.loadAtStart();
  }

  /**
   * Replaces all data by an RDB that a master sends. The server must not be loading
   * anything else. A save under way is given up: it is of the old data.
   */
  replaceData(
    source: ReplicaSource,
    options: ReplaceOptions,
  ): Promise<ReplaceResult> {
    if (this.#loading.isBusy) throw new Error("loading is already in progress");
    const giveUpSnapshots = () => {
      this.#background.abort();
      this.#writer.makeRoom();
    };
    return new DataReplacement(
      { server: this.#parts, loading: this.#loading, giveUpSnapshots },
      source,
      options,
    ).run();
  }

  reload(options: ReloadOptions): boolean {
    const { log, keyspace, scripting, engine } = this.#parts;
    if (this.#loading.isBusy) {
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
      log.storage.warning("DB reloaded by DEBUG RELOAD");
      return true;
    }
    if (options.saves && !this.save()) return false;
    if (options.flushes) {
      scripting.libraries.clear();
      this.#parts.ledger.clear();
      this.#parts.search.clear();
      for (let db = 0; db < keyspace.databases; db++) keyspace.flush(db);
      keyspace.freeAllRetired(0);
    }
    if (!this.#loading.loadNow(options.merges)) return false;
    log.storage.warning("DB reloaded by DEBUG RELOAD");
    return true;
  }
}
