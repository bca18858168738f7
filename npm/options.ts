/** Checks the options of `start` and `open`, for callers without a type checker. */

import process from "node:process";
import { inspect } from "node:util";
import { didYouMean } from "../src/base/suggestion.ts";
import type { Config, OpenOptions, StartOptions } from "./aikv.d.ts";

/** What an option must be, in words and as a test. */
type Rule = readonly [expected: string, holds: (value: unknown) => boolean];

const RULES: Readonly<Record<keyof StartOptions, Rule>> = {
  port: ["an integer from 0 to 65535", isPort],
  runAs: [
    '"thread" or "process"',
    (value) => value === "thread" || value === "process",
  ],
  config: ["an object", isRecord],
  onLog: ["a function", (value) => typeof value === "function"],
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

function check(name: string, value: unknown, [expected, holds]: Rule): void {
  if (value === undefined || holds(value)) return;
  throw new TypeError(
    `AiKv: ${name} must be ${expected}, not ${inspect(value)}`,
  );
}

/** Warns of an unknown option, and throws a `TypeError` for a wrong type. The server checks the names in `config`. */
export function checkOptions(
  options: StartOptions,
  names: readonly string[] = Object.keys(RULES),
): void {
  check("the options", options, RULES.config);
  for (const [name, value] of Object.entries(options)) {
    if (!names.includes(name)) {
      const advice = didYouMean(name, names, " ") ||
        ` The options are ${names.join(", ")}; the server's go in config.`;
      process.emitWarning(
        `AiKv: ignoring the unknown option '${name}'.${advice}`,
        { code: "AIKV_UNKNOWN_OPTION" },
      );
      continue;
    }
    // `Number(process.env.PORT)` and `isCi && "process"` select the default this way.
    if (value) check(name, value, RULES[name as keyof StartOptions]);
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

/** `checkOptions` for `open`. */
export function checkOpenOptions(
  directory: unknown,
  options: OpenOptions,
): void {
  check("the directory", directory, [
    "a path or a file URL",
    (value) => typeof value === "string" && value !== "",
  ]);
  checkOptions(options, ["config", "onLog"]);
  const { dir, "cluster-enabled": cluster = false } = options.config || {};
  if (dir !== undefined) {
    throw new TypeError("AiKv: the directory is the first argument of open()");
  }
  if (cluster !== false && cluster !== "no") {
    throw new TypeError("AiKv: a node of a cluster needs start() or a server");
  }
}
