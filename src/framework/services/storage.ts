/** The role of a storage engine, which keeps on disk the keys that are not in memory. */

import type { PageFiles } from "../../base/page_file.ts";
import type { DecayingHeap } from "../../core/mod.ts";
import type { Client } from "../client.ts";
import type { CommandEntry } from "../entries.ts";

/** Which keys are wanted. */
export interface KeyFilter {
  /** Address of a glob pattern in the core; its length, or -1 for any key. */
  readonly patternPtr: number;
  readonly patternLength: number;
  /** As the core numbers types; -1: any. */
  readonly type: number;
  /** The only slot of which keys match; -1: all may. */
  readonly slot: number;
}

/** Keys that a walk has met. */
export interface FoundKeys {
  readonly names: readonly Uint8Array[];
  /** Where to go on; undefined at the end. */
  readonly next: number | undefined;
}

/** The result of a step of `StoredKeys.visit`. */
export interface VisitedKeys {
  readonly looked: number;
  /** The place at which to continue; undefined at the end. */
  readonly next: number | undefined;
  /** Corrupt blocks were skipped. */
  readonly isPartial: boolean;
}

/**
 * The keys on disk, for commands that look at all keys. Each has a place, a number from
 * which a walk can continue. The methods throw `StoreUnreadable` if the disk fails.
 */
export interface StoredKeys {
  /** Whether the store may have keys of a database. */
  has(db: number): boolean;
  /** About `count` keys from a place on, whether they are in memory as well or not. */
  from(db: number, place: number, count: number, filter: KeyFilter): FoundKeys;
  /** Puts about `count` keys from a place on into the core, one at a time. */
  visit(
    db: number,
    place: number,
    count: number,
    take: (namePtr: number, length: number, valuePtr: number) => void,
  ): VisitedKeys;
  /** Passes on each key that is on disk only, and expired ones only without a filter. */
  eachCold(
    db: number,
    filter: KeyFilter | undefined,
    take: (name: Uint8Array) => void,
  ): void;
  /** A random key of those that are on disk only; undefined if none is found. */
  random(
    db: number,
    fraction: () => number,
  ): Uint8Array<ArrayBuffer> | undefined;
  /** An estimate of the average TTL of the keys that are on disk only; 0 if none expires. */
  averageTtlMs(db: number, nowMs: number, fraction: () => number): number;
}

/** What the server and its commands need of either engine. */
export interface Engine<Call> {
  /** Any lookup may read the disk, and so take long or fail. */
  readonly readsDisk: boolean;
  /** Keys and pages that leave memory are kept, so values and databases can outgrow it. */
  readonly evictsToDisk: boolean;
  /** The parts of `maxmemory` for data and for search indexes, if the engine divides it. */
  readonly memoryMax: number | undefined;
  readonly indexBytesMax: number | undefined;
  /** Where derived data can be kept outside memory. */
  readonly pageFiles: PageFiles | undefined;
  /** The engine's own memory. */
  readonly heap: DecayingHeap | undefined;
  readonly stored: StoredKeys;
  /** The number of lookups on disk so far. */
  readonly lookups: number;
  /** Writes have to wait until the disk has caught up. */
  readonly isThrottling: boolean;
  readonly isDiskFull: boolean;
  /** An estimate, in O(1), of the expired keys that are only on disk and could be removed now. */
  readonly overdueKeys: number;
  /** An estimate of the bytes that compaction has to rewrite. */
  readonly compactionDebtBytes: number;
  /** Runs `read`, whose fetches are not counted as those of clients. */
  uncounted(read: () => void): void;
  /** `uncounted` for a pass over all data, which must not displace cached blocks. */
  scanning(read: () => void): void;
  /** Reads the keys of the command in the current frame, whose fetch would have blocked. */
  afterMiss(client: Client, entry: CommandEntry): Promise<unknown>;
  /**
   * If the kernel of the command in the current frame has just missed, gives the command back
   * to the lane's input, parks the client until the read has ended, and returns true.
   */
  parksForKernel(client: Client, id: number): boolean;
  /** Parks a master's client if the next commands of its stream, at this address, wait for keys. */
  parksForStream(client: Client, ptr: number, length: number): boolean;
  /** Parks a client until a write stall ends. */
  add(client: Client): void;
  /**
   * Replies to KEYS later, while other clients are served; only where `call.canBlock`.
   * `replyNow` replies instead if there can be no checkpoint.
   */
  listKeys(call: Call, replyNow: (call: Call) => void): void;
  /** Takes unchanged keys out of memory, if a transaction or a rollback has filled it. The caller holds no entry. */
  evictBetweenCommands(): void;
  /** With `lsm-churn`, takes all keys out of memory. It is called before each turn. */
  churn(): void;
  /**
   * A time slice of only the removal of `overdueKeys`; true if it could continue at once.
   * Like any expiry it has effects, which the caller publishes.
   */
  fetchOverdue(isTimeUp: () => boolean): boolean;
  /** A time slice of the cron, between expiry and eviction; true while there is more. */
  cron(isTimeUp: () => boolean): boolean;
}
