/** The rows that flow through a pipeline. */

import type { Version } from "../engine/mod.ts";
import { type Value, valueBytes } from "../expression/value.ts";
import { QUERY_BYTES_MAX, queryTooLarge } from "./memory.ts";

const ROW_BYTES = 280;
const PROPERTY_BYTES = 32;
const NO_VALUES: readonly Value[] = [];
const NO_PROPERTIES: ReadonlyMap<string, Value> = new Map();

function propertyBytes(name: string, value: Value): number {
  return PROPERTY_BYTES + name.length + valueBytes(value);
}

/** A matching document or a group, with its properties. */
export class Row {
  /** The document's key; empty for a group. */
  readonly key: string;
  score: number;
  /** The values by which it was last sorted; null for those that it lacks. */
  sortValues: readonly Value[] = NO_VALUES;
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
  #properties: Map<string, Value> | undefined;

  /** It takes over the map of its first properties. */
  constructor(key = "", score = 0, properties?: Map<string, Value>) {
    this.key = key;
    this.score = score;
    this.bytes = ROW_BYTES + key.length;
    this.#properties = properties;
    if (properties === undefined) return;
    for (const [name, value] of properties) {
      this.bytes += propertyBytes(name, value);
    }
  }

  /** In the order in which they were first set. */
  get properties(): ReadonlyMap<string, Value> {
    return this.#properties ?? NO_PROPERTIES;
  }

  get(name: string): Value | undefined {
    return this.#properties?.get(name);
  }

  /** Throws `SearchError` if the row alone exceeds the limit of a query. */
  set(name: string, value: Value, whole?: string): void {
    this.bytes += propertyBytes(name, value) +
      (whole?.length ?? 0);
    if (this.bytes > QUERY_BYTES_MAX) throw queryTooLarge();
    (this.#properties ??= new Map()).set(name, value);
    if (whole === undefined) this.wholes?.delete(name);
    else (this.wholes ??= new Map()).set(name, whole);
  }

  /** Moves those of some properties that it has in front of the others. */
  putFirst(names: readonly string[]): void {
    const all = this.properties;
    this.#properties = new Map();
    for (const name of [...names, ...all.keys()]) {
      if (all.has(name)) this.#properties.set(name, all.get(name)!);
    }
  }

  delete(name: string): void {
    this.#properties?.delete(name);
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
