/** Regular expressions of filters. */

import { LinkedMap } from "../../base/linked_map.ts";
import { LinearRegex, parsingSteps } from "../../base/linear_regex.ts";
import { CHARACTERS_A_STEP, REGEX_LENGTH_MAX } from "../limits.ts";
import { JsonLimitError } from "../problems.ts";
import type { JsonWork } from "../work.ts";
import { firstRegex, mayMatchDifferently } from "./first_regex.ts";
import { fromIRegexp, fromRust, type RegexKind } from "./regex_syntax.ts";

const CACHE_MAX = 64;
/** By kind and pattern; null for those that are not valid. */
const cache = new LinkedMap<LinearRegex | null>(0);

/**
 * Whether a text matches; no text matches a pattern that is not valid.
 *
 * @throws JsonLimitError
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
  if (expression === null) return false;
  const matches = expression.test(text);
  if (matches === undefined) {
    throw new JsonLimitError("ERR text too long for the regular expression");
  }
  work.step(expression.lastSteps);
  return matches;
}

/** The command has run before, perhaps elsewhere: no limit applies. */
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
  const name = `${kind} ${pattern}`;
  let expression = cache.get(name);
  if (expression === undefined) {
    expression = compile(kind, pattern, work);
    if (cache.size >= CACHE_MAX) cache.delete(cache.oldest!);
    cache.set(name, expression);
  }
  return expression;
}

function compile(
  kind: RegexKind,
  pattern: string,
  work: JsonWork,
): LinearRegex | null {
  const source = kind === "contains" ? fromRust(pattern) : fromIRegexp(pattern);
  work.step(parsingSteps(source ?? pattern));
  if (source === undefined) return null;
  const expression = LinearRegex.compile(
    kind === "match" ? `\\A(?:${source})\\z` : source,
  );
  work.step(expression?.compilingSteps ?? 0);
  return expression;
}
