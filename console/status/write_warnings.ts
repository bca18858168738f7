/** The reasons for which a server refuses or delays writes, derived from INFO. */

import { addressOf } from "../cluster/replication.ts";
import { SLOTS } from "../cluster/shards.ts";
import { formatBytes, formatCount } from "../keys/format.ts";
import {
  evictionPolicyOf,
  hasLsmEngine,
  type Info,
  numberOf,
} from "../overview/info.ts";

/** Options by name; empty if the user may not read them. */
export type Options = ReadonlyMap<string, string>;

/** The options that decide whether a state shown by INFO affects writes. */
export const WRITE_OPTIONS = [
  ...["save", "stop-writes-on-bgsave-error", "min-replicas-to-write"],
  ...["replica-serve-stale-data", "cluster-forward"],
] as const;

/** The last observation of a server. */
export interface Observation {
  readonly info: Info;
  readonly options: Options;
  /** Whether the count of OOM errors has grown in the last few seconds. */
  readonly hasRecentOom: boolean;
  /** Whether `evicted_keys` has grown in the last few seconds. */
  readonly isEvicting: boolean;
}

/** One reason, for the banner on every screen. */
export interface WriteWarning {
  /** The effect on clients, such as `Writes are refused`. */
  readonly effect: string;
  /** The cause, and what ends it. */
  readonly cause: string;
}

type Check = (observation: Observation) => WriteWarning | undefined;

const REFUSED = "Writes are refused";

/** Every reason that applies. */
export function writeWarnings(observation: Observation): WriteWarning[] {
  const checks = [loading, cluster, replica, replicas, aof, rdb, memory, pause];
  return checks.flatMap((check: Check) => check(observation) ?? []);
}

/** Whether `WRITE_OPTIONS` matter in this state. A healthy standalone server is not asked. */
export function needsOptions(info: Info): boolean {
  return info.get("cluster_enabled") === "1" ||
    info.get("rdb_last_bgsave_status") === "err" ||
    info.get("master_link_status") === "down" ||
    info.has("min_slaves_good_slaves");
}

/** The warning for a server that has not answered INFO for several seconds. */
export const NOT_RESPONDING: WriteWarning = {
  effect: "The server is not responding",
  cause:
    "clients may be paused (CLIENT PAUSE), a slow command may be running, or the network may be down.",
};

/** The warning for a server that answers INFO with BUSY. */
export const BUSY: WriteWarning = {
  effect: "Reads and writes are refused",
  cause:
    "a script has been running for too long. SCRIPT KILL or FUNCTION KILL stops it.",
};

function loading({ info }: Observation): WriteWarning | undefined {
  if (info.get("loading") !== "1") return undefined;
  const percent = Math.floor(numberOf(info, "loading_loaded_perc"));
  return {
    effect: "Reads and writes are refused",
    cause: `the server is loading its dataset (${percent} %).`,
  };
}

function cluster({ info }: Observation): WriteWarning | undefined {
  if (!info.has("cluster_state")) return undefined;
  const unavailable = SLOTS - numberOf(info, "cluster_slots_ok") -
    numberOf(info, "cluster_slots_pfail");
  const slots = `${formatCount(unavailable)} of ${
    formatCount(SLOTS)
  } hash slots are unavailable`;
  if (info.get("cluster_state") !== "ok") {
    const detail = unavailable > 0 ? ` (${slots})` : "";
    const problem = info.get("cluster_shard_problem");
    const advice = problem ? ` ${problem}.` : "";
    return { effect: REFUSED, cause: `the cluster is down${detail}.${advice}` };
  }
  // With cluster-require-full-coverage no.
  return unavailable > 0
    ? { effect: "Some writes are refused", cause: `${slots}.` }
    : undefined;
}

function replica({ info, options }: Observation): WriteWarning | undefined {
  if (info.get("role") !== "slave") return undefined;
  const master = addressOf(
    info.get("master_host") ?? "",
    info.get("master_port") ?? "",
  );
  if (info.get("cluster_enabled") === "1") {
    return options.get("cluster-forward") !== "no" ? undefined : {
      effect: "Writes are redirected",
      cause: `this node is a replica of ${master}, and cluster-forward is off.`,
    };
  }
  if (info.get("slave_read_only") === "1") {
    return {
      effect: REFUSED,
      cause: `this server is a read-only replica. Write to ${master}.`,
    };
  }
  const isStale = info.get("master_link_status") === "down" &&
    options.get("replica-serve-stale-data") === "no";
  return !isStale ? undefined : {
    effect: "Reads and writes are refused",
    cause:
      `the link to the master ${master} is down, and replica-serve-stale-data is off.`,
  };
}

function replicas({ info, options }: Observation): WriteWarning | undefined {
  // INFO has this field only while a minimum is set, so the minimum is at least 1.
  const good = info.get("min_slaves_good_slaves");
  const required = options.get("min-replicas-to-write");
  if (
    good === undefined || info.get("role") === "slave" ||
    Number(good) >= Number(required ?? 1)
  ) return undefined;
  return {
    effect: REFUSED,
    cause:
      `too few replicas are in sync (${good}, but min-replicas-to-write is ${
        required ?? "higher"
      }).`,
  };
}

function aof({ info }: Observation): WriteWarning | undefined {
  if (info.get("aof_last_write_status") !== "err") return undefined;
  const file = hasLsmEngine(info) ? "write-ahead log" : "append-only file";
  return {
    effect: REFUSED,
    cause: `the ${file} cannot be written. Check the disk and the server log.`,
  };
}

function rdb({ info, options }: Observation): WriteWarning | undefined {
  if (
    info.get("rdb_last_bgsave_status") !== "err" || hasLsmEngine(info) ||
    options.get("save") === "" ||
    options.get("stop-writes-on-bgsave-error") === "no"
  ) return undefined;
  return {
    effect: options.has("save") ? REFUSED : "Writes may be refused",
    cause:
      "the last snapshot failed (stop-writes-on-bgsave-error). Check the disk and the server log, then run BGSAVE.",
  };
}

function memory(observation: Observation): WriteWarning | undefined {
  const cause = memoryFullCause(observation);
  if (cause !== undefined) {
    return { effect: "Writes that need memory are refused", cause };
  }
  // A full heap, the limit on JSON documents, or a write larger than the memory left.
  return !observation.hasRecentOom ? undefined : {
    effect: "Some writes are refused",
    cause:
      "commands have failed with out-of-memory (OOM) errors in the last few seconds.",
  };
}

function memoryFullCause(
  { info, isEvicting }: Observation,
): string | undefined {
  const maxmemory = numberOf(info, "maxmemory");
  if (
    maxmemory === 0 || numberOf(info, "current_eviction_exceeded_time") === 0
  ) return undefined;
  if (hasLsmEngine(info)) {
    // While checkpoints succeed, writes only wait for the next one.
    return info.get("lsm_last_checkpoint_status") === "err"
      ? "memory is full and the last checkpoint failed. Check the disk and the server log."
      : undefined;
  }
  if (numberOf(info, "used_memory") <= maxmemory) return undefined;
  const policy = evictionPolicyOf(info);
  const full = `memory is full (maxmemory is ${formatBytes(maxmemory)})`;
  const remedy = "Delete keys or raise maxmemory.";
  if (policy === "noeviction") {
    return `${full} and the policy is noeviction. ${remedy}`;
  }
  return isEvicting
    ? undefined
    : `${full} and ${policy} finds no key to evict. ${remedy}`;
}

/** Causes by `paused_reason`. */
const PAUSES: Readonly<Record<string, string>> = {
  client_pause: "a client ran CLIENT PAUSE. CLIENT UNPAUSE ends the pause.",
  failover_in_progress: "a failover is in progress.",
  shutdown_in_progress: "the server is shutting down.",
};

function pause({ info }: Observation): WriteWarning | undefined {
  const actions = info.get("paused_actions") ?? "none";
  if (actions === "none") return undefined;
  const reason = info.get("paused_reason") ?? "";
  return {
    effect: `${actions === "write" ? "Writes" : "Reads and writes"} are paused`,
    cause: PAUSES[reason] ?? `${reason}.`,
  };
}
