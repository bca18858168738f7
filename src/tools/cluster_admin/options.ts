/** The command line of the commands that administer a running cluster. */

import { fromText } from "../../base/byte_string.ts";
import { ToolOptions, UsageError, yesOrNo } from "../../base/tool_options.ts";
import {
  type Address,
  addressText,
  parseAddress,
  type TlsPaths,
} from "../common/address.ts";
import type { Login } from "./connections.ts";

/** Options that say how to log in. A local cluster's directory has all that. */
const LOGIN = ["user", "tls", "cacert", "cert", "key"];
const TARGET = ["dir", "node", ...LOGIN];

/** The options of each command. */
const COMMANDS = {
  "status": TARGET,
  "compare": TARGET,
  "apply": [
    ...["shard", "remove", "keep-masters", "accept-data-loss", "wait", "dir"],
    ...LOGIN,
  ],
  "add-shard": ["shard", "wait", ...TARGET],
  "remove-shard": ["shard", "wait", ...TARGET],
  "rebalance": ["wait", ...TARGET],
  "replace": ["old", "new", "accept-data-loss", "wait", ...TARGET],
  "restore-masters": ["wait", ...TARGET],
  "rotate-secret": ["secret-file", "persist", "wait", ...TARGET],
  "resize": ["shards", "replicas", "accept-data-loss", "wait", "dir"],
  "remove-machine": ["machine", "accept-data-loss", "wait", "dir"],
  "restart": ["wait", "dir"],
  "take-over": ["accept-data-loss", "wait", "dir"],
} as const satisfies Record<string, readonly string[]>;

export type Command = keyof typeof COMMANDS;
export const COMMAND_NAMES = Object.keys(COMMANDS);

/** Commands that take `--shard` more than once. */
const OF_SEVERAL_SHARDS = ["apply", "add-shard"];
const WAIT_SECONDS_DEFAULT = 300;
const WAIT_SECONDS_MAX = 86_400;

export function isCommand(word: string | undefined): word is Command {
  return word !== undefined && Object.hasOwn(COMMANDS, word);
}

/** A parsed command line. The constructor and the getters throw {@linkcode UsageError}. */
export class Options {
  readonly command: Command;
  readonly #values: ToolOptions;

  constructor(command: Command, args: readonly string[]) {
    this.command = command;
    this.#values = new ToolOptions(args, {
      names: COMMANDS[command].map((name) => `--${name}`),
      // As for `start`, the last `--dir` counts.
      repeatable: OF_SEVERAL_SHARDS.includes(command)
        ? ["--dir", "--shard"]
        : ["--dir"],
      refusesDashedValues: true,
      // A stray word may be a password.
      unknown: (word, position) =>
        word.startsWith("-")
          ? `${command} has no option ${word}`
          : `Argument ${position} of ${command} is not an option`,
    });
  }

  /** Whether the command is for a local cluster, as it is without `--node`. */
  get isLocal(): boolean {
    const hasDirectory = this.#values.has("--dir");
    const isLocal = this.command === "apply"
      ? hasDirectory
      : !this.#values.has("--node");
    if (hasDirectory && !isLocal) {
      throw new UsageError("--dir and --node cannot be combined");
    }
    const login = LOGIN.find((name) => this.#values.has(`--${name}`));
    if (isLocal && login !== undefined) {
      throw new UsageError(
        `--${login} is not for a local cluster, whose directory has the credentials`,
      );
    }
    return isLocal;
  }

  required(name: string): string {
    const text = this.text(name);
    if (text !== undefined) return text;
    throw new UsageError(`${this.command} requires --${name}`);
  }

  text(name: string): string | undefined {
    return this.#values.get(`--${name}`);
  }

  /** The value of an option that is `yes` or `no`. */
  isYes(name: string, byDefault = "no"): boolean {
    return yesOrNo(`--${name}`, this.text(name) ?? byDefault);
  }

  /**
   * One list of addresses for each time that a required option is given.
   * @param named local nodes, which may be given by name
   */
  addressLists(name: string, named: readonly Address[] = []): Address[][] {
    this.required(name);
    const lists = this.#values.all(`--${name}`).map((list) =>
      list.split(",").map((text) =>
        named.find((one) => [one.name, addressText(one)].includes(text)) ??
          parseAddress(`--${name}`, text)
      )
    );
    const seen = new Set<string>();
    for (const text of lists.flat().map(addressText)) {
      if (seen.has(text)) throw new UsageError(`${text} is listed twice`);
      seen.add(text);
    }
    return lists;
  }

  get waitMs(): number {
    const text = this.text("wait") ?? `${WAIT_SECONDS_DEFAULT}`;
    const seconds = /^\d+$/.test(text) ? Number(text) : NaN;
    if (seconds >= 1 && seconds <= WAIT_SECONDS_MAX) return seconds * 1000;
    throw new UsageError(
      `--wait must be a number of seconds from 1 to ${WAIT_SECONDS_MAX}`,
    );
  }

  get tls(): TlsPaths {
    const [cacert, cert, key] = ["cacert", "cert", "key"]
      .map((name) => this.text(name));
    if ((cacert ?? cert ?? key) !== undefined && !this.isYes("tls")) {
      throw new UsageError("--cacert, --cert and --key require --tls yes");
    }
    if ((cert === undefined) !== (key === undefined)) {
      throw new UsageError("--cert and --key must be given together");
    }
    return { cacert, cert, key };
  }

  login(environment: (name: string) => string | undefined): Login {
    const user = this.text("user") ?? "";
    const password = environment("AIKV_PASSWORD") ||
      environment("REDISCLI_AUTH") || "";
    if (user !== "" && password === "") {
      throw new UsageError("--user requires a password in AIKV_PASSWORD");
    }
    return {
      isTls: this.isYes("tls"),
      user: fromText(user),
      password: fromText(password),
    };
  }
}
