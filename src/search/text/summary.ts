/** Marks the matches in a text, and cuts out the fragments around them. */

import { isSeparator } from "../../base/words.ts";

/** Matches that are at most this many words apart share a fragment. */
const FRAGMENT_GAP_MAX = 8;
/** The estimate by which a length in words becomes one in bytes. */
const WORD_BYTES = 6;
/** The first bytes, in UTF-8, of U+3000 to U+9FFF and of full-width punctuation. */
const IDEOGRAPH_LEADS = /[\xe3-\xe9\xef]/;
const SPACES = /[\t-\r ]+/g;

/** A word of a text that matches the query. */
export interface Match {
  readonly start: number;
  readonly end: number;
  /** The number of words before it, without stop words. */
  readonly position: number;
  /** The term of the query that it matches. */
  readonly term: string;
}

export type Tags = readonly [open: string, close: string];

/** `FRAGS`, `LEN` and `SEPARATOR`. */
export interface SummaryOptions {
  readonly fragments: number;
  readonly words: number;
  readonly separator: string;
}

type Fragment = Match[];

/** A part of a text, with tags around the matches, which all lie in it. */
export function marked(
  text: string,
  matches: readonly Match[],
  [open, close]: Tags,
  from = 0,
  to = text.length,
): string {
  let result = "";
  for (const { start, end } of matches) {
    result += text.slice(from, start) + open + text.slice(start, end) + close;
    from = end;
  }
  return result + text.slice(from, to);
}

/** The fragments with the most distinct terms, in the order of the text. */
function bestFragments(matches: readonly Match[], count: number): Fragment[] {
  const fragments: Fragment[] = [];
  matches.forEach((match, index) => {
    const gap = match.position - (matches[index - 1]?.position ?? -Infinity);
    if (gap > FRAGMENT_GAP_MAX) fragments.push([]);
    fragments.at(-1)!.push(match);
  });
  return fragments
    .map((each) => ({
      each,
      score: new Set(each.map(({ term }) => term)).size,
    }))
    .sort((a, b) => b.score - a.score)
    .slice(0, count)
    .map(({ each }) => each)
    .sort((a, b) => a[0].start - b[0].start);
}

/** The offset at which the character that has the byte at `at` begins. */
function characterStart(text: string, at: number): number {
  while (at > 0 && (text.charCodeAt(at) & 0xc0) === 0x80) at--;
  return at;
}

/** Chinese and Japanese have no separators, and may be cut before any character. */
function isIdeograph(text: string, at: number): boolean {
  return IDEOGRAPH_LEADS.test(text.charAt(characterStart(text, at)));
}

/** Moves from an offset towards another, past one word and the separators next to it. */
function skipWord(text: string, from: number, to: number): number {
  if (isIdeograph(text, from)) return from;
  const step = from < to ? 1 : -1;
  while (from !== to && !isSeparator(text, from)) from += step;
  while (from !== to && isSeparator(text, from)) from += step;
  return from;
}

/** The beginning of a text, which stands for one without matches. */
export function leadOf(text: string, options: SummaryOptions): string {
  const bytes = (options.words * options.fragments + 1) * WORD_BYTES;
  const lead = text.slice(0, characterStart(text, bytes)).replace(SPACES, " ");
  let end = lead.length;
  if (bytes < text.length && !isIdeograph(text, bytes)) {
    while (end > 0 && !isSeparator(lead, end - 1)) end--;
  }
  return lead.slice(0, end).replace(/ $/, "");
}

/** As in RediSearch, the context of a fragment loses its outermost words, which may be cut. */
export function summaryOf(
  text: string,
  matches: readonly Match[],
  tags: Tags,
  options: SummaryOptions,
): string {
  const fragments = bestFragments(matches, options.fragments);
  return fragments.map((fragment, index) => {
    const [first, last] = [fragment[0], fragment.at(-1)!];
    const wordsWithin = last.position - first.position + 1 - fragment.length;
    let [from, to] = [first.start, last.end];
    if (options.words > wordsWithin) {
      const bytes = Math.floor((options.words - wordsWithin) / 2) * WORD_BYTES;
      const earliest = fragments[index - 1]?.at(-1)?.end ?? 0;
      const latest = fragments[index + 1]?.[0].start ?? text.length - 1;
      from = skipWord(text, Math.max(from - bytes, earliest), from);
      from = Math.max(characterStart(text, from), earliest);
      if (latest >= to) {
        const end = skipWord(text, Math.min(to + bytes, latest), to) + 1;
        to = Math.max(characterStart(text, end), to);
      }
    }
    return marked(text, fragment, tags, from, to).replace(SPACES, " ") +
      options.separator;
  }).join("");
}
