/** The arguments, plan and reply of `FT.AGGREGATE`. */

import {
  arrangeClauseOf,
  type Clause,
  parseClause,
} from "../../aggregate/clauses.ts";
import { filtered } from "../../aggregate/pipeline.ts";
import { planSteps } from "../../aggregate/plan.ts";
import type { Rows } from "../../aggregate/rows.ts";
import { DEFAULT_COUNT, type Load, type Step } from "../../aggregate/steps.ts";
import type { SearchOptions } from "../../catalog/options.ts";
import type { Arguments } from "../../model/arguments.ts";
import { MATCHED_TERMS } from "../../expression/mod.ts";
import { SearchError } from "../../model/errors.ts";
import { parseQuery } from "../../query/mod.ts";
import type { Execution } from "./_execution.ts";
import {
  defaultOptions,
  limitedCount,
  parseCommonOption,
  refusalOf,
  returnsAllMatches,
} from "./_options.ts";
import { distanceNames } from "./_query_nodes.ts";
import { PROPERTIES_COLUMN, replyRows } from "./_replies.ts";
import { type CursorOptions, planOf, type RequestParser } from "./_request.ts";

/** The property of a row's score. */
export const SCORE = "__score";
/** From this `search-max-aggregate-results` on, rows need not be counted against it. */
const COUNT_UNLIMITED = 2 ** 31;
const CURSOR_COUNT_DEFAULT = 1000;

export const parseAggregate: RequestParser = (args, index, settings) => {
  const text = args.text("the query");
  const options = defaultOptions(index, settings);
  const clauses: Clause[] = [];
  let cursor: CursorOptions | undefined;
  let addsScores = false;
  let isCounted = false;
  let columns = [PROPERTIES_COLUMN];
  while (!args.isAtEnd) {
    if (parseClause(args, clauses) || parseCommonOption(args, options)) {
      continue;
    }
    if (args.accept("addscores")) addsScores = true;
    else if (args.accept("nocontent")) columns = [];
    else if (args.accept("withcount")) isCounted = true;
    else if (args.accept("withoutcount")) isCounted = false;
    else if (args.accept("withcursor")) cursor = parseCursor(args, settings);
    else throw refusalOf(args, "FT.AGGREGATE");
  }
  if (isCounted && cursor !== undefined) {
    throw new SearchError(
      "FT.AGGREGATE does not support using WITHCOUNT and WITHCURSOR together",
    );
  }
  const query = parseQuery(text, options);
  const given = [...distanceNames(query), ...addsScores ? [SCORE] : []];
  let steps = planSteps(limited(clauses, settings), index.schema, given);
  if (returnsAllMatches(options)) steps = steps.map(withAllMatches);
  if (isCounted) steps = counted(steps);
  const needsTerms = steps.some((step) =>
    "expression" in step && step.expression.properties.includes(MATCHED_TERMS)
  );
  const source = (execution: Execution): Rows => {
    let rows = execution.matches(query, addsScores ? options : undefined);
    if (addsScores) rows = withScores(rows, SCORE, execution);
    return needsTerms ? execution.withTerms(rows, query) : rows;
  };
  return {
    plan: planOf(query, source, steps),
    options,
    cursor,
    reply: (call, page) => replyRows(call, page, columns, options.expands),
  };
};

/** A step that keeps all matches of the JSONPaths that it loads, for the reply. */
function withAllMatches(step: Step): Step {
  if (step.kind !== "load") return step;
  const document: Load[] = step.allExcept
    ? [{ name: "$", selector: "$", field: undefined, form: "value" }]
    : [];
  const loads = [...document, ...step.loads];
  return {
    kind: "load",
    loads: loads.map((load) => ({ ...load, form: "first and all" })),
  };
}

/** The steps for `WITHCOUNT`, which read all rows before they pass one on. */
function counted(steps: readonly Step[]): Step[] {
  const last = steps.findLastIndex(({ kind }) =>
    kind === "arrange" || kind === "group"
  );
  const all = {
    kind: "arrange",
    keys: [],
    offset: 0,
    count: Number.MAX_SAFE_INTEGER,
  } as const;
  const isFilteredLater = steps.slice(last + 1).some(({ kind }) =>
    kind === "filter"
  );
  return [...steps, ...last < 0 || isFilteredLater ? [all] : []]
    .map((step) =>
      step.kind === "arrange" ? { ...step, isCounted: true } : step
    );
}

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

/** The clauses as the options of the server allow them. Throws `SearchError`. */
export function limited(clauses: Clause[], settings: SearchOptions): Clause[] {
  const isUnstable = clauses.some((clause) =>
    clause.kind === "group" && clause.reducers.some((one) => one.isUnstable)
  );
  if (isUnstable && !settings.searchEnableUnstableFeatures) {
    throw new SearchError(
      "`COLLECT` is unavailable when `ENABLE_UNSTABLE_FEATURES` is off. Enable it with `CONFIG SET search-enable-unstable-features yes`",
      "QUERY_BAD",
    );
  }
  const max = Number(settings.searchMaxAggregateResults);
  if (max < COUNT_UNLIMITED) arrangeClauseOf(clauses);
  return clauses.map((clause) => {
    if (clause.kind !== "arrange") return clause;
    const usual = clause.keys?.length ? DEFAULT_COUNT : Infinity;
    return {
      ...clause,
      count: limitedCount(
        clause.offset,
        clause.count ?? Math.min(usual, max),
        max,
      ),
    };
  });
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
