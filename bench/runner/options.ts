/** The command line of `deno task bench`. */

import { parseArgs } from "node:util";

/** The form of each option's value, which is empty for a flag, and its meaning. */
const OPTIONS = {
  "list": ["", "list the suites, or the workloads of the named ones"],
  "help": ["", "print this text"],
  "only": ["NAMES", "another way to name suites"],
  "workloads": ["NAMES", "measure only these workloads"],
  "rounds": ["N", "alternating rounds (5; --list shows exceptions)"],
  "seconds": ["X", "length of a round (5)"],
  "turn": ["X", "applications, settings: seconds of a turn in a round (0.25)"],
  "warm-up": ["X", "seconds of load on AiKv first; peers get a fifth (3)"],
  "scale": ["X", "multiply the size of the data (1)"],
  "quick": ["", "a rough answer: one short round, a tenth of the data"],
  "pipelines": ["N,N", "operations per round trip, instead of the workload's"],
  "clients": ["N,N", "connections, instead of the workload's"],
  "requests": ["N", "operations of a round, instead of --seconds"],
  "rate": ["N", "operations per second, on a schedule (an open loop)"],
  "server": ["PATH", "the server measured (bin/aikv-server)"],
  "server-args": ["TEXT", 'its further arguments: --server-args="--hz 20"'],
  "baseline": [
    "TEXT",
    "a further side: release, a commit, or a built checkout",
  ],
  "baseline-args": ["TEXT", "its further arguments"],
  "regressions": [
    "",
    "list the rows that are worse than the baseline (release)",
  ],
  "peers": ["NAMES", "of redis, valkey, or none (both, if installed)"],
  "reference": ["PATH", "Redis ($AIKV_TEST_REDIS_8, or redis-server)"],
  "valkey": ["PATH", "Valkey ($AIKV_TEST_VALKEY, or valkey-server)"],
  "port": ["N", "drive only the empty server that runs on 127.0.0.1:N"],
  "flush": ["", "with --port, delete that server's data first"],
  "save": ["PATH", "merge the results into this file"],
  "write": ["", "merge the results into the published ones, and render them"],
  "no-write": ["", "do not publish, even after a full run"],
  "stale": ["", "measure and publish what the page lacks from this version"],
  "merge": ["NAMES", "measure nothing; publish the results in these files"],
  "report": ["", "measure nothing; render the published results again"],
  "tests": ["NAMES", "throughput: the same as --workloads"],
  "value-sizes": ["N,N", "throughput: bytes of a value (32)"],
  "key-space": ["N", "throughput: different keys (100000)"],
  "prepared": ["", "throughput: obsolete, since requests are always prepared"],
  "keys": ["N,N", "memory, members: strings (2000000), elements (1000000)"],
  "fill-keys": ["N", "latency: keys that are inserted (2000000)"],
  "expire-keys": ["N", "latency: keys that expire at once (500000)"],
  "save-keys": ["N", "persistence: keys in the snapshot (1000000)"],
  "hot-mb": ["N", "sweep: MB of all hot values (12; strings and JSON 50)"],
  "points": ["", "sweep: print the costs at every point"],
  "kvrocks": ["PATH", "lsm: Kvrocks (kvrocks, if it is installed)"],
  "twemproxy": ["PATH", "shards: twemproxy (/usr/sbin/nutcracker)"],
  "shards": ["N", "shards: their number (3)"],
  "modules": [
    "NAMES",
    "commands, json, filters, time-series: modules for Redis",
  ],
  "python": [
    "PATH",
    "search-*: an interpreter with hnswlib, faiss, numpy and psycopg",
  ],
  "lucene": ["PATH", "search-text: the class path of Lucene 8"],
  "postgres": ["PATH", "search-servers: the folder of PostgreSQL's programs"],
  "keep": ["PATH", "search-*: a directory that keeps the indexes between runs"],
} as const;

export type OptionName = keyof typeof OPTIONS;

interface ValueTypes {
  "": true;
  "N": number;
  "X": number;
  "N,N": readonly number[];
  "NAMES": readonly string[];
  "PATH": string;
  "TEXT": string;
}

/** The options that were given. */
export type Options = {
  readonly [Name in OptionName]?: ValueTypes[typeof OPTIONS[Name][0]];
};

export const USAGE: string = `deno task bench [SUITE...] [options]

Measures AiKv beside Redis and Valkey. The default suites are applications and
settings. --list shows all; "deno task ycsb --help" has the options of ycsb.

${
  Object.entries(OPTIONS).map(([name, [form, meaning]]) =>
    `  ${`--${name} ${form}`.padEnd(21)}${meaning}`
  ).join("\n")
}

N is a whole number, X any number, and NAMES a list with commas.

Publishing rewrites docs/reference/performance.md and a part of README.md. It needs
Redis 8.8, Valkey 9.1, unchanged workloads, and at least the default number and length
of rounds. Such a run of the default suites publishes without --write.
The exit code is 1 if a workload failed or a regression has no recorded reason, but not
for a missed target.`;

function numberOf(name: string, text: string, isWhole: boolean): number {
  const number = Number(text);
  const isValid = isWhole ? Number.isInteger(number) : Number.isFinite(number);
  if (isValid && number > 0) return number;
  const kind = isWhole ? "whole number" : "number";
  throw new RangeError(`--${name} needs a positive ${kind}, not "${text}"`);
}

function valueOf(name: OptionName, text: string): ValueTypes[keyof ValueTypes] {
  const [form] = OPTIONS[name];
  if (form === "") return true;
  if (form === "N" || form === "X") return numberOf(name, text, form === "N");
  if (form === "PATH" || form === "TEXT") return text;
  const items = text.split(",");
  return form === "NAMES" ? items : items.map((n) => numberOf(name, n, true));
}

/** @throws {Error} for an unknown option, an invalid value, or options that conflict */
export function parseOptions(
  args: readonly string[],
): { suites: string[]; options: Options } {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: Object.fromEntries(
      Object.entries(OPTIONS).map(([name, [form]]) => [
        name,
        { type: form === "" ? "boolean" as const : "string" as const },
      ]),
    ),
  });
  if (values.regressions) values.baseline ??= "release";
  const options: Options = Object.fromEntries(
    Object.entries(values)
      .map(([name, text]) => [name, valueOf(name as OptionName, `${text}`)]),
  );
  checkCombination(options);
  return { suites: [...positionals, ...options.only ?? []], options };
}

const CONFLICTS: readonly (readonly [OptionName, ...OptionName[]])[] = [
  ["regressions", "port", "stale", "write"],
  ["port", "server", "server-args", "baseline", "peers", "reference", "valkey"],
  ["port", "turn"],
  ["write", "no-write"],
  ["stale", "workloads", "tests", "no-write", "port", "merge", "report"],
  ["requests", "seconds", "turn"],
  ["tests", "workloads"],
];
const NEEDS: readonly (readonly [OptionName, OptionName])[] = [
  ["flush", "port"],
  ["baseline-args", "baseline"],
  ["postgres", "python"],
];

/** Shorter turns would measure the stopping and starting of the servers. */
const TURN_SECONDS_MIN = 0.01;

function checkCombination(options: Options): void {
  if ((options.turn ?? Infinity) < TURN_SECONDS_MIN) {
    throw new RangeError(`--turn needs at least ${TURN_SECONDS_MIN} seconds`);
  }
  for (const [name, ...others] of CONFLICTS) {
    const other = others.find((each) => each in options);
    if (name in options && other !== undefined) {
      throw new RangeError(`--${name} cannot be combined with --${other}`);
    }
  }
  for (const [name, needed] of NEEDS) {
    if (name in options && !(needed in options)) {
      throw new RangeError(`--${name} needs --${needed}`);
    }
  }
}
