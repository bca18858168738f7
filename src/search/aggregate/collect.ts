/** The reducer `COLLECT`: some properties of each row of a group, as a list of maps. */

import { Pairs, type Value, valueBytes } from "../expression/value.ts";
import type { Arguments } from "../model/arguments.ts";
import { SearchError } from "../model/errors.ts";
import { type Entry, orderOf } from "./arrange.ts";
import type { Budget } from "./memory.ts";
import type { Row } from "./rows.ts";
import { parseSortKeys } from "./sort_keys.ts";
import {
  type Accumulator,
  DEFAULT_COUNT,
  type Reducer,
  type SortKey,
} from "./steps.ts";

const FIELDS_MAX = 1025;
const ENTRY_BYTES = 96;

interface Collection {
  /** Undefined for all properties that a row has. */
  readonly names: readonly string[] | undefined;
  readonly keys: readonly SortKey[];
  readonly offset: number;
  readonly count: number;
}

/** The map of a row, and the values to sort it by. */
type Item = readonly [pairs: Value, sortValues: readonly Value[]];

/** Keeps up to twice the items that the result needs, and then sorts and halves them. */
class Collect implements Accumulator {
  #items: Item[] = [];

  constructor(readonly collection: Collection, readonly budget: Budget) {}

  add(row: Row): void {
    const { names = [...row.properties.keys()], keys } = this.collection;
    const pairs = new Pairs();
    for (const name of names) {
      if (row.get(name) !== undefined) pairs.push(name, row.get(name)!);
    }
    this.merge([[pairs, keys.map(({ name }) => row.get(name!) ?? null)]]);
  }

  save(): Value {
    return this.#best();
  }

  merge(state: Value): void {
    const { offset, count } = this.collection;
    for (const item of state as Item[]) {
      this.budget.hold(ENTRY_BYTES + valueBytes(item));
      if (this.#items.push(item) > 2 * (offset + count)) this.#best();
    }
  }

  #best(): Item[] {
    const { keys, offset, count } = this.collection;
    const order = orderOf(keys);
    const entryOf = ([, sortValues]: Item): Entry => ({
      row: { sortValues },
      position: 0,
    });
    // The sort is stable.
    this.#items.sort((a, b) => order(entryOf(a), entryOf(b)));
    for (const item of this.#items.splice(offset + count)) {
      this.budget.release(ENTRY_BYTES + valueBytes(item));
    }
    return this.#items;
  }

  result(): Value {
    return this.#best().slice(this.collection.offset).map(([pairs]) => pairs);
  }
}

function parseNames(args: Arguments): string[] | undefined {
  if (!args.accept("fields")) {
    throw new SearchError("Bad arguments for COLLECT: FIELDS must come first");
  }
  if (args.accept("*")) return undefined;
  const count = Number(args.peek());
  if (count < 1 || count > FIELDS_MAX) {
    throw new SearchError(`FIELDS count must be in [1, ${FIELDS_MAX}]`);
  }
  const words = args.counted("FIELDS");
  if (words.some((word) => word[0] !== "@")) {
    throw new SearchError("Missing prefix: name requires '@' prefix");
  }
  return [...new Set(words.map((word) => word.slice(1)))];
}

/** `FIELDS count @name …|* [SORTBY count @name [ASC|DESC] …] [LIMIT offset count]` */
export function parseCollect(args: Arguments): Reducer {
  const names = parseNames(args);
  let keys: SortKey[] = [];
  let limit: [number, number] | undefined;
  while (!args.isAtEnd) {
    if (args.accept("sortby")) {
      keys = parseSortKeys(args);
      if (keys.length === 0) {
        throw new SearchError("SORTBY requires at least one sort field");
      }
    } else if (args.accept("limit")) {
      limit = [args.integer("LIMIT offset"), args.integer("LIMIT count", 1)];
    } else throw args.unknown("COLLECT");
  }
  const [offset, count] = limit ??
    [0, keys.length > 0 ? DEFAULT_COUNT : Infinity];
  return {
    inputs: [...names ?? [], ...keys.map(({ name }) => name!)],
    isUnstable: true,
    start: ({ budget, collectedMax = Infinity }) =>
      new Collect(
        { names, keys, offset, count: Math.min(count, collectedMax) },
        budget,
      ),
  };
}
