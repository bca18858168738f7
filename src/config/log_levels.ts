import { lowerCase, untilNul } from "../base/byte_string.ts";
import type { Parsed } from "./option_types.ts";

/** From the least important; `nothing` as a threshold silences the log. */
export const LOG_THRESHOLDS = [
  "debug",
  "verbose",
  "notice",
  "warning",
  "nothing",
] as const;

/** The least important messages that are logged. */
export type LogThreshold = typeof LOG_THRESHOLDS[number];

/**
 * Parts of the server whose messages have a level of their own: its
 * subsystems. `server` is all that is in none of them.
 */
export const LOG_SUBSYSTEMS = [
  "server",
  "clients",
  "commands",
  "scripting",
  "storage",
  "replication",
  "migration",
  "cluster",
] as const;

export type LogSubsystem = typeof LOG_SUBSYSTEMS[number];

/** Thresholds of subsystems; for others, `loglevel` holds. */
export type LogLevels = Readonly<Partial<Record<LogSubsystem, LogThreshold>>>;

/** Parses words such as `cluster=debug`. */
export function parseLogLevels(args: readonly string[]): Parsed<LogLevels> {
  const levels: Partial<Record<LogSubsystem, LogThreshold>> = {};
  for (const arg of args) {
    if (arg === "") continue;
    const [name, level, ...rest] = lowerCase(untilNul(arg)).split("=");
    const subsystem = LOG_SUBSYSTEMS.find((one) => one === name);
    if (subsystem === undefined || level === undefined || rest.length > 0) {
      const names = LOG_SUBSYSTEMS.join(", ");
      return {
        error: `must be SUBSYSTEM=LEVEL, where SUBSYSTEM is one of: ${names}`,
      };
    }
    const threshold = LOG_THRESHOLDS.find((one) => one === level);
    if (threshold === undefined) {
      return {
        error: `the level must be one of: ${LOG_THRESHOLDS.join(", ")}`,
      };
    }
    levels[subsystem] = threshold;
  }
  return { value: levels };
}

export function formatLogLevels(levels: LogLevels): string {
  return Object.entries(levels).map((pair) => pair.join("=")).join(" ");
}
