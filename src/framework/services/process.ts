/** The process: its end, its figures, and switches for DEBUG. */

import type { EmptiedJson } from "../../base/semantics.ts";
import type { BufferPeaks } from "../../monitoring/stats/buffer_peaks.ts";

export type { ProcessFigures } from "../../base/platform.ts";

/** SHUTDOWN and its modes. */
export interface ShutdownOptions {
  readonly save: boolean | undefined;
  readonly now: boolean;
  readonly force: boolean;
  /** Refuse while this node serves slots of a cluster, unless forced. */
  readonly safe?: boolean;
}

/** Ending the server. */
export interface Lifecycle {
  /**
   * Ends the server after this command, or later: replicas are given time to get
   * everything. If it has failed, the log says why.
   */
  shutdown(options: ShutdownOptions): "ending" | "waiting" | "failed";
  /** `onFailure` is called if the end that is waited for does not come. */
  awaitEnd(onFailure: () => void): void;
  /** The longest that replicas are waited for; undefined if they are not. */
  readonly shutdownInMs: number | undefined;
  /** Cancels a shutdown that has been asked for; false if there is none. */
  abortShutdown(): boolean;
  /**
   * A bug: logs a report with the stack of `error` and ends the process with
   * exit code 70 (EX_SOFTWARE). `facts` say what was being done.
   */
  crash(headline: string, error: unknown, facts?: readonly string[]): void;
  /**
   * The world outside fails us: logs the reason and ends the process with exit
   * code 1, nothing put in order.
   */
  fatal(reason: string): void;
  readonly startedMs: number;
  /** 40 hex digits, new at each start. */
  readonly runId: string;
  readonly processId: number;
  readonly executable: string;
  /** Service manager that is told how the server does, or `no`. */
  readonly supervisor: string;
  readonly configFile: string;
  readonly tcpPort: number;
  readonly listenAddresses: readonly string[];
}

/** Returning unused memory to the operating system. */
export interface MemoryReleaseControl {
  /** False where free pages stay resident, because the system call is not available. */
  readonly canReleasePages: boolean;
  /** Releases all that can be released, without yielding. */
  purge(): void;
  /** The resident size of the process, as of at most 100 ms ago and after the last purge. */
  residentBytes(): number;
}

/** Conditions of the whole server. Each has one writer, which calls `updateAdmission` after a change. */
export interface ServerState {
  /** Data is being loaded, and clients are answered LOADING. */
  isLoading: boolean;
  /** Present while commands are loaded of which the release is not known. */
  unsignedLog: UnsignedLog | undefined;
  /** Present while a log is loaded: the semantics of its commands (src/base/semantics.ts). */
  logSemantics?: number;
  /** What holds for the log that is being loaded or for the master's stream, if that is known. */
  emptiedJson?: EmptiedJson;
  /** A script has been suspended, or runs on after it was: others may only wait. */
  isScriptBusy: boolean;
  /** Expired keys stay until the master removes them. */
  followsMaster: boolean;
  /** No commands run: the process exits when it has saved and its sockets are closed. */
  isEnding: boolean;
  /** The cron has to continue evicting. */
  isEvictionBehind: boolean;
  /** Runs of the cron per second, as `dynamic-hz` has it now. */
  hz: number;
}

/** Commands that may be of semantics 1 or 2 (src/base/semantics.ts). */
export interface UnsignedLog {
  /** Whether they are replayed with semantics 1. */
  readonly isFirstRelease: boolean;
  /** Reports that the effect on a key, a byte string, depends on that choice. */
  report(command: string, db: number, key: string, cause: string): void;
}

/** Switches that only DEBUG turns. */
export interface DebugSwitches {
  activeExpire: boolean;
  /** Redis's DEBUG PAUSE-CRON. */
  cronPaused: boolean;
  /** The cron goes on resizing tables (DEBUG DICT-RESIZING). */
  dictResizing: boolean;
  /** The checksum of RESTORE's payloads is not looked at (DEBUG SET-SKIP-CHECKSUM-VALIDATION). */
  skipsChecksums: boolean;
  /** Scripts may call what they otherwise may not (DEBUG SET-DISABLE-DENY-SCRIPTS). */
  denyScriptsDisabled: boolean;
  /** Sets the server's clock forward, and does what is due by then. */
  advanceTime(durationMs: number): void;
}

/** Figures for INFO and MEMORY that only the server itself knows. */
export interface ServerFigures {
  /** Bytes the core had handed out when the server was ready for clients. */
  readonly startupBytes: number;
  /** Bytes of these that are one database's empty tables. */
  readonly emptyDatabaseBytes: number;
  readonly bufferPeaks: BufferPeaks;
  /** Keys watched by any client. */
  readonly watchedKeys: number;
  /** Unix time in microseconds. */
  wallMicroseconds(): number;
  /** Counts what the fast lane ran in this turn: call it before reading counters. */
  settle(): void;
}
