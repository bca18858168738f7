/** What the workloads of paged hashes and paged sets share. */

import type { PlainValue } from "../_support/mod.ts";
import type { SeededRandom } from "../_support/random.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";

/** A time that no test reaches, in ms. */
export const FAR_MS = 4_000_000_000_000;

/** A field or member: an integer, a short text, or one longer than a page. */
export function name(random: SeededRandom): string {
  const number = random.integer(0, 150);
  if (number === 0) return "";
  if (number % 50 === 0) return `${"long".repeat(60)}${number}`;
  return number % 3 === 0 ? `${number}` : `name:${number}`;
}

export function names(random: SeededRandom, most = 6): string[] {
  return Array.from({ length: random.integer(1, most) }, () => name(random));
}

/** Names after a word and their count, as in `FIELDS 2 a b`. */
export function listed(random: SeededRandom, word: string): string[] {
  const list = names(random, 12);
  return [word, `${list.length}`, ...list];
}

/** One of a few deadlines, so that many are equal; at times one that has passed. */
export function deadline(random: SeededRandom): string {
  return `${random.chance(0.1) ? 1000 : FAR_MS + random.integer(0, 5)}`;
}

export function condition(random: SeededRandom): string[] {
  return random.pick([[], [], ["NX"], ["XX"], ["GT"], ["LT"]]);
}

/** A command that works on a key of any type. */
export function generic(
  random: SeededRandom,
  key: string,
  other: string,
): Command {
  return random.pick([
    ["COPY", key, other, "REPLACE"],
    ["RENAME", key, other],
    ["DEL", key],
    ["UNLINK", key],
    ["PEXPIREAT", key, `${FAR_MS}`],
    ["PERSIST", key],
    ["TYPE", key],
  ]);
}

/** The groups of `size` elements of an array, in an order that both engines share. */
export function sorted(reply: PlainValue, size = 1): string[] {
  const items = reply as PlainValue[];
  return Array.from(
    { length: items.length / size },
    (_, i) => JSON.stringify(items.slice(i * size, (i + 1) * size)),
  ).sort();
}
