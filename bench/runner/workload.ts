/** Measures workloads that are data: a data set, a profile and traffic. */

import { type Data, loadData } from "../load/data.ts";
import type { Command } from "../load/resp.ts";
import type { Clients, Limits, Traffic } from "../load/traffic.ts";
import { AT_PEAK, type Deployment, endpointOf, type Lineup } from "./lineup.ts";
import type { OptionName } from "./options.ts";
import { applyProfile, memoryLimitOf, type Profile } from "./profile.ts";
import type { Figures, Measured } from "./results.ts";
import { alternate, collect, naming } from "./rounds.ts";
import { type Case, ROUNDS, type Run, SECONDS, type Suite } from "./suite.ts";
import { Trial, untilSettled } from "./trial.ts";
import { outrunIn } from "./tuning.ts";
import { sleep } from "../../src/base/sleep.ts";

const CONNECTIONS = 50;
/** On slow cores, V8 takes this long to optimize the code of a workload with few operations. */
const WARM_UP_SECONDS = 6;
/** A side that rests for longer, while another warms up, can lose its optimized code. */
const WARM_UP_RUN_SECONDS_MAX = 3;
/** A server without a JIT compiler only has to fill its caches. */
const NATIVE_WARM_UP_SHARE = 0.1;

/** Long against a pipeline's round trip, and short against a virtual machine's changes of speed. */
export const TURN_SECONDS = 0.25;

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
export interface Workload
  extends Traffic, Pick<Case, "name" | "aliases" | "isOptional"> {
  readonly label: string;
  readonly pipelines: readonly number[];
  /** 50 by default. */
  readonly connections?: number;
  /** Consecutive workloads with the same lineup and the same data share their servers. */
  readonly lineup?: Lineup;
  readonly data: Data;
  /** The start of `data`. Servers that have it from the last workload load only the rest. */
  readonly continues?: Data;
  readonly profile?: Profile;
  /** For code that runs once per batch, which V8 optimizes later than the rest. */
  readonly warmUpSeconds?: number;
  /** A counter of `INFO` that must rise in every round. */
  readonly raises?: string;
  /** Counters of `INFO` that are shown per operation, of all servers together, by their headings. */
  readonly counts?: Readonly<Record<string, string>>;
  /** Is sent after each round, so that nothing grows or continues into the next. */
  readonly reset?: Data;
  /** The length of a side's turns within a round, if no two sides share a process. */
  readonly turnSeconds?: number;
  /** A side's running time between calls of its `beforeTurn`; by default, every turn has one. */
  readonly beforeTurnSeconds?: number;
}

/** The servers of the current workload, which stay for the next if that can use them. */
class Stage {
  #stack = new AsyncDisposableStack();
  #workload: Workload | undefined;
  #deployments: Deployment[] = [];

  constructor(readonly run: Run) {
    run.stack.defer(() => this.#stack.disposeAsync());
  }

  /** Returns the sides, and the part of the workload's data that they lack. */
  async enter(workload: Workload): Promise<[Deployment[], Data]> {
    const { lineup = AT_PEAK, data } = workload;
    const last = this.#workload;
    this.#workload = undefined;
    if (last !== undefined && last.lineup === workload.lineup) {
      if (last.data === data) return [this.#deployments, []];
      if (last.data === workload.continues) {
        return [this.#deployments, data.slice(last.data.length)];
      }
    }
    const isAttached = this.run.options.port !== undefined;
    if (isAttached && lineup !== AT_PEAK) {
      throw new Error("it starts its own servers, so it cannot use --port");
    }
    if (!isAttached || this.#deployments.length === 0) {
      await this.#stack.disposeAsync();
      this.#stack = new AsyncDisposableStack();
      this.#deployments = await lineup(this.run, this.#stack);
    }
    if (isAttached) await this.#deployments[0].servers[0].call("FLUSHALL");
    return [this.#deployments, data];
  }

  /** Notes that the workload has left the servers in order. */
  leave(workload: Workload): void {
    this.#workload = workload;
  }
}

/** Sends the traffic to one side without a break. */
export async function inOneGo(
  side: Deployment,
  newTrial: (side: Deployment) => Trial,
  limits: Limits,
): Promise<Figures> {
  await side.beforeRound?.();
  using trial = newTrial(side);
  await trial.begin();
  trial.send(limits);
  return await trial.finish();
}

/**
 * Gives the sides many short turns, so that all meet the same changes of the machine's
 * speed. Between its turns a server is stopped, and cannot catch up on background work.
 */
async function* inTurns(
  sides: readonly Deployment[],
  newTrial: (side: Deployment) => Trial,
  turns: number,
  limits: Limits,
  beforeTurnPeriod: number,
): AsyncIterable<[Deployment, Figures]> {
  using stack = new DisposableStack();
  const trials: Trial[] = [];
  for (const side of sides) {
    await naming(side, async () => {
      await side.beforeRound?.();
      const trial = stack.use(newTrial(side));
      await trial.begin();
      trials.push(trial);
      stack.defer(() => trial.suspend(false));
      trial.suspend(true);
    });
  }
  for (let turn = 0; turn < turns; turn++) {
    // A signal is heard only between tasks.
    await sleep(0);
    for (const trial of trials) {
      await naming(trial.side, () => {
        if (turn % beforeTurnPeriod === 0) trial.side.beforeTurn?.();
        trial.suspend(false);
        trial.send(limits);
        trial.suspend(true);
      });
    }
  }
  for (const trial of trials) {
    trial.suspend(false);
    yield [trial.side, await naming(trial.side, () => trial.finish())];
  }
}

/** Warms every side up with these clients, and measures the rounds. */
export async function measureRow(
  { options, rounds, seconds }: Run,
  sides: readonly Deployment[],
  workload: Workload,
  clientsOf: (side: Deployment) => Clients,
): Promise<Measured> {
  const { rate: perSecond, requests: operations } = options;
  const { label, turnSeconds = Infinity, beforeTurnSeconds = 0 } = workload;
  const trialsOf = (isMeasured: boolean) => (side: Deployment): Trial =>
    new Trial(side, workload, clientsOf(side), isMeasured);
  const { warmUpSeconds = WARM_UP_SECONDS } = workload;
  const warmUp = options["warm-up"] ??
    warmUpSeconds * Math.min(1, seconds / 1.5);
  // At least two runs, because V8 drops some optimized code when connections first close.
  const runs = Math.max(2, Math.ceil(warmUp / WARM_UP_RUN_SECONDS_MAX));
  for (let run = 0; run < runs; run++) {
    for (const side of sides) {
      const length = warmUp / runs * (side.isNative ? NATIVE_WARM_UP_SHARE : 1);
      const limits = { seconds: length, perSecond };
      await naming(side, () => inOneGo(side, trialsOf(false), limits));
    }
  }
  const turns = Math.ceil(seconds / (options.turn ?? turnSeconds));
  const needsTurns = sides.length > 1 || sides[0].beforeTurn !== undefined;
  if (turns > 1 && needsTurns && operations === undefined) {
    const limits = { seconds: seconds / turns, perSecond };
    const period = Math.max(1, Math.round(beforeTurnSeconds / limits.seconds));
    // A peer's setting that loses the first round gets no more.
    let losers: Deployment[] | undefined;
    const [row] = await collect(sides, rounds, async function* (order) {
      const rest = order.filter((side) => !losers?.includes(side));
      const round = await Array.fromAsync(
        inTurns(rest, trialsOf(true), turns, limits, period),
      );
      losers ??= outrunIn(round);
      for (const [side, figures] of round) {
        if (!losers.includes(side)) yield [side, { [label]: figures }];
      }
    });
    return row;
  }
  const limits = operations === undefined
    ? { seconds, perSecond }
    : { operations, perSecond };
  const [row] = await alternate(sides, rounds, async (side) => (
    { [label]: await inOneGo(side, trialsOf(true), limits) }
  ));
  return row;
}

async function* measure(
  stage: Stage,
  workload: Workload,
): AsyncIterable<Measured> {
  const { options } = stage.run;
  const [sides, lacking] = await stage.enter(workload);
  await using stack = new AsyncDisposableStack();
  const handshakes = new Map<Deployment, Command[]>();
  for (const side of sides) {
    const [server] = side.servers;
    await naming(side, async () => {
      const { profile = {} } = workload;
      // Several sides may share one deployment.
      const isFirst =
        side === sides.find(({ servers }) => servers[0] === server);
      // The rest of the profile would only make loading slower.
      await applyProfile(server, memoryLimitOf(profile), stack);
      if (isFirst) loadData(endpointOf(side).port, lacking);
      const handshake = await applyProfile(server, profile, stack);
      if (!side.hasNoUsers) handshakes.set(side, handshake);
      await Promise.all(side.servers.map(untilSettled));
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
    aliases: workload.aliases,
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
