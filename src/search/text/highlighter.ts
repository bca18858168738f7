/** `HIGHLIGHT` and `SUMMARIZE`: finds the words of a query in the value of a field. */

import { lowerCase } from "../../base/byte_string.ts";
import { SearchError } from "../model/errors.ts";
import type { Query, QueryNode, TermNode } from "../model/query.ts";
import type { Field, Schema, TextField } from "../model/schema.ts";
import { matchesPattern } from "./patterns.ts";
import { type StopWords, stopWordsOf } from "./stop_words.ts";
import {
  leadOf,
  marked,
  type Match,
  summaryOf,
  type SummaryOptions,
  type Tags,
} from "./summary.ts";
import type { Synonyms } from "./synonyms.ts";
import { TextTerms } from "./text_terms.ts";

/** Prefixes, wildcards and other patterns, each of which is tried on every word. */
const HIGHLIGHTED_PATTERNS_MAX = 64;
/** The bytes that tags and separators may add to one value. */
const MARKUP_BYTES_MAX = 64 * 1024 * 1024;

export interface RenderOptions {
  /** Undefined without `HIGHLIGHT`. */
  readonly tags?: Tags | undefined;
  /** Undefined without `SUMMARIZE`. */
  readonly summary?: SummaryOptions | undefined;
}

/** The terms that a document can match by. Those under a negation are not among them. */
function termNodesOf(node: QueryNode): TermNode[] {
  if (node.kind === "term") return [node];
  if (node.kind === "optional") return termNodesOf(node.child);
  return "children" in node ? node.children.flatMap(termNodesOf) : [];
}

export class Highlighter {
  readonly #stopWords: StopWords;
  readonly #terms: TextTerms;
  readonly #exact = new Map<string, TermNode[]>();
  readonly #patterns: TermNode[] = [];

  constructor(
    schema: Schema,
    synonyms: Synonyms,
    query: Query,
    language = schema.language,
  ) {
    this.#stopWords = stopWordsOf(schema);
    this.#terms = new TextTerms(this.#stopWords, lowerCase(language), synonyms);
    for (const node of termNodesOf(query.root)) {
      const { kind, text } = node.pattern;
      if (kind !== "exact") this.#patterns.push(node);
      else this.#exact.getOrInsert(text, []).push(node);
    }
    if (this.#patterns.length > HIGHLIGHTED_PATTERNS_MAX) {
      throw new SearchError(
        `HIGHLIGHT and SUMMARIZE take a query of at most ${HIGHLIGHTED_PATTERNS_MAX} patterns`,
      );
    }
  }

  /** Only an indexed text field has matches. `field` is undefined outside the schema. */
  render(
    value: string,
    field: Field | undefined,
    { tags, summary }: RenderOptions,
  ): string {
    const matches = field?.type === "TEXT" && field.isIndexed
      ? this.#matchesIn(value, field)
      : [];
    if (matches.length === 0) {
      return summary && !tags ? leadOf(value, summary) : value;
    }
    const [open, close] = tags ??= ["", ""];
    const bytes = open.length + close.length + (summary?.separator.length ?? 0);
    if (matches.length * bytes > MARKUP_BYTES_MAX) {
      throw new SearchError("The tags or separators of a value are too long");
    }
    return summary
      ? summaryOf(value, matches, tags, summary)
      : marked(value, matches, tags);
  }

  #matchesIn(text: string, field: TextField): Match[] {
    const matches: Match[] = [];
    if (text === "" && this.#termMatching("", field) === "") {
      return [{ start: 0, end: 0, position: 0, term: "" }];
    }
    const words = this.#terms.wordsIn(text);
    let position = 0;
    for (let word; (word = words.next()) !== undefined;) {
      if (this.#stopWords.has(word)) continue;
      const term = this.#termMatching(word, field);
      const { start, end } = words;
      if (term !== undefined) matches.push({ start, end, position, term });
      position++;
    }
    return matches;
  }

  #termMatching(word: string, field: TextField): string | undefined {
    const applies = ({ fields }: TermNode): boolean =>
      fields?.includes(field) ?? true;
    const terms: string[] = [];
    this.#terms.addTermsOf(word, field, terms);
    return terms.find((term) => this.#exact.get(term)?.some(applies)) ??
      this.#patterns
        .find((node) => applies(node) && matchesPattern(node.pattern, word))
        ?.pattern.text;
  }
}
