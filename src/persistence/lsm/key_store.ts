/**
 * The store as the floor of the key space: keys that are not in memory are
 * fetched from here in the midst of a look-up, and checkpoints bring here what
 * has changed (docs/internals/decisions/0022-key-space-over-store.md).
 */

import { concatenated } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import { type LazyPieces, u32Bytes } from "../../base/pieces.ts";
import {
  type ColdStore,
  type Core,
  FETCH_ABSENT,
  FETCH_AWAITED,
  FETCH_MAY_WAIT,
  FETCH_PRESENT,
  FETCH_TO_REPLACE,
  PAGE_KEY_BYTES,
  PAGE_OPTIONAL,
  problemText,
} from "../../core/mod.ts";
import type { Keyspace } from "../../keyspace/mod.ts";
import { OutOfMemory, StoreUnreadable } from "../../keyspace/mod.ts";
import { blessedKeys } from "../snapshots/blessed.ts";
import { Checkpoint } from "./checkpoint.ts";
import { DeferredReads, WOULD_BLOCK } from "./deferred_reads.ts";
import { DueKeys } from "./due_keys.ts";
import { LsmCorruption, LsmUnusable } from "./errors.ts";
import { ExpiryIndex } from "./expiry_index.ts";
import { FreedBytes } from "./freed_bytes.ts";
import type { LiveBytes } from "./live_bytes.ts";
import {
  LEAVES_ABSENCE,
  LEAVES_RESULT,
  type OnMiss,
  TAKES_PRESENT,
  type Visited,
} from "./lookups.ts";
import { decodeMark, type Mark, type StoredDatabase } from "./mark.ts";
import { StoredObserverState } from "./observer_state.ts";
import { PageCollector } from "./page_collector.ts";
import type { StoredPageFiles } from "./page_files.ts";
import { type PageReader, PageStore } from "./page_store.ts";
import type { Entry } from "./scan.ts";
import { SlotCounts } from "./slot_counts.ts";
import {
  allTimesRange,
  NAME_AT,
  serverKey,
  spaceRange,
  TIME_NAME_AT,
} from "./spaces.ts";
import type { Batch, LsmStore } from "./store.ts";
import { StoredKeys } from "./stored_keys.ts";
import { LedgerWriter, readLedger } from "./stored_ledger.ts";
import { expiryOf } from "./stored_times.ts";
import type { LedgerEntry } from "../ledger/mod.ts";
import type { SwapFile } from "./swap_file.ts";
import { Victims } from "./victims.ts";
import type { Version } from "./versions.ts";
import type { JsonDocuments } from "../../json/mod.ts";

const LIBRARIES = serverKey("libraries");
const CATALOG = serverKey("search");
const BLESSED = serverKey("blessed");

/** Reading from the page cache takes a tenth of this. */
const SLOW_FETCH_MS = 0.5;

/** Dependencies of a key store. */
export interface KeyStoreParts {
  readonly core: Core;
  readonly store: LsmStore;
  readonly swap: SwapFile;
  readonly pageFiles: StoredPageFiles;
  readonly keyspace: Keyspace;
  readonly documents: Pick<JsonDocuments, "storeFetched">;
  /** Code of each library of functions. */
  savedLibraries(): Uint8Array[];
  /** The commands that define search indexes. */
  savedCatalog(): Uint8Array;
  /** The state of key observers at this moment. */
  observerState(): LazyPieces;
  /** The ledger of transactions at this moment. */
  savedLedger(): Uint8Array;
  /** Number of the log's file that is being written. */
  logSequence(): number;
  /** The replication position of the data in memory, if they have one. */
  position(): Mark["position"];
  /** Resolves when a restart would find that file; rejects if it never will. */
  whenLogNamed(): Promise<void>;
  readonly whenSettled: (callback: () => void) => void;
  readonly afterWaitingEvents: (callback: () => void) => void;
  warn(message: string): void;
  monotonicMs(): number;
}

/** Hears how a checkpoint ends. */
export interface CheckpointWaiter {
  /** Called at the point in time that it is of. */
  begun?(): void;
  /** It is in the store, which is now exactly as it was when the checkpoint began. */
  stored(mark: Mark): void;
  failed(): void;
}

/** Fetches keys and pages for the core, and describes the key space to each checkpoint. */
export class KeyStore implements ColdStore {
  readonly store: LsmStore;
  /** For commands that look at all keys. */
  readonly stored: StoredKeys;
  readonly pages: PageStore;
  readonly deferred: DeferredReads;
  readonly pageFiles: StoredPageFiles;
  readonly observerState: StoredObserverState;
  readonly victims: Victims;
  readonly collector: PageCollector;
  readonly due: DueKeys;
  readonly expiryIndex: ExpiryIndex;
  readonly #parts: KeyStoreParts;
  readonly #core: Core;
  readonly #seed: string;
  /** Undefined without a cluster. */
  readonly #slotCounts: SlotCounts | undefined;
  /** Spaces whose keys nobody can see any more. */
  readonly #abandoned = new Set<number>();
  /** Spaces of the databases when the last checkpoint began. */
  #spaces: readonly number[] = [];
  /** Data are being taken over from a file: if that ends early, it begins anew. */
  isImporting = false;
  /**
   * All data are being replaced, and would be of no use in part: after a restart
   * the store has those of `#kept`, or none, and the log goes on from there.
   */
  isReplacing = false;
  /** The checkpoint whose data stay in the store during a replacement. */
  #kept: Mark | undefined = undefined;
  readonly #ledgerWriter: LedgerWriter;
  /** A store that has never had a search index has no key for them. */
  #mayHaveCatalog = false;
  readonly #freed = new FreedBytes();
  /** The last error of the disk that was logged: reads repeat it. */
  #lastProblem = "";
  #waiters: CheckpointWaiter[] = [];
  /** A checkpoint is being committed, or drops what it has replaced. */
  #isStoring = false;
  #takenBytes = 0;
  /** Look-ups that asked the store. */
  fetches = 0;
  /** Of these, those that read a file. */
  fileFetches = 0;
  /** Of these, those that took so long that others should not have to wait. */
  slowFetches = 0;

  /**
   * Puts the store below the databases, which must be empty.
   *
   * @param seed for the order of keys, if the store is new: 16 hexadecimal digits
   * Throws `LsmUnusable`, `OutOfMemory`.
   */
  constructor(parts: KeyStoreParts, seed: string) {
    const { core, store } = parts;
    this.#parts = parts;
    this.#core = core;
    this.store = store;
    this.pageFiles = parts.pageFiles;
    this.stored = new StoredKeys(
      core,
      store,
      (error) => this.#unreadable(error),
    );
    this.deferred = new DeferredReads(core);
    this.pages = new PageStore({
      core,
      swap: parts.swap,
      read: this.pageReader(),
      whenSettled: parts.whenSettled,
    });
    this.observerState = new StoredObserverState(store);
    this.victims = new Victims({
      core,
      store,
      keyspace: parts.keyspace,
      onDamage: (error) => this.#unreadable(error),
    });
    this.#slotCounts = core.hasSlots ? new SlotCounts(core, store) : undefined;
    const mark = decodeMark(store.mark);
    this.#seed = mark?.seed ?? seed;
    this.#ledgerWriter = new LedgerWriter(store, mark?.ledger);
    const hashSeed = BigInt(`0x${this.#seed}`);
    this.expiryIndex = new ExpiryIndex(store, mark, hashSeed);
    this.due = new DueKeys({
      core,
      store,
      keyspace: parts.keyspace,
      freed: this.#freed,
      hash: (name) => store.xxh64(name, hashSeed),
      onDamage: (error) => this.#unreadable(error),
    });
    core.cold = this;
    core.x.coldSeed(hashSeed);
    const nextSpace = mark?.nextSpace ?? 1;
    if (core.x.coldBegin(nextSpace) === 0) throw new OutOfMemory();
    this.collector = new PageCollector({
      store,
      freed: this.#freed,
      takeHints: () => this.pages.takeFreed(),
      takeUnread: () => core.x.coldTakeUnread() !== 0,
      onDamage: (error) => this.#unreadable(error),
    }, mark?.nextPagedId ?? 1);
    if (core.x.pagesBegin(mark?.nextPagedId ?? 1) === 0) {
      throw new OutOfMemory();
    }
    if (mark?.isImporting) {
      for (const { space } of mark.databases) this.#abandoned.add(space);
    } else this.#place(mark?.databases ?? []);
    for (const space of mark?.abandoned ?? []) this.#abandoned.add(space);
    this.#spaces = this.#currentSpaces();
  }

  /** Reads pages from a version of the store that is held, or else from the current one. */
  pageReader(
    version?: Version,
    onNeededMiss: OnMiss = this.deferred.onMiss,
  ): PageReader {
    const readAhead: OnMiss = (key) => {
      const { x } = this.#core;
      for (let i = 0, count = x.pagesAhead(); i < count; i++) {
        this.store.hint(this.#aheadKey(i), version);
      }
      return onNeededMiss(key);
    };
    return (key, visit, urgency) => {
      const onMiss = urgency === PAGE_OPTIONAL
        ? this.deferred.onOptionalMiss
        : readAhead;
      try {
        const visited = this.store.visitNow(
          key,
          visit,
          version,
          onMiss,
          this.#flags,
        );
        if (visited === "deferred") this.#readChain(version);
        return visited;
      } catch (error) {
        throw this.#unreadable(error);
      }
    };
  }

  #aheadKey(index: number): Uint8Array {
    return this.#core.view(this.#core.x.pageAheadKey(index), PAGE_KEY_BYTES);
  }

  /** Reads the pages that one which has missed is a delta of. */
  #readChain(version?: Version): void {
    const { x } = this.#core;
    for (let i = 0, count = x.pagesOfChain(); i < count; i++) {
      this.store.warm(this.#aheadKey(i), this.deferred.latch, version);
    }
  }

  /** Makes the databases what the last checkpoint has, whatever they are. */
  reset(): void {
    if (this.#core.x.coldReset() === 0) throw new OutOfMemory();
    const mark = decodeMark(this.store.mark);
    if (mark?.isImporting === false) this.#place(mark.databases);
    this.due.reset();
    this.#followSpaces();
    for (const space of this.#spaces) this.#abandoned.delete(space);
  }

  /** With `keepsOld`, `reset` and a restart return to the last checkpoint before this call. */
  beginReplacement(keepsOld: boolean): void {
    this.isReplacing = true;
    this.#kept = keepsOld ? decodeMark(this.store.mark) : undefined;
  }

  /** The next checkpoint has the databases as they are then, and drops all others. */
  endReplacement(): void {
    for (const { space } of this.#kept?.databases ?? []) {
      this.#abandoned.add(space);
    }
    this.isReplacing = false;
    this.#kept = undefined;
  }

  /** The replication position that the last checkpoint has recorded, if any. */
  get storedPosition(): Mark["position"] {
    return decodeMark(this.store.mark)?.position;
  }

  #place(databases: readonly StoredDatabase[]): void {
    const needed = (databases.at(-1)?.database ?? 0) + 1;
    // The next checkpoint would drop the databases that are left out.
    if (needed > this.#parts.keyspace.databases) {
      throw new LsmUnusable(
        `it has keys in database ${
          needed - 1
        }; set 'databases' to at least ${needed}`,
      );
    }
    for (
      const { database, space, keys, volatileKeys, isEstimated } of databases
    ) {
      this.#core.x.coldHolds(database, space, keys, volatileKeys);
      if (isEstimated) this.#core.x.coldSetEstimated(database);
    }
    this.#slotCounts?.place(databases);
  }

  /**
   * Where the last checkpoint is not of a node of a cluster, but this is one: counts
   * the keys of each slot, which reads all of the store. Before anything is loaded.
   */
  async countSlots(onBegun: () => void): Promise<void> {
    const mark = decodeMark(this.store.mark);
    const counts = this.#slotCounts;
    if (mark?.isImporting !== false || counts?.areUnknown !== true) return;
    onBegun();
    await counts.count(mark.databases);
    this.#place(mark.databases);
  }

  #currentSpaces(): number[] {
    const { databases } = this.#parts.keyspace;
    return Array.from({ length: databases }, (_, db) => this.spaceOf(db));
  }

  /** Number of the first file of the log that the store does not have; undefined if it has nothing. */
  get logStart(): number | undefined {
    const mark = decodeMark(this.store.mark);
    return mark?.isImporting ? undefined : mark?.log;
  }

  forEachDatabase(visit: (db: number) => void): void {
    for (let db = 0; db < this.#parts.keyspace.databases; db++) visit(db);
  }

  spaceOf(db: number): number {
    return this.#core.x.coldSpace(db) >>> 0;
  }

  // ----------------------------------------------------------------- fetching

  /** A script's rollback forgets pages that it has read, and needs again when it is repeated. */
  get #flags(): number {
    return this.#core.isScriptAbandonable === undefined ? 0 : LEAVES_RESULT;
  }

  readonly #take = (value: Uint8Array): void => {
    const room = this.#core.x.coldRoom(value.length);
    if (room === 0) throw new OutOfMemory();
    this.#core.u8.set(value, room >>> 0);
    this.#takenBytes = value.length;
  };

  fetch(keyPtr: number, keyLength: number, how: number): number {
    const core = this.#core;
    const { monotonicMs } = this.#parts;
    // The command's handler runs instead, after which the key is dropped again.
    const { dirtyBeforeKernel, x } = core;
    if (
      dirtyBeforeKernel !== undefined && dirtyBeforeKernel === x.dirtyCount() &&
      x.memoryIsOverBudget()
    ) throw WOULD_BLOCK;
    const isTimed = !this.store.detectsMisses;
    const startMs = isTimed ? monotonicMs() : 0;
    const { fileReads } = this.store;
    const mayWait = (how & FETCH_MAY_WAIT) !== 0;
    // Otherwise the lane only asks, and the kernel looks for an absent key again.
    const flags = (how & FETCH_TO_REPLACE) !== 0
      ? TAKES_PRESENT
      : mayWait
      ? LEAVES_ABSENCE
      : 0;
    let visited: Visited;
    try {
      visited = this.store.visitNow(
        core.view(keyPtr, keyLength),
        this.#take,
        undefined,
        this.deferred.onMiss,
        flags | this.#flags,
      );
    } catch (error) {
      throw this.#unreadable(error);
    }
    if (visited === "deferred") {
      if (mayWait) return FETCH_AWAITED;
      throw WOULD_BLOCK;
    }
    this.fetches++;
    if (this.store.fileReads !== fileReads) {
      this.fileFetches++;
      if (isTimed && monotonicMs() - startMs > SLOW_FETCH_MS) {
        this.slowFetches++;
      }
    }
    if (visited === "present") return FETCH_PRESENT;
    return visited ? this.#takenBytes : FETCH_ABSENT;
  }

  /** Runs look-ups that are not a client's, and leaves them out of the counts of fetches. */
  uncounted(lookUp: () => void): void {
    const { fetches, fileFetches, slowFetches } = this;
    lookUp();
    this.fetches = fetches;
    this.fileFetches = fileFetches;
    this.slowFetches = slowFetches;
  }

  /** Begins to read what a look-up of a key will need, for `deferred.take`. `flags` are those of lookups.ts. */
  warm(db: number, keyPtr: number, keyLength: number, flags: number = 0): void {
    const { x } = this.#core;
    const length = x.coldWants(db, keyPtr, keyLength);
    if (length === 0) return;
    const key = this.#core.view(x.coldKey(), length);
    this.store.warm(key, this.deferred.latch, undefined, flags);
  }

  #unreadable(error: unknown): unknown {
    if (error instanceof LsmCorruption) this.store.noteCorruption(error);
    else if (!(error instanceof FileError)) return error;
    else if (error.message !== this.#lastProblem) {
      this.#lastProblem = error.message;
      this.#parts.warn(`The LSM store cannot be read: ${error.message}`);
    }
    return new StoreUnreadable(
      `ERR the key cannot be read from disk: ${error.message}`,
    );
  }

  /** It throws nothing through the core, which would be left fetching. */
  readonly fetchDocument: ColdStore["fetchDocument"] = (...args) =>
    this.#parts.documents.storeFetched(...args);

  fetchFailed(problem: number): never {
    if (problem === 0) throw new OutOfMemory();
    throw new StoreUnreadable(
      `ERR the key cannot be read from disk: ${problemText(problem)}`,
    );
  }

  // -------------------------------------------------------------- checkpoints

  /** Begins to write what has changed, as it is now; `BackgroundSave` does the rest. */
  checkpoint(): Checkpoint {
    const { afterWaitingEvents, core, pageFiles, whenSettled } = this.#parts;
    let waiters: CheckpointWaiter[] = [];
    const checkpoint = new Checkpoint({
      core,
      pageFiles,
      afterWaitingEvents,
      whenSettled,
      begin: () => this.expiryIndex.beginBatch(),
      mark: () => this.#mark(),
      whenLogNamed: this.#parts.whenLogNamed(),
      addServer: (batch) => this.#addServer(batch),
      whileStoring: (steps) => {
        this.#isStoring = true;
        return steps.finally(() => this.#isStoring = false);
      },
      onStored: (mark) => {
        this.expiryIndex.stored(mark);
        for (const waiter of waiters) waiter.stored(mark);
        return this.#onStored(mark);
      },
      onFailed: () => {
        this.collector.failed();
        for (const waiter of waiters) waiter.failed();
      },
    });
    waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) waiter.begun?.();
    return checkpoint;
  }

  /** No other may begin meanwhile: a drop would make its batch fail. */
  get isCheckpointOpen(): boolean {
    return this.store.isBatchOpen || this.#isStoring;
  }

  /** Waits for the next checkpoint to begin, and to end. */
  awaitNext(waiter: CheckpointWaiter): void {
    this.#waiters.push(waiter);
  }

  /** Waits no longer for a checkpoint to begin. */
  withdraw(waiter: CheckpointWaiter): void {
    this.#waiters = this.#waiters.filter((one) => one !== waiter);
  }

  /** The next checkpoint cannot begin. */
  disappoint(): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) waiter.failed();
  }

  /** Somebody waits for a checkpoint that has not begun. */
  get isAwaited(): boolean {
    return this.#waiters.length > 0;
  }

  /** Whether a checkpoint would delete something, even if no key has changed. */
  get hasGarbageToDelete(): boolean {
    return this.#abandoned.size > 0 || this.due.isWorthDropping ||
      this.collector.wantsCheckpoint || this.expiryIndex.wantsCheckpoint;
  }

  /** Databases that the next checkpoint has. An estimate of 0 keys may be wrong. */
  #databasesWithKeys(): number[] {
    const { keyspace } = this.#parts;
    return this.isReplacing ? [] : Array.from(
      { length: keyspace.databases },
      (_, db) => db,
    ).filter((db) => keyspace.size(db) > 0 || this.#core.x.coldIsEstimated(db));
  }

  /** Abandons the spaces that databases have given up, and returns the present ones. */
  #followSpaces(): readonly number[] {
    const spaces = this.#currentSpaces();
    const kept = this.#kept?.databases.map(({ space }) => space) ?? [];
    for (const space of this.#spaces) {
      if (!spaces.includes(space) && !kept.includes(space)) {
        this.#abandoned.add(space);
      }
    }
    return this.#spaces = spaces;
  }

  #mark(): Mark {
    const { x } = this.#core;
    const { keyspace } = this.#parts;
    const spaces = this.#followSpaces();
    return {
      seed: this.#seed,
      log: this.#parts.logSequence(),
      position: this.#kept?.position ?? this.#parts.position(),
      databases: this.#kept?.databases ??
        this.#databasesWithKeys().map((database) => ({
          database,
          space: spaces[database],
          keys: keyspace.size(database),
          volatileKeys: keyspace.volatileSize(database),
          ...x.coldIsEstimated(database) ? { isEstimated: true } : {},
        })),
      nextSpace: x.coldNextSpace() >>> 0,
      ...x.pagedNextId() > 1 ? { nextPagedId: x.pagedNextId() } : {},
      abandoned: [...this.#abandoned, ...this.isReplacing ? spaces : []],
      isImporting: this.isImporting,
      isIndexExact: this.expiryIndex.isExact,
    };
  }

  #addServer(batch: Batch): Pick<Mark, "ledger"> {
    this.#freed.seal(this.store.epoch + 1);
    this.collector.addTo(batch);
    if (this.#kept !== undefined) {
      this.#slotCounts?.carryOver(batch);
      return { ledger: this.#kept.ledger };
    }
    batch.put(LIBRARIES, joinParts(this.#parts.savedLibraries()));
    const catalog = this.#parts.savedCatalog();
    this.#mayHaveCatalog ||= catalog.length > 0;
    if (this.#mayHaveCatalog) batch.put(CATALOG, catalog);
    batch.put(BLESSED, blessedKeys(this.#core, "rdb"));
    this.#slotCounts?.addTo(batch, this.#databasesWithKeys());
    const isWhole = !this.isImporting && !this.isReplacing;
    const state = isWhole ? this.#parts.observerState() : [];
    this.observerState.addTo(batch, state);
    const ledger = isWhole ? this.#parts.savedLedger() : new Uint8Array(0);
    return { ledger: this.#ledgerWriter.addTo(batch, ledger) };
  }

  /** The records of the last checkpoint. Throws `StoreUnreadable` and `LedgerCorruption`. */
  ledger(): LedgerEntry[] {
    const place = decodeMark(this.store.mark)?.ledger;
    if (place === undefined) return [];
    return readLedger(place, (key) => this.#get(key));
  }

  /** The value of one of the server's keys. Throws `StoreUnreadable`. */
  #get(key: Uint8Array): Uint8Array<ArrayBuffer> | null {
    try {
      return this.store.getNow(key);
    } catch (error) {
      throw this.#unreadable(error);
    }
  }

  /** Code of each library of functions that the store has. Throws `StoreUnreadable`. */
  libraries(): Uint8Array<ArrayBuffer>[] {
    const value = this.#get(LIBRARIES);
    return value === null ? [] : splitParts(value);
  }

  /** The commands that define search indexes. Throws `StoreUnreadable`. */
  catalog(): Uint8Array {
    this.#mayHaveCatalog = true;
    const value = this.#get(CATALOG);
    this.#mayHaveCatalog = value !== null;
    return value ?? new Uint8Array(0);
  }

  /**
   * Has the keys blessed that were so at the last checkpoint. Throws
   * `StoreUnreadable` and `OutOfMemory`.
   */
  blessKeys(): void {
    const core = this.#core;
    const value = this.#get(BLESSED);
    if (value === null || value.length === 0) return;
    const ptr = core.putBytes(value);
    const isDone = ptr !== 0 && core.x.blessedRead(ptr, value.length) !== 0;
    if (!isDone) throw new OutOfMemory();
  }

  /** Drops what nobody can see any more, and times that are over. */
  async #onStored({ abandoned }: Mark): Promise<void> {
    this.collector.stored();
    for (const space of abandoned) {
      // Unless that is so only if the server ends now.
      if (!this.#abandoned.has(space)) continue;
      const keys = spaceRange(space);
      await this.store.dropRange(keys.from, keys.to);
      const times = allTimesRange(space);
      await this.store.dropRange(times.from, times.to);
      this.#abandoned.delete(space);
      this.collector.sweep();
    }
    await this.due.dropPassed();
    await this.collector.dropRanges();
  }

  // --------------------------------------------------------------- disk space

  /** The live data without evicted and expired keys; undefined while more is about to be deleted. */
  liveBytes(): LiveBytes | undefined {
    const live = this.store.liveBytes;
    const isFlushed = this.#abandoned.size > 0 ||
      this.#spaces.some((space, db) => space !== this.spaceOf(db));
    if (live === undefined || isFlushed || this.collector.isBehind) {
      return undefined;
    }
    const freedBytes = this.#freed.after(live.epoch) * live.compression;
    // Names may compress far less than the average.
    const staleBytes = this.expiryIndex.staleBytes *
      Math.max(1, live.compression);
    const fileBytes = Math.round(live.fileBytes - freedBytes - staleBytes);
    return { ...live, fileBytes: Math.max(0, fileBytes) };
  }

  /** To be called when a stored key has been evicted; returns its uncompressed bytes. */
  noteEvicted({ key, value, valueBytes }: Entry, pagedBytes: number): number {
    let bytes = key.length + valueBytes + pagedBytes;
    if (expiryOf(value) !== 0) bytes += TIME_NAME_AT + key.length - NAME_AT;
    this.#freed.add(bytes);
    return bytes;
  }
}

function joinParts(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  return concatenated(parts.flatMap((part) => [u32Bytes(part.length), part]));
}

function splitParts(bytes: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer>[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const parts: Uint8Array<ArrayBuffer>[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + 4 + view.getUint32(at);
    parts.push(bytes.slice(at + 4, end));
    at = end;
  }
  return parts;
}
