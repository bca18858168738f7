/** The compaction rules of a time series, as `TS.INFO` reports them. */

import { fromBytes } from "../../../../base/byte_string.ts";
import type { Part } from "../../../../base/resp/encoder.ts";
import { bulkOf, elementsOf } from "../../../../base/resp/replies.ts";
import { payloadKind, SERIES_TYPE } from "../snapshot/payload_kind.ts";

/** A compaction rule. Names are byte strings. */
export interface Rule {
  readonly destination: string;
  /** The arguments of `TS.CREATERULE` after `AGGREGATION`. */
  readonly aggregation: readonly string[];
}

/** The links of a series with others. */
export interface SeriesLinks {
  /** The series of which this one is a compaction. */
  readonly source: string | undefined;
  readonly rules: readonly Rule[];
  /** Undefined if the series is empty. */
  readonly lastTimestamp: string | undefined;
}

/** Whether a `DUMP` payload is that of a time series. */
export function isSeries(payload: Uint8Array): boolean {
  return payloadKind(payload) === SERIES_TYPE;
}

/** A string or an integer of RESP2 as a byte string; undefined for null. */
function scalarOf(reply: Uint8Array): string | undefined {
  const bulk = bulkOf(reply);
  if (bulk !== undefined) return fromBytes(bulk);
  const line = fromBytes(reply);
  return line.startsWith("$") ? undefined : line.slice(1, -"\r\n".length);
}

/** Reads the RESP2 reply to `TS.INFO`. */
export function seriesLinksOf(info: Uint8Array): SeriesLinks {
  const elements = elementsOf(info)!;
  const field = (name: string): Uint8Array =>
    elements.find((_, at) =>
      at % 2 === 1 && scalarOf(elements[at - 1]) === name
    )!;
  const rules = elementsOf(field("rules"))!.map((rule) => {
    const [destination, bucket, aggregator, ...alignment] = elementsOf(rule)!
      .map((part) => scalarOf(part)!);
    return { destination, aggregation: [aggregator, bucket, ...alignment] };
  });
  const isEmpty = scalarOf(field("totalSamples")) === "0";
  return {
    source: scalarOf(field("sourceKey")),
    rules,
    lastTimestamp: isEmpty ? undefined : scalarOf(field("lastTimestamp")),
  };
}

/** Commands that create the rules of a series again, after a `RESTORE` that lacked them. */
export function linkingCommands(
  name: string,
  { rules, lastTimestamp }: SeriesLinks,
): Part[][] {
  const commands = rules.map(({ destination, aggregation }) => [
    ...["TS.CREATERULE", name, destination, "AGGREGATION", ...aggregation],
  ]);
  if (rules.length === 0 || lastTimestamp === undefined) return commands;
  // This keeps the last sample, and makes each rule compute its open bucket.
  const upsert = [name, lastTimestamp, "nan", "ON_DUPLICATE", "FIRST"];
  return [...commands, ["TS.ADD", ...upsert]];
}
