/** `GROUPBY`, by hash aggregation. */

import { type Value, valueBytes } from "../expression/value.ts";
import { paced, Row, type Rows, ROWS_PER_PAUSE } from "./rows.ts";
import type { Accumulator, GroupStep, Resources } from "./steps.ts";

const GROUP_BYTES = 160;
const ACCUMULATOR_BYTES = 160;

interface Group {
  readonly values: readonly Value[];
  /** Those of its first row. */
  readonly wholes: Row["wholes"];
  readonly accumulators: readonly Accumulator[];
}

/** One row for each group, in the order of their first rows. `onCount` gets their number. */
export function* grouped(
  input: Rows,
  step: GroupStep,
  resources: Resources,
  onCount: (count: number) => void,
): Rows {
  const { properties, reducers } = step;
  const groups = new Map<Value, Group>();
  const add = (values: readonly Value[], row: Row): void => {
    const id = values.length === 1 ? values[0] : idOf(values);
    let group = groups.get(id);
    if (group === undefined) {
      resources.budget.hold(
        GROUP_BYTES + (row.wholes ? row.bytes : 0) + valueBytes(id) +
          valueBytes(values) +
          ACCUMULATOR_BYTES * reducers.length,
      );
      const accumulators = reducers.map(({ start }) => start(resources));
      groups.set(id, group = { values, wholes: row.wholes, accumulators });
    }
    group.accumulators.forEach((accumulator, i) => {
      if (step.phase !== "merge") accumulator.add(row);
      else accumulator.merge(row.get(reducers[i].alias)!);
    });
  };
  let combinationCount = 0;
  for (const row of input) {
    if (row === undefined) {
      yield;
      continue;
    }
    const values = properties.map((name) => row.get(name) ?? null);
    if (!values.some(Array.isArray)) {
      add(values, row);
      continue;
    }
    for (const combination of combinations(values)) {
      add(combination, row);
      if (++combinationCount % ROWS_PER_PAUSE === 0) yield;
    }
  }
  onCount(groups.size);
  yield* paced(rowsOf(groups, step));
}

/** A string that differs for different scalars, or the same ones of different types. */
function idOf(values: readonly Value[]): string {
  return values
    .map((value) =>
      typeof value === "string" ? `${value.length}:${value}` : `${value};`
    )
    .join("");
}

/** A row belongs to one group for each element of a list: the Cartesian product. */
function* combinations(values: readonly Value[]): Generator<readonly Value[]> {
  const at = values.findIndex(Array.isArray);
  if (at < 0) return yield values;
  const list = values[at] as readonly Value[];
  for (const element of list.length === 0 ? [null] : list) {
    yield* combinations(values.with(at, element));
  }
}

function* rowsOf(groups: Map<Value, Group>, step: GroupStep): Generator<Row> {
  for (const { values, wholes, accumulators } of groups.values()) {
    const row = new Row();
    step.properties.forEach((name, i) =>
      row.set(name, values[i], wholes?.get(name))
    );
    accumulators.forEach((accumulator, i) => {
      row.set(
        step.reducers[i].alias,
        step.phase === "partial" ? accumulator.save() : accumulator.result(),
      );
    });
    yield row;
  }
}
