/**
 * The log, with Redis's levels, lines and options. Each server has its own.
 *
 * @module
 */
import type { Clock, Files } from "../../base/interfaces.ts";
import {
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

const encoder = new TextEncoder();

/** The log of one subsystem. */
export class MessageLog {
  readonly #subsystem: LogSubsystem;
  readonly #parts: LogParts;
  readonly #output: LogOutput;

  constructor(subsystem: LogSubsystem, parts: LogParts, output: LogOutput) {
    this.#subsystem = subsystem;
    this.#parts = parts;
    this.#output = output;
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

  log(level: LogLevel, message: string, fields: LogFields = {}): void {
    if (!this.isOn(level)) return;
    const { settings, clock, pid } = this.#parts;
    const timeMs = clock.nowMs();
    const entry = {
      level,
      message,
      timeMs,
      pid,
      role: this.#parts.role?.() ?? "M",
      subsystem: this.#subsystem,
      ...Object.keys(fields).length > 0 && { fields },
    };
    const { logFormat, logTimestampFormat, logfile } = settings;
    const line = formatLine(entry, logFormat, logTimestampFormat);
    this.#output.write(logfile, encoder.encode(line), timeMs);
  }

  /** True if messages of this level are written: ask before building an expensive one. */
  isOn(level: LogLevel): boolean {
    const { logLevels, loglevel } = this.#parts.settings;
    return passes(level, logLevels[this.#subsystem] ?? loglevel);
  }
}

/** The logs of all subsystems: each room of the server writes to its own. */
export type Logs = { readonly [subsystem in LogSubsystem]: MessageLog };

/** The log of a server. Its own messages are those of the subsystem `server`. */
export class Log extends MessageLog implements Logs {
  readonly server: MessageLog = this;
  readonly clients: MessageLog;
  readonly commands: MessageLog;
  readonly scripting: MessageLog;
  readonly storage: MessageLog;
  readonly replication: MessageLog;
  readonly migration: MessageLog;
  readonly cluster: MessageLog;
  readonly #output: LogOutput;

  constructor(parts: LogParts) {
    const output = new LogOutput(
      parts.files,
      parts.settings,
      (bytes) => parts.writeStandardOutput(bytes),
      (message) => this.warning(message),
    );
    super("server", parts, output);
    this.#output = output;
    this.clients = new MessageLog("clients", parts, output);
    this.commands = new MessageLog("commands", parts, output);
    this.scripting = new MessageLog("scripting", parts, output);
    this.storage = new MessageLog("storage", parts, output);
    this.replication = new MessageLog("replication", parts, output);
    this.migration = new MessageLog("migration", parts, output);
    this.cluster = new MessageLog("cluster", parts, output);
  }

  /** Closes the file. The next line opens it anew, as is needed after its rotation. */
  close(): void {
    this.#output.close();
  }
}
