/**
 * Writes snapshots to their outputs: RDB files, RDB streams and the bases of
 * append-only files, from memory or from the LSM store.
 */

import { usesPolicy } from "../../keyspace/mod.ts";
import { randomId } from "../../base/random_id.ts";
import type { Server } from "../../server/server.ts";
import {
  BackgroundExport,
  BackgroundSave,
  BareStream,
  type BaseFile,
  type BaseOptions,
  CommandFile,
  type CommandOutput,
  declareTypeForms,
  type FrameOptions,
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
  WholeFile,
  writeNow,
} from "../mod.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import type { StorageState } from "./storage_state.ts";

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
  /** Called before a snapshot that cannot wait for the one under way. */
  makeRoom: () => void = () => {};
  readonly #server: Server;
  readonly #storage: StorageState<LsmEngine>;
  /** The last file begun in the background: a save, or the base of a log. */
  #lastBegun: Background | undefined = undefined;
  /** The number in the name of the last temporary file. */
  #lastFile = 0;

  constructor(server: Server, storage: StorageState<LsmEngine>) {
    this.#server = server;
    this.#storage = storage;
    declareTypeForms(server.core, server.keyspace.types);
    const { core } = server;
    core.spillPlace = {
      files: server.files,
      newPath: () => this.#temporaryName(),
      onError: ({ message }) =>
        server.log.storage.warning(
          `Data that are being saved or loaded are kept in memory, because a temporary file cannot be written: ${message}`,
        ),
    };
    const { databases } = server.config.values;
    this.snapshots = new Snapshots(core, databases, core.spillPlace);
  }

  /** Writes the RDB file and blocks meanwhile. Throws `FileError`, `OutOfMemory`. */
  writeFile(): void {
    writeNow(this.saveParts(), this.#wholeFile(), this.#access());
  }

  /** Starts to write the RDB file in the background. */
  startFile(temporaryPath?: string, onFixed?: OnFixed): Background {
    const { core, files } = this.#server;
    const options = this.#fileOptions(temporaryPath, onFixed);
    return this.start(new RdbFile(core, files, options));
  }

  /** Starts to send an RDB to a sink. */
  startStream(sink: RdbSink, options: StreamOptions): Background {
    const { form, content, slots, onFixed } = options;
    const frame = this.#frameOptions(false, form, onFixed);
    const { header, observerState, ledger } = frame;
    const isWhole = form === "aikv" && content === "all" && slots === undefined;
    const stream = new RdbStream(this.#server.core, sink, {
      ...frame,
      observerState: isWhole ? observerState : undefined,
      ledger: isWhole ? ledger : undefined,
      catalog: isWhole ? frame.catalog : undefined,
      header: content === "nothing" || slots !== undefined
        ? { ...header, libraries: [] }
        : header,
    }, this.#server.afterWaitingEvents);
    return content === "all"
      ? this.start(stream, slots)
      : new BareStream(stream);
  }

  /** Starts to send the memory engine's data to a rollback copy, without what a start can rebuild. */
  startRollback(sink: RdbSink): Background {
    const { afterWaitingEvents, core } = this.#server;
    const frame = { ...this.#frameOptions(false), observerState: undefined };
    return new BackgroundSave(
      { ...this.saveParts(), keyDelayMicroseconds: () => 0 },
      new RdbStream(core, sink, frame, afterWaitingEvents),
      this.#access(),
    );
  }

  /** Starts to write all keys, or those of some slots, with either engine. */
  start(
    output: SnapshotOutput & (RecordOutput | CommandOutput),
    slots?: readonly number[],
  ): Background {
    const { engine } = this.#storage;
    return engine === undefined
      ? this.#begin(output, slots)
      : this.#beginExport(output, engine, slots);
  }

  /** Starts to write the base of an append-only file. Throws `FileError`, `OutOfMemory`. */
  startBase(options: BaseOptions): BaseFile {
    return this.#begin(this.#baseFile(options));
  }

  /** The same, and blocks meanwhile. */
  writeBase(options: BaseOptions): void {
    writeNow(this.saveParts(), this.#baseFile(options), this.#access());
  }

  /** Makes the snapshot that was started last fail. */
  failLast(): void {
    this.#lastBegun?.fail(new Error("failure requested by DEBUG"));
  }

  /** Dependencies of a snapshot writer. */
  saveParts(): SaveParts {
    const { core, files, clock, config, afterWaitingEvents } = this.#server;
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
    this.#server.stats.backgroundSaves++;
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
      types: this.#server.keyspace.types,
      keys,
      file,
      access,
      slots,
    });
    this.#lastBegun = begun;
    this.#server.stats.backgroundSaves++;
    maintenance.startAwaited();
    return begun;
  }

  /** A file for a snapshot of what is in memory, to which it adds what is not. */
  #wholeFile(): SnapshotFile {
    const { core, files, keyspace: { types } } = this.#server;
    const { engine } = this.#storage;
    const options = this.#fileOptions();
    if (engine === undefined) return new RdbFile(core, files, options);
    const parts = { core, types, keys: engine.keys, access: this.#access() };
    return new WholeFile(parts, files, options);
  }

  #baseFile(options: BaseOptions): SnapshotFile {
    const { path, isRdb } = options;
    const { core, files } = this.#server;
    const { options: values, scripting } = this.#storage;
    const temporaryPath = options.temporaryPath(
      `${this.#server.lifecycle.processId}-${++this.#lastFile}`,
    );
    const syncsIncrementally = values.aofRewriteIncrementalFsync;
    if (isRdb) {
      return new RdbFile(core, files, {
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
      libraries: scripting.libraries.saved(),
      observerState: () => this.#server.observers.save("snapshot"),
      ledger: () => this.#storage.ledger.save(),
      catalog: () => this.#storage.catalog.save(),
    });
  }

  #frameOptions(
    isAofBase: boolean,
    form: RdbForm = "aikv",
    onFixed: OnFixed = () => {},
  ): FrameOptions {
    const { core } = this.#server;
    const { options: values, scripting } = this.#storage;
    return {
      form,
      hasChecksum: values.rdbchecksum,
      header: {
        createdSeconds: this.#nowSeconds(),
        usedMemoryBytes: core.x.memoryUsed(),
        isAofBase,
        libraries: scripting.libraries.saved(),
      },
      position: () => {
        const position = this.#storage.position();
        onFixed(position);
        // An RDB file has no repair mark, so it must not claim the shared history.
        return position && !isAofBase && this.#storage.repair.isRepaired
          ? { ...position, id: randomId(this.#server.random) }
          : position;
      },
      observerState: () => this.#server.observers.save("snapshot"),
      ledger: () => this.#storage.ledger.save(),
      catalog: () => this.#storage.catalog.save(),
    };
  }

  #fileOptions(
    temporaryPath = this.#temporaryName(),
    onFixed?: OnFixed,
  ): RdbFileOptions {
    const values = this.#storage.options;
    return {
      ...this.#frameOptions(false, "aikv", onFixed),
      notes: this.#storage.appendOnly.control.beginSnapshot(),
      path: values.dbfilename,
      temporaryPath,
      syncsIncrementally: values.rdbSaveIncrementalFsync,
    };
  }

  /** Facts about keys that the policy of eviction wants to know after a restart. */
  #access(): SnapshotAccess {
    const { values } = this.#server.config;
    if (usesPolicy(values, "lfu")) return "frequency";
    return usesPolicy(values, "lru") ? "idle" : "none";
  }

  /**
   * A name that no other process uses, nor a save that was given up while the
   * disk was busy with it.
   */
  #temporaryName(): string {
    return temporaryName(this.#server.lifecycle.processId, ++this.#lastFile);
  }

  #nowSeconds(): number {
    return Math.floor(this.#server.clock.nowMs() / 1000);
  }
}
