/** The reducers of `GROUPBY`. */

import { lowerCase } from "../../base/byte_string.ts";
import {
  compare,
  excerpt,
  toNumber,
  type Value,
  valueBytes,
} from "../expression/value.ts";
import type { Arguments } from "../model/arguments.ts";
import { SearchError } from "../model/errors.ts";
import { parseCollect } from "./collect.ts";
import type { Budget } from "./memory.ts";
import type { Row } from "./rows.ts";
import type { Accumulator, Reducer, Resources } from "./steps.ts";

const SAMPLE_SIZE_MAX = 1000;
/** The heap of an entry in a set, besides its value. */
const ENTRY_BYTES = 32;

/** The elements of a list, or else the value itself. */
function elementsOf(value: Value | undefined): readonly Value[] {
  if (value === undefined) return [];
  return typeof value === "object" && value !== null ? value : [value];
}

class Count implements Accumulator {
  #count = 0;

  add(): void {
    this.#count++;
  }

  save(): Value {
    return this.#count;
  }

  merge(state: Value): void {
    this.#count += state as number;
  }

  result(): Value {
    return this.#count;
  }
}

/** Count, sum, minimum, maximum, mean, and the sum of squared deviations from the mean. */
type Moments = [number, number, number, number, number, number];

/** Summarizes the numbers of a property, by Welford's and Chan's formulas. */
class Statistics implements Accumulator {
  #moments: Moments = [0, 0, Infinity, -Infinity, 0, 0];

  constructor(
    readonly input: string,
    readonly finish: (moments: Moments) => number,
  ) {}

  add(row: Row): void {
    for (const element of elementsOf(row.get(this.input))) {
      const x = toNumber(element);
      if (x !== undefined) this.merge([1, x, x, x, x, 0]);
    }
  }

  save(): Value {
    return this.#moments;
  }

  merge(state: Value): void {
    const [a, b] = [this.#moments, state as Moments];
    if (a[0] === 0) this.#moments = b;
    if (a[0] === 0 || b[0] === 0) return;
    const share = b[0] / (a[0] + b[0]);
    const delta = b[4] - a[4];
    a[5] += b[5] + delta * delta * a[0] * share;
    a[4] += delta * share;
    a[3] = Math.max(a[3], b[3]);
    a[2] = Math.min(a[2], b[2]);
    a[1] += b[1];
    a[0] += b[0];
  }

  result(): Value {
    return this.finish(this.#moments);
  }
}

/** The distinct values of a property, as a list or as their number. */
class Distinct implements Accumulator {
  readonly #values = new Set<Value>();

  constructor(
    readonly input: string,
    readonly isList: boolean,
    readonly budget: Budget,
  ) {}

  add(row: Row): void {
    const value = row.get(this.input);
    if (value === undefined) return;
    if (this.isList) this.merge(value);
    // A list is counted as one value.
    else if (Array.isArray(value)) this.merge(JSON.stringify(value));
    else if (value !== null) this.merge(value);
  }

  save(): Value {
    return [...this.#values];
  }

  merge(state: Value): void {
    for (const value of elementsOf(state)) {
      if (this.#values.has(value)) continue;
      this.budget.hold(ENTRY_BYTES + valueBytes(value));
      this.#values.add(value);
    }
  }

  result(): Value {
    return this.isList ? this.save() : this.#values.size;
  }
}

/** The exact quantile, by the nearest-rank method. */
class Quantile implements Accumulator {
  readonly #numbers: number[] = [];

  constructor(
    readonly input: string,
    readonly fraction: number,
    readonly budget: Budget,
  ) {}

  add(row: Row): void {
    this.merge(row.get(this.input) ?? null);
  }

  save(): Value {
    return this.#numbers;
  }

  merge(state: Value): void {
    for (const element of elementsOf(state)) {
      const number = toNumber(element);
      if (number === undefined) continue;
      this.budget.hold(valueBytes(number));
      this.#numbers.push(number);
    }
  }

  result(): Value {
    const sorted = Float64Array.from(this.#numbers).sort();
    const rank = Math.ceil(this.fraction * sorted.length);
    return sorted[Math.max(rank, 1) - 1] ?? NaN;
  }
}

/** The value of the first row, in the order of arrival or of another property. */
class FirstValue implements Accumulator {
  /** The value and the value to order by, once there is a row. */
  #best: readonly Value[] = [];

  constructor(
    readonly inputs: readonly string[],
    readonly direction: number,
    readonly budget: Budget,
  ) {}

  add(row: Row): void {
    const [value, by] = this.inputs.map((name) => row.get(name));
    this.merge([value ?? null, by ?? null]);
  }

  save(): Value {
    return this.#best;
  }

  merge(state: Value): void {
    const candidate = state as readonly Value[];
    const [by, best] = [candidate[1] ?? null, this.#best[1]];
    const isBetter = best === undefined ||
      by !== null && (best === null || this.direction * compare(by, best) < 0);
    if (!isBetter) return;
    this.budget.hold(valueBytes(candidate) - valueBytes(this.#best));
    this.#best = candidate;
  }

  result(): Value {
    return this.#best[0] ?? null;
  }
}

/** A uniform sample that can be merged: the values with the least random priorities. */
class Sample implements Accumulator {
  /** Priorities and values, in ascending order. */
  readonly #entries: [number, Value][] = [];

  constructor(
    readonly input: string,
    readonly size: number,
    readonly resources: Resources,
  ) {}

  add(row: Row): void {
    const value = row.get(this.input);
    if (value !== undefined) this.merge([[this.resources.random(), value]]);
  }

  save(): Value {
    return this.#entries;
  }

  merge(state: Value): void {
    const entries = this.#entries;
    const { budget } = this.resources;
    for (const entry of state as [number, Value][]) {
      const at = entries.findLastIndex(([other]) => other <= entry[0]) + 1;
      budget.hold(valueBytes(entry));
      entries.splice(at, 0, entry);
      if (entries.length > this.size) {
        budget.release(valueBytes(entries.pop()!));
      }
    }
  }

  result(): Value {
    return this.#entries.map(([, value]) => value);
  }
}

const STATISTICS = new Map<string, (moments: Moments) => number>([
  ["sum", ([count, sum]) => count === 0 ? NaN : sum],
  ["avg", ([count, sum]) => sum / count],
  ["min", ([, , min]) => min],
  ["max", ([, , , max]) => max],
  ["stddev", (m) => m[0] > 1 ? Math.sqrt(m[5] / (m[0] - 1)) : 0],
]);

/** Parses the counted arguments of `REDUCE name`. Throws `SearchError`. */
export function parseReducer(name: string, args: Arguments): Reducer {
  if (lowerCase(name) === "collect") return parseCollect(args);
  const inputs: string[] = [];
  const start = parseAccumulator(name, args, () => {
    if (args.isAtEnd) throw new SearchError(`Missing arguments for ${name}`);
    inputs.push(args.text(name).replace(/^@/, ""));
    return inputs.at(-1)!;
  });
  if (!args.isAtEnd) throw args.unknown(name);
  return { inputs, start };
}

/** `property` reads the name of an input. */
function parseAccumulator(
  name: string,
  args: Arguments,
  property: () => string,
): Reducer["start"] {
  const word = lowerCase(name);
  switch (word) {
    case "count":
      if (args.isAtEnd) return () => new Count();
      throw new SearchError("Count accepts 0 values only");
    case "tolist":
    case "count_distinct":
    case "count_distinctish": {
      const input = property();
      return ({ budget }) => new Distinct(input, word === "tolist", budget);
    }
    case "quantile": {
      const input = property();
      const fraction = args.number(name);
      if (!(fraction >= 0 && fraction <= 1)) {
        throw new SearchError("Percentage must be between 0.0 and 1.0");
      }
      return ({ budget }) => new Quantile(input, fraction, budget);
    }
    case "first_value": {
      const inputs = [property()];
      let direction = 1;
      if (args.accept("by")) {
        inputs.push(property());
        if (!args.accept("asc") && args.accept("desc")) direction = -1;
      }
      return ({ budget }) => new FirstValue(inputs, direction, budget);
    }
    case "random_sample": {
      const input = property();
      const size = args.integer("<sample size>");
      if (size > SAMPLE_SIZE_MAX) {
        throw new SearchError("Sample size too large", "LIMIT_OVER");
      }
      return (resources) => new Sample(input, size, resources);
    }
  }
  const finish = STATISTICS.get(word);
  if (finish === undefined) {
    throw new SearchError(
      `No such reducer: ${excerpt(name)}`,
      "REDUCER_NOT_FOUND",
    );
  }
  const input = property();
  return () => new Statistics(input, finish);
}
