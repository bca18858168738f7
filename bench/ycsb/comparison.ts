/** Runs the load phase and all workloads on several servers, in alternating rounds. */

import { cpuUsOf } from "../load/libc.ts";
import { rate } from "../runner/format.ts";
import { inTurn } from "../runner/rounds.ts";
import { median, sum } from "../runner/statistics.ts";
import { fillPageCache } from "../servers/disk.ts";
import type { ServerProcess } from "../servers/process.ts";
import { Driver, type RunResult } from "./driver.ts";
import {
  type Comparison,
  LOAD_ROW,
  type Measurement,
  PIPELINE,
  PIPELINED_ROW,
  type Plan,
} from "./results.ts";
import { type Workload, WORKLOADS } from "./workloads.ts";

/** The workloads that insert come last, in the order that YCSB recommends. */
const SEQUENCE: readonly (readonly [string, Workload, pipeline: number])[] = [
  ["A", WORKLOADS.A, 1],
  [PIPELINED_ROW, WORKLOADS.A, PIPELINE],
  ["B", WORKLOADS.B, 1],
  ["C", WORKLOADS.C, 1],
  ["F", WORKLOADS.F, 1],
  ["D", WORKLOADS.D, 1],
  ["E", WORKLOADS.E, 1],
];

/** Before the first workload, V8 has yet to compile the code that serves any request. */
const FIRST_WARM_UP_ROUNDS = 4;

/** One server, or the nodes of one cluster. */
export type Nodes = readonly ServerProcess[];

/** One side of a comparison, and its rounds of the current workload. */
class Side {
  readonly #driver: Driver;
  readonly #isOnDisk: boolean;
  #rounds: RunResult[] = [];
  #failures = { errors: 0, misses: 0, wrong: 0 };
  #cpuBeforeUs: number[] = [];
  #generatorUs = 0;

  constructor(readonly nodes: Nodes, { records, maxmemoryMib }: Plan) {
    this.#driver = new Driver(nodes.map(({ port }) => port), records);
    this.#isOnDisk = maxmemoryMib !== undefined;
  }

  /** Discards the rounds so far, but not their failures. */
  startMeasuring(): void {
    this.#rounds = [];
    this.#generatorUs = 0;
    this.#cpuBeforeUs = this.nodes.map((node) => node.cpuUs());
  }

  /** Runs one round, and waits for the compactions that it leaves behind. */
  async round(run: (driver: Driver) => RunResult): Promise<void> {
    const beforeUs = cpuUsOf(Deno.pid);
    const result = run(this.#driver);
    this.#generatorUs += cpuUsOf(Deno.pid) - beforeUs;
    this.#rounds.push(result);
    this.#failures.errors += result.outcomes.error;
    this.#failures.misses += result.outcomes.miss;
    this.#failures.wrong += result.outcomes.wrong;
    if (result.firstFailure !== undefined) {
      const reply = JSON.stringify(result.firstFailure);
      console.error(`${this.nodes[0].label} answered ${reply}`);
    }
    if (this.#isOnDisk) {
      await Promise.all(this.nodes.map((node) => node.untilIdle()));
    }
  }

  /**
   * Sums up the rounds. CPU time is a total, because a median would leave out a compaction
   * that only one round causes.
   */
  finish(): Measurement {
    const rounds = this.#rounds;
    const operations = sum(rounds.map(({ outcomes }) => outcomes.ok));
    const cpuUs = this.nodes
      .map((node, index) => node.cpuUs() - this.#cpuBeforeUs[index]);
    const failures = this.#failures;
    this.#failures = { errors: 0, misses: 0, wrong: 0 };
    return {
      perSecond: median(rounds.map((one) => one.outcomes.ok / one.seconds)),
      p99Ms: median(rounds.map((one) => one.latencies.percentile(99))) / 1000,
      cpuUs: sum(cpuUs) / operations,
      busiestCpuUs: Math.max(...cpuUs) / operations,
      generatorCpuUs: this.#generatorUs / operations,
      ...failures,
    };
  }
}

/** Loads empty servers and measures every workload. Prints a line for each. */
export async function compare(
  servers: readonly Nodes[],
  plan: Plan,
): Promise<Comparison> {
  const { clients: connections, rounds, seconds, maxmemoryMib } = plan;
  const sides = servers.map((nodes) => new Side(nodes, plan));
  const titles = servers.map(([{ label }]) => label);
  const rows: Record<string, Measurement[]> = {};
  const finishRow = (name: string): void => {
    rows[name] = sides.map((side) => side.finish());
    const cells = rows[name].map(({ perSecond, cpuUs }, index) =>
      `${titles[index]} ${rate(perSecond)}/s at ${cpuUs.toFixed(1)} µs`
    );
    console.log(`  ${name}: ${cells.join("; ")}`);
  };
  for (const side of sides) {
    side.startMeasuring();
    await side.round((one) => one.load({ connections, pipeline: PIPELINE }));
  }
  finishRow(LOAD_ROW);
  for (const [name, workload, pipeline] of SEQUENCE) {
    const run = (driver: Driver): RunResult =>
      driver.run(workload, { connections, pipeline }, seconds);
    for (const side of sides) {
      if (maxmemoryMib !== undefined) fillPageCache(side.nodes[0].directory);
      const warmUps = name === SEQUENCE[0][0] ? FIRST_WARM_UP_ROUNDS : 1;
      for (let round = 0; round < warmUps; round++) await side.round(run);
    }
    for (const side of sides) side.startMeasuring();
    for (let round = 0; round < rounds; round++) {
      for (const side of inTurn(sides, round)) await side.round(run);
    }
    finishRow(name);
  }
  const peakMib = servers.map((nodes) =>
    sum(nodes.map((node) => node.takePeakMib()))
  );
  return { plan, titles, peakMib, rows };
}
