/** Measures a query for `FT.PROFILE`. */

import { upperCase } from "../../../base/byte_string.ts";
import type { Clock } from "../../../base/interfaces.ts";
import type { Rows } from "../../aggregate/rows.ts";
import type { Step } from "../../aggregate/steps.ts";
import type { Query, QueryNode } from "../../model/query.ts";
import { childrenOf } from "./_query_nodes.ts";

/** A reply of maps and arrays, which survives JSON. */
export type Report = string | number | readonly Report[] | {
  readonly [name: string]: Report;
};

/** The rows of a query or step. The time includes that of the steps before it. */
interface Measurement {
  readonly subject: Step | Query;
  elapsedMs: number;
  rowCount: number;
}

const NODE_TYPES: Partial<Record<QueryNode["kind"], string>> = {
  all: "WILDCARD",
  and: "INTERSECT",
  keys: "ID-LIST",
  none: "EMPTY",
  or: "UNION",
  range: "NUMERIC",
  term: "TEXT",
};

const STEP_TYPES: Record<Step["kind"], string> = {
  apply: "Projector",
  arrange: "Sorter",
  filter: "Filter",
  group: "Grouper",
  load: "Loader",
};

export class Profiler {
  /** `LIMITED`: the children of unions are only counted. */
  readonly isLimited: boolean;
  /** The profiles of the shards, on the node that merges their rows. */
  readonly shards: Report[] = [];
  readonly #clock: Clock;
  readonly #startMs: number;
  readonly #phases: Record<string, number> = {};
  readonly #measurements: Measurement[] = [];

  constructor(clock: Clock, isLimited: boolean) {
    this.isLimited = isLimited;
    this.#clock = clock;
    this.#startMs = clock.monotonicMs();
  }

  /** Reports the time of `run` under a name. */
  time<Result>(name: string, run: () => Result): Result {
    const startMs = this.#clock.monotonicMs();
    const result = run();
    this.#phases[name] = this.#clock.monotonicMs() - startMs;
    return result;
  }

  /** The same rows, counted and timed. */
  measure(rows: Rows, subject: Step | Query): Rows {
    const measurement = { subject, elapsedMs: 0, rowCount: 0 };
    this.#measurements.push(measurement);
    return this.#measured(rows, measurement);
  }

  *#measured(rows: Rows, measurement: Measurement): Rows {
    let resumedMs = this.#clock.monotonicMs();
    for (const row of rows) {
      measurement.elapsedMs += this.#clock.monotonicMs() - resumedMs;
      if (row !== undefined) measurement.rowCount++;
      yield row;
      resumedMs = this.#clock.monotonicMs();
    }
    measurement.elapsedMs += this.#clock.monotonicMs() - resumedMs;
  }

  /** The profile of this node's part. */
  report(warnings: readonly string[]): Report {
    const iterators: Report[] = [];
    const processors = this.#measurements.map((measurement, i) => {
      const { subject, elapsedMs, rowCount } = measurement;
      if ("root" in subject) {
        const figures = { Time: elapsedMs, Counter: rowCount };
        iterators.push(this.#describeQuery(subject, figures));
        return { Type: "Index", ...figures };
      }
      const isLimit = subject.kind === "arrange" && subject.keys.length === 0;
      const upstreamMs = this.#measurements[i - 1]?.elapsedMs ?? 0;
      return {
        Type: isLimit ? "Pager/Limiter" : STEP_TYPES[subject.kind],
        Time: Math.max(0, elapsedMs - upstreamMs),
        Counter: rowCount,
      };
    });
    return {
      "Total profile time": this.#clock.monotonicMs() - this.#startMs,
      ...this.#phases,
      Warning: warnings.length === 0 ? ["None"] : warnings,
      "Iterators profile": iterators.length === 1 ? iterators[0] : iterators,
      "Result processors profile": processors,
    };
  }

  #describeQuery(
    { root, knn }: Query,
    figures: Record<string, number>,
  ): Report {
    if (knn === undefined) return this.#describe(root, figures);
    return {
      Type: "VECTOR",
      ...figures,
      "Child iterator": this.#describe(root),
    };
  }

  #describe(node: QueryNode, figures: Record<string, number> = {}): Report {
    const children = childrenOf(node);
    const report: Record<string, Report> = {
      Type: NODE_TYPES[node.kind] ?? upperCase(node.kind),
      ...figures,
    };
    if ("field" in node) report.Field = node.field.name;
    if (node.kind === "term") report.Term = node.pattern.text;
    if (children.length > 0) {
      report["Child iterators"] = this.isLimited && node.kind === "or"
        ? `The number of iterators in the union is ${children.length}`
        : children.map((child) => this.#describe(child));
    }
    return report;
  }
}
