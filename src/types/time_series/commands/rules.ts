/** `TS.CREATERULE` and `TS.DELETERULE`: linking a series with a compaction. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
} from "../../../framework/spec.ts";
import { TS_RULES_MAX } from "../../../core/mod.ts";
import { aggregatorNumber, AGGREGATORS } from "../aggregators.ts";
import { timeAt } from "../arguments.ts";
import { unparsable } from "../errors.ts";
import {
  destinationsOf,
  isIntact,
  type Link,
  mayLink,
  sourceOf,
} from "../links.ts";
import { parseBucketing } from "../range_options.ts";
import { choice } from "./_definition.ts";
import { isSeries, needSeries } from "./_series.ts";

const LINKING = {
  since: "1.0.0",
  group: "timeseries",
  complexity: "O(N) for N rules of the source",
  keys: [keyAt(1, "RW", "access", "update"), keyAt(2, "RW", "update")],
} as const;

const KEYS = [key("source-key"), key("dest-key", { keySpecIndex: 1 })];

/** `TS.CREATERULE` */
export const tsCreaterule: CommandSpec = {
  ...LINKING,
  name: "ts.createrule",
  summary: "Starts downsampling one series into another.",
  arity: -5,
  flags: ["write", "fast"],
  arguments: [
    ...KEYS,
    { ...choice("AGGREGATION", AGGREGATORS), optional: false },
    integer("bucket-duration"),
    integer("align-timestamp", OPTIONAL),
  ],
  handler: createruleHandler,
};

/** `TS.DELETERULE` */
export const tsDeleterule: CommandSpec = {
  ...LINKING,
  name: "ts.deleterule",
  summary: "Stops downsampling one series into another.",
  arity: 3,
  flags: ["write"],
  acl: ["fast", "slow"],
  arguments: KEYS,
  handler: deleteruleHandler,
};

/** Why the series at argument 2 cannot become a compaction of another, which has these links. */
function refusal(
  call: Call,
  source: number,
  links: readonly Link[],
  destination: number,
): string | undefined {
  if (!mayLink(call, source, call.argPtr(2), call.argLength(2))) {
    return "CROSSSLOT Keys in request don't hash to the same slot";
  }
  if (sourceOf(call, source) !== undefined) {
    return "ERR TSDB: the source key already has a source rule";
  }
  if (destinationsOf(call, destination).some(isIntact)) {
    return "ERR TSDB: the destination key already has a dst rule";
  }
  if (sourceOf(call, destination) !== undefined) {
    return "ERR TSDB: the destination key already has a src rule";
  }
  return links.filter(isIntact).length < TS_RULES_MAX
    ? undefined
    : `ERR TSDB: a series can have at most ${TS_RULES_MAX} compaction rules`;
}

function createruleHandler(call: Call): void {
  const { reply, x } = call;
  if (call.argc < 6 || call.argc > 7 || !call.argIs(3, "aggregation")) {
    return reply.error(errors.wrongArityOf(call.entry));
  }
  const bucketing = parseBucketing(call, 3);
  if (typeof bucketing === "string") return reply.error(bucketing);
  const { aggregators, bucketMs } = bucketing;
  if (aggregators.length !== 1) {
    return reply.error(
      "ERR TSDB: CREATERULE requires exactly one aggregation type",
    );
  }
  const alignMs = call.argc === 7 ? timeAt(call, 6) : 0n;
  if (alignMs === undefined) return reply.error(unparsable("alignTimestamp"));
  const found = call.lookupWrite(1);
  const isWrongType = found !== 0 && !isSeries(call, found);
  if (!isWrongType && call.argText(1) === call.argText(2)) {
    return reply.error(
      "ERR TSDB: the source key and destination key should be different",
    );
  }
  const source = needSeries(call, found);
  const destination = source && needSeries(call, call.lookupWrite(2));
  if (source === undefined || destination === undefined) return;
  const links = destinationsOf(call, source);
  const error = refusal(call, source, links, destination);
  if (error !== undefined) return reply.error(error);
  allOrNone(call, () => {
    for (const link of links) {
      if (!isIntact(link)) x.tsRemoveRule(source, link.rule);
    }
    const aggregator = aggregatorNumber(aggregators[0]);
    x.tsAddRule(
      source,
      call.argPtr(2),
      call.argLength(2),
      aggregator,
      bucketMs,
      alignMs,
    );
    x.tsSetSource(destination, call.argPtr(1), call.argLength(1));
    return 0;
  });
  finish(call, source, destination);
}

function deleteruleHandler(call: Call): void {
  const { x } = call;
  const source = needSeries(call, call.lookupWrite(1));
  if (source === undefined) return;
  const destination = call.lookupWrite(2);
  const link = destinationsOf(call, source).find(({ other }) =>
    other === destination
  );
  if (link === undefined || destination === 0) {
    return call.reply.error("ERR TSDB: compaction rule does not exist");
  }
  allOrNone(call, () => {
    x.tsRemoveRule(source, link.rule);
    x.tsSetSource(destination, 0, 0);
    return 0;
  });
  finish(call, source, destination);
}

function finish(call: Call, source: number, destination: number): void {
  call.x.touched(call.db, source, 1);
  call.x.touched(call.db, destination, 1);
  call.notify("module", `${call.entry.fullName}:src`, 1);
  call.notify("module", `${call.entry.fullName}:dest`, 2);
  call.reply.ok();
}
