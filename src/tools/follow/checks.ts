/** Whether one server can take the place of another, from what both tell of themselves. */

import { toText } from "../../base/byte_string.ts";
import { DATA_TYPES } from "../../types/registry.ts";
import type { Address } from "../common/address.ts";
import type { Info } from "../common/server.ts";
import { count, megabytes } from "../common/words.ts";
import { checkDatatypes, checkStreamLink } from "./datatypes.ts";
import type { ServerFacts } from "./facts.ts";
import { type Finding, type Found, KINDS, risk, stop } from "./finding.ts";
import { checkDocuments } from "./json_format.ts";
import { isLoopback } from "./link.ts";
import { checkModules } from "./modules.ts";
import type { MovingOptions } from "./options.ts";
import { checkPermissions } from "./permissions.ts";

type Check = (
  from: ServerFacts,
  to: ServerFacts,
  options: MovingOptions,
) => Found;

/** The limit of a release that reports none: a heap of 4 GiB without its headroom. */
const AIKV_MEMORY_BYTES_MAX = 2 ** 32 - 2 ** 28;
/** Settings that clients notice, and those that keep data. */
const COPIED_SETTINGS = [
  ...["maxmemory", "maxmemory-policy", "maxclients", "timeout"],
  ...["appendonly", "appendfsync", "save", "notify-keyspace-events"],
  ...["client-output-buffer-limit", "min-replicas-to-write"],
];
/** Redis replicates a command that creates a key of these types without their effect. */
const TYPE_DEFAULTS = /^(?:bf|cf|ts)-(?!num-threads|libmr)/;
/** Redis 8.12 replicates JSON writes without the paths that this option has created for them. */
const DEEP_PATHS = "json-auto-create-deep-paths";
/** The line of `ACL LIST` for a default user that is disabled or has a password. */
const LOCKED_DEFAULT_USER = /^user default (off|.* #[\da-f]{64})( |$)/;
const NOTHING: Found = [];

/** Results of all checks, the gravest first. */
export function check(
  from: ServerFacts,
  to: ServerFacts,
  options: MovingOptions,
): Found {
  return CHECKS.flatMap((one) => one(from, to, options))
    .toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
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

function checkIdentity(
  { info: from }: ServerFacts,
  { info: to }: ServerFacts,
  options: MovingOptions,
): Found {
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
  return NOTHING;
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
  if (from.number("cluster_enabled")) {
    return stop(
      "The old server is a cluster node, which a standalone server cannot replace. " +
        "Start the new server with --cluster-enabled yes and assign it all slots: CLUSTER ADDSLOTSRANGE 0 16383.",
    );
  }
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
    found.push({
      kind: "note",
      text: `The old server is itself a replica of ${master}.`,
    });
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

function checkReplacing(
  { info: from }: ServerFacts,
  { info: to }: ServerFacts,
  options: MovingOptions,
): Found {
  return !isFollowing(from, to, options.from)
    ? checkKeys(to, options)
    : NOTHING;
}

/** Keys and functions that would be lost. */
export function checkKeys(to: Info, { isReplacing }: MovingOptions): Found {
  const libraries = to.number("number_of_libraries");
  if (to.keys + libraries === 0 || isReplacing) return NOTHING;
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
  if (highest < databases) return NOTHING;
  return stop(
    `The old server uses database ${highest}, but the new one has only ${databases} databases. ` +
      `Start the new one with --databases ${
        fromSettings.get("databases") ?? highest + 1
      }.`,
  );
}

function checkMemory(from: ServerFacts, to: ServerFacts): Found {
  return checkMemoryOf(from, to, 1);
}

/** Whether the data have room in so many servers, of which the facts are the sum. */
export function checkMemoryOf(
  { info: from }: ServerFacts,
  { info: to, settings: toSettings }: ServerFacts,
  serverCount: number,
): Found {
  // Without a figure of its own for data, all that is used. Files of the LSM engine are compressed.
  const dataBytes = Math.max(
    from.number("used_memory_dataset") || from.number("used_memory"),
    from.number("lsm_file_bytes"),
  );
  const isInMemory = to.isAikv && toSettings.get("storage-engine") !== "lsm";
  const ownLimitBytes = to.number("aikv_maxmemory_effective") ||
    AIKV_MEMORY_BYTES_MAX * serverCount;
  const limitBytes = Math.min(
    to.number("maxmemory") || Infinity,
    isInMemory ? ownLimitBytes : Infinity,
    to.isAikv ? Infinity : to.number("total_system_memory") || Infinity,
  );
  if (dataBytes <= limitBytes) return NOTHING;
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
export function checkData(
  { info: from }: ServerFacts,
  { info: to }: ServerFacts,
): Found {
  const found: Finding[] = [];
  if (!from.isAikv) found.push(...checkModules(from, to, DATA_TYPES));
  else if (!to.isAikv) found.push(...checkForRedis(to));
  const isUntried = from.isValkey
    ? from.isValkeySince(9, 2)
    : !from.isAikv && from.isSince(8, 9);
  if (isUntried && to.isAikv) {
    found.push(...risk(
      "version",
      `${from.product} is newer than Redis 8.8 and Valkey 9.1, which AiKv is tested with. ` +
        "Replication will fail if it sends data or commands that AiKv does not support.",
    ));
  }
  return found;
}

/** Data of AiKv's that Redis does not have. */
function checkForRedis(to: Info): Found {
  const found: Finding[] = [];
  if (!to.isSince(7, 0)) {
    found.push(...stop(
      `${to.product} cannot read AiKv's snapshots, which require Redis 7.0 or later.`,
    ));
  }
  return found;
}

/** Whatever a replica is not sent. Functions are part of the data. */
export function checkSurroundings(
  from: ServerFacts,
  to: ServerFacts,
  { isSwitching }: MovingOptions,
): Found {
  const found: Finding[] = [];
  // Until the cutover, users can still be added.
  const atCutover = isSwitching ? { risk: "users" } as const : {};
  const nameOf = (line: string) => line.split(" ")[1];
  const known = new Set(to.users.map(nameOf));
  const missing = from.users.map(nameOf).filter((name) => !known.has(name));
  if (missing.length > 0) {
    found.push({
      kind: "copy",
      text: `ACL users missing on the new server: ${
        toText(missing.join(", "))
      }`,
      ...atCutover,
    });
  }
  found.push(
    ...checkPermissions(from.users, from.categories, to.categories, to.users)
      .map((one) => ({ ...one, ...atCutover })),
  );
  const hasPassword = ({ settings, users }: ServerFacts) =>
    (settings.get("requirepass") ?? "") !== "" ||
    users.some((line) => LOCKED_DEFAULT_USER.test(line));
  const isKnown = to.settings.size + to.users.length > 0;
  if (hasPassword(from) && isKnown && !hasPassword(to)) {
    found.push({
      kind: "copy",
      text: "requirepass: the new server has no password",
      risk: "users",
    });
  }
  if (
    from.settings.get(DEEP_PATHS) === "yes" &&
    to.settings.get(DEEP_PATHS) !== "yes"
  ) {
    found.push(...stop(
      `The old server has ${DEEP_PATHS} yes, so the new one would lose JSON writes below a missing path. ` +
        "Restart the old one without that option, or migrate with an RDB file.",
    ));
  }
  const defaults = [...from.settings.keys()]
    .filter((name) => TYPE_DEFAULTS.test(name)).sort();
  for (const name of [...COPIED_SETTINGS, ...defaults]) {
    const old = from.settings.get(name);
    const present = to.settings.get(name);
    if (old === undefined || present === undefined || old === present) continue;
    const text = toText(
      `${name}: "${old}" on the old server, "${present}" on the new one`,
    );
    if (defaults.includes(name) && !from.info.isAikv) {
      const effect = "Keys that are created during the migration would differ";
      found.push(...risk("defaults", `${text}. ${effect}.`));
    } else found.push({ kind: "copy", text });
  }
  return found;
}

const CHECKS: readonly Check[] = [
  checkIdentity,
  checkCommands,
  checkRoles,
  checkReplacing,
  checkDatabases,
  checkMemory,
  checkData,
  checkDocuments,
  checkDatatypes,
  checkStreamLink,
  checkSurroundings,
];
