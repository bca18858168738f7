import type { LogSubsystem, LogThreshold } from "../../config/mod.ts";

/** How important a message is, as Redis names it. */
export type LogLevel = "debug" | "verbose" | "notice" | "warning";

/** Letter of the process that logs: a master, a replica, a child, a sentinel. */
export type LogRole = "M" | "S" | "C" | "X";

/** From the least important. */
const RANKS: Readonly<Record<LogThreshold, number>> = {
  debug: 0,
  verbose: 1,
  notice: 2,
  warning: 3,
  nothing: 4,
};

const MARKS: Readonly<Record<LogLevel, string>> = {
  debug: ".",
  verbose: "-",
  notice: "*",
  warning: "#",
};

const MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");

/** One message, ready to be formatted. */
export interface LogEntry {
  readonly level: LogLevel;
  readonly message: string;
  /** Milliseconds since the Unix epoch. */
  readonly timeMs: number;
  readonly pid: number;
  readonly role: LogRole;
  readonly subsystem: LogSubsystem;
  /** Facts beside the message; the JSON format shows them. */
  readonly fields?: Readonly<Record<string, unknown>>;
}

/** True if messages of a level pass a threshold. */
export function passes(level: LogLevel, threshold: LogThreshold): boolean {
  return RANKS[level] >= RANKS[threshold];
}

function pad(value: number, digits: number): string {
  return String(value).padStart(digits, "0");
}

/** `log-format`; `redis` is an older name of `legacy`, which no value has. */
export type LogFormat = "legacy" | "logfmt" | "json" | "redis";

/** `log-timestamp-format` */
export type TimestampFormat = "legacy" | "iso8601" | "milliseconds";

/** Roles and levels, by the names that Valkey gives them where lines have names. */
const ROLE_NAMES: Readonly<Record<LogRole, string>> = {
  M: "primary",
  S: "replica",
  C: "RDB/AOF",
  X: "sentinel",
};
const LEVEL_NAMES: Readonly<Record<LogLevel, string>> = {
  debug: "debug",
  verbose: "info",
  notice: "notice",
  warning: "warning",
};

/** In local time, unless it is Unix time. */
function timestamp(timeMs: number, format: TimestampFormat): string {
  if (format === "milliseconds") return String(timeMs);
  const time = new Date(timeMs);
  const day = pad(time.getDate(), 2);
  const clock = `${pad(time.getHours(), 2)}:${pad(time.getMinutes(), 2)}:${
    pad(time.getSeconds(), 2)
  }.${pad(time.getMilliseconds(), 3)}`;
  const year = time.getFullYear();
  if (format === "legacy") {
    return `${day} ${MONTHS[time.getMonth()]} ${year} ${clock}`;
  }
  const month = pad(time.getMonth() + 1, 2);
  return `${year}-${month}-${day}T${clock}${zone(time.getTimezoneOffset())}`;
}

/** `+05:30`; JavaScript counts the minutes that are missing to UTC. */
function zone(missingMinutes: number): string {
  const minutes = Math.abs(missingMinutes);
  return `${missingMinutes > 0 ? "-" : "+"}${
    pad(Math.floor(minutes / 60), 2)
  }:${pad(minutes % 60, 2)}`;
}

/** A line with its end, in the form of Redis or one of Valkey's. */
export function formatLine(
  entry: LogEntry,
  format: LogFormat,
  timestampFormat: TimestampFormat,
): string {
  const time = timestamp(entry.timeMs, timestampFormat);
  if (format === "logfmt") return formatLogfmt(entry, time);
  if (format === "json") return formatJson(entry, time);
  const { pid, role, level, message } = entry;
  return `${pid}:${role} ${time} ${MARKS[level]} ${message}\n`;
}

/** As in Valkey, what would end a value is replaced: not all readers know escapes. */
function formatLogfmt(entry: LogEntry, time: string): string {
  const message = entry.message.replaceAll('"', "'")
    .replaceAll(/[\r\n]/g, " ");
  return `pid=${entry.pid} role=${
    ROLE_NAMES[entry.role]
  } timestamp="${time}" level=${
    LEVEL_NAMES[entry.level]
  } message="${message}" subsystem=${entry.subsystem}\n`;
}

function formatJson(entry: LogEntry, time: string): string {
  const line = {
    pid: entry.pid,
    role: ROLE_NAMES[entry.role],
    timestamp: time,
    level: LEVEL_NAMES[entry.level],
    message: entry.message,
    subsystem: entry.subsystem,
    time: new Date(entry.timeMs).toISOString(),
    ...entry.fields && { fields: entry.fields },
  };
  return JSON.stringify(line, replaceUnusual) + "\n";
}

/** JSON has neither 64-bit numbers nor errors. */
function replaceUnusual(_key: string, value: unknown): unknown {
  if (typeof value === "bigint") return String(value);
  if (value instanceof Error) {
    return { name: value.name, message: value.message, stack: value.stack };
  }
  return value;
}
