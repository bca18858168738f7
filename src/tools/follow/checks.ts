/** Whether one server can take the place of another, from what both tell of themselves. */

import { DATA_TYPES } from "../../types/registry.ts";
import { type Address, isLoopback } from "../common/address.ts";
import type { Info } from "../common/server.ts";
import { count, megabytes } from "../common/words.ts";
import { checkDatatypes, checkStreamLink } from "./datatypes.ts";
import type { BriefFacts, ServerFacts } from "./facts.ts";
import {
  type Finding,
  type Found,
  gravestFirst,
  note,
  risk,
  stop,
} from "./finding.ts";
import { checkDocuments } from "./json_format.ts";
import { checkModules } from "./modules.ts";
import type { MovingOptions } from "./options.ts";
import { checkUsers } from "./permissions.ts";
import { checkSettings, checkUncopied } from "./settings.ts";

/** Results of all checks, the gravest first. */
export function check(
  from: ServerFacts,
  to: ServerFacts,
  options: MovingOptions,
): Found {
  return gravestFirst([
    ...checkIdentity(from.info, to.info, options),
    ...checkCommands(from, to),
    ...checkRoles(from, to, options),
    ...isFollowing(from.info, to.info, options.from)
      ? []
      : checkKeys(to.info, options),
    ...checkDatabases(from, to),
    ...checkMemory(from, to),
    ...checkData(from.info, to.info),
    ...checkStreamLink(from, to),
    ...checkCutover(from, to, options),
  ]);
}

/**
 * Whether a server follows another one already, whose address it may have been
 * given. A link that is up tells by its history, since each side may know the other
 * by several addresses.
 */
export function isFollowing(
  master: Info,
  replica: Info,
  { host, port }: Address,
): boolean {
  if (replica.get("role") !== "slave") return false;
  const isLinked = replica.get("master_link_status") === "up";
  if (master.get("role") === "master" && isLinked) {
    return master.get("master_replid") === replica.get("master_replid");
  }
  return replica.get("master_host") === host &&
    replica.number("master_port") === port;
}

function checkIdentity(from: Info, to: Info, options: MovingOptions): Found {
  if (from.get("run_id") === to.get("run_id")) {
    return stop("--from and --to are the same server.");
  }
  if (
    isLoopback(options.from.host) && !isLoopback(options.to.host) &&
    !isFollowing(from, to, options.from)
  ) {
    return stop(
      `--from is ${options.from.host}, a loopback address that the new server cannot use. ` +
        "Specify an address at which the new server can reach the old one.",
    );
  }
  return [];
}

/** Commands that moving needs, and providers may forbid. */
function checkCommands(from: ServerFacts, to: ServerFacts): Found {
  const tellOf = (whose: string, refusals: readonly (readonly string[])[]) =>
    `The ${whose} server does not allow ${
      refusals.map(([name, reason]) => `${name} ("${reason}")`).join(" and ")
    }.`;
  const forFollowing = [...from.refusals].filter(([name]) => name === "PSYNC");
  const forSwitching = [...from.refusals].filter(([name]) => name !== "PSYNC");
  const found: Finding[] = [];
  if (forFollowing.length > 0) {
    found.push(...stop(
      `${tellOf("old", forFollowing)} It cannot be replicated; see ` +
        "docs/operating/migrating-from-redis.md for other methods.",
    ));
  } else if (forSwitching.length > 0) {
    found.push(...stop(
      `${
        tellOf("old", forSwitching)
      } --switch cannot work without that. Instead, run without --switch, ` +
        "stop your clients once the servers are in sync, and send REPLICAOF NO ONE to the new server.",
    ));
  }
  if (to.refusals.size > 0) {
    found.push(...stop(tellOf("new", [...to.refusals])));
  }
  return found;
}

function checkRoles(
  { info: from, sentinels }: ServerFacts,
  { settings }: ServerFacts,
  options: MovingOptions,
): Found {
  const found: Finding[] = [];
  if (from.get("role") === "slave") {
    const master = `${from.get("master_host")}:${from.get("master_port")}`;
    if (from.get("master_link_status") !== "up") {
      return stop(
        `The old server is itself a replica of ${master} and may be missing data, because its link is down.`,
      );
    }
    if (options.isSwitching) {
      return stop(
        `The old server is itself a replica of ${master}. Use that master as --from.`,
      );
    }
    found.push(...note(`The old server is itself a replica of ${master}.`));
  }
  if (options.isSwitching && !from.isSince(6, 2)) {
    found.push(...stop(
      `--switch pauses writes briefly, which requires Redis 6.2 or later; the old server is ${from.product}. ` +
        "Stop your clients, wait until the replication lag is zero, and send REPLICAOF NO ONE to the new server.",
    ));
  }
  if (options.isSwitching && sentinels > 0) {
    found.push(...risk(
      "sentinel",
      `${count(sentinels, "Sentinel")} would treat the cutover as a failure. ` +
        "Remove the old server from Sentinel first (SENTINEL REMOVE), and monitor the new one afterwards.",
    ));
  }
  if (settings.get("replica-read-only") === "no") {
    found.push(...risk(
      "writable-replica",
      "The new server accepts writes as a replica, so its data may diverge. " +
        "Run CONFIG SET replica-read-only yes on it.",
    ));
  }
  return found;
}

/** Keys and functions that would be lost. */
export function checkKeys(to: Info, { isReplacing }: MovingOptions): Found {
  const libraries = to.number("number_of_libraries");
  if (to.keys + libraries === 0 || isReplacing) return [];
  return stop(
    `The new server has ${
      to.keys > 0
        ? count(to.keys, "key")
        : count(libraries, "function library", "function libraries")
    }, which replication will delete. ` +
      "To confirm, add --replace.",
  );
}

/** Number of the last database with keys; -1 if there are none. */
export function highestDatabase(info: Info): number {
  return Math.max(-1, ...info.databases);
}

function checkDatabases(
  { info: from, settings: fromSettings }: ServerFacts,
  { settings: toSettings }: ServerFacts,
): Found {
  const highest = highestDatabase(from);
  const databases = Number(toSettings.get("databases") ?? Infinity);
  if (highest < databases) return [];
  return stop(
    `The old server uses database ${highest}, but the new one has only ${databases} databases. ` +
      `Start the new one with --databases ${
        fromSettings.get("databases") ?? highest + 1
      }.`,
  );
}

/** Whether the data fit in the new server, or in the masters of which the facts are the sum. */
export function checkMemory(
  { info: from }: ServerFacts,
  { info: to, settings: toSettings }: ServerFacts,
): Found {
  // Without a figure of its own for data, all that is used. Files of the LSM engine are compressed.
  const dataBytes = Math.max(
    from.number("used_memory_dataset") || from.number("used_memory"),
    from.number("lsm_file_bytes"),
  );
  const isInMemory = to.isAikv && toSettings.get("storage-engine") !== "lsm";
  const ownLimitBytes = to.number("aikv_maxmemory_effective") || Infinity;
  const limitBytes = Math.min(
    to.number("maxmemory") || Infinity,
    isInMemory ? ownLimitBytes : Infinity,
    to.isAikv ? Infinity : to.number("total_system_memory") || Infinity,
  );
  if (dataBytes <= limitBytes) return [];
  return risk(
    "memory",
    `The old server has ${
      megabytes(dataBytes)
    } of data, but the new one can hold only ${megabytes(limitBytes)}. ` +
      (isInMemory && limitBytes !== to.number("maxmemory")
        ? "Give it more memory, or start it with --storage-engine lsm to keep the data on disk."
        : "Raise its maxmemory or use a larger machine."),
  );
}

/** Data that one of the servers does not know. */
export function checkData(from: Info, to: Info): Found {
  if (from.isAikv) {
    return to.isAikv || to.isSince(7, 0) ? [] : stop(
      `${to.product} cannot read AiKv's snapshots, which require Redis 7.0 or later.`,
    );
  }
  const isUntried = from.isValkey
    ? from.isValkeySince(9, 2)
    : from.isSince(8, 9);
  const found = [...checkModules(from, to, DATA_TYPES)];
  if (isUntried && to.isAikv) {
    found.push(...risk(
      "version",
      `${from.product} is newer than Redis 8.8 and Valkey 9.1, which AiKv is tested with. ` +
        "Replication will fail if it sends data or commands that AiKv does not support.",
    ));
  }
  return found;
}

/** Data that the new server would refuse, convert or drop. */
export function checkDataKinds(from: BriefFacts, to: BriefFacts): Found {
  return [...checkDocuments(from, to), ...checkDatatypes(from, to)];
}

/** The checks that are repeated before the cutover, since their subjects change during replication. */
export function checkCutover(
  from: ServerFacts,
  to: ServerFacts,
  options: MovingOptions,
): Found {
  return [
    ...checkDataKinds(from, to),
    ...checkUsers(from, to, options),
    ...checkSettings(from, to),
    ...checkUncopied(from, to),
  ];
}
