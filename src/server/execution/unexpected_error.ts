/**
 * Errors between a master and a replica, or in a log: nobody expects a reply there,
 * so that an error means that two copies of the data may differ.
 */

import type { Config } from "../../config/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type { ServerStats } from "../../monitoring/stats/stats.ts";

/** Tells the log that `self` has an error for `peer`; returns the error as it was logged. */
export function noteUnexpectedError(
  { config, log, stats }: {
    readonly config: Config;
    readonly log: Logs;
    readonly stats: ServerStats;
  },
  self: "master" | "replica" | "server",
  peer: "master" | "replica" | "AOF-loading-client",
  problem: string,
  command: string,
): string {
  stats.unexpectedErrors++;
  // All but the code of an error may quote arguments.
  const shown = config.values.hideUserDataFromLog
    ? `${problem.split(" ", 1)[0]} *redacted*`
    : problem;
  log.commands.warning(
    `== CRITICAL == This ${self} is sending an error to its ${peer}: '${shown}' after processing the command '${command}'`,
  );
  return shown;
}
