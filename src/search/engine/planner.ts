/** Builds the module's tree of nodes (`asm/search/query/plan.ts`) for a query. */

import {
  PLAN_ALL,
  PLAN_AND,
  PLAN_EXPANSION,
  PLAN_NOT,
  PLAN_OPTIONAL,
  PLAN_OR,
} from "../../core/mod.ts";
import { SearchError } from "../model/errors.ts";
import type {
  AndNode,
  GeoNode,
  QueryNode,
  RangeNode,
  ShapeNode,
  TagNode,
  TermNode,
  TermPattern,
  VectorRangeNode,
} from "../model/query.ts";
import type { ShapeField } from "../model/schema.ts";
import type { Work } from "../../base/work.ts";
import type { Scorer } from "./interfaces.ts";
import {
  ALL_FIELDS,
  fieldStartsTerm,
  isMarked,
  type Layout,
  missingTerm,
  tagNamespace,
} from "./layout.ts";
import { allocated, type Store } from "./store.ts";
import { documentCountOf, expansionOf } from "./terms.ts";
import type { View } from "./view.ts";

/** The most nodes of a query once its patterns are expanded. */
export const PLAN_NODES_MAX = 65536;
/** The most memory of a node. */
export const NODE_BYTES = 2048;
/** Nodes that are built between two yields, if there is one segment. */
const STEP_NODES = 256;
const SLOP_MAX = 0x7fff_ffff;

const METRES = { m: 1, km: 1000, mi: 1609.34, ft: 0.3048 } as const;

/** A query's node, or one that the engine has added to restrict it to some ids. */
export type PlanNode = QueryNode | {
  readonly kind: "among";
  readonly ids: ArrayLike<number>;
  readonly child: QueryNode;
} | {
  /** The shapes of a field whose boxes overlap this one. */
  readonly kind: "box";
  readonly field: ShapeField;
  readonly bounds: readonly number[];
};

/** The parts of planning that all passes of one query share. */
export interface PlanContext {
  readonly view: View;
  readonly expansionsMax: number;
  /** Set when a pattern has more terms than that. */
  isTruncated: boolean;
  idsRelated(shape: ShapeNode): Work<readonly number[]>;
  idsWithin(range: VectorRangeNode): Work<readonly number[]>;
}

/** The terms of one namespace that a pattern selects, in the fields of a mask. */
interface Selection {
  readonly namespace: string;
  readonly pattern: TermPattern;
  readonly mask: number;
}

export function selectionsOf(
  layout: Layout,
  node: TermNode | TagNode,
): Selection[] {
  if (node.kind === "tag") {
    const namespace = tagNamespace(node.field);
    return node.patterns.map((pattern) => ({
      namespace,
      pattern,
      mask: ALL_FIELDS,
    }));
  }
  const { pattern } = node;
  const isWord = pattern.kind !== "exact" || !isMarked(pattern.text);
  return layout.scopesOf(node.fields).map(({ words, markedWords, mask }) => (
    { namespace: isWord ? words : markedWords, pattern, mask }
  ));
}

/** The next double above a number. Above infinity it is NaN, with which no comparison holds. */
function nextUp(value: number): number {
  if (value === 0) return Number.MIN_VALUE;
  const number = Float64Array.of(value);
  new BigInt64Array(number.buffer)[0] += value > 0 ? 1n : -1n;
  return number[0];
}

export function inverseFrequency(
  scorer: Scorer,
  total: number,
  count: number,
): number {
  if (scorer === "BM25STD") {
    return Math.log(1 + (total - Math.min(count, total) + 0.5) / (count + 0.5));
  }
  if (scorer === "DISMAX") return 1;
  return Math.floor(Math.log2(1 + (total + 1) / Math.max(count, 1)));
}

export class Planner {
  readonly #context: PlanContext;
  readonly #store: Store;
  readonly #x: Store["x"];
  readonly #query: number;
  readonly #scorer: Scorer | undefined;
  /** The nodes of the terms of field starts. */
  readonly #fieldStarts = new Map<string, number>();
  /** The intersections that compare positions, above the node being built. */
  #proximityDepth = 0;
  #nodeCount = 0;
  #nextYield = 8;

  constructor(context: PlanContext, query: number, scorer: Scorer | undefined) {
    this.#context = context;
    this.#store = context.view.store;
    this.#x = context.view.store.x;
    this.#query = query;
    this.#scorer = scorer;
  }

  /** The nodes so far, for each of which the view holds `NODE_BYTES`. */
  get nodeCount(): number {
    return this.#nodeCount;
  }

  /** Returns the module's node. */
  *plan(node: PlanNode): Work<number> {
    if (this.#isYieldDue()) yield;
    switch (node.kind) {
      case "term":
      case "tag": {
        const selections = selectionsOf(this.#store.layout, node);
        return selections.length === 1
          ? yield* this.#selection(selections[0], node.weight)
          : yield* this.#union(selections, node.weight);
      }
      case "and":
        return yield* this.#intersection(node);
      case "or":
        return yield* this.#parent(PLAN_OR, node.weight, node.children);
      case "not":
        return yield* this.#parent(PLAN_NOT, node.weight, [node.child]);
      case "optional":
        return yield* this.#parent(PLAN_OPTIONAL, node.weight, [node.child]);
      case "range":
        return this.#range(node);
      case "geo":
        return this.#circle(node);
      case "missing":
        return yield* this.#term(
          missingTerm(node.field),
          "",
          ALL_FIELDS,
          0,
        );
      case "keys":
        return this.#set(yield* this.#idsOf(node.keys));
      case "vector range":
        return this.#set(yield* this.#context.idsWithin(node));
      case "shape":
        return this.#set(yield* this.#context.idsRelated(node));
      case "box":
        return this.#box(node.field, node.bounds);
      case "among": {
        const set = this.#set(node.ids);
        const parent = yield* this.#parent(PLAN_AND, 1, [node.child]);
        this.#x.planAddChild(parent, set);
        return parent;
      }
      case "all":
        return this.#node(PLAN_ALL, node.weight);
      case "none":
        return this.#node(PLAN_OR, 0);
    }
  }

  #isYieldDue(): boolean {
    if (this.#nodeCount < this.#nextYield) return false;
    this.#nextYield = this.#nodeCount +
      STEP_NODES / (this.#context.view.parts.length || 1);
    return true;
  }

  #counted(node: number): number {
    this.#nodeCount++;
    this.#context.view.budget?.hold(NODE_BYTES);
    if (this.#nodeCount <= PLAN_NODES_MAX) return allocated(node);
    throw new SearchError(
      `Query is too large: it expands to more than ${PLAN_NODES_MAX} terms and operators`,
      "LIMIT_OVER",
    );
  }

  #node(kind: number, weight: number): number {
    return this.#counted(this.#x.planNode(this.#query, kind, weight));
  }

  *#parent(
    kind: number,
    weight: number,
    children: readonly QueryNode[],
  ): Work<number> {
    const parent = this.#node(children.length === 0 ? PLAN_OR : kind, weight);
    for (const child of children) {
      this.#x.planAddChild(parent, yield* this.plan(child));
    }
    return parent;
  }

  *#intersection({ children, weight, slop, isInOrder }: AndNode): Work<number> {
    if (slop === undefined && !isInOrder) {
      return yield* this.#parent(PLAN_AND, weight, children);
    }
    this.#proximityDepth++;
    const node = yield* this.#parent(PLAN_AND, weight, children);
    this.#proximityDepth--;
    const most = Math.min(slop ?? SLOP_MAX, SLOP_MAX);
    this.#x.planProximity(node, most, isInOrder === true);
    return node;
  }

  #selection(selection: Selection, weight: number): Work<number> {
    const { namespace, pattern, mask } = selection;
    return pattern.kind === "exact"
      ? this.#term(namespace, pattern.text, mask, weight)
      : this.#expand(selection, weight);
  }

  *#union(selections: readonly Selection[], weight: number): Work<number> {
    const union = this.#node(PLAN_OR, weight);
    for (const selection of selections) {
      this.#x.planAddChild(union, yield* this.#selection(selection, 1));
      if (this.#isYieldDue()) yield;
    }
    return union;
  }

  *#expand(
    { namespace, pattern, mask }: Selection,
    weight: number,
  ): Work<number> {
    const { view, expansionsMax } = this.#context;
    const termsMax = Math.min(expansionsMax, PLAN_NODES_MAX);
    const { terms, isTruncated } = yield* expansionOf(
      view,
      namespace,
      pattern,
      termsMax,
    );
    if (isTruncated) this.#context.isTruncated = true;
    const union = this.#node(PLAN_EXPANSION, weight);
    for (const term of terms) {
      this.#x.planAddChild(
        union,
        yield* this.#term(namespace, term, mask, 1),
      );
      if (this.#isYieldDue()) yield;
    }
    return union;
  }

  *#term(
    namespace: string,
    text: string,
    mask: number,
    weight: number,
  ): Work<number> {
    const store = this.#store;
    const { view } = this.#context;
    const count = yield* documentCountOf(view, namespace, text);
    if (this.#scorer !== undefined) {
      weight *= inverseFrequency(this.#scorer, view.documentCount, count);
    }
    const starts = mask !== ALL_FIELDS && this.#proximityDepth > 0
      ? this.#fieldStartsOf(namespace)
      : 0;
    const bytes = store.write(namespace, text);
    return this.#counted(
      this.#x.planTerm(this.#query, weight, bytes, mask, count, starts),
    );
  }

  #fieldStartsOf(namespace: string): number {
    const term = fieldStartsTerm(namespace);
    return this.#fieldStarts.getOrInsertComputed(term, () => {
      const bytes = this.#store.write(term, "");
      return this.#counted(
        this.#x.planTerm(this.#query, 0, bytes, ALL_FIELDS, 0, 0),
      );
    });
  }

  /** BM25STD gives numbers and points no score. */
  #filterWeight(weight: number): number {
    return this.#scorer === "BM25STD" ? 0 : weight;
  }

  #range(node: RangeNode): number {
    const least = node.excludesMin ? nextUp(node.min) : node.min;
    const greatest = node.excludesMax ? -nextUp(-node.max) : node.max;
    if (!node.field.isIndexed) return this.#node(PLAN_OR, 0);
    const column = this.#store.layout.valueColumns[node.field.position];
    const weight = this.#filterWeight(node.weight);
    return this.#counted(
      this.#x.planRange(this.#query, weight, column, least, greatest),
    );
  }

  #box({ position }: ShapeField, bounds: readonly number[]): number {
    const parent = this.#node(PLAN_AND, 0);
    const first = this.#store.layout.valueColumns[position];
    for (const at of bounds.keys()) {
      // Each least value is up to the box's greatest, and each greatest from its least on.
      const [least, greatest] = at % 2 === 0
        ? [-Infinity, bounds[at + 1]]
        : [bounds[at - 1], Infinity];
      const range = this.#x.planRange(
        this.#query,
        0,
        first + at,
        least,
        greatest,
      );
      this.#x.planAddChild(parent, this.#counted(range));
    }
    return parent;
  }

  #circle(node: GeoNode): number {
    return this.#counted(this.#x.planCircle(
      this.#query,
      this.#filterWeight(node.weight),
      this.#store.layout.valueColumns[node.field.position],
      node.longitude,
      node.latitude,
      node.radius * METRES[node.unit],
    ));
  }

  *#idsOf(keys: readonly string[]): Work<number[]> {
    const ids: number[] = [];
    for (const key of keys) {
      ids.push(this.#context.view.idOf(key));
      if (this.#store.pool.isPauseDue) yield;
    }
    return ids;
  }

  #set(ids: ArrayLike<number>): number {
    const input = this.#store.input(ids.length * 4);
    this.#store.core.u32.set(ids, input / 4);
    return this.#counted(this.#x.planSet(this.#query, ids.length));
  }
}
