/** The rows that flow through a pipeline. */

import type { Version } from "../engine/mod.ts";
import { type Value, valueBytes } from "../expression/value.ts";
import { QUERY_BYTES_MAX, queryTooLarge } from "./memory.ts";

const ROW_BYTES = 280;
const PROPERTY_BYTES = 32;

/** A matching document or a group, with its properties. */
export class Row {
  /** The document's key; empty for a group. */
  readonly key: string;
  score: number;
  /** The values by which it was last sorted; null for those that it lacks. */
  sortValues: readonly Value[] = [];
  /** An estimate of its heap, which never decreases. */
  bytes: number;
  /** For a match of this node: whether its key, as it is now, passes the query. */
  stillMatches: ((row: Row) => boolean) | undefined = undefined;
  /** The version of the document that has matched. */
  version: Version | undefined = undefined;
  /** By the name of a property that is the first match of a JSONPath, all matches as JSON. */
  wholes: Map<string, string> | undefined = undefined;
  /** The columns of a search's reply that only some options add. */
  payload: string | null = null;
  /** Of its score, or in an aggregation the terms by which it has matched. */
  explanation: Value = null;
  readonly #properties = new Map<string, Value>();

  constructor(key = "", score = 0) {
    this.key = key;
    this.score = score;
    this.bytes = ROW_BYTES + key.length;
  }

  /** In the order in which they were first set. */
  get properties(): ReadonlyMap<string, Value> {
    return this.#properties;
  }

  get(name: string): Value | undefined {
    return this.#properties.get(name);
  }

  /** Throws `SearchError` if the row alone exceeds the limit of a query. */
  set(name: string, value: Value, whole?: string): void {
    this.bytes += PROPERTY_BYTES + name.length + valueBytes(value) +
      (whole?.length ?? 0);
    if (this.bytes > QUERY_BYTES_MAX) throw queryTooLarge();
    this.#properties.set(name, value);
    if (whole === undefined) this.wholes?.delete(name);
    else (this.wholes ??= new Map()).set(name, whole);
  }

  /** Moves those of some properties that it has in front of the others. */
  putFirst(names: readonly string[]): void {
    const all = new Map(this.#properties);
    this.#properties.clear();
    for (const name of [...names, ...all.keys()]) {
      if (all.has(name)) this.#properties.set(name, all.get(name)!);
    }
  }

  delete(name: string): void {
    this.#properties.delete(name);
  }
}

/**
 * A lazy sequence of rows. Undefined in place of a row is a pause, at which other clients
 * may be served, so every step passes it on. `return` frees the sequence's source.
 */
export type Rows = Generator<Row | void, void, void>;

/** Cheap operations on rows between two pauses. */
export const ROWS_PER_PAUSE = 32;

/** The rows of a list or other collection, with pauses. */
export function* paced(rows: Iterable<Row>): Rows {
  let count = 0;
  for (const row of rows) {
    yield row;
    if (++count % ROWS_PER_PAUSE === 0) yield;
  }
}
