/** Groups of words that match each other. */

import { normalize } from "../../base/words.ts";

/** The IDs of each normalized word's groups. */
export type Synonyms = ReadonlyMap<string, readonly string[]>;

/** Returns a copy in which the words also belong to a group. */
export function withSynonyms(
  synonyms: Synonyms,
  group: string,
  words: readonly string[],
): Synonyms {
  const result = new Map(synonyms);
  for (const word of words.map(normalize)) {
    const groups = result.get(word) ?? [];
    if (!groups.includes(group)) result.set(word, [...groups, group]);
  }
  return result;
}
