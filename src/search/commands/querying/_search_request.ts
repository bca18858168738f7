/** The arguments, plan and reply of `FT.SEARCH`. */

import { formatG } from "../../../base/printf.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type NamedPath,
  parseLimit,
  parsePaths,
} from "../../aggregate/clauses.ts";
import { filtered } from "../../aggregate/pipeline.ts";
import { loadOf } from "../../aggregate/plan.ts";
import type { Row, Rows } from "../../aggregate/rows.ts";
import {
  DEFAULT_COUNT,
  type Load,
  type LoadStep,
  type Step,
} from "../../aggregate/steps.ts";
import { SEARCH_RESULTS_MAX } from "../../catalog/options.ts";
import { canSortBy, type SortOrder } from "../../engine/mod.ts";
import { excerpt } from "../../expression/value.ts";
import type { Arguments } from "../../model/arguments.ts";
import { SearchError } from "../../model/errors.ts";
import type { Query } from "../../model/query.ts";
import { parseQuery } from "../../query/mod.ts";
import type { Execution } from "./_execution.ts";
import { type Markup, markupOf, parseMarkup } from "./_markup.ts";
import {
  type CommonOptions,
  defaultOptions,
  limitedCount,
  parseCommonOption,
  refusalOf,
  returnsAllMatches,
} from "./_options.ts";
import { checkEmptyPage } from "./_portability.ts";
import { distanceNames } from "./_query_nodes.ts";
import {
  type Column,
  PROPERTIES_COLUMN,
  replyRows,
  replyValue,
} from "./_replies.ts";
import { type Plan, planOf, type RequestParser } from "./_request.ts";
import { engineScorerOf } from "./_scoring.ts";

const FLAGS = [
  "explainscore",
  "nocontent",
  "withscores",
  "withpayloads",
  "withsortkeys",
] as const;

const KEY_COLUMN: Column = ["id", ({ reply }, row) => reply.text(row.key)];

interface SearchArguments {
  readonly options: CommonOptions;
  readonly flags: Set<typeof FLAGS[number]>;
  readonly markups: Markup[];
  limit?: { readonly offset: number; readonly count: number };
  sort?: { readonly name: string; readonly isAscending: boolean };
  returned?: readonly NamedPath[];
}

/** Parses the arguments after the query. Those for the query's parser go into `options`. */
export function parseSearchArguments(
  args: Arguments,
  options: CommonOptions,
): SearchArguments {
  const parsed: SearchArguments = { options, flags: new Set(), markups: [] };
  const filters: [string, string, string][] = [];
  const geoFilters: [string, string, string, string, string][] = [];
  while (!args.isAtEnd) {
    // The total is exact in any case, which both allow.
    if (args.accept("withcount") || args.accept("withoutcount")) continue;
    if (parseCommonOption(args, options)) continue;
    if (parseMarkup(args, parsed.markups)) continue;
    const flag = FLAGS.find((flag) => args.accept(flag));
    if (flag !== undefined) parsed.flags.add(flag);
    else if (args.accept("limit")) parsed.limit = parseLimit(args);
    else if (args.accept("return")) {
      parsed.returned = parsePaths(args, "RETURN");
    } else if (args.accept("sortby")) {
      if (parsed.sort !== undefined) {
        throw new SearchError("Multiple SORTBY steps are not allowed");
      }
      const name = args.text("SORTBY");
      parsed.sort = {
        name,
        isAscending: args.accept("asc") || !args.accept("desc"),
      };
      if (args.accept("max")) {
        throw new SearchError("SORTBY MAX is not supported by FT.SEARCH");
      }
    } else if (args.accept("filter")) {
      if (args.remaining < 3) {
        throw new SearchError("FILTER requires 3 arguments");
      }
      const next = () => args.text("FILTER");
      filters.push([next(), next(), next()]);
    } else if (args.accept("geofilter")) {
      if (args.remaining < 5) {
        throw new SearchError("GEOFILTER requires 5 arguments");
      }
      const next = () => args.text("GEOFILTER");
      geoFilters.push([next(), next(), next(), next(), next()]);
    } else throw refusalOf(args, "FT.SEARCH");
  }
  if (parsed.returned?.length === 0) parsed.flags.add("nocontent");
  options.filters = filters;
  options.geoFilters = geoFilters;
  return parsed;
}

export const parseSearch: RequestParser = (args, index, settings) => {
  const text = args.text("the query");
  const parsed = parseSearchArguments(args, defaultOptions(index, settings));
  const { options, flags } = parsed;
  const max = Number(settings.searchMaxSearchResults);
  const { offset, count: wanted } = parsed.limit ??
    { offset: 0, count: Math.min(DEFAULT_COUNT, max) };
  const allowed = limitedCount(offset, wanted, max);
  // Only an operator who has lowered the limit has asked for fewer results.
  const count = max < SEARCH_RESULTS_MAX ? allowed : wanted;
  if (options.isStrict) checkEmptyPage(offset, wanted);
  if (flags.has("explainscore") && !flags.has("withscores")) {
    throw new SearchError("EXPLAINSCORE must be accompanied with WITHSCORES");
  }
  const columns: Column[] = [KEY_COLUMN];
  if (flags.has("withscores")) columns.push(["score", replyScore]);
  if (flags.has("withpayloads")) {
    columns.push([
      "payload",
      ({ reply }, row) => replyValue(reply, row.payload),
    ]);
  }
  if (flags.has("withsortkeys")) columns.push(sortKeyColumn(parsed));
  if (!flags.has("nocontent")) columns.push(PROPERTIES_COLUMN);
  return {
    plan: planSearch(parseQuery(text, options), parsed, offset, count),
    options,
    reply: (call, page) => replyRows(call, page, columns, options.expands),
  };
};

function replyScore({ reply }: Call, { score, explanation }: Row): void {
  if (explanation === null) return reply.double(score);
  reply.array(2);
  reply.double(score);
  replyValue(reply, explanation);
}

/** `#` and a number, or `$` and a string. A field that is not sortable counts as it is returned. */
function sortKeyColumn({ sort, options }: SearchArguments): Column {
  const field = options.schema.fields.find(({ name }) => name === sort?.name);
  return ["sortkey", ({ reply }, row) => {
    const returned = field?.isSortable === false ? row.get(field.name) : null;
    const value = returned ?? row.sortValues[0];
    if (sort === undefined || value === null) reply.null();
    else if (typeof value === "number") reply.text(`#${formatG(value, 17)}`);
    else reply.text(`$${value}`);
  }];
}

function planSearch(
  query: Query,
  parsed: SearchArguments,
  offset: number,
  count: number,
): Plan {
  const { options, flags, sort, returned } = parsed;
  const distances = distanceNames(query);
  const steps: Step[] = [];
  let order: SortOrder | undefined = sort && { ...sort, by: sort.name };
  let sortLoad: Load | undefined;
  let isSortedByEngine = true;
  if (sort !== undefined && !distances.includes(sort.name)) {
    sortLoad = loadOf(options.schema, { path: sort.name, name: sort.name });
    const { field } = sortLoad;
    if (field === undefined) {
      throw new SearchError(
        `Property \`${excerpt(sort.name)}\` not loaded nor in schema`,
        "PROP_NOT_FOUND",
      );
    }
    isSortedByEngine = canSortBy(field);
    order = { ...sort, by: field };
    const form = isSortedByEngine ? "sort value" : "value";
    steps.push({ kind: "load", loads: [{ ...sortLoad, form }] });
  }
  const keys = [sort ?? { name: undefined, isAscending: false }];
  // As in the engine, the last indexed of equal documents comes first in a descending order.
  const isReversed = !isSortedByEngine && sort?.isAscending === false;
  const isSorted = sort === undefined && query.knn === undefined &&
    engineScorerOf(options) !== undefined;
  steps.push({ kind: "arrange", keys, offset, count, isReversed, isSorted });
  const hasContent = !flags.has("nocontent");
  const content = contentStep(parsed, distances, sortLoad);
  if (hasContent) steps.push(content);

  const isScored = flags.has("withscores") || sort === undefined && count > 0;
  const scoring = isScored ? options : undefined;
  if (sort === undefined && engineScorerOf(options) === undefined) {
    isSortedByEngine = false;
  }
  // A shard's best rows need not be among the nearest of all shards.
  const isTop = query.knn === undefined && (isSortedByEngine || count === 0);
  const plan = planOf(
    query,
    (execution) =>
      isTop
        ? execution.top(
          query,
          scoring,
          count && offset + count,
          isSortedByEngine ? order : undefined,
        )
        : execution.matches(query, scoring),
    steps,
  );

  const mark = markupOf(
    parsed.markups,
    query,
    options,
    returned && content.loads,
  );
  const names = returned && new Set(returned.map(({ name }) => name));
  const finish = (row: Row): boolean => {
    for (const name of row.properties.keys()) {
      if (names?.has(name) === false) row.delete(name);
    }
    mark?.(row);
    return true;
  };
  const finished = (rows: Rows, execution: Execution): Rows =>
    hasContent && (names || mark) ? filtered(rows, execution, finish) : rows;
  // Only the node that has a key can add these.
  const completed = (rows: Rows, execution: Execution): Rows => {
    if (flags.has("explainscore")) {
      rows = execution.explained(rows, query, options);
    }
    if (!flags.has("withpayloads")) return rows;
    return filtered(rows, execution, (row) => {
      row.payload = execution.payloadOf(row.key) ?? null;
      row.bytes += row.payload?.length ?? 0;
      return true;
    });
  };
  return {
    rows: (execution) =>
      finished(completed(plan.rows(execution), execution), execution),
    shardRows: (execution) => completed(plan.shardRows(execution), execution),
    mergedRows: (execution, parts) =>
      finished(plan.mergedRows(execution, parts), execution),
  };
}

/** Loads the fields of `RETURN`, or else the whole document, and of JSON the field to sort by. */
function contentStep(
  { options, options: { schema }, returned }: SearchArguments,
  distances: readonly string[],
  sortLoad: Load | undefined,
): LoadStep {
  const isJson = schema.on === "JSON";
  const names = new Set(distances);
  const paths = returned?.filter(({ name }) =>
    !names.has(name) && names.add(name)
  );
  let loads = paths?.map((path) => loadOf(schema, path)) ??
    (isJson && sortLoad ? [sortLoad] : []);
  if (returnsAllMatches(options)) {
    if (paths === undefined) {
      loads.push(loadOf(schema, { path: "$", name: "$" }));
    }
    const form = options.expands ? "first and all" : "all matches";
    loads = loads.map((load) => ({ ...load, form }));
  } else if (paths === undefined) {
    return { kind: "load", loads, allExcept: names };
  }
  return { kind: "load", loads };
}
