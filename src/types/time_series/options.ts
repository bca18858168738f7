/** The `ts-*` options, most of which give a new series its defaults. */

import { lowerCase } from "../../base/byte_string.ts";
import { INT64_MAX } from "../../base/int64.ts";
import { option, parseDouble } from "../../config/mod.ts";
import {
  TS_CHUNK_BYTES_MAX,
  TS_CHUNK_BYTES_MIN,
  TS_RULES_MAX,
} from "../../core/mod.ts";
import { type AggregatorName, aggregatorNamed } from "./aggregators.ts";
import { INVALID_CHUNK_SIZE } from "./errors.ts";
import { POLICIES } from "./settings.ts";

/** A rule of `ts-compaction-policy`. */
export interface PolicyRule {
  readonly aggregator: AggregatorName;
  readonly bucketMs: bigint;
  readonly retentionMs: bigint;
  readonly alignMs: bigint;
}

/** A value with the text that it was read from. */
interface WithText<T> {
  readonly value: T;
  readonly text: string;
}

const UNIT_MS: Readonly<Record<string, bigint>> = {
  m: 1n,
  s: 1000n,
  M: 60_000n,
  h: 3_600_000n,
  d: 86_400_000n,
};

/** A duration such as `15M` in milliseconds, or -1. */
function parseDuration(text: string): bigint {
  if (text === "0") return 0n;
  const match = /^(\d{1,19})([msMhd])$/.exec(text);
  const ms = match === null ? -1n : BigInt(match[1]) * UNIT_MS[match[2]];
  return ms > INT64_MAX ? -1n : ms;
}

/** A duration in the largest unit that divides it. */
function durationText(ms: bigint): string {
  const [unit, unitMs] = Object.entries(UNIT_MS)
    .findLast(([, unitMs]) => ms % unitMs === 0n)!;
  return `${ms / unitMs}${unit}`;
}

function ruleText(
  { aggregator, bucketMs, retentionMs, alignMs }: PolicyRule,
): string {
  const durations = [bucketMs, retentionMs, ...alignMs > 0n ? [alignMs] : []];
  return [aggregator, ...durations.map(durationText)].join(":");
}

function parseRule(text: string): PolicyRule | undefined {
  const [name, ...durations] = text.split(":");
  const aggregator = aggregatorNamed(lowerCase(name));
  const [bucketMs, retentionMs, alignMs = 0n] = durations.map(parseDuration);
  const isValid = aggregator !== undefined && durations.length <= 3 &&
    bucketMs > 0n && retentionMs >= 0n && alignMs >= 0n;
  return isValid ? { aggregator, bucketMs, retentionMs, alignMs } : undefined;
}

function parsePolicy(
  [text]: readonly string[],
): option.Parsed<WithText<readonly PolicyRule[]>> {
  const parts = text.split(";").filter((part) => part !== "");
  const rules = parts.flatMap((part) => parseRule(part) ?? []);
  return rules.length === parts.length && rules.length <= TS_RULES_MAX
    ? { value: { value: rules, text } }
    : { error: `Invalid compaction policy: ${text}` };
}

function parseThreshold(
  [text]: readonly string[],
): option.Parsed<WithText<number>> {
  const value = parseDouble(text);
  return value !== null && value >= 0 && value < Infinity
    ? { value: { value, text } }
    : { error: "Invalid value for `ts-ignore-max-val-diff`" };
}

const SINCE = { since: "8" } as const;

export const TIME_SERIES_OPTIONS = [
  option.number(
    "ts-retention-policy",
    0n,
    [0n, INT64_MAX],
    "Retention period, in milliseconds, of a time series that is created without one; 0 keeps all samples.",
    SINCE,
  ),
  option.oneOf(
    "ts-duplicate-policy",
    "block",
    POLICIES,
    "Duplicate policy of a time series that is created without one.",
    SINCE,
  ),
  option.number(
    "ts-chunk-size-bytes",
    4096n,
    [BigInt(TS_CHUNK_BYTES_MIN), BigInt(TS_CHUNK_BYTES_MAX)],
    "Chunk size of a time series that is created without one; a multiple of 8.",
    {
      ...SINCE,
      validate: (size) => size % 8n === 0n ? null : INVALID_CHUNK_SIZE,
    },
  ),
  option.oneOf(
    "ts-encoding",
    "compressed",
    ["compressed", "uncompressed"],
    "Encoding of the time series that `ts-compaction-policy` creates.",
    SINCE,
  ),
  option.number(
    "ts-ignore-max-time-diff",
    0n,
    [0n, INT64_MAX],
    "First `IGNORE` threshold, in milliseconds, of a time series that is created without them.",
    SINCE,
  ),
  option.special(
    "ts-ignore-max-val-diff",
    "Second `IGNORE` threshold of a time series that is created without them.",
    {
      default: () => ({ value: 0, text: "0" }),
      parse: parseThreshold,
      format: ({ value }) => value.toFixed(6),
      rewrite: ({ value, text }) => [{
        line: `ts-ignore-max-val-diff ${text}`,
        isForced: value !== 0,
      }],
    },
    SINCE,
  ),
  option.special(
    "ts-compaction-policy",
    "Compaction rules for each time series that `TS.ADD`, `TS.INCRBY` or `TS.DECRBY` creates: `aggregator:bucket:retention[:alignment]`, separated by `;`. Durations end in `m` (milliseconds), `s`, `M` (minutes), `h` or `d`.",
    {
      default: () => ({ value: [], text: "" }),
      parse: parsePolicy,
      format: ({ value }) => value.map(ruleText).join(";"),
      rewrite: ({ text }) => [{
        line: `ts-compaction-policy "${text}"`,
        isForced: text !== "",
      }],
    },
    SINCE,
  ),
  option.number(
    "ts-num-threads",
    3n,
    [1n, 16n],
    "Threads for time series queries across a cluster.",
    { ...SINCE, noop: "Queries run on the thread that executes commands." },
  ),
] as const;
