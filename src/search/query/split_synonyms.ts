/**
 * Synonyms that an unspaced language splits into several words. A document is indexed by the
 * groups of single words only, so a query looks for the other members as phrases.
 */

import { SearchError } from "../model/errors.ts";
import type { Synonyms } from "../text/synonyms.ts";
import { wordsOfRun } from "../text/word_breaks.ts";
import { QUERY_TOKENS_MAX, SYNONYM_WORDS_MAX } from "./limits.ts";

type Phrase = readonly string[];

interface Group {
  readonly members: string[];
  /** The members of several words, from the first query that needs them. */
  phrases?: readonly Phrase[];
}

/** The groups by their IDs, for each version of an index's synonyms. */
const cache = new WeakMap<Synonyms, Map<string, Group>>();

function groupsOf(synonyms: Synonyms): Map<string, Group> {
  const groups = new Map<string, Group>();
  for (const [member, ids] of synonyms) {
    for (const id of ids) {
      groups.getOrInsert(id, { members: [] }).members.push(member);
    }
  }
  return groups;
}

/** Finds split synonyms for one query, and bounds the words that they add to it. */
export class SplitSynonyms {
  #wordsLeft = QUERY_TOKENS_MAX;

  constructor(readonly synonyms: Synonyms, readonly language: string) {}

  /** The words from `start` on that spell the longest synonym, or else the first alone. */
  longestAt(words: Phrase, start: number): Phrase {
    const found = words.slice(start, start + SYNONYM_WORDS_MAX);
    while (found.length > 1 && !this.synonyms.get(found.join(""))) found.pop();
    return found;
  }

  /** The other members of a text's groups that have several words. */
  phrasesFor(text: string): Phrase[] {
    const phrases = new Map<string, Phrase>();
    for (const id of this.synonyms.get(text) ?? []) {
      const group = cache.getOrInsertComputed(this.synonyms, groupsOf).get(id)!;
      group.phrases ??= group.members
        .map((member) => wordsOfRun(member, this.language))
        .filter(({ length }) => length > 1);
      for (const phrase of group.phrases) {
        this.#count(phrase);
        phrases.set(phrase.join(""), phrase);
      }
    }
    phrases.delete(text);
    return [...phrases.values()];
  }

  #count({ length }: Phrase): void {
    if ((this.#wordsLeft -= length) >= 0) return;
    throw new SearchError(
      `Query is too large: its synonyms have more than ${QUERY_TOKENS_MAX} words`,
      "LIMIT_OVER",
    );
  }
}
