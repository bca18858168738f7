/** Data on disk, as INFO and CONFIG GET tell of it. */

import {
  hasLsmEngine,
  type Info,
  numberOf,
  parseInfo,
} from "../overview/info.ts";
import type { Reply, Session } from "../session.ts";

/** Something that writes all data in the background. */
export interface Job {
  readonly isRunning: boolean;
  /** Begins as soon as another one has ended. */
  readonly isScheduled: boolean;
  /** From 0 to 1; undefined if nobody counts. */
  readonly share: number | undefined;
  readonly runningSeconds: number;
  /** Undefined until one has ended since the server was started. */
  readonly last:
    | { readonly isOk: boolean; readonly seconds: number }
    | undefined;
}

/** A condition for a snapshot: so many changes within so many seconds. */
export interface SavePoint {
  readonly seconds: number;
  readonly changes: number;
}

/** A level of the LSM store. */
export interface Level {
  readonly number: number;
  readonly files: number;
  readonly bytes: number;
  readonly entries: number;
  readonly tombstones: number;
}

export interface StorageState {
  readonly info: Info;
  /** Options by name; empty for those who may not read them. */
  readonly options: ReadonlyMap<string, string>;
  readonly hasStore: boolean;
}

/** Options that say where the data go. */
const OPTIONS = [
  ...["save", "dir", "dbfilename", "appendonly", "appendfsync"],
  ...["appenddirname", "lsm-dir", "stop-writes-on-bgsave-error"],
];

export async function readStorage(session: Session): Promise<StorageState> {
  const [text, options] = await Promise.all([
    session.call("INFO", "server", "persistence", "lsm"),
    session.call("CONFIG", "GET", ...OPTIONS).catch((): Reply => null),
  ]);
  const info = parseInfo(String(text));
  return {
    info,
    options: options instanceof Map
      ? options as ReadonlyMap<string, string>
      : new Map(),
    hasStore: hasLsmEngine(info),
  };
}

/** The state of BGSAVE. */
export function snapshotJob(info: Info): Job {
  const isRunning = info.get("rdb_bgsave_in_progress") === "1";
  return {
    isRunning,
    isScheduled: false,
    share: isRunning ? keysShare(info) : undefined,
    runningSeconds: numberOf(info, "rdb_current_bgsave_time_sec"),
    last: lastOf(info, "rdb_last_bgsave_status", "rdb_last_bgsave_time_sec"),
  };
}

/** Seconds since the last snapshot by the server's clock; undefined if there is none yet. */
export function snapshotAge(info: Info): number | undefined {
  // Until there is one, the time is that of the start.
  if (numberOf(info, "rdb_saves") === 0) return undefined;
  const now = numberOf(info, "server_time_usec") / 1e6;
  return Math.max(0, now - numberOf(info, "rdb_last_save_time"));
}

/** The state of BGREWRITEAOF, which rewrites the log, or brings an LSM store up to date. */
export function rewriteJob(info: Info): Job {
  const isRunning = info.get("aof_rewrite_in_progress") === "1";
  return {
    isRunning,
    isScheduled: info.get("aof_rewrite_scheduled") === "1",
    // Only one of both counts its keys, and with an LSM store that is the snapshot.
    share: isRunning && !hasLsmEngine(info) ? keysShare(info) : undefined,
    runningSeconds: numberOf(info, "aof_current_rewrite_time_sec"),
    last: lastOf(
      info,
      "aof_last_bgrewrite_status",
      "aof_last_rewrite_time_sec",
    ),
  };
}

function keysShare(info: Info): number | undefined {
  const total = numberOf(info, "current_save_keys_total");
  return total === 0
    ? undefined
    : numberOf(info, "current_save_keys_processed") / total;
}

function lastOf(info: Info, status: string, duration: string): Job["last"] {
  const isOk = info.get(status) !== "err";
  const seconds = numberOf(info, duration);
  return isOk && seconds < 0 ? undefined : { isOk, seconds };
}

/** The points of the option `save`: `3600 1 300 100`. */
export function parseSavePoints(text: string): SavePoint[] {
  const numbers = text.split(/\s+/).filter((part) => part !== "").map(Number);
  return Array.from({ length: Math.floor(numbers.length / 2) }, (_, i) => ({
    seconds: numbers[2 * i],
    changes: numbers[2 * i + 1],
  }));
}

/** The save points in effect; undefined if unknown. The LSM engine ignores the option. */
export function activeSavePoints(
  { options, hasStore }: StorageState,
): SavePoint[] | undefined {
  const text = hasStore ? "" : options.get("save");
  return text === undefined ? undefined : parseSavePoints(text);
}

/** Levels that have files. */
export function levelsOf(info: Info): Level[] {
  return [...info.keys()].flatMap((name) => {
    const number = /^lsm_level(\d+)_tables$/.exec(name)?.[1];
    if (number === undefined) return [];
    const field = (kind: string) =>
      numberOf(info, `lsm_level${number}_${kind}`);
    return [{
      number: Number(number),
      files: field("tables"),
      bytes: field("bytes"),
      entries: field("entries"),
      tombstones: field("tombstones"),
    }];
  });
}

/** Why a user may not call a command; undefined if he may, or if nobody tells him. */
export async function refusalOf(
  session: Session,
  command: readonly string[],
): Promise<string | undefined> {
  if (session.isReadOnly) return "The console is in read-only mode.";
  const reply = await session.call("ACL", "DRYRUN", session.user, ...command)
    .catch((): Reply => "OK");
  return reply === "OK" ? undefined : String(reply);
}
