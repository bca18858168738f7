/** Applies the options that concern the server itself, at startup and after each change. */

import { ARGUMENTS_MAX } from "../base/limits.ts";
import { humanBytes } from "../framework/info_text.ts";
import { type Config, databasePoliciesProblem } from "../config/mod.ts";
import { ACCESS_LRM } from "../core/mod.ts";
import {
  accessKind,
  type Capacity,
  evictionKind,
  isVolatileOnly,
  secondTierBytes,
  systemBytesMax,
  usesPolicy,
} from "../keyspace/mod.ts";
import type { Logs } from "../monitoring/log/log.ts";
import type { Server } from "./server.ts";

/** Applies an option now, and whenever it changes. */
type Follow = (
  names: Parameters<Config["onChange"]>[0],
  apply: () => void,
) => void;

/** Applies all of these options now, and whenever they change. */
export function followConfiguration(server: Server): void {
  const { config } = server;
  const follow: Follow = (names, apply) => {
    const run = () => {
      apply();
      return null;
    };
    config.onChange(names, run);
    run();
  };
  const { x } = server.core;
  followCommandLogs(server, follow);
  follow([
    "hotkeys-top-k",
    "hotkeys-sampling-percentage",
    "hotkeys-window-seconds",
  ], () => server.hotKeys.configure());
  follow("latency-monitor-threshold", () => {
    server.latency.thresholdMs = config.values.latencyMonitorThreshold;
    server.updateAdmission();
  });
  follow("fast-lane", () => server.updateAdmission());
  follow("rdbcompression", () => {
    x.rdbCompress(config.values.rdbcompression ? 1 : 0);
  });
  follow("sanitize-dump-payload", () => {
    const countsAll = config.values.sanitizeDumpPayload === "yes";
    server.stats.sanitizations.configure(countsAll, x.rdbVerified());
  });
  follow("latency-tracking", () => {
    server.commandStats.isTracking = config.values.latencyTracking;
  });
  follow(
    [
      "maxmemory",
      "first-tier-size",
      "second-tier-size",
      "maxmemory-compression",
    ],
    () => setCapacity(server),
  );
  follow("maxmemory-compression", () => {
    const { maxmemoryCompression, storageEngine } = config.values;
    if (!maxmemoryCompression || storageEngine !== "lsm") return;
    server.log.server.warning(
      "maxmemory-compression has no effect with the LSM engine, which keeps cold keys compressed on disk.",
    );
  });
  follow("maxmemory", () => {
    if (server.engine.evictsToDisk) ensureMemoryLimit(config, server.log);
    server.limitLane(0);
    logLimit(server);
    if (config.values.maxmemory === 0) {
      server.stats.noteExceeded(false, server.clock.monotonicMs());
    }
    server.state.isEvictionBehind = config.values.maxmemory > 0;
    server.clientEviction.configure();
    server.updateAdmission();
  });
  followEviction(server, follow);
  follow("maxmemory-clients", () => {
    server.clientEviction.configure();
    server.updateAdmission();
  });
  follow("requirepass", () => {
    server.access.users.setDefaultPassword(config.values.requirepass);
  });
  follow("proto-max-bulk-len", () => {
    x.parserSetLimits(config.values.protoMaxBulkLen, ARGUMENTS_MAX);
  });
  follow("notify-keyspace-events", () => {
    server.notifications.configure(config.values.notifyKeyspaceEvents);
    server.updateAdmission();
  });
  follow("lazyfree-lazy-expire", () => {
    server.keyspace.lazyExpire = config.values.lazyfreeLazyExpire;
  });
}

/** Fits the tiers to the memory of the machine or container. */
function setCapacity(server: Server): void {
  const { config: { values }, core, keyspace: { capacity } } = server;
  capacity.systemBytes = server.process.memoryLimitBytes();
  const bytesMax = systemBytesMax(capacity.systemBytes, values.maxmemory);
  if (values.storageEngine !== "lsm") capacity.systemBytesMax = bytesMax;
  const compresses = values.maxmemoryCompression &&
    values.storageEngine !== "lsm";
  const secondBytes = compresses ? bytesMax : secondTierBytes(bytesMax);
  core.x.tierConfigure(
    Math.min(secondBytes, values.secondTierSize),
    values.firstTierSize,
  );
  core.x.tierLimit(
    compresses
      ? Math.min(
        capacity.checkedLimit(values.maxmemory),
        Number.MAX_SAFE_INTEGER,
      )
      : 0,
  );
  server.limitLane(0);
}

/** Says so if `maxmemory` is not the limit that applies. */
function logLimit(
  { config, keyspace: { capacity }, log }: Server,
): void {
  const warning = limitWarning(config.values, capacity);
  if (warning !== undefined) log.server.warning(warning);
}

function followCommandLogs(server: Server, follow: Follow): void {
  const { config, commandLogs, commandSizes } = server;
  const { slow, largeRequests, largeReplies, limits } = commandLogs;
  follow([
    "slowlog-max-len",
    "commandlog-large-request-max-len",
    "commandlog-large-reply-max-len",
  ], () => {
    const { values } = config;
    slow.maxLength = values.slowlogMaxLen;
    largeRequests.maxLength = values.commandlogLargeRequestMaxLen;
    largeReplies.maxLength = values.commandlogLargeReplyMaxLen;
    for (const log of [slow, largeRequests, largeReplies]) log.trim();
  });
  follow(["slowlog-entry-max-argc", "slowlog-entry-max-string-len"], () => {
    limits.argumentsMax = config.values.slowlogEntryMaxArgc;
    limits.argumentBytesMax = config.values.slowlogEntryMaxStringLen;
  });
  follow([
    "slowlog-log-slower-than",
    "commandlog-request-larger-than",
    "commandlog-reply-larger-than",
  ], () => {
    commandSizes.update();
    server.updateAdmission();
  });
}

/** Says why `maxmemory` cannot be reached; undefined if it can. */
export function limitWarning(
  { maxmemory, storageEngine }: { maxmemory: number; storageEngine: string },
  capacity: Capacity,
): string | undefined {
  const start = `maxmemory is ${humanBytes(maxmemory)}, but`;
  const system = humanBytes(capacity.systemBytes);
  if (storageEngine === "lsm") {
    if (maxmemory <= capacity.systemBytes) return undefined;
    return `${start} this machine or container has only ${system} of memory.`;
  }
  const bytesMax = Math.min(capacity.systemBytesMax, capacity.dataBytesMax);
  if (maxmemory <= bytesMax) return undefined;
  return `${start} one process holds at most ${
    humanBytes(bytesMax)
  } of data on this machine or container, which has ${system} of memory. maxmemory-policy applies at that limit.`;
}

/** Replaces a `maxmemory` of 0: the engine sizes its cache and its log by that limit. */
export function ensureMemoryLimit(config: Config, log: Logs): void {
  if (config.values.maxmemory !== 0) return;
  log.server.notice(
    "maxmemory is not set, so the LSM engine keeps up to 3 GB in memory.",
  );
  config.assign("maxmemory", ["3gb"]);
}

function followEviction(
  { config, core: { x }, log }: Server,
  follow: Follow,
): void {
  const { values } = config;
  config.onChange("maxmemory-db-policy", () => databasePoliciesProblem(values));
  follow([
    "maxmemory-policy",
    "maxmemory-db-policy",
    "lfu-log-factor",
    "lfu-decay-time",
  ], () => {
    // The change has been refused above, and is about to be rolled back.
    if (databasePoliciesProblem(values) !== null) return;
    const kind = accessKind(values);
    x.setAccessPolicy(kind, values.lfuLogFactor, values.lfuDecayTime);
    x.evictUnsetPolicies();
    for (const [db, policy] of values.maxmemoryDbPolicy) {
      x.evictSetPolicy(
        db,
        evictionKind(policy),
        Number(isVolatileOnly(policy)),
      );
    }
    if (kind !== ACCESS_LRM && usesPolicy(values, "lrm")) {
      log.server.warning(
        "LRM policies act as LRU, because another database uses LRU or LFU, for which reads count as accesses.",
      );
    }
  });
}
