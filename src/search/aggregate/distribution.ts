/** Divides a pipeline between the shards of a cluster and the node that merges their rows. */

import { Pairs, type Value } from "../expression/value.ts";
import { Row } from "./rows.ts";
import type { Step } from "./steps.ts";

export interface Division {
  readonly shard: readonly Step[];
  readonly merge: readonly Step[];
}

/**
 * Shards run the steps up to the first that needs all rows, and as much of that one as
 * they can: their own top rows, or partial groups. They also run all later loads, because
 * only they have the keys.
 */
export function divide(steps: readonly Step[]): Division {
  const at = steps.findIndex(({ kind }) => /arrange|group/.test(kind));
  if (at < 0) return { shard: steps, merge: [] };
  const [step, ...rest] = steps.slice(at);
  const shard = steps.slice(0, at);
  const merge: Step[] = [];
  if (step.kind === "group") {
    shard.push({ ...step, phase: "partial" });
    merge.push({ ...step, phase: "merge" });
  } else if (step.kind === "arrange") {
    shard.push({
      ...step,
      offset: 0,
      count: step.count && step.offset + step.count,
    });
    merge.push({ ...step, isMerge: true, isReversed: false, isSorted: false });
  }
  for (const later of rest) (later.kind === "load" ? shard : merge).push(later);
  return { shard, merge };
}

/** A row as one line of JSON. Byte strings stay byte strings. A payload or explanation follows the score. */
export function encodeRow(row: Row): string {
  const { key, score, payload, explanation, sortValues, wholes } = row;
  const head = (payload ?? explanation) === null
    ? score
    : [score, payload, explanation];
  const properties = [...row.properties].map((pair) =>
    wholes?.has(pair[0]) ? [...pair, wholes.get(pair[0])!] : pair
  );
  return JSON.stringify(boxed([key, head, sortValues, ...properties]));
}

export function decodeRow(line: string): Row {
  const [key, head, sortValues, ...properties] = unboxed(JSON.parse(line)) as [
    string,
    number | [number, string | null, Value],
    Value[],
    ...[string, Value, string][],
  ];
  const row = new Row(key);
  [row.score, row.payload, row.explanation] = typeof head === "number"
    ? [head, null, null]
    : head;
  row.sortValues = sortValues;
  for (const property of properties) row.set(...property);
  return row;
}

/** JSON has no infinities and no NaN, so they and `Pairs` become objects, which no value is. */
function boxed(value: Value): unknown {
  if (value instanceof Pairs) return { pairs: boxed([...value]) };
  if (Array.isArray(value)) return value.map(boxed);
  const isFinite = typeof value !== "number" || Number.isFinite(value);
  return isFinite ? value : { number: String(value) };
}

function unboxed(json: unknown): Value {
  if (Array.isArray(json)) return json.map(unboxed);
  if (typeof json !== "object" || json === null) return json as Value;
  if ("pairs" in json) return Pairs.from(unboxed(json.pairs) as Value[]);
  return Number((json as { number: string }).number);
}
