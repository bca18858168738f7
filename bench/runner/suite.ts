/** The interface between the runner and its suites. */

import type { Program } from "../servers/programs.ts";
import type { OptionName, Options } from "./options.ts";
import type { Measured } from "./results.ts";

/** The default number and length of rounds, which are also the least that are published. */
export const ROUNDS = 5;
export const SECONDS = 5;

/** A named set of workloads. */
export interface Suite {
  readonly name: string;
  readonly summary: string;
  /** Its default rounds, which are also the fewest that are published. */
  readonly rounds: number;
  /** The same for their length, if it has rounds of a fixed length. */
  readonly seconds?: number;
  /** The options that it reads, besides those that all suites do. */
  readonly takes: readonly OptionName[];
  /** The servers that it runs: by default all, or only AiKv and the baseline, or only AiKv. */
  readonly runs?: "builds" | "one build";
  /** Lists its workloads. Nothing is started before one is measured. */
  cases(run: Run): Case[] | Promise<Case[]>;
}

/** One workload of a suite. */
export interface Case {
  /** Its name for `--workloads`. */
  readonly name: string;
  /** Further names, which it may share with others. */
  readonly aliases?: readonly string[];
  /** Whether it runs only when it is named. */
  readonly isOptional?: boolean;
  measure(): AsyncIterable<Measured>;
}

/** The settings of one suite's run. */
export interface Run {
  readonly options: Options;
  readonly rounds: number;
  readonly seconds: number;
  /** AiKv first, then the baseline if there is one, then the peers. */
  readonly programs: readonly Program[];
  /** Is disposed when the suite has ended. */
  readonly stack: AsyncDisposableStack;
  /** A count or a size after `--scale`, at least 1. */
  scaled(count: number): number;
}
