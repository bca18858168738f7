/**
 * Sets the data aside before a full sync discards them: as an RDB file with the memory
 * engine, and as hard links to a checkpoint with the LSM engine.
 */

import { FileError, fileErrorText } from "../../base/file_error.ts";
import { makeDurableDirectory, replaceFile } from "../../base/replace_file.ts";
import { absolutePath } from "../../config/mod.ts";
import type { Server } from "../../server/server.ts";
import { tableName } from "../lsm/names.ts";
import { Manifest, SnapshotAborted } from "../mod.ts";
import { RollbackDirectory } from "../rollback/directory.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import type { ServerPersistence } from "./persistence.ts";
import type { StorageState } from "./storage_state.ts";

const TRIM_INTERVAL_MS = 1000;

/** A copy that is being written. */
interface Job {
  readonly path: string;
  /** Ends it after `rollback-timeout`. */
  readonly signal: AbortSignal;
  /** Rejects unless the copy may grow to `bytes`. */
  reserve(bytes: number, writtenBytes?: number): Promise<void>;
}

/** Writes rollback copies, and keeps them within their limits. */
export class Rollback {
  readonly directory: RollbackDirectory;
  readonly #server: Server;
  readonly #storage: StorageState<LsmEngine>;
  readonly #snapshots: ServerPersistence;
  /** When the limits are next checked, on the monotonic clock. */
  #trimMs = 0;

  constructor(
    server: Server,
    storage: StorageState<LsmEngine>,
    snapshots: ServerPersistence,
  ) {
    this.#server = server;
    this.#storage = storage;
    this.#snapshots = snapshots;
    this.directory = new RollbackDirectory({
      files: server.files,
      clock: server.clock,
      options: storage.options,
      warn: (message) => server.log.storage.warning(message),
    });
  }

  /** A server without persistence writes no copies either. */
  get isEnabled(): boolean {
    const { isPersistent, options } = this.#storage;
    return options.rollbackMaxSize > 0 && isPersistent;
  }

  /** Whether a failed sync has left the data only in the memory engine's files. */
  get isOnlyInFiles(): boolean {
    const { engine, watermark } = this.#storage;
    return engine === undefined && watermark.state === "replacing";
  }

  load(): void {
    this.#attempt(() => this.directory.load());
  }

  /**
   * Resolves to the path of a durable copy, or to undefined, and the log says why. It rejects
   * only with `SnapshotAborted`, when another snapshot or a shutdown takes precedence.
   */
  async setAside(lostKeys: number): Promise<string | undefined> {
    const { directory } = this;
    const { log } = this.#server;
    const timeout = new AbortController();
    const timer = setTimeout(
      () => timeout.abort(new Error("it takes longer than rollback-timeout")),
      this.#storage.options.rollbackTimeout * 1000,
    );
    const { signal } = timeout;
    const reserve = async (bytes: number, writtenBytes = 0): Promise<void> => {
      if (await directory.makeRoom(lostKeys, bytes, writtenBytes)) return;
      throw new Error(
        "it would exceed rollback-max-size or half of the free disk space",
      );
    };
    let path: string | undefined;
    try {
      path = directory.begin();
      const flags = await this.#write({ path, signal, reserve });
      directory.complete(path, lostKeys);
      this.#announce(path, flags);
      return path;
    } catch (error) {
      if (path !== undefined) await directory.remove(path);
      if (error instanceof SnapshotAborted) throw error;
      log.storage.warning(
        `The full sync continues without a rollback copy: ${
          fileErrorText(error)
        }`,
      );
      return undefined;
    } finally {
      clearTimeout(timer);
    }
  }

  #announce(path: string, flags: string): void {
    const { files, keyspace: { databases }, log } = this.#server;
    const directory = absolutePath(path, files.currentDirectory()).replaceAll(
      "'",
      "'\\''",
    );
    log.storage.warning(
      `Saved a rollback copy, which is kept for up to ${this.#storage.options.rollbackMaxAge} seconds. To open it, run: aikv-server --bind 127.0.0.1 --port 6399 --dir '${directory}' --databases ${databases}${flags}`,
    );
  }

  /** Resolves to the further options that a server needs to open the copy. */
  #write(job: Job): Promise<string> {
    const { engine } = this.#storage;
    if (engine !== undefined) return this.#linkStore(job, engine);
    return this.isOnlyInFiles ? this.#linkFiles(job) : this.#writeRdb(job);
  }

  async #writeRdb({ path, reserve, signal }: Job): Promise<string> {
    const { files } = this.#server;
    const file = files.open(`${path}/dump.rdb`, { mode: "create-new" });
    let writtenBytes = 0;
    let writing = Promise.resolve();
    const write = async (bytes: Uint8Array<ArrayBuffer>): Promise<void> => {
      await reserve(writtenBytes + bytes.length, writtenBytes);
      signal.throwIfAborted();
      writtenBytes += bytes.length;
      await file.writeInBackground(bytes);
    };
    try {
      while (!this.#server.isSettled) {
        await new Promise<void>(this.#server.whenSettled);
      }
      await this.#snapshots.startRollback({
        write: (bytes) => writing = write(bytes),
      }).done;
      await file.syncInBackground();
    } finally {
      await writing.catch(() => {});
      file.close();
    }
    await files.syncDirectoryInBackground(path);
    return "";
  }

  async #linkStore(
    { path, reserve, signal }: Job,
    { keys: { store }, maintenance }: LsmEngine,
  ): Promise<string> {
    await maintenance.checkpoint(signal);
    await reserve(store.fileBytes);
    await store.backUp(`${path}/lsm`, signal);
    return " --storage-engine lsm";
  }

  /** These files are closed, and the sync replaces them without writing to them. */
  async #linkFiles({ path, reserve }: Job): Promise<string> {
    const { files } = this.#server;
    const { appenddirname, appendfilename, appendonly, dbfilename } =
      this.#storage.options;
    const sizeOf = (name: string): number => files.stat(name)?.sizeBytes ?? 0;
    if (!appendonly) {
      await reserve(sizeOf(dbfilename));
      files.link(dbfilename, `${path}/dump.rdb`);
      files.syncDirectory(path);
      return "";
    }
    const manifest = Manifest.parse(
      files.readFile(`${appenddirname}/${appendfilename}.manifest`),
    ).withoutHistory();
    const names = manifest.files.map(({ name }) => name);
    await reserve(
      names.reduce((sum, name) => sum + sizeOf(`${appenddirname}/${name}`), 0),
    );
    const target = `${path}/appendonlydir`;
    makeDurableDirectory(files, target);
    for (const name of names) {
      files.link(`${appenddirname}/${name}`, `${target}/${name}`);
    }
    // A server that opens the copy appends to a file of its own.
    const own = manifest.withIncr("appendonly.aof");
    replaceFile(files, `${target}/${own.incr.at(-1)!.name}`, new Uint8Array(0));
    replaceFile(files, `${target}/appendonly.aof.manifest`, own.format());
    return " --appendonly yes";
  }

  /** Corrects the estimate of a copy's lost keys, unless it has been deleted. */
  rank(path: string, lostKeys: number): void {
    if (this.directory.has(path)) {
      this.#attempt(() => this.directory.complete(path, lostKeys));
    }
  }

  cron(): void {
    const { clock } = this.#server;
    if (this.directory.count === 0 || clock.monotonicMs() < this.#trimMs) {
      return;
    }
    this.#trimMs = Infinity;
    this.#attempt(() => this.directory.trim(() => this.#isOverDiskLimit()))
      .then(() => this.#trimMs = clock.monotonicMs() + TRIM_INTERVAL_MS);
  }

  #isOverDiskLimit(): boolean {
    const { engine, options: { lsmDir, lsmMaxDisk } } = this.#storage;
    if (engine === undefined || lsmMaxDisk === 0) return false;
    const { store } = engine.keys;
    let excessBytes = store.fileBytes + this.directory.bytes - lsmMaxDisk;
    for (const { number, fileBytes } of store.tables) {
      if (excessBytes <= 0) break;
      if (this.directory.shares(`${lsmDir}/${tableName(number)}`)) {
        excessBytes -= fileBytes;
      }
    }
    return excessBytes > 0;
  }

  async #attempt(operation: () => void | Promise<void>): Promise<void> {
    try {
      await operation();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#server.log.storage.warning(
        `Cannot manage the rollback copies: ${error.message}`,
      );
    }
  }
}
