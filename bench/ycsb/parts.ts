/** The parts of the YCSB report: the servers that each starts, and what it measures on them. */

import { type Deployment, type Lineup, startEach } from "../runner/lineup.ts";
import type { Plan } from "../runner/plan.ts";
import type { Figures, Measured } from "../runner/results.ts";
import { alternate, scenario } from "../runner/rounds.ts";
import { sum } from "../runner/statistics.ts";
import type { Case, Run } from "../runner/suite.ts";
import { withTuned } from "../runner/tuning.ts";
import {
  fillPageCache,
  startKvrocksWithin,
  startLsm,
} from "../servers/disk.ts";
import { ownMemoryGroup } from "../servers/memory_group.ts";
import { requireProgram } from "../servers/programs.ts";
import { formCluster } from "../servers/topologies.ts";
import { Table } from "./binding.ts";
import { measureOnDevice } from "./device.ts";
import {
  measureCapacity,
  measureFailover,
  measureLag,
  measureMigration,
} from "./operations.ts";
import type { Options, PartName } from "./options.ts";
import { measureLoad, measureWorkloads } from "./sequence.ts";

const NODE_COUNT = 3;
/** About how much the LSM engine exceeds a small `maxmemory`. Kvrocks gets as much more. */
const RUNTIME_MIB = 128;

const PEERS: Partial<Record<PartName, (keyof Options["paths"])[]>> = {
  memory: ["reference", "valkey"],
  lsm: ["kvrocks"],
  device: ["kvrocks"],
  cluster: ["reference"],
};

const IN_MEMORY: Lineup = ({ programs }, stack) =>
  startEach(withTuned(programs), stack);

function onDisk(maxmemoryMib: number): Lineup {
  return async ({ programs }, stack) => {
    const sides: Deployment[] = [];
    for (const program of withTuned(programs)) {
      const server = stack.use(
        program.kind === "aikv"
          ? await startLsm(program, maxmemoryMib, ["--appendfsync", "no"])
          : await startKvrocksWithin(program, maxmemoryMib + RUNTIME_MIB),
      );
      sides.push({
        title: program.title,
        isPeer: program.isPeer,
        servers: [server],
        beforeRound: () => fillPageCache(server.directory),
        afterRound: () => server.untilIdle(),
      });
    }
    return sides;
  };
}

const CLUSTERS: Lineup = async ({ programs }, stack) => {
  const sides: Deployment[] = [];
  for (const program of programs) {
    const servers = await formCluster(stack, program, NODE_COUNT);
    let startUs: number[] = [];
    sides.push({
      title: program.title,
      isPeer: program.isPeer,
      isNative: program.kind !== "aikv",
      servers,
      targets: servers.map(({ port }) => ({ port })),
      beforeRound(): void {
        startUs = servers.map((node) => node.cpuUs());
      },
      afterRound(): Promise<Figures> {
        const cpuUs = servers.map((node, at) => node.cpuUs() - startUs[at]);
        return Promise.resolve({
          busiestShare: Math.max(...cpuUs) / sum(cpuUs),
        });
      },
    });
  }
  return sides;
};

/** Loads empty servers, and measures every workload and the peak of their memory. */
async function* compare(
  run: Run,
  lineup: Lineup,
  { records, clients: connections }: Options["numbers"],
): AsyncIterable<Measured> {
  const sides = await lineup(run, run.stack);
  const all = sides.map((side) => (
    { side, records, table: new Table(records, side.servers.length) }
  ));
  const loaded = await measureLoad(all, connections);
  yield* measureWorkloads(run, all, connections, lineup === IN_MEMORY);
  yield* loaded.map((row) => ({ ...row, isUntimed: true }));
  yield* await alternate(sides, 1, ({ servers }) => ({
    "Peak of all workloads": {
      residentMib: sum(servers.map((node) => node.takePeakMib())),
    },
  }));
}

function caseOf(
  name: PartName,
  run: Run,
  { numbers, cgroup, stores }: Options,
): Case {
  const comparison = (lineup: Lineup): Case => ({
    name,
    measure: () => compare(run, lineup, numbers),
  });
  const once = (measure: typeof measureLag, size: number): Case =>
    scenario(name, run.programs, 1, (aikv) => measure(aikv, size));
  switch (name) {
    case "memory":
      return comparison(IN_MEMORY);
    case "lsm":
      return comparison(onDisk(numbers["maxmemory-mib"]));
    case "device":
      return {
        name,
        measure: () =>
          measureOnDevice(run, {
            memoryMib: numbers["memory-mib"],
            connections: numbers.clients,
            parentGroup: cgroup ?? ownMemoryGroup(),
            stores,
          }),
      };
    case "cluster":
      return comparison(CLUSTERS);
    case "migration":
      return once(measureMigration, numbers["migration-keys"]);
    case "failover":
      return scenario(name, run.programs, run.rounds, measureFailover);
    case "lag":
      return once(measureLag, numbers["lag-seconds"]);
    case "capacity":
      return once(measureCapacity, numbers["capacity-keys"]);
  }
}

/**
 * Finds the programs of a part, so that a missing one fails before anything is measured.
 * @throws {Error} if one is not installed
 */
export function planOf(part: PartName, options: Options): Plan {
  const { paths, numbers: { rounds, seconds }, deviations } = options;
  const run: Run = {
    options: {},
    rounds,
    seconds,
    programs: ["server" as const, ...PEERS[part] ?? []].map((name) =>
      requireProgram(name, paths[name])
    ),
    stack: new AsyncDisposableStack(),
    scaled: (count) => count,
  };
  const cases = [{ ...caseOf(part, run, options), position: 0 }];
  return { suite: { name: "ycsb", seconds }, run, cases, deviations };
}
