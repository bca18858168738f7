/** The loads that age a server: the application workloads, and churn. */

import { onSeparateCores } from "../../load/affinity.ts";
import { loadData } from "../../load/data.ts";
import { Generator } from "../../load/generator.ts";
import { Load } from "../../load/load.ts";
import type { Command } from "../../load/resp.ts";
import { applyProfile } from "../../runner/profile.ts";
import { type Case, type Run, SECONDS } from "../../runner/suite.ts";
import { Trial, untilSettled } from "../../runner/trial.ts";
import type { Server } from "../../servers/server.ts";
import { applicationsOf } from "../applications.ts";
import { type Churn, loadOf } from "./churn.ts";
import { type Engine, STEP_SECONDS, STEPS_PER_ROUND } from "./schedule.ts";

const CLIENTS = { connections: 8, pipeline: 16 };
/** The buffers of these clients leave room for keys in a cache of this scale. */
const CACHE_SCALE_MIN = 0.05;

/**
 * Sends one round. After each step, it yields the longest round trip in milliseconds.
 * A server that is warm has started its threads, and can be pinned to a core.
 */
export type Round = (isWarm: boolean) => AsyncIterable<number>;

/** A load with a constant amount of live data. */
export interface AgingWorkload extends Pick<Case, "name" | "isOptional"> {
  readonly label: string;
  /** How far the clock advances after each step. */
  readonly stepSeconds: number;
  /** Sets a new server up; `stack` closes what stays connected to it. */
  begin(
    server: Server,
    engine: Engine,
    stack: AsyncDisposableStack,
  ): Promise<Round>;
}

/** The size of an application, and the operations of a step, four of which replace its data. */
interface Size {
  readonly scale: number;
  readonly operations: number;
  /** Fewer for the LSM engine, if its keys turn over by their TTL alone. */
  readonly lsmOperations?: number;
  /** A minute by default, so that no session expires. */
  readonly stepSeconds?: number;
}

const SIZES: Readonly<Record<string, Size>> = {
  "sessions": { scale: 0.015, operations: 7000 },
  "cache": {
    scale: 0.05,
    operations: 8000,
    lsmOperations: 2000,
    stepSeconds: STEP_SECONDS,
  },
  "rate-limiter": { scale: 0.05, operations: 4000, lsmOperations: 2000 },
  "leaderboard": { scale: 0.015, operations: 8000 },
  "job-queue": { scale: 1, operations: 2000 },
  "streams": { scale: 0.1, operations: 2500 },
  "chat": { scale: 1, operations: 4000 },
};

function agingApplication(run: Run, name: string): AgingWorkload {
  const { scale, operations, lsmOperations = operations, stepSeconds = 60 } =
    SIZES[name];
  const scaled = (count: number): number => run.scaled(count * scale);
  const application = applicationsOf(
    { scaled, seconds: SECONDS },
    CACHE_SCALE_MIN,
  ).find((each) => each.name === name)!;
  const { label, data, profile = {} } = application;
  // Nothing is flushed between rounds. The LSM engine's cache evicts no keys; they expire.
  const workload = {
    ...application,
    pipelines: [],
    raises: undefined,
    reset: [],
  };
  return {
    name,
    label,
    stepSeconds,
    async begin(server, engine, stack): Promise<Round> {
      const config = { ...profile.config };
      if (engine === "lsm") delete config.maxmemory;
      const handshake = await applyProfile(
        server,
        { ...profile, config },
        stack,
      );
      loadData(server.port, data);
      await untilSettled(server);
      const side = { title: label, isPeer: false, servers: [server] };
      const clients = { ...CLIENTS, handshake };
      const count = run.scaled(engine === "lsm" ? lsmOperations : operations);
      return async function* (isWarm): AsyncIterable<number> {
        using trial = new Trial(
          side,
          workload,
          clients,
          isWarm,
        );
        await trial.begin();
        for (let step = 0; step < STEPS_PER_ROUND; step++) {
          trial.send({ operations: count });
          yield trial.maxMs;
        }
        await trial.finish();
      };
    },
  };
}

/** All application workloads, at sizes that turn over twice in a round. */
export function agingApplications(run: Run): AgingWorkload[] {
  return applicationsOf(run).map(({ name }) => agingApplication(run, name));
}

function sendTogether(port: number, commands: readonly Command[]): void {
  using generator = new Generator();
  generator.connect(port, { onReply(): void {} }, commands);
}

/** Kinds of churn that take turns in each step. Their connections last over all rounds. */
export function agingChurn(
  { scaled }: Run,
  name: string,
  kinds: readonly Churn[],
  scale: number,
): AgingWorkload {
  return {
    name,
    label: `Churn of ${name}`,
    stepSeconds: STEP_SECONDS,
    async begin(server, _engine, stack): Promise<Round> {
      const { port, pid } = server;
      await untilSettled(server);
      const steps = kinds.map((churn) => {
        const { traffic, clients, operationsPerStep: operations } = loadOf(
          churn,
          scaled(churn.live * scale),
        );
        loadData(port, churn.setUp ?? []);
        const load = stack.use(new Load([{ port }], traffic, clients));
        return (): number => {
          const { maxMs } = load.run({ operations });
          if (churn.afterStep) sendTogether(port, churn.afterStep);
          return maxMs;
        };
      });
      const send = (): number => Math.max(...steps.map((step) => step()));
      return async function* (isWarm): AsyncIterable<number> {
        for (let step = 0; step < STEPS_PER_ROUND; step++) {
          yield isWarm ? onSeparateCores(pid, send) : send();
        }
      };
    },
  };
}
