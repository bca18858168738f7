/** The parts of the report: the servers that each starts, and what it measures on them. */

import { formCluster } from "../_cluster.ts";
import {
  findProgram,
  type Program,
  versionText,
  withServers,
} from "../_comparison.ts";
import { startKvrocks, startLsm } from "../_disk_servers.ts";
import type { Figures } from "../_rounds.ts";
import { compare, type Nodes } from "./comparison.ts";
import {
  measureCapacity,
  measureFailover,
  measureLag,
  measureMigration,
} from "./operations.ts";
import type { Options } from "./options.ts";
import {
  type Comparison,
  NODE_COUNT,
  type PartName,
  type Plan,
  RUNTIME_MIB,
} from "./results.ts";

/** Measures one part. */
export type Measure = () => Promise<Comparison | { figures: Figures }>;

/** Kvrocks fills two write buffers for each of the three column families that YCSB uses. */
const KVROCKS_BUFFERS_PER_FAMILY = 2;
const KVROCKS_FAMILIES = 3;

function notFound(option: string, path: string): Error {
  return new Error(
    `${path} was not found; name it with --${option}, or leave its part out with --only`,
  );
}

function programOf(
  { paths }: Options,
  option: keyof Options["paths"],
): Program {
  const program = findProgram(paths[option]);
  if (program === undefined) throw notFound(option, paths[option]);
  return program;
}

function kvrocksOf({ paths: { kvrocks: path } }: Options): Program {
  const version = /^kvrocks version (\S+)/.exec(versionText(path) ?? "")?.[1];
  if (version === undefined) throw notFound("kvrocks", path);
  return { path, title: `Kvrocks ${version}`, isAikv: false };
}

async function compareOnDisk(
  aikv: Program,
  kvrocks: Program,
  plan: Plan,
  maxmemoryMib: number,
): Promise<Comparison> {
  const kvrocksMib = maxmemoryMib + RUNTIME_MIB;
  const bufferMib = kvrocksMib / 2 /
    (KVROCKS_BUFFERS_PER_FAMILY * KVROCKS_FAMILIES);
  await using lsm = await startLsm(aikv.title, aikv.path, maxmemoryMib, [
    ...["--appendfsync", "no"],
  ]);
  await using peer = await startKvrocks(kvrocks.path, kvrocksMib, [
    ...["--rocksdb.write_buffer_size", String(Math.ceil(bufferMib))],
    ...[
      "--rocksdb.max_write_buffer_number",
      String(KVROCKS_BUFFERS_PER_FAMILY),
    ],
  ]);
  const comparison = await compare([[lsm], [peer]], { ...plan, maxmemoryMib });
  return { ...comparison, titles: [aikv.title, kvrocks.title] };
}

async function compareClusters(
  programs: readonly Program[],
  plan: Plan,
): Promise<Comparison> {
  await using stack = new AsyncDisposableStack();
  const clusters: Nodes[] = [];
  for (const program of programs) {
    clusters.push(await formCluster(stack, program, NODE_COUNT));
  }
  return await compare(clusters, plan);
}

/**
 * Finds the programs of a part, so that a missing one fails before anything is measured.
 * @throws {Error} if one is not installed
 */
export function preparePart(part: PartName, options: Options): Measure {
  const { numbers } = options;
  const { records, clients, rounds, seconds } = numbers;
  const plan: Plan = { records, clients, rounds, seconds };
  const aikv = programOf(options, "server");
  const target =
    (measure: typeof measureLag, size: number): Measure => async () => {
      const figures = await measure(aikv, size);
      console.log(`  ${JSON.stringify(figures)}`);
      return { figures };
    };
  switch (part) {
    case "memory": {
      const programs = [
        aikv,
        programOf(options, "reference"),
        programOf(options, "valkey"),
      ];
      return () =>
        withServers(
          programs,
          [],
          (servers) => compare(servers.map((server) => [server]), plan),
        );
    }
    case "lsm": {
      const kvrocks = kvrocksOf(options);
      return () => compareOnDisk(aikv, kvrocks, plan, numbers["maxmemory-mib"]);
    }
    case "cluster": {
      const programs = [aikv, programOf(options, "reference")];
      return () => compareClusters(programs, plan);
    }
    case "migration":
      return target(measureMigration, numbers["migration-keys"]);
    case "failover":
      return target(measureFailover, rounds);
    case "lag":
      return target(measureLag, numbers["lag-seconds"]);
    case "capacity":
      return target(measureCapacity, numbers["capacity-keys"]);
  }
}
