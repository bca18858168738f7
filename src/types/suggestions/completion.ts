/**
 * Finds the best completions of a prefix. The sorted texts are walked as a trie with a
 * Levenshtein automaton: once the start of a text decides whether it matches, all texts
 * with that start are taken or skipped together.
 */

import type { Core } from "../../core/mod.ts";
import { foldCase } from "../../base/words.ts";

/** The score of a text that equals the prefix. */
const EXACT_SCORE = 2 ** 31;

export interface Completion {
  readonly rank: number;
  readonly score: number;
}

/** The characters of UTF-8, by their first bytes, so that none is the start of another. */
function charactersOf(bytes: string): string[] {
  return bytes.match(
    /[\xf0-\xff].{3}|[\xe0-\xef].{2}|[\xc0-\xdf].|[^\xc0-\xff]/gs,
  ) ?? [];
}

/** The least edit distance between a prefix and a start of a text. */
interface StartMatch {
  /** More than the limit if the text does not match. */
  readonly distance: number;
  /** The start of the text that decided it; undefined if a longer text might differ. */
  readonly start: string | undefined;
}

function matchStart(
  prefix: readonly string[],
  text: string,
  limit: number,
): StartMatch {
  let row = [0, ...prefix.map((_, index) => index + 1)];
  let distance = Math.min(prefix.length, limit + 1);
  let at = 0;
  while (Math.min(...row) < distance) {
    const character = text[at] < "\x80"
      ? text[at]
      : charactersOf(text.slice(at, at + 4))[0];
    if (!character || !text.startsWith(character, at)) {
      return { distance, start: undefined };
    }
    const folded = foldCase(character);
    const next = [row[0] + 1];
    prefix.forEach((wanted, i) => {
      const replaced = row[i] + (wanted === folded ? 0 : 1);
      next.push(Math.min(replaced, row[i + 1] + 1, next[i] + 1));
    });
    row = next;
    distance = Math.min(distance, row[prefix.length]);
    at += character.length;
  }
  return { distance, start: text.slice(0, at) };
}

/** The rank behind all texts that begin with `start`. */
function rankBehind(core: Core, entry: number, start: string): number {
  const kept = start.replace(/\xff+$/, "");
  if (kept === "") return core.x.suggestionsCount(entry);
  const last = String.fromCharCode(kept.charCodeAt(kept.length - 1) + 1);
  const ptr = core.putText(kept.slice(0, -1) + last);
  return core.x.suggestionRank(entry, ptr, kept.length);
}

/** At most `count` completions within an edit distance: the best first, equals by text. */
export function complete(
  core: Core,
  entry: number,
  prefixText: string,
  distanceMax: number,
  count: number,
): Completion[] {
  const { x } = core;
  const prefix = charactersOf(prefixText).map(foldCase);
  const best: Completion[] = [];
  let least = -Infinity;
  const keepBest = (): void => {
    best.sort((a, b) => b.score - a.score || 0).splice(count);
    if (best.length === count) least = best[count - 1].score;
  };
  const offer = (rank: number, score: number): void => {
    if (best.push({ rank, score }) >= 2 * count) keepBest();
  };
  for (let rank = 0; rank < x.suggestionsCount(entry);) {
    const first = x.suggestionAt(entry, rank);
    const text = core.text(
      x.suggestionText(first),
      x.suggestionTextLength(first),
    );
    const { distance, start } = matchStart(prefix, text, distanceMax);
    const end = start === undefined ? rank + 1 : rankBehind(core, entry, start);
    const factor = Math.exp(-2 * distance);
    if (distance === 0 && text === start) {
      offer(rank++, EXACT_SCORE);
    }
    while (distance <= distanceMax) {
      rank = x.suggestionNextRelevant(
        entry,
        rank,
        end,
        prefix.length,
        least / factor,
      );
      if (rank === end) break;
      const member = x.suggestionAt(entry, rank);
      offer(rank++, x.suggestionRelevance(member, prefix.length) * factor);
    }
    rank = end;
  }
  keepBest();
  return best;
}
