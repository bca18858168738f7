/**
 * Executes a query over several series, on this node or on all shards of a cluster. A
 * shard parses the same arguments again, and replies in the form of results.ts.
 */

import { ClientError } from "../../../base/client_error.ts";
import { filtered, type Work } from "../../../base/work.ts";
import type { Call } from "../../../framework/call.ts";
import { readInSlices } from "../../../server/clients/sliced_read.ts";
import {
  lastSample,
  readRange,
  replyRange,
  replySample,
  type Samples,
} from "../samples.ts";
import type { IndexedSeries } from "./finder.ts";
import type { Label } from "../label.ts";
import { labelsOf } from "../settings.ts";
import { readMirrored } from "./mirrored_range.ts";
import {
  type LastQuery,
  parseQuery,
  type Query,
  type RangeQuery,
  textsOf,
} from "./query.ts";
import {
  groupOf,
  replyEach,
  replyKeys,
  replyResults,
  replySeriesHead,
} from "./replies.ts";
import {
  checkCollected,
  encodeResults,
  mergeResults,
  NO_SAMPLES,
  type SeriesResult,
} from "./results.ts";
import { findSeries, readableKeys, unexpired } from "./visibility.ts";
import { LabelIndexes } from "./node/label_indexes.ts";

export const SHARD_COMMAND = "ts._shard";

/** The bytes that a series counts towards the limit of a query, besides its key, labels and samples. */
const RESULT_BYTES = 256;

/** The handler of `TS.MGET`, `TS.MRANGE`, `TS.MREVRANGE` and `TS.QUERYINDEX`. */
export function queryHandler(call: Call): void {
  const indexes = call.services.get(LabelIndexes);
  const name = call.entry.fullName;
  const query = parseQuery(call, name, 1);
  if (indexes.shards?.areNeeded) {
    const args = [name, ...textsOf(call, 1, call.argc)];
    return indexes.shards.gather(
      call,
      SHARD_COMMAND,
      args,
      (call, replies) =>
        readInSlices(call, function* (later) {
          yield* replyResults(
            later,
            query,
            yield* mergeResults(later.services, replies),
          );
        }),
    );
  }
  indexes.find(call, query.filter, undefined, function* (call, matches) {
    const found = yield* visible(call, name, matches);
    if (query.kind === "keys") yield* replyKeys(call, found);
    else if (query.kind === "range" && needsCopies(query)) {
      yield* collect(
        call,
        query,
        found,
        (all) => replyResults(call, query, all),
      );
    } else yield* replyFromKeys(call, query, found);
  });
}

/** Groups need all their series. `EMPTY` can make a reply far larger than the data, and copies have a limit. */
function needsCopies({ grouping, options }: RangeQuery): boolean {
  return grouping !== undefined || options.aggregation?.reportsEmpty === true;
}

/** The handler of `TS._SHARD scope command argument…`. */
export function shardHandler(call: Call): void {
  const indexes = call.services.get(LabelIndexes);
  if (indexes.shards === undefined) {
    throw new ClientError("ERR TS._SHARD is for the nodes of a cluster");
  }
  const name = call.argWord(2);
  const query = parseQuery(call, name, 3);
  indexes.find(call, query.filter, call.argText(1), function* (call, matches) {
    const found = yield* visible(call, name, matches);
    yield* collect(
      call,
      query,
      found,
      (all) => call.reply.bytes(encodeResults(all)),
    );
  });
}

/** Leaves out the series that have expired, and those that the client may not read. */
function* visible(
  call: Call,
  name: string,
  matches: readonly IndexedSeries[],
): Work<IndexedSeries[]> {
  const isReadable = readableKeys(call, name);
  const readable = isReadable === undefined
    ? matches
    : yield* filtered(matches, ({ key }) => isReadable(key));
  return yield* unexpired(call, readable);
}

/** The labels of a series, or none if the query does not use them. */
function labelsFor(
  { core }: Call,
  query: LastQuery | RangeQuery,
  entry: number,
): Label[] {
  const isGrouped = query.kind === "range" && query.grouping !== undefined;
  const isUsed = isGrouped || query.shown === "all" || query.shown.length > 0;
  return isUsed ? labelsOf(core, entry) : [];
}

/** Writes each series straight from the core, without a copy of its samples. */
function replyFromKeys(
  call: Call,
  query: LastQuery | RangeQuery,
  found: readonly IndexedSeries[],
): Work<void> {
  return replyEach(call, found, (series) => {
    const entry = findSeries(call, series.key, "lookupRead");
    if (entry === 0) return false;
    if (query.kind === "range" && query.excludesEmpty) {
      const first = { ...query, options: { ...query.options, count: 1 } };
      if (samplesOf(call, first, entry).timestamps.length === 0) return false;
    }
    const { key } = series;
    replySeriesHead(call, query, {
      key,
      labels: labelsFor(call, query, entry),
    });
    if (query.kind === "last") {
      replySample(call, lastSample(call, entry, query.isLatest));
    } else replyRange(call, entry, query.options, query.isReverse);
  });
}

function samplesOf(
  call: Call,
  query: LastQuery | RangeQuery,
  entry: number,
): Samples {
  if (query.kind === "range") {
    const samples = query.isReverse && query.grouping !== undefined
      ? readMirrored(call, entry, query.options)
      : readRange(call, entry, query.options, query.isReverse);
    if (typeof samples === "string") throw new ClientError(samples);
    return samples;
  }
  const sample = lastSample(call, entry, query.isLatest);
  return sample === undefined ? NO_SAMPLES : {
    timestamps: BigInt64Array.of(sample.timestamp),
    values: Float64Array.of(sample.value),
    width: 1,
  };
}

/** A copy of the part that a series has in the reply, if it has one. */
function resultOf(
  call: Call,
  query: Query,
  series: IndexedSeries,
): SeriesResult | undefined {
  const { key } = series;
  if (query.kind === "keys") return { key, labels: [], samples: NO_SAMPLES };
  const grouping = query.kind === "range" ? query.grouping : undefined;
  const entry = findSeries(call, key, "lookupRead");
  if (entry === 0) return;
  const labels = labelsFor(call, query, entry);
  if (grouping !== undefined && groupOf({ labels }, grouping) === undefined) {
    return;
  }
  const samples = samplesOf(call, query, entry);
  const isEmpty = samples.timestamps.length === 0;
  if (isEmpty && query.kind === "range" && query.excludesEmpty) return;
  return { key, labels, samples };
}

function bytesOf({ key, labels, samples }: SeriesResult): number {
  let bytes = RESULT_BYTES + key.length + samples.timestamps.byteLength +
    samples.values.byteLength;
  for (const [name, value] of labels) bytes += name.length + value.length;
  return bytes;
}

/** Passes copies of the results to `use`, and counts them in the memory budget until it ends. Throws `ClientError` if they are too large. */
function* collect(
  call: Call,
  query: Query,
  found: readonly IndexedSeries[],
  use: (results: SeriesResult[]) => Work<void> | void,
): Work<void> {
  const { queries } = call.keyspace;
  const results: SeriesResult[] = [];
  let heldBytes = 0;
  try {
    for (const series of found) {
      yield;
      const result = resultOf(call, query, series);
      if (result === undefined) continue;
      const bytes = bytesOf(result);
      queries.usedBytes += bytes;
      checkCollected(call.services, heldBytes += bytes, queries.usedBytes);
      results.push(result);
    }
    yield* use(results) ?? [];
  } finally {
    queries.usedBytes -= heldBytes;
  }
}
