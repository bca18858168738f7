/** Checks the options of `start` and `open`, for callers without a type checker. */

import process from "node:process";
import { inspect } from "node:util";
import { didYouMean } from "../src/base/suggestion.ts";
import type { Config, OpenOptions, StartOptions } from "./aikv.d.ts";
import { invalid } from "../src/sharing/errors.ts";

/** What an option must be, in words and as a test. */
type Rule = readonly [expected: string, holds: (value: unknown) => boolean];

type Options = StartOptions & OpenOptions;

const DURATION: Rule = [
  "a positive number of milliseconds",
  (value) => typeof value === "number" && value > 0,
];
const RULES: Readonly<Record<keyof Options, Rule>> = {
  port: ["an integer from 0 to 65535", isPort],
  runAs: [
    '"thread" or "process"',
    (value) => value === "thread" || value === "process",
  ],
  config: ["an object", isRecord],
  onLog: ["a function", (value) => typeof value === "function"],
  exclusive: ["a boolean", (value) => typeof value === "boolean"],
  preload: ["a boolean", (value) => typeof value === "boolean"],
  timeout: DURATION,
  closeTimeout: DURATION,
};
const SETTING: Rule = [
  "a string, a number, a boolean, or a list of strings and numbers",
  (value) => typeof value === "boolean" || [value].flat().every(isWord),
];

function isWord(value: unknown): boolean {
  return ["string", "number", "bigint"].includes(typeof value);
}

/** A string counts too, as it comes from an environment variable. */
function isPort(value: unknown): boolean {
  const port = isWord(value) ? Number(value) : NaN;
  return Number.isInteger(port) && port >= 0 && port <= 65535;
}

/** Unlike a test of the prototype, this holds across the realms of a test runner. */
function isRecord(value: unknown): boolean {
  return Object.prototype.toString.call(value) === "[object Object]";
}

export function warn(code: string, text: string): void {
  process.emitWarning(`AiKv: ${text}`, { code });
}

function check(name: string, value: unknown, [expected, holds]: Rule): void {
  if (value === undefined || holds(value)) return;
  throw invalid(
    `${name} must be ${expected}, not ${inspect(value)}`,
  );
}

const PATH_NAME = /^(?:dir|directory|path|file|filename)$/;
const PATH_ADVICE = ' Nothing is saved there: use open("./data") to keep data.';

/** Warns of an unknown option, and throws a `TypeError` for a wrong type. The server checks the names in `config`. */
export function checkOptions(
  options: Options,
  names: readonly string[] = ["port", "runAs", "config", "onLog"],
): void {
  check("the options", options, RULES.config);
  for (const [name, value] of Object.entries(options)) {
    if (!names.includes(name)) {
      const advice = PATH_NAME.test(name)
        ? PATH_ADVICE
        : didYouMean(name, names, " ") ||
          ` The options are ${names.join(", ")}; the server's go in config.`;
      warn(
        "AIKV_UNKNOWN_OPTION",
        `ignoring the unknown option '${name}'.${advice}`,
      );
      continue;
    }
    // `Number(process.env.PORT)` and `isCi && "process"` select the default this way.
    if (value || value === 0 && RULES[name as keyof Options] === DURATION) {
      check(name, value, RULES[name as keyof Options]);
    }
  }
  checkConfig(options.config || {});
}

export function checkConfig(config: Config): void {
  check("config", config, RULES.config);
  for (const [name, value] of Object.entries(config)) {
    if (name === "port") check("config.port", value || 0, RULES.port);
    else check(`config.${name}`, value, SETTING);
  }
}

/** The directory and the options of `open`, checked. */
export function readOpenArguments(
  [first, second = {}]: readonly unknown[],
  pathOf: (url: string) => string,
): [directory: string | undefined, options: OpenOptions] {
  // A test runner may have its own class for URLs.
  const href = (first as Partial<URL> | undefined)?.href;
  const isOptions = typeof first === "object" && first !== null && !href;
  const directory = isOptions ? undefined : href ? pathOf(href) : first;
  const options = (isOptions ? first : second) as OpenOptions;
  check("the directory", directory, [
    "a path or a file URL",
    (value) => typeof value === "string" && value !== "",
  ]);
  checkOptions(options, [
    "config",
    "onLog",
    "exclusive",
    "preload",
    "timeout",
    "closeTimeout",
  ]);
  if (directory === ":memory:") {
    warn(
      "AIKV_MEMORY_DIRECTORY",
      'open(":memory:") uses a directory of that name. To keep the data in memory, call open() without one.',
    );
  }
  const { dir, "cluster-enabled": cluster = false } = options.config || {};
  if (dir !== undefined) {
    throw invalid("the directory is the first argument of open()");
  }
  if (cluster !== false && cluster !== "no") {
    throw invalid("a node of a cluster needs start() or a server");
  }
  // They are read again whenever this `open()` takes over.
  const copy = { ...options, config: { ...options.config } };
  return [directory as string | undefined, copy];
}

/** The same for `destroy`. */
export function readDestroyArguments(
  args: readonly unknown[],
  pathOf: (url: string) => string,
): [directory: string, config: Config] {
  const [directory, { config }] = readOpenArguments(args, pathOf);
  if (directory === undefined) throw invalid("destroy() takes a directory");
  return [directory, config || {}];
}
