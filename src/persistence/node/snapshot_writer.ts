/**
 * Writes snapshots to their outputs: RDB files, RDB streams and the bases of
 * append-only files, from memory or from the LSM store.
 */

import type { Clock, Files } from "../../base/interfaces.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { JsonDocuments } from "../../json/mod.ts";
import {
  BackgroundExport,
  BackgroundSave,
  BareStream,
  type BaseFile,
  type BaseOptions,
  type CatalogKeeper,
  CommandFile,
  type CommandOutput,
  declareTypeForms,
  type FrameOptions,
  type ObserverStates,
  RdbFile,
  type RdbFileOptions,
  type RdbForm,
  type RdbSink,
  RdbStream,
  type RecordOutput,
  type ReplicationPosition,
  type SaveParts,
  type SnapshotAccess,
  type SnapshotFile,
  type SnapshotOutput,
  Snapshots,
  temporaryName,
  type TransactionLedger,
  WholeFile,
  writeNow,
} from "../mod.ts";
import type { LibraryKeeper } from "./library_keeper.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import type { TypeTable } from "../../keyspace/mod.ts";

/** Parts of the server that writing a snapshot uses. */
export interface SnapshotWriterParts {
  readonly core: Core;
  readonly keyspace: { readonly types: TypeTable };
  readonly config: Config;
  readonly files: Files;
  readonly clock: Clock;
  readonly json: JsonDocuments;
  readonly scripting: LibraryKeeper;
  readonly observers: ObserverStates;
  readonly search: CatalogKeeper;
  readonly ledger: TransactionLedger;
  readonly engine: LsmEngine | undefined;
  readonly lifecycle: { readonly processId: number };
  readonly stats: { backgroundSaves: number };
  readonly afterWaitingEvents: (callback: () => void) => void;
}

/** Data on their way to a file or stream, between turns. */
export type Background = BackgroundSave | BackgroundExport | BareStream;

/**
 * Called at the point in time that the data are of, with what the header says of it.
 * That is before a snapshot's beginning returns, but with the LSM engine it may be
 * later: when the log has been synced, or a checkpoint under way has ended.
 */
export type OnFixed = (position: ReplicationPosition | undefined) => void;

/** An RDB for a stream. */
export interface StreamOptions {
  readonly form: RdbForm;
  /** Everything, function libraries only, or neither these nor keys. */
  readonly content: "all" | "functions" | "nothing";
  /** In a cluster, of `all` only the keys of these slots. */
  readonly slots?: readonly number[];
  readonly onFixed?: OnFixed;
}

/** Chooses the header, the output and the source of each kind of snapshot. */
export class SnapshotWriter {
  readonly snapshots: Snapshots;
  /** Where replication stands; undefined where that is of no use later. */
  position: () => ReplicationPosition | undefined = () => undefined;
  /** Called before a snapshot that cannot wait for the one under way. */
  makeRoom: () => void = () => {};
  readonly #parts: SnapshotWriterParts;
  /** The last file begun in the background: a save, or the base of a log. */
  #lastBegun: Background | undefined = undefined;
  /** The number in the name of the last temporary file. */
  #lastFile = 0;

  constructor(parts: SnapshotWriterParts) {
    this.#parts = parts;
    declareTypeForms(parts.core, parts.keyspace.types);
    this.snapshots = new Snapshots(
      parts.core,
      parts.json,
      parts.config.values.databases,
    );
  }

  /** Writes the RDB file and blocks meanwhile. Throws `FileError`, `OutOfMemory`. */
  writeFile(): void {
    writeNow(this.saveParts(), this.#wholeFile(), this.#access());
  }

  /** Starts to write the RDB file in the background. */
  startFile(temporaryPath?: string, onFixed?: OnFixed): Background {
    return this.start(this.#rdbFile(this.#fileOptions(temporaryPath, onFixed)));
  }

  /** Starts to send an RDB to a sink. */
  startStream(sink: RdbSink, options: StreamOptions): Background {
    const { form, content, slots, onFixed } = options;
    const frame = this.#frameOptions(false, form, onFixed);
    const { header, observerState, ledger } = frame;
    const isWhole = form === "aikv" && content === "all" && slots === undefined;
    const stream = new RdbStream(this.#parts.core, sink, {
      ...frame,
      observerState: isWhole ? observerState : undefined,
      ledger: isWhole ? ledger : undefined,
      catalog: isWhole ? frame.catalog : undefined,
      header: content === "nothing" || slots !== undefined
        ? { ...header, libraries: [] }
        : header,
    });
    return content === "all"
      ? this.start(stream, slots)
      : new BareStream(stream);
  }

  /** Starts to write all keys, or those of some slots, with either engine. */
  start(
    output: SnapshotOutput & (RecordOutput | CommandOutput),
    slots?: readonly number[],
  ): Background {
    const { engine } = this.#parts;
    return engine === undefined
      ? this.#begin(output, slots)
      : this.#beginExport(output, engine, slots);
  }

  startBase(options: BaseOptions): BaseFile {
    return this.#begin(this.#baseFile(options));
  }

  writeBase(options: BaseOptions): void {
    writeNow(this.saveParts(), this.#baseFile(options), this.#access());
  }

  /** Makes the snapshot that was started last fail (DEBUG FAIL-SNAPSHOT). */
  failLast(): void {
    this.#lastBegun?.fail(new Error("failure requested by DEBUG"));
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
      types: this.#parts.keyspace.types,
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

  /** A file for a snapshot of what is in memory, to which it adds what is not. */
  #wholeFile(): SnapshotFile {
    const { engine, core } = this.#parts;
    const file = this.#rdbFile(this.#fileOptions());
    if (engine === undefined) return file;
    return new WholeFile({
      core,
      types: this.#parts.keyspace.types,
      keys: engine.keys,
      file,
      access: this.#access(),
    });
  }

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
      observerState: () => this.#parts.observers.save(),
      ledger: () => this.#parts.ledger.save(),
      catalog: () => this.#parts.search.save(),
    });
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
      observerState: () => this.#parts.observers.save(),
      ledger: () => this.#parts.ledger.save(),
      catalog: () => this.#parts.search.save(),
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

  #nowSeconds(): number {
    return Math.floor(this.#parts.clock.nowMs() / 1000);
  }
}
