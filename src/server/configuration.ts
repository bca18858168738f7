/** Has the parts of the server follow the options that concern them. */

import type { Clock } from "../base/interfaces.ts";
import { ARGUMENTS_MAX } from "../base/limits.ts";
import { humanBytes } from "../framework/info_text.ts";
import { limitWarning } from "../admin/commands/memory_doctor.ts";
import type { Config } from "../config/mod.ts";
import type { Core } from "../core/mod.ts";
import {
  accessKind,
  type Keyspace,
  secondTierBytes,
  systemBytesMax,
} from "../keyspace/mod.ts";
import type { CommandLogs } from "../monitoring/stats/command_log.ts";
import type { LatencyMonitor } from "../monitoring/stats/latency.ts";
import type { Logs } from "../monitoring/log/log.ts";
import type { CommandStats, ServerStats } from "../monitoring/stats/stats.ts";
import type { Notifications } from "../pubsub/mod.ts";
import type { ClientEviction } from "./clients/client_eviction.ts";
import { ensureMemoryLimit } from "../persistence/node/lsm_engine.ts";
import type { Access } from "./execution/access.ts";
import type { CommandSizes } from "./execution/command_sizes.ts";
import type { JsonDocuments } from "../json/mod.ts";
import { JSON_OPTIONS } from "../types/json/options.ts";
import { DATA_TYPES } from "../types/registry.ts";

/** Parts of the server that options change. */
export interface ConfiguredParts {
  readonly core: Core;
  readonly config: Config;
  readonly clock: Clock;
  readonly log: Logs;
  readonly process: { memoryLimitBytes(): number };
  readonly access: Access;
  readonly clientEviction: ClientEviction;
  readonly keyspace: Keyspace;
  readonly json: JsonDocuments;
  readonly notifications: Notifications;
  readonly latency: LatencyMonitor;
  readonly commandLogs: CommandLogs;
  readonly commandSizes: CommandSizes;
  readonly hotKeys: { configure(): void };
  readonly stats: ServerStats;
  readonly commandStats: CommandStats;
  /** The LSM engine, once it is open. */
  readonly engine: unknown;
  isEvictionBehind: boolean;
  limitLane(bytes: number): void;
  updateLane(): void;
}

/** Applies an option now, and whenever it changes. */
type Follow = (
  names: Parameters<Config["onChange"]>[0],
  apply: () => void,
) => void;

/** Applies all of these options now, and whenever they change. */
export function followConfiguration(parts: ConfiguredParts): void {
  const { config } = parts;
  const follow: Follow = (names, apply) => {
    const run = () => {
      apply();
      return null;
    };
    config.onChange(names, run);
    run();
  };
  const { x } = parts.core;
  follow(
    [
      "min-replicas-to-write",
      "min-replicas-max-lag",
      "replica-read-only",
      "replica-serve-stale-data",
    ],
    () => parts.updateLane(),
  );
  followCommandLogs(parts, follow);
  followJsonCache(parts, follow);
  follow([
    "hotkeys-top-k",
    "hotkeys-sampling-percentage",
    "hotkeys-window-seconds",
  ], () => parts.hotKeys.configure());
  follow("latency-monitor-threshold", () => {
    parts.latency.thresholdMs = config.values.latencyMonitorThreshold;
    parts.updateLane();
  });
  follow(
    ["cluster-forward", "cluster-slot-stats-enabled"],
    () => parts.updateLane(),
  );
  follow(
    ["save", "stop-writes-on-bgsave-error"],
    () => parts.updateLane(),
  );
  follow("rdbcompression", () => {
    x.rdbCompress(config.values.rdbcompression ? 1 : 0);
  });
  follow("sanitize-dump-payload", () => {
    const countsAll = config.values.sanitizeDumpPayload === "yes";
    parts.stats.sanitizations.configure(countsAll, x.rdbVerified());
  });
  follow("latency-tracking", () => {
    parts.commandStats.isTracking = config.values.latencyTracking;
  });
  follow(
    ["maxmemory", "first-tier-size", "second-tier-size"],
    () => setCapacity(parts),
  );
  follow("maxmemory", () => {
    if (parts.engine !== undefined) ensureMemoryLimit(config, parts.log);
    parts.limitLane(0);
    logLimit(parts);
    if (config.values.maxmemory === 0) {
      parts.stats.noteExceeded(false, parts.clock.monotonicMs());
    }
    parts.isEvictionBehind = config.values.maxmemory > 0;
    parts.clientEviction.configure();
    parts.updateLane();
  });
  follow(["maxmemory-policy", "lfu-log-factor", "lfu-decay-time"], () => {
    const { maxmemoryPolicy, lfuLogFactor, lfuDecayTime } = config.values;
    x.setAccessPolicy(
      accessKind(maxmemoryPolicy),
      lfuLogFactor,
      lfuDecayTime,
    );
    x.evictReset();
  });
  follow("maxmemory-clients", () => {
    parts.clientEviction.configure();
    parts.updateLane();
  });
  follow("requirepass", () => {
    parts.access.users.setDefaultPassword(config.values.requirepass);
  });
  follow("proto-max-bulk-len", () => {
    x.parserSetLimits(config.values.protoMaxBulkLen, ARGUMENTS_MAX);
  });
  for (const type of DATA_TYPES) type.followOptions?.(config, x);
  follow("notify-keyspace-events", () => {
    parts.notifications.configure(config.values.notifyKeyspaceEvents);
    parts.updateLane();
  });
  follow("lazyfree-lazy-expire", () => {
    parts.keyspace.lazyExpire = config.values.lazyfreeLazyExpire;
  });
}

/** Fits the tiers to the memory of the machine or container. */
function setCapacity(parts: ConfiguredParts): void {
  const { config: { values }, core, keyspace: { capacity } } = parts;
  capacity.systemBytes = parts.process.memoryLimitBytes();
  const bytesMax = systemBytesMax(capacity.systemBytes, values.maxmemory);
  if (values.storageEngine !== "lsm") capacity.systemBytesMax = bytesMax;
  core.x.tierConfigure(
    Math.min(secondTierBytes(bytesMax), values.secondTierSize),
    values.firstTierSize,
  );
  parts.limitLane(0);
}

/** Says so if `maxmemory` is not the limit that applies. */
function logLimit(
  { config, keyspace: { capacity }, log }: ConfiguredParts,
): void {
  const warning = limitWarning(config.values, capacity);
  if (warning !== undefined) log.server.warning(warning);
  else if (config.values.maxmemory > capacity.jsonBytesMax) {
    log.server.notice(
      `Expanded JSON documents are limited to ${
        humanBytes(capacity.jsonBytesMax)
      }, which is less than maxmemory.`,
    );
  }
}

function followJsonCache(
  { config, json }: ConfiguredParts,
  follow: Follow,
): void {
  const apply = (): void => {
    const { jsonCacheSize } = config.valuesOf(JSON_OPTIONS);
    json.trees.configure(jsonCacheSize, config.values.maxmemory);
  };
  follow("maxmemory", apply);
  config.follow(JSON_OPTIONS, apply);
}

function followCommandLogs(parts: ConfiguredParts, follow: Follow): void {
  const { config, commandLogs, commandSizes } = parts;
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
    parts.updateLane();
  });
}
