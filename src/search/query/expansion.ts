/** Completes a parsed query: words gain their stems and synonyms, options become filters. */

import { lowerCase } from "../../base/byte_string.ts";
import { STEM_MARK, SYNONYM_MARK } from "../model/document.ts";
import { SearchError } from "../model/errors.ts";
import { isLanguage, type Stemmer, stemmerOf } from "../text/stemmer.ts";
import { soundOf } from "../text/phonetics.ts";
import { isUnspaced, wordsOfRun } from "../text/word_breaks.ts";
import { QUERY_DEPTH_MAX } from "./limits.ts";
import { tooDeep } from "./parser.ts";
import { geoFilter, numericFilter } from "./predicates.ts";
import { SplitSynonyms } from "./split_synonyms.ts";
import type { QueryOptions, Syntax, TermSyntax } from "./syntax.ts";

/**
 * A word matches itself, its synonym groups, its sound, the words with its stem, and the stem as a
 * word, which is indexed without a term for its stem.
 */
function expandWord(
  node: TermSyntax,
  { schema, synonyms, noStems }: QueryOptions,
  stemmer: Stemmer,
  isPhonetic: boolean | undefined,
): Syntax {
  const { pattern, fields, weight } = node;
  const children: TermSyntax[] = [{ ...node, weight: undefined }];
  const add = (text: string, fields: TermSyntax["fields"]): void => {
    children.push(exactTerm(text, "expansion", fields));
  };
  for (const id of synonyms.get(pattern.text) ?? []) {
    add(SYNONYM_MARK + id, fields);
  }
  const hasSounds = (fields ?? schema.fields).some((field) =>
    field.type === "TEXT" && field.isPhonetic
  );
  if (isPhonetic !== undefined && !hasSounds) {
    throw new SearchError("field does not support phonetics", "QUERY_BAD");
  }
  const sound = hasSounds && isPhonetic !== false ? soundOf(pattern.text) : "";
  if (sound !== "") add(sound, fields);
  const stemmed = fields?.filter((field) => field.isStemmed);
  if (stemmed?.length !== 0 && !noStems) {
    const term = stemmer.termOf(pattern.text);
    add(term || STEM_MARK + pattern.text, stemmed);
    if (term) add(term.slice(STEM_MARK.length), stemmed);
  }
  if (children.length === 1) return node;
  return { kind: "or", fields, weight, children };
}

function exactTerm(
  text: string,
  role: TermSyntax["role"],
  fields: TermSyntax["fields"],
): TermSyntax {
  return { kind: "term", role, fields, pattern: { kind: "exact", text } };
}

/** A run of characters stands for all of its words, and within quotes for their phrase. */
function segmented(
  node: TermSyntax,
  language: string,
  split: SplitSynonyms | undefined,
  expanded: (term: TermSyntax) => Syntax,
): Syntax {
  const { pattern: { kind, text }, fields, weight, role } = node;
  if (kind !== "exact") return node;
  const words = wordsOfRun(text, language);
  const all = (children: Syntax[]): Syntax =>
    children.length === 1
      ? children[0]
      : { kind: role === "word" ? "and" : "phrase", fields, children };
  const termOf = (word: string): Syntax =>
    expanded(exactTerm(word, role, fields));
  if (split === undefined || role !== "word") {
    return { ...all(words.map(termOf)), weight };
  }
  const children: Syntax[] = [];
  for (let at = 0; at < words.length;) {
    const unit = split.longestAt(words, at);
    const own = all(unit.map(termOf));
    const others = alternativesOf(unit, split, fields);
    children.push(
      others.length === 0
        ? own
        : { kind: "or", fields, children: [own, ...others] },
    );
    at += unit.length;
  }
  return { ...all(children), weight };
}

/** The synonyms of adjacent words that `expandWord` does not find. */
function alternativesOf(
  words: readonly string[],
  split: SplitSynonyms,
  fields: TermSyntax["fields"],
): Syntax[] {
  const text = words.join("");
  const termOf = (word: string): Syntax => exactTerm(word, "expansion", fields);
  const ids = words.length > 1 ? split.synonyms.get(text)! : [];
  return [
    ...ids.map((id) => termOf(SYNONYM_MARK + id)),
    ...split.phrasesFor(text).map((phrase): Syntax => ({
      kind: "phrase",
      fields,
      children: phrase.map(termOf),
    })),
  ];
}

/** Also bounds the depth, which attributes and dialect 1 raise without parentheses. */
export function expand(root: Syntax, options: QueryOptions): Syntax {
  const language = options.language === undefined
    ? options.schema.language
    : lowerCase(options.language);
  if (!isLanguage(language)) throw new SearchError("No such language");
  const stemmer = stemmerOf(language);
  const split = options.verbatim || options.synonyms.size === 0
    ? undefined
    : new SplitSynonyms(options.synonyms, language);
  const visit = (node: Syntax, depth: number, outer?: boolean): Syntax => {
    if (depth > QUERY_DEPTH_MAX) throw tooDeep(options);
    const { isPhonetic = outer } = node;
    if ("children" in node) {
      const children: Syntax[] = [];
      for (const each of node.children) {
        const child = visit(each, depth + 1, isPhonetic);
        if (node.kind === "phrase" && child.kind === "phrase") {
          for (const word of child.children) children.push(word);
        } else children.push(child);
      }
      return { ...node, children };
    }
    if (node.kind !== "term") return node;
    const expanded = (term: TermSyntax): Syntax =>
      term.role === "word" && !options.verbatim
        ? expandWord(term, options, stemmer, isPhonetic)
        : term;
    return isUnspaced(language)
      ? segmented(node, language, split, expanded)
      : expanded(node);
  };
  return visit(root, 1);
}

/** Intersects a query with its `FILTER`, `GEOFILTER` and `INKEYS` options. */
export function withFilters(root: Syntax, options: QueryOptions): Syntax {
  const { filters = [], geoFilters = [], inKeys } = options;
  if (filters.length + geoFilters.length === 0 && !inKeys) return root;
  const children = [
    ...filters.map((words) => numericFilter(options, words)),
    ...geoFilters.map((words) => geoFilter(options, words)),
  ];
  if (inKeys) children.push({ kind: "keys", keys: inKeys });
  return { kind: "and", children: [...children, root] };
}
