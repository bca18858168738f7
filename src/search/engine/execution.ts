/**
 * One query from start to end: its vector searches, and its passes over the documents.
 * It evaluates the index as it was at its start, so it ends under any load. It leaves out the
 * keys that have been removed since.
 */

import { validShape } from "../geometry/shape.ts";
import { SearchError } from "../model/errors.ts";
import type {
  Knn,
  Query,
  QueryNode,
  ShapeNode,
  VectorQuery,
  VectorRangeNode,
} from "../model/query.ts";
import type { Work } from "../../base/work.ts";
import {
  checkNeighborCount,
  type DocumentSet,
  type Neighbor,
  VectorSearch,
} from "../vector/mod.ts";
import {
  type Hit,
  HIT_BYTES,
  type KeyVectorReader,
  type MatchOptions,
  type Scorer,
  type SearchOptions,
  type SearchResult,
} from "./interfaces.ts";
import { BOUND_COUNT } from "./layout.ts";
import { PartFilter } from "./lenders.ts";
import { type Match, Pass, type PassOptions } from "./pass.ts";
import type { PlanContext, PlanNode } from "./planner.ts";
import type { View } from "./view.ts";

/** Hits that are built between two yields. */
const STEP_HITS = 2048;
const LISTED_MAX = 1_000_000;
/** The heap of an id with its score. */
const SCORE_BYTES = 64;

export class Execution implements PlanContext {
  readonly expansionsMax: number;
  isTruncated = false;
  readonly #query: Query;
  readonly #options: MatchOptions;
  readonly #readVectors: KeyVectorReader;
  readonly #passes: Pass[] = [];
  readonly #ranges = new Map<VectorRangeNode | ShapeNode, readonly number[]>();
  /** By name, the distance of each id. */
  readonly #distances = new Map<string, Map<number, number>>();
  #neighborCount = 0;
  /** The pass that `nextBatch` continues; null after its end. */
  #listing: Pass | null | undefined;

  constructor(
    readonly view: View,
    readVectors: KeyVectorReader,
    query: Query,
    options: MatchOptions,
  ) {
    this.expansionsMax = options.expansionsMax ?? Infinity;
    this.#readVectors = readVectors;
    this.#query = query;
    this.#options = options;
    // The distance of KNN comes first, although ranges are measured before it.
    if (query.knn?.distanceName !== undefined) {
      this.#distances.set(query.knn.distanceName, new Map());
    }
  }

  close(): void {
    while (this.#passes.length > 0) this.#passes.pop()!.close();
    this.#listing = null;
  }

  *search({ scorer, limit, sort }: SearchOptions): Work<SearchResult> {
    const { knn, root } = this.#query;
    if (typeof sort?.by === "string") {
      return yield* this.#searchByDistance(sort.by, sort.isAscending, limit);
    }
    const node = knn === undefined
      ? root
      : among(yield* this.#nearest(knn), root);
    const accepts = this.#acceptsId();
    const pass = yield* this.#begin(node, { scorer, limit, accepts });
    if (sort !== undefined) pass.sortBy(sort.by, sort.isAscending);
    for (let heldCount = 0;; yield) {
      const isComplete = pass.step();
      const keptCount = Math.min(pass.matchCount, limit);
      this.view.budget?.hold(HIT_BYTES * (keptCount - heldCount));
      heldCount = keptCount;
      if (isComplete) break;
    }
    let total = pass.matchCount;
    const hits: Hit[] = [];
    for (let match, count = 1; (match = pass.pop()) !== undefined; count++) {
      const hit = this.#hitOf(match.id, match.score);
      if (hit === undefined) total--;
      else hits.push(hit);
      if (count % STEP_HITS === 0 || this.view.store.pool.isPauseDue) yield;
    }
    return { total, hits: hits.reverse(), isTruncated: this.isTruncated };
  }

  *#searchByDistance(
    name: string,
    isAscending: boolean,
    limit: number,
  ): Work<SearchResult> {
    const sign = isAscending ? 1 : -1;
    const rank = (hit: Hit) =>
      sign * (hit.distances?.get(name) ?? sign * Infinity);
    const best = (hits: Hit[]) =>
      hits.sort((a, b) => rank(a) - rank(b) || 0).slice(0, limit);
    let hits: Hit[] = [];
    let total = 0;
    for (let batch; (batch = yield* this.nextBatch()).length > 0;) {
      total += batch.length;
      for (const hit of batch) hits.push(hit);
      if (hits.length > 2 * limit + STEP_HITS) hits = best(hits);
      if (this.#listing !== null) yield;
    }
    return { total, hits: best(hits), isTruncated: this.isTruncated };
  }

  /** The next matches, which are none only at the end. */
  *nextBatch(): Work<Hit[]> {
    const { knn, root } = this.#query;
    const { scorer } = this.#options;
    if (this.#listing === undefined) {
      if (knn !== undefined) return yield* this.#nearestHits(knn);
      const accepts = this.#acceptsId();
      this.#listing = yield* this.#begin(root, { scorer, accepts });
    }
    while (this.#listing !== null) {
      const isComplete = this.#listing.step();
      const hits = yield* this.#hitsOf(
        this.#listing.takeListed(),
        ({ score }) => score,
      );
      if (isComplete) this.close();
      if (hits.length > 0 || isComplete) return hits;
      yield;
    }
    return [];
  }

  *#nearestHits(knn: Knn): Work<Hit[]> {
    const neighbors = yield* this.#nearest(knn);
    const { scorer } = this.#options;
    const { root } = this.#query;
    // The most common KNN query needs no pass for its scores.
    const isWildcard = root.kind === "all" && scorer === "BM25STD";
    const scores = scorer === undefined || isWildcard
      ? undefined
      : yield* this.scoresOf(among(neighbors, root), scorer);
    this.close();
    return yield* this.#hitsOf(
      neighbors,
      ({ id }) => isWildcard ? this.#wildcardScore(id) : scores?.get(id) ?? 0,
    );
  }

  #wildcardScore(id: number): number {
    const { store: { x }, totalLength, documentCount } = this.view;
    const { segment, doc } = this.view.versionOf(id);
    return x.wildcardScore(
      segment.handle,
      doc,
      this.#query.root.weight,
      totalLength / documentCount,
    );
  }

  *#begin(node: PlanNode, options: PassOptions): Work<Pass> {
    const pass = new Pass(this.view, options);
    this.#passes.push(pass);
    yield* pass.plan(this, node);
    return pass;
  }

  #end(pass: Pass): void {
    pass.close();
    this.#passes.splice(this.#passes.lastIndexOf(pass), 1);
  }

  /** The score of each id that matches a node, hidden ones included. */
  *scoresOf(node: PlanNode, scorer?: Scorer): Work<Map<number, number>> {
    const scores = new Map<number, number>();
    const pass = yield* this.#begin(node, { scorer });
    for (let isComplete = false; !isComplete;) {
      isComplete = pass.step();
      const listed = pass.takeListed();
      this.view.budget?.hold(SCORE_BYTES * listed.length);
      for (const { id, score } of listed) scores.set(id, score);
      if (scores.size > LISTED_MAX) {
        throw new SearchError(
          `A geoshape clause may concern at most ${LISTED_MAX} documents`,
          "LIMIT_OVER",
        );
      }
      if (!isComplete) yield;
    }
    this.#end(pass);
    this.view.budget?.release(SCORE_BYTES * scores.size);
    return scores;
  }

  #acceptsId(): PassOptions["accepts"] {
    return this.#options.accepts &&
      ((id) => this.#visibleKeyOf(id) !== undefined);
  }

  /** The key of an id, if the query may return it. */
  #visibleKeyOf(id: number): string | undefined {
    const key = this.view.keyOf(id);
    const isVisible = key !== undefined &&
      this.#options.accepts?.(key) !== false;
    return isVisible ? key : undefined;
  }

  #hitOf(id: number, score: number): Hit | undefined {
    const key = this.view.keyOf(id);
    if (key === undefined) return undefined;
    let distances: Map<string, number> | undefined;
    for (const [name, byId] of this.#distances) {
      const distance = byId.get(id);
      if (distance !== undefined) (distances ??= new Map()).set(name, distance);
    }
    const { segment, doc } = this.view.versionOf(id);
    return { key, score, distances, segment, doc };
  }

  *#hitsOf<Found extends Match | Neighbor>(
    matches: readonly Found[],
    scoreOf: (match: Found) => number,
  ): Work<Hit[]> {
    const hits: Hit[] = [];
    for (const match of matches) {
      const hit = this.#hitOf(match.id, scoreOf(match));
      if (hit !== undefined) hits.push(hit);
      if (this.view.store.pool.isPauseDue) yield;
    }
    return hits;
  }

  /** Filters by the boxes around the shapes, and refines by the shapes themselves. */
  *idsRelated(node: ShapeNode): Work<readonly number[]> {
    const known = this.#ranges.get(node);
    if (known !== undefined) return known;
    const { view } = this;
    const { field, relation, text } = node;
    const shape = validShape(text, field);
    const column = view.store.layout.valueColumns[field.position] + BOUND_COUNT;
    const near = yield* this.scoresOf({
      kind: "box",
      field,
      bounds: shape.bounds,
    });
    const everywhere = shape.bounds.map((_, at) =>
      at % 2 === 0 ? -Infinity : Infinity
    );
    const related = relation === "DISJOINT"
      ? yield* this.scoresOf({ kind: "box", field, bounds: everywhere })
      : near;
    for (const id of near.keys()) {
      const other = view.store.textIn(view.versionOf(id), column)!;
      if (!shape.isRelated(other, relation)) related.delete(id);
      yield;
    }
    view.budget?.hold(SCORE_BYTES * related.size);
    return this.#ranges.getOrInsert(node, [...related.keys()]);
  }

  *idsWithin(range: VectorRangeNode): Work<readonly number[]> {
    const known = this.#ranges.get(range);
    if (known !== undefined) return known;
    const { parts, store } = this.view;
    const at = store.layout.vectorIndexOf(range.field);
    const search = this.#vectorSearch(range, Infinity, range.radius);
    const filterOf = yield* this.#filters({ kind: "all", weight: 1 });
    for (const [index, { segment, firstId }] of parts.entries()) {
      const codes = segment.vectors[at];
      yield* search.addWithin(codes, firstId, range.epsilon, filterOf(index));
      yield;
    }
    this.#keepDistances(range, search.neighbors);
    return this.#ranges.getOrInsert(
      range,
      search.neighbors.map(({ id }) => id),
    );
  }

  *#nearest(knn: Knn): Work<Neighbor[]> {
    const { root } = this.#query;
    const { parts, store } = this.view;
    const at = store.layout.vectorIndexOf(knn.field);
    const search = this.#vectorSearch(knn, knn.k, Infinity);
    const filterOf = yield* this.#filters(root);
    for (const [index, { segment, firstId }] of parts.entries()) {
      yield* search.addNearest(
        segment.vectors[at],
        firstId,
        knn,
        filterOf(index),
      );
      if (index + 1 < parts.length) yield;
    }
    const neighbors = search.nearest();
    this.#keepDistances(knn, neighbors);
    return neighbors;
  }

  /** By the index of a part, the filter that passes the matches of a node; none if all documents do. */
  *#filters(node: QueryNode): Work<(index: number) => PartFilter | undefined> {
    if (node.kind === "all" && !this.view.isRestricted) return () => undefined;
    const pass = yield* this.#begin(node, { limit: 0 });
    const matches: DocumentSet[] = [];
    for (const part of this.view.parts) {
      matches.push(yield* pass.matchesIn(part));
      yield;
    }
    this.#end(pass);
    return (index) => new PartFilter(this.view, matches, index);
  }

  #vectorSearch(query: VectorQuery, k: number, radius: number): VectorSearch {
    return new VectorSearch(query, k, radius, {
      isExact: this.view.isRestricted,
      // Each may become a hit, with its distance.
      holdNeighbor: () => this.view.budget?.hold(HIT_BYTES + 3 * SCORE_BYTES),
      inSteps: (read) => this.view.store.pool.inSteps(read),
      ownerOf: (id) => this.view.ownerOf(id),
      vectorsOf: (id) => {
        const key = this.#visibleKeyOf(id);
        return key === undefined
          ? undefined
          : this.#copiesOf(id, query) ?? this.#readVectors(key, query.field);
      },
    });
  }

  /** Views of the index's own copies of a document's vectors, if it has any. */
  #copiesOf(
    id: number,
    { field, vector: { length } }: VectorQuery,
  ): Uint8Array[] | undefined {
    const { core, layout, x } = this.view.store;
    const column = layout.valueColumns[field.position];
    if (column === undefined) return undefined;
    const { segment, doc } = this.view.versionOf(id);
    const start = x.documentTextIn(segment.handle, doc, column) >>> 0;
    if (start === 0) return undefined;
    const vectors: Uint8Array[] = [];
    const end = start + x.returnedLength();
    for (let at = start; at < end; at += length) {
      vectors.push(core.u8.subarray(at, at + length));
    }
    return vectors;
  }

  #keepDistances(query: VectorQuery, neighbors: readonly Neighbor[]): void {
    this.#neighborCount += neighbors.length;
    checkNeighborCount(this.#neighborCount);
    if (query.distanceName === undefined) return;
    const byId = new Map<number, number>();
    for (const { id, distance } of neighbors) byId.set(id, distance);
    this.#distances.set(query.distanceName, byId);
  }
}

function among(neighbors: readonly Neighbor[], child: QueryNode): PlanNode {
  return { kind: "among", ids: neighbors.map(({ id }) => id), child };
}
