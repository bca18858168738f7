/** Chooses the programs of a run, and starts the servers that its workloads run on. */

import { latestBinary } from "../../tests/_support/latest.ts";
import type { Target, Traffic } from "../load/traffic.ts";
import { ServerProcess } from "../servers/process.ts";
import {
  DEFAULT_SERVER,
  findProgram,
  type Program,
  requireProgram,
} from "../servers/programs.ts";
import { Server } from "../servers/server.ts";
import type { Options } from "./options.ts";
import type { Side } from "./results.ts";
import type { Run } from "./suite.ts";

/** The running servers of one side. */
export interface Deployment extends Side {
  /** The CPU time of all counts. The first is set up, and gets the load by default. */
  readonly servers: readonly Server[];
  readonly targets?: readonly Target[];
  /** Changes the traffic for this side. */
  readonly adapt?: (traffic: Traffic) => Traffic;
  /** Runs before each round, outside the measurement. */
  readonly beforeRound?: () => void | Promise<void>;
  /** Waits for the background work that a round leaves behind, which counts as CPU time. */
  readonly afterRound?: () => Promise<void>;
}

/** Starts all sides of a workload; `stack` stops them. */
export type Lineup = (
  run: Run,
  stack: AsyncDisposableStack,
) => Promise<Deployment[]>;

function argsOf(text: string | undefined): string[] {
  return text?.split(" ").filter((word) => word !== "") ?? [];
}

function findPeers({ peers, reference, valkey }: Options): Program[] {
  const unknown = peers?.find((name) => !/^(redis|valkey|none)$/.test(name));
  if (unknown !== undefined) {
    throw new RangeError(`--peers: ${unknown} is not redis, valkey or none`);
  }
  const found: (Program | undefined)[] = [];
  if (peers?.includes("redis") ?? true) {
    found.push(requireProgram("reference", reference ?? latestBinary("redis")));
  }
  if (peers?.includes("valkey") ?? (valkey !== undefined)) {
    found.push(requireProgram("valkey", valkey ?? latestBinary("valkey")));
  } else if (peers === undefined) {
    found.push(findProgram(latestBinary("valkey")));
  }
  return found.filter((program) => program !== undefined).map((program) =>
    program.isPeer
      ? program
      : { ...program, title: `Reference ${program.title}`, isPeer: true }
  );
}

/** AiKv, the baseline and the peers. Without other peers, the baseline is the peer. */
export function findPrograms(options: Options): Program[] {
  if (options.port !== undefined) return [];
  const peers = findPeers(options);
  const programs: Program[] = [{
    ...requireProgram("server", options.server ?? DEFAULT_SERVER),
    isPeer: false,
    args: argsOf(options["server-args"]),
  }];
  if (options.baseline !== undefined) {
    programs.push({
      ...requireProgram("baseline", `${options.baseline}/bin/aikv-server`),
      title: "Baseline",
      isPeer: peers.length === 0,
      args: argsOf(options["baseline-args"]),
    });
  }
  return [...programs, ...peers];
}

/** One server for each program, started with these options. */
export async function startEach(
  programs: readonly Program[],
  stack: AsyncDisposableStack,
  options: readonly string[] = [],
): Promise<Deployment[]> {
  const deployments: Deployment[] = [];
  for (const program of programs) {
    const server = stack.use(await ServerProcess.start(program, options));
    const { title, isPeer } = program;
    deployments.push({ title, isPeer, servers: [server] });
  }
  return deployments;
}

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

/** The default lineup: one server for each program, or the one that `--port` names. */
export const STANDALONE: Lineup = async ({ options, programs }, stack) =>
  options.port === undefined
    ? await startEach(programs, stack)
    : [await attach(options.port, options.flush === true)];
