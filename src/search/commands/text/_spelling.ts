/** Finds the words of an index, and of dictionaries, that are close to those of a query. */

import type { Index } from "../../engine/mod.ts";
import type { WordList } from "../../model/word_lists.ts";
import { SearchError } from "../../model/errors.ts";
import type { QueryNode, TermNode } from "../../model/query.ts";
import type { Work } from "../../../base/work.ts";
import type { Reader } from "../../node/search.ts";
import { checkPatternLength } from "../../query/operands.ts";
import { isWithinDistance } from "../../text/patterns.ts";
import { foldCase } from "../../../base/words.ts";
import { childrenOf } from "../querying/_query_nodes.ts";

const WORDS_MAX = 256;
/** The best so many are returned for a word. */
const SUGGESTIONS_MAX = 1000;
/** Words of a dictionary that are compared between two yields. */
const STEP_WORDS = 512;

export interface SpellCheck {
  readonly words: readonly TermNode[];
  readonly distance: number;
  readonly included: readonly WordList[];
  readonly excluded: readonly WordList[];
}

/** A word and the number of documents that have it, or their share of all. */
export type Suggestion = [word: string, amount: number];

/** The result of one shard. */
export interface IndexedWords {
  readonly documentCount: number;
  /** For each word of the query: null if a document has it, or else the words close to it. */
  readonly neighbors: readonly (readonly Suggestion[] | null)[];
}

function termNodesOf(node: QueryNode): TermNode[] {
  return node.kind === "term" ? [node] : childrenOf(node).flatMap(termNodesOf);
}

/** The distinct plain words of a query. */
export function checkedWordsOf(root: QueryNode): TermNode[] {
  const words = new Map<string, TermNode>();
  for (const node of termNodesOf(root)) {
    const { kind, text } = node.pattern;
    if (kind !== "exact" || text === "" || words.has(text)) continue;
    checkPatternLength(node.pattern);
    words.set(text, node);
  }
  if (words.size <= WORDS_MAX) return [...words.values()];
  throw new SearchError(`FT.SPELLCHECK takes at most ${WORDS_MAX} words`);
}

function best(suggestions: Suggestion[]): Suggestion[] {
  return suggestions.sort((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1))
    .slice(0, SUGGESTIONS_MAX);
}

/** Counts by searching, so that no word of a deleted or hidden document is suggested. */
export function* indexedWords(
  engine: Index,
  { words, distance }: SpellCheck,
  reader: Reader,
): Work<IndexedWords> {
  function* count(root: QueryNode): Work<number> {
    yield;
    const options = { ...reader, scorer: undefined, limit: 0 };
    return (yield* engine.search({ root }, options)).total;
  }
  const neighbors: (Suggestion[] | null)[] = [];
  for (const word of words) {
    if ((yield* count({ ...word, fields: undefined })) > 0) {
      neighbors.push(null);
      continue;
    }
    const found: Suggestion[] = [];
    const { text } = word.pattern;
    const near = yield* engine.terms({ kind: "fuzzy", text, distance }, reader);
    for (const term of near) {
      const pattern = { kind: "exact", text: term } as const;
      const inFields = yield* count({ ...word, pattern });
      if (inFields === 0) continue;
      found.push([
        term,
        word.fields === undefined
          ? inFields
          : yield* count({ ...word, pattern, fields: undefined }),
      ]);
    }
    neighbors.push(best(found));
  }
  return { documentCount: yield* count({ kind: "all", weight: 1 }), neighbors };
}

function* wordsNear(
  word: string,
  distance: number,
  dictionaries: readonly WordList[],
): Work<string[]> {
  const found: string[] = [];
  let steps = 0;
  for (const dictionary of dictionaries) {
    for (const entry of dictionary.keys()) {
      if (isWithinDistance(word, foldCase(entry), distance)) found.push(entry);
      if (++steps % STEP_WORDS === 0) yield;
    }
    yield;
  }
  return found;
}

/** Merges the shards' results with the dictionaries: the suggestions for each unknown word. */
export function* corrections(
  { words, distance, included, excluded }: SpellCheck,
  shards: readonly IndexedWords[],
): Work<Map<string, Suggestion[]>> {
  const total = shards.reduce((sum, shard) => sum + shard.documentCount, 0);
  const result = new Map<string, Suggestion[]>();
  for (const [at, { pattern: { text } }] of words.entries()) {
    if (shards.some(({ neighbors }) => neighbors[at] === null)) continue;
    if ((yield* wordsNear(text, 0, excluded)).length > 0) continue;
    const near = yield* wordsNear(text, distance, included);
    const counts = new Map(near.map((word) => [word, 0]));
    for (const [word, count] of shards.flatMap((each) => each.neighbors[at]!)) {
      counts.set(word, (counts.get(word) ?? 0) + count);
    }
    result.set(
      text,
      best([...counts]).map(([word, count]) => [word, count / (total || 1)]),
    );
  }
  return result;
}
