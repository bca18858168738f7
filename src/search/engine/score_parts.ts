/**
 * The figures from which some documents get their scores, for `EXPLAINSCORE`. Each node of
 * the query is evaluated by itself. `DISMAX` gives a term its frequency as its score.
 */

import type { Work } from "../../base/work.ts";
import type { QueryNode, TagNode, TermNode } from "../model/query.ts";
import type { Execution } from "./execution.ts";
import type { Scorer } from "./interfaces.ts";
import { SCORE_COLUMN } from "./layout.ts";
import { inverseFrequency, selectionsOf } from "./planner.ts";
import { documentCountOf, expansionOf } from "./terms.ts";

/** A node that a document matches. A filter is a leaf without a term. */
export type Part =
  | {
    readonly kind: "and" | "or";
    readonly weight: number;
    readonly children: readonly Part[];
  }
  | {
    readonly kind: "term" | "all" | "filter" | "unscored";
    readonly weight: number;
    readonly text: string;
    readonly frequency: number;
    readonly idf: number;
  };

export interface ScoreParts {
  readonly root: Part;
  /** The score that the scorer gives, before any penalty for distance. */
  readonly total: number;
  readonly documentScore: number;
  readonly length: number;
  readonly averageLength: number;
  readonly frequencyMax: number;
}

type Parts = Map<number, Part>;

/** By key, for those of the keys that match. */
export function* scorePartsOf(
  execution: Execution,
  root: QueryNode,
  scorer: Scorer,
  keys: readonly string[],
): Work<Map<string, ScoreParts>> {
  const { view, view: { store: { x } } } = execution;
  const ids = keys.map((key) => view.idOf(key));
  const totals = yield* execution.scoresOf(
    { kind: "among", ids, child: root },
    scorer,
  );
  const parts = yield* new PartFinder(execution, scorer, ids).partsOf(root);
  const result = new Map<string, ScoreParts>();
  for (const [at, id] of ids.entries()) {
    if (!totals.has(id)) continue;
    const { segment: { handle }, doc } = view.versionOf(id);
    const own = x.documentNumberIn(handle, doc, SCORE_COLUMN);
    result.set(keys[at], {
      root: parts.get(id) ?? leaf("unscored", 0),
      total: totals.get(id)!,
      documentScore: Number.isNaN(own) ? 1 : own,
      length: x.documentLengthOf(handle, doc),
      averageLength: view.totalLength / view.documentCount,
      frequencyMax: x.documentFrequencyMax(handle, doc),
    });
  }
  return result;
}

function leaf(kind: "all" | "filter" | "unscored", weight: number): Part {
  return {
    kind,
    weight,
    text: "*",
    frequency: Number(kind !== "unscored"),
    idf: 1,
  };
}

class PartFinder {
  constructor(
    readonly execution: Execution,
    readonly scorer: Scorer,
    readonly ids: readonly number[],
  ) {}

  #frequenciesOf(node: QueryNode): Work<Map<number, number>> {
    const child = { ...node, weight: 1 };
    return this.execution.scoresOf(
      { kind: "among", ids: this.ids, child },
      "DISMAX",
    );
  }

  *partsOf(node: QueryNode): Work<Parts> {
    const { kind, weight } = node;
    if (kind === "term" || kind === "tag") return yield* this.#termsOf(node);
    const matches = [...(yield* this.#frequenciesOf(node)).keys()];
    const lists: Parts[] = [];
    if (kind === "and" || kind === "or") {
      for (const child of node.children) lists.push(yield* this.partsOf(child));
      // A word is a union with its stem, which is not shown if it finds nothing.
      const found = lists.filter(({ size }) => size > 0);
      return kind === "or" && found.length === 1
        ? weighted(found[0], weight)
        : joined(kind, weight, matches, lists);
    }
    const inner = kind === "optional"
      ? yield* this.partsOf(node.child)
      : undefined;
    const own = kind === "all"
      ? leaf("all", weight)
      : kind === "range" || kind === "geo"
      ? leaf("filter", weight)
      : leaf("unscored", 0);
    return new Map(matches.map((id) => {
      const part = inner?.get(id);
      return [id, part ? { ...part, weight: part.weight * weight } : own];
    }));
  }

  /** Of the terms of a pattern, only a document's first is scored. */
  *#termsOf(node: TermNode | TagNode): Work<Parts> {
    const { view, expansionsMax } = this.execution;
    const selections = selectionsOf(view.store.layout, node);
    let termCount = 0;
    const lists: Parts[] = [];
    for (const { namespace, pattern } of selections) {
      const parts: Parts = new Map();
      const texts = pattern.kind === "exact"
        ? [pattern.text]
        : (yield* expansionOf(view, namespace, pattern, expansionsMax)).terms;
      termCount += texts.length;
      for (const text of texts.toReversed()) {
        const count = yield* documentCountOf(view, namespace, text);
        const idf = inverseFrequency(this.scorer, view.documentCount, count);
        const exact = { kind: "exact", text } as const;
        const frequencies = yield* this.#frequenciesOf(
          node.kind === "tag"
            ? { ...node, patterns: [exact] }
            : { ...node, pattern: exact },
        );

        frequencies.forEach((frequency, id) =>
          parts.set(id, { kind: "term", weight: 1, text, frequency, idf })
        );
      }
      lists.push(parts);
    }
    if (termCount === 1 && lists.length === 1) {
      return weighted(lists[0], node.weight);
    }
    return joined(
      "or",
      node.weight,
      this.ids.filter((id) => lists.some((list) => list.has(id))),
      lists,
    );
  }
}

function weighted(parts: Parts, weight: number): Parts {
  return new Map(
    [...parts].map((
      [id, part],
    ) => [id, { ...part, weight: part.weight * weight }]),
  );
}

function joined(
  kind: "and" | "or",
  weight: number,
  ids: readonly number[],
  lists: readonly Parts[],
): Parts {
  return new Map(
    ids.map((id) => [id, {
      kind,
      weight,
      children: lists.flatMap((list) => list.get(id) ?? []),
    }]),
  );
}
