/**
 * Configuration files of the nodes: directives are put into them, and read as a node
 * would read them. All texts are byte strings.
 */

import { DEFAULT_USER } from "../../acl/mod.ts";
import { lowerCase, toText, trimAscii } from "../../base/byte_string.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import {
  Config,
  Loader,
  quoteArgument,
  splitArguments,
  StartupError,
} from "../../config/mod.ts";
import { COMMAND_TABLE, OPTION_TABLE } from "../../composition/mod.ts";
import {
  PERSISTENCE_OPTIONS,
  type PersistenceValues,
} from "../../persistence/options.ts";
import {
  REPLICATION_OPTIONS,
  type ReplicationValues,
} from "../../replication/options.ts";
import { CLUSTER_OPTIONS, type ClusterValues } from "../../cluster/options.ts";
import { ConfigurationError } from "./errors.ts";

/** Line of a configuration file: a name in lower case, and its arguments. */
export type Directive = readonly [name: string, ...args: string[]];

const PLAIN = /^[\w.:/@%+*-]+$/;

function wordsOf(line: string): string[] {
  return trimAscii(line).startsWith("#") ? [] : splitArguments(line) ?? [];
}

/** All directives of a text, in order. */
export function directivesIn(text: string): readonly Directive[] {
  return text.split("\n").flatMap((line) => {
    const [name, ...args] = wordsOf(line);
    return name === undefined ? [] : [[lowerCase(name), ...args]];
  });
}

/**
 * The text with these directives in place of all others of their names. Files are
 * included first, so that what the text says itself counts.
 */
export function withDirectives(
  text: string,
  directives: readonly Directive[],
): string {
  const names = new Set(directives.map(([name]) => optionName(name)));
  const kept = text.split("\n").filter((line) =>
    line !== "" && !names.has(optionName(wordsOf(line)[0] ?? ""))
  );
  const included = directives.filter(([name]) => name === "include");
  const others = directives.filter(([name]) => name !== "include");
  return [...included.map(lineOf), ...kept, ...others.map(lineOf)]
    .map((line) => `${line}\n`).join("");
}

/** Options have aliases. */
function optionName(word: string): string {
  return OPTION_TABLE.find(word)?.option.name ?? lowerCase(word);
}

function lineOf([name, ...args]: Directive): string {
  const words = args.map((arg) => PLAIN.test(arg) ? arg : quoteArgument(arg));
  return [name, ...words].join(" ");
}

/** The values of the options that this program reads. */
export type NodeSettings =
  & PersistenceValues
  & ReplicationValues
  & ClusterValues
  & {
    readonly hasRenames: boolean;
    readonly hasDefaultUser: boolean;
    /** The options that are ports, by their names. */
    readonly ports: ReadonlyMap<string, number>;
  };

/** Values of all options, as a node reads them. Throws {@linkcode ConfigurationError}. */
export function readConfiguration(files: Files, text: string): NodeSettings {
  const { config, directives } = loadConfiguration(files, text);
  const { values } = config.of([
    ...PERSISTENCE_OPTIONS,
    ...REPLICATION_OPTIONS,
    ...CLUSTER_OPTIONS,
  ]);
  const ports = OPTION_TABLE.options
    .filter(({ name }) => /(?:^|-)port$/.test(name))
    .map((option) => [option.name, Number(config.exactText(option))] as const);
  return {
    ...values,
    hasRenames: directives.renames.length > 0,
    hasDefaultUser: directives.users.some(([name]) => name === DEFAULT_USER),
    ports: new Map(ports),
  };
}

/** The configuration that a node would make of a text. Throws {@linkcode ConfigurationError}. */
export function loadConfiguration(
  files: Files,
  text: string,
): { config: Config; directives: Loader["directives"] } {
  const warnings: string[] = [];
  const config = new Config({
    files: unchanged(files),
    log: (_level, message) => void warnings.push(message),
    temporarySuffix: () => "unused",
  }, OPTION_TABLE);
  const loader = new Loader(config, {
    commandExists: (name) => COMMAND_TABLE.names.has(lowerCase(name)),
    readStandardInput: () => new Uint8Array(),
  });
  try {
    loader.loadText(text);
  } catch (error) {
    if (!(error instanceof StartupError)) throw error;
    // Some errors are only logged.
    const reason = toText(error.stderr).trim() || warnings.join("\n");
    throw new ConfigurationError(reason);
  }
  return { config, directives: loader.directives };
}

/**
 * Files as far as reading a configuration takes them. A node would go to its folder
 * then, and begin its log.
 */
function unchanged(files: Files): Files {
  let directory = files.currentDirectory();
  const used: Partial<Files> = {
    stat: (path) => files.stat(path),
    readFile: (path) => files.readFile(path),
    readDirectory: (path) => files.readDirectory(path),
    open: () => ({ close() {} }) as OpenFile,
    currentDirectory: () => directory,
    changeDirectory: (path) => void (directory = path),
  };
  return used as Files;
}
