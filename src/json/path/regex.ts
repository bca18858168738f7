/** Regular expressions of filters. */

import { LinkedMap } from "../../base/linked_map.ts";
import {
  LinearRegex,
  nestsTooDeeply,
  parsingSteps,
} from "../../base/linear_regex.ts";
import { CHARACTERS_A_STEP, REGEX_LENGTH_MAX } from "../limits.ts";
import { JsonLimitError, JsonPathError } from "../problems.ts";
import type { JsonWork } from "../work.ts";
import { firstRegex, mayMatchDifferently } from "./first_regex.ts";
import {
  fromIRegexp,
  fromRust,
  plainRust,
  type RegexKind,
} from "./regex_syntax.ts";

const CACHE_MAX = 64;
/** By kind, origin and pattern; null for those that are not valid. */
const cache = new LinkedMap<LinearRegex | null>(0);

/**
 * Whether a text matches.
 *
 * @throws JsonLimitError, JsonPathError
 */
export function isMatch(
  kind: RegexKind,
  text: string,
  pattern: string,
  work: JsonWork,
): boolean {
  if (work.isReplay) return isMatchInReplay(kind, text, pattern, work);
  if (pattern.length > REGEX_LENGTH_MAX) {
    throw new JsonLimitError("ERR regular expression too long");
  }
  work.step(1 + pattern.length / CHARACTERS_A_STEP);
  const expression = compiled(kind, pattern, work);
  if (expression === null) {
    throw new JsonPathError(
      `ERR invalid or unsupported regular expression ${
        JSON.stringify(pattern)
      }`,
    );
  }
  const matches = expression.test(text);
  if (matches === undefined) {
    throw new JsonLimitError("ERR text too long for the regular expression");
  }
  work.step(expression.lastSteps);
  return matches;
}

/** The command has run before, perhaps elsewhere: no limit applies, and an invalid pattern matches nothing. */
function isMatchInReplay(
  kind: RegexKind,
  text: string,
  pattern: string,
  work: JsonWork,
): boolean {
  const { ambiguity } = work;
  const expression = compiled(kind, pattern, work);
  const matches = expression?.test(text, Infinity) ?? false;
  if (ambiguity === undefined) return matches;
  const first = firstRegex(kind, pattern);
  const isSame = first === null || expression === null
    ? first === null && !matches
    : !mayMatchDifferently(kind, pattern, text);
  if (isSame) return matches;
  // Only a pattern that JavaScript's engine has run before is known to end in it.
  const result = ambiguity.isFirstRelease
    ? first?.test(text) ?? false
    : matches;
  if (!ambiguity.isFirstRelease || result !== matches) {
    ambiguity.report("regular expressions in paths have changed");
  }
  return result;
}

function compiled(
  kind: RegexKind,
  pattern: string,
  work: JsonWork,
): LinearRegex | null {
  const name = `${kind} ${+work.isReplay} ${work.semantics} ${pattern}`;
  let expression = cache.get(name);
  if (expression === undefined) {
    expression = compile(kind, pattern, work);
    if (cache.size >= CACHE_MAX) cache.delete(cache.oldest!);
    cache.set(name, expression);
  }
  return expression;
}

function containsSource(pattern: string, work: JsonWork): string | undefined {
  const plain = work.semantics < 3 ? undefined : plainRust(pattern);
  // What is refused to clients has run as RE2 reads it.
  if (plain === undefined) return work.isReplay ? fromRust(pattern) : undefined;
  return fromRust(plain);
}

function compile(
  kind: RegexKind,
  pattern: string,
  work: JsonWork,
): LinearRegex | null {
  const source = kind === "contains"
    ? containsSource(pattern, work)
    : fromIRegexp(pattern);
  work.step(parsingSteps(source ?? pattern));
  if (source === undefined) return null;
  const whole = kind === "match" ? `\\A(?:${source})\\z` : source;
  const expression = LinearRegex.compile(whole);
  // A log may have such a pattern from an engine without this limit, where it has matched.
  if (expression === null && work.isReplay && nestsTooDeeply(whole)) {
    throw new JsonLimitError("ERR regular expression nests too deeply");
  }
  work.step(expression?.compilingSteps ?? 0);
  return expression;
}
