/** Runs the steps of a query over its rows, lazily. */

import {
  type Expression,
  isTrue,
  MATCHED_TERMS,
  type Value,
} from "../expression/mod.ts";
import { EXPRESSION_BYTES_MAX } from "../expression/limits.ts";
import type { Work } from "../../base/work.ts";
import { arranged } from "./arrange.ts";
import { grouped } from "./group.ts";
import type { Row, Rows } from "./rows.ts";
import type { LoadStep, Resources, Step } from "./steps.ts";

/** The bytes of rows that a step handles between two pauses, however few the rows. */
const BYTES_PER_PAUSE = 256 * 1024;
/** The bytes that count for loading a property, even if it is missing. */
const LOAD_COST_BYTES = 128;

/** The surroundings of one query's steps. */
export interface Context extends Resources {
  /** Reads properties into the row of a document; false if the document is gone. */
  load(row: Row, step: LoadStep): boolean;
  /** The matches read so far, or the groups, less those that were dropped. */
  total: number;
  /** Passes on the rows that a step emits, and may measure them. */
  observe(rows: Rows, step: Step): Rows;
}

/** The rows that come out of the last step. */
export function pipe(
  input: Rows,
  steps: readonly Step[],
  context: Context,
): Rows {
  return steps.reduce(
    (rows, step) => context.observe(pipeStep(rows, step, context), step),
    input,
  );
}

function pipeStep(input: Rows, step: Step, context: Context): Rows {
  switch (step.kind) {
    case "load":
      return filtered(
        input,
        context,
        (row) => context.load(row, step),
        LOAD_COST_BYTES * step.loads.length,
      );
    case "filter":
      return filtered(
        input,
        context,
        (row) => isTrue(valueOf(step, row, context)),
        step.expression.length,
      );
    case "apply":
      return filtered(input, context, (row) => {
        row.set(step.name, valueOf(step, row, context));
        return true;
      }, step.expression.length);
    case "arrange":
      return arranged(input, step, context.budget);
    case "group":
      return grouped(input, step, context, (count) => context.total = count);
  }
}

function valueOf(
  { expression }: { expression: Expression },
  row: Row,
  { budget }: Resources,
): Value {
  // Each of its tokens could copy a property.
  const bytesMax = Math.min(
    row.bytes * expression.length,
    EXPRESSION_BYTES_MAX,
  );
  if (bytesMax > BYTES_PER_PAUSE) budget.reserve(bytesMax);
  return expression.evaluate(
    expression.properties.map((name) =>
      name === MATCHED_TERMS ? row.explanation : row.get(name)
    ),
  );
}

/** The rows for which `visit` returns true. It may change them, at a cost besides their size. */
export function* filtered(
  input: Rows,
  context: Context,
  visit: (row: Row) => boolean,
  costBytes = 0,
): Rows {
  let bytes = 0;
  for (const row of input) {
    if (row === undefined || visit(row)) yield row;
    else context.total--;
    bytes = row === undefined ? 0 : bytes + row.bytes + costBytes;
    if (bytes > BYTES_PER_PAUSE) {
      bytes = 0;
      yield;
    }
  }
}

/**
 * Reads rows into `page` until it has `count`, and holds their memory. Returns whether
 * the rows have ended; it does not close them.
 */
export function* readInto(
  page: Row[],
  rows: Rows,
  count: number,
  { budget }: Resources,
): Work<boolean> {
  while (page.length < count) {
    const { done, value } = rows.next();
    if (done) return true;
    if (value === undefined) yield;
    else {
      budget.hold(value.bytes);
      page.push(value);
    }
  }
  return false;
}
