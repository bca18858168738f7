/** Turns the command line of `serve` into the files of a machine. */

import { DEFAULT_USER } from "../../acl/mod.ts";
import { fromText } from "../../base/byte_string.ts";
import { UsageError } from "../../base/tool_options.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { type Address, addressText } from "../common/address.ts";
import { STORE_PREFIX } from "../common/secret_file.ts";
import {
  type Directive,
  loadConfiguration,
  type NodeSettings,
  readConfiguration,
  withDirectives,
} from "../local_cluster/configuration.ts";
import { FolderError } from "../local_cluster/errors.ts";
import { overrideCatalog } from "../local_cluster/overrides.ts";
import {
  etcdUrl,
  findOwn,
  isAmong,
  isSame,
  listText,
  parseMachines,
  PORT_OFFSETS,
} from "./addresses.ts";
import { clientPassword } from "./credentials.ts";
import { type MachineFacts, type MachineFolder, othersOf } from "./folder.ts";
import type { ServeOptions } from "./options.ts";

const DEFAULT_STORE = "file:";

/** Dependencies of the functions here. */
export interface SetupParts extends Pick<ToolPlatform, "files" | "network"> {
  readonly folder: MachineFolder;
  warn(text: string): void;
}

/** The settings that the command line and its file give, over those of `base`. */
function settingsOf(
  { files }: SetupParts,
  { directives }: ServeOptions,
  base: readonly Directive[] = [],
): NodeSettings {
  const text = withDirectives("", base) + withDirectives("", directives);
  return readConfiguration(files, text);
}

/** What the machine is to be. Changes nothing; throws `UsageError` or `FolderError`. */
export function plannedFacts(
  parts: SetupParts,
  options: ServeOptions,
): MachineFacts {
  const { cluster } = parts.folder;
  cluster.requireKind("serve");
  const saved = cluster.kind === "serve" ? parts.folder.facts : undefined;
  const given = settingsOf(
    parts,
    options,
    saved && [["port", `${saved.own.port}`]],
  );
  const hasEtcd = given.clusterStore === DEFAULT_STORE;
  if (!hasEtcd && given.clusterStore.startsWith(DEFAULT_STORE)) {
    throw new UsageError("Several machines need etcd as their cluster-store");
  }
  if (given.tlsCluster || given.tlsReplication) {
    throw new UsageError(
      "serve cannot use tls-cluster or tls-replication, because it reaches the other machines without TLS. Configure the nodes yourself, and use aikv-cluster apply",
    );
  }
  const [machines, leaving = []] = (["machines", "replace"] as const).map((
    name,
  ) =>
    options[name] === undefined
      ? undefined
      : parseMachines(`--${name}`, options[name], given.port)
  );
  if (saved?.hasJoined) {
    return joinedFacts(parts, saved, given, machines, leaving);
  }
  if (machines === undefined) {
    throw new UsageError(
      "serve requires --machines, such as --machines 10.0.0.1,10.0.0.2,10.0.0.3",
    );
  }
  const { port, clusterAnnounceIp } = given;
  const own = findOwn(parts.network, machines, port, clusterAnnounceIp);
  const replaced = leaving.filter((one) => !isSame(one, own));
  const both = replaced.find((one) => isAmong(machines, one));
  if (both !== undefined) {
    throw new UsageError(
      `${addressText(both)} cannot be in both --machines and --replace`,
    );
  }
  // After the loss of its disk, it could not know that others have joined it.
  if (machines.length + replaced.length === 1) {
    throw new UsageError("--machines must list the other machines too");
  }
  return { hasEtcd, own, machines, hasJoined: false, leaving: replaced };
}

/** A unit keeps its command line while the cluster's machines change, so that may be out of date. */
function joinedFacts(
  { folder, warn }: SetupParts,
  saved: MachineFacts,
  given: NodeSettings,
  machines: readonly Address[] | undefined,
  leaving: readonly Address[],
): MachineFacts {
  const { own, hasEtcd } = saved;
  const host = given.clusterAnnounceIp ?? own.host;
  if (!isSame(own, { host, port: given.port })) {
    throw new FolderError(
      `${folder.path} belongs to ${
        addressText(own)
      }. For another address, use an empty --dir and --replace.`,
    );
  }
  if (hasEtcd && given.clusterStore !== DEFAULT_STORE) {
    throw new FolderError(
      `The cluster in ${folder.path} runs its own etcd: remove cluster-store.`,
    );
  }
  const isStale = machines?.some((one) => !isAmong(saved.machines, one)) ||
    leaving.some((one) => !isSame(one, own) && isAmong(saved.machines, one));
  if (isStale) {
    warn(
      `The machines are ${
        listText(saved.machines)
      }. --machines and --replace count only on a new machine.`,
    );
  }
  return saved;
}

/**
 * Whether a machine that has never joined was last started with another list. etcd derives its
 * cluster's ID from the first list that it gets, and then talks to no member with another.
 */
export function hasWrongEtcd(
  folder: MachineFolder,
  { hasJoined, machines }: MachineFacts,
): boolean {
  if (hasJoined || folder.cluster.kind !== "serve") return false;
  const before = folder.facts.machines;
  return before.length !== machines.length ||
    before.some((one) => !isAmong(machines, one));
}

/** Writes the facts and the node's configuration. Throws `FolderError` or `ConfigurationError`. */
export function configure(
  parts: SetupParts,
  options: ServeOptions,
  facts: MachineFacts,
  secrets: readonly string[],
): void {
  const { files, folder, warn } = parts;
  const { cluster } = folder;
  if (hasWrongEtcd(folder, facts)) folder.removeEtcdData();
  folder.facts = facts;
  const given = settingsOf(parts, options);
  if (!facts.hasJoined || !folder.hasDefaults) {
    const text = withDirectives("", options.directives);
    const { users } = loadConfiguration(files, text).directives;
    // Protected mode would refuse the other machines.
    const needsPassword = given.protectedMode && given.requirepass === null &&
      given.aclfile === "" && !users.some(([name]) => name === DEFAULT_USER);
    const password = needsPassword ? clientPassword(secrets[0]) : undefined;
    folder.writeDefaults(defaultsOf(facts, password));
  }
  const [secret, alternate = ""] = secrets.map(fromText);
  const directives: Directive[] = [
    ...options.directives,
    ["cluster-announce-ip", facts.own.host],
    ["cluster-secret", secret],
    ["cluster-secret-alternate", alternate],
  ];
  // Includes replace the saved ones, which a machine that has joined keeps otherwise.
  if (!facts.hasJoined || directives.some(([name]) => name === "include")) {
    directives.unshift(["include", fromText(folder.defaultsPath)]);
  }
  if (!facts.hasJoined) {
    // An earlier attempt may have copied another password there.
    directives.push(["masterauth", given.masterauth ?? ""]);
    directives.push(["cluster-shared-port", `${given.clusterSharedPort}`]);
  }
  if (facts.hasEtcd) directives.push(["cluster-store", storeOf(folder, facts)]);
  cluster.configure(
    { nodes: 1, replicas: 0, isInBackground: false, directives },
    1,
  );
  overrideCatalog(files, cluster.nodes, options.directives).forEach(warn);
}

function defaultsOf(
  { own }: MachineFacts,
  password: string | undefined,
): string {
  return `# The defaults of aikv-cluster serve. Its options and its configuration file override them.
port ${own.port}
logfile server.log
appendonly yes
cluster-forward yes
cluster-direct-port-offset 0
cluster-sentinel-port ${own.port + PORT_OFFSETS.sentinel}
${password === undefined ? "" : `requirepass ${password}\n`}`;
}

/** The node asks its own machine's member first, which fails only together with it. */
function storeOf(folder: MachineFolder, facts: MachineFacts): string {
  const hosts = [facts.own, ...othersOf(facts)]
    .map((one) => new URL(etcdUrl(one, "etcd")).host);
  const query = Object.entries(folder.tlsPaths).map(([name, path]) =>
    `${name}=${encodeURIComponent(path).replaceAll("%2F", "/")}`
  );
  return `etcds://${hosts.join()}/${STORE_PREFIX}?${query.join("&")}`;
}
