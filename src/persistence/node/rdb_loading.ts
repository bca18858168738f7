/**
 * Loading RDB files, by themselves or at the beginning of an append-only file,
 * and what is told of loading meanwhile.
 */

import { toText } from "../../base/byte_string.ts";
import { fileErrorText } from "../../base/file_error.ts";
import type { ModuleData } from "../../base/rdb_names.ts";
import type { Server } from "../../server/server.ts";
import {
  fileSource,
  RdbError,
  RdbLoad,
  type RdbLoadOptions,
  type RdbSource,
  type ReplicationPosition,
} from "../mod.ts";
import { Spool } from "../snapshots/spool.ts";
import { LoadingLog } from "./loading_log.ts";
import type { LsmEngine } from "./lsm_engine.ts";
import type { StorageState } from "./storage_state.ts";

/** How long loading goes on between two looks at clients. */
const LOAD_SLICE_MS = 5;
/** The same where clients are served meanwhile. */
const ASIDE_SLICE_MS = 1;
/**
 * So many bytes are loaded at once whatever the clock says, as other processes may have
 * had the time: clients need not hear of loading that is over in a moment.
 */
const LOAD_SLICE_BYTES_MIN = 64 * 1024;

type KeyCounts = Pick<RdbLoad, "loadedKeys" | "expiredKeys">;

/** How far a file is loaded. */
export interface LoadProgress {
  readonly startedSeconds: number;
  readonly totalBytes: number;
  readonly loadedBytes: number;
  readonly usedMemoryBytes: number;
}

/** Loads RDB files, and keeps the state of loading, `server.state.isLoading` included. */
export class RdbLoading {
  /** Where the RDB loaded last says that replication stood, without the commands after it. */
  loadedPosition: ReplicationPosition | undefined = undefined;
  readonly #server: Server;
  readonly #storage: StorageState<LsmEngine>;
  readonly #onLoaded: () => void;
  #load: RdbLoad | undefined = undefined;
  /** Clients are served other data meanwhile. */
  #isAside = false;
  /** Keys go to the spare databases, which observers do not see. */
  #isSpare = false;
  #loadStartSeconds = 0;
  /** An append-only file being loaded. */
  #logLoading: LoadProgress | undefined = undefined;
  /** The base of that file, if it is an RDB. */
  #base: RdbLoad | undefined = undefined;
  readonly #progress: LoadingLog;
  #lastCounts: KeyCounts = { loadedKeys: 0, expiredKeys: 0 };

  /** `onLoaded` is told when loading has ended, however it did. */
  constructor(
    server: Server,
    storage: StorageState<LsmEngine>,
    onLoaded: () => void,
  ) {
    this.#server = server;
    this.#storage = storage;
    this.#onLoaded = onLoaded;
    this.#progress = new LoadingLog(server.log.storage, server.clock);
  }

  /** To be called after each change of `isBusy` or `#isAside`. */
  #updateState(): void {
    this.#server.state.isLoading = this.isBusy && !this.#isAside;
  }

  /** Something is being loaded, whether clients are served or not. */
  get isBusy(): boolean {
    return this.#load !== undefined || this.#logLoading !== undefined;
  }

  /** The keys of the RDB that is being loaded, or else of the last one. */
  get counts(): KeyCounts {
    return this.#load ?? this.#lastCounts;
  }

  /** Undefined while nothing is being loaded. */
  get progress(): LoadProgress | undefined {
    if (this.#logLoading !== undefined || this.#load === undefined) {
      return this.#logLoading;
    }
    const { totalBytes, loadedBytes, usedMemoryBytes } = this.#load;
    const startedSeconds = this.#loadStartSeconds;
    return { startedSeconds, totalBytes, loadedBytes, usedMemoryBytes };
  }

  #noteCounts({ loadedKeys, expiredKeys }: KeyCounts): void {
    this.#lastCounts = { loadedKeys, expiredKeys };
  }

  #nowSeconds(): number {
    return Math.floor(this.#server.clock.nowMs() / 1000);
  }

  // --------------------------------------------------------------- RDB files

  #options(replaces: boolean): RdbLoadOptions {
    const { json, log, state } = this.#server;
    const { options, scripting } = this.#storage;
    return {
      documents: json,
      observerState: new Spool(this.#server.engine.pageFiles),
      replaces,
      dropsExpired: !state.followsMaster,
      checks: options.rdbchecksum,
      log: (level, message) => log.storage.log(level, message),
      loadLibrary: (code) => scripting.libraries.loadSaved(code, replaces),
      loadLibraryParts: (parts) =>
        scripting.libraries.loadSavedParts(parts, replaces),
      checkModuleData: (data) => this.#checkModuleData(data),
    };
  }

  /** Nothing is left out of a snapshot unless the operator has allowed it. */
  #checkModuleData(data: ModuleData): string | undefined {
    const { catalog, options } = this.#storage;
    const omissions = catalog.omissionsOf(data).join("; ");
    if (omissions === "") return undefined;
    if (!options.rdbSkipUnsupportedModuleData) {
      return `AiKv cannot load ${omissions}. To load everything else, set 'rdb-skip-unsupported-module-data yes', and then create any missing indexes again`;
    }
    this.#server.log.storage.warning(
      `The RDB file is loaded without ${omissions}`,
    );
    return undefined;
  }

  /** Opens the file; undefined if there is none. */
  #open(replaces: boolean): RdbLoad | undefined {
    const { files } = this.#server;
    const { dbfilename } = this.#storage.options;
    if (files.stat(dbfilename) === null) return undefined;
    const source = fileSource(files, dbfilename);
    return this.begin(source, this.#options(replaces), false);
  }

  /** Begins to load an RDB; `end` must follow. With `isAside`, clients are served meanwhile. */
  begin(
    source: RdbSource,
    options: Partial<RdbLoadOptions>,
    isAside: boolean,
  ): RdbLoad {
    const load = new RdbLoad(this.#server.core, source, {
      ...this.#options(false),
      ...options,
    });
    this.#load = load;
    this.#isAside = isAside;
    this.#updateState();
    this.#isSpare = options.isSpare === true;
    if (!this.#isSpare) this.#server.observers.beginLoad();
    this.#loadStartSeconds = this.#nowSeconds();
    this.#server.updateAdmission();
    return load;
  }

  /** Clients have the data there are now, which may be the same as before. */
  end(load: RdbLoad, isChanged = true): void {
    this.#noteCounts(load);
    load.close();
    this.#load = undefined;
    this.#isAside = false;
    this.#updateState();
    this.#isSpare = false;
    this.#server.observers.endLoad();
    this.#progress.end();
    if (isChanged) this.#onLoaded();
    this.#server.updateAdmission();
  }

  /** The databases hold what has been loaded: the ledger, search and the observers continue from the file's state. */
  restoreState(load: RdbLoad): void {
    this.#server.state.emptiedJson = load.emptiedJson;
    this.#storage.ledger.load(load.ledger);
    this.#storage.catalog.load(load.catalog);
    this.#server.observers.restore(load.observerState ?? [], load.expiredKeys);
  }

  #noteLoaded(load: RdbLoad): void {
    this.#server.effects.close();
    this.loadedPosition = load.position;
    if (!this.#isSpare) this.restoreState(load);
    this.#server.log.storage.notice(
      `Done loading RDB, keys loaded: ${load.loadedKeys}, already expired: ${load.expiredKeys}, empty keys skipped: ${load.emptyKeys}.`,
    );
  }

  /** Says in the log what is wrong with an RDB. */
  logFailed(error: unknown): void {
    const { log } = this.#server;
    if (!(error instanceof RdbError)) {
      log.storage.warning(
        `Error reading the RDB file: ${fileErrorText(error)}`,
      );
      return;
    }
    const { message, offset } = error;
    log.storage.warning(
      `Internal error in RDB reading offset ${offset} -> ${message}`,
    );
    log.storage.warning("--- RDB ERROR DETECTED ---");
    log.storage.warning(`[offset ${offset}] ${message}`);
    this.#logKey(error);
  }

  #logKey({ key }: RdbError): void {
    const { hideUserDataFromLog } = this.#server.config.values;
    if (key === undefined || hideUserDataFromLog) return;
    this.#server.log.storage.warning(
      `[additional info] Reading key '${toText(key)}'`,
    );
  }

  /**
   * Loads the file, if there is one, while clients are answered `-LOADING`;
   * false if it cannot be loaded, and the log says why.
   */
  async loadAtStart(): Promise<boolean> {
    const { log, clock } = this.#server;
    const startMs = clock.monotonicMs();
    let load: RdbLoad | undefined;
    try {
      load = this.#open(false);
      if (load === undefined) return true;
      await this.run(load);
    } catch (error) {
      this.logFailed(error);
      log.storage.warning(
        error instanceof RdbError
          ? "Terminating server after rdb file reading failure."
          : "Fatal error loading the DB, for the reason logged above. Exiting.",
      );
      return false;
    } finally {
      if (load !== undefined) this.end(load);
    }
    const seconds = (clock.monotonicMs() - startMs) / 1000;
    const { loadedKeys, expiredKeys, totalBytes } = load;
    log.storage.notice(
      `DB loaded from disk: ${
        seconds.toFixed(3)
      } seconds (${loadedKeys} keys, ${totalBytes} bytes, ${expiredKeys} keys expired)`,
    );
    return true;
  }

  /**
   * A slice, of which nobody is told: it adds no keys that clients knew, and does not
   * count as a change.
   */
  #step(load: RdbLoad, isTimeUp: () => boolean): boolean {
    const { core: { x }, changeLog } = this.#server;
    const dirty = x.dirtyCount();
    try {
      return changeLog.unheard(() => load.step(isTimeUp));
    } finally {
      x.dirtyAdd(dirty - x.dirtyCount());
    }
  }

  /** Loads all of it, and calls `pause` between slices; rejects with its errors, too. */
  async run(
    load: RdbLoad,
    pause: () => Promise<void> = () => Promise.resolve(),
  ): Promise<void> {
    const { clock, config } = this.#server;
    const { loadingProcessEventsIntervalBytes } = config.values;
    const sliceMsMax = this.#isAside ? ASIDE_SLICE_MS : LOAD_SLICE_MS;
    const sliceBytesMin = this.#isAside ? 0 : LOAD_SLICE_BYTES_MIN;
    let sliceMs = clock.monotonicMs();
    let keys = 0;
    let bytes = 0;
    const isTimeUp = () => {
      const sliceBytes = load.loadedBytes - bytes;
      return sliceBytes >= loadingProcessEventsIntervalBytes ||
        ((sliceBytes >= sliceBytesMin || load.isWithinValue) &&
          clock.monotonicMs() - sliceMs >= sliceMsMax);
    };
    while (this.#step(load, isTimeUp)) {
      const delay = config.values.keyLoadDelay / 1000 *
        (load.loadedKeys - keys);
      keys = load.loadedKeys;
      bytes = load.loadedBytes;
      this.#progress.note(bytes, load.totalBytes);
      // Keys that have expired meanwhile.
      this.#server.effects.close();
      await this.#giveWay(delay);
      await this.#storage.engine?.makeRoom(load.observerState?.byteCount);
      // Looked at here, as somebody may have had a turn since `pause` did.
      do await pause(); while (!this.#server.isSettled);
      this.#server.turns.tick();
      sliceMs = clock.monotonicMs();
    }
    this.#noteLoaded(load);
  }

  #giveWay(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      if (delayMs >= 1) setTimeout(resolve, delayMs);
      else this.#server.afterWaitingEvents(resolve);
    });
  }

  /** Loads the file now; false if it cannot be loaded, and the log says why. */
  loadNow(replaces: boolean): boolean {
    let load: RdbLoad | undefined;
    try {
      load = this.#open(replaces);
      const { core } = this.#server;
      const { engine } = this.#storage;
      while (load?.step(() => false)) {
        if (core.x.undoIsOpen() === 0) engine?.keys.pages.convert();
      }
      if (load !== undefined) this.#noteLoaded(load);
    } catch (error) {
      this.logFailed(error);
      return false;
    } finally {
      if (load !== undefined) this.end(load);
    }
    return true;
  }

  // ------------------------------------------------------- append-only files

  /** Reads an RDB at the start of a file; returns the offset after it. */
  *loadBase(path: string): Generator<number, number> {
    const { core, files, clock, log } = this.#server;
    const load = new RdbLoad(core, fileSource(files, path), {
      ...this.#options(false),
      // Keys past their time are removed by the commands that follow.
      dropsExpired: false,
    });
    this.#base = load;
    const before = this.#logLoading?.loadedBytes ?? 0;
    try {
      let sliceMs = clock.monotonicMs();
      while (load.step(() => clock.monotonicMs() - sliceMs >= LOAD_SLICE_MS)) {
        yield before + load.loadedBytes;
        sliceMs = clock.monotonicMs();
      }
      this.#noteLoaded(load);
      return load.loadedBytes;
    } catch (error) {
      if (error instanceof RdbError) {
        log.storage.warning(
          `Internal error in RDB reading at offset ${error.offset}`,
        );
        this.#logKey(error);
      }
      throw error;
    } finally {
      this.#noteCounts(load);
      load.close();
    }
  }

  /** An append-only file is being loaded, so far. */
  noteLog(loadedBytes: number, totalBytes: number): void {
    const startedSeconds = this.#logLoading?.startedSeconds ??
      this.#nowSeconds();
    this.#logLoading = {
      loadedBytes,
      totalBytes,
      startedSeconds,
      usedMemoryBytes: this.#base?.usedMemoryBytes ?? 0,
    };
    this.#updateState();
    this.#progress.note(loadedBytes, totalBytes);
  }

  /** The append-only file is loaded. */
  noteLogEnd(): void {
    this.#logLoading = undefined;
    this.#updateState();
    this.#base = undefined;
    this.#progress.end();
    this.#onLoaded();
  }
}
