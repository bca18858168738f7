/** Finds the terms of an index that match a pattern. */

import { SearchError } from "../model/errors.ts";
import type { TermPattern } from "../model/query.ts";
import type { Work } from "../../base/work.ts";
import type { TermRange } from "./interfaces.ts";
import { NAMESPACE_BYTES } from "./layout.ts";
import type { Store } from "./store.ts";
import type { Part, View } from "./view.ts";

/** The most terms that one pattern may list, and their total length. */
const LISTED_TERMS_MAX = 1_000_000;
export const LISTED_TERM_BYTES_MAX = 64 * 1024 * 1024;
/** The heap of a listed term, besides its text. */
const TERM_BYTES = 48;
/** Matches that are collected between two yields. */
const STEP_TERMS = 512;

/** The input of `termScan`: terms start with `prefix`, and their rest matches `rest`. */
interface Scan {
  readonly prefix: string;
  readonly rest: string;
  readonly distance: number;
}

const NOT_FUZZY = -1;

function escaped(text: string): string {
  return text.replace(/[*?\\]/g, "\\$&");
}

function scanOf(pattern: TermPattern): Scan {
  const { text } = pattern;
  const wildcard = (prefix: string, rest: string): Scan => ({
    prefix,
    rest,
    distance: NOT_FUZZY,
  });
  switch (pattern.kind) {
    case "exact":
      return wildcard(text, "");
    case "prefix":
      return wildcard(text, "*");
    case "suffix":
      return wildcard("", `*${escaped(text)}`);
    case "infix":
      return wildcard("", `*${escaped(text)}*`);
    case "wildcard": {
      const [literal] = /^[^*?\\]*/.exec(text)!;
      return wildcard(literal, text.slice(literal.length));
    }
    case "fuzzy":
      return { prefix: "", rest: text, distance: pattern.distance };
  }
}

/** The matching terms of a part from `start` on and before `end`, in order. Undefined is a pause. */
function* termsIn(
  store: Store,
  { segment, live }: Part,
  namespace: string,
  { prefix, rest, distance }: Scan,
  { start = prefix, end }: TermRange,
): Generator<string | undefined> {
  const { x } = store;
  for (let from = namespace + start;;) {
    store.input(from.length + 5 * rest.length);
    store.write(from, rest);
    const found = store.returnedText(x.termScan(
      store.handle,
      segment.handle,
      live,
      from.length,
      NAMESPACE_BYTES + prefix.length,
      rest.length,
      distance,
    ));
    const term = found?.slice(NAMESPACE_BYTES);
    if (term === undefined || end !== undefined && term >= end) return;
    const isPaused = x.termScanIsPaused() !== 0;
    from = isPaused ? found! : `${found}\0`;
    yield isPaused ? undefined : term;
  }
}

/** The terms of a namespace that match and that a document has, in byte order. */
export function* matchingTerms(
  { store, parts, budget }: View,
  namespace: string,
  pattern: TermPattern,
  range: TermRange = {},
): Work<string[]> {
  const { countMax = Infinity } = range;
  const scan = scanOf(pattern);
  let terms: string[] = [];
  let visitedCount = 0;
  for (const part of parts) {
    const earlier = terms;
    const end = earlier.length < countMax ? range.end : earlier.at(-1);
    let [at, bytes] = [0, 0];
    terms = [];
    const add = (term: string): void => {
      if (terms.length === countMax || term === terms.at(-1)) return;
      bytes += term.length;
      if (terms.length >= earlier.length) {
        budget?.hold(TERM_BYTES + term.length);
      }
      if (
        terms.push(term) <= LISTED_TERMS_MAX && bytes <= LISTED_TERM_BYTES_MAX
      ) return;
      throw new SearchError(
        `Too many terms: the limit is ${LISTED_TERMS_MAX}, of ${LISTED_TERM_BYTES_MAX} bytes in all`,
      );
    };
    for (
      const term of termsIn(store, part, namespace, scan, { ...range, end })
    ) {
      if (term === undefined || ++visitedCount % STEP_TERMS === 0) yield;
      if (term === undefined) continue;
      while (at < earlier.length && earlier[at] <= term) add(earlier[at++]);
      add(term);
      if (terms.length === countMax) break;
    }
    while (at < earlier.length) add(earlier[at++]);
    yield;
  }
  return terms;
}

/** The terms that a pattern of a query stands for. */
export interface Expansion {
  /** In byte order. */
  readonly terms: readonly string[];
  readonly isTruncated: boolean;
}

/** The word that a wildcard matches if its stars stand for nothing. One with a `?` has none. */
function wordOfWildcard(wildcard: string): string | undefined {
  const parts: string[] = wildcard.match(/\\?./gs) ?? [];
  if (parts.includes("?")) return undefined;
  return parts.filter((part) => part !== "*").map((part) => part.at(-1))
    .join("");
}

/** Patterns that match the terms nearest to a pattern's text, the narrowest first. */
function narrowerPatterns(pattern: TermPattern): TermPattern[] {
  const text = pattern.kind === "wildcard"
    ? wordOfWildcard(pattern.text)
    : pattern.text;
  if (text === undefined) return [];
  const patterns: TermPattern[] = [{ kind: "exact", text }];
  if (pattern.kind !== "fuzzy") return patterns;
  for (let distance = 1; distance < pattern.distance; distance++) {
    patterns.push({ ...pattern, distance });
  }
  return patterns;
}

/** Expands a pattern to at most `termsMax` terms, keeping the nearest if there are more. */
export function* expansionOf(
  view: View,
  namespace: string,
  pattern: TermPattern,
  termsMax: number,
): Work<Expansion> {
  function* first(one: TermPattern): Work<string[]> {
    // One more term shows that there are too many, and one may be the empty term.
    const range = {
      countMax: termsMax + 2,
      end: one.kind === "exact" ? `${one.text}\0` : undefined,
    };
    return (yield* matchingTerms(view, namespace, one, range)).filter((term) =>
      term !== ""
    );
  }
  const widest = yield* first(pattern);
  if (widest.length <= termsMax) return { terms: widest, isTruncated: false };
  const nearest = new Set<string>();
  for (const narrower of narrowerPatterns(pattern)) {
    if (nearest.size >= termsMax) break;
    for (const term of yield* first(narrower)) nearest.add(term);
  }
  for (const term of widest) nearest.add(term);
  return { terms: [...nearest].slice(0, termsMax).sort(), isTruncated: true };
}

/** The number of documents with a term. It is exact up to 4,096 postings in a segment, without garbage, and in a restricted view. */
export function* documentCountOf(
  { store, parts, isRestricted }: View,
  namespace: string,
  text: string,
): Work<number> {
  let count = 0;
  for (const { segment, live } of parts) {
    const length = store.write(namespace, text);
    const input = store.input(length);
    count += store.x.termDocumentCount(
      segment.handle,
      live,
      input,
      length,
      isRestricted,
    );
    if (store.pool.isPauseDue) yield;
  }
  return count;
}
