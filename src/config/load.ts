import { fileErrorText } from "../base/file_error.ts";
import { didYouMean } from "../base/suggestion.ts";
import { REDIS_VERSION } from "../base/version.ts";
import {
  decodeText,
  fromText,
  lowerCase,
  toText,
} from "../base/byte_string.ts";
import { bundledModuleLine, isBundledModuleOption } from "./bundled_modules.ts";
import { NO_SENTINEL } from "./command_line.ts";
import type { Config } from "./config.ts";
import { globFiles, isGlob } from "./glob_files.ts";
import type { ConfigValues, OptionTable } from "./options.ts";
import { quoteArgument, splitArguments } from "./split_arguments.ts";
import { decodeTextFile, readTextFile } from "../base/text_file.ts";

/** The process must end: what to print on standard error, and its exit code. */
export class StartupError extends Error {
  readonly exitCode = 1;

  /** `stderr` may be empty: then the log says what was wrong. */
  constructor(readonly stderr: string) {
    super(stderr.trim());
    this.name = "StartupError";
  }
}

/** Dependencies of directives that are no options. */
export interface LoadHooks {
  /** Whether a command of this name exists; without it, `rename-command` is passed over. */
  commandExists?(name: string): boolean;
  /**
   * Checks the arguments of a `user` line, its first word left out. Returns
   * the argument that is wrong, and why.
   */
  checkUser?(
    args: readonly string[],
  ): { argument: string; reason: string } | null;
  /** All of standard input. */
  readStandardInput(): Uint8Array;
}

/** Parts of a configuration besides the values of options. */
export interface Directives {
  /** In order: the command loses the name `from` and gets `to`, or none if that is empty. */
  readonly renames: { readonly from: string; readonly to: string }[];
  /** Arguments of the `user` lines. */
  readonly users: (readonly [name: string, ...rules: string[]])[];
}

/** Lines that once were options, and how many words such a line has. */
const IGNORED_DIRECTIVES: ReadonlyMap<string, number> = new Map([
  ["list-max-ziplist-entries", 2],
  ["list-max-ziplist-value", 2],
  ["lua-replicate-commands", 2],
  ["events-per-io-thread", 2],
  // AiKv's own, which CONFIG REWRITE may have stored.
  ["json-cache-size", 2],
]);

const BAD_DIRECTIVE = "Bad directive or wrong number of arguments";
const NO_MODULES =
  "AiKv does not load modules. Remove the line if no client or key needs the module";
/** Names that a line may begin with, besides those of options. */
const DIRECTIVE_NAMES = ["include", "rename-command", "user", "loadmodule"];

/** How deep files may include each other. */
const INCLUDE_DEPTH_MAX = 64;

/**
 * Loads configuration text and files into a `Config`. Every error is a
 * {@linkcode StartupError} that says what Redis says.
 */
export class Loader {
  readonly directives: Directives = { renames: [], users: [] };
  readonly #config: Config;
  readonly #hooks: LoadHooks;
  /** By the names that `rename-command` has given or taken: the command's own name, or null. */
  readonly #renamed = new Map<string, string | null>();
  /**
   * The first `save` line replaces the defaults, those after it add to it;
   * but after an include every one replaces what was before. That is an
   * accident of Redis which configurations may depend on.
   */
  #hasSave = false;
  #isAfterInclude = false;
  #includeDepth = 0;

  constructor(config: Config, hooks: LoadHooks) {
    this.#config = config;
    this.#hooks = hooks;
  }

  /**
   * Loads a file (a byte string; may be a pattern), then standard input, then
   * `options` (lines), as if they were one file.
   */
  load(file: string | null, fromStandardInput: boolean, options: string): void {
    let content = file === null ? "" : this.#readFiles(file);
    if (fromStandardInput) {
      this.#config.environment.log("warning", "Reading config from stdin");
      const input = this.#hooks.readStandardInput();
      const text = this.#read("-", () => decodeTextFile(input, "-"));
      content = joinFiles(content, text);
    }
    const fileLineCount = content.split("\n").length;
    if (options !== "") content += "\n" + options;
    this.loadText(content, fileLineCount);
  }

  /** Loads lines of configuration; those after `fileLineCount` are from the command line. */
  loadText(content: string, fileLineCount = Infinity): void {
    this.#isAfterInclude = false;
    const lines = content.split("\n");
    for (const [index, untrimmed] of lines.entries()) {
      const line = untrimmed.replace(/^[ \t\r\n]+|[ \t\r\n]+$/g, "");
      if (line === "" || line[0] === "#") continue;
      const error = this.#loadLine(line);
      if (!error) continue;
      const hint = error === BAD_DIRECTIVE
        ? suggestion(this.#config.table, line, index >= fileLineCount)
        : "";
      throw fatal(error + hint, { number: index + 1, text: line });
    }
    this.#checkWhole();
    this.#isAfterInclude = true;
  }

  #readFiles(path: string): string {
    const { files } = this.#config.environment;
    const text = decodeText(path);
    if (text === undefined) {
      throw fatal(`The path '${path}' is not valid UTF-8`);
    }
    const paths = isGlob(text) ? globFiles(files, text) : [text];
    return paths.map((one) => this.#read(one, () => readTextFile(files, one)))
      .reduce(joinFiles, "");
  }

  #read(path: string, read: () => string): string {
    try {
      return read();
    } catch (error) {
      this.#config.environment.log(
        "warning",
        `Fatal error, can't open config file '${path}': ${
          fileErrorText(error)
        }`,
      );
      throw new StartupError("");
    }
  }

  /** Loads one line; returns what is wrong with it. */
  #loadLine(line: string): string | null {
    const words = splitArguments(line);
    if (!words) return "Unbalanced quotes in configuration line";
    if (words.length === 0) return null;
    const [typedName, ...args] = words;
    const option = this.#config.table.find(typedName)?.option;
    if (!option) return this.#loadDirective(lowerCase(typedName), args);
    this.#config.configured.add(option);
    if (!option.isMultiArgument) {
      if (args.length !== 1) return "wrong number of arguments";
      return this.#config.assign(option, args);
    }
    const isAppending = option.name !== "save" || this.#addsSave();
    // `--bind "a b"` comes as one argument.
    const isOne = args.length === 1 && args[0] !== "";
    const values = isOne ? splitArguments(args[0]) ?? [] : args;
    return this.#config.assign(option, values, isAppending);
  }

  /** True if a `save` line adds to those before it. */
  #addsSave(): boolean {
    if (this.#isAfterInclude) return false;
    const isLater = this.#hasSave;
    this.#hasSave = true;
    return isLater;
  }

  #loadDirective(name: string, args: readonly string[]): string | null {
    if (IGNORED_DIRECTIVES.get(name) === args.length + 1) {
      return this.#ignore(name, "It is obsolete.");
    }
    if (isBundledModuleOption(name) && args.length >= 1) {
      return this.#ignore(name, "AiKv does not load modules.");
    }
    if (name === "include" && args.length === 1) return this.#include(args[0]);
    if (name === "rename-command" && args.length === 2) {
      return this.#rename(args[0], args[1]);
    }
    if (name === "user" && args.length >= 1) {
      return this.#addUser(args[0], args.slice(1));
    }
    if (name === "loadmodule" && args.length >= 1) {
      return this.#loadModule(args);
    }
    if (name.includes(".") && args.length > 0) return NO_MODULES;
    if (name === "role") {
      return "AiKv has no ACL roles. Give the role's rules to each of its users as a selector, in place of role=";
    }
    if (name === "sentinel") {
      return args.length === 0 ? null : NO_SENTINEL;
    }
    return BAD_DIRECTIVE;
  }

  /** Accepts a line that is no option of AiKv; the start reports it. */
  #ignore(name: string, reason: string): null {
    this.#config.ignoredOptions.set(name, reason);
    return null;
  }

  /** A bundled module is not loaded; its line stays for a Redis that needs it. */
  #loadModule(args: readonly string[]): string | null {
    const [path] = args;
    const line = bundledModuleLine(args);
    if (line === undefined) return NO_MODULES;
    const { configured, environment, table } = this.#config;
    const remarks = [line.remark];
    for (const { option, value, isLenient } of line.settings) {
      const error = isLenient && configured.has(table.find(option)!.option)
        ? "the option is already set"
        : this.#loadLine(`${option} ${quoteArgument(value)}`);
      if (!error) this.#config.moduleOptions.add(option);
      else if (!isLenient) return `${option}: ${error}`;
      else remarks.push(`The argument for ${option} is skipped: ${error}.`);
    }
    environment.log(
      "warning",
      `Module ${toText(path)} is not loaded: ${remarks.join(" ")}`,
    );
    this.#config.moduleLines.push(
      ["loadmodule", ...args.map(quoteArgument)].join(" "),
    );
    return null;
  }

  #include(path: string): string | null {
    // Redis recurses until its stack ends; a file that includes itself is told.
    if (this.#includeDepth >= INCLUDE_DEPTH_MAX) {
      return "Includes are nested too deeply";
    }
    this.#includeDepth++;
    this.load(path, false, "");
    this.#includeDepth--;
    return null;
  }

  #rename(from: string, to: string): string | null {
    const { commandExists } = this.#hooks;
    if (commandExists === undefined) return null;
    const commandOf = (name: string): string | null => {
      const known = this.#renamed.get(lowerCase(name));
      if (known !== undefined) return known;
      return commandExists(name) ? lowerCase(name) : null;
    };
    const command = commandOf(from);
    if (command === null) return "No such command in rename-command";
    this.#renamed.set(lowerCase(from), null);
    if (to !== "") {
      if (commandOf(to) !== null) return "Target command name already exists";
      if (commandExists(to) && lowerCase(to) !== command) {
        return "The new name is that of another command, which logs and replicas still use. Choose a name that no command has";
      }
      this.#renamed.set(lowerCase(to), command);
    }
    this.directives.renames.push({ from, to });
    return null;
  }

  #addUser(name: string, rules: readonly string[]): string | null {
    const problem = this.#hooks.checkUser?.([name, ...rules]);
    if (problem) {
      return `Error in user declaration '${problem.argument}': ${problem.reason}`;
    }
    this.directives.users.push([name, ...rules]);
    return null;
  }

  /** Checks what no single line shows. */
  #checkWhole(): void {
    const { values, environment } = this.#config;
    if (values.logfile !== "") {
      try {
        environment.files.open(values.logfile, {
          mode: "append",
          isShared: true,
        }).close();
      } catch (error) {
        throw fatal(
          `Can't open the log file: ${fromText(fileErrorText(error))}`,
        );
      }
    }
    if (values.clusterEnabled && values.replicaof) {
      throw fatal("replicaof directive not allowed in cluster mode");
    }
    if (values.clusterPeers !== "" && !values.clusterEnabled) {
      throw fatal(
        "--peers (cluster-peers) needs --multi-raft (cluster-enabled yes)",
      );
    }
    if (isSocketGroupNeeded(values)) {
      throw fatal(
        "AiKv cannot change the group of its Unix socket, so a group other than unixsocketgroup would get access. Remove unixsocketgroup, and either run the server in that group or put the socket in a setgid directory owned by that group",
      );
    }
    this.#config.clamp();
  }
}

/** Without a line end between them, a comment at the end of one file would hide a line of the next. */
function joinFiles(first: string, second: string): string {
  const isEnded = first === "" || first.endsWith("\n");
  return isEnded ? first + second : `${first}\n${second}`;
}

/** A line that suggests the name that an unknown directive may stand for, or nothing. */
function suggestion(
  table: OptionTable,
  line: string,
  isFromCommandLine: boolean,
): string {
  const [word] = splitArguments(line)!;
  const typed = lowerCase(word);
  if (IGNORED_DIRECTIVES.has(typed)) return "";
  const names = [...table.entries.map(({ name }) => name), ...DIRECTIVE_NAMES];
  const dashes = isFromCommandLine ? "--" : "";
  const [beforeEquals] = typed.split("=");
  if (beforeEquals !== typed && names.includes(beforeEquals)) {
    return `\nDid you mean '${dashes}${word.replace("=", " ")}'?`;
  }
  if (isFromCommandLine) names.push("help", "version");
  // The command line's parser has removed two dashes, but leaves a single one.
  const asTyped = typed.startsWith("-") ? beforeEquals : dashes + beforeEquals;
  return didYouMean(asTyped, names.map((name) => dashes + name), "\n");
}

/** Whether it depends on `unixsocketgroup` who can connect to the Unix socket. */
function isSocketGroupNeeded(values: ConfigValues): boolean {
  const { unixsocket, unixsocketgroup, unixsocketperm } = values;
  if (unixsocket === null || unixsocketgroup === null) return false;
  // Connecting needs write permission; 0 leaves that to the umask.
  const mayGroup = (unixsocketperm & 0o020) !== 0;
  const mayOthers = (unixsocketperm & 0o002) !== 0;
  return unixsocketperm === 0 || mayGroup !== mayOthers;
}

/** Redis's fatal text. Its line is missing when the whole is wrong. */
function fatal(
  message: string,
  line?: { number: number; text: string },
): StartupError {
  const where = line
    ? `Reading the configuration file, at line ${line.number}\n>>> '${line.text}'\n`
    : "";
  return new StartupError(
    `\n*** FATAL CONFIG FILE ERROR (Redis ${REDIS_VERSION}) ***\n${where}${message}\n`,
  );
}
