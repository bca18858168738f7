/** One pass of the module over the documents of a view (`asm/search/query/run.ts`). */

import {
  SCORER_BM25,
  SCORER_BM25STD,
  SCORER_DISMAX,
  SCORER_DOCSCORE,
  SCORER_NONE,
  SCORER_TFIDF,
  SCORER_TFIDF_DOCNORM,
  SEARCH_MORE,
  SEARCH_OUT_OF_MEMORY,
  SEARCH_TOO_MANY_POSITIONS,
} from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { SearchError } from "../model/errors.ts";
import { type Field, omits } from "../model/schema.ts";
import type { Work } from "../../base/work.ts";
import { DocumentSet } from "../vector/mod.ts";
import type { Scorer } from "./interfaces.ts";
import {
  NODE_BYTES,
  type PlanContext,
  Planner,
  type PlanNode,
} from "./planner.ts";
import { allocated, type Store } from "./store.ts";
import type { Part, View } from "./view.ts";

const SCORER_NUMBERS: Record<Scorer, number> = {
  BM25STD: SCORER_BM25STD,
  BM25: SCORER_BM25,
  TFIDF: SCORER_TFIDF,
  "TFIDF.DOCNORM": SCORER_TFIDF_DOCNORM,
  DISMAX: SCORER_DISMAX,
  DOCSCORE: SCORER_DOCSCORE,
};

const LIMIT_MAX = 0x7fff_ffff;
const NO_LIMIT = -1;

export interface PassOptions {
  readonly scorer?: Scorer | undefined;
  /** The number of best matches to keep; undefined to list all in order. */
  readonly limit?: number;
  /** Hides documents before they are counted. */
  readonly accepts?: ((id: number) => boolean) | undefined;
}

export interface Match {
  readonly id: number;
  readonly score: number;
}

export class Pass {
  readonly #store: Store;
  readonly #scorer: Scorer | undefined;
  readonly #accepts: PassOptions["accepts"];
  readonly #parts: readonly Part[];
  /** The number of parts that `step` has begun, and whether it is within the last of them. */
  #enteredCount = 0;
  #isInPart = false;
  #query: number;
  #root = 0;
  #planner: Planner | undefined;
  readonly #budget: View["budget"];

  constructor(
    { store, parts, documentCount, totalLength, budget }: View,
    { scorer, limit, accepts }: PassOptions,
  ) {
    this.#store = store;
    this.#scorer = scorer;
    this.#accepts = accepts;
    this.#parts = parts;
    this.#budget = budget;
    this.#query = allocated(store.x.queryNew(
      store.handle,
      scorer === undefined ? SCORER_NONE : SCORER_NUMBERS[scorer],
      Math.min(limit ?? NO_LIMIT, LIMIT_MAX),
      accepts !== undefined,
      documentCount,
      totalLength,
      omits(store.schema, "NOFREQS") ? 1 : Infinity,
    ));
  }

  *plan(context: PlanContext, root: PlanNode): Work<void> {
    this.#planner = new Planner(context, this.#query, this.#scorer);
    this.#root = yield* this.#planner.plan(root);
  }

  sortBy(field: Field, isAscending: boolean): void {
    const { x, layout } = this.#store;
    const column = layout.sortColumns[field.position];
    if (column === undefined) throw new Error(`${field.name} is not sortable`);
    x.querySortBy(this.#query, column, field.type !== "NUMERIC", isAscending);
  }

  /** Works for at most about a millisecond, and returns whether the pass is complete. */
  step(): boolean {
    const parts = this.#parts;
    if (parts.length === 0) return true;
    if (!this.#isInPart) this.#enter(parts[this.#enteredCount++]);
    this.#isInPart = !this.#stepInPart();
    return !this.#isInPart && this.#enteredCount === parts.length;
  }

  /** Evaluates just one part, and returns its matches. */
  *matchesIn(part: Part): Work<DocumentSet> {
    const { core, x } = this.#store;
    const countBefore = this.matchCount;
    this.#enter(part);
    const at = x.queryMarks(this.#query) >>> 2;
    while (!this.#stepInPart()) yield;
    const words = core.u32.slice(at, at + Math.ceil(part.limit / 32));
    return new DocumentSet(words, this.matchCount - countBefore);
  }

  #enter({ segment, live, firstId }: Part): void {
    this.#store.x.queryEnter(this.#query, segment.handle, live, firstId);
  }

  #stepInPart(): boolean {
    const { core, x } = this.#store;
    core.accepts = this.#accepts;
    const status = x.queryStep(this.#query, this.#root);
    if (status === SEARCH_OUT_OF_MEMORY) throw new OutOfMemory();
    if (status === SEARCH_TOO_MANY_POSITIONS) {
      throw new SearchError(
        "Query is too large: it compares too many word positions in one document",
        "LIMIT_OVER",
      );
    }
    return status !== SEARCH_MORE;
  }

  get matchCount(): number {
    return this.#store.x.queryMatchCount(this.#query) >>> 0;
  }

  /** Removes the worst match, or without a limit the last. */
  pop(): Match | undefined {
    const { x } = this.#store;
    const hit = x.queryPopHit(this.#query);
    return hit === 0
      ? undefined
      : { id: x.hitId(hit) >>> 0, score: x.hitScore(hit) };
  }

  /** Removes the matches that the steps have listed, and returns them in order. */
  takeListed(): Match[] {
    const matches: Match[] = [];
    for (let match; (match = this.pop()) !== undefined;) matches.push(match);
    return matches.reverse();
  }

  close(): void {
    if (this.#query === 0) return;
    this.#store.x.queryFree(this.#query);
    this.#budget?.release(NODE_BYTES * (this.#planner?.nodeCount ?? 0));
    this.#query = 0;
  }
}
