/** A parsed query, in the form that `_run.ts` executes on one node or on a cluster. */

import type { Call } from "../../../framework/call.ts";
import { divide } from "../../aggregate/distribution.ts";
import { pipe } from "../../aggregate/pipeline.ts";
import type { Row, Rows } from "../../aggregate/rows.ts";
import type { Step } from "../../aggregate/steps.ts";
import type { SearchOptions } from "../../catalog/options.ts";
import type { Arguments } from "../../model/arguments.ts";
import type { Query } from "../../model/query.ts";
import type { Execution } from "./_execution.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import type { CommonOptions } from "./_options.ts";

/** The ways to get a query's rows. */
export interface Plan {
  /** On a node that has all keys. */
  rows(execution: Execution): Rows;
  /** One shard's part. */
  shardRows(execution: Execution): Rows;
  /** From the parts of all shards, one after another. The total is the sum of theirs. */
  mergedRows(execution: Execution, parts: Rows): Rows;
}

/** The contents of one reply. */
export interface Page {
  readonly rows: readonly Row[];
  readonly total: number;
  readonly warnings: readonly string[];
  readonly elapsedMs: number;
}

export interface CursorOptions {
  readonly count: number;
  readonly idleMsMax: number;
}

export interface Request {
  readonly plan: Plan;
  readonly options: CommonOptions;
  readonly cursor?: CursorOptions | undefined;
  reply(call: Call, page: Page): void;
}

/** Parses the arguments after the name of the index. Throws `SearchError`. */
export type RequestParser = (
  args: Arguments,
  index: LiveIndex,
  settings: SearchOptions,
) => Request;

/** The plan of steps over the matches of one query, which `source` yields. */
export function planOf(
  { knn }: Query,
  source: (execution: Execution) => Rows,
  steps: readonly Step[],
): Plan {
  // Each shard has its own k nearest, of which only k in all go on.
  const divided = () =>
    divide(
      knn === undefined ? steps : [{
        kind: "arrange",
        keys: [{ name: knn.distanceName, isAscending: true }],
        offset: 0,
        count: knn.k,
      }, ...steps],
    );
  return {
    rows: (execution) => pipe(source(execution), steps, execution),
    shardRows: (execution) =>
      pipe(source(execution), divided().shard, execution),
    mergedRows(execution, parts) {
      execution.total = Math.min(execution.total, knn?.k ?? Infinity);
      return pipe(parts, divided().merge, execution);
    },
  };
}
