/**
 * Folder of a cluster on this machine:
 *
 * ```
 * cluster.json        how many nodes there are, and how many have become a cluster
 * cluster.log         log of the program that looks after them, which holds a lock on it
 * store/              where the nodes agree (`cluster-store`)
 * node1/redis.conf    configuration of a node, which aikv-server can also be started with
 * node1/…             its data and its log
 * ```
 */

import {
  decodeText,
  fromBytes,
  fromText,
  toBytes,
  toText,
} from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import {
  type Directive,
  directivesIn,
  type NodeSettings,
  readConfiguration,
  withDirectives,
} from "./configuration.ts";
import { FolderError } from "./errors.ts";
import type { StartOptions } from "./options.ts";
import {
  makeDurableDirectory,
  makeDurablePath,
  replaceFile,
} from "../../base/replace_file.ts";
import { loginOf } from "./login.ts";
import { passwordDirectives } from "./overrides.ts";
import { readTextFile } from "../../base/text_file.ts";

/** Facts about the whole cluster, in `cluster.json`. */
interface ClusterFacts {
  readonly nodes: number;
  /** Of each master; they are among the nodes. */
  readonly replicas: number;
  /** So many of the nodes, the first ones, are in the cluster with their slots and roles. */
  readonly joined: number;
  /** Numbers of the nodes that have left; the counts above exclude them. Absent if none has. */
  readonly removed?: readonly number[];
}

/** A node and its settings. */
export interface LocalNode {
  readonly kind: ClusterFolder["kind"];
  /** `node1`, `node2`, … */
  readonly name: string;
  readonly directory: string;
  readonly configurationPath: string;
  readonly settings: NodeSettings;
}

const FORMAT = 1;
/** Has `removed`. A reader of format 1 would start those nodes, and wait for them to serve. */
const FORMAT_WITH_REMOVED = 2;
const NEW_LINE = 10;
export const MACHINES_FILE = "machines.json";
/** Only the user may read it: it may hold passwords. */
export const PRIVATE = 0o600;
/** Of a new folder. One that is in use keeps the ports that its clients know. */
export const DIRECT_PORT_OFFSET = 5000;
/** The shared port of a new folder is so far above the first node's, clear of the bus ports. */
const SHARED_PORT_OFFSET = 15_000;
const PORT_MAX = 65535;
/** Options whose files two nodes cannot share. */
const OWN_FILES = ["pidfile", "unixsocket"] as const;
const FIRST_CONFIGURATION =
  `# Settings of one node of a cluster. "aikv-cluster start --OPTION VALUE" changes an
# option for all nodes, and an edit or CONFIG REWRITE for this one.
port 6379
logfile server.log
appendonly yes
cluster-forward yes
cluster-direct-port-offset ${DIRECT_PORT_OFFSET}
`;

/** Reads, locks and changes the directory of a local cluster. */
export class ClusterFolder {
  readonly path: string;
  readonly #files: Files;
  readonly #firstConfiguration: string;
  #log: OpenFile | undefined = undefined;

  /** @param firstConfiguration that of a new folder, before any option */
  constructor(
    files: Files,
    path: string,
    firstConfiguration: string = FIRST_CONFIGURATION,
  ) {
    this.#files = files;
    this.#firstConfiguration = firstConfiguration;
    this.path = path;
  }

  get #factsPath(): string {
    return `${this.path}/cluster.json`;
  }

  /** Whether there is a cluster in it. */
  get isUsed(): boolean {
    return this.#files.stat(this.#factsPath) !== null;
  }

  /** The command of `aikv-cluster` whose folder it is, if any. */
  get kind(): "start" | "serve" | undefined {
    if (this.#files.stat(`${this.path}/${MACHINES_FILE}`)) return "serve";
    return this.isUsed ? "start" : undefined;
  }

  /** Throws {@linkcode FolderError} if it is the other command's. */
  requireKind(wanted: "start" | "serve"): void {
    if ((this.kind ?? wanted) === wanted) return;
    throw new FolderError(
      `${this.path} belongs to aikv-cluster ${this.kind}. Use a different --dir.`,
    );
  }

  /** Facts as they are now: another process may change them. Throws {@linkcode FolderError}. */
  get facts(): ClusterFacts {
    if (!this.isUsed) {
      throw new FolderError(
        `No cluster found in ${this.path}. Use --dir to specify its directory.`,
      );
    }
    const text = decodeText(this.#files.readFile(this.#factsPath)) ?? "";
    const { format, nodes, replicas, joined, removed } = parseObject(text);
    const isSound = [nodes, replicas, joined].every(Number.isInteger);
    if (isSound && format === FORMAT) return { nodes, replicas, joined };
    const hasRemoved = format === FORMAT_WITH_REMOVED &&
      Array.isArray(removed) && removed.every(Number.isInteger);
    if (isSound && hasRemoved) return { nodes, replicas, joined, removed };
    throw new FolderError(
      `${this.#factsPath} is corrupt or was written by a newer version of AiKv.`,
    );
  }

  /** The nodes with their present settings. Throws `ConfigurationError`. */
  get nodes(): readonly LocalNode[] {
    return indexesOf(this.facts).map((index) => {
      const directory = this.#directoryOf(index);
      return {
        kind: this.kind,
        name: `node${index + 1}`,
        directory,
        configurationPath: this.#configurationPathOf(index),
        settings: readConfiguration(this.#files, this.#configurationOf(index)),
      };
    });
  }

  loginOf(node: LocalNode): ReturnType<typeof loginOf> {
    return loginOf(this.#files, node);
  }

  #directoryOf(index: number): string {
    return `${this.path}/node${index + 1}`;
  }

  #configurationPathOf(index: number): string {
    return `${this.#directoryOf(index)}/redis.conf`;
  }

  #hasConfiguration(index: number): boolean {
    return this.#files.stat(this.#configurationPathOf(index)) !== null;
  }

  /** A node that is new, or has lost its file, gets the settings of the first that has one. */
  #configurationOf(index: number): string {
    const read = (of: number) =>
      readTextFile(this.#files, this.#configurationPathOf(of));
    if (this.#hasConfiguration(index)) return read(index);
    const model = (this.isUsed ? indexesOf(this.facts) : [0])
      .find((other) => this.#hasConfiguration(other));
    if (model === undefined) {
      if (this.kind !== "start") return this.#firstConfiguration;
      throw new FolderError(
        `No node in ${this.path} has a redis.conf. Put one back, or use a different --dir.`,
      );
    }
    const text = read(model);
    const directives = directivesIn(text).map((directive): Directive =>
      OWN_FILES.some((name) => name === directive[0])
        ? [directive[0], ""]
        : forNode(directive, index - model)
    );
    return withDirectives(text, directives);
  }

  // ---------------------------------------------------------- the supervisor

  get #logPath(): string {
    return `${this.path}/cluster.log`;
  }

  /** Takes the folder for this process, until it ends; false if another has it. */
  lock(): boolean {
    const log = this.#files.open(this.#logPath, {
      mode: "append",
      isShared: true,
    });
    if (log.tryLock()) {
      this.#log = log;
      return true;
    }
    log.close();
    return false;
  }

  unlock(): void {
    this.#log?.close();
    this.#log = undefined;
  }

  /** Whether a process looks after the nodes. */
  isLocked(): boolean {
    if (!this.lock()) return true;
    this.unlock();
    return false;
  }

  /** Adds a line to the log of the process that has the folder, if the disk takes it. */
  log(time: string, text: string): void {
    try {
      this.#log?.write(toBytes(fromText(`${time} ${text}\n`)));
    } catch (error) {
      // The nodes have to be looked after all the same.
      if (!(error instanceof FileError)) throw error;
    }
  }

  /** Returns a function that gives the texts logged since its last call. */
  followLog(): () => readonly string[] {
    let from = this.#files.stat(this.#logPath)?.sizeBytes ?? 0;
    return () => {
      const bytes = this.#files.readFile(this.#logPath).subarray(from);
      const end = bytes.lastIndexOf(NEW_LINE) + 1;
      from += end;
      const lines = toText(fromBytes(bytes.subarray(0, end))).split("\n");
      return lines.slice(0, -1).map((line) => line.replace(/^\S+ /, ""));
    };
  }

  // ---------------------------------------------------------------- changes

  /**
   * Makes a cluster's folder of it, or changes the settings of all nodes, or has more of
   * them. Throws {@linkcode FolderError} or `ConfigurationError`.
   * @param cores number of nodes if nobody says another
   */
  configure(options: StartOptions, cores: number): void {
    const directives = this.#withSharedPort(options.directives);
    // Before there is a file that no node can start with.
    check(readConfiguration(this.#files, withDirectives("", directives)));
    const facts = this.isUsed
      ? changedFacts(this.facts, options)
      : newFacts(options, cores);
    makeDurablePath(this.#files, this.path);
    for (const index of indexesOf(facts)) {
      this.#configureNode(index, directives);
    }
    this.#keepFacts(facts);
  }

  /** The shared port follows `--port`, or two clusters might share their clients. */
  #withSharedPort(directives: readonly Directive[]): readonly Directive[] {
    const has = (option: string): boolean =>
      directives.some(([name]) => name === option);
    const { clusterSharedPort, port } = readConfiguration(
      this.#files,
      withDirectives("", directives),
    );
    const isWanted = !this.isUsed ||
      has("port") && this.nodes[0].settings.clusterSharedPort !== 0;
    if (!isWanted || has("cluster-shared-port") || clusterSharedPort !== 0) {
      return directives;
    }
    const shared = port + SHARED_PORT_OFFSET;
    const value = String(shared > PORT_MAX ? 0 : shared);
    return [...directives, ["cluster-shared-port", value]];
  }

  #configureNode(index: number, directives: readonly Directive[]): void {
    const files = this.#files;
    const directory = this.#directoryOf(index);
    makeDurableDirectory(files, directory, true);
    const old = this.#configurationOf(index);
    const given = withDirectives(old, [
      ...directives.map((directive) => forNode(directive, index)),
      ...passwordDirectives(files, directory, old, directives),
      // Whatever is here came with the folder, which may be a copy.
      ["dir", fromText(directory)],
      ["cluster-enabled", "yes"],
    ]);
    const text = withDirectives(
      given,
      [
        ...this.#common(readConfiguration(files, given)),
        ...index > 0 ? this.#withoutFilesOfFirst(given) : [],
      ],
    );
    if (text === old && this.#hasConfiguration(index)) return;
    this.#write(this.#configurationPathOf(index), text);
  }

  /** Makes the directory and the configuration of a node again if it has lost them. */
  restore(node: LocalNode): void {
    const index = numberOf(node) - 1;
    if (!this.#hasConfiguration(index)) this.#configureNode(index, []);
  }

  /** Another node that had the same socket would take it from the first one. */
  #withoutFilesOfFirst(text: string): Directive[] {
    const first = readConfiguration(this.#files, this.#configurationOf(0));
    const own = readConfiguration(this.#files, text);
    return OWN_FILES
      .filter((name) => own[name] !== null && own[name] === first[name])
      .map((name) => [name, ""]);
  }

  /** Directives that follow from others. */
  #common(settings: NodeSettings): Directive[] {
    const { clusterStore, masteruser, requirepass } = settings;
    const directives: Directive[] = [];
    if (clusterStore.startsWith("file:")) {
      directives.push(["cluster-store", fromText(`file:${this.path}/store`)]);
    }
    // Nodes log in to each other as the default user unless told of another.
    if (masteruser === null && requirepass !== null) {
      directives.push(["masterauth", requirepass]);
    }
    return directives;
  }

  /** Remembers that so many nodes are in the cluster. */
  noteJoined(joined: number): void {
    this.#keepFacts({ ...this.facts, joined });
  }

  /** Remembers that a joined node leaves for good. Its directory stays, and its number is not used again. */
  noteRemoved(node: LocalNode): void {
    const { facts } = this;
    const { nodes, joined, removed = [] } = facts;
    const number = numberOf(node);
    if (removed.includes(number)) return;
    this.#keepFacts({
      ...facts,
      nodes: nodes - 1,
      joined: joined - 1,
      removed: [...removed, number],
    });
  }

  #keepFacts(facts: ClusterFacts): void {
    const format = facts.removed === undefined ? FORMAT : FORMAT_WITH_REMOVED;
    const text = JSON.stringify({ format, ...facts });
    this.#write(this.#factsPath, `${text}\n`);
  }

  /** Replaces a file as a whole. */
  #write(path: string, text: string): void {
    replaceFile(this.#files, path, toBytes(text), { permissions: PRIVATE });
  }
}

// deno-lint-ignore no-explicit-any
export function parseObject(text: string): any {
  try {
    return Object(JSON.parse(text));
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}

function numberOf({ name }: LocalNode): number {
  return Number(name.slice("node".length));
}

/** The node numbers that are in use, counted from 0. */
function indexesOf({ nodes, removed = [] }: ClusterFacts): number[] {
  return Array.from({ length: nodes + removed.length }, (_, index) => index)
    .filter((index) => !removed.includes(index + 1));
}

function newFacts(options: StartOptions, cores: number): ClusterFacts {
  const { replicas = 0 } = options;
  const nodes = options.nodes ?? Math.max(cores, replicas + 1);
  if (nodes <= replicas) {
    throw new FolderError(
      `A master with ${replicas} replicas requires --nodes ${
        replicas + 1
      } or more.`,
    );
  }
  return { nodes, replicas, joined: 0 };
}

function changedFacts(
  facts: ClusterFacts,
  options: StartOptions,
): ClusterFacts {
  const { nodes = facts.nodes, replicas = facts.replicas } = options;
  if (replicas !== facts.replicas) {
    throw new FolderError(
      `This cluster was created with --replicas ${facts.replicas}, which cannot be changed. To create another cluster, use a different --dir.`,
    );
  }
  const added = nodes - facts.nodes;
  if (added < 0) {
    throw new FolderError(
      `This cluster already has ${facts.nodes} nodes. To remove some, use aikv-cluster remove-shard.`,
    );
  }
  if (added % (replicas + 1) !== 0) {
    throw new FolderError(
      `A master and its replicas must be added together, ${
        replicas + 1
      } nodes at a time.`,
    );
  }
  return { ...facts, nodes };
}

/** Ports count up from node to node, except the one that they share. */
function forNode([name, ...args]: Directive, index: number): Directive {
  const isPort = /(?:^|-)port$/.test(name) && Number(args[0]) > 0 &&
    name !== "cluster-shared-port";
  return isPort ? [name, String(Number(args[0]) + index)] : [name, ...args];
}

/** Addresses of which one lets this machine in at 127.0.0.1. */
const LOCAL_ADDRESSES =
  /^-?(?:127\.0\.0\.1|localhost|0\.0\.0\.0|::|(?:::)?\*)$/;

/** Refuses settings with which the nodes could not be looked after. */
function check({ port, bind }: NodeSettings): void {
  if (!bind.some((address) => LOCAL_ADDRESSES.test(address))) {
    throw new FolderError(
      "--bind must include 127.0.0.1, which aikv-cluster uses to manage the nodes.",
    );
  }
  if (port === 0) {
    throw new FolderError(
      "--port cannot be 0, because aikv-cluster uses it to manage the nodes. For TLS clients, set --tls-port in addition to --port.",
    );
  }
}
