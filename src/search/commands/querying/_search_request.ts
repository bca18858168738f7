/** The arguments, plan and reply of `FT.SEARCH`. */

import { formatG } from "../../../base/printf.ts";
import {
  type NamedPath,
  parseLimit,
  parsePaths,
} from "../../aggregate/clauses.ts";
import { filtered } from "../../aggregate/pipeline.ts";
import { DEFAULT_COUNT, loadOf } from "../../aggregate/plan.ts";
import type { Row, Rows } from "../../aggregate/rows.ts";
import type { Load, LoadStep, Step } from "../../aggregate/steps.ts";
import { canSortBy, type SortOrder } from "../../engine/mod.ts";
import { excerpt } from "../../expression/value.ts";
import type { Arguments } from "../../model/arguments.ts";
import { SearchError } from "../../model/errors.ts";
import type { Query } from "../../model/query.ts";
import { parseQuery } from "../../query/mod.ts";
import type { Execution } from "./_execution.ts";
import { type Markup, markupOf, parseMarkup } from "./_markup.ts";
import {
  checkLimit,
  type CommonOptions,
  defaultOptions,
  parseCommonOption,
  refusalOf,
} from "./_options.ts";
import { distanceNames } from "./_query_nodes.ts";
import { type Column, PROPERTIES_COLUMN, replyRows } from "./_replies.ts";
import { type Plan, planOf, type RequestParser } from "./_request.ts";

/** From this dialect on, a JSONPath returns all of its matches. */
export const ALL_MATCHES_DIALECT = 3;

const FLAGS = [
  "nocontent",
  "withscores",
  "withpayloads",
  "withsortkeys",
] as const;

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
    } else if (args.accept("filter")) {
      const next = () => args.text("FILTER");
      filters.push([next(), next(), next()]);
    } else if (args.accept("geofilter")) {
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
  index.usedDialects.add(options.dialect);
  const max = Number(settings.searchMaxSearchResults);
  const { offset, count } = parsed.limit ??
    { offset: 0, count: Math.min(DEFAULT_COUNT, max) };
  checkLimit(offset, count, max);
  const columns: Column[] = [["id", (reply, row) => reply.text(row.key)]];
  if (flags.has("withscores")) {
    columns.push(["score", (reply, row) => reply.double(row.score)]);
  }
  // No index has a payload field.
  if (flags.has("withpayloads")) {
    columns.push(["payload", (reply) => reply.null()]);
  }
  if (flags.has("withsortkeys")) columns.push(sortKeyColumn(parsed));
  if (!flags.has("nocontent")) columns.push(PROPERTIES_COLUMN);
  return {
    plan: planSearch(parseQuery(text, options), parsed, offset, count),
    timeoutMs: options.timeoutMs,
    reply: (call, page) => replyRows(call, page, columns),
  };
};

/** `#` and a number, or `$` and a string. A field that is not sortable counts as it is returned. */
function sortKeyColumn({ sort, options }: SearchArguments): Column {
  const field = options.schema.fields.find(({ name }) => name === sort?.name);
  return ["sortkey", (reply, row) => {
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
      );
    }
    isSortedByEngine = canSortBy(field);
    order = { ...sort, by: field };
    const form = isSortedByEngine ? "sort value" : "value";
    steps.push({ kind: "load", loads: [{ ...sortLoad, form }] });
  }
  const keys = [sort ?? { name: undefined, isAscending: false }];
  steps.push({ kind: "arrange", keys, offset, count });
  const hasContent = !flags.has("nocontent");
  const content = contentStep(parsed, distances, sortLoad);
  if (hasContent) steps.push(content);

  const isScored = flags.has("withscores") || sort === undefined && count > 0;
  const scorer = isScored ? options.scorer : undefined;
  // A shard's best rows need not be among the nearest of all shards.
  const isTop = query.knn === undefined && (isSortedByEngine || count === 0);
  const plan = planOf(
    query,
    (execution) =>
      isTop
        ? execution.top(
          query,
          scorer,
          count && offset + count,
          isSortedByEngine ? order : undefined,
        )
        : execution.matches(query, scorer),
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
  return {
    rows: (execution) => finished(plan.rows(execution), execution),
    shardRows: plan.shardRows,
    mergedRows: (execution, parts) =>
      finished(plan.mergedRows(execution, parts), execution),
  };
}

/** Loads the fields of `RETURN`, or else the whole document, and of JSON the field to sort by. */
function contentStep(
  { options: { schema, dialect }, returned }: SearchArguments,
  distances: readonly string[],
  sortLoad: Load | undefined,
): LoadStep {
  const isJson = schema.on === "JSON";
  const paths = returned?.filter(({ name }) => !distances.includes(name));
  let loads = paths?.map((path) => loadOf(schema, path)) ??
    (isJson && sortLoad ? [sortLoad] : []);
  if (isJson && dialect >= ALL_MATCHES_DIALECT) {
    if (paths === undefined) {
      loads.push(loadOf(schema, { path: "$", name: "$" }));
    }
    loads = loads.map((load) => ({ ...load, form: "all matches" }));
  } else if (paths === undefined) {
    return { kind: "load", loads, allExcept: new Set(distances) };
  }
  return { kind: "load", loads };
}
