/**
 * The LSM store: byte strings by byte strings, in order, on disk. What it is
 * given arrives as batches, each of which is there wholly or not at all; it
 * keeps no log and nothing in memory but its cache, because the key space is
 * its memtable and the append-only file its log. docs/internals/formats/lsm.md describes
 * the files, docs/internals/decisions/0021-lsm-store.md says why.
 */

import type {
  Clock,
  Files,
  OpenFile,
  ReleasePages,
} from "../../base/interfaces.ts";
import { type DecayingHeap, LsmCore } from "../../core/mod.ts";
import { backUp, type HeldStore, heldStore, prepareBackup } from "./backup.ts";
import { type Batch, buildPart, Chunks, type IndexUpkeep } from "./batch.ts";
import { BlockFiles } from "./block_files.ts";
import { compareBytes } from "./byte_codec.ts";
import { Compactor, type ReclaimOutcome } from "./compactor.ts";
import type { State } from "./edit.ts";
import { LsmCorruption, LsmUnusable } from "./errors.ts";
import type { Latch } from "./latch.ts";
import type { LiveBytes } from "./live_bytes.ts";
import { Lookups, type OnMiss, type Visited } from "./lookups.ts";
import { makeDurableDirectory } from "../../base/replace_file.ts";
import { ASIDE, LOCK, parseName, tableName } from "./names.ts";
import { DEFAULT_OPTIONS, type LsmOptions, tableOptionsOf } from "./options.ts";
import { pendingBytesOf, type Pressure, pressureOf } from "./pick.ts";
import { recover, type RecoveryReport } from "./recovery.ts";
import { Scan } from "./scan.ts";
import { SecondaryCache } from "./secondary_cache.ts";
import { SegmentAllocator } from "./segments.ts";
import { StateLog } from "./state_log.ts";
import { Counters, type LsmStatistics, sizesOf } from "./statistics.ts";
import {
  isAffected,
  isCovered,
  placesOf,
  sumBytes,
  sumIndexBytes,
  type TableInfo,
} from "./table_info.ts";
import type { TableWorker } from "./table_worker.ts";
import type { Version } from "./versions.ts";

/** Dependencies of a store. */
export interface LsmEnvironment {
  readonly files: Files;
  readonly clock: Clock;
  /** Compiled `wasm/aikv_lsm.wasm`. */
  readonly module: WebAssembly.Module;
  /** Makes the worker for the tables of a directory, once that is locked. */
  readonly tables: (directory: string) => Promise<TableWorker>;
  readonly releasePages?: ReleasePages;
}

export type { Batch };

export class LsmStore {
  readonly report: RecoveryReport;
  /** Its owner sets its limit and calls its `trim` regularly. */
  readonly secondaryCache: SecondaryCache;
  /** Called once for each table that is found to be corrupt. */
  onCorruption: (error: LsmCorruption) => void = () => {};
  /** Called when a compaction has failed, for whatever reason. */
  onCompactionFailure: (error: Error) => void = () => {};
  readonly #environment: LsmEnvironment;
  readonly #directory: string;
  readonly #options: LsmOptions;
  readonly #core: LsmCore;
  readonly #lock: OpenFile;
  readonly #tables: TableWorker;
  readonly #blocks: BlockFiles;
  readonly #log: StateLog;
  readonly #lookups: Lookups;
  readonly #compactor: Compactor;
  readonly #counters = new Counters();
  /** The first corruption found in each table, by its number. */
  readonly #corrupt = new Map<number, LsmCorruption>();
  /** Removals of tables' files that are under way. */
  readonly #removals = new Set<Promise<void>>();
  readonly #indexBytes = new WeakMap<State, number>();
  #isBatchOpen = false;
  #isClosed = false;
  #scrubbed = -1;

  private constructor(parts: {
    environment: LsmEnvironment;
    directory: string;
    options: LsmOptions;
    core: LsmCore;
    lock: OpenFile;
    tables: TableWorker;
    recovered: ReturnType<typeof recover>;
  }) {
    this.#environment = parts.environment;
    this.#directory = parts.directory;
    this.#options = parts.options;
    this.#core = parts.core;
    this.#lock = parts.lock;
    this.#tables = parts.tables;
    this.report = parts.recovered.report;
    const { files } = parts.environment;
    this.secondaryCache = new SecondaryCache(
      new SegmentAllocator(
        parts.options.secondarySegmentBytes,
        parts.environment.releasePages,
      ),
    );
    this.secondaryCache.limitBytes = parts.options.secondaryCacheBytes;
    this.#blocks = new BlockFiles(
      files,
      parts.directory,
      parts.core,
      parts.options.openFilesMax,
      this.secondaryCache,
    );
    this.#log = new StateLog(
      files,
      parts.directory,
      parts.core,
      parts.recovered.state,
      (table) => this.#removeTable(table),
    );
    this.#log.versions.onNew = ({ number }) => this.#blocks.openNew(number);
    this.#lookups = new Lookups(
      parts.core,
      this.#log.versions,
      this.#blocks,
      this.#counters,
      (error) => this.noteCorruption(error),
    );
    this.#compactor = new Compactor(
      this.#log,
      this.#tables,
      this.#options,
      this.#counters,
    );
    this.#compactor.onFailure = (error) => {
      if (error instanceof LsmCorruption) this.noteCorruption(error);
      this.onCompactionFailure(error);
    };
  }

  /**
   * Opens the store in a directory, which is made if there is none. Rejects
   * with `LsmCorruption` (a file is damaged; it says which), `LsmUnusable` or
   * `FileError`; no data are removed then.
   */
  static async open(
    environment: LsmEnvironment,
    directory: string,
    options: Partial<LsmOptions> = {},
  ): Promise<LsmStore> {
    const { files } = environment;
    const all = { ...DEFAULT_OPTIONS, ...options };
    makeDurableDirectory(files, directory);
    const lock = files.open(`${directory}/${LOCK}`, { mode: "append" });
    let tables: TableWorker | null = null;
    try {
      if (!lock.tryLock()) {
        throw new LsmUnusable(`${directory} is in use by another process`);
      }
      const core = await LsmCore.start(environment.module, all.cacheBytes);
      const recovered = recover(files, directory, (b) => core.crc32c(b));
      tables = await environment.tables(directory);
      const store = new LsmStore({
        environment,
        directory,
        options: all,
        core,
        lock,
        tables,
        recovered,
      });
      store.limitCache(all);
      await store.#begin(recovered.manifest);
      return store;
    } catch (error) {
      tables?.close();
      lock.close();
      throw error;
    }
  }

  /** Writes a manifest of its own: nothing is ever put behind what a crash left. */
  async #begin(manifest: string | null): Promise<void> {
    const { files } = this.#environment;
    await this.#log.begin(
      manifest === null ? null : () => {
        const path = `${this.#directory}/${manifest}`;
        if (this.report.torn === null) files.remove(path);
        else files.rename(path, `${path}${ASIDE}`);
      },
    );
    this.#compactor.wake();
  }

  #removeTable({ number }: TableInfo): void {
    if (this.#isClosed) return;
    this.secondaryCache.deleteTable(number);
    const removal = this.#removeFile(number)
      .finally(() => this.#removals.delete(removal));
    this.#removals.add(removal);
  }

  async #removeFile(number: number): Promise<void> {
    try {
      // Closing the last descriptor of a removed file would free its blocks on this thread.
      const reading = this.#blocks.close(number);
      if (reading !== undefined) await reading;
      await this.#environment.files.removeInBackground(
        `${this.#directory}/${tableName(number)}`,
      );
    } catch (error) {
      // It is no part of the store any more, and is removed at the next start.
      this.#fault(error);
    }
  }

  #fault(error: unknown): void {
    this.#counters.backgroundErrors++;
    this.#counters.lastBackgroundError = (error as Error).message;
  }

  /** Whether another batch cannot begin. */
  get isBatchOpen(): boolean {
    return this.#isBatchOpen;
  }

  /** The last batch that is in the store; 0 when none is. */
  get epoch(): number {
    return this.#log.state.epoch;
  }

  /** The mark that was given with the last batch that has one. */
  get mark(): Uint8Array {
    return this.#log.state.mark;
  }

  // ------------------------------------------------------------------ reading

  /** The value of a key, or `null`. Rejects with `LsmCorruption` or `FileError`. */
  get(key: Uint8Array): Promise<Uint8Array<ArrayBuffer> | null> {
    return this.#lookups.get(key);
  }

  /** {@linkcode get}, holding the loop up while it reads. */
  getNow(key: Uint8Array): Uint8Array<ArrayBuffer> | null {
    let value: Uint8Array<ArrayBuffer> | null = null;
    this.visitNow(key, (view) => value = view.slice());
    return value;
  }

  /**
   * Shows the value of a key to `visit`, before the store is used again, holding
   * the loop up while it reads; false if there is none. A `version` must be held.
   */
  visitNow(
    key: Uint8Array,
    visit: (value: Uint8Array<ArrayBuffer>) => void,
    version: Version = this.#log.versions.current,
    onMiss?: OnMiss,
    flags?: number,
  ): Visited {
    return this.#lookups.visitNow(key, visit, version, onMiss, flags);
  }

  /** See {@linkcode Lookups.warm}. */
  warm(
    key: Uint8Array,
    latch: Latch,
    version: Version = this.#log.versions.current,
    flags: number = 0,
  ): void {
    this.#lookups.warm(key, latch, version, flags);
  }

  /** See {@linkcode Lookups.hint}. */
  hint(key: Uint8Array, version?: Version): void {
    this.#lookups.hint(key, version);
  }

  /** Whether `visitNow` knows that a read will wait for a device. */
  get detectsMisses(): boolean {
    return this.#blocks.detectsMisses;
  }

  /** Runs `read`, whose lookups displace no hot block from the caches. */
  scanning(read: () => void): void {
    this.#blocks.isScanning = true;
    try {
      read();
    } finally {
      this.#blocks.isScanning = false;
    }
  }

  /** The number of lookups so far. */
  get lookups(): number {
    return this.#core.x.lookupCount();
  }

  /** The number of reads from SSTables so far. */
  get fileReads(): number {
    return this.#blocks.figures.reads;
  }

  /** Memory of the module that reads: mostly the cache. */
  get memoryBytes(): number {
    return this.#core.x.memoryUsed();
  }

  /** The heap of the module that reads, for releasing its free pages. */
  get heap(): DecayingHeap {
    return this.#core;
  }

  xxh64(bytes: Uint8Array, seed: bigint): bigint {
    return this.#core.x.xxh64(this.#core.put(bytes), bytes.length, seed);
  }

  /** Sets the limits of the block cache. */
  limitCache(limits: Pick<LsmOptions, "cacheBytes" | "dataCacheBytes">): void {
    const { x } = this.#core;
    x.cacheSetLimit(limits.cacheBytes);
    x.cacheSetDataLimit(Math.min(limits.cacheBytes, limits.dataCacheBytes));
  }

  /**
   * A walk over the entries as they are now, in the order of their keys, with
   * the beginnings of values if not all is wanted. It must be closed.
   */
  scan(valueBytesMax?: number, withTombstones = false): Scan {
    return new Scan(
      this.#core,
      this.#log.versions,
      this.#blocks,
      valueBytesMax,
      withTombstones,
    );
  }

  // ------------------------------------------------------------------ writing

  /**
   * Begins the batch of `epoch`, which must be above all before. One at a time.
   * A drop that is made before it is committed makes it fail.
   */
  beginBatch(epoch: number, upkeep?: IndexUpkeep): Batch {
    if (this.#isBatchOpen) throw new Error("a batch is open already");
    if (epoch <= this.epoch) {
      throw new RangeError(`epoch ${epoch} is not above ${this.epoch}`);
    }
    this.#isBatchOpen = true;
    const dropsApplied = this.#log.state.lastDrop;
    const { batchBytes } = this.#options;
    const jobs: Promise<readonly TableInfo[]>[] = [];
    let waiting = 0;
    const chunks = new Chunks(batchBytes, (given) => {
      const job = buildPart(this.#log, this.#tables, upkeep, {
        chunks: given,
        numbers: this.#log.takeNumbers(1),
        epoch,
        dropsApplied,
        options: tableOptionsOf(this.#options, 0),
      });
      waiting++;
      // It is awaited, and its failure met, in `commit` or `abandon`.
      job.catch(() => {}).then(() => waiting--);
      jobs.push(job);
    });
    let userBytes = 0;
    let isOpen = true;
    const end = () => {
      if (!isOpen) throw new Error("the batch has ended");
      isOpen = false;
    };
    const written = async () => {
      const results = await Promise.allSettled(jobs);
      return {
        tables: results.flatMap((each) =>
          each.status === "fulfilled" ? each.value : []
        ),
        failure: results.find((each) => each.status === "rejected")?.reason,
      };
    };
    return {
      put: (key, value) => {
        userBytes += key.length + value.length;
        chunks.add(key, value);
      },
      delete: (key) => {
        userBytes += key.length;
        chunks.add(key, null);
      },
      add: (chunk) => {
        userBytes += chunk.length;
        chunks.addLaidOut(chunk);
      },
      ready: async () => {
        // One part gathers here while the worker has another.
        if (waiting > 1 || chunks.isFull) await jobs.at(-1)?.catch(() => {});
      },
      commit: async (mark) => {
        end();
        chunks.giveAway();
        const { tables, failure } = await written();
        try {
          if (failure !== undefined) throw failure;
          await this.#waitForLevel0();
        } catch (error) {
          this.#discard(tables);
          throw error;
        } finally {
          this.#isBatchOpen = false;
        }
        await this.#commitBatch(tables, epoch, mark, dropsApplied);
        this.#counters.batches++;
        this.#counters.userBytes += userBytes;
        this.#counters.ingestedBytes += sumBytes(tables);
        this.#compactor.wake();
      },
      abandon: async () => {
        end();
        const { tables } = await written();
        this.#discard(tables);
        this.#isBatchOpen = false;
      },
    };
  }

  async #commitBatch(
    tables: readonly TableInfo[],
    epoch: number,
    mark: Uint8Array | undefined,
    dropsApplied: number,
  ): Promise<void> {
    let dropped = false;
    await this.#log.commit((state) => {
      dropped = state.lastDrop !== dropsApplied;
      if (dropped) return null;
      const added = tables.map((table) => ({ level: 0, table }));
      return { added, epoch, ...(mark === undefined ? {} : { mark }) };
    });
    if (!dropped) return;
    this.#discard(tables);
    throw new LsmUnusable("keys were dropped while the batch was open");
  }

  /** Removes tables that were never part of the store. */
  #discard(tables: readonly TableInfo[]): void {
    for (const table of tables) this.#removeTable(table);
  }

  /** How far writers should hold back, by the tables in level 0. */
  get pressure(): Pressure {
    return pressureOf(this.#log.state, this.#options);
  }

  /** An estimate of the bytes that compaction has to rewrite. */
  get pendingCompactionBytes(): number {
    return pendingBytesOf(this.#log.state, this.#options);
  }

  /** Waits while level 0 is full, unless compaction cannot empty it. */
  async #waitForLevel0(): Promise<void> {
    if (this.pressure.state !== "stop") return;
    const { clock } = this.#environment;
    const start = clock.monotonicMs();
    this.#counters.stalls++;
    this.#compactor.wake();
    while (this.pressure.state === "stop" && this.#compactor.isBusy) {
      await this.#compactor.progress();
    }
    this.#counters.stallMs += clock.monotonicMs() - start;
  }

  /**
   * Drops all keys from `from` up to, not including, `to`, at a cost that does
   * not depend on how many there are. Resolves once that is on the disk.
   */
  async dropRange(from: Uint8Array, to: Uint8Array): Promise<void> {
    if (compareBytes(from, to) >= 0) return;
    await this.#log.commit((state) => {
      const drop = { number: state.lastDrop + 1, from, to };
      const removed = placesOf(state.levels, (table) => isCovered(table, drop));
      const isPartial = state.levels.flat().some((table) =>
        isAffected(table, drop) && !isCovered(table, drop)
      );
      const isKept = isPartial || this.#compactor.isTaskRunning;
      return {
        removed,
        dropsAdded: isKept ? [drop] : [],
        lastDrop: drop.number,
      };
    });
    this.#compactor.wake();
  }

  /**
   * Removes the corrupt tables of the batches up to an epoch, of which no entry may be
   * needed any more. Compaction cannot read them, and would keep them for ever.
   */
  async dropCorrupt(epoch: number): Promise<void> {
    if (this.#corrupt.size === 0) return;
    const isDead = ({ number, epochTo }: TableInfo): boolean =>
      epochTo <= epoch && this.#corrupt.has(number);
    await this.#log.commit(({ levels }) => ({
      removed: placesOf(levels, isDead),
    }));
    this.#compactor.wake();
  }

  // --------------------------------------------------------------- background

  /** Has a function called whenever tables begin to be merged. */
  followMerges(onMerge: (done: Promise<unknown>) => void): void {
    this.#compactor.onMerge = onMerge;
  }

  /** Looks whether something is to be compacted, for instance after a disk was full. */
  compact(): void {
    this.#compactor.wake();
  }

  /** Compacts all tables, wanted or not; resolves when that is done, or goes no further. */
  compactAll(): Promise<void> {
    return this.#compactor.sink();
  }

  /** Compacts where that frees enough space, as long as `isAllowed` returns true. */
  reclaim(isAllowed: () => boolean): Promise<ReclaimOutcome> {
    return this.#compactor.reclaim(isAllowed);
  }

  /** Has garbage measured all the time, and reclaimed while the tables exceed a size. */
  limitSpace(fileBytesMax: number): void {
    this.#compactor.limitSpace(fileBytesMax);
  }

  get tables(): readonly TableInfo[] {
    return this.#log.state.levels.flat();
  }

  /** The size of all tables. */
  get fileBytes(): number {
    return sumBytes(this.tables);
  }

  /** The size of their filters and indexes. */
  get indexBytes(): number {
    return this.#indexBytes.getOrInsertComputed(this.#log.state, sumIndexBytes);
  }

  /** The live data; known only after `limitSpace`. */
  get liveBytes(): LiveBytes | undefined {
    return this.#compactor.liveBytes;
  }

  /** Resolves when no compaction is wanted, or none is possible. */
  async idle(): Promise<void> {
    await this.#compactor.idle();
    await Promise.all(this.#removals);
  }

  /**
   * Verifies the next table, going round all of them; resolves to its name, or
   * `null` when there is none. What is corrupt is among the statistics.
   */
  async scrubNext(): Promise<string | null> {
    const version = this.#log.versions.hold();
    try {
      const tables = version.state.levels.flat()
        .toSorted((a, b) => a.number - b.number);
      const table = tables.find(({ number }) => number > this.#scrubbed) ??
        tables[0];
      if (table === undefined) return null;
      this.#scrubbed = table.number;
      try {
        await this.#tables.verify({ table });
        this.#corrupt.delete(table.number);
        this.#compactor.excluded.delete(table.number);
      } catch (error) {
        if (!(error instanceof LsmCorruption)) throw error;
        this.noteCorruption(error);
      }
      this.#counters.scrubbedTables++;
      return tableName(table.number);
    } finally {
      this.#log.versions.release(version);
    }
  }

  /** Adds the table in which a read has met corruption to {@linkcode corruptions}. */
  noteCorruption(error: LsmCorruption): void {
    const number = parseName(error.file)?.number;
    if (number === undefined || this.#corrupt.has(number)) return;
    this.#corrupt.set(number, error);
    this.onCorruption(error);
  }

  /** Tables found to be corrupt that are still in the store. */
  get corruptions(): readonly LsmCorruption[] {
    return [...this.#corrupt]
      .filter(([number]) => this.#log.versions.table(number) !== undefined)
      .map(([, error]) => error);
  }

  /** Why a compaction has left a table where it is; undefined if none has. */
  get compactionObstacle(): LsmCorruption | undefined {
    const { excluded } = this.#compactor;
    return this.corruptions.find(({ file }) =>
      excluded.has(parseName(file)!.number)
    );
  }

  /** Makes the directory for `backUp`. Throws `FileError`, `LsmUnusable`. */
  prepareBackup(directory: string): void {
    prepareBackup(this.#environment.files, directory);
  }

  /**
   * Copies the store as it is now to a new directory: links where possible.
   * Resolves once it is on the disk; it can be opened there.
   */
  async backUp(directory: string, signal?: AbortSignal): Promise<void> {
    const version = this.#log.versions.hold();
    try {
      await backUp(
        this.#environment.files,
        this.#directory,
        directory,
        version.state,
        (bytes) => this.#core.crc32c(bytes),
        signal,
      );
    } finally {
      this.#log.versions.release(version);
    }
  }

  /** Keeps the store as it is now, so that its files can be read one by one. */
  hold(): HeldStore {
    const { versions } = this.#log;
    const version = versions.hold();
    const { files } = this.#environment;
    const checksum = (bytes: Uint8Array) => this.#core.crc32c(bytes);
    return {
      ...heldStore(files, this.#directory, version.state, checksum),
      release: () => versions.release(version),
    };
  }

  get statistics(): LsmStatistics {
    const { x } = this.#core;
    const { state } = this.#log;
    const { ingestedBytes, compactedWrittenBytes } = this.#counters;
    return {
      ...this.#counters,
      ...sizesOf(state.levels),
      lookups: this.lookups,
      isMerging: this.#compactor.isTaskRunning,
      drops: state.drops.length,
      versions: this.#log.versions.count,
      memoryBytes: x.memoryUsed(),
      reads: this.#blocks.figures.reads,
      readBytes: this.#blocks.figures.readBytes,
      cacheBytes: x.cacheUsed(),
      cacheBlocks: x.cacheCount() >>> 0,
      cacheHits: x.cacheHits(),
      cacheMisses: x.cacheMisses(),
      cacheEvicted: x.cacheEvicted(),
      secondaryCache: this.secondaryCache.figures,
      filterChecks: x.lookupFilterChecks(),
      filterUseful: x.lookupFilterNegatives(),
      filterWrong: x.lookupFilterWrong(),
      writeAmplification: ingestedBytes === 0
        ? 0
        : (ingestedBytes + compactedWrittenBytes) / ingestedBytes,
      corruptTables: this.corruptions.map(({ file }) => file),
    };
  }

  /** Stops the work in the background and lets the directory go. Scans must be closed. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#tables.close();
    await this.#compactor.close();
    await this.#log.close();
    this.#blocks.closeAll();
    await Promise.all(this.#removals);
    this.#lock.close();
  }
}
