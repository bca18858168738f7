/** Rounds in which several sides are measured one after the other. */

import type { Figures, Measured, Side } from "./results.ts";
import type { Case } from "./suite.ts";

/** All sides. The first changes each round, so that a drift of the machine favors none. */
export function inTurn<T>(sides: readonly T[], round: number): readonly T[] {
  const first = round % sides.length;
  return [...sides.slice(first), ...sides.slice(0, first)];
}

/** The figures of one side in one round, by the label of their row. */
export type RowFigures = Readonly<Record<string, Figures>>;

/** Measures every side once per round. A row has the sides that returned its label. */
export function alternate<T extends Side>(
  sides: readonly T[],
  rounds: number,
  measure: (side: T) => RowFigures | Promise<RowFigures>,
): Promise<Measured[]> {
  return collect(sides, rounds, async function* (order) {
    for (const side of order) {
      yield [side, await naming(side, () => measure(side))];
    }
  });
}

/** The same for rounds that measure their sides together. */
export async function collect<T extends Side>(
  sides: readonly T[],
  rounds: number,
  measure: (order: readonly T[]) => AsyncIterable<[T, RowFigures]>,
): Promise<Measured[]> {
  const rows = new Map<string, Map<T, Record<string, number[]>>>();
  for (let round = 0; round < rounds; round++) {
    for await (const [side, measured] of measure(inTurn(sides, round))) {
      for (const [label, figures] of Object.entries(measured)) {
        const row = rows.get(label) ?? new Map();
        const values: Record<string, number[]> = row.get(side) ?? {};
        rows.set(label, row.set(side, values));
        for (const [name, value] of Object.entries(figures)) {
          (values[name] ??= []).push(value);
        }
      }
    }
  }
  return [...rows].map(([label, row]) => ({
    label,
    sides: sides.filter((side) => row.has(side)).map((side) => ({
      title: side.title,
      isPeer: side.isPeer,
      figures: row.get(side)!,
    })),
  }));
}

/** Puts the name of a side in front of any error of `work`. */
export async function naming<T>(
  { title }: Side,
  work: () => T | Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    throw new Error(`${title}: ${(cause as Error).message}`, { cause });
  }
}

/** A workload that is a procedure, and starts its own servers in each round. */
export function scenario<T extends Side>(
  name: string,
  sides: readonly T[],
  rounds: number,
  measure: (side: T) => Promise<RowFigures>,
): Case {
  return {
    name,
    async *measure(): AsyncIterable<Measured> {
      yield* await alternate(sides, rounds, measure);
    },
  };
}
