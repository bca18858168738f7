/** Measures workloads that are data: a data set, a profile and traffic. */

import { onSeparateCores } from "../load/affinity.ts";
import { type Data, loadData } from "../load/data.ts";
import { cpuUsOf } from "../load/libc.ts";
import { Load, type LoadResult } from "../load/load.ts";
import type { Command } from "../load/resp.ts";
import type { Clients, Limits, Traffic } from "../load/traffic.ts";
import { until } from "../servers/client.ts";
import type { Server } from "../servers/server.ts";
import { type Deployment, type Lineup, STANDALONE } from "./lineup.ts";
import type { OptionName } from "./options.ts";
import {
  applyProfile,
  Bystanders,
  memoryLimitOf,
  type Profile,
} from "./profile.ts";
import type { Figures, Measured } from "./results.ts";
import { alternate, naming } from "./rounds.ts";
import { sum } from "./statistics.ts";
import { type Case, ROUNDS, type Run, SECONDS, type Suite } from "./suite.ts";

const CONNECTIONS = 50;
/** On slow cores, V8 takes this long to optimize the code of a workload with few operations. */
const WARM_UP_SECONDS = 6;
/** A server without a JIT compiler only has to fill its caches. */
const NATIVE_WARM_UP_SHARE = 0.1;
const SETTLE_SECONDS_MAX = 300;

/** The options of every suite of such workloads. */
const WORKLOAD_OPTIONS: readonly OptionName[] = [
  "seconds",
  "warm-up",
  "scale",
  "pipelines",
  "clients",
  "requests",
  "rate",
];

/** One line of a table for each pipeline depth. */
export interface Workload extends Traffic, Pick<Case, "name" | "isOptional"> {
  readonly label: string;
  readonly pipelines: readonly number[];
  /** 50 by default. */
  readonly connections?: number;
  /** Consecutive workloads with the same lineup and the same data share their servers. */
  readonly lineup?: Lineup;
  readonly data: Data;
  readonly profile?: Profile;
  /** A counter of `INFO` that must rise in every round. */
  readonly raises?: string;
  /** Is sent after each round, so that nothing grows or continues into the next. */
  readonly reset?: Data;
}

/** The servers of the current workload, which stay for the next if that can use them. */
class Stage {
  #stack = new AsyncDisposableStack();
  #workload: Workload | undefined;
  #deployments: Deployment[] = [];

  constructor(readonly run: Run) {
    run.stack.defer(() => this.#stack.disposeAsync());
  }

  /** Returns the sides, and whether they have the workload's data already. */
  async enter(workload: Workload): Promise<[Deployment[], boolean]> {
    const { lineup = STANDALONE, data } = workload;
    const last = this.#workload;
    this.#workload = undefined;
    if (last?.data === data && last.lineup === workload.lineup) {
      return [this.#deployments, true];
    }
    const isAttached = this.run.options.port !== undefined;
    if (isAttached && lineup !== STANDALONE) {
      throw new Error("it starts its own servers, so it cannot use --port");
    }
    if (!isAttached || this.#deployments.length === 0) {
      await this.#stack.disposeAsync();
      this.#stack = new AsyncDisposableStack();
      this.#deployments = await lineup(this.run, this.#stack);
    }
    if (isAttached) await this.#deployments[0].servers[0].call("FLUSHALL");
    return [this.#deployments, false];
  }

  /** Notes that the workload has left the servers in order. */
  leave(workload: Workload): void {
    this.#workload = workload;
  }
}

/** Waits for rewrites of the log, and until the clients of the last round have gone. */
function untilSettled(server: Server): Promise<void> {
  const fields = [
    "aof_rewrite_in_progress",
    "aof_rewrite_scheduled",
    "blocked_clients",
    "pubsub_channels",
  ];
  const isSettled = async (): Promise<boolean> => {
    const info = await server.info();
    return fields.every((field) => !info[field]);
  };
  const problem = `one of ${fields.join(", ")} does not return to 0`;
  return until(isSettled, problem, SETTLE_SECONDS_MAX);
}

/** Sends the traffic once, on new connections, and checks what the server has done. */
async function send(
  { servers, targets, adapt }: Deployment,
  workload: Workload,
  clients: Clients,
  limits: Limits,
  isMeasured: boolean,
): Promise<LoadResult & { generatorUs: number; startUs: number }> {
  const [server] = servers;
  const { profile = {}, consumers, raises } = workload;
  const traffic = adapt?.(workload) ?? workload;
  using load = new Load(targets ?? [{ port: server.port }], traffic, clients);
  const bystanders = new Bystanders(load.generator, server.port, profile);
  const blocked = Number(profile.hasBlockedClient ?? false) +
    (consumers?.commands.filter((c) => !/^SUBSCRIBE/.test(c)).length ?? 0);
  await until(
    async () => ((await server.info()).blocked_clients ?? 0) >= blocked,
    `fewer than ${blocked} clients are blocked`,
  );
  const before = await server.info();
  const startUs = sum(servers.map((each) => each.cpuUs()));
  const ownUs = cpuUsOf(Deno.pid);
  const run = (): LoadResult =>
    load.run(limits, { onPoll: () => bystanders.onPoll() });
  // Threads that a server starts during the warm-up must not inherit an affinity.
  const isPinned = isMeasured && servers.length === 1;
  const result = isPinned ? onSeparateCores(server.pid, run) : run();
  const generatorUs = cpuUsOf(Deno.pid) - ownUs;
  const after = await server.info();
  bystanders.finish(after.expired_keys - before.expired_keys);
  if (isMeasured && raises && !(after[raises] > before[raises])) {
    throw new Error(`${raises} did not rise during a round`);
  }
  return { ...result, generatorUs, startUs };
}

async function round(
  deployment: Deployment,
  workload: Workload,
  clients: Clients,
  limits: Limits,
  isMeasured = true,
): Promise<Figures> {
  const { servers } = deployment;
  await deployment.beforeRound?.();
  const result = await send(deployment, workload, clients, limits, isMeasured);
  await untilSettled(servers[0]);
  const more = await deployment.afterRound?.() ?? {};
  const cpuUs = sum(servers.map((server) => server.cpuUs())) - result.startUs;
  loadData(servers[0].port, workload.reset ?? []);
  const { operations, seconds, p50Ms, p99Ms, p999Ms } = result;
  const isCache = workload.operations.some(({ onMiss }) => onMiss);
  return {
    perSecond: operations / seconds,
    cpuUs: cpuUs / operations,
    generatorUs: result.generatorUs / operations,
    p50Ms,
    p99Ms,
    p999Ms,
    ...more,
    ...isCache ? { "hits, %": 100 - 100 * result.misses / operations } : {},
  };
}

/** Warms every side up with these clients, and measures the rounds. */
async function measureRow(
  { options, rounds, seconds }: Run,
  sides: readonly Deployment[],
  workload: Workload,
  clientsOf: (side: Deployment) => Clients,
): Promise<Measured> {
  const perSecond = options.rate;
  const warmUp = options["warm-up"] ?? Math.min(WARM_UP_SECONDS, 4 * seconds);
  for (const side of sides) {
    // Two runs, because V8 drops some optimized code when connections first close.
    const length = warmUp / 2 * (side.isNative ? NATIVE_WARM_UP_SHARE : 1);
    const limits = { seconds: length, perSecond };
    const run = () => round(side, workload, clientsOf(side), limits, false);
    await naming(side, () => run().then(run));
  }
  const limits = options.requests === undefined
    ? { seconds, perSecond }
    : { operations: options.requests, perSecond };
  const [row] = await alternate(sides, rounds, async (side) => ({
    [workload.label]: await round(side, workload, clientsOf(side), limits),
  }));
  return row;
}

async function* measure(
  stage: Stage,
  workload: Workload,
): AsyncIterable<Measured> {
  const { options } = stage.run;
  const [sides, hasData] = await stage.enter(workload);
  await using stack = new AsyncDisposableStack();
  const handshakes = new Map<Deployment, Command[]>();
  for (const side of sides) {
    const [server] = side.servers;
    await naming(side, async () => {
      const { profile = {} } = workload;
      // Several sides may share one deployment.
      const isFirst = side === sides.find(({ servers }) =>
        servers[0] === server
      );
      // The rest of the profile would only make loading slower.
      await applyProfile(server, memoryLimitOf(profile), stack);
      if (!hasData && isFirst) loadData(server.port, workload.data);
      handshakes.set(side, await applyProfile(server, profile, stack));
      await untilSettled(server);
      await side.afterRound?.();
    });
  }
  const counts = options.clients ?? [workload.connections ?? CONNECTIONS];
  for (const connections of counts) {
    for (const pipeline of options.pipelines ?? workload.pipelines) {
      const row = await measureRow(stage.run, sides, workload, (side) => (
        { connections, pipeline, handshake: handshakes.get(side) }
      ));
      const suffix = options.clients ? `, ${connections} clients` : "";
      yield { ...row, label: row.label + suffix, pipeline };
    }
  }
  stage.leave(workload);
}

/** The cases of some workloads. */
function casesOf(run: Run, workloads: readonly Workload[]): Case[] {
  const stage = new Stage(run);
  return workloads.map((workload) => ({
    name: workload.name,
    isOptional: workload.isOptional,
    measure: () => measure(stage, workload),
  }));
}

/** A suite of such workloads, with the default rounds. */
export function workloadSuite(
  name: string,
  summary: string,
  takes: readonly OptionName[],
  workloadsOf: (run: Run) => readonly Workload[],
  runs?: Suite["runs"],
): Suite {
  return {
    runs,
    name,
    summary,
    rounds: ROUNDS,
    seconds: SECONDS,
    takes: [...WORKLOAD_OPTIONS, ...takes],
    cases: (run) => casesOf(run, workloadsOf(run)),
  };
}
