/**
 * Snapshots of the data as commands, the cron and the log see them: SAVE,
 * BGSAVE, save points, loading, and what is told of them.
 */

import type { Trace } from "../../monitoring/stats/trace.ts";
import { fileErrorText } from "../../base/file_error.ts";
import type {
  Persistence,
  PersistenceFigures,
  ReloadOptions,
} from "../../commands/services.ts";
import {
  BackgroundExport,
  BackgroundSave,
  BareStream,
  type BaseFile,
  type BaseOptions,
  CommandFile,
  type CommandOutput,
  findUnfitKey,
  type FrameOptions,
  lastProblemText,
  PROBLEM_MEMORY,
  RdbFile,
  type RdbFileOptions,
  type RdbForm,
  type RdbSink,
  RdbStream,
  type RecordOutput,
  type ReplicationPosition,
  type SaveParts,
  SnapshotAborted,
  type SnapshotAccess,
  type SnapshotFile,
  type SnapshotOutput,
  Snapshots,
  temporaryName,
  type UnfitKey,
  WholeFile,
  writeNow,
} from "../mod.ts";
import type { BaseWriter } from "./append_only.ts";
import {
  DataReplacement,
  type ReplacementParts,
  type ReplaceOptions,
  type ReplaceResult,
  type ReplicaSource,
} from "./data_replacement.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import { type LoadingParts, RdbLoading } from "./rdb_loading.ts";

/** How long a failed save is not tried again (Redis: CONFIG_BGSAVE_RETRY_DELAY). */
const RETRY_SECONDS = 5;

const MISCONF =
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.";

/** Parts of the server that snapshots use. */
export interface PersistenceParts extends ReplacementParts {
  readonly trace: Trace;
  readonly lifecycle: { readonly processId: number };
  readonly stats: { saves: number; backgroundSaves: number };
  readonly turns: LoadingParts["turns"] & { readonly nowMs: number };
}

/** Data on their way to a file or stream, between turns. */
export type Background = BackgroundSave | BackgroundExport | BareStream;

/**
 * Called at the point in time that the data are of, with what the header says of it.
 * That is before a snapshot's beginning returns, but with the LSM engine it may be
 * later: when the log has been synced, or a checkpoint under way has ended.
 */
type OnFixed = (position: ReplicationPosition | undefined) => void;

/** An RDB for a stream. */
export interface StreamOptions {
  readonly form: RdbForm;
  /** Everything, function libraries only, or neither these nor keys. */
  readonly content: "all" | "functions" | "nothing";
  /** In a cluster, of `all` only the keys of these slots. */
  readonly slots?: readonly number[];
  readonly onFixed?: OnFixed;
}

/** A save that others read as well. */
export interface SharedSave {
  /** Place of the file when `done` has resolved. */
  readonly path: string;
  readonly done: Promise<void>;
  abort(): void;
}

/** A snapshot is under way already: this one may begin when that has ended. */
export class SnapshotBusy extends Error {
  constructor() {
    super("a snapshot is already in progress");
  }
}

/** See the top of the file. */
export class ServerPersistence implements Persistence, BaseWriter {
  readonly snapshots: Snapshots;
  /** Where replication stands; undefined where that is of no use later. */
  position: () => ReplicationPosition | undefined = () => undefined;
  readonly #parts: PersistenceParts;
  #background: Background | undefined = undefined;
  /** The last file begun in the background: a save, or the base of a log. */
  #lastBegun: Background | undefined = undefined;
  isSaveScheduled = false;
  #lastFile = 0;
  /** The core's count of changes when what was last saved was so. */
  #savedChanges = 0;
  #lastSaveSeconds: number;
  #lastStatus: "ok" | "err" = "ok";
  #failures = 0;
  #lastTrySeconds = 0;
  #lastDurationSeconds = -1;
  #startedSeconds = -1;
  #lastKeptBytes = 0;
  readonly #loading: RdbLoading;

  constructor(parts: PersistenceParts) {
    this.#parts = parts;
    this.#loading = new RdbLoading(parts, () => {
      this.#savedChanges = parts.core.x.dirtyCount();
    });
    this.#lastSaveSeconds = Math.floor(parts.turns.nowMs / 1000);
    this.snapshots = new Snapshots(
      parts.core,
      parts.json,
      parts.config.values.databases,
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
    return this.#background !== undefined;
  }

  get changesSinceSave(): number {
    return this.#parts.core.x.dirtyCount() - this.#savedChanges;
  }

  get lastSaveSeconds(): number {
    return this.#lastSaveSeconds;
  }

  figures(): PersistenceFigures {
    const background = this.#background;
    return {
      changesSinceSave: this.changesSinceSave,
      lastSaveSeconds: this.#lastSaveSeconds,
      lastStatus: this.#lastStatus,
      failures: this.#failures,
      lastDurationSeconds: this.#lastDurationSeconds,
      currentDurationSeconds: background === undefined
        ? -1
        : this.#nowSeconds() - this.#startedSeconds,
      keysTotal: background?.keysTotal ?? 0,
      keysDone: background?.keysDone ?? 0,
      keptBytes: background?.keptBytes ?? 0,
      lastKeptBytes: this.#lastKeptBytes,
      ...this.#loading.figures(),
    };
  }

  #nowSeconds(): number {
    return Math.floor(this.#parts.clock.nowMs() / 1000);
  }

  problemOfCore(): string | undefined {
    const { core } = this.#parts;
    const isMemory = core.x.rdbProblem() === PROBLEM_MEMORY;
    return isMemory ? undefined : lastProblemText(core);
  }

  writeRefusal(): string | undefined {
    const { values } = this.#parts.config;
    return this.#lastStatus === "err" && values.stopWritesOnBgsaveError &&
        this.#hasSavePoints
      ? MISCONF
      : undefined;
  }

  // ---------------------------------------------------------------- saving

  /** Whether the data are safe only where files are saved. The LSM engine has its log. */
  get #hasSavePoints(): boolean {
    return this.#parts.engine === undefined &&
      this.#parts.config.values.save.length > 0;
  }

  /** Dependencies of a snapshot writer. */
  saveParts(): SaveParts {
    const { core, files, clock, config, afterWaitingEvents } = this.#parts;
    return {
      core,
      files,
      clock,
      snapshots: this.snapshots,
      afterWaitingEvents,
      keyDelayMicroseconds: () => config.values.rdbKeySaveDelay,
    };
  }

  #frameOptions(
    isAofBase: boolean,
    form: RdbForm = "aikv",
    onFixed: OnFixed = () => {},
  ): FrameOptions {
    const { config: { values }, core, scripting } = this.#parts;
    return {
      form,
      hasChecksum: values.rdbchecksum,
      header: {
        createdSeconds: this.#nowSeconds(),
        usedMemoryBytes: core.x.memoryUsed(),
        isAofBase,
        libraries: scripting.savedLibraries(),
      },
      position: () => {
        const position = this.position();
        onFixed(position);
        return position;
      },
    };
  }

  #fileOptions(
    temporaryPath = this.#temporaryName(),
    onFixed?: OnFixed,
  ): RdbFileOptions {
    const { values } = this.#parts.config;
    return {
      ...this.#frameOptions(false, "aikv", onFixed),
      path: values.dbfilename,
      temporaryPath,
      syncsIncrementally: values.rdbSaveIncrementalFsync,
    };
  }

  /** Facts about keys that the policy of eviction wants to know after a restart. */
  #access(): SnapshotAccess {
    const { maxmemoryPolicy } = this.#parts.config.values;
    if (maxmemoryPolicy.endsWith("lfu")) return "frequency";
    return maxmemoryPolicy.endsWith("lru") ? "idle" : "none";
  }

  /**
   * A name that no other process uses, nor a save that was given up while the
   * disk was busy with it.
   */
  #temporaryName(): string {
    return temporaryName(this.#parts.lifecycle.processId, ++this.#lastFile);
  }

  save(): boolean {
    const { log, clock } = this.#parts;
    const changes = this.#parts.core.x.dirtyCount();
    const startMs = clock.monotonicMs();
    try {
      this.makeRoom();
      writeNow(this.saveParts(), this.#wholeFile(), this.#access());
    } catch (error) {
      log.storage.warning(
        `Write error saving DB on disk: ${fileErrorText(error)}`,
      );
      return false;
    }
    const ms = Math.round(clock.monotonicMs() - startMs);
    log.storage.notice(`DB saved on disk in ${ms} ms`);
    this.#noteSaved(changes);
    return true;
  }

  /** A file for a snapshot of what is in memory, to which it adds what is not. */
  #wholeFile(): SnapshotFile {
    const { engine, core } = this.#parts;
    const file = this.#rdbFile(this.#fileOptions());
    if (engine === undefined) return file;
    return new WholeFile({
      core,
      keys: engine.keys,
      file,
      access: this.#access(),
    });
  }

  #noteSaved(changes: number): void {
    this.#savedChanges = changes;
    this.#lastSaveSeconds = this.#nowSeconds();
    this.#setStatus("ok");
    this.#parts.stats.saves++;
  }

  #setStatus(status: "ok" | "err"): void {
    this.#lastStatus = status;
    this.#failures = status === "ok" ? 0 : this.#failures + 1;
    this.#parts.updateLane();
  }

  saveInBackground(): boolean {
    return this.#save(() => {}) !== undefined;
  }

  /**
   * A save that a replica's wish for the data has brought about, if files are to be
   * saved at all; undefined if not.
   */
  startSave(onFixed: OnFixed): SharedSave | undefined {
    if (!this.#hasSavePoints) return undefined;
    const path = this.#parts.config.values.dbfilename;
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
    const { log, lifecycle } = this.#parts;
    const changes = this.#parts.core.x.dirtyCount();
    this.isSaveScheduled = false;
    this.#lastTrySeconds = this.#nowSeconds();
    try {
      this.#background = this.#startBackground(undefined, onFixed);
    } catch (error) {
      log.storage.warning(
        `Can't save in background: ${fileErrorText(error)}`,
      );
      this.#setStatus("err");
      return undefined;
    }
    this.#startedSeconds = this.#nowSeconds();
    log.storage.notice(
      `Background saving started by pid ${lifecycle.processId}`,
    );
    const background = this.#background;
    this.#parts.trace.follow("snapshot", background.done);
    background.done.then(
      () => {
        this.#endBackground(background);
        log.storage.notice("Background saving terminated with success");
        this.#noteSaved(changes);
      },
      (error) => {
        this.#endBackground(background);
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

  #startBackground(temporaryPath?: string, onFixed?: OnFixed): Background {
    return this.#beginAll(
      this.#rdbFile(this.#fileOptions(temporaryPath, onFixed)),
    );
  }

  #beginAll(
    output: SnapshotOutput & (RecordOutput | CommandOutput),
    slots?: readonly number[],
  ): Background {
    const { engine } = this.#parts;
    return engine === undefined
      ? this.#begin(output, slots)
      : this.#beginExport(output, engine, slots);
  }

  #begin(output: SnapshotOutput, slots?: readonly number[]): BackgroundSave {
    const begun = new BackgroundSave(
      this.saveParts(),
      output,
      this.#access(),
      slots,
    );
    this.#lastBegun = begun;
    this.#parts.stats.backgroundSaves++;
    return begun;
  }

  /** With the LSM engine, a checkpoint is made, and then written as RDB. */
  #beginExport(
    file: RecordOutput | CommandOutput,
    { keys, maintenance }: LsmEngine,
    slots: readonly number[] | undefined,
  ): BackgroundExport {
    const access = this.#access();
    const begun = new BackgroundExport({
      ...this.saveParts(),
      keys,
      file,
      access,
      slots,
    });
    this.#lastBegun = begun;
    this.#parts.stats.backgroundSaves++;
    maintenance.startAwaited();
    return begun;
  }

  /**
   * A key that a replica of this kind cannot hold, cheaply found: with the LSM
   * engine only among those in memory. Undefined if there is none.
   */
  findUnfitKey(form: RdbForm): UnfitKey | undefined {
    const { core, keyspace } = this.#parts;
    return findUnfitKey(core, keyspace.databases, form);
  }

  /**
   * Begins to send the data as they are now: it counts as a save in the background,
   * but for what INFO says of the last one. What comes of it is told by `done`,
   * which must be heard: with the LSM engine it may also be `UnfitKey` then. Throws
   * {@linkcode SnapshotBusy}, `UnfitKey`, `OutOfMemory`.
   */
  startStream(sink: RdbSink, options: StreamOptions): Background {
    const { core } = this.#parts;
    if (this.isSnapshotBusy) throw new SnapshotBusy();
    const { form, content, slots, onFixed } = options;
    if (content === "all") {
      const unfit = this.findUnfitKey(form);
      if (unfit !== undefined) throw unfit;
    }
    const frame = this.#frameOptions(false, form, onFixed);
    const { header } = frame;
    const stream = new RdbStream(core, sink, {
      ...frame,
      header: content === "nothing" || slots !== undefined
        ? { ...header, libraries: [] }
        : header,
    });
    return this.#follow(
      content === "all"
        ? this.#beginAll(stream, slots)
        : new BareStream(stream),
    );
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
    return this.#follow(this.#beginAll(output, slots));
  }

  /** Data are on their way: nothing else is to be saved meanwhile. */
  #follow(background: Background): Background {
    this.#background = background;
    this.#startedSeconds = this.#nowSeconds();
    const end = () => this.#endBackground(background);
    background.done.then(end, end);
    return background;
  }

  /** Whether {@linkcode startStream} would throw, as another snapshot is under way. */
  get isSnapshotBusy(): boolean {
    return this.isSavingInBackground ||
      (this.#parts.engine === undefined &&
        this.snapshots.current !== undefined);
  }

  failInBackground(): void {
    this.#lastBegun?.fail(new Error("failure requested by DEBUG"));
  }

  #endBackground(background: Background): void {
    // When one was given up, the next may have begun before that is heard of here.
    if (this.#background === background) this.#background = undefined;
    this.#lastKeptBytes = background.keptBytes;
    this.#lastDurationSeconds = this.#nowSeconds() - this.#startedSeconds;
  }

  flushedAll(): void {
    this.#background?.abort();
    if (this.#hasSavePoints) this.save();
  }

  /** Ten times a second or more: saves if a save point says so, or it was asked for. */
  cron(): void {
    const isBusy = this.#parts.engine === undefined
      ? this.snapshots.current !== undefined
      : this.isSavingInBackground;
    if (isBusy || this.isLoading) return;
    if (this.isSaveScheduled) {
      this.saveInBackground();
      return;
    }
    if (!this.#hasSavePoints) return;
    const { config, log } = this.#parts;
    const nowSeconds = this.#nowSeconds();
    const changes = this.changesSinceSave;
    const mayTry = this.#lastStatus === "ok" ||
      nowSeconds - this.#lastTrySeconds > RETRY_SECONDS;
    for (const point of config.values.save) {
      if (
        changes >= point.changes && mayTry &&
        nowSeconds - this.#lastSaveSeconds > point.seconds
      ) {
        log.storage.notice(
          `${point.changes} changes in ${point.seconds} seconds. Saving...`,
        );
        this.saveInBackground();
        return;
      }
    }
  }

  // ------------------------------------------------ bases of append-only files

  #rdbFile(options: RdbFileOptions): RdbFile {
    const { core, files } = this.#parts;
    return new RdbFile(core, files, options);
  }

  #baseFile(options: BaseOptions): SnapshotFile {
    const { path, isRdb } = options;
    const { core, files, config: { values }, scripting } = this.#parts;
    const temporaryPath = options.temporaryPath(
      `${this.#parts.lifecycle.processId}-${++this.#lastFile}`,
    );
    const syncsIncrementally = values.aofRewriteIncrementalFsync;
    if (isRdb) {
      return this.#rdbFile({
        ...this.#frameOptions(true),
        path,
        temporaryPath,
        syncsIncrementally,
      });
    }
    return new CommandFile(core, files, {
      path,
      temporaryPath,
      syncsIncrementally,
      stampSeconds: values.aofTimestampEnabled ? this.#nowSeconds() : undefined,
      libraries: scripting.savedLibraries(),
    });
  }

  startBase(options: BaseOptions): BaseFile {
    return this.#begin(this.#baseFile(options));
  }

  writeBase(options: BaseOptions): void {
    writeNow(this.saveParts(), this.#baseFile(options), this.#access());
  }

  loadBase(path: string): Generator<number, number> {
    return this.#loading.loadBase(path);
  }

  makeRoom: () => void = () => {};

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
      this.#background?.abort();
      this.makeRoom();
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
      for (let db = 0; db < keyspace.databases; db++) keyspace.flush(db);
      keyspace.freeAllRetired(0);
    }
    if (!this.#loading.loadNow(options.merges)) return false;
    log.storage.warning("DB reloaded by DEBUG RELOAD");
    return true;
  }

  // ------------------------------------------------------------------- end

  giveUp(): void {
    if (this.#background === undefined) return;
    this.#parts.log.storage.warning(
      "A background save is in progress. Aborting it!",
    );
    this.#background.abort();
  }

  async saveAtEndLater(): Promise<boolean> {
    if (this.isLoading) return true;
    const { log, core } = this.#parts;
    log.storage.notice("Saving the final RDB snapshot before exiting.");
    const changes = core.x.dirtyCount();
    try {
      this.makeRoom();
      this.#background = this.#startBackground(
        `temp-${this.#parts.lifecycle.processId}.rdb`,
      );
      await this.#background.done;
    } catch (error) {
      log.storage.warning(
        `Write error saving DB on disk: ${fileErrorText(error)}`,
      );
      return false;
    } finally {
      this.#background = undefined;
    }
    log.storage.notice("DB saved on disk");
    this.#noteSaved(changes);
    return true;
  }

  saveAtEnd(): boolean {
    // Half the data must not take the place of a whole file.
    if (this.isLoading) return true;
    this.#parts.log.storage.notice(
      "Saving the final RDB snapshot before exiting.",
    );
    return this.save();
  }
}
