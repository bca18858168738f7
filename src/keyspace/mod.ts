/**
 * The key space: the only mutator of data. It adds policy to the core's
 * primitives: what happens to keys that have expired, what is propagated for
 * them, who hears of it.
 */

import { isCodeUnavailable } from "../base/lazy_code.ts";
import { FREE_BATCH } from "../base/limits.ts";
import {
  type Core,
  ENCODING_PAGED,
  EXPIRED,
  LOOKUP_STATS,
  LOOKUP_TOUCH,
  PAGE_CORRUPT,
  PAGE_NO_MEMORY,
  READER_EVENTS,
} from "../core/mod.ts";
import type { Effects } from "../effects/mod.ts";
import { Capacity } from "./capacity.ts";
import { ChangeLog, type EventHandler, NO_FIELDS } from "./change_log.ts";
import type { StorageEngine } from "./eviction.ts";
import { SlotKeys } from "./slots.ts";
import { FetchWouldBlock, StoreUnreadable } from "./unreadable.ts";
import {
  EVENT_CLASSES,
  type EventClass,
  type TypeTable,
} from "./type_traits.ts";

export type { Capacity, ChangeLog };
export type { KeyGroup, KeyInterest } from "./key_interest.ts";
export type { KeyListener } from "./change_log.ts";
export { secondTierBytes, systemBytesMax } from "./capacity.ts";
export { bytesOver, evict, evictBytes, isEvicting } from "./eviction.ts";
export {
  accessKind,
  evictionKind,
  hasEvictingPolicy,
  isVolatileOnly,
  policyOf,
  type PolicySettings,
  usesPolicy,
} from "./eviction_policies.ts";
export { FetchWouldBlock, StoreUnreadable };
export { serverFor, TypeTable, valueCount } from "./type_traits.ts";
export type { EventClass, RedisModule, TypeTraits } from "./type_traits.ts";
export { LocalExpiries } from "./local_expiries.ts";
export type { ColdKey, ColdKeys, SlotKeys, SlotRemoval } from "./slots.ts";
export type {
  EvictionResult,
  EvictionSettings,
  StorageEngine,
} from "./eviction.ts";

/** Keys expired at once between two looks at the clock. */
const EXPIRE_BATCH = 64;

/** Hears of keyspace events. */
export interface EventListener {
  /** Whether it wants to know the fields of hashes; nobody need name them otherwise. */
  readonly wantsFields?: boolean;
  /** Whether it has any use for a class of events; without this method, it has for all. */
  wants?(eventClass: EventClass): boolean;
  readonly event: EventHandler;
}

/** The type of no value at all, where there may be one that a command replaces. */
const ABSENT = -1;

/** Figures for INFO. */
export interface KeyspaceStats {
  expiredKeys: number;
  /** Those among them that nobody had asked for. */
  expiredKeysUnasked: number;
  /** Fields of hashes. */
  expiredFields: number;
  /** Those among them that nobody had asked for. */
  expiredFieldsUnasked: number;
  evictedKeys: number;
  lazyFreedKeys: number;
}

/** Thrown by a primitive that ran out of memory; the command replies `-OOM`. */
export class OutOfMemory extends Error {
  constructor() {
    super("out of memory");
  }
}

/** Thrown by a command that exceeds its bound before it has changed anything; the message is the reply. */
export class WorkTooLarge extends Error {}

/** Databases, keys and their expiry. */
export class Keyspace {
  readonly core: Core;
  readonly effects: Effects;
  readonly databases: number;
  readonly types: TypeTable;
  readonly capacity: Capacity;
  readonly changes: ChangeLog;
  /** Keys by slot; undefined without a cluster. */
  readonly slots: SlotKeys | undefined;
  readonly stats: KeyspaceStats = {
    expiredKeys: 0,
    expiredKeysUnasked: 0,
    expiredFields: 0,
    expiredFieldsUnasked: 0,
    evictedKeys: 0,
    lazyFreedKeys: 0,
  };
  /** While set, expired keys look absent but stay (CLIENT PAUSE, replicas). */
  isExpiryPaused = false;
  /** Those that are written to go nevertheless: on a replica that clients may write to. */
  isExpiredByWrites = false;
  /** While set, listeners hear of nothing: keys come from where that has been told. */
  isQuiet = false;
  /** The class of the event that listeners are being told of. */
  reportedClass: EventClass | undefined = undefined;
  /** Set by `lazyfree-lazy-expire`: how removals of expired keys propagate. */
  lazyExpire = false;
  /** Memory of the replication backlog, and of search and label indexes without `capacity.uncountedIndexBytes`. */
  backlogBytes = 0;
  indexBytes = 0;
  /** Memory that running queries and their cursors hold, and what the LSM engine can spare for them. */
  readonly queries = { usedBytes: 0, bytesMax: Infinity };
  /** Where data are that are not in memory; undefined where all are. */
  engine: StorageEngine | undefined = undefined;
  /** Told before and after a key, or a field of a hash, is removed on the server's own account. */
  onDrop: (isDone: boolean) => void = () => {};
  readonly #listeners = new Set<EventListener>();
  /** Whether some listener wants each class of events. */
  #heard: Readonly<Record<EventClass, boolean>> = heardBy([]);
  /** Fields dropped since `afterDrop`, if somebody wants to know. */
  #droppedFields: string[] = [];
  #droppedFrom = 0;

  constructor(
    core: Core,
    effects: Effects,
    databases: number,
    types: TypeTable,
  ) {
    this.core = core;
    this.types = types;
    this.effects = effects;
    this.databases = databases;
    this.capacity = new Capacity(core);
    this.changes = new ChangeLog(core, this.#report);
    core.fetchErrors = {
      outOfMemory: () => new OutOfMemory(),
      ofPage: pageError,
      has: isFetchFailure,
    };
    this.slots = core.hasSlots ? new SlotKeys(this) : undefined;
  }

  /** Memory that counts for the limit of data although it is not the core's. An engine's limit leaves out the indexes. */
  get outsideBytes(): number {
    return this.backlogBytes +
      (this.engine === undefined ? this.indexBytes : 0);
  }

  /** Keys of a database, in memory or not. */
  size(db: number): number {
    return this.core.x.keysInAllTiers(db);
  }

  /** The same without keys that are on their way here from another node. */
  shownSize(db: number): number {
    return this.size(db) - this.core.x.hiddenKeys(db);
  }

  /** Of all keys, those that expire. */
  volatileSize(db: number): number {
    return this.core.x.volatileKeysInAllTiers(db);
  }

  /** The databases that have keys, or tables left from them, in order. */
  databasesInUse(): number[] {
    const { x } = this.core;
    const found: number[] = [];
    for (let db = -1; (db = x.databaseInUseAfter(db)) >= 0;) found.push(db);
    return found;
  }

  /** Whether anyone hears of keyspace events. */
  get hasListeners(): boolean {
    return this.#listeners.size > 0;
  }

  /** Whether anyone wants to know with which fields of a hash something happened. */
  get wantsFields(): boolean {
    if (this.#listeners.size === 0) return false;
    for (const listener of this.#listeners) {
      if (listener.wantsFields === true) return !this.isQuiet;
    }
    return false;
  }

  /** Also to be called when a listener's wants have changed. `updateAdmission` must follow. */
  addListener(listener: EventListener): void {
    this.#listeners.add(listener);
    this.#followListeners();
  }

  removeListener(listener: EventListener): void {
    this.#listeners.delete(listener);
    this.#followListeners();
  }

  #followListeners(): void {
    this.#heard = heardBy([...this.#listeners]);
    this.core.x.changeLogListen(READER_EVENTS, this.hasListeners);
  }

  /** Whether anyone hears of the events of a class. */
  isHeard(eventClass: EventClass): boolean {
    return this.#listeners.size > 0 && this.#heard[eventClass];
  }

  /**
   * Records an event and reports it at once, which keeps it in order with the messages that
   * the client publishes. It costs nothing without listeners.
   */
  notify(
    eventClass: EventClass,
    event: string,
    db: number,
    keyPtr: number,
    keyLength: number,
    fields = NO_FIELDS,
  ): void {
    if (!this.isHeard(eventClass) || this.isQuiet) return;
    this.changes.recordEvent(eventClass, event, db, keyPtr, keyLength, fields);
    this.changes.drainEvents();
  }

  readonly #report: EventHandler = (eventClass, event, db, key, fields) => {
    this.reportedClass = eventClass;
    for (const listener of this.#listeners) {
      listener.event(eventClass, event, db, key, fields);
    }
    this.reportedClass = undefined;
  };

  /** The type that `notifyReplaced` is to be told, before the entry (0: none) is replaced. */
  typeOf(entry: number): number {
    return entry === 0 ? ABSENT : this.core.x.entryType(entry);
  }

  /**
   * Tells listeners that a command has put a whole value where another one was, if
   * there was one.
   *
   * @param old `typeOf` that one
   */
  notifyReplaced(
    old: number,
    db: number,
    keyPtr: number,
    keyLength: number,
  ): void {
    if (old === ABSENT || this.#listeners.size === 0) return;
    const { x } = this.core;
    this.notify("overwritten", "overwritten", db, keyPtr, keyLength);
    if (!this.isHeard("type_changed")) return;
    if (x.entryType(x.find(db, keyPtr, keyLength)) === old) return;
    this.notify("type_changed", "type_changed", db, keyPtr, keyLength);
  }

  /** Whether an entry past its time, or a field of it, may be removed for that reason. */
  mayExpire(entry: number): boolean {
    return !this.isExpiryPaused && this.core.x.entryIsStill(entry) === 0;
  }

  /**
   * The entry a reading command sees, or 0. Counts a hit or a miss, notifies
   * `keymiss` and marks the access.
   */
  lookupRead(db: number, keyPtr: number, keyLength: number): number {
    const flags = LOOKUP_STATS | LOOKUP_TOUCH;
    const entry = this.#lookup(db, keyPtr, keyLength, flags, false);
    if (entry === 0) this.notify("keymiss", "keymiss", db, keyPtr, keyLength);
    return entry;
  }

  /** The entry a writing command sees, or 0. Marks the access. */
  lookupWrite(db: number, keyPtr: number, keyLength: number): number {
    return this.#lookup(db, keyPtr, keyLength, LOOKUP_TOUCH, true);
  }

  /** The entry, or 0, without marking the access, counting or notifying. */
  peek(db: number, keyPtr: number, keyLength: number): number {
    return this.#lookup(db, keyPtr, keyLength, 0, false);
  }

  /** Removes a key that a command will overwrite, if it is past its time or unreadable. */
  expireToWrite(db: number, keyPtr: number, keyLength: number): void {
    try {
      this.#lookup(db, keyPtr, keyLength, 0, true);
    } catch (error) {
      this.discardUnreadable(error, db, keyPtr, keyLength);
    }
  }

  /**
   * For a command that replaces a key whatever it holds, and whose look-up has thrown.
   * If the disk cannot give the key, it is deleted as an expired one is: a `DEL` is
   * propagated, whether the command succeeds or not. Any other error is thrown again.
   */
  discardUnreadable(
    error: unknown,
    db: number,
    keyPtr: number,
    keyLength: number,
  ): void {
    if (!(error instanceof StoreUnreadable)) throw error;
    const { x } = this.core;
    this.need(x.coldDiscard(db, keyPtr, keyLength));
    x.dirtyAdd(-1);
    this.effects.emitForAll(db, ["DEL", { ptr: keyPtr, length: keyLength }]);
  }

  /** `lookupRead` that does not mark the access (EXISTS, TTL, TYPE). */
  peekCounted(db: number, keyPtr: number, keyLength: number): number {
    const entry = this.#lookup(db, keyPtr, keyLength, LOOKUP_STATS, false);
    if (entry === 0) this.notify("keymiss", "keymiss", db, keyPtr, keyLength);
    return entry;
  }

  /** `peekCounted` that does not notify (OBJECT). */
  inspect(db: number, keyPtr: number, keyLength: number): number {
    return this.#lookup(db, keyPtr, keyLength, LOOKUP_STATS, false);
  }

  #lookup(
    db: number,
    keyPtr: number,
    keyLength: number,
    flags: number,
    isWrite: boolean,
  ): number {
    const entry = this.core.x.lookup(db, keyPtr, keyLength, flags);
    if (entry !== EXPIRED) return entry;
    this.#expireFound(db, keyPtr, keyLength, isWrite);
    if ((flags & LOOKUP_STATS) !== 0) this.core.x.countLookup(0);
    return 0;
  }

  /** Removes a key known to be past its time, if that may be. */
  #expireFound(
    db: number,
    keyPtr: number,
    keyLength: number,
    isWrite: boolean,
  ): void {
    if (this.isExpiryPaused && !(isWrite && this.isExpiredByWrites)) return;
    const { x } = this.core;
    const entry = x.find(db, keyPtr, keyLength);
    if (entry !== 0 && x.entryIsStill(entry) === 0) this.expireEntry(db, entry);
  }

  /** Removes an entry past its time: propagates, notifies, counts. */
  expireEntry(db: number, entry: number): void {
    this.#drop(db, entry, this.lazyExpire, "expired");
    this.stats.expiredKeys++;
  }

  /** Removes an entry to make room: propagates, notifies, counts. */
  evictEntry(db: number, entry: number, lazy: boolean): void {
    this.#drop(db, entry, lazy, "evicted");
    this.stats.evictedKeys++;
  }

  /** Removes an entry on the server's own account. */
  #drop(
    db: number,
    entry: number,
    lazy: boolean,
    event: "expired" | "evicted",
  ): void {
    const { changes, core: { x }, effects } = this;
    const keyPtr = x.entryKey(entry);
    const keyLength = x.entryKeyLength(entry);
    const mark = effects.isRecording ? effects.mark() : 0;
    effects.emitRemoval(db, keyPtr, keyLength, lazy);
    // The event is recorded while the key exists, and reported behind its invalidation.
    const isWanted = this.isHeard(event);
    if (isWanted) {
      changes.recordEvent(event, event, db, keyPtr, keyLength, NO_FIELDS);
    }
    this.onDrop(false);
    if (!x.dropEntry(db, entry)) {
      // Only where what happens can be undone, and no memory is left for that.
      effects.truncate(mark);
      changes.forgetEvents();
      throw new OutOfMemory();
    }
    this.onDrop(true);
    if (isWanted) changes.drainEvents();
  }

  /** Removes expired keys and fields until the time is up, but a few of each database. True while there are more. */
  expireAllDue(isTimeUp: () => boolean): boolean {
    const { x } = this.core;
    let isBehind = false;
    for (let db = -1; (db = x.databaseInUseAfter(db)) >= 0;) {
      if (x.nextExpired(db) !== 0) {
        isBehind = this.expireDue(db, isTimeUp) || isBehind;
      }
      if (x.fieldExpiresNext(db) !== 0) {
        isBehind = this.expireDueFields(db, isTimeUp) || isBehind;
      }
      isBehind ||= x.tierIsDue(db) !== 0;
    }
    return isBehind;
  }

  /**
   * Removes keys past their time in one database until the time is up, but at
   * least a few. Returns true while there are more.
   */
  expireDue(db: number, isTimeUp: () => boolean): boolean {
    const x = this.core.x;
    const quiet = !this.effects.isRecording && !this.isHeard("expired");
    do {
      if (quiet) {
        const removed = x.expireBatch(db, EXPIRE_BATCH);
        this.stats.expiredKeys += removed;
        this.stats.expiredKeysUnasked += removed;
        if (removed < EXPIRE_BATCH) return false;
        continue;
      }
      for (let i = 0; i < 16; i++) {
        const entry = x.nextExpired(db);
        if (entry === 0) return false;
        this.expireEntry(db, entry);
        this.stats.expiredKeysUnasked++;
      }
    } while (!isTimeUp());
    return x.nextExpired(db) !== 0;
  }

  // -------------------------------------------------- expiry of hash fields
  //
  // Members of sets expire as fields do, and count as such here.

  /** Removes a field past its time, which {@linkcode mayExpire}: propagates and counts. */
  dropField(
    db: number,
    entry: number,
    fieldPtr: number,
    fieldLength: number,
  ): void {
    const { effects } = this;
    const x = this.core.x;
    const mark = effects.isRecording ? effects.mark() : 0;
    effects.emitForAll(db, [
      this.types.ofTag(x.entryType(entry)).expiringElements!.removeCommand,
      { ptr: x.entryKey(entry), length: x.entryKeyLength(entry) },
      { ptr: fieldPtr, length: fieldLength },
    ]);
    if (this.wantsFields) {
      // A command that failed between two fields has left those of another key.
      if (entry !== this.#droppedFrom) this.#droppedFields = [];
      this.#droppedFrom = entry;
      this.#droppedFields.push(this.core.text(fieldPtr, fieldLength));
    }
    this.onDrop(false);
    try {
      this.need(x.hashDropField(db, entry, fieldPtr, fieldLength));
    } catch (error) {
      this.#droppedFields = [];
      effects.truncate(mark);
      throw error;
    }
    this.onDrop(true);
    this.stats.expiredFields++;
  }

  /**
   * After fields of a hash have been dropped: notifies, and deletes the hash if
   * it is empty now. Returns whether it did.
   */
  afterDrop(db: number, entry: number): boolean {
    const x = this.core.x;
    const keyPtr = x.entryKey(entry);
    const keyLength = x.entryKeyLength(entry);
    const fields = this.#droppedFields;
    if (fields.length > 0) this.#droppedFields = [];
    const { eventClass, expiringElements } = this.types.ofTag(
      x.entryType(entry),
    );
    const { event } = expiringElements!;
    this.notify(eventClass, event, db, keyPtr, keyLength, fields);
    if (x.hashCount(entry) !== 0) return false;
    this.notify("generic", "del", db, keyPtr, keyLength);
    this.onDrop(false);
    if (!x.dropEntry(db, entry)) throw new OutOfMemory();
    this.onDrop(true);
    return true;
  }

  /**
   * Removes a field that a look-up found past its time, if that may be.
   * Returns whether the hash went with it.
   */
  expireField(
    db: number,
    entry: number,
    fieldPtr: number,
    fieldLength: number,
  ): boolean {
    if (!this.mayExpire(entry)) return false;
    this.dropField(db, entry, fieldPtr, fieldLength);
    return this.afterDrop(db, entry);
  }

  /**
   * Removes up to `limit` fields of a hash that are past their time, if that may be.
   * Returns whether the hash went with them.
   */
  expireFields(db: number, entry: number, limit: number): boolean {
    if (!this.mayExpire(entry)) return false;
    const x = this.core.x;
    let dropped = 0;
    while (dropped < limit && x.hashDueField(entry)) {
      this.dropField(db, entry, x.hashNamePtr(), x.hashNameLength());
      dropped++;
    }
    return dropped > 0 && this.afterDrop(db, entry);
  }

  /**
   * Removes fields past their time in one database until the time is up, but at
   * least a few. Returns true while there are more.
   */
  expireDueFields(db: number, isTimeUp: () => boolean): boolean {
    const before = this.stats.expiredFields;
    const isMore = this.#expireDueFields(db, isTimeUp);
    this.stats.expiredFieldsUnasked += this.stats.expiredFields - before;
    return isMore;
  }

  #expireDueFields(db: number, isTimeUp: () => boolean): boolean {
    const x = this.core.x;
    const quiet = !this.effects.isRecording && this.#listeners.size === 0;
    do {
      const entry = x.fieldExpiresNext(db);
      if (entry === 0) return false;
      if (x.entryEncoding(entry) === ENCODING_PAGED) {
        this.#expirePaged(db, entry);
      } else if (!quiet) this.expireFields(db, entry, EXPIRE_BATCH);
      else {
        const dropped = x.hashDropDue(db, entry, EXPIRE_BATCH);
        this.stats.expiredFields += dropped;
        if (dropped > 0) this.afterDrop(db, entry);
      }
    } while (!isTimeUp());
    return x.fieldExpiresNext(db) !== 0;
  }

  /** Expires a batch of fields of a paged value. If a page cannot be had, it is tried later. */
  #expirePaged(db: number, entry: number): void {
    const before = this.stats.expiredFields;
    try {
      this.expireFields(db, entry, EXPIRE_BATCH);
    } catch (error) {
      if (!(error instanceof StoreUnreadable || error instanceof OutOfMemory)) {
        throw error;
      }
      this.core.x.fieldExpiresPostpone(db, entry);
      if (this.stats.expiredFields > before) this.afterDrop(db, entry);
    }
  }

  /** Deletes a key; false if it was not there. Notifies `del`. */
  delete(db: number, keyPtr: number, keyLength: number): boolean {
    const x = this.core.x;
    let result: number;
    try {
      result = x.deleteKey(db, keyPtr, keyLength);
    } catch (error) {
      if (!(error instanceof StoreUnreadable)) throw error;
      result = x.coldDiscard(db, keyPtr, keyLength) ? 1 : -2;
    }
    if (result === -1 && this.isExpiryPaused && this.isExpiredByWrites) {
      // As in Redis, whoever deletes such a key on a replica has found it.
      const entry = x.find(db, keyPtr, keyLength);
      result = x.deleteEntry(db, entry) ? 1 : -2;
    }
    if (result === 1) {
      this.notify("generic", "del", db, keyPtr, keyLength);
      return true;
    }
    if (result === -1) this.#expireFound(db, keyPtr, keyLength, false);
    else if (result === -2) throw new OutOfMemory();
    return false;
  }

  /** Throws OutOfMemory when a primitive returned 0; else passes it on. */
  need(result: number): number {
    if (result === 0) throw new OutOfMemory();
    return result;
  }

  /**
   * Empties a database and returns how many keys it had. The memory is given
   * back by `freeRetired`.
   */
  flush(db: number): number {
    const count = this.core.x.databaseFlush(db);
    if (count < 0) throw new OutOfMemory();
    return count;
  }

  /**
   * Frees about `limit` of the keys flushed but not freed yet; true while there
   * are more. They count as freed lazily.
   */
  freeRetired(limit: number): boolean {
    const x = this.core.x;
    const before = x.retiredCount();
    const hasMore = x.retiredFree(limit) !== 0;
    this.stats.lazyFreedKeys += before - x.retiredCount();
    return hasMore;
  }

  /** Frees now what was flushed; only what `lazily` counts was freed lazily. */
  freeAllRetired(lazily: number): void {
    const x = this.core.x;
    while (x.retiredFree(FREE_BATCH) !== 0);
    this.stats.lazyFreedKeys += lazily;
  }
}

function heardBy(
  listeners: readonly EventListener[],
): Record<EventClass, boolean> {
  const heard = {} as Record<EventClass, boolean>;
  for (const one of EVENT_CLASSES) {
    heard[one] = listeners.some((listener) => listener.wants?.(one) !== false);
  }
  return heard;
}

/** Whether an error is one that a fetch throws, after which the server continues. */
export function isFetchFailure(error: unknown): error is Error {
  return error instanceof StoreUnreadable || error instanceof OutOfMemory ||
    error instanceof FetchWouldBlock || error instanceof WorkTooLarge ||
    isCodeUnavailable(error);
}

/** The error of a PAGE_* code. Only the LSM store has corrupt pages. */
function pageError(code: number): Error {
  if (code === PAGE_NO_MEMORY) return new OutOfMemory();
  return new StoreUnreadable(
    code === PAGE_CORRUPT
      ? "ERR the key cannot be read from disk: a page of its value is missing or corrupt"
      : "ERR the value would exceed 2147483647 elements",
  );
}
