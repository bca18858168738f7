/** The directories and configuration files of a machine's nodes. */

import { PORT_MAX } from "../../base/address.ts";
import { fromText, toBytes } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import {
  makeDurableDirectory,
  makeDurablePath,
  replaceFile,
} from "../../base/replace_file.ts";
import { readTextFile } from "../../base/text_file.ts";
import { removeTree } from "../common/remove_tree.ts";
import { PORT_OFFSETS } from "./addresses.ts";
import {
  type Directive,
  directivesIn,
  type NodeSettings,
  readConfiguration,
  withDirectives,
} from "./configuration.ts";
import { FolderError } from "./errors.ts";
import { passwordDirectives } from "./overrides.ts";

/** A node and its settings. */
export interface LocalNode {
  readonly number: number;
  /** `node1`, `node2`, … */
  readonly name: string;
  readonly directory: string;
  readonly configurationPath: string;
  readonly settings: NodeSettings;
}

/** Only the user may read it: it may hold passwords. */
export const PRIVATE = 0o600;
const SHARED_PORT = "cluster-shared-port";
/** Options whose files two nodes cannot share. */
const OWN_FILES = ["pidfile", "unixsocket"] as const;
const FIRST_CONFIGURATION =
  `# Settings of one node. An option of aikv-cluster start or serve changes them for all
# nodes of this machine, and an edit or CONFIG REWRITE for this one.
`;

/** The port from which a machine's other ports follow. */
export function basePortOf({ port, tlsPort }: NodeSettings): number {
  return port || tlsPort;
}

/** Each method takes the numbers of all the machine's nodes, since a new one copies another's settings. */
export class NodeFiles {
  readonly defaultsPath: string;
  readonly #files: Files;
  readonly #path: string;

  constructor(files: Files, path: string) {
    this.#files = files;
    this.#path = path;
    this.defaultsPath = `${path}/defaults.conf`;
  }

  #directoryOf(number: number): string {
    return `${this.#path}/node${number}`;
  }

  #pathOf(number: number): string {
    return `${this.#directoryOf(number)}/redis.conf`;
  }

  has(number: number): boolean {
    return this.#files.stat(this.#pathOf(number)) !== null;
  }

  /** Throws {@linkcode FolderError} unless a node has its configuration. */
  requireAny(numbers: readonly number[]): void {
    if (numbers.some((number) => this.has(number))) return;
    throw new FolderError(
      `No node in ${this.#path} has a redis.conf. Put one back, or use a different --dir.`,
    );
  }

  /** Throws `ConfigurationError` or {@linkcode FolderError}. */
  read(numbers: readonly number[]): LocalNode[] {
    this.requireAny(numbers);
    return numbers.map((number) => ({
      number,
      name: `node${number}`,
      directory: this.#directoryOf(number),
      configurationPath: this.#pathOf(number),
      settings: readConfiguration(this.#files, this.#textOf(numbers, number)),
    }));
  }

  /** A node that is new, or has lost its file, gets the settings of the first that has one. */
  #textOf(numbers: readonly number[], number: number): string {
    const model = [number, ...numbers].find((one) => this.has(one));
    if (model === undefined) return FIRST_CONFIGURATION;
    const text = readTextFile(this.#files, this.#pathOf(model));
    if (model === number) return text;
    const settings = readConfiguration(this.#files, text);
    return withDirectives(text, [
      ...shiftedPorts(settings, number - model),
      ...OWN_FILES.filter((name) => settings[name] !== null)
        .map((name): Directive => [name, ""]),
    ]);
  }

  /**
   * The settings that the first node would have with these directives over `defaults`, which
   * is used in place of `defaults.conf`. Throws `ConfigurationError`.
   */
  preview(
    numbers: readonly number[],
    directives: readonly Directive[],
    defaults: readonly Directive[] = [],
  ): NodeSettings {
    const old = numbers.length > 0 ? this.#textOf(numbers, 1) : "";
    const includes = this.#includes(old, directives).slice(1);
    const others = directivesIn(withDirectives(old, directives))
      .filter(([name]) => name !== "include");
    const texts = [defaults, includes, others]
      .map((list) => withDirectives("", list));
    return readConfiguration(this.#files, texts.join(""));
  }

  /** The defaults, and then the given files or else the saved ones. */
  #includes(old: string, directives: readonly Directive[]): Directive[] {
    const isInclude = ([name]: Directive): boolean => name === "include";
    const saved = directivesIn(old).filter(isInclude);
    // The folder may be a copy, whose nodes name the original's defaults.
    const isDefaults = saved.at(0)?.[1].endsWith("/defaults.conf") ?? false;
    return [
      ["include", fromText(this.defaultsPath)],
      ...directives.some(isInclude)
        ? directives.filter(isInclude)
        : saved.slice(Number(isDefaults)),
    ];
  }

  /** The password of clients in `defaults.conf`, if there is one. */
  get defaultPassword(): string | undefined {
    if (this.#files.stat(this.defaultsPath) === null) return undefined;
    return directivesIn(readTextFile(this.#files, this.defaultsPath))
      .find(([name]) => name === "requirepass")?.[1];
  }

  /** Replaces `defaults.conf`, or with `keepsOthers` only these of its directives. */
  writeDefaults(directives: readonly Directive[], keepsOthers = false): void {
    makeDurablePath(this.#files, this.#path);
    const text = keepsOthers
      ? readTextFile(this.#files, this.defaultsPath)
      : "# The defaults of aikv-cluster. Its options and its configuration file override them.\n";
    this.#write(this.defaultsPath, withDirectives(text, directives));
  }

  /** Changes the settings of all nodes. Throws `ConfigurationError`. */
  configure(
    numbers: readonly number[],
    directives: readonly Directive[],
  ): void {
    const first = this.#configure(numbers, 1, directives);
    const has = (option: string): boolean =>
      directives.some(([name]) => name === option);
    for (const number of numbers.slice(1)) {
      const own = this.#portsOf(numbers, number, directives);
      const ports = shiftedPorts(first, number - 1).filter(([name]) =>
        has(name) || has("include") || own.get(name) === first.ports.get(name)
      );
      const others = directives
        .filter(([name]) => !ports.some(([one]) => one === name));
      this.#configure(numbers, number, [...others, ...ports], first);
    }
  }

  #portsOf(
    numbers: readonly number[],
    number: number,
    directives: readonly Directive[],
  ): NodeSettings["ports"] {
    const old = this.#textOf(numbers, number);
    const text = withDirectives(old, this.#includes(old, directives));
    return readConfiguration(this.#files, text).ports;
  }

  /** Makes the directory and the configuration of a node that is new, or has lost them. */
  restore(numbers: readonly number[], number: number): void {
    if (!this.has(number)) this.#configure(numbers, number, []);
  }

  /** Deletes a node's configuration. */
  forget(number: number): void {
    if (this.has(number)) this.#files.remove(this.#pathOf(number));
  }

  /** Deletes a node with its data. */
  remove(number: number): void {
    removeTree(this.#files, this.#directoryOf(number));
  }

  #configure(
    numbers: readonly number[],
    number: number,
    directives: readonly Directive[],
    first?: NodeSettings,
  ): NodeSettings {
    const files = this.#files;
    const directory = this.#directoryOf(number);
    makeDurableDirectory(files, directory, true);
    const old = this.#textOf(numbers, number);
    const given = withDirectives(old, [
      ...this.#includes(old, directives),
      ...directives.filter(([name]) => name !== "include"),
      ...passwordDirectives(files, directory, old, directives),
      // Whatever is here came with the folder, which may be a copy.
      ["dir", fromText(directory)],
      ["cluster-enabled", "yes"],
    ]);
    const settings = readConfiguration(files, given);
    const text = withDirectives(given, this.#implied(settings, first));
    const isSame = text === old && this.has(number);
    if (!isSame) this.#write(this.#pathOf(number), text);
    return settings;
  }

  /** Directives that follow from others. */
  #implied(settings: NodeSettings, first?: NodeSettings): Directive[] {
    const { clusterStore, masteruser, requirepass } = settings;
    // Another node that had the same socket would take it from the first one.
    const directives = OWN_FILES
      .filter((name) => settings[name] !== null)
      .filter((name) => settings[name] === first?.[name])
      .map((name): Directive => [name, ""]);
    if (clusterStore.startsWith("file:")) {
      directives.push(["cluster-store", fromText(`file:${this.#path}/store`)]);
    }
    // Nodes log in to each other as the default user unless told of another.
    if (masteruser === null && requirepass !== null) {
      directives.push(["masterauth", requirepass]);
    }
    return directives;
  }

  #write(path: string, text: string): void {
    replaceFile(this.#files, path, toBytes(text), { permissions: PRIVATE });
  }
}

/** Ports count up from node to node, except the one that they share. */
function shiftedPorts({ ports }: NodeSettings, distance: number): Directive[] {
  return [...ports].filter(([name, port]) => name !== SHARED_PORT && port > 0)
    .map(([name, port]) => [name, `${port + distance}`]);
}

/** The directive that opens the shared port of a machine. It follows the first node's port. */
export function sharedPortOf(settings: NodeSettings): Directive {
  const port = basePortOf(settings) + PORT_OFFSETS.shared;
  return [SHARED_PORT, `${port > PORT_MAX ? 0 : port}`];
}

/** Throws {@linkcode FolderError} if two of a machine's ports would meet with so many nodes. */
export function checkPorts({ ports }: NodeSettings, nodeCount: number): void {
  const open = [...ports]
    .filter(([name, port]) => port > 0 && !name.includes("announce"))
    .sort(([, one], [, other]) => one - other);
  for (const [index, [name, port]] of open.slice(0, -1).entries()) {
    const [nextName, next] = open[index + 1];
    if (name === SHARED_PORT || port + nodeCount <= next) continue;
    throw new FolderError(
      `Each of a machine's ${nodeCount} nodes has its own ports, counting up, so ${name} ${port} and ${nextName} ${next} must be at least ${nodeCount} apart.`,
    );
  }
}
