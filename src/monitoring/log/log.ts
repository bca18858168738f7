/**
 * The log: LogTape loggers behind Redis's levels, lines and options.
 *
 * {@linkcode Log} is what the server is given. Libraries and components that
 * prefer LogTape's own interface get their logger from `getLogger(["aikv", …])`
 * and end up in the same place.
 *
 * @module
 */
import {
  configureSync,
  getLogger,
  type Logger,
  type LogLevel as TapeLevel,
  type LogRecord,
  resetSync,
} from "@logtape/logtape";
import type { Clock, Files } from "../../base/interfaces.ts";
import {
  LOG_SUBSYSTEMS,
  type LogLevels,
  type LogSubsystem,
  type LogThreshold,
} from "../../config/mod.ts";
import {
  formatLine,
  type LogFormat,
  type LogLevel,
  type LogRole,
  passes,
  type TimestampFormat,
} from "./log_format.ts";
import { LogOutput } from "./_log_output.ts";
import type { RotationSettings } from "./_log_rotation.ts";

export type { LogLevel, LogRole } from "./log_format.ts";

/**
 * The options the log obeys. They are read for every line, so that a change
 * counts at once; `config.values` is one.
 */
export interface LogSettings extends RotationSettings {
  readonly loglevel: LogThreshold;
  readonly logLevels: LogLevels;
  /** Path of the file; empty for standard output. */
  readonly logfile: string;
  readonly logFormat: LogFormat;
  readonly logTimestampFormat: TimestampFormat;
}

/** Dependencies of a {@linkcode Log}. */
export interface LogParts {
  readonly settings: LogSettings;
  readonly files: Files;
  readonly clock: Clock;
  readonly pid: number;
  /** Must return only when the bytes are out of the process. */
  writeStandardOutput(bytes: Uint8Array): void;
  /** Read for every line, because a master may become a replica. Default: always `M`. */
  role?(): LogRole;
}

/** Facts beside a message, for the JSON format. */
export type LogFields = Readonly<Record<string, unknown>>;

const TAPE_LEVELS = {
  debug: "trace",
  verbose: "debug",
  notice: "info",
  warning: "warning",
} as const satisfies Record<LogLevel, TapeLevel>;

const LEVELS: Readonly<Record<TapeLevel, LogLevel>> = {
  trace: "debug",
  debug: "verbose",
  info: "notice",
  warning: "warning",
  error: "warning",
  fatal: "warning",
};

const CATEGORY = "aikv";
const encoder = new TextEncoder();

/** The log of one subsystem. */
export class MessageLog {
  readonly #subsystem: LogSubsystem;
  readonly #parts: Pick<LogParts, "settings" | "clock">;
  readonly #logger: Logger;

  constructor(
    subsystem: LogSubsystem,
    parts: Pick<LogParts, "settings" | "clock">,
  ) {
    this.#subsystem = subsystem;
    this.#parts = parts;
    this.#logger = getLogger([CATEGORY, subsystem]);
  }

  /** For developers. */
  debug(message: string, fields?: LogFields): void {
    this.log("debug", message, fields);
  }

  /** Rarely useful, but not a mess. */
  verbose(message: string, fields?: LogFields): void {
    this.log("verbose", message, fields);
  }

  /** Logs something that an operator wants to know. */
  notice(message: string, fields?: LogFields): void {
    this.log("notice", message, fields);
  }

  /** Logs something that an operator must know. */
  warning(message: string, fields?: LogFields): void {
    this.log("warning", message, fields);
  }

  /** Logs a message as it is: braces in it are no placeholders. */
  log(level: LogLevel, message: string, fields?: LogFields): void {
    if (!this.isOn(level)) return;
    this.#logger.emit({
      level: TAPE_LEVELS[level],
      message: [message],
      rawMessage: message,
      timestamp: this.#parts.clock.nowMs(),
      properties: fields ?? {},
    });
  }

  /** True if messages of this level are written: ask before building an expensive one. */
  isOn(level: LogLevel): boolean {
    return passes(level, thresholdOf(this.#subsystem, this.#parts.settings));
  }
}

/** The logs of all subsystems: each room of the server writes to its own. */
export type Logs = { readonly [subsystem in LogSubsystem]: MessageLog };

/**
 * The log of this process. There is one at a time: LogTape's loggers are global.
 * Its own messages are those of the subsystem `server`.
 */
export class Log extends MessageLog implements Logs {
  readonly server: MessageLog = this;
  readonly clients: MessageLog;
  readonly commands: MessageLog;
  readonly scripting: MessageLog;
  readonly storage: MessageLog;
  readonly replication: MessageLog;
  readonly migration: MessageLog;
  readonly cluster: MessageLog;
  readonly #parts: LogParts;
  readonly #output: LogOutput;

  constructor(parts: LogParts) {
    super("server", parts);
    this.#parts = parts;
    this.#output = new LogOutput(
      parts.files,
      parts.settings,
      (bytes) => parts.writeStandardOutput(bytes),
      (message) => this.warning(message),
    );
    configureSync({
      reset: true,
      sinks: { main: (record) => this.#write(record) },
      loggers: [
        { category: CATEGORY, lowestLevel: "trace", sinks: ["main"] },
        // LogTape's messages about itself.
        {
          category: ["logtape", "meta"],
          lowestLevel: "warning",
          sinks: ["main"],
        },
      ],
    });
    this.clients = new MessageLog("clients", parts);
    this.commands = new MessageLog("commands", parts);
    this.scripting = new MessageLog("scripting", parts);
    this.storage = new MessageLog("storage", parts);
    this.replication = new MessageLog("replication", parts);
    this.migration = new MessageLog("migration", parts);
    this.cluster = new MessageLog("cluster", parts);
  }

  /** Opens the log file anew with the next line, as after a signal of log rotation. */
  reopen(): void {
    this.#output.close();
  }

  /** Closes the file and detaches from LogTape. */
  close(): void {
    this.#output.close();
    resetSync();
  }

  #write(record: LogRecord): void {
    const { settings, pid } = this.#parts;
    const level = LEVELS[record.level];
    // Loggers got from LogTape come here without having asked.
    const subsystem = subsystemOf(record.category);
    if (!passes(level, thresholdOf(subsystem, settings))) return;
    const hasFields = Object.keys(record.properties).length > 0;
    const entry = {
      level,
      message: record.message.map(asText).join(""),
      timeMs: record.timestamp,
      pid,
      role: this.#parts.role?.() ?? "M",
      subsystem,
      ...hasFields && { fields: record.properties },
    };
    const line = formatLine(
      entry,
      settings.logFormat,
      settings.logTimestampFormat,
    );
    this.#output.write(
      settings.logfile,
      encoder.encode(line),
      record.timestamp,
    );
  }
}

function thresholdOf(
  subsystem: LogSubsystem,
  { logLevels, loglevel }: LogSettings,
): LogThreshold {
  return logLevels[subsystem] ?? loglevel;
}

/** The subsystem that the second word of a logger's category names. */
function subsystemOf([, name]: readonly string[]): LogSubsystem {
  return LOG_SUBSYSTEMS.find((subsystem) => subsystem === name) ?? "server";
}

/** A part of a message: its own text, or a value put into it. */
function asText(part: unknown): string {
  if (typeof part === "string") return part;
  if (part instanceof Error) return part.stack ?? part.message;
  return typeof part === "object" ? JSON.stringify(part) : String(part);
}
