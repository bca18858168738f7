/** The commands that estimate quantiles, ranks and means. None of them changes the digest (decision 0002). */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  MULTIPLE,
} from "../../../framework/spec.ts";
import { Distribution } from "../distribution.ts";
import { needDigest, READING } from "./_digests.ts";

const ESTIMATING = {
  ...READING,
  complexity: "O(N log N) for N centroids, and up to O(N) per argument",
  arity: -3,
} as const;

/** Reads an argument as a number, or returns the error in it. */
type Parser = (call: Call, index: number) => number | string;

type Estimator = (distribution: Distribution, argument: number) => number;

/** The rank of a value beyond the end at which ranks start, and of any value in an empty digest. */
const RANK_OUTSIDE = -1;
const RANK_EMPTY = -2;

/** `TDIGEST.QUANTILE` */
export const tdigestQuantile: CommandSpec = {
  ...ESTIMATING,
  name: "tdigest.quantile",
  summary: "Estimates the values at given quantiles.",
  arguments: [key("key"), double("quantile", MULTIPLE)],
  handler: (call) =>
    replyDoubles(
      call,
      parseQuantile,
      (all, fraction) => all.quantile(fraction),
    ),
};

/** `TDIGEST.CDF` */
export const tdigestCdf: CommandSpec = {
  ...ESTIMATING,
  name: "tdigest.cdf",
  summary: "Estimates the share of observations up to each value.",
  arguments: [key("key"), double("value", MULTIPLE)],
  handler: (call) =>
    replyDoubles(call, parseCdfValue, (all, value) => all.cdf(value)),
};

/** `TDIGEST.RANK` */
export const tdigestRank: CommandSpec = {
  ...ESTIMATING,
  name: "tdigest.rank",
  summary: "Estimates how many observations lie below each value.",
  arguments: [key("key"), double("value", MULTIPLE)],
  handler: (call) =>
    replyRanks(
      call,
      (all, value) =>
        value < all.min
          ? RANK_OUTSIDE
          : Math.ceil(all.weightBelow(value) - 0.5),
    ),
};

/** `TDIGEST.REVRANK` */
export const tdigestRevrank: CommandSpec = {
  ...ESTIMATING,
  name: "tdigest.revrank",
  summary: "Estimates how many observations lie above each value.",
  arguments: [key("key"), double("value", MULTIPLE)],
  handler: (call) =>
    replyRanks(
      call,
      (all, value) =>
        value > all.max
          ? RANK_OUTSIDE
          : all.weight - Math.round(all.weightBelow(value)),
    ),
};

/** `TDIGEST.BYRANK` */
export const tdigestByrank: CommandSpec = {
  ...ESTIMATING,
  name: "tdigest.byrank",
  summary: "Estimates the values at given ranks, counted from the lowest.",
  arguments: [key("key"), integer("rank", MULTIPLE)],
  handler: (call) =>
    replyDoubles(
      call,
      parseRank,
      (all, rank) => rank < all.weight ? all.valueAt(rank) : Infinity,
    ),
};

/** `TDIGEST.BYREVRANK` */
export const tdigestByrevrank: CommandSpec = {
  ...ESTIMATING,
  name: "tdigest.byrevrank",
  summary: "Estimates the values at given ranks, counted from the highest.",
  arguments: [key("key"), integer("reverse_rank", MULTIPLE)],
  handler: (call) =>
    replyDoubles(
      call,
      parseRank,
      (all, rank) =>
        rank < all.weight ? all.valueAt(all.weight - 1 - rank) : -Infinity,
    ),
};

/** `TDIGEST.TRIMMED_MEAN` */
export const tdigestTrimmedMean: CommandSpec = {
  ...READING,
  name: "tdigest.trimmed_mean",
  summary: "Estimates the average between two quantiles.",
  complexity: "O(N log N) for N centroids",
  arity: 4,
  acl: [],
  arguments: [
    key("key"),
    double("low_cut_quantile"),
    double("high_cut_quantile"),
  ],
  handler: trimmedMeanHandler,
};

function parseQuantile(call: Call, index: number): number | string {
  const fraction = call.argDouble(index);
  if (fraction === undefined) return "ERR T-Digest: error parsing quantile";
  return isFraction(fraction)
    ? fraction
    : "ERR T-Digest: quantile should be in [0,1]";
}

function parseCdfValue(call: Call, index: number): number | string {
  return call.argDouble(index) ?? "ERR T-Digest: error parsing cdf";
}

function parseValue(call: Call, index: number): number | string {
  return call.argDouble(index) ?? "ERR T-Digest: error parsing value";
}

function parseRank(call: Call, index: number): number | string {
  const rank = call.argInteger(index);
  if (rank === undefined) return "ERR T-Digest: error parsing rank";
  return rank < 0
    ? "ERR T-Digest: rank needs to be non negative"
    : Number(rank);
}

function isFraction(value: number): boolean {
  return value >= 0 && value <= 1;
}

function replyDoubles(call: Call, parse: Parser, estimate: Estimator): void {
  for (const value of beginEstimates(call, parse, estimate)) {
    call.reply.double(value ?? NaN);
  }
}

function replyRanks(call: Call, estimate: Estimator): void {
  for (const rank of beginEstimates(call, parseValue, estimate)) {
    call.reply.integer(rank ?? RANK_EMPTY);
  }
}

/**
 * Begins an array reply, and returns the estimate for each argument, which is undefined if
 * the digest is empty. After an error reply it returns none.
 */
function beginEstimates(
  call: Call,
  parse: Parser,
  estimate: Estimator,
): readonly (number | undefined)[] {
  const entry = needDigest(call);
  if (entry === undefined) return [];
  const numbers: number[] = [];
  for (let i = 2; i < call.argc; i++) {
    const parsed = parse(call, i);
    if (typeof parsed === "string") {
      call.reply.error(parsed);
      return [];
    }
    numbers.push(parsed);
  }
  const distribution = distributionOf(call, entry);
  call.reply.array(numbers.length);
  return numbers.map((number) =>
    distribution && estimate(distribution, number)
  );
}

function trimmedMeanHandler(call: Call): void {
  const { reply } = call;
  const entry = needDigest(call);
  if (entry === undefined) return;
  const low = call.argDouble(2);
  if (low === undefined) {
    return reply.error("ERR T-Digest: error parsing low_cut_percentile");
  }
  const high = call.argDouble(3);
  if (high === undefined) {
    return reply.error("ERR T-Digest: error parsing high_cut_percentile");
  }
  if (!isFraction(low) || !isFraction(high)) {
    return reply.error(
      "ERR T-Digest: low_cut_percentile and high_cut_percentile should be in [0,1]",
    );
  }
  if (low >= high) {
    return reply.error(
      "ERR T-Digest: low_cut_percentile should be lower than high_cut_percentile",
    );
  }
  reply.double(distributionOf(call, entry)?.trimmedMean(low, high) ?? NaN);
}

/** The distribution of an entry's digest; undefined if it is empty. */
function distributionOf(
  { core, keyspace, x }: Call,
  entry: number,
): Distribution | undefined {
  if (x.tDigestCount(entry) === 0) return undefined;
  const summary = keyspace.need(x.tDigestSummary(entry));
  const start = x.tDigestSummaryCentroids(summary) >>> 3;
  const centroids = core.f64.subarray(
    start,
    start + 2 * x.tDigestSummaryCount(summary),
  );
  const distribution = new Distribution(
    centroids,
    x.tDigestMin(entry),
    x.tDigestMax(entry),
  );
  x.tDigestSummaryFree(summary);
  return distribution;
}
