/** One pass of the module over the documents (`asm/search/query/run.ts`). */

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
import type { Field } from "../model/schema.ts";
import type { Work } from "../model/work.ts";
import { IdSet } from "./id_set.ts";
import type { Scorer } from "./interfaces.ts";
import { type PlanContext, Planner, type PlanNode } from "./planner.ts";
import { allocated, type Store } from "./store.ts";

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
  /** Whether `isVisible` applies to all documents, or only to those indexed during the pass. */
  readonly checksAll?: boolean;
}

export interface Match {
  readonly id: number;
  readonly score: number;
}

export class Pass {
  readonly #store: Store;
  readonly #scorer: Scorer | undefined;
  readonly #accepts: (id: number) => boolean;
  /** Documents that were updated after the pass had evaluated them. */
  readonly #evaluated = new IdSet();
  #query: number;
  #root = 0;

  constructor(
    store: Store,
    { scorer, limit, checksAll = false }: PassOptions,
    isVisible: (id: number) => boolean,
  ) {
    this.#store = store;
    this.#scorer = scorer;
    this.#accepts = (id) => !this.#evaluated.has(id) && isVisible(id);
    this.#query = allocated(store.x.queryNew(
      store.handle,
      scorer === undefined ? SCORER_NONE : SCORER_NUMBERS[scorer],
      Math.min(limit ?? NO_LIMIT, LIMIT_MAX),
      checksAll,
    ));
  }

  *plan(context: PlanContext, root: PlanNode): Work<void> {
    const planner = new Planner(context, this.#query, this.#scorer);
    this.#root = yield* planner.plan(root);
  }

  sortBy(field: Field, isAscending: boolean): void {
    const { x, layout } = this.#store;
    const column = layout.sortColumns[field.position];
    if (column === undefined) throw new Error(`${field.name} is not sortable`);
    x.querySortBy(this.#query, column, field.type !== "NUMERIC", isAscending);
  }

  /** Must be called before the document with this id is replaced. */
  beforeUpdate(id: number): void {
    if (this.#store.x.queryHasPassed(this.#query, id)) this.#evaluated.add(id);
  }

  /** Works for about a millisecond, and returns whether the pass is complete. */
  step(): boolean {
    const { core, x } = this.#store;
    core.accepts = this.#accepts;
    const status = x.queryStep(this.#query, this.#root);
    if (status === SEARCH_OUT_OF_MEMORY) throw new OutOfMemory();
    if (status === SEARCH_TOO_MANY_POSITIONS) {
      throw new SearchError(
        "Query is too large: it compares too many word positions in one document",
      );
    }
    return status !== SEARCH_MORE;
  }

  get matchCount(): number {
    return this.#store.x.queryMatchCount(this.#query);
  }

  /** Removes the worst match, or without a limit the last. */
  pop(): Match | undefined {
    const { x } = this.#store;
    const hit = x.queryPopHit(this.#query);
    return hit === 0 ? undefined : { id: x.hitId(hit), score: x.hitScore(hit) };
  }

  /** Removes the matches that the steps have listed, and returns them in order. */
  takeListed(): Match[] {
    const matches: Match[] = [];
    for (let match; (match = this.pop()) !== undefined;) matches.push(match);
    return matches.reverse();
  }

  /** As `takeListed`, for the ids alone. The result is valid until the module is called again. */
  takeListedIds(): Uint32Array {
    const { core, x } = this.#store;
    const count = x.queryHitCount(this.#query);
    const input = this.#store.input(4 * count);
    x.queryTakeIds(this.#query, input);
    return core.u32.subarray(input / 4, input / 4 + count);
  }

  close(): void {
    if (this.#query !== 0) this.#store.x.queryFree(this.#query);
    this.#query = 0;
  }
}
