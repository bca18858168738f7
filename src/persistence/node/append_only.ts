/**
 * The append-only file as part of the server: what commands may ask of it, the
 * options that turn it on and off, and loading it.
 */

import type { Client } from "../../framework/client.ts";
import { LOG } from "../../framework/context.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { historyIdIn } from "../aof/annotation.ts";
import type { Annotator } from "../aof/position_notes.ts";
import type { Server } from "../../server/server.ts";
import {
  Aof,
  AofDirectory,
  AofError,
  type AofFigures,
  type AofLog,
  type AofSettings,
  LedgerCorruption,
  loadAof,
  type LoadResult,
  Manifest,
  neededOption,
  Provenance,
  type ReplicationPosition,
  type RewriteStart,
  sizeToLoad,
  StateLines,
  StoreUnreadable,
} from "../mod.ts";
import { PERSISTENCE_OPTIONS, type PersistenceValues } from "../options.ts";
import { Retirement } from "../aof/retirement.ts";
import { Apply } from "./apply.ts";
import { DiskSpace } from "./disk_space.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import type { ServerPersistence } from "./persistence.ts";
import type { RdbLoading } from "./rdb_loading.ts";
import type { CheckpointLog, StorageState } from "./storage_state.ts";
import { refuseUnlistedFiles } from "./newest_copy.ts";
import { LogControl } from "./log_control.ts";

/** The log of an LSM store stands in its directory. */
function settingsBesideStore(values: PersistenceValues): AofSettings {
  return Object.create(values, {
    appenddirname: { value: `${values.lsmDir}/log` },
    appendfilename: { value: "changes" },
  });
}

/** Writes and loads the append-only file, or the write-ahead log of the LSM store. */
export class AppendOnly implements CheckpointLog {
  readonly control: LogControl;
  /** To be set before the log is loaded. */
  annotator: Annotator | undefined = undefined;
  /** Present in a library with the memory engine. */
  readonly space: DiskSpace | undefined;
  /** Where replication stood behind what was loaded at the start, if the files tell. */
  loadedPosition: ReplicationPosition | undefined = undefined;
  readonly #server: Server;
  readonly #storage: StorageState<LsmEngine>;
  readonly #loading: RdbLoading;
  /** Runs the commands of the file. */
  readonly #runner: Apply;
  readonly #aof: Aof;
  readonly #log: AofLog;
  /** The LSM store has the data from before the log. */
  readonly #hasStore: boolean;
  /** An append-only file that is loaded but not written to: it is off, or an LSM store imports it. */
  #other: AofDirectory | undefined = undefined;
  /** The last replication ID that the loaded log names. */
  #loggedId: string | undefined = undefined;

  constructor(
    server: Server,
    storage: StorageState<LsmEngine>,
    snapshots: ServerPersistence,
  ) {
    const { writer } = snapshots;
    const config = server.config.of(PERSISTENCE_OPTIONS);
    const { values } = config;
    this.#server = server;
    this.#storage = storage;
    this.#loading = snapshots.loading;
    this.#runner = new Apply(server, LOG);
    this.#runner.onIgnored = () =>
      storage.repair.note("a command of the log was skipped");
    this.#hasStore = values.storageEngine === "lsm";
    this.#log = server.log.storage;
    this.#aof = new Aof({
      core: server.core,
      files: server.files,
      clock: server.clock,
      log: this.#log,
      settings: this.#hasStore ? settingsBesideStore(values) : values,
      effects: server.effects,
      confirmations: server.replyGate,
      watermark: storage.watermark,
      hasBase: !this.#hasStore,
      startBase: (options) => {
        if (this.#hasStore) return storage.engine!.startCheckpoint();
        const { isLogged, needsBase } = storage.watermark;
        if (!isLogged || needsBase) {
          this.control.coverage.record(values.dbfilename);
        }
        const base = writer.startBase(options);
        server.trace.follow("aof rewrite", base.done);
        return base;
      },
      writeBase: (options) => writer.writeBase(options),
      // The data for an RDB file come from the store then.
      isSnapshotBusy: () =>
        this.#hasStore
          // One that was given up is still on its way out.
          ? !this.isRewriting && storage.engine!.keys.isCheckpointOpen
          : snapshots.isSavingInBackground,
      isInTransaction: () => server.effects.isInTransaction,
      position: () => storage.position(),
      annotator: () => this.annotator,
      onProblem: () => server.updateAdmission(),
      onHoldChange: () => {
        server.updateAdmission();
        storage.heldWriters.resumeAll();
      },
      onBase: () => this.control.noteBase(),
      onUnlinked: () => this.control.noteUnlinked(),
      onGap: () => this.control.noteGap(),
      onRewriteEnd: (hasBegun) => {
        if (!hasBegun) storage.engine?.keys.disappoint();
        storage.engine?.resumeStalled();
      },
      commandCount: () => server.stats.commandsProcessed,
      noteLatency: (event, ms) => {
        // No threshold is lower, and reading the clock would cost each write.
        if (ms >= 1) server.latency.note(event, ms, server.clock.nowMs());
      },
      // Nothing restarts an application's database, and it has no replica to take over.
      outlivesFullDisk: server.isEmbedded,
      fatal: (reason) => server.lifecycle.fatal(reason),
    });
    this.control = new LogControl({
      aof: this.#aof,
      snapshots: snapshots.saving,
      watermark: storage.watermark,
      options: values,
      directory: () => server.config.values.dir,
      clock: server.clock,
      log: this.#log,
      onChange: () => storage.reviewWrites(),
    });
    this.#aof.writer.space = this.space = server.isEmbedded && !this.#hasStore
      ? new DiskSpace(server, this.#aof, storage)
      : undefined;
    writer.makeRoom = () => this.#aof.postponeRewrite();
    server.events.on("statisticsReset", () => this.#aof.resetStatistics());
    config.onChange("appendonly", () => this.control.followOption());
    config.onChange("dir", () => this.#followDirectory());
    config.onChange("aof-disable-auto-gc", () => {
      this.#aof.directory.removeHistory();
      return null;
    });
  }

  /**
   * Files that are being written stay where they are: in another directory a
   * restart would not find them. Turned off and on again, it begins there anew.
   */
  #followDirectory(): string | null {
    const { appendonly } = this.#storage.options;
    if (!this.#aof.isOn || !this.#aof.directory.isElsewhere) return null;
    if (this.#hasStore) {
      return "the LSM store is open in the current directory";
    }
    return appendonly
      ? "the append-only file is open in the current directory. Set 'appendonly' to no, change the directory, then set it back to yes"
      : null;
  }

  get figures(): AofFigures {
    const { figures } = this.#aof;
    return this.#isLost
      ? { ...figures, isEnabled: true, isLastWriteOk: false }
      : figures;
  }

  get isRewriting(): boolean {
    return this.#aof.isRewriting;
  }

  get writer(): Pick<
    Aof["writer"],
    "annotate" | "holdsWriters" | "notePosition" | "postpone"
  > {
    return this.#aof.writer;
  }

  get #isLost(): boolean {
    return this.#storage.watermark.state === "lost";
  }

  /** The error for writes while the file cannot be written. */
  writeRefusal(): string | undefined {
    const problem = this.#isLost
      ? "it was deleted or replaced"
      : this.#aof.problem;
    return problem === undefined
      ? undefined
      : `MISCONF Errors writing to the AOF file: ${problem}`;
  }

  /** The position of the data from before the log. */
  get #basePosition(): ReplicationPosition | undefined {
    return this.#loading.loadedPosition ??
      this.#storage.engine?.keys.storedPosition;
  }

  /** The history that the loaded data come from, even if their position in it is unknown. */
  get loadedHistoryId(): string | undefined {
    return this.#loggedId ?? this.#basePosition?.id;
  }

  /** Writes the position of replication, and returns whether the disk has it. */
  syncPosition(): boolean {
    return this.#aof.writer.syncPosition();
  }

  rewrite(): RewriteStart {
    const { isMemoryWhole, state } = this.#storage.watermark;
    // The LSM engine needs checkpoints to take in the new data.
    if (!this.#isLost && (isMemoryWhole || this.#hasStore)) {
      return this.#aof.rewrite();
    }
    this.#log.warning(
      `Not rewriting the AOF, because aikv_disk_state is ${state}`,
    );
    return "failed";
  }

  get logSequence(): number {
    const { sequence, isOn } = this.#aof;
    return isOn ? sequence : sequence + 1;
  }

  get whenLogNamed(): Promise<void> {
    return this.#aof.whenNamed;
  }

  get loggedOffset(): number {
    return this.#aof.writer.head;
  }

  /** Waits before each write (DEBUG AOF-FLUSH-SLEEP). */
  pauseBeforeWrite(microseconds: number): void {
    this.#aof.writer.pauseBeforeWrite = microseconds <= 0 ? undefined : () => {
      const cell = new Int32Array(new SharedArrayBuffer(4));
      Atomics.wait(cell, 0, 0, microseconds / 1000);
    };
  }

  /**
   * Replaces all data by what the file has, while others are answered LOADING, and then
   * replies to the client. If that fails, the process exits, and the log says why.
   */
  reload(client: Client, entry: CommandEntry): void {
    const server = this.#server;
    const wait = client.park({ state: "working", reason: "work" });
    // Not within this client's turn: loading takes turns with others.
    server.afterWaitingEvents(async () => {
      await this.#reload();
      server.log.storage.warning("Append Only File loaded by DEBUG LOADAOF");
      client.unpark(wait);
      if (client.isClosed) return;
      client.port.selectOutput();
      server.executor.replyUnserved(client, entry, (reply) => reply.ok());
      client.port.flush();
      client.port.resume();
    });
  }

  async #reload(): Promise<void> {
    const { effects, keyspace, turns, watches } = this.#server;
    turns.catchUp?.();
    effects.close();
    this.#aof.writer.flush(true);
    effects.suspend(true);
    // The data that a rewrite would write are about to go.
    if (this.#hasStore) this.#aof.postponeRewrite();
    for (let db = 0; db < keyspace.databases; db++) watches.touchDatabase(db);
    this.#flushAll();
    try {
      const { directory } = this.#aof;
      directory.load();
      directory.removeHistory();
      if (this.#hasStore) this.#returnToStore();
      await this.#loadInSlices(directory);
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
      this.#server.lifecycle.fatal("The append only file cannot be loaded.");
    }
  }

  // ------------------------------------------------------------------ start-up

  /**
   * Loads what there is, while clients are answered `-LOADING`, and opens the
   * file; false if that cannot be done, and the log says why.
   */
  async loadAtStart(): Promise<boolean> {
    const { clock } = this.#server;
    const startMs = clock.monotonicMs();
    try {
      this.#aof.directory.lock();
      this.#aof.directory.load();
      if (this.#hasStore) this.#beginBehindStore();
      else {
        this.#aof.directory.setOrphansAside();
        if (this.#prefersSnapshot(this.#aof.directory)) {
          return await this.#beginFromSnapshot();
        }
      }
      const result = await this.#loadInSlices(this.#aof.directory);
      const isWhole = result.truncatedBytes === 0 && !result.loss &&
        !result.unchecked?.bytes;
      if (!isWhole) this.annotator?.distrust();
      this.#aof.open(result.unchecked, result.loss !== undefined);
      this.control.noteLoaded();
      this.loadedPosition = result.position === "unchanged"
        ? this.#basePosition
        : result.position;
      if (!result.isEmpty) this.#report(result, clock.monotonicMs() - startMs);
      return true;
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
      return false;
    }
  }

  /** Whether there is an RDB file, and no log with newer data. An older log is set aside. */
  #prefersSnapshot(directory: AofDirectory): boolean {
    const { dbfilename } = this.#storage.options;
    if (this.#server.files.stat(dbfilename) === null) return false;
    if (new Retirement(directory).status === "superseded") {
      directory.setAside(`is older than ${dbfilename}`);
    }
    return directory.manifest.isEmpty;
  }

  /**
   * Loads the RDB file and makes its data the base of a new log, while clients are still
   * answered `-LOADING`.
   */
  async #beginFromSnapshot(): Promise<boolean> {
    const { dbfilename } = this.#storage.options;
    this.#log.notice(
      `There is no append-only file; creating one from ${dbfilename}`,
    );
    if (!await this.#loading.loadAtStart()) {
      this.#log.warning(
        `Cannot start without an append-only file and with an unreadable ${dbfilename}. Replace it, or move it away to start empty.`,
      );
      return false;
    }
    this.#loading.noteLog(0, 0);
    this.#server.updateAdmission();
    await this.#aof.writeFirstBase();
    this.#aof.open(undefined);
    // A master has dropped expired keys, so its replicas need a full sync.
    if (this.#server.state.followsMaster) {
      this.loadedPosition = this.#loading.loadedPosition;
    }
    this.control.noteLoaded();
    this.#loading.noteLogEnd();
    this.#server.updateAdmission();
    return true;
  }

  /** Makes the empty databases what the last checkpoint has. */
  #returnToStore(): void {
    this.#storage.engine!.keys.reset();
    this.#beginBehindStore();
  }

  /** Undoes a replacement that has kept the old data in the store. */
  undoReplacement(): void {
    const { keys } = this.#storage.engine!;
    this.#flushAll();
    keys.endReplacement();
    keys.reset();
    this.#loadStoredMetadata();
  }

  /** Loads the libraries, blessed keys, ledger and search indexes of the last checkpoint. */
  #loadStoredMetadata(): void {
    const { engine, scripting } = this.#storage;
    const warn = (problem: string): void => {
      this.#storage.repair.note("functions could not be loaded");
      this.#log.warning(
        `Cannot load functions from the LSM store; continuing without them. Load them again with FUNCTION LOAD: ${problem}`,
      );
    };
    try {
      for (const code of engine!.keys.libraries()) {
        const problem = scripting.libraries.loadSaved(code, true);
        if (problem !== undefined) warn(problem);
      }
      engine!.keys.blessKeys();
    } catch (error) {
      // Keys that can be read are not to be out of reach for that.
      if (!(error instanceof StoreUnreadable)) throw error;
      warn(error.message);
    }
    this.#loadStoredLedger();
    this.#loadStoredCatalog();
  }

  /** Throws `AofError`: without its records, a shard would split transactions. */
  #loadStoredLedger(): void {
    const { engine, ledger } = this.#storage;
    try {
      ledger.load(engine!.keys.ledger());
    } catch (error) {
      const isDamage = error instanceof LedgerCorruption ||
        error instanceof StoreUnreadable;
      if (!isDamage) throw error;
      this.#log.warning(
        `Cannot start: the ledger of cross-shard transactions cannot be read (${error.message}). Remove this node's data so that it syncs from its shard, or restore a backup.`,
      );
      throw new AofError("the ledger cannot be read");
    }
  }

  /** If it cannot be read, the server starts without it, so that its keys stay within reach. */
  #loadStoredCatalog(): void {
    const { catalog, engine } = this.#storage;
    try {
      catalog.load({ commands: engine!.keys.catalog(), moduleData: [] });
    } catch (error) {
      if (!(error instanceof StoreUnreadable)) throw error;
      this.#storage.repair.note("search indexes could not be loaded");
      this.#log.warning(
        `Cannot load search indexes from the LSM store; continuing without them. Create them again with FT.CREATE: ${error.message}`,
      );
    }
  }

  /** Begins with the last checkpoint, and the log that follows it. Throws `AofError` if something is missing. */
  #beginBehindStore(): void {
    this.#loadStoredMetadata();
    const { directory } = this.#aof;
    const first = this.#storage.engine!.keys.logStart;
    if (directory.manifest.isEmpty) {
      if (first === undefined) return;
      // A backup has no log: it goes on from here, with the numbers it knows.
      directory.manifest = new Manifest({ incrSequence: first - 1 });
      this.#log.notice(
        "The LSM store has no write-ahead log; starting from its last checkpoint.",
      );
      return;
    }
    directory.manifest = directory.manifest.from(first ?? 1);
    if (directory.manifest.incr.at(0)?.sequence === (first ?? 1)) return;
    this.#log.warning(
      first === undefined
        ? "Cannot start: the LSM store is empty and the beginning of its write-ahead log is missing, so the data is incomplete."
        : `Cannot start: file ${first} of the LSM store's write-ahead log is missing, and with it the writes since the last checkpoint.`,
    );
    throw new AofError("the write-ahead log is incomplete");
  }

  /** Whether there are files already. Throws `AofError`. */
  hasBegun(): boolean {
    this.#aof.directory.load();
    refuseUnlistedFiles(this.#server, this.#aof.directory);
    return !this.#aof.directory.manifest.isEmpty;
  }

  /** Looks for an append-only file of the memory engine; false if there is none. Throws `AofError`. */
  findOther(): boolean {
    const { files } = this.#server;
    const values = this.#storage.options;
    const other = new AofDirectory({ files, log: this.#log, settings: values });
    this.#other = other;
    if (
      files.stat(values.appenddirname) === null &&
      files.stat(values.appendfilename) === null
    ) return false;
    other.lock();
    other.load();
    if (this.#prefersSnapshot(other) || other.manifest.isEmpty) other.unlock();
    return !other.manifest.isEmpty;
  }

  /**
   * Starts without a log. One that has the newest data is loaded all the same, and stays
   * ahead until the next snapshot. False if that fails, and the log says why. Throws `AofError`.
   */
  async loadWhileOff(isLogNewest: boolean): Promise<boolean> {
    const { directory } = this.#aof;
    const { dbfilename } = this.#storage.options;
    if (isLogNewest && this.findOther()) {
      this.#log.notice(
        "appendonly is no, but the append-only file has the newest data; loading it",
      );
      if (!await this.loadOther()) return false;
      directory.readManifest();
      this.control.coverage.record(dbfilename);
      this.control.retirement.record("stopped");
    } else {
      if (!await this.#loading.loadAtStart()) return false;
      const { files } = this.#server;
      directory.hasUnreadData = files.stat(dbfilename) === null &&
        neededOption(files, this.#server.config) !== undefined;
    }
    this.loadedPosition = this.#loading.loadedPosition;
    return true;
  }

  /** Loads what `findOther` has found; false if that cannot be, and the log says why. */
  async loadOther(): Promise<boolean> {
    const startMs = this.#server.clock.monotonicMs();
    try {
      const result = await this.#loadInSlices(this.#other!);
      // The store's empty log continues from here, and not from that log's base.
      if (result.position !== "unchanged") {
        this.#loading.loadedPosition = result.position;
      }
      this.#report(result, this.#server.clock.monotonicMs() - startMs);
      return true;
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
      return false;
    } finally {
      this.#other!.unlock();
    }
  }

  async #loadInSlices(directory: AofDirectory): Promise<LoadResult> {
    const { observers, state } = this.#server;
    const provenance = new Provenance(this.#log);
    const total = sizeToLoad(directory);
    this.#loading.noteLog(0, total);
    this.#server.updateAdmission();
    // Nobody needs to be told of effects that come from the file.
    this.#server.effects.suspend(true);
    try {
      const loading = this.#load(directory, provenance);
      let step = loading.next();
      while (!step.done) {
        this.#loading.noteLog(step.value, total);
        observers.settle();
        await new Promise<void>(this.#server.afterWaitingEvents);
        await this.#storage.engine?.makeRoom();
        this.#server.turns.tick();
        step = loading.next();
      }
      const { loss } = step.value;
      if (loss !== undefined) this.#storage.repair.note(loss);
      return step.value;
    } finally {
      provenance.end();
      state.unsignedLog = state.logSemantics = undefined;
      this.#server.effects.suspend(false);
      this.#loading.noteLogEnd();
      observers.endLoad();
      this.#server.updateAdmission();
    }
  }

  #load(
    directory: AofDirectory,
    provenance: Provenance,
  ): Generator<number, LoadResult> {
    const { core, clock } = this.#server;
    const followProvenance = (): void => {
      const { state } = this.#server;
      state.unsignedLog = provenance.unsigned;
      state.logSemantics = provenance.semantics;
      // AiKv logs the deletion of a key as such, whoever wrote the base.
      if (provenance.isSigned) state.emptiedJson = undefined;
    };
    followProvenance();
    const stateLines = new StateLines();
    this.#beginObservers(directory);
    return loadAof({
      core,
      clock,
      log: this.#log,
      directory,
      runner: this.#runner,
      needsBase: !this.#hasStore || directory === this.#other,
      mayTruncate: this.#storage.options.aofLoadTruncated,
      corruptBytesMax: this.#storage.options.aofLoadCorruptTailMaxSize,
      hasBasePosition: () => this.#basePosition !== undefined,
      // A repair may keep commands without their checksum, and those are no torn write.
      needsPosition: this.#storage.isElectedByPosition() &&
        !this.#storage.repair.isRepaired,
      loadRdb: (path) => {
        provenance.readBase(directory.files, path);
        followProvenance();
        return this.#loading.loadBase(path);
      },
      flushAll: () => {
        provenance.restart();
        this.annotator?.distrust();
        followProvenance();
        this.#flushAll();
        // The log is replayed again, over what the store has from before it.
        if (this.#hasStore && directory !== this.#other) this.#returnToStore();
        this.#beginObservers(directory);
      },
      isSigned: () => provenance.isSigned,
      onAnnotation: (line) => {
        provenance.readAnnotation(line);
        this.annotator?.read(line);
        this.#loggedId = historyIdIn(line) ?? this.#loggedId;
        followProvenance();
        const state = stateLines.read(line);
        if (state !== undefined) this.#server.observers.restore(state, 0);
      },
    });
  }

  /** Key observers wait for the state in the log's base, or take that of the last checkpoint. */
  #beginObservers(directory: AofDirectory): void {
    const { observers } = this.#server;
    observers.beginLoad();
    if (!this.#hasStore || directory === this.#other) return;
    observers.restore(this.#storage.engine!.keys.observerState.read(), 0);
  }

  #flushAll(): void {
    const { keyspace } = this.#server;
    for (let db = 0; db < keyspace.databases; db++) keyspace.flush(db);
    this.#storage.clearMetadata();
    keyspace.freeAllRetired(0);
  }

  #report(
    { bytes, truncatedBytes, truncatedWhy }: LoadResult,
    ms: number,
  ): void {
    const { keyspace } = this.#server;
    let keys = 0;
    for (let db = 0; db < keyspace.databases; db++) keys += keyspace.size(db);
    const cut = truncatedBytes === 0
      ? ""
      : `, ${truncatedBytes} bytes truncated from the last file: ${truncatedWhy}`;
    this.#log.notice(
      `DB loaded from append only file: ${
        (ms / 1000).toFixed(3)
      } seconds (${keys} keys, ${bytes} bytes${cut})`,
    );
  }

  /** To be called by the cron. */
  cron(): void {
    // Half the data are nothing to rewrite the file from.
    if (this.#server.state.isLoading) return;
    this.control.cron();
    this.#aof.cron();
  }

  /**
   * Before the process ends: puts everything on the disk. If that cannot be, it
   * says why; unless it is forced, the server goes on then.
   */
  prepareExit(isForced: boolean): boolean {
    const { log } = this.#server;
    if (this.#aof.isOn && this.#storage.watermark.needsBase) {
      if (!isForced) {
        log.storage.warning("Writing initial AOF, can't exit.");
        return false;
      }
      log.storage.warning("Writing initial AOF. Exit anyway.");
    }
    if (this.control.hasOnlyCopy) {
      log.storage.warning("Exiting with data that was only in the deleted AOF");
    }
    if (!this.#aof.isOn) return true;
    log.storage.notice("Calling fsync() on the AOF file.");
    return this.#aof.close() || isForced;
  }
}
