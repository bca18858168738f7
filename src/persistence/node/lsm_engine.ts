/**
 * The LSM engine as part of the server: when checkpoints are made, what goes out
 * of memory, and who waits meanwhile. The log that belongs to it is an
 * append-only file without a base (src/persistence/node/append_only.ts).
 */

import { FREE_BATCH } from "../../base/limits.ts";
import {
  COLD_EVICT_DONE as EVICTED,
  COLD_EVICT_NONE as NOBODY,
  EVICT_LFU as LFU,
  EVICT_LRU as LRU,
  EVICT_RANDOM as RANDOM,
  REPLY_ROOM_BYTES_MIN as ROOM_BYTES,
} from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { TOO_MANY_COLD_KEYS } from "../../framework/errors.ts";
import type { Engine } from "../../framework/services.ts";
import { WaitQueue } from "../../framework/wait.ts";
import {
  type ColdKeys,
  type EvictionResult,
  type EvictionSettings,
  type StorageEngine,
  usesPolicy,
} from "../../keyspace/mod.ts";
import type { Verdict } from "../../server/execution/admission_rule.ts";
import type { Server } from "../../server/server.ts";
import {
  BackgroundSave,
  type BaseFile,
  KeyStore,
  type LsmEnvironment,
  LsmStore,
  SwapFile,
} from "../mod.ts";
import { PERSISTENCE_OPTIONS } from "../options.ts";
import { listKeys } from "./background_keys.ts";
import { Consolidator } from "./consolidator.ts";
import { DiskLimit } from "./disk_limit.ts";
import type { LsmFigures } from "./figures.ts";
import { logProblems, LsmMaintenance } from "./lsm_maintenance.ts";
import { Reclaimer } from "./lsm_reclaim.ts";
import { weighTransaction } from "./lsm_transaction.ts";
import {
  batchBytes,
  type Budget,
  type BudgetSettings,
  cacheLimits,
  divide,
} from "./memory_budget.ts";
import { Prefetch } from "./prefetch.ts";
import type { StorageState } from "./storage_state.ts";
import { WriteThrottle } from "./write_throttle.ts";
import { StoredPageFiles } from "../lsm/mod.ts";
import { SWAP } from "../lsm/names.ts";

/** Memory that is freed beyond what is wanted, so that not every command has to. */
const SLACK_BYTES = 1024 * 1024;
/** Memory that loading frees between two turns of clients. */
const EVICTION_STEP_BYTES = 1024 * 1024;
/** Keys in a row that must stay before a checkpoint is due. */
const DIRTY_PICKS_MAX = 64;
/** Share by which reads may exceed the memory for data while a checkpoint is due. */
const OVERSHOOT_SHARE = 1 / 64;
/** Pause after a checkpoint that failed, before the engine starts another. */
const CHECKPOINT_RETRY_MS = 1000;
/** Shares of `maxmemory` that the log, or deleted keys, may take up before a checkpoint. */
const LOG_SHARE = 1 / 4;
const GRAVES_SHARE = 1 / 16;
/** Deleted keys are in the heap, so they also keep to this share of the memory for data. */
const GRAVES_DATA_SHARE = 1 / 4;
/** The allocator may give deleted keys up to this multiple of their counted bytes. */
const GRAVES_OVERHEAD = 2;
/** Share of the memory for data that dirty pages may take before a checkpoint. */
const DIRTY_PAGES_SHARE = 1 / 3;
/** Share by which one command may exceed the memory for data before it evicts pages itself, and its bound. */
const COMMAND_SHARE = 1 / 8;
const COMMAND_BYTES_MAX = 32 * 1024 * 1024;
/** A value that is not paged takes about so many times the paging threshold at most, or its default. */
const WHOLE_VALUE_FACTOR = 32;
const PAGING_THRESHOLD_MIN = 16 * 1024;
/** The checkpoints that a transaction waits for, while other writers may fill the memory again. */
const TRANSACTION_STALLS_MAX = 3;
/**
 * Keys in the order of a hash touch all tables of the next level, whose cost is
 * the same for few tables and many: so more of them gather first. A look-up asks
 * each for its filter only.
 */
const LEVEL_0 = {
  level0ExtraBits: 5,
  level0Compact: 16,
  level0Slow: 44,
  level0Stop: 60,
};
/** A level that is far smaller than a full level 0 would only be one more to write. */
const LEVEL_SIZES = { baseBytes: 256 * 1024 * 1024, levelFactor: 8 };

/**
 * Keys are in the order of a hash, so a block is read for one of them: a small
 * one. With the cache's header it just fits a block of the allocator.
 */
const BLOCK_BYTES = 4 * 1024 - 32;

/** The bytes by which one command may exceed the memory for data. */
function commandBytes(memoryMax: number): number {
  return Math.min(memoryMax * COMMAND_SHARE, COMMAND_BYTES_MAX);
}

export interface EngineOptions {
  /** For the order of keys, if the store is new: 16 hexadecimal digits. */
  readonly seed: string;
  readonly fingerprintSeed: bigint;
  /** Tables that look-ups keep open. */
  readonly tablesMax: number;
}

/** Keeps the data in an LSM store, and the keys that are in use in memory. */
export class LsmEngine implements StorageEngine, Engine {
  readonly readsDisk = true;
  readonly evictsToDisk = true;
  readonly stored: Engine["stored"];
  readonly pageFiles: Engine["pageFiles"];
  readonly keys: KeyStore;
  readonly prefetch: Prefetch;
  readonly maintenance: LsmMaintenance;
  readonly throttle: WriteThrottle;
  readonly diskLimit: DiskLimit;
  readonly #server: Server;
  readonly #storage: StorageState;
  readonly #reclaimer: Reclaimer;
  readonly #consolidator: Consolidator;
  /** Clients whose command waits until there is room. */
  readonly #stalled = new WaitQueue("memory");
  /** How often the EXEC of a client has waited for room. */
  readonly #transactionStalls = new WeakMap<Client, number>();
  memoryMax = 0;
  indexBytesMax = 0;
  #evicted = 0;
  #stalls = 0;
  /** Earliest start of a checkpoint after one that failed, on the monotonic clock. */
  #retryMs = 0;
  /** The bytes of the deleted keys that the last checkpoint began with. */
  #leavingGravesBytes = 0;
  /** Loading may take so much memory before `makeRoom` tries again. */
  #roomBytes = 0;
  /** The memory that `makeRoom` has last set aside for indexes. */
  #reservedBytes = 0;

  private constructor(server: Server, storage: StorageState, keys: KeyStore) {
    this.#server = server;
    this.#storage = storage;
    this.keys = keys;
    this.stored = keys.stored;
    this.pageFiles = keys.pageFiles;
    this.prefetch = new Prefetch(server, keys);
    this.#shareMemory();
    this.#configurePages();
    server.config.of(PERSISTENCE_OPTIONS).onChange([
      "lsm-churn",
      "lsm-paging-threshold",
    ], () => {
      this.#configurePages();
      return null;
    });
    this.throttle = new WriteThrottle(keys.store, server.setTimer, () => {
      server.updateAdmission();
      if (!this.throttle.isHolding) this.#stalled.resumeAll();
    });
    this.#reclaimer = new Reclaimer(server, keys, storage.appendOnly);
    this.#consolidator = new Consolidator(
      server,
      keys,
      () => this.#reclaimer.isIdle,
    );
    this.diskLimit = new DiskLimit(
      server,
      storage,
      keys,
      this.throttle,
      this.#reclaimer,
      () => this.#needCheckpoint(),
    );
    this.maintenance = new LsmMaintenance(server, keys, storage.appendOnly);
  }

  /**
   * Opens the store in a directory and puts it below the databases, which must
   * be empty. Rejects with `LsmCorruption`, `LsmUnusable`, `FileError`.
   */
  static async open(
    server: Server,
    storage: StorageState,
    environment: LsmEnvironment,
    { seed, fingerprintSeed, tablesMax }: EngineOptions,
  ): Promise<LsmEngine> {
    const { appendOnly, options: values } = storage;
    const store = await LsmStore.open(environment, values.lsmDir, {
      ...cacheLimits(values),
      blockBytes: BLOCK_BYTES,
      fingerprintSeed,
      batchBytes: batchBytes(values.maxmemory),
      openFilesMax: tablesMax,
      ...LEVEL_0,
      ...LEVEL_SIZES,
    });
    store.followMerges((done) => server.trace.follow("compaction", done));
    const { core, keyspace, json, log } = server;
    logProblems(store, log, storage.repair);
    const { files } = environment;
    const onSwapFailure = ({ message }: Error): void =>
      log.storage.warning(`The swap file of the LSM store failed: ${message}`);
    const keys = new KeyStore({
      core,
      store,
      swap: new SwapFile(files, `${values.lsmDir}/${SWAP}`, onSwapFailure),
      pageFiles: new StoredPageFiles(
        store,
        files,
        values.lsmDir,
        onSwapFailure,
      ),
      keyspace,
      documents: json,
      savedLibraries: () => storage.scripting.libraries.saved(),
      observerState: () => server.observers.save("checkpoint"),
      savedCatalog: () => storage.catalog.save(),
      savedLedger: () => storage.ledger.save(),
      logSequence: () => appendOnly.logSequence,
      position: () =>
        storage.watermark.isMemoryWhole ? storage.position() : undefined,
      whenLogNamed: () => appendOnly.whenLogNamed,
      afterWaitingEvents: server.afterWaitingEvents,
      whenSettled: server.whenSettled,
      warn: (message) => log.storage.warning(message),
      monotonicMs: () => server.clock.monotonicMs(),
    }, seed);
    await keys.countSlots(() =>
      log.storage.notice(
        "Counting the keys in each slot; this scans the whole LSM store",
      )
    );
    const engine = new LsmEngine(server, storage, keys);
    keyspace.engine = engine;
    server.engine = engine;
    storage.engine = engine;
    server.limitLane(0);
    server.updateAdmission();
    return engine;
  }

  get heap(): Engine["heap"] {
    return this.keys.store.heap;
  }

  get lookups(): number {
    return this.keys.store.lookups;
  }

  get isThrottling(): boolean {
    return this.throttle.isHolding;
  }

  get isDiskFull(): boolean {
    return this.diskLimit.isFull;
  }

  get overdueKeys(): number {
    return this.#mayExpire ? this.keys.due.overdueKeys : 0;
  }

  get compactionDebtBytes(): number {
    return this.keys.store.pendingCompactionBytes;
  }

  get #mayExpire(): boolean {
    const { debug, keyspace, state } = this.#server;
    return debug.activeExpire && !keyspace.isExpiryPaused &&
      !state.isLoading && !state.isScriptBusy;
  }

  fetchOverdue(isTimeUp: () => boolean): boolean {
    if (!this.#mayExpire) return false;
    const hasMore = this.keys.due.expire(this.#server.turns.nowMs, isTimeUp);
    if (this.#hasManyGraves) this.#needCheckpoint();
    return hasMore;
  }

  /** Whether deleted keys take so much memory that a checkpoint is due. */
  get #hasManyGraves(): boolean {
    return this.#server.core.x.coldGravesBytes() > Math.min(
      this.#storage.options.maxmemory * GRAVES_SHARE,
      this.memoryMax * GRAVES_DATA_SHARE,
    );
  }

  get #hasManyDirtyPages(): boolean {
    return this.#server.core.x.pagesChangedBytes() >
      this.memoryMax * DIRTY_PAGES_SHARE;
  }

  uncounted(read: () => void): void {
    this.keys.uncounted(read);
  }

  scanning(read: () => void): void {
    this.uncounted(() => this.keys.store.scanning(read));
  }

  afterMiss(client: Client, entry: CommandEntry): Promise<unknown> {
    return this.prefetch.afterMiss(client, entry);
  }

  parksForKernel(client: Client, id: number): boolean {
    return this.prefetch.pipelines.parksForKernel(client, id);
  }

  parksForStream(client: Client, ptr: number, length: number): boolean {
    const { isOn, pipelines } = this.prefetch;
    return isOn && pipelines.parksForStream(client, ptr, length);
  }

  get #settings(): BudgetSettings {
    const { maxmemory, lsmBlockCacheSize } = this.#storage.options;
    return {
      maxmemory,
      lsmBlockCacheSize,
      tableIndexBytes: this.keys.store.indexBytes,
    };
  }

  #budget(): Budget {
    const { keyspace } = this.#server;
    return divide(
      this.#settings,
      this.keys.store.memoryBytes,
      keyspace.capacity.heapBytesMax,
      {
        searchIndexes: keyspace.indexBytes,
        queries: keyspace.queries.usedBytes,
      },
    );
  }

  /** Divides `maxmemory`, which is for everything that the process has in memory. */
  #shareMemory(): void {
    const { store } = this.keys;
    store.limitCache(cacheLimits(this.#settings));
    const { data: memoryMax, queriesMax, searchIndexesMax, secondaryCache } =
      this.#budget();
    this.indexBytesMax = searchIndexesMax;
    store.secondaryCache.limitBytes = secondaryCache;
    this.#server.keyspace.queries.bytesMax = queriesMax;
    if (memoryMax === this.memoryMax) return;
    this.memoryMax = memoryMax;
    this.#server.limitLane(0);
  }

  #configurePages(): void {
    const { x } = this.#server.core;
    const { lsmChurn, lsmPagingThreshold } = this.#storage.options;
    x.pagesConfigure(lsmChurn ? 0 : lsmPagingThreshold, lsmChurn ? 1 : 0);
    const bytes = lsmChurn ? 0 : this.memoryMax;
    const extraBytes = commandBytes(bytes);
    x.pagesSetBudget(bytes + extraBytes, extraBytes);
  }

  // -------------------------------------------------------------- checkpoints

  /** Begins a checkpoint: the base of the log, as it were. Throws `OutOfMemory`. */
  startCheckpoint(): BaseFile {
    this.#reclaimer.noteCheckpoint();
    this.#leavingGravesBytes = this.#server.core.x.coldGravesBytes();
    return new BackgroundSave(
      this.#storage.snapshots.writer.saveParts(),
      this.keys.checkpoint(),
      "none",
    );
  }

  /**
   * Makes room by writing what has changed, unless that is under way. False if
   * checkpoints fail: then there is none to wait for.
   */
  #needCheckpoint(): boolean {
    const { clock, state } = this.#server;
    const { appendOnly } = this.#storage;
    if (appendOnly.isRewriting || state.isLoading) return true;
    const nowMs = clock.monotonicMs();
    if (!appendOnly.figures.isLastRewriteOk && nowMs < this.#retryMs) {
      return false;
    }
    this.#retryMs = nowMs + CHECKPOINT_RETRY_MS;
    return appendOnly.rewrite() !== "failed";
  }

  /** To be called by the cron. */
  cron(isTimeUp: () => boolean): boolean {
    const server = this.#server;
    const { appendOnly, options: { maxmemory, lsmChurn } } = this.#storage;
    const { x } = server.core;
    if (x.coldIsLost() !== 0) {
      server.lifecycle.crash(
        "out of memory recording the deletion of a key",
        undefined,
      );
    }
    this.prefetch.cron(server.turns.nowMs);
    this.#shareMemory();
    this.#configurePages();
    this.keys.pageFiles.cron();
    this.maintenance.cron();
    this.#reclaimer.cron();
    this.#consolidator.cron();
    const isExpiring = this.fetchOverdue(isTimeUp) || this.keys.due.isWaiting;
    const isCollecting = this.keys.collector.run(isTimeUp);
    const isEvicting = this.diskLimit.cron(isTimeUp, this.#mayExpire);
    this.throttle.cron();
    // A checkpoint that was only scheduled, or was aborted, reports no end.
    if (!appendOnly.isRewriting) this.#stalled.resumeAll();
    if (
      lsmChurn || this.keys.collector.needsCheckpoint ||
      appendOnly.figures.currentBytes > maxmemory * LOG_SHARE ||
      this.keys.pageFiles.newBytes > maxmemory ||
      this.#hasManyDirtyPages ||
      this.#hasManyGraves
    ) this.#needCheckpoint();
    const isTrimming = this.keys.store.secondaryCache.trim(isTimeUp);
    if (this.keys.pages.cron(isTimeUp)) return true;
    return isCollecting || isEvicting || isTrimming || isExpiring;
  }

  listKeys(call: Call, replyNow: (call: Call) => void): void {
    listKeys(this.keys, call, replyNow);
    this.maintenance.startAwaited();
  }

  figures(): LsmFigures {
    const { keys } = this;
    const { x } = this.#server.core;
    return {
      ...this.maintenance.figures,
      budget: this.#budget(),
      evicted: this.#evicted,
      stalls: this.#stalls,
      disk: this.diskLimit.figures,
      store: keys.store.statistics,
      fetches: keys.fetches,
      pages: {
        fetches: keys.pages.fetches,
        cachedPages: x.pagesCount() >>> 0,
        cachedBytes: x.pagesBytes(),
        swapBytes: keys.pages.swap.bytes + keys.pageFiles.swapBytes,
      },
      checkpoints: this.#storage.appendOnly.figures,
    };
  }

  // ----------------------------------------------------------------- eviction

  evict(
    settings: EvictionSettings,
    isTimeUp: () => boolean,
    memoryMax: number = this.memoryMax,
  ): EvictionResult {
    const { x } = this.#server.core;
    if (x.memoryCounted() <= memoryMax) return "ok";
    // Until the next cron, they would displace the inner pages of a small pool.
    if (this.#hasManyDirtyPages) this.#needCheckpoint();
    const result = this.#evictClean(settings, isTimeUp, memoryMax);
    // Pages in the swap file take no memory, but must not pile up on disk either.
    if (result === "fail" || x.pagesChangedBytes() <= this.memoryMax) {
      return result;
    }
    return this.#needCheckpoint() ? "stalled" : "fail";
  }

  #evictClean(
    settings: EvictionSettings,
    isTimeUp: () => boolean,
    memoryMax: number,
  ): EvictionResult {
    const { x } = this.#server.core;
    const { maxmemoryPolicy, maxmemorySamples } = settings;
    const how = usesPolicy(settings, "lfu")
      ? LFU
      : maxmemoryPolicy.endsWith("random")
      ? RANDOM
      : LRU;
    let dirtyPicks = 0;
    for (let picks = 1;; picks++) {
      const result = x.coldEvict(
        how,
        0,
        maxmemorySamples,
        this.#server.turns.nowMs,
      );
      if (result === NOBODY) return this.#awaitGraves(memoryMax);
      if (result === EVICTED) {
        dirtyPicks = 0;
        this.#evicted++;
        // A paged value gives the memory of its head back only now.
        while (x.retiredCount() > 0 && x.retiredFree(FREE_BATCH) !== 0) {
          if (isTimeUp()) return "running";
        }
        if (x.memoryCounted() <= memoryMax - SLACK_BYTES) return "ok";
      } else if (++dirtyPicks === DIRTY_PICKS_MAX) {
        const isRoomComing = this.#needCheckpoint();
        this.#evictAtRandom(memoryMax * (1 + OVERSHOOT_SHARE));
        if (x.memoryCounted() <= memoryMax) return "ok";
        return isRoomComing ? "stalled" : "fail";
      }
      if ((picks & 15) === 0 && isTimeUp()) {
        return x.memoryCounted() <= memoryMax ? "ok" : "running";
      }
    }
  }

  /** With no key left in memory, a checkpoint can still free the names of deleted keys. */
  #awaitGraves(memoryMax: number): EvictionResult {
    const { x } = this.#server.core;
    const gravesBytes = x.coldGravesBytes() +
      (this.#storage.appendOnly.isRewriting ? this.#leavingGravesBytes : 0);
    const wouldFit = gravesBytes > 0 &&
      x.memoryCounted() - GRAVES_OVERHEAD * gravesBytes <= memoryMax;
    return wouldFit && this.#needCheckpoint() ? "stalled" : "fail";
  }

  /**
   * Reads do not wait for a checkpoint, and fetch more keys meanwhile. While the policy
   * picks only keys that must stay, any others make room for those. False if too few can.
   */
  #evictAtRandom(bytesMax: number): boolean {
    const { core: { x }, turns: { nowMs } } = this.#server;
    for (let misses = 0; misses < DIRTY_PICKS_MAX; misses++) {
      if (x.memoryCounted() <= bytesMax) return true;
      if (x.coldEvict(RANDOM, 0, 1, nowMs) !== EVICTED) continue;
      this.#evicted++;
      misses = 0;
    }
    return false;
  }

  evictBetweenCommands(): void {
    if (this.#server.core.x.undoIsOpen() !== 0) return;
    this.#evictAtRandom(this.memoryMax + commandBytes(this.memoryMax));
  }

  /**
   * Makes room for the keys that a client's transaction changes. They may take the memory for
   * data, and the least budget of a command. Returns the error, or this if it has to wait.
   */
  admitTransaction(client: Client, exec: CommandEntry): Verdict {
    const server = this.#server;
    const threshold = this.#storage.options.lsmPagingThreshold;
    const valueBytesMax = WHOLE_VALUE_FACTOR *
      Math.max(threshold, PAGING_THRESHOLD_MIN);
    if (client.queue.length * valueBytesMax <= ROOM_BYTES) return undefined;
    const stalls = this.#transactionStalls.get(client) ?? 0;
    this.#transactionStalls.delete(client);
    const bytesMax = this.memoryMax + ROOM_BYTES;
    const held = weighTransaction(server, client, exec, bytesMax);
    const neededBytes = server.core.x.memoryCounted() + held.coldBytes;
    if (held.coldBytes === 0 || neededBytes <= bytesMax) return undefined;
    if (held.totalBytes > bytesMax) return TOO_MANY_COLD_KEYS;
    // Its own keys may be among those that leave.
    const othersMax = bytesMax - held.totalBytes;
    const result = this.evict(server.config.values, () => false, othersMax);
    if (result === "ok") return undefined;
    if (result === "fail" || stalls === TRANSACTION_STALLS_MAX) {
      return TOO_MANY_COLD_KEYS;
    }
    this.#transactionStalls.set(client, stalls + 1);
    return this;
  }

  coldKeysOf(
    db: number,
    slot: number,
    count: number,
    next?: number,
    isForRemoval?: boolean,
  ): ColdKeys {
    return this.keys.stored.coldKeysOf(db, slot, count, next, isForRemoval);
  }

  /** Takes all keys out of memory that the store has; how many. */
  evictAll(): number {
    const { keyspace, core, turns: { nowMs } } = this.#server;
    if (core.x.undoIsOpen() === 0) this.keys.pages.convert();
    core.x.pagesEvictAll();
    let evicted = 0;
    for (let db = 0; db < keyspace.databases; db++) {
      evicted += core.x.coldEvictAll(db, nowMs) >>> 0;
    }
    return evicted;
  }

  churn(): void {
    if (!this.#storage.options.lsmChurn) return;
    if (!this.#server.state.isScriptBusy) this.evictAll();
  }

  /**
   * While data is being loaded: evicts what the store has when memory is full. In an
   * import, or while all data is replaced, a checkpoint comes first. That is not done for
   * a log, because the store could not remember how much of it has been replayed.
   *
   * @param indexBytes of the saved indexes so far. They are loaded last and in one step,
   * so keys leave their share beforehand.
   */
  async makeRoom(indexBytes: number = 0): Promise<void> {
    const reservedBytes = Math.min(indexBytes, this.indexBytesMax);
    await this.#evictWhileLoading(this.memoryMax - reservedBytes);
    // The cron, which would release the pages that keys have left, waits for the load.
    if (reservedBytes > this.#reservedBytes) this.#server.memoryRelease.purge();
    this.#reservedBytes = reservedBytes;
  }

  async #evictWhileLoading(bytesMax: number): Promise<void> {
    const { afterWaitingEvents, config, core: { x } } = this.#server;
    const { isImporting, isReplacing } = this.keys;
    if (!isImporting && !isReplacing) {
      return void this.evict(config.values, () => false);
    }
    if (x.memoryCounted() <= Math.max(bytesMax, this.#roomBytes)) return;
    // A server that imports has no log yet.
    await (isImporting
      ? this.startCheckpoint().done
      : this.maintenance.checkpoint());
    while (this.#evictAtRandom(x.memoryCounted() - EVICTION_STEP_BYTES)) {
      await new Promise<void>((resolve) => afterWaitingEvents(resolve));
    }
    this.evictAll();
    while (x.retiredFree(FREE_BATCH) !== 0);
    // Where that did not help, it is not tried again at once.
    this.#roomBytes = x.memoryCounted() * 1.25;
  }

  // ------------------------------------------------------------------- stalls

  /** A client's command waits until a checkpoint has made room, or for the throttle. */
  add(client: Client): void {
    this.#stalls++;
    this.#stalled.add(client);
  }

  /**
   * To be called when a checkpoint has ended and the next one can begin: a client
   * that still finds no room starts it.
   */
  resumeStalled(): void {
    // From its end, so that a checkpoint that fails slowly is followed by errors, too.
    this.#retryMs = this.#server.clock.monotonicMs() + CHECKPOINT_RETRY_MS;
    this.#stalled.resumeAll();
  }
}
