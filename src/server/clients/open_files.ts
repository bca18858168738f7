/**
 * Descriptors, of which a process may have only so many. Clients must leave those
 * that the server itself needs, or nothing is saved any more once there are many.
 */

import {
  HTTP_CONNECTIONS_MAX,
  MERGED_TABLES_MAX,
  REFUSED_MAX,
} from "../../base/limits.ts";
import type { Config, ConfigValues } from "../../config/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";

/** The runtime: its caches, event queues and threads. Deno 2.9 has 26 to 37. */
const RUNTIME = 48;
/** A thread for sockets: its runtime's queues, its listeners, its line to itself. Deno 2.9 has 9. */
const IO_THREAD = 12;
/** Listeners, logs, and files and directories being written, synced and renamed. */
const FILES = 16;
/** Sockets that are refused or closed, and not let go yet. */
const LEAVING = 16;
/** The LSM store: its lock and manifest, tables being written and copied. */
const STORE_FILES = 16;
/** Tables that look-ups keep open: a share of all descriptors. */
const TABLES_SHARE = 1 / 16;
const TABLES_MIN = 4;
const TABLES_MAX = 8192;
/** Such a table is open for reads through the page cache, and for those past it. */
const TABLE_FILES = 2;

/** Tables of the LSM store that look-ups may keep open where a process may have `limit` files. */
export function openTablesMax(limit: number): number {
  const share = Math.floor(limit * TABLES_SHARE);
  return Math.min(TABLES_MAX, Math.max(TABLES_MIN, share));
}

/** Descriptors that are not for clients where a process may have `limit`. */
function reservedDescriptors(
  limit: number,
  { storageEngine, metricsPort, consolePort, restPort, ioThreads }:
    ConfigValues,
): number {
  // Those that are opened later do without: few servers have so few descriptors.
  const httpPorts = [metricsPort, consolePort, restPort].filter((port) =>
    port > 0
  );
  const reserved = RUNTIME + FILES + LEAVING +
    httpPorts.length * HTTP_CONNECTIONS_MAX +
    (ioThreads > 1 ? ioThreads * IO_THREAD : 0);
  return storageEngine === "lsm"
    ? reserved + STORE_FILES + MERGED_TABLES_MAX +
      TABLE_FILES * openTablesMax(limit)
    : reserved;
}

/** Sockets that clients may have, with those that are about to be refused. */
export function clientSocketsMax(limit: number, values: ConfigValues): number {
  return limit - reservedDescriptors(limit, values) + REFUSED_MAX;
}

/**
 * Unfinished TLS handshakes that the server's thread may have: its share of the
 * descriptors that clients leave free.
 */
export function handshakesMax(
  limit: number,
  values: ConfigValues,
  clientCount: number,
): number {
  const shares = values.ioThreads > 1 ? values.ioThreads + 1 : 1;
  return Math.ceil((clientSocketsMax(limit, values) - clientCount) / shares);
}

/**
 * As Redis: fewer clients where the process may not open enough files. False if
 * there is no room for any, and the log says so.
 */
export function limitClients(
  config: Config,
  log: Logs,
  limit: number,
): boolean {
  const { maxclients } = config.values;
  const reserved = reservedDescriptors(limit, config.values);
  const wanted = maxclients + reserved;
  const possible = limit - reserved;
  config.onChange(
    "maxclients",
    () =>
      config.values.maxclients <= possible
        ? null
        : `The operating system is not able to handle the specified number of clients, try with ${possible}`,
  );
  if (limit >= wanted) return true;
  if (possible < 1) {
    log.clients.warning(
      `The limit of ${limit} open files leaves none for clients. Raise 'ulimit -n' to ${wanted} or more. Exiting.`,
    );
    return false;
  }
  log.clients.warning(
    `maxclients ${maxclients} needs a limit of ${wanted} open files.`,
  );
  log.clients.warning(
    `The limit is ${limit} open files, so maxclients is lowered to ${possible}. Raise 'ulimit -n' to serve more clients.`,
  );
  config.assign("maxclients", [String(possible)]);
  return true;
}
