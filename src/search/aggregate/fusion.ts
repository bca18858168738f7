/** Combines the two rankings of `FT.HYBRID`: by text, and by the distance of a vector. */

import type { VectorField } from "../model/schema.ts";
import { arranged } from "./arrange.ts";
import type { Context } from "./pipeline.ts";
import { paced, type Row, type Rows } from "./rows.ts";

/** One of the two searches. */
export interface Ranking {
  /** The most rows that count. */
  readonly count: number;
  /** The property for a row's score in this ranking, if it is wanted. */
  readonly scoreName: string | undefined;
  /** The share of a row in the combined score. Ranks start at 1. */
  contribution(score: number, rank: number): number;
}

/** A distance as a score, which is higher for nearer vectors except with `IP`, as in RediSearch. */
export function similarity(field: VectorField, distance: number): number {
  if (field.metric === "L2") return 1 / (1 + distance);
  return field.metric === "COSINE" ? (2 - distance) / 2 : (1 + distance) / 2;
}

/**
 * One row for each key, with the combined score. A row of the input has two sort values:
 * the one by which its ranking ascends, and the position of that in `rankings`.
 */
export function* fused(
  input: Rows,
  rankings: readonly Ranking[],
  context: Context,
): Rows {
  const lists = rankings.map((): Row[] => []);
  for (const row of input) {
    if (row === undefined) yield;
    else {
      context.budget.hold(row.bytes);
      lists[row.sortValues[1] as number].push(row);
    }
  }
  const rows = new Map<string, Row>();
  const keys = [{ name: undefined, isAscending: true }];
  for (const [i, { count, scoreName, contribution }] of rankings.entries()) {
    const step = {
      kind: "arrange",
      keys,
      offset: 0,
      count,
      isMerge: true,
    } as const;
    let rank = 0;
    for (const row of arranged(paced(lists[i]), step, context.budget)) {
      if (row === undefined) {
        yield;
        continue;
      }
      const known = rows.get(row.key);
      const combined = known ?? row;
      if (scoreName !== undefined) combined.set(scoreName, row.score);
      combined.score = (known?.score ?? 0) + contribution(row.score, ++rank);
      rows.set(row.key, combined);
    }
  }
  context.total = rows.size;
  // Redis breaks ties by the order of indexing, which a cluster does not have. The shortlex
  // order of keys is the same as that for keys that count up.
  yield* paced(
    [...rows.values()].sort(({ key: a }, { key: b }) =>
      a.length - b.length || (a < b ? -1 : 1)
    ),
  );
}
