import { lowerCase } from "../base/byte_string.ts";

/** A pattern with more segments after a star than this matches nothing. */
const SEGMENTS_MAX = 1000;

/** The result of an atom that does not match, instead of the index after it. */
const MISMATCH = -1;

const enum Code {
  Star = 42,
  QuestionMark = 63,
  SetStart = 91,
  Backslash = 92,
}

/**
 * Matches a byte string against a glob pattern: `*`, `?`, `[a-z]`, `[^a]`, and `\` to
 * take the next character as it is. This is the algorithm of asm/base/glob.ts, for code
 * that has no core.
 *
 * @example
 * ```ts
 * import { globMatches } from "./glob_match.ts";
 * import { assert } from "../base/assert.ts";
 *
 * assert(globMatches("max*", "maxmemory"));
 * assert(globMatches("MAX*", "maxmemory", { ignoreCase: true }));
 * assert(!globMatches("max?", "maxmemory"));
 * ```
 */
export function globMatches(
  pattern: string,
  text: string,
  options: { ignoreCase?: boolean } = {},
): boolean {
  if (text === "") return pattern === "";
  if (options.ignoreCase) {
    return globMatches(lowerCase(pattern), lowerCase(text));
  }
  let at = 0;
  let segmentCount = 0;
  let segment = 0;
  let segmentPlace = 0;
  for (let place = 0; place < text.length;) {
    const atom = afterStars(pattern, at);
    if (atom > at) {
      if (atom === pattern.length) break;
      if (++segmentCount > SEGMENTS_MAX) return false;
      segment = atom;
      segmentPlace = place;
    }
    at = afterAtom(pattern, atom, text.charCodeAt(place++));
    if (at !== MISMATCH) continue;
    if (segmentCount === 0) return false;
    at = segment;
    place = ++segmentPlace;
  }
  return afterStars(pattern, at) === pattern.length;
}

function afterStars(pattern: string, at: number): number {
  while (at < pattern.length && pattern.charCodeAt(at) === Code.Star) at++;
  return at;
}

/** Returns the index after the atom at `at` if that matches the byte, or MISMATCH. */
function afterAtom(pattern: string, at: number, byte: number): number {
  if (at === pattern.length) return MISMATCH;
  let atom = pattern.charCodeAt(at++);
  if (atom === Code.SetStart) return afterSet(pattern, at, byte);
  if (atom === Code.QuestionMark) return at;
  if (atom === Code.Backslash && at < pattern.length) {
    atom = pattern.charCodeAt(at++);
  }
  return atom === byte ? at : MISMATCH;
}

/** `afterAtom` for the set whose content starts at `start`. A single member is a range of one. */
function afterSet(pattern: string, start: number, byte: number): number {
  const { length } = pattern;
  const isComplement = pattern[start] === "^";
  let isMember = false;
  let at = isComplement ? start + 1 : start;
  while (at < length && pattern[at] !== "]") {
    const first = pattern[at] === "\\" && at + 1 < length ? at + 1 : at;
    const isRange = first === at && at + 2 < length && pattern[at + 1] === "-";
    const last = isRange ? at + 2 : first;
    // The ends of a range may come in either order.
    isMember ||=
      (byte - pattern.charCodeAt(first)) * (byte - pattern.charCodeAt(last)) <=
      0;
    at = last + 1;
  }
  return isMember === isComplement ? MISMATCH : Math.min(at + 1, length);
}
