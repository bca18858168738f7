/** Turns the command line of `start` or `serve` into the files of a machine. */

import { BUS_PORT_DISTANCE } from "../../base/address.ts";
import { UsageError } from "../../base/tool_options.ts";
import { entryNodeCount } from "../../cluster/entry_nodes.ts";
import {
  addressOfMachine,
  checkBind,
  findOwn,
  localHost,
  parseMachines,
  PORT_OFFSETS,
} from "./addresses.ts";
import {
  type Directive,
  type NodeSettings,
  readConfiguration,
  withDirectives,
} from "./configuration.ts";
import { FolderError } from "./errors.ts";
import { type Facts, localFacts } from "./facts.ts";
import type { MachineFolder } from "./folder.ts";
import { basePortOf, checkPorts, sharedPortOf } from "./node_files.ts";
import type { ServeOptions, StartOptions } from "./options.ts";
import { overrideCatalog } from "./overrides.ts";
import type { CommandParts } from "./parts.ts";
import {
  firstPlan,
  LOCAL,
  type MachineName,
  nodeName,
  numberOf,
  numbersOn,
  type Plan,
  REPLICAS,
  union,
  without,
  withRequest,
} from "./plan.ts";

/** Dependencies of the functions here. */
export type SetupParts = Pick<CommandParts, "files" | "network" | "warn">;

/** What a machine is to be. Finding that out changes nothing. */
export interface Setup {
  readonly facts: Facts;
  /** Those of the first node. */
  readonly settings: NodeSettings;
  /** The settings that the nodes' configuration may override. */
  readonly defaults: readonly Directive[];
  readonly directives: readonly Directive[];
}

const DEFAULTS: readonly Directive[] = [
  ["logfile", "server.log"],
  ["appendonly", "yes"],
  ["cluster-forward", "yes"],
  ["cluster-direct-port-offset", `${PORT_OFFSETS.direct}`],
];
const FILE_STORE = "file:";

function numbersOf(folder: MachineFolder): number[] {
  return folder.isUsed ? folder.numbers : [1];
}

/** Adds the shared port. It follows `--port`, or two clusters might share their clients. */
function withSharedPort(
  { files }: SetupParts,
  directives: readonly Directive[],
  settings: NodeSettings,
  isNew: boolean,
): readonly Directive[] {
  const has = (option: string): boolean =>
    directives.some(([name]) => name === option);
  const given = readConfiguration(files, withDirectives("", directives));
  const isWanted = isNew || has("port") && settings.clusterSharedPort !== 0;
  return !isWanted || has("cluster-shared-port") || given.clusterSharedPort > 0
    ? directives
    : [...directives, sharedPortOf(settings)];
}

/** Throws {@linkcode FolderError} or `ConfigurationError`. */
export function planStart(
  parts: SetupParts,
  folder: MachineFolder,
  options: StartOptions,
  cores: number,
): Setup {
  const saved = folder.isUsed ? folder.facts : undefined;
  if (saved !== undefined && saved.own !== LOCAL) {
    throw new FolderError(
      `${folder.path} belongs to aikv-cluster serve. Use a different --dir.`,
    );
  }
  // A folder that has lost all its configuration must not start with the defaults.
  if (saved !== undefined) folder.nodeFiles.requireAny(folder.numbers);
  const settings = folder.nodeFiles
    .preview(numbersOf(folder), options.directives, DEFAULTS);
  if (localHost(parts.network, settings.bind) !== "127.0.0.1") {
    throw new FolderError(
      "--bind must include 127.0.0.1, at which the nodes of start meet.",
    );
  }
  if (settings.port === 0) {
    throw new FolderError(
      "--port cannot be 0, because the nodes of start use it among themselves. For TLS clients, set --tls-port in addition to --port.",
    );
  }
  const { replicas = 0, nodes = defaultNodeCount(cores, replicas) } = options;
  if (saved === undefined && nodes <= replicas) {
    throw new FolderError(
      `A master with ${replicas} replicas requires --nodes ${
        replicas + 1
      } or more.`,
    );
  }
  const facts = saved
    ? { ...saved, plan: withNodes(saved.plan, options) }
    : localFacts(nodes, replicas);
  checkPorts(settings, facts.plan.change?.nodes ?? facts.plan.nodes.length);
  const directives = withSharedPort(
    parts,
    options.directives,
    settings,
    !saved,
  );
  return { facts, settings, defaults: DEFAULTS, directives };
}

/** Asks for the nodes that `start` is to add. Throws {@linkcode FolderError}. */
export function withNodes(plan: Plan, options: StartOptions): Plan {
  const count = plan.change?.nodes ?? plan.nodes.length;
  const { nodes = count, replicas = plan.replicas } = options;
  if (replicas !== plan.replicas) {
    throw new FolderError(
      `This cluster has --replicas ${plan.replicas}. To change that, run aikv-cluster resize --replicas ${replicas} while it runs.`,
    );
  }
  if (nodes < count) {
    throw new FolderError(
      `This cluster already has ${count} nodes. To remove some, use aikv-cluster resize or remove-shard.`,
    );
  }
  if ((nodes - count) % (replicas + 1) !== 0) {
    throw new FolderError(
      `A master and its replicas must be added together, ${
        replicas + 1
      } nodes at a time.`,
    );
  }
  const shards = Math.floor(nodes / (replicas + 1));
  return nodes === count ? plan : withRequest(plan, { shards, nodes });
}

/**
 * Throws {@linkcode UsageError}, {@linkcode FolderError} or `ConfigurationError`.
 * @param derivedPassword the one for clients, unless the operator has chosen otherwise
 */
export function planServe(
  parts: SetupParts,
  folder: MachineFolder,
  options: ServeOptions,
  derivedPassword: string,
): Setup {
  const { files, network } = parts;
  const { nodeFiles } = folder;
  const saved = folder.isUsed ? folder.facts : undefined;
  const kept = saved?.hasJoined ? saved : undefined;
  const savedPort = saved && saved.own !== LOCAL
    ? addressOfMachine(saved.own).port
    : undefined;
  const base: Directive[] = savedPort ? [["port", `${savedPort}`]] : [];
  const settings = kept
    ? nodeFiles.preview(folder.numbers, options.directives, base)
    : nodeFiles.preview([], options.directives, base);
  const given = readConfiguration(
    files,
    withDirectives("", options.directives),
  );
  const port = basePortOf(settings);
  if (port === 0) throw new UsageError("--port 0 requires --tls-port");
  if (given.clusterStore.startsWith(`${FILE_STORE}/`)) {
    throw new UsageError("Several machines need etcd as their cluster-store");
  }
  const facts = kept && kept.own !== LOCAL
    ? joinedFacts(parts, folder, options, settings, given)
    : newFacts(parts, options, settings, kept);
  checkBind(network, settings.bind, facts.own);
  checkRoom(settings, facts, facts.plan.change?.shards ?? 1);
  // Protected mode would refuse clients on other machines.
  const needsPassword = settings.protectedMode && settings.aclfile === "" &&
    settings.requirepass === null && !settings.hasDefaultUser;
  const password = savedPort && kept
    ? nodeFiles.defaultPassword
    : needsPassword && derivedPassword;
  const defaults: Directive[] = [
    ...DEFAULTS,
    ["port", `${port}`],
    ["cluster-port", `${port + BUS_PORT_DISTANCE}`],
    ["cluster-sentinel-port", `${port + PORT_OFFSETS.sentinel}`],
    // The plan says where the copies are.
    ["cluster-allow-replica-migration", "no"],
    ...password ? [["requirepass", password] as const] : [],
  ];
  const isNew = !kept || folder.hasOldFormat && !settings.clusterSharedPort;
  const directives: Directive[] = [
    ...withSharedPort(parts, options.directives, settings, isNew),
    ["cluster-announce-ip", addressOfMachine(facts.own).host],
  ];
  return { facts, settings, defaults, directives };
}

/** Throws {@linkcode FolderError} if the ports leave no room for the nodes of so many shards. */
export function checkRoom(
  settings: NodeSettings,
  { own, plan: { machines, replicas } }: Facts,
  shards: number,
): void {
  if (own === LOCAL) return checkPorts(settings, shards * (replicas + 1));
  const copies = Math.min(replicas + 1, machines.length);
  const nodeCount = Math.ceil(shards * copies / machines.length);
  checkPorts(settings, nodeCount);
  for (const { host, port } of machines.map(addressOfMachine)) {
    const near = machines.map(addressOfMachine).find((other) =>
      other.host === host && other.port > port && other.port < port + nodeCount
    );
    if (near === undefined) continue;
    throw new FolderError(
      `Each machine runs ${nodeCount} nodes on ports that count up, so ${port} and ${near.port} on ${host} must be at least that far apart.`,
    );
  }
}

function sizeOf({ shards, replicas }: ServeOptions): string {
  return [shards, replicas].join(" ").trimEnd();
}

function machinesOf(
  options: ServeOptions,
  name: "machines" | "replace",
  port: number,
): MachineName[] {
  const list = options[name];
  return list === undefined ? [] : parseMachines(`--${name}`, list, port);
}

/** @param local the cluster of `start` that the directory has, if any */
function newFacts(
  { network }: SetupParts,
  options: ServeOptions,
  settings: NodeSettings,
  local: Facts | undefined,
): Facts {
  if (options.machines === undefined) {
    throw new UsageError(
      "serve requires --machines, such as --machines 10.0.0.1,10.0.0.2,10.0.0.3",
    );
  }
  const port = basePortOf(settings);
  const machines = machinesOf(options, "machines", port);
  const own = findOwn(network, machines, port, settings.clusterAnnounceIp);
  const replaces = without(machinesOf(options, "replace", port), [own]);
  const both = replaces.find((one) => machines.includes(one));
  if (both !== undefined) {
    throw new UsageError(`${both} cannot be in both --machines and --replace`);
  }
  // After the loss of its disk, it could not know that others have joined it.
  if (machines.length + replaces.length === 1) {
    throw new UsageError("--machines must list the other machines too");
  }
  const { shards, replicas = REPLICAS } = options;
  const hasEtcd = settings.clusterStore.startsWith(FILE_STORE);
  const contacts = union(machines, replaces);
  const size = sizeOf(options);
  if (local === undefined) {
    const plan = firstPlan(machines, replicas, { shards: shards ?? 1 });
    return { own, hasEtcd, plan, contacts, size, replaces, hasJoined: false };
  }
  const rename = (nodes: readonly string[]): string[] =>
    nodes.map((node) => nodeName(own, numberOf(node)));
  const plan = {
    ...firstPlan([own], replicas, { shards }),
    nodes: rename(local.plan.nodes),
    retired: rename(local.plan.retired),
    discarded: rename(local.plan.discarded),
  };
  return { own, hasEtcd, plan, size, contacts: [], hasJoined: true };
}

/** A unit keeps its command line while the cluster changes, so that may be out of date. */
function joinedFacts(
  { warn }: SetupParts,
  folder: MachineFolder,
  options: ServeOptions,
  settings: NodeSettings,
  given: NodeSettings,
): Facts {
  const saved = folder.facts;
  const { own, hasEtcd, plan } = saved;
  const { host, port } = addressOfMachine(own);
  if (
    (given.clusterAnnounceIp ?? host) !== host || basePortOf(settings) !== port
  ) {
    throw new FolderError(
      `${folder.path} belongs to ${own}. For another address, use an empty --dir and --replace.`,
    );
  }
  if (hasEtcd && given.clusterStore !== FILE_STORE) {
    throw new FolderError(
      `The cluster in ${folder.path} runs its own etcd: remove cluster-store.`,
    );
  }
  const listed = machinesOf(options, "machines", port);
  const isStale = without(listed, plan.machines).length > 0 ||
    machinesOf(options, "replace", port)
      .some((one) => one !== own && plan.machines.includes(one));
  if (isStale) {
    warn(
      `The machines are ${
        plan.machines.join(", ")
      }. --machines and --replace count only on a new machine.`,
    );
  }
  if (!["", saved.size].includes(sizeOf(options))) {
    warn(
      "--shards and --replicas count only for a new cluster. Change them with aikv-cluster resize.",
    );
  }
  return saved;
}

/**
 * Writes the facts and the nodes' configuration. Throws `ConfigurationError`.
 * @param prepare is called once the facts are written, and returns further directives
 */
export function applySetup(
  { files, warn }: SetupParts,
  folder: MachineFolder,
  { facts, defaults, directives }: Setup,
  prepare: () => readonly Directive[] = () => [],
): void {
  const { nodeFiles } = folder;
  const before = folder.isUsed ? folder.facts : undefined;
  if (before?.hasJoined === false) {
    // etcd derives its cluster's ID from its first list, and talks to no member with another.
    const isSame = before.plan.voters.join() === facts.plan.voters.join();
    if (!isSame) folder.removeEtcdData();
    // The options of an earlier attempt may have been its mistake.
    nodeFiles.forget(1);
  }
  const numbers = numbersOn(facts.own, facts.plan.nodes);
  nodeFiles.writeDefaults(defaults);
  nodeFiles.configure(numbers, directives);
  folder.facts = facts;
  nodeFiles.configure(numbers, prepare());
  overrideCatalog(files, folder.nodes, directives).forEach(warn);
}

/**
 * An entry node has over half of the work of its clients' commands, and more with each shard.
 * So further shards than two for each would take throughput away.
 */
export function defaultNodeCount(cores: number, replicas: number): number {
  const useful = 2 * entryNodeCount(cores) * (replicas + 1);
  return Math.max(Math.min(cores, useful), replicas + 1);
}
