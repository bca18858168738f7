/** Chooses the programs of a run, and starts the servers that its workloads run on. */

import { latestBinary } from "../../tests/_support/latest.ts";
import type { Target, Traffic } from "../load/traffic.ts";
import { checkoutOf } from "../servers/checkouts.ts";
import { ServerProcess } from "../servers/process.ts";
import {
  DEFAULT_SERVER,
  findProgram,
  type Program,
  requireProgram,
} from "../servers/programs.ts";
import { Server } from "../servers/server.ts";
import type { Options } from "./options.ts";
import type { Figures, Side } from "./results.ts";
import { sum } from "./statistics.ts";
import type { Run } from "./suite.ts";
import { withTuned } from "./tuning.ts";

/** The title of the baseline's side begins with this. */
export const BASELINE_TITLE = "Baseline";

/** The running servers of one side. */
export interface Deployment extends Side {
  /** Whether it has no JIT compiler, and so needs little warm-up. */
  readonly isNative?: boolean;
  /** The CPU time of all counts. The first is set up, and gets the load by default. */
  readonly servers: readonly Server[];
  /** Other processes whose CPU time counts, such as a proxy. */
  readonly helpers?: readonly Server[];
  /** The data set is loaded through the first. */
  readonly targets?: readonly Target[];
  /** Whether its clients cannot authenticate as the user of a profile. */
  readonly hasNoUsers?: boolean;
  /** Changes the traffic for this side. */
  readonly adapt?: (traffic: Traffic) => Traffic;
  /** Runs before each round, outside the measurement. */
  readonly beforeRound?: () => void | Promise<void>;
  /** Runs before each turn of a round, outside the measurement. */
  readonly beforeTurn?: () => void;
  /** Waits for background work, which counts as CPU time. It may return further figures. */
  readonly afterRound?: () => Promise<Figures | void>;
}

/** A port for clients, and the CPU time of all processes behind it. */
export type Endpoint = Pick<Server, "port" | "cpuUs">;

export function endpointOf(
  { servers, helpers = [], targets }: Deployment,
): Endpoint {
  return {
    port: (targets ?? servers)[0].port,
    cpuUs: () => sum([...servers, ...helpers].map((each) => each.cpuUs())),
  };
}

/** Starts all sides of a workload; `stack` stops them. */
export type Lineup = (
  run: Run,
  stack: AsyncDisposableStack,
) => Promise<Deployment[]>;

function argsOf(text: string | undefined): string[] {
  return text?.split(" ").filter((word) => word !== "") ?? [];
}

function findPeers(
  { peers, reference, valkey, modules = [] }: Options,
): Program[] {
  const unknown = peers?.find((name) => !/^(redis|valkey|none)$/.test(name));
  if (unknown !== undefined) {
    throw new RangeError(`--peers: ${unknown} is not redis, valkey or none`);
  }
  // A peer that nobody has asked for is left out if it is not installed.
  const find = (
    name: "redis" | "valkey",
    option: string,
    path?: string,
  ): Program | undefined => {
    if (peers !== undefined && !peers.includes(name)) return undefined;
    return peers === undefined && path === undefined
      ? findProgram(latestBinary(name))
      : requireProgram(option, path ?? latestBinary(name));
  };
  const redis = find("redis", "reference", reference);
  const args = modules.flatMap((path) => ["--loadmodule", path]);
  const found = [redis && { ...redis, args }, find("valkey", "valkey", valkey)];
  return found.filter((program) => program !== undefined).map((program) =>
    program.isPeer
      ? program
      : { ...program, title: `Reference ${program.title}`, isPeer: true }
  );
}

/** AiKv, the baseline and the peers. Without other peers, the baseline is the peer. */
export function findPrograms(options: Options): Program[] {
  if (options.port !== undefined) return [];
  const namesPeers = options.peers ?? options.reference ?? options.valkey;
  const peers = options.regressions && !namesPeers ? [] : findPeers(options);
  const programs: Program[] = [{
    ...requireProgram("server", options.server ?? DEFAULT_SERVER),
    isPeer: false,
    args: argsOf(options["server-args"]),
  }];
  if (options.baseline !== undefined) {
    const checkout = checkoutOf(options.baseline);
    programs.push({
      ...requireProgram("baseline", `${checkout}/bin/aikv-server`),
      title: BASELINE_TITLE,
      isPeer: peers.length === 0,
      args: argsOf(options["baseline-args"]),
    });
  }
  return [...programs, ...peers];
}

/** One server for each program. */
export async function startEach(
  programs: readonly Program[],
  stack: AsyncDisposableStack,
): Promise<Deployment[]> {
  const deployments: Deployment[] = [];
  for (const program of programs) {
    const server = stack.use(await ServerProcess.start(program));
    const { title, isPeer, kind } = program;
    deployments.push({
      title,
      isPeer,
      isNative: kind !== "aikv",
      servers: [server],
    });
  }
  return deployments;
}

/** The programs that have the commands of Redis's modules: AiKv, and Redis with `--modules`. */
export function withModules({ options, programs }: Run): Program[] {
  return programs.filter(({ kind }) =>
    kind === "aikv" || (kind === "redis" && options.modules !== undefined)
  );
}

/** One server for each of those, and for each tuned peer. */
export const WITH_MODULES: Lineup = (run, stack) =>
  startEach(withTuned(withModules(run)), stack);

/** The server on a port. Workloads delete and evict keys, so it must not have any. */
async function attach(port: number, mayFlush: boolean): Promise<Deployment> {
  const server = new Server(`port ${port}`, port, 0);
  server.pid = (await server.info()).process_id;
  if (!mayFlush && /^db\d/m.test(await server.call("INFO", "keyspace"))) {
    throw new Error(
      `the server on port ${port} has keys; --flush deletes them`,
    );
  }
  return { title: server.label, isPeer: false, servers: [server] };
}

/** One server for each program, or the one that `--port` names. */
export const STANDALONE: Lineup = async ({ options, programs }, stack) =>
  options.port === undefined
    ? await startEach(programs, stack)
    : [await attach(options.port, options.flush === true)];

/** The same with the tuned peers too, for workloads that measure the highest rate. */
export const AT_PEAK: Lineup = (run, stack) =>
  STANDALONE({ ...run, programs: withTuned(run.programs) }, stack);
