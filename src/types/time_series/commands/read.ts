/** `TS.GET`, `TS.RANGE` and `TS.REVRANGE`: reading the samples of one series. */

import type { Call } from "../../../framework/call.ts";
import { wrongArityOf } from "../../../framework/errors.ts";
import {
  type ArgumentSpec,
  block,
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { parseRangeOptions } from "../range_options.ts";
import { lastSample, replyRange, replySample } from "../samples.ts";
import { needSeries } from "./_series.ts";

/** The range and the options that all range queries take. */
export const RANGE_ARGUMENTS: readonly ArgumentSpec[] = [
  string("from-timestamp"),
  string("to-timestamp"),
  token("latest", "LATEST", OPTIONAL),
  integer("timestamp", {
    token: "FILTER_BY_TS",
    optional: true,
    multiple: true,
  }),
  block("values", [double("min"), double("max")], {
    token: "FILTER_BY_VALUE",
    optional: true,
  }),
  integer("count", { token: "COUNT", optional: true }),
  block("aggregation", [
    string("align", { token: "ALIGN", optional: true }),
    string("aggregators", { token: "AGGREGATION" }),
    integer("bucket-duration"),
    string("bucket-timestamp", { token: "BUCKETTIMESTAMP", optional: true }),
    token("empty", "EMPTY", OPTIONAL),
  ], OPTIONAL),
];

const READING = {
  group: "timeseries",
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
} as const;

/** `TS.GET` */
export const tsGet: CommandSpec = {
  ...READING,
  name: "ts.get",
  summary: "Reads a series' newest sample.",
  since: "1.0.0",
  complexity: "O(1)",
  arity: -2,
  acl: ["fast", "slow"],
  arguments: [key("key"), token("latest", "LATEST", OPTIONAL)],
  handler: getHandler,
};

/** `TS.RANGE` */
export const tsRange: CommandSpec = {
  ...READING,
  name: "ts.range",
  summary: "Reads or aggregates a time range of a series, oldest first.",
  since: "1.0.0",
  complexity: "O(log C + N) for C chunks and N samples read",
  arity: -4,
  arguments: [key("key"), ...RANGE_ARGUMENTS],
  handler: (call) => range(call, false),
};

/** `TS.REVRANGE` */
export const tsRevrange: CommandSpec = {
  ...tsRange,
  name: "ts.revrange",
  summary: "Reads or aggregates a time range of a series, newest first.",
  since: "1.4.0",
  handler: (call) => range(call, true),
};

function getHandler(call: Call): void {
  if (call.argc > 3) return call.reply.error(wrongArityOf(call.entry));
  const entry = needSeries(call, call.lookupRead(1));
  if (entry === undefined) return;
  const isLatest = call.argc === 3;
  if (isLatest && !call.argIs(2, "latest")) {
    return call.reply.error("ERR TSDB: wrong 3rd argument");
  }
  replySample(call, lastSample(call, entry, isLatest));
}

function range(call: Call, isReverse: boolean): void {
  const entry = needSeries(call, call.lookupRead(1));
  if (entry === undefined) return;
  const options = parseRangeOptions(call, 2);
  if (typeof options === "string") return call.reply.error(options);
  replyRange(call, entry, options, isReverse);
}
