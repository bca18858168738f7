/** The command line of `deno task ycsb`. */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { latestBinary } from "../../tests/_support/latest.ts";
import { DEFAULT_SERVER } from "../servers/programs.ts";
import { ROUNDS } from "../runner/suite.ts";

const PARTS = [
  "memory",
  "lsm",
  "device",
  "cluster",
  "migration",
  "failover",
  "lag",
  "capacity",
] as const;

export type PartName = typeof PARTS[number];

/** Each numeric option: its default, its least and greatest value, and its meaning. */
const NUMBERS = {
  "records": [600_000, 1, 1e9, "records of memory, lsm and cluster"],
  "clients": [50, 1, 500, "connections to each node"],
  "rounds": [
    ROUNDS,
    1,
    1000,
    "rounds of each workload, and failovers of each kind",
  ],
  "seconds": [3, 0.01, 3600, "length of a round"],
  "maxmemory-mib": [256, 64, 1e6, "AiKv's maxmemory in lsm"],
  "memory-mib": [
    512,
    384,
    1e6,
    "each server's memory in device, with page cache",
  ],
  "migration-keys": [1_000_000, 1000, 1e9, "keys in the 1,000 slots that move"],
  "lag-seconds": [6, 0.01, 3600, "length of each measurement of lag"],
  "capacity-keys": [
    10_000_000,
    100_000,
    2e9,
    "keys that capacity projects from",
  ],
} as const;

type NumberName = keyof typeof NUMBERS;

export const USAGE = `deno task ycsb [options]
  --only LIST         of ${PARTS.join(", ")};
                      the other parts keep their saved results
  --report            measure nothing, and write the report from the saved results
  --out DIR           where ycsb.md and the folder ycsb are (docs/reference)
  --server PATH       the server measured (bin/aikv-server)
  --reference PATH    Redis ($AIKV_TEST_REDIS_8, or redis-server)
  --valkey PATH       Valkey ($AIKV_TEST_VALKEY, or valkey-server)
  --kvrocks PATH      Kvrocks (kvrocks)
  --cgroup DIR        where device makes its control groups (its own group)
  --stores DIR        where device keeps its stores, so that the next run need not load them
${
  Object.entries(NUMBERS).map(([name, [otherwise, , , meaning]]) =>
    `  ${`--${name} N`.padEnd(20)}${meaning} (${otherwise})`
  ).join("\n")
}

The exit code is 1 if a part or an operation failed, but not for a missed target.`;

/** A parsed command line. */
export interface Options {
  readonly wantsHelp: boolean;
  readonly parts: readonly PartName[];
  readonly directory: string;
  readonly paths: Readonly<
    Record<"server" | "reference" | "valkey" | "kvrocks", string>
  >;
  readonly cgroup: string | undefined;
  readonly stores: string | undefined;
  readonly numbers: Readonly<Record<NumberName, number>>;
  /** The sizes that were given, which the captions of the report repeat. */
  readonly deviations: readonly string[];
}

function numberOf(name: NumberName, text: string | undefined): number {
  const [otherwise, least, greatest] = NUMBERS[name];
  const number = Number(text ?? otherwise);
  const isWhole = Number.isInteger(least);
  if (
    number >= least && number <= greatest &&
    (!isWhole || Number.isInteger(number))
  ) {
    return number;
  }
  const kind = isWhole ? "a whole number" : "a number";
  throw new RangeError(
    `--${name} must be ${kind} from ${least} to ${greatest}`,
  );
}

function partsOf(list: string | undefined): readonly PartName[] {
  const names = list?.split(",") ?? PARTS;
  for (const name of names) {
    if (PARTS.some((part) => part === name)) continue;
    throw new RangeError(`--only: "${name}" is none of ${PARTS.join(", ")}`);
  }
  return PARTS.filter((part) => names.includes(part));
}

/** @throws {Error} for an unknown option or a value out of range */
export function parseOptions(args: readonly string[]): Options {
  const numberNames = Object.keys(NUMBERS) as NumberName[];
  const textNames = [
    "only",
    "out",
    "server",
    "reference",
    "valkey",
    "kvrocks",
    "cgroup",
    "stores",
  ];
  const { values: { help, report, ...rest } } = parseArgs({
    args: [...args],
    options: {
      ...Object.fromEntries(
        [...textNames, ...numberNames].map((
          name,
        ) => [name, { type: "string" }]),
      ),
      help: { type: "boolean" },
      report: { type: "boolean" },
    },
  });
  const texts: Record<string, string | undefined> = rest;
  if (report && Object.keys(texts).some((name) => name !== "out")) {
    throw new RangeError("--report measures nothing, and takes only --out");
  }
  const shown = numberNames.filter((name) => name in texts);
  return {
    wantsHelp: help === true,
    parts: report ? [] : partsOf(texts.only),
    directory: texts.out ??
      fileURLToPath(new URL("../../docs/reference", import.meta.url)),
    paths: {
      server: texts.server ?? DEFAULT_SERVER,
      reference: texts.reference ?? latestBinary("redis"),
      valkey: texts.valkey ?? latestBinary("valkey"),
      kvrocks: texts.kvrocks ?? "kvrocks",
    },
    cgroup: texts.cgroup,
    stores: texts.stores && resolve(texts.stores),
    numbers: Object.fromEntries(
      numberNames.map((name) => [name, numberOf(name, texts[name])]),
    ) as Options["numbers"],
    deviations: shown.map((name) => `--${name} ${texts[name]}`),
  };
}
