/** The parts of the report: the servers that each starts, and what it measures on them. */

import type { Figures } from "../runner/results.ts";
import { startKvrocks, startLsm } from "../servers/disk.ts";
import { ServerProcess } from "../servers/process.ts";
import { type Program, requireProgram } from "../servers/programs.ts";
import { formCluster } from "../servers/topologies.ts";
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

function programOf(
  { paths }: Options,
  option: keyof Options["paths"],
): Program {
  return requireProgram(option, paths[option]);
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
  await using lsm = await startLsm(aikv, maxmemoryMib, [
    ...["--appendfsync", "no"],
  ]);
  await using peer = await startKvrocks(kvrocks, kvrocksMib, [
    ...["--rocksdb.write_buffer_size", String(Math.ceil(bufferMib))],
    ...[
      "--rocksdb.max_write_buffer_number",
      String(KVROCKS_BUFFERS_PER_FAMILY),
    ],
  ]);
  return await compare([[lsm], [peer]], { ...plan, maxmemoryMib });
}

/** Compares single servers, or clusters of so many nodes. */
async function compareInMemory(
  programs: readonly Program[],
  plan: Plan,
  nodeCount: number,
): Promise<Comparison> {
  await using stack = new AsyncDisposableStack();
  const clusters: Nodes[] = [];
  for (const program of programs) {
    clusters.push(
      nodeCount === 1
        ? [stack.use(await ServerProcess.start(program))]
        : await formCluster(stack, program, nodeCount),
    );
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
      return () => compareInMemory(programs, plan, 1);
    }
    case "lsm": {
      const kvrocks = programOf(options, "kvrocks");
      return () => compareOnDisk(aikv, kvrocks, plan, numbers["maxmemory-mib"]);
    }
    case "cluster": {
      const programs = [aikv, programOf(options, "reference")];
      return () => compareInMemory(programs, plan, NODE_COUNT);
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
