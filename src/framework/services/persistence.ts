/** Data on disk: snapshots, the append-only file, the LSM store. */

import type {
  AofFigures,
  LsmStatistics,
  RewriteStart,
  StoredKeys,
  UnsignedLog,
} from "../../persistence/mod.ts";
import type { Client } from "../client.ts";
import type { CommandEntry } from "../entries.ts";

/** Figures for INFO; times in seconds, of Unix time where they are moments. */
export interface PersistenceFigures {
  readonly changesSinceSave: number;
  readonly lastSaveSeconds: number;
  readonly lastStatus: "ok" | "err";
  /** Saves that have failed since the last that did not. */
  readonly failures: number;
  /** -1: there was none. */
  readonly lastDurationSeconds: number;
  readonly currentDurationSeconds: number;
  readonly keysTotal: number;
  readonly keysDone: number;
  /** Bytes of keys that were serialised early, because somebody was about to use them. */
  readonly keptBytes: number;
  readonly lastKeptBytes: number;
  readonly lastExpiredKeys: number;
  readonly lastLoadedKeys: number;
  readonly loading: {
    /** Clients are served the old data meanwhile. */
    readonly isAside: boolean;
    readonly startedSeconds: number;
    readonly totalBytes: number;
    readonly loadedBytes: number;
    readonly usedMemoryBytes: number;
    readonly elapsedSeconds: number;
  } | undefined;
}

/** DEBUG RELOAD. */
export interface ReloadOptions {
  readonly saves: boolean;
  readonly flushes: boolean;
  /** Keys that are there already are replaced. */
  readonly merges: boolean;
}

/** Snapshots of the data on disk. */
export interface Persistence {
  figures(): PersistenceFigures;
  readonly isLoading: boolean;
  /** Data are being loaded, while clients are served the old ones. */
  readonly isLoadingAside: boolean;
  readonly isSavingInBackground: boolean;
  readonly lastSaveSeconds: number;
  /** Saves all data now; if it fails, the log says why. */
  save(): boolean;
  /** Begins to save all data; none may be under way. If that fails, the log says why. */
  saveInBackground(): boolean;
  /** Lets the save or rewrite under way fail (DEBUG FAIL-SNAPSHOT). */
  failInBackground(): void;
  /** A save in the background is to begin as soon as that may be. */
  isSaveScheduled: boolean;
  /** Ends the save under way, which leaves nothing behind. */
  giveUp(): void;
  /** All databases were emptied. */
  flushedAll(): void;
  /** Saves, empties and loads, as the options say; if it fails, the log says why. */
  reload(options: ReloadOptions): boolean;
  /** The problem with the bytes that the core was last given; undefined: memory ran out. */
  problemOfCore(): string | undefined;
  /** Why data must not be changed now, as an error text. */
  writeRefusal(): string | undefined;
}

/** The append-only file. */
export interface AofControl {
  readonly figures: AofFigures;
  readonly isRewriting: boolean;
  /** Present while commands are loaded of which the release is not known. */
  readonly unsignedLog: UnsignedLog | undefined;
  /** Whether the disk has everything up to a position in the stream of effects. */
  hasSynced(position: number): boolean;
  /** Why data must not be changed now, as an error text. */
  writeRefusal(): string | undefined;
  /** BGREWRITEAOF */
  rewrite(): RewriteStart;
  /**
   * Replaces all data by what the file has, while others are answered LOADING;
   * the client whose command this is gets its reply then. If it fails the
   * process ends; the log says why.
   */
  reload(client: Client, entry: CommandEntry): void;
  /** Waits before each write (DEBUG AOF-FLUSH-SLEEP). */
  pauseBeforeWrite(microseconds: number): void;
  /** CONFIG RESETSTAT */
  resetStatistics(): void;
}

/** The LSM store below the key space. */
export interface LsmControl<Call> {
  /** For commands that look at all keys. */
  readonly stored: StoredKeys;
  /**
   * Replies to KEYS later, while other clients are served; only where `call.canBlock`.
   * `replyNow` replies instead if there can be no checkpoint.
   */
  listKeys(call: Call, replyNow: (call: Call) => void): void;
  /** Begins to write what has changed to the store. */
  checkpoint(): RewriteStart;
  /** Takes all keys out of memory that the store has; how many. */
  evictAll(): number;
  /** Begins to merge all tables, or says why it cannot. */
  compact(): string | undefined;
  /** Begins to verify all tables; false if that is under way. */
  scrub(): boolean;
  /** Begins a checkpoint that is copied to a new directory, or says why it cannot. */
  backUp(directory: string): string | undefined;
  figures(): LsmFigures;
}

/** Figures for INFO and LSM STATS. */
export interface LsmFigures {
  readonly store: LsmStatistics;
  readonly checkpoints: AofFigures;
  /** Look-ups that missed in memory and asked the store. */
  readonly fetches: number;
  /** Pages of large values: reads from the store, and bytes in memory and in the swap file. */
  readonly pages: {
    readonly fetches: number;
    readonly cachedPages: number;
    readonly cachedBytes: number;
    readonly swapBytes: number;
  };
  /** Keys that left memory. */
  readonly evicted: number;
  /** Commands that waited for a checkpoint to make room. */
  readonly stalls: number;
  /** Of `lsm-max-disk`; all 0 without it. */
  readonly disk: {
    readonly limitBytes: number;
    /** The last estimate of the live data in the files. */
    readonly liveBytes: number;
    readonly evictedKeys: number;
    /** Writes that add data are refused. */
    readonly isFull: boolean;
  };
  readonly isCompacting: boolean;
  /** Of a scrub by command. */
  readonly tablesToScrub: number;
  readonly backupStatus: "none" | "running" | "ok" | "err";
  /** Duration of the last backup; -1: there is none that has ended. */
  readonly backupSeconds: number;
}
