/** The arguments of the commands that select series by their labels. */

import { ClientError } from "../../../base/client_error.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { findWord } from "../arguments.ts";
import { parseRangeOptions, type RangeOptions } from "../range_options.ts";
import { type Matcher, parseFilter } from "./filter.ts";
import { SELECTED_LABELS_MAX } from "./limits.ts";
import { isReducer, type Reducer } from "./reduce.ts";

/** The labels that a reply shows: all, or those with these names. */
export type ShownLabels = "all" | readonly string[];

/** `GROUPBY label REDUCE reducer` */
export interface Grouping {
  readonly label: string;
  readonly reducer: Reducer;
}

/** `TS.QUERYINDEX` */
export interface KeysQuery {
  readonly kind: "keys";
  readonly filter: readonly Matcher[];
}

/** `TS.MGET` */
export interface LastQuery {
  readonly kind: "last";
  readonly filter: readonly Matcher[];
  readonly shown: ShownLabels;
  readonly isLatest: boolean;
}

/** `TS.MRANGE` and `TS.MREVRANGE` */
export interface RangeQuery {
  readonly kind: "range";
  readonly filter: readonly Matcher[];
  readonly shown: ShownLabels;
  readonly options: RangeOptions;
  readonly isReverse: boolean;
  /** `EXCLUDEEMPTY`: series without samples in the range are left out. */
  readonly excludesEmpty: boolean;
  readonly grouping: Grouping | undefined;
}

/** A parsed command. */
export type Query = KeysQuery | LastQuery | RangeQuery;

/** The keywords that end the names after `SELECTED_LABELS`. In Redis, `LATEST` and `ALIGN` do not. */
const AFTER_SELECTED_LABELS = new Set([
  ...["aggregation", "count", "filter", "filter_by_ts", "filter_by_value"],
  ...["groupby", "reduce", "withlabels", "excludeempty"],
]);

/** Parses the command `name`, whose arguments begin at `first`. Throws `ClientError`. */
export function parseQuery(call: Call, name: string, first: number): Query {
  switch (name) {
    case "ts.queryindex":
      return {
        kind: "keys",
        filter: parseFilter(textsOf(call, first, call.argc)),
      };
    case "ts.mget":
      return parseLast(call, first);
    case "ts.mrange":
      return parseRange(call, name, first, false);
    case "ts.mrevrange":
      return parseRange(call, name, first, true);
    default:
      throw new ClientError("ERR TSDB: unknown kind of query");
  }
}

/** The arguments from `start` up to `end`, as byte strings. */
export function textsOf(call: Call, start: number, end: number): string[] {
  return Array.from(
    { length: end - start },
    (_, at) => call.argText(start + at),
  );
}

/** The index of the first argument from `start` on that is the keyword, or `argc`. */
function indexOf(call: Call, keyword: string, start: number): number {
  const at = findWord(call, keyword, start);
  return at < 0 ? call.argc : at;
}

function wrongArity(name: string): ClientError {
  return new ClientError(errors.wrongArity(name));
}

function parseLast(call: Call, first: number): LastQuery {
  const filterAt = indexOf(call, "filter", first);
  if (filterAt === call.argc) throw wrongArity("ts.mget");
  return {
    kind: "last",
    shown: parseShownLabels(call, first),
    filter: parseFilter(textsOf(call, filterAt + 1, call.argc)),
    isLatest: indexOf(call, "latest", first) < filterAt,
  };
}

function parseRange(
  call: Call,
  name: string,
  first: number,
  isReverse: boolean,
): RangeQuery {
  if (call.argc < first + 3) throw wrongArity(name);
  const filterAt = indexOf(call, "filter", first + 2);
  const groupAt = indexOf(call, "groupby", first + 2);
  const options = parseRangeOptions(call, first, filterAt);
  if (typeof options === "string") throw new ClientError(options);
  if (filterAt === call.argc) {
    throw new ClientError("ERR TSDB: missing FILTER argument");
  }
  const shown = parseShownLabels(call, first + 2);
  if (groupAt < filterAt) {
    throw new ClientError("ERR TSDB: GROUPBY should always come after filter");
  }
  if (groupAt === filterAt + 1) {
    throw new ClientError("ERR TSDB: missing labels for filter argument");
  }
  const excludeAt = indexOf(call, "excludeempty", first + 2);
  // After GROUPBY, the word is the name of a label.
  const excludesEmpty = excludeAt < call.argc && excludeAt !== groupAt + 1;
  if (excludesEmpty && groupAt < call.argc) {
    throw new ClientError("ERR TSDB: EXCLUDEEMPTY is not allowed with GROUPBY");
  }
  const filterEnd = excludeAt === call.argc - 1 ? excludeAt : groupAt;
  const filter = parseFilter(textsOf(call, filterAt + 1, filterEnd));
  const grouping = groupAt === call.argc
    ? undefined
    : parseGrouping(call, name, groupAt);
  if (
    grouping !== undefined && (options.aggregation?.aggregators.length ?? 1) > 1
  ) {
    throw new ClientError(
      "ERR TSDB: GROUPBY is not allowed when multiple aggregators are specified",
    );
  }
  return {
    kind: "range",
    filter,
    shown,
    options,
    isReverse,
    excludesEmpty,
    grouping,
  };
}

function parseGrouping(call: Call, name: string, at: number): Grouping {
  if (call.argc !== at + 4 || !call.argIs(at + 2, "reduce")) {
    throw wrongArity(name);
  }
  const reducer = call.argWord(at + 3);
  if (!isReducer(reducer)) {
    throw new ClientError("ERR TSDB: Invalid reducer type");
  }
  return { label: call.argText(at + 1), reducer };
}

function parseShownLabels(call: Call, start: number): ShownLabels {
  const showsAll = indexOf(call, "withlabels", start) < call.argc;
  const first = indexOf(call, "selected_labels", start) + 1;
  if (first > call.argc) return showsAll ? "all" : [];
  let end = first;
  while (end < call.argc && !AFTER_SELECTED_LABELS.has(call.argWord(end))) {
    end++;
  }
  if (end - first > SELECTED_LABELS_MAX) {
    throw new ClientError("ERR TSDB: reached max size for SELECT_LABELS");
  }
  if (end === first) {
    throw new ClientError(
      "ERR TSDB: SELECT_LABELS should have at least 1 parameter",
    );
  }
  if (showsAll) {
    throw new ClientError(
      "ERR TSDB: cannot accept WITHLABELS and SELECT_LABELS together",
    );
  }
  return textsOf(call, first, end);
}
