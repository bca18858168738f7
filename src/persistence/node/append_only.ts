/**
 * The append-only file as part of the server: what commands may ask of it, the
 * options that turn it on and off, and loading it.
 */

import type { Clock, Files } from "../../base/interfaces.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { AofControl, Lifecycle } from "../../framework/services.ts";
import type { Config, ConfigValues } from "../../config/mod.ts";
import type { Core, Reply } from "../../core/mod.ts";
import type { Confirmations, Effects } from "../../effects/mod.ts";
import type { Keyspace } from "../../keyspace/mod.ts";
import type { LatencyMonitor } from "../../monitoring/stats/latency.ts";
import type { Trace } from "../../monitoring/stats/trace.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import {
  Aof,
  AofDirectory,
  AofError,
  type AofFigures,
  type AofLog,
  type AofSettings,
  type BaseFile,
  type BaseOptions,
  type CatalogKeeper,
  LedgerCorruption,
  loadAof,
  type LoadResult,
  type LogRunner,
  Manifest,
  type ObserverStates,
  Provenance,
  type ReplicationPosition,
  type RewriteStart,
  sizeToLoad,
  StateLines,
  StoreUnreadable,
  type TransactionLedger,
  type UnsignedLog,
} from "../mod.ts";
import type { LibraryKeeper } from "./library_keeper.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import { loadStoredCatalog } from "./stored_catalog.ts";

/** Writer of all data to a file. */
export interface BaseWriter {
  /** Throws `FileError`, `OutOfMemory`. */
  startBase(options: BaseOptions): BaseFile;
  /** Throws `FileError`, `OutOfMemory`. */
  writeBase(options: BaseOptions): void;
  readonly isSavingInBackground: boolean;
  /** Reads an RDB at the start of a file; the offset behind it. */
  loadBase(path: string): Generator<number, number>;
  /** An append-only file is being loaded: how much there is, and how much of it is read. */
  noteLoading(bytes: number, totalBytes: number): void;
  noteLoaded(): void;
  /** Sets what is called before a snapshot that cannot wait for the one under way. */
  onPreempt(postpone: () => void): void;
}

/** Parts of the server that the append-only file uses. */
export interface AppendOnlyParts {
  readonly core: Core;
  readonly config: Config;
  readonly files: Files;
  readonly clock: Clock;
  readonly log: Logs;
  readonly latency: LatencyMonitor;
  readonly trace: Trace;
  readonly effects: Effects;
  readonly json: { vacateHeap(): boolean };
  readonly replyGate: Confirmations;
  readonly keyspace: Keyspace;
  readonly lifecycle: Lifecycle;
  readonly watches: { touchDatabase(db: number): void };
  readonly observers: ObserverStates;
  readonly search: CatalogKeeper;
  readonly ledger: TransactionLedger;
  readonly turns: { tick(): void };
  readonly scripting: LibraryKeeper;
  readonly engine: LsmEngine | undefined;
  readonly persistence: BaseWriter & {
    readonly isLoading: boolean;
    /** Loads the RDB file; false if it cannot, and the log says why. */
    loadAtStart(): Promise<boolean>;
    readonly loadedPosition: ReplicationPosition | undefined;
  };
  /** Runs the commands of the file. */
  readonly logRunner: LogRunner;
  readonly executor: {
    replyUnserved(
      client: Client,
      entry: CommandEntry,
      write: (reply: Reply) => void,
    ): void;
  };
  /** Loading, and a write that fails, close the fast lane. */
  updateLane(): void;
  afterWaitingEvents(callback: () => void): void;
}

/** Between two tries to begin the file anew. */
const RESUME_INTERVAL_MS = 1_000;

/** The log of an LSM store stands in its directory. */
function settingsBesideStore(values: ConfigValues): AofSettings {
  return Object.create(values, {
    appenddirname: { value: `${values.lsmDir}/log` },
    appendfilename: { value: "changes" },
  });
}

/** See the top of the file. */
export class AppendOnly implements AofControl {
  /** Called when the disk may have got further. */
  onSynced: () => void = () => {};
  /** Where replication stands between turns; undefined where that is of no use later. */
  position: () => ReplicationPosition | undefined = () => undefined;
  /** Where it stood behind what was loaded at the start, if the files tell. */
  loadedPosition: ReplicationPosition | undefined = undefined;
  readonly #parts: AppendOnlyParts;
  readonly #aof: Aof;
  readonly #log: AofLog;
  /** The LSM store has the data from before the log. */
  readonly #hasStore: boolean;
  /** `resume` has failed: the cron tries again. */
  #mustResume = false;
  #resumedMs = 0;
  /** Present while a log is being loaded. */
  #provenance: Provenance | undefined = undefined;

  constructor(parts: AppendOnlyParts) {
    this.#parts = parts;
    const { log, persistence, config: { values } } = parts;
    this.#hasStore = values.storageEngine === "lsm";
    this.#log = {
      debug: (message) => log.storage.log("debug", message),
      verbose: (message) => log.storage.verbose(message),
      notice: (message) => log.storage.notice(message),
      warning: (message) => log.storage.warning(message),
    };
    this.#aof = new Aof({
      core: parts.core,
      files: parts.files,
      clock: parts.clock,
      log: this.#log,
      settings: this.#hasStore ? settingsBesideStore(values) : values,
      effects: parts.effects,
      confirmations: parts.replyGate,
      hasBase: !this.#hasStore,
      startBase: (options) => {
        if (this.#hasStore) return parts.engine!.startCheckpoint();
        const base = persistence.startBase(options);
        parts.trace.follow("aof rewrite", base.done);
        return base;
      },
      writeBase: (options) => persistence.writeBase(options),
      // The data for an RDB file come from the store then.
      isSnapshotBusy: () =>
        this.#hasStore
          // One that was given up is still on its way out.
          ? !this.isRewriting && parts.engine!.keys.store.isBatchOpen
          : persistence.isSavingInBackground,
      isInTransaction: () => parts.effects.isInTransaction,
      position: () => this.position(),
      onProblem: () => parts.updateLane(),
      onSynced: () => this.onSynced(),
      onRewriteEnd: () => parts.engine?.resumeStalled(),
      afterWaitingEvents: (callback) => parts.afterWaitingEvents(callback),
      noteLatency: (event, ms) =>
        parts.latency.note(event, ms, parts.clock.nowMs()),
      fatal: (reason) => parts.lifecycle.fatal(reason),
    });
    persistence.onPreempt(() => this.#aof.postponeRewrite());
    parts.config.onChange("appendonly", () => this.#follow());
    parts.config.onChange("dir", () => this.#followDirectory());
    parts.config.onChange("aof-disable-auto-gc", () => {
      this.#aof.directory.removeHistory();
      return null;
    });
  }

  #follow(): string | null {
    // The LSM store is nothing without its log, whatever the option says.
    if (this.#hasStore) return null;
    if (!this.#parts.config.values.appendonly) this.#aof.stop();
    else {
      try {
        if (!this.#aof.start()) {
          return "Unable to turn on AOF. Check server logs.";
        }
      } catch (error) {
        if (!(error instanceof AofError)) throw error;
        return error.message;
      }
    }
    this.#parts.updateLane();
    return null;
  }

  /**
   * All data are about to be replaced: the file ends with those there were, and is
   * what a restart loads until `resume` has written the new ones. The log of an LSM
   * store goes on.
   */
  suspend(): void {
    if (!this.#hasStore) this.#aof.stop();
  }

  /** After `suspend`, or if the data are to stay as they are: begins anew, if it is to be on. */
  resume(): void {
    if (this.#hasStore || !this.#parts.config.values.appendonly) return;
    this.#mustResume = false;
    try {
      this.#mustResume = !this.#aof.start();
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
      this.#mustResume = true;
    }
    if (this.#mustResume) {
      this.#log.warning(
        "Cannot restart the append-only file after loading the received data; will retry",
      );
    }
    this.#parts.updateLane();
  }

  /**
   * Files that are being written stay where they are: in another directory a
   * restart would not find them. Turned off and on again, it begins there anew.
   */
  #followDirectory(): string | null {
    const { appendonly } = this.#parts.config.values;
    if (!this.#aof.isOn || !this.#aof.directory.isElsewhere) return null;
    if (this.#hasStore) {
      return "the LSM store is open in the current directory";
    }
    return appendonly
      ? "the append-only file is open in the current directory. Set 'appendonly' to no, change the directory, then set it back to yes"
      : null;
  }

  // ---------------------------------------------------------------- AofControl

  get figures(): AofFigures {
    return this.#aof.figures;
  }

  get isRewriting(): boolean {
    return this.#aof.isRewriting;
  }

  get unsignedLog(): UnsignedLog | undefined {
    return this.#provenance?.unsigned;
  }

  get problem(): string | undefined {
    return this.#aof.problem;
  }

  writeRefusal(): string | undefined {
    const problem = this.#aof.problem;
    return problem === undefined
      ? undefined
      : `MISCONF Errors writing to the AOF file: ${problem}`;
  }

  /** Until a base is written there is nothing that a restart would find. */
  hasSynced(position: number): boolean {
    const { isEstablished, writer } = this.#aof;
    return isEstablished && writer.hasSynced(position);
  }

  /** Has the disk take what there is now; resolves also if that fails, or nothing is kept. */
  async settle(): Promise<void> {
    const { writer } = this.#aof;
    writer.flush(true);
    await writer.settle();
  }

  /** Replication has moved on, and the data have not changed. */
  notePosition(): void {
    this.#aof.writer.notePosition();
  }

  rewrite(): RewriteStart {
    return this.#aof.rewrite();
  }

  /** Number of the file that is being written, or that will be the first. */
  get logSequence(): number {
    const { sequence, isOn } = this.#aof;
    return isOn ? sequence : sequence + 1;
  }

  get whenLogNamed(): Promise<void> {
    return this.#aof.whenNamed;
  }

  get loggedOffset(): number {
    return this.#aof.writer.offset;
  }

  resetStatistics(): void {
    this.#aof.resetStatistics();
  }

  pauseBeforeWrite(microseconds: number): void {
    this.#aof.writer.pauseBeforeWrite = microseconds <= 0 ? undefined : () => {
      const cell = new Int32Array(new SharedArrayBuffer(4));
      Atomics.wait(cell, 0, 0, microseconds / 1000);
    };
  }

  reload(client: Client, entry: CommandEntry): void {
    const parts = this.#parts;
    const wait = client.park({ state: "working", reason: "work" });
    // Not within this client's turn: loading takes turns with others.
    parts.afterWaitingEvents(async () => {
      await this.#reload();
      parts.log.storage.warning("Append Only File loaded by DEBUG LOADAOF");
      client.unpark(wait);
      if (client.isClosed) return;
      client.port.selectOutput();
      parts.executor.replyUnserved(client, entry, (reply) => reply.ok());
      client.port.flush();
      client.port.resume();
    });
  }

  async #reload(): Promise<void> {
    const { effects, keyspace, watches } = this.#parts;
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
      this.#parts.lifecycle.fatal("The append only file cannot be loaded.");
    }
  }

  // ------------------------------------------------------------------ start-up

  /**
   * Loads what there is, while clients are answered `-LOADING`, and opens the
   * file; false if that cannot be done, and the log says why.
   */
  async loadAtStart(): Promise<boolean> {
    const { clock } = this.#parts;
    const startMs = clock.monotonicMs();
    try {
      this.#aof.directory.lock();
      this.#aof.directory.load();
      if (this.#hasStore) this.#beginBehindStore();
      else {
        this.#aof.directory.setOrphansAside();
        if (this.#hasOnlySnapshot) return await this.#beginFromSnapshot();
      }
      const result = await this.#loadInSlices(this.#aof.directory);
      this.#aof.open(result.unchecked, result.holeBytes > 0);
      this.loadedPosition = result.position === "unchanged"
        ? this.#parts.persistence.loadedPosition
        : result.position;
      if (!result.isEmpty) this.#report(result, clock.monotonicMs() - startMs);
      return true;
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
      return false;
    }
  }

  get #hasOnlySnapshot(): boolean {
    const { config: { values }, files } = this.#parts;
    return this.#aof.directory.manifest.isEmpty &&
      files.stat(values.dbfilename) !== null;
  }

  /**
   * Loads the RDB file and makes its data the base of a new log, while clients are still
   * answered `-LOADING`. Its replication offset is dropped, so replicas get a full sync.
   */
  async #beginFromSnapshot(): Promise<boolean> {
    const { config: { values: { dbfilename } }, persistence } = this.#parts;
    this.#log.notice(
      `There is no append-only file; creating one from ${dbfilename}`,
    );
    if (!await persistence.loadAtStart()) {
      this.#log.warning(
        `Cannot start without an append-only file and with an unreadable ${dbfilename}. Replace it, or move it away to start empty.`,
      );
      return false;
    }
    persistence.noteLoading(0, 0);
    this.#parts.updateLane();
    await this.#aof.writeFirstBase();
    this.#aof.open(undefined);
    persistence.noteLoaded();
    this.#parts.updateLane();
    return true;
  }

  /** Makes the empty databases what the last checkpoint has. */
  #returnToStore(): void {
    this.#parts.engine!.keys.reset();
    this.#beginBehindStore();
  }

  /** Begins with the libraries, blessed keys, ledger and search indexes of the last checkpoint, and the log that follows it. */
  #beginBehindStore(): void {
    const { engine, scripting } = this.#parts;
    const warn = (problem: string) =>
      this.#log.warning(
        `Cannot load functions from the LSM store; continuing without them. Load them again with FUNCTION LOAD: ${problem}`,
      );
    try {
      for (const code of engine!.keys.libraries()) {
        const problem = scripting.loadSaved(code, true);
        if (problem !== undefined) warn(problem);
      }
      engine!.keys.blessKeys();
    } catch (error) {
      // Keys that can be read are not to be out of reach for that.
      if (!(error instanceof StoreUnreadable)) throw error;
      warn(error.message);
    }
    this.#loadStoredLedger();
    loadStoredCatalog(engine!, this.#parts.search, this.#log);
    this.#passOver();
  }

  /** Throws `AofError`: without its records, a shard would split transactions. */
  #loadStoredLedger(): void {
    const { engine, ledger } = this.#parts;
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

  /** Leaves out what the store has already. Throws `AofError` if something is missing. */
  #passOver(): void {
    const { directory } = this.#aof;
    const first = this.#parts.engine!.keys.logStart;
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
    return !this.#aof.directory.manifest.isEmpty;
  }

  /** An append-only file of the memory engine. */
  #other: AofDirectory | undefined = undefined;

  /** Looks for one; false if there is none. Throws `AofError`. */
  findOther(): boolean {
    const { files, config: { values } } = this.#parts;
    const other = new AofDirectory({ files, log: this.#log, settings: values });
    this.#other = other;
    if (
      files.stat(values.appenddirname) === null &&
      files.stat(values.appendfilename) === null
    ) return false;
    other.lock();
    other.load();
    if (other.manifest.isEmpty) other.unlock();
    return !other.manifest.isEmpty;
  }

  /** Loads what `findOther` has found; false if that cannot be, and the log says why. */
  async loadOther(): Promise<boolean> {
    const startMs = this.#parts.clock.monotonicMs();
    try {
      const result = await this.#loadInSlices(this.#other!);
      this.#report(result, this.#parts.clock.monotonicMs() - startMs);
      return true;
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
      return false;
    } finally {
      this.#other!.unlock();
    }
  }

  async #loadInSlices(directory: AofDirectory): Promise<LoadResult> {
    const { observers, persistence } = this.#parts;
    const total = sizeToLoad(directory);
    persistence.noteLoading(0, total);
    this.#parts.updateLane();
    // Nobody needs to be told of effects that come from the file.
    this.#parts.effects.suspend(true);
    try {
      const loading = this.#load(directory);
      let step = loading.next();
      while (!step.done) {
        persistence.noteLoading(step.value, total);
        observers.settle();
        await new Promise<void>((resolve) =>
          this.#parts.afterWaitingEvents(resolve)
        );
        await this.#parts.engine?.maintenance.makeRoom();
        this.#parts.turns.tick();
        step = loading.next();
      }
      // The log may have filled the headroom, which replies and snapshots need.
      this.#parts.json.vacateHeap();
      return step.value;
    } finally {
      this.#provenance?.end();
      this.#provenance = undefined;
      this.#parts.effects.suspend(false);
      persistence.noteLoaded();
      observers.endLoad();
      this.#parts.updateLane();
    }
  }

  #load(directory: AofDirectory): Generator<number, LoadResult> {
    const { core, config, clock, logRunner, persistence } = this.#parts;
    const provenance = this.#provenance = new Provenance(this.#log);
    const stateLines = new StateLines();
    this.#beginObservers(directory);
    return loadAof({
      core,
      clock,
      log: this.#log,
      directory,
      runner: logRunner,
      mayTruncate: config.values.aofLoadTruncated,
      loadRdb: (path) => {
        provenance.readBase(directory.files, path);
        return persistence.loadBase(path);
      },
      flushAll: () => {
        provenance.restart();
        this.#flushAll();
        // The log is replayed again, over what the store has from before it.
        if (this.#hasStore && directory !== this.#other) this.#returnToStore();
        this.#beginObservers(directory);
      },
      onAnnotation: (line) => {
        provenance.readAnnotation(line);
        const state = stateLines.read(line);
        if (state !== undefined) this.#parts.observers.restore(state, 0);
      },
    });
  }

  /** Key observers wait for the state in the log's base, or take that of the last checkpoint. */
  #beginObservers(directory: AofDirectory): void {
    const { engine, observers } = this.#parts;
    observers.beginLoad();
    if (!this.#hasStore || directory === this.#other) return;
    observers.restore(engine!.keys.observerState.read(), 0);
  }

  #flushAll(): void {
    const { keyspace, scripting } = this.#parts;
    for (let db = 0; db < keyspace.databases; db++) keyspace.flush(db);
    scripting.libraries.clear();
    this.#parts.ledger.clear();
    this.#parts.search.clear();
    keyspace.freeAllRetired(0);
  }

  #report(
    { bytes, truncatedBytes, truncatedWhy }: LoadResult,
    ms: number,
  ): void {
    const { keyspace } = this.#parts;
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
    if (this.#parts.persistence.isLoading) return;
    const nowMs = this.#parts.clock.monotonicMs();
    if (this.#mustResume && nowMs - this.#resumedMs > RESUME_INTERVAL_MS) {
      this.#resumedMs = nowMs;
      this.resume();
    }
    this.#aof.cron();
  }

  /**
   * Before the process ends: puts everything on the disk. If that cannot be, it
   * says why; unless it is forced, the server goes on then.
   */
  prepareExit(isForced: boolean): boolean {
    const { log } = this.#parts;
    if (this.#aof.isWaiting) {
      if (!isForced) {
        log.storage.warning("Writing initial AOF, can't exit.");
        return false;
      }
      log.storage.warning("Writing initial AOF. Exit anyway.");
    }
    if (!this.#aof.isOn) return true;
    log.storage.notice("Calling fsync() on the AOF file.");
    return this.#aof.close() || isForced;
  }

  /** Whether a base is being written that turns it on. */
  get isOn(): boolean {
    return this.#aof.isOn;
  }
}
