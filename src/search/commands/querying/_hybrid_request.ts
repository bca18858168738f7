/** The arguments, plan and reply of `FT.HYBRID`. */

import type { Call } from "../../../framework/call.ts";
import {
  arrangeClauseOf,
  type Clause,
  parseClause,
} from "../../aggregate/clauses.ts";
import { fused, type Ranking, similarity } from "../../aggregate/fusion.ts";
import { filtered, pipe } from "../../aggregate/pipeline.ts";
import { planSteps } from "../../aggregate/plan.ts";
import type { Rows } from "../../aggregate/rows.ts";
import { DEFAULT_COUNT, type Step } from "../../aggregate/steps.ts";
import { excerpt } from "../../expression/value.ts";
import { Arguments } from "../../model/arguments.ts";
import type { SearchOptions } from "../../catalog/options.ts";
import { duplicateProperty, SearchError } from "../../model/errors.ts";
import type { Schema } from "../../model/schema.ts";
import { parseQuery } from "../../query/mod.ts";
import { limited, SCORE, withScores } from "./_aggregate_request.ts";
import type { Execution } from "./_execution.ts";
import {
  defaultOptions,
  limitedCount,
  parseRunOption,
  parseScorer,
  refusalOf,
} from "./_options.ts";
import {
  checkPrefixes,
  checkSubquery,
  vectorsRefused,
} from "./_portability.ts";
import { distanceNames, withUnscoredTags } from "./_query_nodes.ts";
import { replyProperties } from "./_replies.ts";
import type { Page, RequestParser } from "./_request.ts";
import { engineScorerOf } from "./_scoring.ts";
import { DISTANCE, parseScoreName, parseVsim, vectorQueryOf } from "./_vsim.ts";

/** The `COMBINE` clause. */
interface Combination {
  readonly window: number;
  readonly scoreName: string | undefined;
  /** For the ranking by text, and for that by vector. */
  readonly contributions: readonly Ranking["contribution"][];
}

/** The arguments after the two subqueries. */
function parseRest(
  args: Arguments,
  options: ReturnType<typeof defaultOptions>,
): { combination: Combination; clauses: Clause[]; isSorted: boolean } {
  let combination: Combination | undefined;
  const clauses: Clause[] = [];
  let isSorted = true;
  while (!args.isAtEnd) {
    const start = args.position;
    if (parseClause(args, clauses)) {
      if (options.isStrict) checkPrefixes(args.readSince(start));
      continue;
    }
    if (parseRunOption(args, options)) continue;
    if (combination === undefined && args.accept("combine")) {
      combination = parseCombination(args);
    } else if (args.accept("nosort")) isSorted = false;
    else throw refusalOf(args, "FT.HYBRID");
  }
  combination ??= parseCombination(new Arguments(["RRF", "0"]));
  return { combination, clauses, isSorted };
}

export const parseHybrid: RequestParser = (args, index, settings) => {
  const options = defaultOptions(index, settings);
  options.dialect = Math.max(options.dialect, 2);
  // The number of subqueries is optional.
  args.accept("2");
  if (!args.accept("search")) {
    throw new SearchError("SEARCH keyword is required");
  }
  const text = args.text("SEARCH");
  let textScoreName = parseScoreName(args);
  if (args.accept("scorer")) options.scorer = parseScorer(args);
  textScoreName ??= parseScoreName(args);
  const vsim = parseVsim(args);
  const { combination, clauses, isSorted } = parseRest(args, options);
  const { window, scoreName, contributions } = combination;
  limitedCount(0, window, settings.searchMaxSearchResults);

  if (options.expands) {
    throw new SearchError("FORMAT EXPAND is not supported on FT.HYBRID");
  }
  const parsed = parseQuery(text, options);
  const textQuery = { ...parsed, root: withUnscoredTags(parsed.root) };
  if (parsed.knn !== undefined || distanceNames(parsed).length > 0) {
    throw vectorsRefused("SEARCH");
  }
  if (options.isStrict) checkSubquery(parsed.root, "SEARCH");
  const { query: vectorQuery, field } = vectorQueryOf(vsim, window, options);
  const rankings: Ranking[] = [
    { count: window, scoreName: textScoreName, contribution: contributions[0] },
    {
      count: vectorQuery.knn?.k ?? window,
      scoreName: vsim.scoreName,
      contribution: contributions[1],
    },
  ];
  const { steps, ...tail } = planTail(
    clauses,
    index.schema,
    settings,
    isSorted,
    scoreName,
    rankings,
  );

  function* ranked(execution: Execution): Rows {
    const byText = engineScorerOf(options)
      ? execution.top(textQuery, options, window)
      : execution.matches(textQuery, options);
    yield* filtered(byText, execution, (row) => {
      row.sortValues = [-row.score, 0];
      return true;
    });
    execution.attributeWarnings("SEARCH");
    const order = { by: DISTANCE, isAscending: true };
    const byVector = execution.top(vectorQuery, undefined, window, order);
    yield* filtered(byVector, execution, (row) => {
      const distance = row.get(DISTANCE) as number;
      row.delete(DISTANCE);
      row.sortValues = [distance, 1];
      row.score = similarity(field, distance);
      return true;
    });
    execution.attributeWarnings("VSIM");
  }
  const shardRows = (execution: Execution): Rows =>
    pipe(
      ranked(execution),
      steps.filter(({ kind }) => kind === "load"),
      execution,
    );
  const mergedRows = (execution: Execution, parts: Rows): Rows => {
    let rows = fused(parts, rankings, execution);
    if (tail.scoreName !== undefined) {
      rows = withScores(rows, tail.scoreName, execution);
    }
    rows = filtered(rows, execution, (row) => {
      row.putFirst(tail.firstNames);
      return true;
    });
    return pipe(rows, steps.filter(({ kind }) => kind !== "load"), execution);
  };
  return {
    plan: {
      rows: (execution) => mergedRows(execution, shardRows(execution)),
      shardRows,
      mergedRows,
    },
    options,
    reply: replyHybrid,
  };
};

/** The steps after the fusion, and the property for the combined score if rows have one. */
function planTail(
  clauses: Clause[],
  schema: Schema,
  settings: SearchOptions,
  isSorted: boolean,
  scoreName: string | undefined,
  rankings: readonly Ranking[],
): { steps: Step[]; scoreName: string | undefined; firstNames: string[] } {
  const arrange = arrangeClauseOf(clauses);
  arrange.count ??= Math.min(
    DEFAULT_COUNT,
    Number(settings.searchMaxAggregateResults),
  );
  if (isSorted) arrange.keys ??= [{ name: undefined, isAscending: false }];
  else if (arrange.keys !== undefined) {
    throw new SearchError("NOSORT is not allowed with SORTBY");
  }
  const loads = clauses.filter((clause) => clause.kind === "load");
  if (loads.length === 0) {
    const paths = ["__key", SCORE].map((path) => ({ path, name: path }));
    loads.push({ kind: "load", paths });
  }
  const loaded = loads.flatMap(({ paths }) => paths === "*" ? [] : paths);
  scoreName ??= loaded.find(({ path }) => path === SCORE)?.name;
  const given = [scoreName, ...rankings.map(({ scoreName }) => scoreName)]
    .filter((name) => name !== undefined);
  const twice = given.find((name, i) => given.indexOf(name) < i);
  if (twice !== undefined) throw duplicateProperty(excerpt(twice));
  const firstNames = loaded.map(({ name }) => name);
  // The scores come where the combined one is loaded.
  const at = firstNames.indexOf(scoreName!);
  if (at >= 0) firstNames.splice(at + 1, 0, ...given);
  const others = clauses.filter(({ kind }) => kind !== "load");
  return {
    steps: planSteps(limited([...loads, ...others], settings), schema, given),
    scoreName,
    firstNames,
  };
}

/** The arguments after `COMBINE`. */
function parseCombination(args: Arguments): Combination {
  const isLinear = args.accept("linear");
  if (!isLinear && !args.accept("rrf")) {
    throw new SearchError(
      `Unknown COMBINE method \`${excerpt(args.text("COMBINE"))}\``,
    );
  }
  const words = args.counted("COMBINE");
  const inner = new Arguments(words);
  let [window, constant] = [20, 60];
  let alpha: number | undefined;
  let beta: number | undefined;
  let scoreName = parseScoreName(args);
  while (!inner.isAtEnd) {
    if (inner.accept("window")) window = inner.integer("WINDOW", 1);
    else if (inner.accept("yield_score_as")) {
      scoreName = inner.text("YIELD_SCORE_AS");
    } else if (isLinear && inner.accept("alpha")) alpha = inner.number("ALPHA");
    else if (isLinear && inner.accept("beta")) beta = inner.number("BETA");
    else if (!isLinear && inner.accept("constant")) {
      constant = inner.number("CONSTANT");
    } else throw inner.unknown(isLinear ? "LINEAR" : "RRF");
  }
  if (constant < 0) throw new SearchError("CONSTANT must not be negative");
  if ((alpha === undefined) !== (beta === undefined)) {
    throw new SearchError(
      `Missing value for ${alpha === undefined ? "ALPHA" : "BETA"}`,
    );
  }
  const contributions = [alpha ?? 0.3, beta ?? 0.7].map(
    (weight) => (score: number, rank: number) =>
      isLinear ? weight * score : 1 / (constant + rank),
  );
  return { window, scoreName, contributions };
}

function replyHybrid(call: Call, page: Page): void {
  const { reply } = call;
  reply.map(4);
  reply.simple("total_results");
  reply.integer(page.total);
  reply.simple("results");
  reply.array(page.rows.length);
  for (const row of page.rows) replyProperties(call, row);
  reply.simple("warnings");
  reply.help(page.warnings);
  reply.simple("execution_time");
  reply.double(page.elapsedMs);
}
