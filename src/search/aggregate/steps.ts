/** The steps of a pipeline, with their properties resolved. */

import type { Expression, Value } from "../expression/mod.ts";
import type { Field } from "../model/schema.ts";
import type { Budget } from "./memory.ts";
import type { Row } from "./rows.ts";

/** The rows of a `SORTBY` without `MAX` or `LIMIT`, and of `FT.SEARCH` without `LIMIT`. */
export const DEFAULT_COUNT = 10;

/** The means that accumulators have. */
export interface Resources {
  readonly budget: Budget;
  /** The most items that `COLLECT` keeps. */
  readonly collectedMax?: number;
  /** A number from 0 up to 1. */
  random(): number;
}

/** The state of one reducer for one group. */
export interface Accumulator {
  add(row: Row): void;
  /** The state, which `merge` on another node takes. */
  save(): Value;
  merge(state: Value): void;
  result(): Value;
}

export interface Reducer {
  /** The properties that it reads. */
  readonly inputs: readonly string[];
  /** It needs `search-enable-unstable-features`. */
  readonly isUnstable?: true;
  start(resources: Resources): Accumulator;
}

/** One property to read for a document. */
export interface Load {
  readonly name: string;
  /** A hash field, a JSONPath or `__key`. */
  readonly selector: string;
  /** The field of the schema, if it is one. */
  readonly field: Field | undefined;
  /**
   * A `sort value` is read from the index, as normalized for sorting. `all matches` of a
   * JSONPath are the text of one array. With `first and all` they are only in the reply,
   * and steps see the first.
   */
  readonly form: "value" | "sort value" | "all matches" | "first and all";
}

export interface LoadStep {
  readonly kind: "load";
  readonly loads: readonly Load[];
  /** Present for `LOAD *`: the properties that the key's fields do not replace. */
  readonly allExcept?: ReadonlySet<string>;
}

export interface ApplyStep {
  readonly kind: "apply";
  readonly expression: Expression;
  readonly name: string;
}

export interface FilterStep {
  readonly kind: "filter";
  readonly expression: Expression;
}

export interface SortKey {
  /** Undefined for the score. */
  readonly name: string | undefined;
  readonly isAscending: boolean;
}

/** `SORTBY` and `LIMIT`. Without keys, rows keep their order. */
export interface ArrangeStep {
  readonly kind: "arrange";
  readonly keys: readonly SortKey[];
  readonly offset: number;
  readonly count: number;
  /** The rows are in this order already. */
  readonly isSorted?: boolean;
  /** Rows that tie come in the reverse of their order. */
  readonly isReversed?: boolean;
  /** The rows come from shards, and have their sort values already. */
  readonly isMerge?: true;
  /** All rows are read before the first is passed on, so that the total is exact. */
  readonly isCounted?: true;
}

export interface GroupStep {
  readonly kind: "group";
  readonly properties: readonly string[];
  readonly reducers: readonly (Reducer & { readonly alias: string })[];
  /** In a cluster, shards emit the states of their reducers, which one node merges. */
  readonly phase?: "partial" | "merge";
}

export type Step = LoadStep | ApplyStep | FilterStep | ArrangeStep | GroupStep;
