/** Runs jobs within a time budget and reports on them. */

import { findOnPath } from "../conformance/_suite.ts";
import type { Job } from "./jobs.ts";
import type { RunOptions } from "./options.ts";
import { excerptOf, type Outcome, outcomeOf, reasonOf } from "./outcome.ts";
import { runPool } from "./pool.ts";
import { execute } from "./process.ts";

/** The limit for one job at scale 1. It is meant to end hangs, not slow runs. */
const JOB_TIMEOUT_MS = 20 * 60_000;
/** How long a running job may outlast the budget, at scale 1. */
const OVERTIME_MS = 5 * 60_000;

interface Result extends Outcome {
  readonly name: string;
  readonly output: string;
  readonly cpuSeconds: number;
}

/** One run of a tier. Times count from the start of the process. */
export class TestRun {
  readonly #results: Result[] = [];
  readonly #interruption = new AbortController();

  /** @param env variables that the jobs get besides those of this process */
  constructor(
    readonly jobs: readonly Job[],
    readonly options: RunOptions,
    readonly env: Readonly<Record<string, string>>,
    readonly scale: number,
    readonly print: (text: string) => void = console.log,
  ) {}

  /** Ends the running jobs and starts no others. */
  interrupt(): void {
    this.#interruption.abort();
  }

  /** Runs the jobs and prints the summary; resolves to whether the run passed. */
  async complete(): Promise<boolean> {
    const { workers, spareWorkers, budgetMs, flags } = this.options;
    const { signal } = this.#interruption;
    const hasFailed = () => this.#results.some(({ failed }) => failed > 0);
    const leftOut = await runPool(this.jobs, (job) => this.#run(job), {
      workers,
      spareWorkers,
      isOver: () =>
        signal.aborted || performance.now() >= budgetMs ||
        (flags.includes("--fail-fast") && hasFailed()),
    });
    if (signal.aborted) {
      this.print(`Interrupted after ${this.#results.length} jobs`);
      return false;
    }
    this.#summarize(leftOut);
    return !hasFailed();
  }

  async #run(job: Job): Promise<void> {
    const startMs = performance.now();
    const result = await this.#resultOf(job);
    if (this.#interruption.signal.aborted) return;
    this.#results.push(result);
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    const status = result.failed > 0
      ? "FAILED"
      : result.passed > 0
      ? "ok"
      : "-";
    const position = `${this.#results.length}/${this.jobs.length}`;
    this.print(
      `[${position}] ${status} ${job.name} (${
        countsOf([result])
      }, ${seconds} s, CPU ${result.cpuSeconds.toFixed(1)} s)`,
    );
    if (result.failed > 0 || this.options.isVerbose) this.print(result.output);
  }

  async #resultOf({ name, args, needs = [] }: Job): Promise<Result> {
    for (const program of needs) {
      if (await findOnPath(program) !== undefined) continue;
      const skipped = [`all tests (ignored: needs ${program})`];
      return { name, output: "", cpuSeconds: 0, passed: 0, failed: 0, skipped };
    }
    const stretch = Math.max(1, this.scale);
    const timeoutMs = Math.ceil(Math.min(
      JOB_TIMEOUT_MS * stretch,
      this.options.budgetMs + OVERTIME_MS * stretch - performance.now(),
    ));
    const timeout = AbortSignal.timeout(timeoutMs);
    const signal = AbortSignal.any([timeout, this.#interruption.signal]);
    const execution = await execute(args, this.env, signal);
    const note = timeout.aborted
      ? `timed out after ${Math.round(timeoutMs / 1000)} s`
      : `exit code ${execution.code}`;
    const output = `${execution.output}\n${note}\n`;
    const { cpuSeconds } = execution;
    return { name, output, cpuSeconds, ...outcomeOf(execution) };
  }

  /** `.ci/run` reads the lines that begin with `skipped:`, the failures and the last line. */
  #summarize(leftOut: readonly Job[]): void {
    this.print("");
    const skipped = this.#results.flatMap(({ skipped }) => skipped);
    for (const [reason, tests] of Map.groupBy(skipped, reasonOf)) {
      this.print(`skipped: ${tests.length} ${reason}`);
    }
    for (const { name } of leftOut) this.print(`left out: ${name}`);
    const failures = this.#results.filter(({ failed }) => failed > 0);
    const settings = Object.entries(this.env).map((each) => each.join("="));
    if (failures.length > 0) this.print(["Failures:", ...settings].join(" "));
    for (const { name, output } of failures) {
      this.print(`  ${name}\n${excerptOf(output)}`);
    }
    const seconds = Math.round(performance.now() / 1000);
    const rest = leftOut.length === 0
      ? ""
      : `; ${leftOut.length} of ${this.jobs.length} jobs left out`;
    this.print(
      `${this.options.tier}: ${
        countsOf(this.#results, true)
      } in ${seconds} s${rest}`,
    );
  }
}

function countsOf(outcomes: readonly Outcome[], showsZeros = false): string {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  for (const { passed, failed, skipped } of outcomes) {
    counts.passed += passed;
    counts.failed += failed;
    counts.skipped += skipped.length;
  }
  return Object.entries(counts)
    .filter(([name, count]) => showsZeros || count > 0 || name === "passed")
    .map(([name, count]) => `${count} ${name}`).join(", ");
}
