/**
 * All data replaced by an RDB that a master sends, between turns: in place of the
 * old data, or beside them until it is whole. A replica never has half of it.
 */

import { fileErrorText } from "../../base/file_error.ts";
import { FREE_BATCH, SLICE_MS } from "../../base/limits.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { Libraries } from "../../scripting/mod.ts";
import type { Server } from "../../server/server.ts";
import type { RdbLoad, RdbSource, ReplicationPosition } from "../mod.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import type { RdbLoading } from "./rdb_loading.ts";
import type { StorageState } from "./storage_state.ts";

/** A shutdown may take seconds. */
const STOPPING_POLL_MS = 20;

/** Bytes from a socket. */
export interface ReplicaSource extends RdbSource {
  /** Resolves when `read` has something to give, or the end. */
  whenReadable(): Promise<void>;
}

/** How data are replaced. */
export interface ReplaceOptions {
  /**
   * `replace`: the old data go first. `keep`: they stay until the new ones are
   * whole, in case these never are. `serve`: clients are served the old data
   * meanwhile, too; else, and with the LSM engine, they are answered `-LOADING`.
   */
  readonly oldData: "replace" | "keep" | "serve";
  /** Gives the new data up, at any time. */
  readonly signal: AbortSignal;
  /** Called again and again while work goes on: the master wants to hear from its replica. */
  onProgress(): void;
  /** Called just before the old data go for good, so that no file gives the new ones their position. */
  onReplace?(): void;
}

/**
 * End of a replacement. Unless new data are loaded, the old ones are there, or after
 * `replace` none. A replica's files then keep the old ones until a replacement
 * succeeds or it is promoted.
 */
export type ReplaceResult =
  | {
    readonly kind: "loaded";
    /** As the RDB tells. */
    readonly position: ReplicationPosition | undefined;
    /** Bytes behind the RDB that were read already. */
    readonly rest: Uint8Array<ArrayBuffer>;
  }
  | { readonly kind: "failed"; readonly reason: string }
  | { readonly kind: "aborted" };

class Aborted extends Error {}

/** One replacement of all data. Only one runs at a time. */
export class DataReplacement {
  readonly #server: Server;
  readonly #storage: StorageState<LsmEngine>;
  readonly #loading: RdbLoading;
  readonly #giveUpSnapshots: () => void;
  readonly #source: ReplicaSource;
  readonly #options: ReplaceOptions;
  /** The new data are loaded beside the old ones. */
  readonly #isAside: boolean;
  /** The old data leave memory, and stay in the LSM store. */
  readonly #isKeptInStore: boolean;
  /** They have come back from there. */
  #isUndone = false;
  readonly #libraries: Libraries;
  /** Data have been touched: there is something to give up. */
  #hasBegun = false;
  /** Ends a wait for the source. */
  #wake: () => void = () => {};

  /** @param giveUpSnapshots aborts the snapshots of the old data, which may not outlive it */
  constructor(
    server: Server,
    storage: StorageState<LsmEngine>,
    loading: RdbLoading,
    giveUpSnapshots: () => void,
    source: ReplicaSource,
    options: ReplaceOptions,
  ) {
    this.#server = server;
    this.#storage = storage;
    this.#loading = loading;
    this.#giveUpSnapshots = giveUpSnapshots;
    this.#source = source;
    this.#options = options;
    this.#isAside = options.oldData !== "replace" &&
      storage.engine === undefined;
    this.#isKeptInStore = options.oldData !== "replace" && !this.#isAside;
    this.#libraries = this.#isAside
      ? new Libraries()
      : storage.scripting.libraries;
  }

  /** Never rejects for what the source gives, or does not. */
  async run(): Promise<ReplaceResult> {
    while (this.#isScriptBusy || this.#server.lifecycle.isStopping) {
      await this.#nextRound();
      if (this.#options.signal.aborted) return { kind: "aborted" };
    }
    return await this.#load();
  }

  async #load(): Promise<ReplaceResult> {
    const { signal, oldData } = this.#options;
    const wake = () => this.#wake();
    signal.addEventListener("abort", wake);
    const { scripting } = this.#storage;
    const isServing = this.#isAside && oldData === "serve";
    const load = this.#loading.begin(this.#source, {
      replaces: false,
      // The master removes them.
      dropsExpired: false,
      isSpare: this.#isAside,
      loadLibrary: (code) =>
        scripting.libraries.loadSaved(code, false, this.#libraries),
      loadLibraryParts: (parts) =>
        scripting.libraries.loadSavedParts(parts, false, this.#libraries),
    }, isServing);
    let result: ReplaceResult | undefined;
    try {
      result = await this.#replace(load);
    } finally {
      signal.removeEventListener("abort", wake);
      const isChanged = this.#hasBegun && !this.#isAside ||
        result?.kind === "loaded";
      this.#loading.end(load, isChanged);
    }
    // No file has these data yet.
    if (result.kind === "loaded") this.#server.core.x.dirtyAdd(1);
    if (
      result.kind === "loaded" || this.#isUndone ||
      !this.#server.state.followsMaster
    ) {
      this.#storage.appendOnly.control.endReplacement();
    }
    this.#serveWaiting();
    return result;
  }

  async #replace(load: RdbLoad): Promise<ReplaceResult> {
    const { log } = this.#server;
    try {
      await this.#begin();
      log.storage.notice("MASTER <-> REPLICA sync: Loading DB in memory");
      await this.#loading.run(load, () => this.#pause(load));
      const { position, rest } = load;
      // The swap cannot be undone.
      if (this.#isAside) this.#storage.catalog.loadCode(load.catalog);
      while (!this.#mayDiscard) await this.#giveWay();
      this.#checkAborted();
      if (this.#options.oldData !== "replace") this.#options.onReplace?.();
      if (this.#isAside) this.#swap(load);
      else await this.#storage.engine?.maintenance.endReplacement();
      return { kind: "loaded", position, rest };
    } catch (error) {
      const isAborted = error instanceof Aborted;
      if (!isAborted) this.#loading.logFailed(error);
      await this.#giveUp();
      return isAborted ? { kind: "aborted" } : {
        kind: "failed",
        reason: fileErrorText(error),
      };
    }
  }

  async #begin(): Promise<void> {
    const { core, log } = this.#server;
    const { appendOnly, engine } = this.#storage;
    if (this.#isKeptInStore) {
      this.#giveUpSnapshots();
      await engine!.maintenance.checkpoint();
    }
    while (!this.#mayDiscard) await this.#giveWay();
    this.#checkAborted();
    this.#hasBegun = true;
    this.#giveUpSnapshots();
    if (this.#isAside) {
      if (core.x.sparesBegin() === 0) throw new OutOfMemory();
      return;
    }
    log.storage.notice("MASTER <-> REPLICA sync: Flushing old data");
    if (!this.#isKeptInStore) this.#options.onReplace?.();
    appendOnly.control.beginReplacement();
    engine?.maintenance.beginReplacement(this.#isKeptInStore);
    this.#flush();
    if (this.#server.config.values.replicaLazyFlush) return;
    await this.#free();
  }

  /** Frees what was flushed, so that old and new data are never there together. */
  async #free(): Promise<void> {
    const { core: { x }, clock } = this.#server;
    let sliceMs = clock.monotonicMs();
    while (x.retiredFree(FREE_BATCH) !== 0) {
      if (clock.monotonicMs() - sliceMs < SLICE_MS) continue;
      await this.#giveWay();
      sliceMs = clock.monotonicMs();
    }
  }

  /** Empties everything, and tells those who know keys. */
  #flush(): void {
    const { keyspace, watches, tracking } = this.#server;
    for (let db = 0; db < keyspace.databases; db++) watches.touchDatabase(db);
    tracking.flushed();
    this.#server.hotKeys.flushed();
    this.#storage.clearMetadata();
    for (let db = 0; db < keyspace.databases; db++) keyspace.flush(db);
    this.#server.settleChanges(undefined);
  }

  /** The new data take the place of the old ones, which are freed by and by. */
  #swap(load: RdbLoad): void {
    const { core, keyspace, log, watches } = this.#server;
    log.storage.notice(
      "MASTER <-> REPLICA sync: Switching to the received data",
    );
    this.#giveUpSnapshots();
    this.#storage.appendOnly.control.beginReplacement();
    const { databases } = keyspace;
    for (let db = 0; db < databases; db++) {
      watches.touchDatabase(db, databases + db);
    }
    core.x.sparesSwap();
    this.#storage.scripting.libraries.become(this.#libraries);
    this.#server.observers.beginLoad();
    this.#storage.ledger.clear();
    this.#storage.catalog.clear();
    this.#loading.restoreState(load);
    this.#server.tracking.flushed();
    core.x.sparesEnd();
    log.storage.notice(
      "MASTER <-> REPLICA sync: Freeing the previous data",
    );
  }

  /** Nothing stays of what was loaded. */
  async #giveUp(): Promise<void> {
    if (!this.#hasBegun) return;
    const { core, log } = this.#server;
    while (!this.#server.isSettled) await this.#settle();
    if (this.#isAside) {
      core.x.sparesEnd();
      log.storage.notice(
        "MASTER <-> REPLICA sync: Freeing the partly received data",
      );
      return;
    }
    if (this.#isKeptInStore) return this.#undo();
    this.#flush();
    try {
      await this.#storage.engine?.maintenance.endReplacement();
    } catch (error) {
      log.storage.warning(
        `The LSM store may still contain old data: ${fileErrorText(error)}`,
      );
    }
  }

  /** Returns to the data that the LSM store has kept. Key observers rebuild their state. */
  #undo(): void {
    const { lifecycle, log, observers } = this.#server;
    log.storage.notice(
      "MASTER <-> REPLICA sync: Returning to the previous data",
    );
    try {
      observers.beginLoad();
      this.#storage.appendOnly.undoReplacement();
      this.#isUndone = true;
    } catch (error) {
      // The next checkpoint would drop what a restart may still read.
      lifecycle.fatal(
        `Cannot return to the data from before the full sync: ${
          fileErrorText(error)
        }`,
      );
    }
  }

  /** Clients that wait for keys look at those there are now. */
  #serveWaiting(): void {
    const { keyspace, changeLog } = this.#server;
    for (let db = 0; db < keyspace.databases; db++) {
      changeLog.databaseChanged(db);
    }
    this.#server.settleChanges(undefined);
  }

  // ---------------------------------------------------------- between slices

  /** After each slice of loading: returns when another may follow. Throws `Aborted`. */
  async #pause(load: RdbLoad): Promise<void> {
    this.#options.onProgress();
    this.#server.keyspace.freeRetired(FREE_BATCH);
    if (load.isWaiting && !this.#options.signal.aborted) {
      await new Promise<void>((resolve, reject) => {
        this.#wake = resolve;
        this.#source.whenReadable().then(resolve, reject);
      });
    }
    while (!this.#server.isSettled) await this.#settle();
    this.#checkAborted();
  }

  async #giveWay(): Promise<void> {
    await this.#nextRound();
    this.#checkAborted();
  }

  #nextRound(): Promise<void> {
    this.#options.onProgress();
    const { afterWaitingEvents, lifecycle, setTimer } = this.#server;
    return new Promise((resolve) => {
      if (lifecycle.isStopping) setTimer(resolve, STOPPING_POLL_MS);
      else afterWaitingEvents(resolve);
    });
  }

  #checkAborted(): void {
    if (this.#options.signal.aborted) throw new Aborted();
  }

  /** A script that goes on can only be ended while clients are not answered `-LOADING`. */
  get #isScriptBusy(): boolean {
    return this.#server.state.isScriptBusy || this.#loading.isBusy;
  }

  /** The final snapshot of a shutdown needs the old data. If it were aborted, the server would go on. */
  get #mayDiscard(): boolean {
    return this.#server.isSettled && !this.#server.lifecycle.isStopping;
  }

  /** A script that is half done may be taken back, and must not take our keys along. */
  #settle(): Promise<void> {
    return new Promise((resolve) => this.#server.whenSettled(resolve));
  }
}
