/** The arguments, plan and reply of `FT.AGGREGATE`. */

import { type Clause, parseClause } from "../../aggregate/clauses.ts";
import { filtered } from "../../aggregate/pipeline.ts";
import { planSteps } from "../../aggregate/plan.ts";
import type { Rows } from "../../aggregate/rows.ts";
import type { Step } from "../../aggregate/steps.ts";
import type { SearchOptions } from "../../catalog/options.ts";
import type { Arguments } from "../../model/arguments.ts";
import { SearchError } from "../../model/errors.ts";
import { parseQuery } from "../../query/mod.ts";
import type { Execution } from "./_execution.ts";
import {
  checkLimit,
  defaultOptions,
  parseCommonOption,
  refusalOf,
} from "./_options.ts";
import { distanceNames } from "./_query_nodes.ts";
import { PROPERTIES_COLUMN, replyRows } from "./_replies.ts";
import { type CursorOptions, planOf, type RequestParser } from "./_request.ts";
import { ALL_MATCHES_DIALECT } from "./_search_request.ts";

/** The property of a row's score. */
export const SCORE = "__score";
const CURSOR_COUNT_DEFAULT = 1000;

export const parseAggregate: RequestParser = (args, index, settings) => {
  const text = args.text("the query");
  const options = defaultOptions(index, settings);
  const clauses: Clause[] = [];
  let cursor: CursorOptions | undefined;
  let addsScores = false;
  while (!args.isAtEnd) {
    if (parseClause(args, clauses) || parseCommonOption(args, options)) {
      continue;
    }
    if (args.accept("addscores")) addsScores = true;
    else if (args.accept("withcursor")) cursor = parseCursor(args, settings);
    else throw refusalOf(args, "FT.AGGREGATE");
  }
  if (index.schema.on === "JSON" && options.dialect >= ALL_MATCHES_DIALECT) {
    throw new SearchError(
      "FT.AGGREGATE supports dialects 1 and 2 on a JSON index",
    );
  }
  index.usedDialects.add(options.dialect);
  const query = parseQuery(text, options);
  const given = [...distanceNames(query), ...addsScores ? [SCORE] : []];
  const steps = planSteps(clauses, index.schema, given);
  const source = (execution: Execution): Rows =>
    addsScores
      ? withScores(execution.matches(query, options.scorer), SCORE, execution)
      : execution.matches(query, undefined);
  return {
    plan: planOf(query, source, limited(steps, settings)),
    timeoutMs: options.timeoutMs,
    cursor,
    reply: (call, page) => replyRows(call, page, [PROPERTIES_COLUMN]),
  };
};

/** The rows, with their scores as a property. */
export function withScores(
  rows: Rows,
  name: string,
  execution: Execution,
): Rows {
  return filtered(rows, execution, (row) => {
    row.set(name, row.score);
    return true;
  });
}

/** The steps, if none reaches beyond `search-max-aggregate-results`. */
export function limited(steps: Step[], settings: SearchOptions): Step[] {
  for (const step of steps) {
    if (step.kind !== "arrange") continue;
    checkLimit(step.offset, step.count, settings.searchMaxAggregateResults);
  }
  return steps;
}

function parseCursor(args: Arguments, settings: SearchOptions): CursorOptions {
  const idleMsMax = Number(settings.searchCursorMaxIdle);
  const cursor = { count: CURSOR_COUNT_DEFAULT, idleMsMax };
  for (;;) {
    if (args.accept("count")) cursor.count = args.integer("COUNT", 1);
    else if (args.accept("maxidle")) {
      cursor.idleMsMax = Math.min(args.integer("MAXIDLE", 1), idleMsMax);
    } else return cursor;
  }
}
