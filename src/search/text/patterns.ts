/** Matches single words against patterns, for words that are not in an index. */

import type { ByteString } from "../../base/byte_string.ts";
import type { TermPattern } from "../model/query.ts";

/** As in `asm/search/patterns.ts`, a character ends early if it lacks continuation bytes. */
const CHARACTER =
  /[\xc0-\xdf][\x80-\xbf]?|[\xe0-\xef][\x80-\xbf]{0,2}|[\xf0-\xff][\x80-\xbf]{0,3}|[^]/g;
const WILDCARD_PART = new RegExp(String.raw`\\?(?:${CHARACTER.source})`, "g");

function charactersOf(bytes: ByteString): ByteString[] {
  return bytes.match(CHARACTER) ?? [];
}

/** Whether the Levenshtein distance of two words, in characters, is at most `distance`. */
export function isWithinDistance(
  first: string,
  second: string,
  distance: number,
): boolean {
  // A character has at most four bytes.
  if (Math.abs(first.length - second.length) > 4 * distance) return false;
  const a = charactersOf(first);
  const b = charactersOf(second);
  const visit = (i: number, j: number, edits: number): boolean => {
    while (i < a.length && a[i] === b[j]) i++, j++;
    if (i === a.length || j === b.length) {
      return a.length - i + b.length - j <= edits;
    }
    return edits > 0 && (visit(i + 1, j + 1, edits - 1) ||
      visit(i + 1, j, edits - 1) || visit(i, j + 1, edits - 1));
  };
  return visit(0, 0, distance);
}

/** Greedy matching, which backtracks to the last star only. */
function matchesWildcard(wildcard: string, word: string): boolean {
  const parts = wildcard.match(WILDCARD_PART) ?? [];
  const text = charactersOf(word);
  let [part, star, resume] = [0, -1, 0];
  for (let at = 0; at < text.length;) {
    const wanted = parts[part];
    if (wanted === "*") {
      [star, resume] = [part++, at];
    } else if (
      wanted === "?" || wanted?.replace(/^\\(?=.)/s, "") === text[at]
    ) {
      part++;
      at++;
    } else if (star < 0) return false;
    else [part, at] = [star + 1, ++resume];
  }
  return parts.slice(part).every((rest) => rest === "*");
}

export function matchesPattern(pattern: TermPattern, word: string): boolean {
  switch (pattern.kind) {
    case "exact":
      return word === pattern.text;
    case "prefix":
      return word.startsWith(pattern.text);
    case "suffix":
      return word.endsWith(pattern.text);
    case "infix":
      return word.includes(pattern.text);
    case "wildcard":
      return matchesWildcard(pattern.text, word);
    case "fuzzy":
      return isWithinDistance(pattern.text, word, pattern.distance);
  }
}
