/**
 * `lsm-max-disk` (docs/internals/decisions/0063-reclaiming-space.md). Two figures are
 * controlled separately: live data, by evicting keys or refusing writes, and the size of
 * the files, by compacting and by making writers wait for that.
 */

import type { Obstacle } from "../../framework/wait.ts";
import {
  hasEvictingPolicy,
  isVolatileOnly,
  OutOfMemory,
  policyOf,
  StoreUnreadable,
  usesPolicy,
} from "../../keyspace/mod.ts";
import type { Server } from "../../server/server.ts";
import {
  type KeyStore,
  NAME_AT,
  type Victim,
  type VictimPolicy,
} from "../mod.ts";
import { DeletionWait } from "./deletion_wait.ts";
import type { LsmFigures } from "./figures.ts";
import type { Reclaimer } from "./lsm_reclaim.ts";
import type { StorageState } from "./storage_state.ts";
import type { WriteThrottle } from "./write_throttle.ts";

/** Shares of the limit. Live data may take this one; the rest is for garbage. */
const DATA_SHARE = 0.85;
/** Files above this share are compacted even on a busy server. */
const COMPACT_SHARE = 0.9;
/** From this share up to the limit, writers are slowed down more and more. */
const SLOW_SHARE = 0.95;
/** A log of this share starts a checkpoint. */
const LOG_SHARE = 1 / 32;
/** Writers are refused after the files have been too large this long with no garbage being removed. */
const WAIT_MS_MAX = 30_000;
/** While writes are refused, deletions are checkpointed at this interval. */
const CHECKPOINT_PAUSE_MS = 1000;
/** The pause after a search that found nothing to evict: the least, and its multiple of the search. */
const SEARCH_PAUSE_MS_MIN = 1000;
const SEARCH_PAUSE_PER_DURATION = 10;
/** The access table takes this share of `maxmemory` or of the limit, whichever is less. */
const ACCESS_TABLE_SHARE = 1 / 32;
const ACCESS_SLOT_BYTES = 4;
const ACCESS_TABLE_BYTES_MAX = 128 * 1024 * 1024;
const LOG_INTERVAL_MS = 60_000;

/** Keeps the SSTables within `lsm-max-disk`. */
export class DiskLimit {
  /** Whether writes that add data are refused. */
  isFull = false;
  readonly #server: Server;
  readonly #storage: StorageState;
  readonly #keys: KeyStore;
  readonly #throttle: WriteThrottle;
  readonly #reclaimer: Reclaimer;
  readonly #needCheckpoint: () => void;
  readonly #deletions: DeletionWait;
  #liveBytes = 0;
  /** The epoch that `#liveBytes` is of. */
  #liveEpoch = 0;
  #evictedKeys = 0;
  /** Whether live data exceeded their share when that was last known, and had to stay. */
  #isDataFull = false;
  /** Since when the files have exceeded the limit with no garbage being removed, on the monotonic clock. */
  #overSinceMs: number | undefined = undefined;
  /** The store's count of background errors when they began to exceed it. */
  #errorsBefore = 0;
  /** Keys that had expired when the excess of this epoch was noticed go before any other. */
  #excess: { readonly epoch: number; readonly noticedMs: number } | undefined =
    undefined;
  /** The time that the search for a victim has taken so far, and when it may go on. */
  #searchMs = 0;
  #nextSearchMs = 0;
  #nextCheckpointMs = 0;
  /**
   * The first epoch that has all deletions from before this server was in charge: those
   * in the log at startup, or from a master. Eviction waits for it to be measured.
   */
  #firstEpoch: number | undefined = undefined;
  #loggedMs = -Infinity;

  constructor(
    server: Server,
    storage: StorageState,
    keys: KeyStore,
    throttle: WriteThrottle,
    reclaimer: Reclaimer,
    needCheckpoint: () => void,
  ) {
    this.#server = server;
    this.#storage = storage;
    this.#keys = keys;
    this.#throttle = throttle;
    this.#reclaimer = reclaimer;
    this.#needCheckpoint = needCheckpoint;
    this.#deletions = new DeletionWait(
      server.clock,
      server.keyspace,
      () => this.#epochOfNow(),
    );
  }

  get figures(): LsmFigures["disk"] {
    return {
      limitBytes: this.#storage.options.lsmMaxDisk,
      liveBytes: this.#liveBytes,
      evictedKeys: this.#evictedKeys,
      isFull: this.isFull,
    };
  }

  /** While `isFull`: what a write waits for instead of being refused, if anything. */
  obstacle(): Obstacle | undefined {
    return this.#mayAwaitDeletions ? this.#deletions.obstacle() : undefined;
  }

  get #mayAwaitDeletions(): boolean {
    return this.#isDataFull && this.#storage.appendOnly.figures.isLastRewriteOk;
  }

  /** To be called by the cron; true while there is more to evict. `mayExpire`: active expiry is on. */
  cron(isTimeUp: () => boolean, mayExpire: boolean): boolean {
    const { followsMaster } = this.#server.state;
    const { store } = this.#keys;
    const limit = this.#storage.options.lsmMaxDisk;
    store.limitSpace(limit === 0 ? Infinity : limit * COMPACT_SHARE);
    this.#sizeAccessTable(limit);
    this.#keys.due.countsBytes = limit !== 0;
    if (limit === 0 || followsMaster) this.#firstEpoch = undefined;
    else this.#firstEpoch ??= this.#epochOfNow();
    if (limit === 0) {
      this.#liveBytes = 0;
      this.#isDataFull = false;
      this.#controlWriters(0);
      return false;
    }
    const isBehind = this.#controlData(limit, isTimeUp, mayExpire);
    const share = store.fileBytes / limit;
    this.#controlWriters(followsMaster ? 0 : share);
    const isUrgent = share > 1 || this.isFull ||
      share > COMPACT_SHARE && !this.#keys.expiryIndex.isExact;
    this.#checkpointIfDue(limit, !isBehind && isUrgent);
    return isBehind;
  }

  /** The epoch of the first batch that has all changes so far. */
  #epochOfNow(): number {
    const { store } = this.#keys;
    return store.epoch + Number(store.isBatchOpen) +
      Number(this.#reclaimer.hasChanges);
  }

  #sizeAccessTable(limit: number): void {
    const { core, config: { values } } = this.#server;
    // The store knows the time of the last change, which is all that LRM needs.
    const isUsed = usesPolicy(values, "lru") || usesPolicy(values, "lfu");
    const bytes = Math.min(
      Math.min(limit, values.maxmemory) * ACCESS_TABLE_SHARE,
      ACCESS_TABLE_BYTES_MAX,
    );
    core.x.coldAccessResize(isUsed ? Math.floor(bytes / ACCESS_SLOT_BYTES) : 0);
  }

  /** Evicts what exceeds the share of live data; true if the time was up first. */
  #controlData(
    limit: number,
    isTimeUp: () => boolean,
    mayExpire: boolean,
  ): boolean {
    const { config, pause, state, turns } = this.#server;
    const keys = this.#keys;
    if (state.followsMaster) this.#isDataFull = false;
    const live = keys.liveBytes();
    if (live === undefined) return false;
    this.#liveBytes = live.fileBytes;
    this.#liveEpoch = live.epoch;
    const excessBytes = live.fileBytes - limit * DATA_SHARE;
    if (excessBytes <= 0 || state.followsMaster) {
      this.#isDataFull = false;
      this.#excess = undefined;
      keys.victims.rest();
      return false;
    }
    if (live.epoch < this.#firstEpoch!) {
      if (keys.store.epoch < this.#firstEpoch!) this.#needCheckpoint();
      return false;
    }
    if (this.#excess?.epoch !== live.epoch) {
      this.#excess = { epoch: live.epoch, noticedMs: turns.nowMs };
    }
    if (mayExpire && !keys.due.hasPassed(this.#excess.noticedMs)) return false;
    const policy = config.values;
    const mayEvict = hasEvictingPolicy(policy);
    if (!mayEvict) this.#isDataFull = true;
    if (!mayEvict || pause.mode !== undefined) return false;
    try {
      return this.#evict(policy, excessBytes / live.compression, isTimeUp);
    } catch (error) {
      if (error instanceof OutOfMemory) return false;
      throw error;
    }
  }

  /** Evicts keys of so many uncompressed bytes; true if it has to go on later. */
  #evict(
    policy: VictimPolicy,
    bytes: number,
    isTimeUp: () => boolean,
  ): boolean {
    const { clock } = this.#server;
    const keys = this.#keys;
    const startMs = clock.monotonicMs();
    if (startMs < this.#nextSearchMs) return false;
    do {
      const victims = this.#hasKeys(policy)
        ? keys.victims.step(policy)
        : "none";
      if (victims === "none") {
        this.#isDataFull = true;
        this.#nextSearchMs = startMs + Math.max(
          SEARCH_PAUSE_MS_MIN,
          this.#searchMs * SEARCH_PAUSE_PER_DURATION,
        );
        this.#searchMs = 0;
        return false;
      }
      for (const victim of victims) {
        const freed = this.#evictKey(victim, policy);
        if (freed === 0) continue;
        this.#isDataFull = false;
        this.#searchMs = 0;
        bytes -= freed;
        if (bytes <= 0) return false;
      }
    } while (!keys.victims.isWaiting && !isTimeUp());
    this.#searchMs += clock.monotonicMs() - startMs;
    return true;
  }

  #hasKeys(policy: VictimPolicy): boolean {
    const { keyspace } = this.#server;
    for (let db = 0; db < keyspace.databases; db++) {
      const name = policyOf(policy, db);
      if (name === "noeviction") continue;
      if (!isVolatileOnly(name) || keyspace.volatileSize(db) > 0) return true;
    }
    return false;
  }

  /** Returns the uncompressed bytes that the key has in the store; 0 if it stays. */
  #evictKey(victim: Victim, policy: VictimPolicy): number {
    const { core, config, keyspace } = this.#server;
    const keys = this.#keys;
    const { x } = core;
    const { db, space, entry: stored } = victim;
    if (keys.spaceOf(db) !== space) return 0;
    const name = stored.key.subarray(NAME_AT);
    let entry = 0;
    try {
      keys.uncounted(() => {
        entry = x.find(db, keyspace.need(core.putBytes(name)), name.length);
      });
    } catch (error) {
      // It has been logged, and must not keep other keys from being evicted.
      if (!(error instanceof StoreUnreadable)) throw error;
    }
    // The key may have been blessed or persisted since it was sampled.
    if (entry === 0 || keys.victims.scoreOf(db, stored, policy) < 0) return 0;
    const pagedBytes = x.entryPagedBytes(entry);
    if (x.isExpired(entry) !== 0) keyspace.expireEntry(db, entry);
    else {
      keyspace.evictEntry(db, entry, config.values.lazyfreeLazyEviction);
      this.#evictedKeys++;
    }
    return keys.noteEvicted(stored, pagedBytes);
  }

  /** Slows, stops or refuses writers, by the share of the limit that the files take. */
  #controlWriters(share: number): void {
    const nowMs = this.#server.clock.monotonicMs();
    if (share <= 1) this.#overSinceMs = undefined;
    else if (this.#overSinceMs === undefined) {
      this.#overSinceMs = nowMs;
      this.#errorsBefore = this.#keys.store.statistics.backgroundErrors;
    } else if (this.#isReclaiming()) this.#overSinceMs = nowMs;
    const isFull = this.#isDataFull ||
      nowMs - (this.#overSinceMs ?? nowMs) > WAIT_MS_MAX;
    if (isFull !== this.isFull) {
      this.isFull = isFull;
      this.#server.updateAdmission();
      if (isFull) this.#warn(nowMs);
    }
    if (this.#mayAwaitDeletions) this.#deletions.follow(this.#liveEpoch);
    else this.#deletions.end();
    this.#throttle.setDiskPressure(
      isFull ? 0 : Math.max(0, (share - SLOW_SHARE) / (1 - SLOW_SHARE)),
    );
  }

  /** Whether garbage is being removed, and nothing that this needs has failed. */
  #isReclaiming(): boolean {
    const { due, expiryIndex, store } = this.#keys;
    const { backgroundErrors, isMerging } = store.statistics;
    return backgroundErrors === this.#errorsBefore &&
      this.#storage.appendOnly.figures.isLastRewriteOk &&
      (isMerging || !expiryIndex.isExact || due.overdueKeys > 0);
  }

  #warn(nowMs: number): void {
    if (nowMs - this.#loggedMs < LOG_INTERVAL_MS) return;
    this.#loggedMs = nowMs;
    const reason = this.#isDataFull
      ? "maxmemory-policy allows no key to be evicted"
      : `its files have not shrunk enough in ${WAIT_MS_MAX / 1000} seconds`;
    this.#server.log.storage.warning(
      `The LSM store has reached lsm-max-disk and ${reason}: rejecting writes that add data.`,
    );
  }

  /** Deletions free no space before a checkpoint, and new data are not measured. */
  #checkpointIfDue(limit: number, isUrgent: boolean): void {
    const { appendOnly } = this.#storage;
    if (this.#keys.store.epoch < (this.#deletions.epoch ?? 0)) {
      return this.#needCheckpoint();
    }
    if (appendOnly.isRewriting || !this.#reclaimer.hasChanges) return;
    const nowMs = this.#server.clock.monotonicMs();
    const isDue = appendOnly.figures.currentBytes > limit * LOG_SHARE ||
      isUrgent && (!this.isFull || nowMs >= this.#nextCheckpointMs);
    if (!isDue) return;
    this.#nextCheckpointMs = nowMs + CHECKPOINT_PAUSE_MS;
    this.#needCheckpoint();
  }
}
