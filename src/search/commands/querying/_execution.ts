/** One query on one node: its matches, its access to documents, and its memory. */

import type { Call } from "../../../framework/call.ts";
import {
  Budget,
  QUERY_BYTES_MAX,
  queryTooLarge,
} from "../../aggregate/memory.ts";
import { type Context, filtered, readInto } from "../../aggregate/pipeline.ts";
import { paced, Row, type Rows, ROWS_PER_PAUSE } from "../../aggregate/rows.ts";
import type { Load, LoadStep, Step } from "../../aggregate/steps.ts";
import type { StoredDocument } from "../../catalog/documents.ts";
import {
  type Hit,
  HIT_BYTES,
  type MatchOptions,
  type SortOrder,
} from "../../engine/mod.ts";
import { toNumber, type Value, valueBytes } from "../../expression/value.ts";
import type { Query } from "../../model/query.ts";
import { metadataFields } from "../../model/schema.ts";
import { explanationOf, hammingExplanation, termsOf } from "./_explanation.ts";
import type { Profiler } from "./_profile.ts";
import { recheck } from "./_recheck.ts";
import { engineScorerOf, hammingDistance, type Scoring } from "./_scoring.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import { Search } from "../../node/search.ts";

/** Each batch evaluates the query again. */
const TERMS_BATCH_ROWS = 4096;
const TRUNCATED = "Max prefix expansions limit was reached";

/** It may outlive the call from which it is made. */
export class Execution implements Context {
  readonly index: LiveIndex;
  readonly budget: Budget;
  readonly random: () => number;
  readonly collectedMax: number;
  readonly profiler: Profiler | undefined;
  total = 0;
  /** The reasons why the rows are incomplete, here or on a shard. */
  readonly warnings = new Set<string>();

  readonly #options: Omit<MatchOptions, "scorer">;

  constructor(call: Call, index: LiveIndex, profiler: Profiler | undefined) {
    const { random } = call.services;
    const search = call.services.get(Search);
    this.index = index;
    this.budget = new Budget(search.memory);
    this.random = () => random.fraction();
    this.profiler = profiler;
    this.collectedMax = Number(search.options.searchMaxAggregateResults);
    this.#options = {
      ...search.readerOf(call, index),
      expansionsMax: Number(search.options.searchMaxPrefixExpansions),
    };
  }

  observe(rows: Rows, step: Step | Query): Rows {
    return this.profiler?.measure(rows, step) ?? rows;
  }

  /** Whether a pattern had more terms than it may expand to. */
  get isTruncated(): boolean {
    for (const one of this.warnings) if (one.startsWith(TRUNCATED)) return true;
    return false;
  }

  /** Names the subquery in the warnings that it has caused. */
  attributeWarnings(name: string): void {
    if (this.warnings.delete(TRUNCATED)) {
      this.warnings.add(`${TRUNCATED} (${name})`);
    }
  }

  /** All matches of a query. Without a scoring their scores are 0. */
  matches(query: Query, scoring: Scoring | undefined): Rows {
    const rows = this.#matches(query, scoring);
    return this.observe(this.#scored(rows, query, scoring), query);
  }

  /** The first `limit` matches in an order, by default that of the engine's descending scores. */
  top(
    query: Query,
    scoring: Scoring | undefined,
    limit: number,
    sort?: SortOrder,
  ): Rows {
    const rows = this.#top(query, scoring, limit, sort);
    return this.observe(this.#scored(rows, query, scoring), query);
  }

  /** Turns the engine's scores into those of a derived scorer. */
  #scored(rows: Rows, query: Query, scoring: Scoring | undefined): Rows {
    if (scoring?.scorer === "BM25STD.NORM") {
      return this.#normalized(rows, query);
    }
    if (scoring?.scorer === "BM25STD.TANH") {
      return this.#rescored(
        rows,
        ({ score }) => Math.tanh(score / scoring.tanhFactor),
      );
    }
    if (scoring?.scorer !== "HAMMING") return rows;
    return this.#rescored(rows, ({ key }) => {
      const bits = hammingDistance(scoring.payload, this.payloadOf(key));
      return 1 / (1 + (bits ?? Infinity));
    });
  }

  *#normalized(rows: Rows, query: Query): Rows {
    const { hits: [best] } = yield* this.index.engine.search(query, {
      ...this.#options,
      scorer: "BM25STD",
      limit: 1,
    });
    yield* this.#rescored(
      rows,
      ({ score }) => best?.score > 0 ? Math.min(1, score / best.score) : score,
    );
  }

  #rescored(rows: Rows, scoreOf: (row: Row) => number): Rows {
    return filtered(rows, this, (row) => {
      row.score = scoreOf(row);
      return true;
    });
  }

  payloadOf(key: string): string | undefined {
    const { payloadField } = this.index.schema;
    return payloadField && this.index.read(key)?.texts(payloadField)[0];
  }

  /** The rows, each with the explanation of its score. */
  *explained(input: Rows, query: Query, scoring: Scoring): Rows {
    const rows: Row[] = [];
    yield* readInto(rows, input, Infinity, this);
    const scorer = engineScorerOf(scoring);
    const keys = rows.map(({ key }) => key);
    const found = scorer &&
      (yield* this.index.engine.scoreParts(
        query,
        { ...this.#options, scorer },
        keys,
      ));
    yield* filtered(paced(rows), this, (row) => {
      const parts = found?.get(row.key);
      if (found === undefined) {
        row.explanation = hammingExplanation(
          scoring.payload,
          this.payloadOf(row.key),
        );
      } else if (parts !== undefined) {
        row.explanation = explanationOf(scoring, parts, row.score);
      }
      this.budget.hold(valueBytes(row.explanation) - row.bytes);
      return row.explanation !== null;
    });
  }

  /** The rows, each with the query's terms that its document has, or null. */
  *withTerms(input: Rows, query: Query): Rows {
    try {
      for (let isEnded = false; !isEnded;) {
        const rows: Row[] = [];
        isEnded = yield* readInto(rows, input, TERMS_BATCH_ROWS, this);
        this.budget.release(rows.reduce((sum, { bytes }) => sum + bytes, 0));
        const found = yield* this.index.engine.scoreParts(query, {
          ...this.#options,
          scorer: "DISMAX",
        }, rows.map(({ key }) => key));
        for (const row of paced(rows)) {
          const root = row && found.get(row.key)?.root;
          const terms = root ? [...new Set(termsOf(root))] : [];
          if (row && terms.length > 0) row.explanation = terms;
          yield row;
        }
      }
    } finally {
      input.return();
    }
  }

  *#matches(query: Query, scoring: Scoring | undefined): Rows {
    const matches = this.index.engine.matches(query, {
      ...this.#options,
      scorer: scoring && engineScorerOf(scoring),
    });
    try {
      for (const stillMatches = this.#checker(query);;) {
        const hits = yield* matches.next();
        if (matches.isTruncated()) this.warnings.add(TRUNCATED);
        if (hits.length === 0) return;
        for (let at = 0; at < hits.length;) {
          this.total++;
          yield rowOf(hits[at], stillMatches);
          if (++at % ROWS_PER_PAUSE === 0) yield;
        }
        // The nearest neighbors come in one batch.
        if (query.knn !== undefined) return;
        yield;
      }
    } finally {
      matches.close();
    }
  }

  *#top(
    query: Query,
    scoring: Scoring | undefined,
    limit: number,
    sort?: SortOrder,
  ): Rows {
    const scorer = scoring && engineScorerOf(scoring);
    const options = { ...this.#options, scorer, limit, sort };
    const stillMatches = this.#checker(query);
    const search = this.index.engine.search(query, options);
    const { total, hits, isTruncated } = yield* search;
    if (isTruncated) this.warnings.add(TRUNCATED);
    this.total += total;
    try {
      this.budget.hold(HIT_BYTES * hits.length);
      for (let at = 0; at < hits.length;) {
        yield rowOf(hits[at], stillMatches);
        if (++at % ROWS_PER_PAUSE === 0) yield;
      }
    } finally {
      this.budget.release(HIT_BYTES * hits.length);
    }
  }

  /** The test for rows that match from now on. Other clients may write before they are loaded. */
  #checker(query: Query): Row["stillMatches"] {
    const { index } = this;
    const stamp = index.writes.now();
    return (row) =>
      !index.writes.mayHaveChanged(row.key, stamp) ||
      row.version!.segment.has(row.version!.doc) ||
      recheck(
        index.engine,
        query,
        { ...this.#options, scorer: undefined },
        row,
      );
  }

  load(row: Row, { loads, allExcept }: LoadStep): boolean {
    if (row.stillMatches?.(row) === false) return false;
    const { index } = this;
    const { on } = index.schema;
    let document: StoredDocument | undefined;
    if (allExcept !== undefined) {
      document = index.read(row.key);
      if (document === undefined) return false;
      const hidden = metadataFields(index.schema);
      for (const [name, value] of document.pairs()) {
        if (!hidden.includes(name) && !allExcept.has(name)) {
          row.set(name, value);
        }
      }
    }
    for (const load of loads) {
      let value: Value | undefined;
      let whole: string | undefined;
      if (load.selector === "__key") value = row.key;
      else if (load.form === "sort value") {
        value = index.engine.sortValue(row.key, load.field!, row.version);
      } else {
        document ??= index.read(row.key);
        if (document === undefined) return false;
        value = on === "HASH"
          ? hashValue(document, load)
          : jsonValue(document, load, this.budget);
        if (load.form === "first and all" && value !== undefined) {
          whole = jsonValue(
            document,
            { ...load, form: "all matches" },
            this.budget,
          ) as string;
        }
      }
      if (value === undefined) row.delete(load.name);
      else row.set(load.name, value, whole);
      if (typeof value === "string") this.budget.reserve(value.length);
    }
    return true;
  }
}

function rowOf(
  { key, score, distances, segment, doc }: Hit,
  stillMatches: Row["stillMatches"],
): Row {
  const row = new Row(key, score, distances);
  row.version = { segment, doc };
  row.stillMatches = stillMatches;
  return row;
}

function hashValue(document: StoredDocument, load: Load): Value | undefined {
  const text: string | undefined = document.texts(load.selector)[0];
  return load.field?.type === "NUMERIC" ? toNumber(text) ?? text : text;
}

/** Booleans become 0 and 1, and arrays and objects their text. */
function jsonValue(
  document: StoredDocument,
  load: Load,
  budget: Budget,
): Value | undefined {
  const { selector } = load;
  if (load.field === undefined && selector[0] !== "$") return undefined;
  const values = document.values(selector);
  if (values.length === 0) return undefined;
  if (load.form === "all matches") {
    const texts = document.texts(selector);
    const isString = (at: number) => typeof values[at] === "string";
    let bytes = 0;
    for (const [at, text] of texts.entries()) {
      bytes += 1 + (isString(at) ? quotedBytesMax(text) : text.length);
      if (bytes > QUERY_BYTES_MAX) throw queryTooLarge();
    }
    budget.reserve(2 * bytes);
    const quoted = texts.map((text, at) =>
      isString(at) ? JSON.stringify(text) : text
    );
    return `[${quoted.join(",")}]`;
  }
  const [first] = load.form === "first and all" && Array.isArray(values[0]) &&
      values[0].length > 0
    ? values[0]
    : values;
  if (typeof first === "boolean") return Number(first);
  if (typeof first !== "object" || first === null) return first;
  return "json" in first ? first.json : document.texts(selector)[0];
}

/** The most bytes of a string as JSON, which spells a control byte with up to six. */
function quotedBytesMax(text: string): number {
  let bytes = text.length + 2;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char < " ") bytes += 5;
    else if (char === '"' || char === "\\") bytes++;
  }
  return bytes;
}
