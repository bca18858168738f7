/**
 * Taking all data from a master: by way of a file, which is there for the next start,
 * too, or straight from the socket (`repl-diskless-load`).
 */

import { FileError, fileErrorText } from "../../base/file_error.ts";
import {
  fileSource,
  noData,
  type RdbSource,
  temporaryName,
} from "../../persistence/mod.ts";
import type {
  ReplaceOptions,
  ReplicaSource,
} from "../../persistence/node/data_replacement.ts";
import { Storage } from "../../persistence/node/storage.ts";
import type { Server } from "../../server/server.ts";
import { REPLICATION_OPTIONS, type ReplicationValues } from "../options.ts";
import { LinkLost, type Log, type Transfer } from "../protocol/mod.ts";
import { TransferSource } from "./transfer_source.ts";

/** Circumstances of taking data. */
export interface IntakeOptions {
  /** The data there are have been the master's, too. */
  readonly isSameHistory: boolean;
  /** The old data stay until the new ones take their place in one step. */
  readonly isInPlace: boolean;
  /** Resolves when the old data and their files may be touched. */
  protect(): Promise<void>;
  /** Called just before the old data go. */
  onReplace(): void;
}

/** Receives and loads the snapshot of a full sync, one at a time. */
export class SnapshotIntake {
  readonly #server: Server;
  readonly #storage: Storage;
  readonly #options: ReplicationValues;
  readonly #log: Log;
  #abort = new AbortController();
  /** The transfer under way, or the last one; never rejects. */
  #taking: Promise<unknown> = Promise.resolve();
  #files = 0;

  constructor(server: Server) {
    this.#server = server;
    this.#storage = server.get(Storage);
    this.#options = server.config.of(REPLICATION_OPTIONS).values;
    this.#log = server.log.replication;
  }

  /**
   * Resolves to the database that the stream behind the data has selected. Rejects
   * with {@linkcode LinkLost}, and the old data may be gone then.
   */
  take(transfer: Transfer, options: IntakeOptions): Promise<number> {
    return this.#enqueue((signal) => this.#take(transfer, signal, options));
  }

  /** All data go, when no more of them are taken. */
  async empty(): Promise<void> {
    await this.#enqueue((signal) => {
      const source = alwaysReadable(noData());
      return this.#load(source, { oldData: "replace", signal }, "disk");
    });
  }

  /** Runs a load after the one before it, with the signal that `giveUp` raises. */
  async #enqueue(
    load: (signal: AbortSignal) => Promise<number>,
  ): Promise<number> {
    const { signal } = this.#abort = new AbortController();
    const taking = this.#taking.then(() => load(signal));
    this.#taking = taking.catch(() => {});
    return await taking;
  }

  async #take(
    transfer: Transfer,
    signal: AbortSignal,
    options: IntakeOptions,
  ): Promise<number> {
    const { isSameHistory, isInPlace, onReplace } = options;
    const isDirect = isInPlace || this.#isDirect;
    const to = isDirect ? "to parser" : "to disk";
    this.#log.notice(
      transfer.mark === ""
        ? `MASTER <-> REPLICA sync: receiving ${transfer.totalBytes} bytes from master ${to}`
        : `MASTER <-> REPLICA sync: receiving a snapshot of unknown size ${to}`,
    );
    if (!isDirect) return await this.#takeByFile(transfer, signal, options);
    await this.#protect(signal, options);
    const isSwapped = isInPlace || this.#options.replDisklessLoad === "swapdb";
    const oldData = isSwapped ? isSameHistory ? "serve" : "keep" : "replace";
    const source = new TransferSource(transfer);
    const db = await this.#load(
      source,
      { oldData, signal, onReplace },
      "socket",
    );
    if (!await source.isWhole()) {
      throw new LinkLost("Replication stream EOF marker is broken", true);
    }
    return db;
  }

  /** A rollback copy is finished even if the link ends meanwhile, so that the next attempt has it. */
  async #protect(signal: AbortSignal, options: IntakeOptions): Promise<void> {
    if (!signal.aborted) await options.protect();
    if (signal.aborted) throw new LinkLost("attempt cancelled");
  }

  /** Whether no file is needed. */
  get #isDirect(): boolean {
    const { keyspace } = this.#server;
    const { replDisklessLoad } = this.#options;
    if (replDisklessLoad !== "on-empty-db") {
      return replDisklessLoad !== "disabled";
    }
    for (let db = 0; db < keyspace.databases; db++) {
      if (keyspace.size(db) > 0) return false;
    }
    return true;
  }

  async #load(
    source: ReplicaSource,
    options: Omit<ReplaceOptions, "onProgress">,
    from: "socket" | "disk",
  ): Promise<number> {
    const result = await this.#storage.snapshots.replaceData(source, {
      ...options,
      // The link's cron sends signs of life.
      onProgress: () => {},
    });
    if (result.kind === "loaded") return Math.max(0, result.position?.db ?? 0);
    throw new LinkLost(
      result.kind === "aborted"
        ? "Loading the MASTER synchronization DB was aborted"
        : `Failed trying to load the MASTER synchronization DB from ${from}, for the reason logged above.`,
      true,
    );
  }

  // ------------------------------------------------------------- by way of a file

  async #takeByFile(
    transfer: Transfer,
    signal: AbortSignal,
    options: IntakeOptions,
  ): Promise<number> {
    const { files } = this.#server;
    const { startsFromSnapshot, options: values } = this.#storage;
    const received = await this.#download(transfer).catch((error) => {
      throw lostBy(error, "Cannot write the master's snapshot to disk");
    });
    await this.#protect(signal, options).catch((error) => {
      this.#remove(received);
      throw error;
    });
    const isTemporary = !startsFromSnapshot;
    const path = isTemporary ? received : values.dbfilename;
    if (!isTemporary) this.#install(received, path);
    let source: RdbSource;
    try {
      source = fileSource(files, path);
    } catch (error) {
      if (isTemporary) this.#remove(path);
      throw lostBy(error, `Failed trying to open the received DB ${path}`);
    }
    const oldData = this.#storage.canKeepBeside(source.totalBytes)
      ? "keep"
      : "replace";
    try {
      const db = await this.#load(
        alwaysReadable(source),
        { oldData, signal, onReplace: options.onReplace },
        "disk",
      );
      // The shard protocol expects a node to restart from its log.
      if (!isTemporary && !values.clusterEnabled) {
        this.#storage.appendOnly.control.noteSnapshotLoaded();
      }
      return db;
    } finally {
      if (isTemporary) this.#remove(path);
      else if (
        values.rdbDelSyncFiles && values.save.length === 0 && !values.appendonly
      ) {
        this.#log.notice(
          "Deleting the master's snapshot, because this replica does not persist its data",
        );
        this.#remove(path);
      }
    }
  }

  /** Makes a received file the one that the next start loads. */
  #install(received: string, path: string): void {
    const { files } = this.#server;
    const notes = this.#storage.appendOnly.control.beginSnapshot();
    notes.announce(received);
    try {
      files.rename(received, path);
    } catch (error) {
      this.#remove(received);
      throw lostBy(error, `Cannot rename the master's snapshot to ${path}`);
    }
    try {
      files.syncDirectory(".");
    } catch (error) {
      throw lostBy(
        error,
        `Failed trying to sync DB directory of ${path} in MASTER <-> REPLICA synchronization`,
      );
    }
    notes.confirm();
  }

  /** Resolves to the name of a file that is on the disk as a whole. */
  async #download(transfer: Transfer): Promise<string> {
    const { files, lifecycle } = this.#server;
    const path = temporaryName(
      lifecycle.processId,
      `received-${++this.#files}`,
    );
    const file = files.open(path, { mode: "truncate" });
    try {
      file.tryLock();
    } catch {
      // Where files cannot be locked, nobody takes it for abandoned.
    }
    let isWhole = false;
    try {
      for (;;) {
        const bytes = await transfer.next();
        if (bytes === undefined) break;
        await file.writeInBackground(bytes);
      }
      await file.syncInBackground();
      isWhole = true;
      return path;
    } finally {
      file.close();
      if (!isWhole) this.#remove(path);
    }
  }

  #remove(path: string): void {
    this.#server.files.removeInBackground(path).catch((error) =>
      this.#log.warning(`Cannot remove ${path}: ${fileErrorText(error)}`)
    );
  }

  /** Whether that has happened to the last transfer. */
  get isGivenUp(): boolean {
    return this.#abort.signal.aborted;
  }

  /** The transfer has been broken off, or nobody wants its data any more. */
  giveUp(): void {
    this.#abort.abort();
  }
}

function alwaysReadable(source: RdbSource): ReplicaSource {
  return { ...source, whenReadable: () => Promise.resolve() };
}

/** A failed file operation ends the sync; any other error stays what it is. */
function lostBy(error: unknown, step: string): unknown {
  return error instanceof FileError
    ? new LinkLost(`${step}: ${error.message}`, true)
    : error;
}
