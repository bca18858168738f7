/** One query on one node: its matches, its access to documents, and its memory. */

import type { Call } from "../../../commands/call.ts";
import type { SearchIndex } from "../../../commands/services/search.ts";
import { Budget } from "../../aggregate/memory.ts";
import type { Context } from "../../aggregate/pipeline.ts";
import { paced, Row, type Rows } from "../../aggregate/rows.ts";
import type { Load, LoadStep, Step } from "../../aggregate/steps.ts";
import type { StoredDocument } from "../../catalog/documents.ts";
import type { Hit, MatchOptions, Scorer, SortOrder } from "../../engine/mod.ts";
import { toNumber, type Value } from "../../expression/value.ts";
import type { Query } from "../../model/query.ts";
import type { Profiler } from "./_profile.ts";

/** It may outlive the call from which it is made. */
export class Execution implements Context {
  readonly index: SearchIndex;
  readonly budget: Budget;
  readonly random: () => number;
  readonly profiler: Profiler | undefined;
  total = 0;
  /** The reasons why the rows are incomplete, here or on a shard. */
  readonly warnings = new Set<string>();

  readonly #options: Omit<MatchOptions, "scorer">;

  constructor(call: Call, index: SearchIndex, profiler: Profiler | undefined) {
    const { search, random } = call.services;
    this.index = index;
    this.budget = new Budget(search.memory);
    this.random = () => random.fraction();
    this.profiler = profiler;
    this.#options = {
      accepts: search.keyFilter(call),
      expansionsMax: Number(search.options.searchMaxPrefixExpansions),
    };
  }

  observe(rows: Rows, step: Step | Query): Rows {
    return this.profiler?.measure(rows, step) ?? rows;
  }

  /** All matches of a query. Without a scorer their scores are 0. */
  matches(query: Query, scorer: Scorer | undefined): Rows {
    return this.observe(this.#matches(query, scorer), query);
  }

  /** The first `limit` matches in an order, by default of descending scores. */
  top(
    query: Query,
    scorer: Scorer | undefined,
    limit: number,
    sort?: SortOrder,
  ): Rows {
    return this.observe(this.#top(query, scorer, limit, sort), query);
  }

  *#matches(query: Query, scorer: Scorer | undefined): Rows {
    const matches = this.index.engine.matches(query, {
      ...this.#options,
      scorer,
    });
    try {
      for (;;) {
        const hits = yield* matches.next();
        if (hits.length === 0) return;
        for (const row of paced(rowsOf(hits))) {
          if (row !== undefined) this.total++;
          yield row;
        }
        yield;
      }
    } finally {
      matches.close();
    }
  }

  *#top(
    query: Query,
    scorer: Scorer | undefined,
    limit: number,
    sort?: SortOrder,
  ): Rows {
    const options = { ...this.#options, scorer, limit, sort };
    const search = this.index.engine.search(query, options);
    const { total, hits, isTruncated } = yield* search;
    if (isTruncated) {
      this.warnings.add("Max prefix expansions limit was reached");
    }
    this.total += total;
    yield* paced(rowsOf(hits));
  }

  load(row: Row, { loads, allExcept }: LoadStep): boolean {
    const { index } = this;
    const { on, scoreField, languageField } = index.schema;
    let document: StoredDocument | undefined;
    if (allExcept !== undefined) {
      document = index.read(row.key);
      if (document === undefined) return false;
      for (const [name, value] of document.pairs()) {
        const isHidden = name === scoreField || name === languageField;
        if (!isHidden && !allExcept.has(name)) row.set(name, value);
      }
    }
    for (const load of loads) {
      let value: Value | undefined;
      if (load.selector === "__key") value = row.key;
      else if (load.form === "sort value") {
        value = index.engine.sortValue(row.key, load.field!);
      } else {
        document ??= index.read(row.key);
        if (document === undefined) return false;
        value = (on === "HASH" ? hashValue : jsonValue)(document, load);
      }
      if (value === undefined) row.delete(load.name);
      else row.set(load.name, value);
      if (typeof value === "string") this.budget.reserve(value.length);
    }
    return true;
  }
}

function* rowsOf(hits: readonly Hit[]): Generator<Row> {
  for (const { key, score, distances } of hits) {
    const row = new Row(key, score);
    distances?.forEach((distance, name) => row.set(name, distance));
    yield row;
  }
}

function hashValue(document: StoredDocument, load: Load): Value | undefined {
  const text: string | undefined = document.texts(load.selector)[0];
  return load.field?.type === "NUMERIC" ? toNumber(text) ?? text : text;
}

/** Booleans become 0 and 1, and arrays and objects their text. */
function jsonValue(document: StoredDocument, load: Load): Value | undefined {
  const { selector } = load;
  if (selector[0] !== "$") return undefined;
  const values = document.values(selector);
  if (values.length === 0) return undefined;
  if (load.form === "all matches") {
    const texts = document.texts(selector).map((text, i) =>
      typeof values[i] === "string" ? JSON.stringify(text) : text
    );
    return `[${texts.join(",")}]`;
  }
  const [first] = values;
  if (typeof first === "boolean") return Number(first);
  if (typeof first !== "object" || first === null) return first;
  return "json" in first ? first.json : document.texts(selector)[0];
}
