/**
 * Key observers, which keep derived data such as an index in step with the keys
 * (docs/internals/decisions/0060-key-observers.md).
 */

import type { LazyPieces, Pieces } from "../../base/pieces.ts";

/** The keys that a subscription covers. */
export interface KeySelection {
  readonly db: number;
  /** Byte strings, at least one. The empty prefix matches every key. */
  readonly prefixes: readonly string[];
  /** Types as the core numbers them. */
  readonly types: readonly number[];
  /** The keys that exist are left out until they change. It has no effect during a load. */
  readonly skipsBackfill?: boolean;
  /** Changes to elements alone, such as the samples of a time series, need not be reported. */
  readonly skipsElements?: boolean;
}

/** The owner of data that is derived from keys. Its methods must not change any key. */
export interface KeyObserver {
  /**
   * A key, a byte string, may have changed. `entry` is valid during the call, and is 0
   * if the key does not exist or has a type that is not observed.
   *
   * Keys and fields are shown as stored: expired ones until they are removed, and also
   * those of a slot that is still being imported. If the method throws `OutOfMemory` or
   * `StoreUnreadable`, the key is reported again later. Any other exception ends the server.
   */
  changed(key: string, entry: number): void;
  /** Whether it holds anything of a key. With `skipsBackfill`, a rollback then adds no old key. */
  has?(key: string): boolean;
  /** Forgets all keys. Those that still exist are reported again. */
  reset(): void;
  /** Absent if the observer is rebuilt by a backfill after every load. */
  readonly state?: ObserverState;
}

/** The state in a checkpoint of the LSM engine may refer to its page files. That in a snapshot has all its data. */
export type StateTarget = "snapshot" | "checkpoint";

/** An observer's data as bytes, which snapshots keep beside the keys. */
export interface ObserverState {
  /** The format, and whatever else the data depends on. State of another version is not loaded. */
  readonly version: string;
  /** The data as it is at this moment. May throw `OutOfMemory`. */
  save(target: StateTarget): Pieces | LazyPieces;
  /** Fills the empty observer; false if the bytes are invalid. May throw `OutOfMemory` and `StoreUnreadable`. */
  load(bytes: LazyPieces): boolean;
}

/** The reason why an observer lacks keys: no memory, or a failed read of the LSM store. */
export type ObserverFailure = "memory" | "read";

/** How much of the database an observer has seen. */
export interface BackfillProgress {
  /** The backfill has ended and no key is missing: the observer has seen them all. */
  readonly isComplete: boolean;
  /** Share of the database that the backfill has scanned; 1 only when it has ended. */
  readonly fraction: number;
  /** Keys that could not be read or found no memory. They are tried again every second. */
  readonly failedKeys: number;
  /** The backfill has skipped corrupt blocks of the LSM store. */
  readonly hasSkippedBlocks: boolean;
  /** The last failure since the observer was complete. */
  readonly failure: ObserverFailure | undefined;
}

/** An observer's subscription. */
export interface KeySubscription {
  /** As of the last drain. */
  readonly progress: BackfillProgress;
  /**
   * Drains, and runs the rest of the backfill without yielding. Returns whether the
   * observer is complete. It overwrites the scratch area and the emitted entries.
   */
  finishBackfill(): boolean;
  /** The same until the time is up; false if the backfill has ended, or must wait after a failure. */
  advance(isTimeUp: () => boolean): boolean;
  /** Starts a backfill without emptying the observer. */
  rescan(): void;
  /** Ends the subscription. The observer is not called again. */
  close(): void;
}

/** The key observers of a server. */
export interface ObserverControl {
  /**
   * Subscribes an empty observer; a backfill reports the keys that exist. `name` is
   * unique in the server and identifies the saved state. A rollback does not end the
   * subscription. Throws `OutOfMemory`.
   */
  subscribe(
    name: string,
    selection: KeySelection,
    observer: KeyObserver,
  ): KeySubscription;
  /**
   * Reports all changes so far. A command calls it before it reads an observer's data,
   * and before it looks up keys of its own.
   */
  drain(): void;
}
