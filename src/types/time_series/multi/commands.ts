/** The commands that select series by their labels. */

import { withClientErrors } from "../../../base/client_error.ts";
import {
  type ArgumentSpec,
  block,
  type CommandSpec,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { RANGE_ARGUMENTS } from "../commands/read.ts";
import { queryHandler, SHARD_COMMAND, shardHandler } from "./execute.ts";
import { REDUCERS } from "./reduce.ts";

const QUERYING = {
  since: "1.0.0",
  group: "timeseries",
  traits: { scope: "cluster" },
  flags: ["readonly"],
  handler: withClientErrors(queryHandler),
} as const;

const LATEST = token("latest", "LATEST", OPTIONAL);
const SHOWN_LABELS = oneOf("labels", [
  token("withlabels", "WITHLABELS"),
  string("label", { token: "SELECTED_LABELS", multiple: true }),
], OPTIONAL);
const FILTER = string("filter-expression", { token: "FILTER", multiple: true });

const MULTI_RANGE_ARGUMENTS: readonly ArgumentSpec[] = [
  ...RANGE_ARGUMENTS,
  SHOWN_LABELS,
  token("excludeempty", "EXCLUDEEMPTY", { optional: true, since: "8.10.0" }),
  FILTER,
  block("groupby", [
    string("label", { token: "GROUPBY" }),
    oneOf("reducer", REDUCERS.map((name) => token(name, name.toUpperCase())), {
      token: "REDUCE",
    }),
  ], OPTIONAL),
];

const RANGE_COMPLEXITY =
  "O(N log N + M) for N matching series and M samples read";

/** `TS.MGET`, `TS.MRANGE`, `TS.MREVRANGE`, `TS.QUERYINDEX`, and their part on one shard. */
export const MULTI_COMMANDS: readonly CommandSpec[] = [
  {
    ...QUERYING,
    name: "ts.mget",
    summary: "Reads the newest sample of each series whose labels match.",
    complexity: "O(N log N) for N matching series",
    arity: -3,
    arguments: [LATEST, SHOWN_LABELS, FILTER],
  },
  {
    ...QUERYING,
    name: "ts.mrange",
    summary:
      "Reads or aggregates a time range of the series whose labels match, oldest first.",
    complexity: RANGE_COMPLEXITY,
    arity: -4,
    arguments: MULTI_RANGE_ARGUMENTS,
  },
  {
    ...QUERYING,
    name: "ts.mrevrange",
    since: "1.4.0",
    summary:
      "Reads or aggregates a time range of the series whose labels match, newest first.",
    complexity: RANGE_COMPLEXITY,
    arity: -4,
    arguments: MULTI_RANGE_ARGUMENTS,
  },
  {
    ...QUERYING,
    name: "ts.queryindex",
    summary: "Names the series whose labels match.",
    complexity: "O(N log N) for N matching series",
    arity: -2,
    arguments: [string("filter-expression", MULTIPLE)],
  },
  {
    ...QUERYING,
    name: SHARD_COMMAND,
    since: "8.0.0",
    summary:
      "An internal command that runs one shard's part of a query by labels.",
    complexity: RANGE_COMPLEXITY,
    arity: -4,
    docFlags: ["syscmd"],
    partOf: (args) => [args.text(2)],
    handler: withClientErrors(shardHandler),
  },
];
