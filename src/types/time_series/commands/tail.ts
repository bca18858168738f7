/** `TS.READ`: the samples from a timestamp on, for which a client may wait. */

import { INT64_MAX } from "../../../base/int64.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import { wrongArityOf } from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { TYPE_TIME_SERIES } from "../../../core/mod.ts";
import { timeAt } from "../arguments.ts";
import type { RangeOptions } from "../range_options.ts";
import { lastSample, readRange, replyRange } from "../samples.ts";

const CURSOR = 2;

/**
 * At its deadline the command runs once more, to reply with the samples that there are. The wait
 * itself ends so much later, with none, which happens only if the command is held up.
 */
const GRACE_MS = 1000;

const CANNOT_BLOCK =
  "TSDB: blocking TS.READ (with BLOCK) is not allowed inside MULTI, EVAL, or a deny-blocking context";

/** `TS.READ` */
export const tsRead: CommandSpec = {
  name: "ts.read",
  summary: "Reads the samples from a timestamp on, and can wait for them.",
  since: "8.10.0",
  group: "timeseries",
  complexity: "O(log C + N) for C chunks and N samples read",
  arity: -3,
  flags: ["readonly", "blocking"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("timestamp"),
    block("block", [integer("milliseconds"), integer("min-count")], {
      token: "BLOCK",
      optional: true,
    }),
    integer("max-count", { token: "MAX_COUNT", optional: true }),
  ],
  handler: readHandler,
};

interface ReadOptions {
  /** 0 waits for ever. */
  readonly timeoutMs: number;
  /** 0 without `BLOCK`. */
  readonly countMin: number;
  readonly countMax: number;
}

/** The options, or the error in them. */
function parseOptions(call: Call): ReadOptions | string {
  let [timeoutMs, countMin, countMax] = [0, 0, Infinity];
  for (let at = CURSOR + 1; at < call.argc; at++) {
    if (at + 2 < call.argc && call.argIs(at, "block")) {
      timeoutMs = Number(timeAt(call, ++at) ?? -1);
      if (timeoutMs < 0) {
        return "TSDB: BLOCK milliseconds must be a non-negative integer";
      }
      countMin = Number(timeAt(call, ++at) ?? 0);
      if (countMin === 0) {
        return "TSDB: BLOCK min_count must be a positive integer";
      }
    } else if (at + 1 < call.argc && call.argIs(at, "max_count")) {
      countMax = Number(timeAt(call, ++at) ?? 0);
      if (countMax === 0) return "TSDB: MAX_COUNT must be a positive integer";
    } else return wrongArityOf(call.entry);
  }
  if (countMin > countMax) return "TSDB: BLOCK min_count must be <= MAX_COUNT";
  return { timeoutMs, countMin, countMax };
}

/** The first timestamp to read in a series (0: none); undefined if the argument is invalid. */
function cursorOf(call: Call, entry: number): bigint | undefined {
  const isNew = call.argIs(CURSOR, "$");
  if (isNew || call.argIs(CURSOR, "+")) {
    const last = entry === 0 ? undefined : lastSample(call, entry, false);
    return last === undefined ? 0n : last.timestamp + (isNew ? 1n : 0n);
  }
  return call.argIs(CURSOR, "-") ? 0n : timeAt(call, CURSOR);
}

function rangeFrom(from: bigint, count: number): RangeOptions {
  return {
    from,
    to: INT64_MAX,
    count,
    isLatest: false,
    timestamps: undefined,
    values: undefined,
    aggregation: undefined,
  };
}

function hasSamples(
  call: Call,
  entry: number,
  from: bigint,
  count: number,
): boolean {
  if (count === 0) return true;
  if (entry === 0) return false;
  const samples = readRange(call, entry, rangeFrom(from, count), false);
  return typeof samples !== "string" && samples.timestamps.length === count;
}

function readHandler(call: Call): void {
  const { client: { waitsUntilMs }, nowMs, reply } = call;
  const options = parseOptions(call);
  if (typeof options === "string") return reply.error(options);
  const entry = call.lookupReadOf(1, TYPE_TIME_SERIES);
  if (entry === WRONG) return;
  const from = cursorOf(call, entry);
  if (from === undefined) return reply.error("TSDB: invalid timestamp");
  // No sample can follow the greatest timestamp.
  if (from > INT64_MAX) return reply.array(0);
  const { countMax, countMin, timeoutMs } = options;
  const hasWaited = waitsUntilMs !== undefined;
  const leftMs = hasWaited
    ? waitsUntilMs - GRACE_MS - nowMs
    : timeoutMs || Infinity;
  const isOver = hasWaited && (entry === 0 || leftMs <= 0);
  if (isOver || hasSamples(call, entry, from, countMin)) {
    if (entry === 0) reply.array(0);
    else replyRange(call, entry, rangeFrom(from, countMax), false);
  } else if (call.canBlock) wait(call, from, leftMs);
  else reply.error(CANNOT_BLOCK);
}

function wait(call: Call, from: bigint, leftMs: number): void {
  const { core, keyspace, services: { blocking }, x } = call;
  // `+` and `$` keep the meaning that they have now.
  const cursor = String(from);
  x.frameReplace(CURSOR, keyspace.need(core.putText(cursor)), cursor.length);
  blocking.block(call, {
    keys: [1],
    type: TYPE_TIME_SERIES,
    timeoutMs: leftMs === Infinity ? 0 : leftMs + GRACE_MS,
    againMs: leftMs,
    onTimeout: (reply) => reply.array(0),
    wakeOnDelete: true,
  });
}
