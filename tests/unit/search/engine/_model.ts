/** Evaluates and scores queries by brute force, one document at a time. */
import { toText } from "../../../../src/base/byte_string.ts";
import type { Scorer } from "../../../../src/search/engine/mod.ts";
import type { AnalyzedDocument } from "../../../../src/search/model/document.ts";
import type {
  AndNode,
  GeoNode,
  QueryNode,
  TermPattern,
} from "../../../../src/search/model/query.ts";

function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (const letter of a) {
    const next = [row[0] + 1];
    for (let at = 0; at < b.length; at++) {
      next.push(
        Math.min(
          row[at] + Number(letter !== b[at]),
          row[at + 1] + 1,
          next[at] + 1,
        ),
      );
    }
    row = next;
  }
  return row[b.length];
}

export function matchesPattern(pattern: TermPattern, term: string): boolean {
  const { kind, text } = pattern;
  if (kind === "exact") return term === text;
  if (term[0] === "\x01") return false;
  if (kind === "fuzzy") {
    return editDistance(toText(term), toText(text)) <= pattern.distance;
  }
  if (kind === "prefix") return term.startsWith(text);
  if (kind === "suffix") return term.endsWith(text);
  if (kind === "infix") return term.includes(text);
  const source = toText(text).replaceAll("\\", "").replaceAll("?", ".")
    .replaceAll("*", ".*");
  return new RegExp(`^${source}$`).test(toText(term));
}

function isInCircle(
  node: GeoNode,
  longitude: number,
  latitude: number,
): boolean {
  const radians = Math.PI / 180;
  const haversine = (degrees: number) => Math.sin(degrees * radians / 2) ** 2;
  const cosines = Math.cos(latitude * radians) *
    Math.cos(node.latitude * radians);
  const h = haversine(latitude - node.latitude) +
    cosines * haversine(longitude - node.longitude);
  return 2 * 6372.797560856 * Math.asin(Math.sqrt(h)) <= node.radius;
}

/** Tries every choice of one position from each list. */
function isNear(
  node: AndNode,
  lists: number[][],
  chosen: number[] = [],
): boolean {
  if (chosen.length < lists.length) {
    return lists[chosen.length].some((position) =>
      isNear(node, lists, [...chosen, position])
    );
  }
  const span = Math.max(...chosen) - Math.min(...chosen);
  if (span - (lists.length - 1) > (node.slop ?? Infinity)) return false;
  return node.isInOrder
    ? chosen.every((position, at) => at === 0 || position > chosen[at - 1])
    : new Set(chosen).size === chosen.length;
}

interface Occurrences {
  frequency: number;
  positions: number[];
  fields: number[];
}

/** A document with its terms. Tags start with "#". */
class Entry {
  readonly terms = new Map<string, Occurrences>();
  length = 0;

  constructor(readonly key: string, readonly document: AnalyzedDocument) {
    for (const { field, terms, positions } of document.texts) {
      terms.forEach((term, at) => {
        const found = this.terms.get(term) ??
          { frequency: 0, positions: [], fields: [] };
        this.terms.set(term, found);
        const isStem = term[0] === "\x01";
        found.frequency += isStem ? 1 : field.weight;
        found.positions.push(positions[at]);
        found.fields.push(field.position);
        if (!isStem) this.length += field.weight;
      });
    }
    for (const tag of document.tags.flatMap(({ values }) => values)) {
      this.terms.set(`#${tag}`, { frequency: 1, positions: [], fields: [] });
    }
  }
}

interface Result {
  score: number;
  positions: number[];
  /** The positions of the terms that are scored: of a pattern's, only the first. */
  scored?: number[];
  /** Those of an intersection or union that match. */
  children?: Result[];
}

export class Model {
  /** In the order of indexing. */
  readonly entries = new Map<string, Entry>();
  #counts = new Map<string, number>();
  #averageLength = 0;
  #scorer: Scorer = "BM25STD";
  #expansions = new Map<TermPattern, Set<string>>();

  put(key: string, document: AnalyzedDocument): void {
    this.entries.delete(key);
    this.entries.set(key, new Entry(key, document));
  }

  /** The number of documents with each term. */
  counts(): Map<string, number> {
    const counts = new Map<string, number>();
    for (const { terms } of this.entries.values()) {
      for (const term of terms.keys()) {
        counts.set(term, (counts.get(term) ?? 0) + 1);
      }
    }
    return counts;
  }

  /** All matches, in the order of indexing. */
  matches(root: QueryNode, scorer: Scorer): { key: string; score: number }[] {
    const entries = [...this.entries.values()];
    this.#counts = this.counts();
    this.#averageLength = entries.reduce((sum, { length }) => sum + length, 0) /
      entries.length;
    this.#scorer = scorer;
    this.#expansions.clear();
    return entries.flatMap((entry) => {
      const result = this.#evaluate(root, entry);
      return result
        ? { key: entry.key, score: this.#finalScore(result, entry) }
        : [];
    });
  }

  #finalScore({ score, children = [] }: Result, entry: Entry): number {
    const scorer = this.#scorer;
    if (scorer === "DISMAX") return score;
    if (scorer === "DOCSCORE") return entry.document.score;
    score *= entry.document.score;
    if (scorer === "BM25STD") return score;
    const frequencies = [...entry.terms].map(([term, { frequency }]) =>
      term[0] === "#" ? 0 : frequency
    );
    const norm = scorer === "BM25"
      ? 1
      : scorer === "TFIDF"
      ? Math.max(0, ...frequencies)
      : entry.length;
    const lists = children.map(({ scored = [] }) => scored).filter((list) =>
      list.length > 0
    );
    const squares = lists.slice(1).reduce(
      (sum, list, at) => sum + leastDistance(lists[at], list) ** 2,
      0,
    );
    const penalty = squares
      ? Math.floor(Math.sqrt(squares))
      : Math.max(1, children.length - 1);
    return norm === 0 ? 0 : score / norm / penalty;
  }

  #leaf(entry: Entry, frequency: number, count?: number): number {
    const [scorer, total, average] = [
      this.#scorer,
      this.entries.size,
      this.#averageLength,
    ];
    if (scorer === "DISMAX") return frequency;
    if (scorer === "BM25STD") {
      const idf = count === undefined
        ? 1
        : Math.log(1 + (total - count + 0.5) / (count + 0.5));
      return idf * frequency * 2.2 /
        (frequency + 1.2 * (0.25 + 0.75 * (entry.length / average || 0)));
    }
    const idf = count === undefined
      ? 1
      : Math.floor(Math.log2(1 + (total + 1) / count));
    return idf * frequency /
      (scorer === "BM25" ? frequency + 1.2 * (0.5 + 0.5 * average) : 1);
  }

  #terms(
    entry: Entry,
    mark: string,
    pattern: TermPattern,
    fields?: number[],
  ): Result | undefined {
    if (!this.#expansions.has(pattern)) {
      const terms = [...this.#counts.keys()].filter((term) =>
        (term[0] === "#") === (mark === "#") &&
        matchesPattern(pattern, term.slice(mark.length))
      );
      this.#expansions.set(pattern, new Set(terms));
    }
    const found = [...entry.terms].filter(([term, each]) =>
      this.#expansions.get(pattern)!.has(term) &&
      (fields?.some((field) => each.fields.includes(field)) ?? true)
    ).sort(([a], [b]) => a < b ? -1 : 1);
    if (found.length === 0) return undefined;
    const [term, { frequency, positions: scored }] = found[0];
    const positions = found.flatMap(([, each]) =>
      each.positions.filter((_, at) =>
        fields?.includes(each.fields[at]) ?? true
      )
    );
    return {
      score: this.#leaf(entry, frequency, this.#counts.get(term)),
      scored,
      positions,
    };
  }

  #combine(
    results: (Result | undefined)[],
    isUnion: boolean,
  ): Result | undefined {
    const children = results.filter((result) => result !== undefined);
    if (children.length < (isUnion ? 1 : results.length)) return undefined;
    const scores = children.map(({ score }) => score);
    const score = isUnion && this.#scorer === "DISMAX"
      ? Math.max(...scores)
      : scores.reduce((a, b) => a + b);
    return {
      score,
      positions: children.flatMap(({ positions }) => positions),
      scored: children.flatMap(({ scored = [] }) => scored),
      children,
    };
  }

  #evaluate(node: QueryNode, entry: Entry): Result | undefined {
    const result = this.#unweighted(node, entry);
    return result && { ...result, score: result.score * node.weight };
  }

  #unweighted(node: QueryNode, entry: Entry): Result | undefined {
    const { texts, numbers, points } = entry.document;
    const when = (matches: boolean, score: number) =>
      matches ? { score, positions: [] } : undefined;
    const filterScore = this.#scorer === "BM25STD" ? 0 : this.#leaf(entry, 1);
    switch (node.kind) {
      case "term":
        return this.#terms(
          entry,
          "",
          node.pattern,
          node.fields?.map(({ position }) => position),
        );
      case "tag":
        return this.#combine(
          node.patterns.map((pattern) => this.#terms(entry, "#", pattern)),
          true,
        );
      case "or":
        return this.#combine(
          node.children.map((child) => this.#evaluate(child, entry)),
          true,
        );
      case "and": {
        const result = this.#combine(
          node.children.map((child) => this.#evaluate(child, entry)),
          false,
        );
        if (!result || node.slop === undefined && !node.isInOrder) {
          return result;
        }
        const lists = result.children!.map(({ positions }) => positions).filter(
          (list) => list.length > 0,
        );
        return lists.length < 2 || isNear(node, lists) ? result : undefined;
      }
      case "not":
        return when(!this.#evaluate(node.child, entry), 0);
      case "optional":
        return {
          score: 0,
          positions: [],
          ...this.#evaluate(node.child, entry),
          children: [],
        };
      case "range": {
        const values =
          numbers.find(({ field }) => field === node.field)?.values ?? [];
        const isIn = (value: number) =>
          (node.excludesMin ? value > node.min : value >= node.min) &&
          (node.excludesMax ? value < node.max : value <= node.max);
        return when(values.some(isIn), filterScore);
      }
      case "geo": {
        const { values } = points[0];
        return when(
          values.some((x, at) =>
            at % 2 === 0 && isInCircle(node, x, values[at + 1])
          ),
          filterScore,
        );
      }
      case "missing":
        return when(
          ![...texts, ...numbers].some(({ field }) => field === node.field),
          0,
        );
      case "keys":
        return when(node.keys.includes(entry.key), 0);
      default:
        return when(node.kind === "all", this.#leaf(entry, 1));
    }
  }
}

/** The least distance between two lists, or the first of at most 1 in a merge of them. */
function leastDistance(left: number[], right: number[]): number {
  const [a, b] = [left, right].map((list) => list.toSorted((x, y) => x - y));
  let least = Infinity;
  while (least > 1 && a.length > 0 && b.length > 0) {
    least = Math.min(least, Math.abs(a[0] - b[0]));
    (a[0] < b[0] ? a : b).shift();
  }
  return least;
}
