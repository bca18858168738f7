/** Finds the terms of an index that match a pattern. */

import { SearchError } from "../model/errors.ts";
import type { TermPattern } from "../model/query.ts";
import type { Work } from "../model/work.ts";
import { NAMESPACE_BYTES } from "./layout.ts";
import type { Store } from "./store.ts";

/** The most terms that one pattern may list, and their total length. */
const LISTED_TERMS_MAX = 1_000_000;
export const LISTED_TERM_BYTES_MAX = 64 * 1024 * 1024;
/** Matches that are collected between two yields. */
const STEP_TERMS = 512;
/** A longer list's share of garbage is estimated from this many of its blocks. */
const COUNTED_BLOCKS_MAX = 32;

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

/** The first `countMax` terms of a namespace that match and that a document has, in byte order. */
export function* matchingTerms(
  store: Store,
  namespace: string,
  pattern: TermPattern,
  countMax: number,
): Work<string[]> {
  const { x } = store;
  const { prefix, rest, distance } = scanOf(pattern);
  const prefixLength = NAMESPACE_BYTES + prefix.length;
  const terms: string[] = [];
  let bytes = 0;
  let start = namespace + prefix;
  while (terms.length < countMax) {
    store.input(start.length + 5 * rest.length);
    store.write(start, rest);
    const term = x.termScan(
      store.handle,
      start.length,
      prefixLength,
      rest.length,
      distance,
    );
    if (term === 0) break;
    start = store.returnedText(x.termText(term))!;
    const isPaused = x.termScanIsPaused() !== 0;
    if (!isPaused) {
      bytes += start.length - NAMESPACE_BYTES;
      if (terms.length === LISTED_TERMS_MAX || bytes > LISTED_TERM_BYTES_MAX) {
        throw new SearchError(
          `Too many terms: the limit is ${LISTED_TERMS_MAX}, of ${LISTED_TERM_BYTES_MAX} bytes in all`,
        );
      }
      terms.push(start.slice(NAMESPACE_BYTES));
      start += "\0";
    }
    if (isPaused || terms.length % STEP_TERMS === 0) yield;
  }
  return terms;
}

/** The number of documents with a term. It is exact up to 4,096 postings, and without garbage. */
export function documentCountOf(
  store: Store,
  namespace: string,
  text: string,
): number {
  const { x, handle } = store;
  const term = x.termFind(handle, store.write(namespace, text));
  return term === 0 ? 0 : x.termDocumentCount(handle, term, COUNTED_BLOCKS_MAX);
}
