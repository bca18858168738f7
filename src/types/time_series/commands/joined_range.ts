/** `TS.NRANGE` and `TS.NREVRANGE`: an outer join of several series on their timestamps. */

import { ClientError, withClientErrors } from "../../../base/client_error.ts";
import { isReplyCut, writeLongReply } from "../../../framework/long_reply.ts";
import type { Call } from "../../../framework/call.ts";
import { wrongArityOf } from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  MULTIPLE,
} from "../../../framework/spec.ts";
import { countedKeys } from "../../_arguments.ts";
import { aggregatorNamed } from "../aggregators.ts";
import { findWord, integerAt } from "../arguments.ts";
import { checkCollected } from "../multi/results.ts";
import {
  parseBucketing,
  parseRangeOptions,
  type RangeOptions,
} from "../range_options.ts";
import { readRange, type Samples } from "../samples.ts";
import { needSeries } from "./_series.ts";
import { RANGE_ARGUMENTS } from "./read.ts";

const FIRST_KEY = 2;
/** Bytes that a key counts towards the limit of a query, besides its samples. */
const SERIES_BYTES = 512;

const AGGREGATOR_COUNT =
  "ERR TSDB: the number of AGGREGATION arguments must be equal to numkeys";

/** `TS.NRANGE` */
export const tsNrange: CommandSpec = {
  name: "ts.nrange",
  summary: "Joins several series on their timestamps, oldest first.",
  since: "8.10.0",
  group: "timeseries",
  complexity: "O(N log N + K*N) for K series and N samples",
  arity: -5,
  flags: ["readonly"],
  keys: [countedKeys(1, "RO", "access")],
  arguments: [integer("numkeys"), key("key", MULTIPLE), ...RANGE_ARGUMENTS],
  traits: { spanning: "series read" },
  handler: withClientErrors((call: Call) => joinRanges(call, false)),
};

/** `TS.NREVRANGE` */
export const tsNrevrange: CommandSpec = {
  ...tsNrange,
  name: "ts.nrevrange",
  summary: "Joins several series on their timestamps, newest first.",
  traits: { spanning: "series read" },
  handler: withClientErrors((call: Call) => joinRanges(call, true)),
};

function orThrow<Value>(result: Value | string): Value {
  if (typeof result === "string") throw new ClientError(result);
  return result;
}

function parseKeyCount(call: Call): number {
  const count = integerAt(call, 1) ?? 0n;
  if (count <= 0n) {
    throw new ClientError("ERR TSDB: numkeys must be a positive integer");
  }
  if (count > call.argc - FIRST_KEY - 2) {
    throw new ClientError(wrongArityOf(call.entry));
  }
  checkCollected(call.services, Number(count) * SERIES_BYTES);
  return Number(count);
}

/** Runs a parser of `TS.RANGE` on a frame that has only the arguments at these indexes. */
function parseSelected<Value>(
  call: Call,
  indexes: readonly number[],
  parse: () => Value | string,
): Value {
  const { argc, keyspace, x } = call;
  const spans = indexes.map((at) => [call.argPtr(at), call.argLength(at)]);
  keyspace.need(x.framePush());
  try {
    x.frameClear();
    for (const [ptr, length] of spans) {
      keyspace.need(x.frameAppend(ptr, length));
    }
    call.argc = spans.length;
    return orThrow(parse());
  } finally {
    call.argc = argc;
    x.framePop();
  }
}

/** The options of each key, which differ in their aggregators. Throws `ClientError`. */
function parseOptions(call: Call, keyCount: number): RangeOptions[] {
  const first = FIRST_KEY + keyCount;
  const word = findWord(call, "aggregation", first + 2);
  if (word < 0) {
    return new Array(keyCount).fill(orThrow(parseRangeOptions(call, first)));
  }
  const duration = word + 1 + keyCount;
  for (let at = word + 1; at < duration; at++) {
    if (at === call.argc || integerAt(call, at) !== undefined) {
      throw new ClientError(AGGREGATOR_COUNT);
    }
  }
  if (
    duration < call.argc &&
    aggregatorNamed(call.argWord(duration).split(",", 1)[0])
  ) {
    throw new ClientError(AGGREGATOR_COUNT);
  }
  const indexes = [0];
  for (let at = first; at < call.argc; at++) {
    if (at <= word + 1 || at >= duration) indexes.push(at);
  }
  const shared = parseSelected(call, indexes, () => parseRangeOptions(call, 1));
  return Array.from({ length: keyCount }, (_, at) => {
    const own = parseSelected(
      call,
      [word, word + 1 + at, duration],
      () => parseBucketing(call, 0),
    );
    return { ...shared, aggregation: { ...shared.aggregation!, ...own } };
  });
}

function joinRanges(call: Call, isReverse: boolean): void {
  const options = parseOptions(call, parseKeyCount(call));
  const columns: Samples[] = [];
  let bytes = 0;
  for (const [at, own] of options.entries()) {
    const entry = needSeries(call, call.lookupRead(FIRST_KEY + at));
    if (entry === undefined) return;
    // The first COUNT rows have none but the first COUNT samples of each series.
    const samples = orThrow(readRange(call, entry, own, isReverse));
    bytes += SERIES_BYTES + samples.timestamps.byteLength +
      samples.values.byteLength;
    checkCollected(call.services, bytes);
    columns.push(samples);
  }
  const rows = unionOf(columns, isReverse).subarray(0, options[0].count);
  const width = columns.reduce((sum, { width }) => sum + width, 0);
  checkCollected(
    call.services,
    rows.length * width * Float64Array.BYTES_PER_ELEMENT,
  );
  writeLongReply(call, () => replyRows(call, rows, columns, width));
}

/** The distinct timestamps of all series, in the order of the reply. */
function unionOf(
  columns: readonly Samples[],
  isReverse: boolean,
): BigInt64Array {
  const all = new BigInt64Array(
    columns.reduce((sum, { timestamps }) => sum + timestamps.length, 0),
  );
  let count = 0;
  for (const { timestamps } of columns) {
    all.set(timestamps, count);
    count += timestamps.length;
  }
  all.sort();
  count = 0;
  for (let at = 0; at < all.length; at++) {
    if (count === 0 || all[at] !== all[count - 1]) all[count++] = all[at];
  }
  const distinct = all.subarray(0, count);
  return isReverse ? distinct.reverse() : distinct;
}

function replyRows(
  call: Call,
  rows: BigInt64Array,
  columns: readonly Samples[],
  rowWidth: number,
): void {
  const { reply, x } = call;
  const positions = new Uint32Array(columns.length);
  reply.array(rows.length);
  for (const timestamp of rows) {
    if (isReplyCut(call)) return;
    reply.array(2);
    reply.bigInteger(timestamp);
    reply.array(rowWidth);
    columns.forEach(({ timestamps, values, width }, column) => {
      const position = positions[column];
      const isPresent = timestamps[position] === timestamp;
      for (let at = 0; at < width; at++) {
        x.tsReplyValue(isPresent ? values[position * width + at] : NaN);
      }
      // The timestamps of buckets at the ends of time can be clamped to the same value.
      while (timestamps[positions[column]] === timestamp) positions[column]++;
    });
  }
}
