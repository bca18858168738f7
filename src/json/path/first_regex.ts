/**
 * Regular expressions of filters as the first release ran them, with JavaScript's
 * engine. They serve to replay its logs, and never run for a client: they backtrack.
 */

import { fromIRegexp, type RegexKind } from "./regex_syntax.ts";

const LEADING_FLAGS = /^\(\?([imsu]+)\)/;
/** Not taken in an I-Regexp: characters beyond the BMP, and a class of all. */
const REFUSED = /[\ud800-\udfff]|(?<!\\)\[\^\]/;

const CACHE_MAX = 64;
const cache = new Map<string, RegExp | null>();

/** The expression of the first release; null if the pattern was not valid there. */
export function firstRegex(kind: RegexKind, pattern: string): RegExp | null {
  const name = `${kind} ${pattern}`;
  let expression = cache.get(name);
  if (expression === undefined) {
    if (cache.size >= CACHE_MAX) cache.clear();
    cache.set(name, expression = compile(kind, pattern));
  }
  return expression;
}

function compile(kind: RegexKind, pattern: string): RegExp | null {
  try {
    if (kind === "contains") {
      const [prefix = "", flags = ""] = LEADING_FLAGS.exec(pattern) ?? [];
      const unique = [...new Set(`${flags}u`)].join("");
      return new RegExp(pattern.slice(prefix.length), unique);
    }
    const source = fromIRegexp(pattern);
    if (source === undefined || REFUSED.test(pattern)) return null;
    const isWhole = kind === "match" && !hasAnchor(pattern);
    return new RegExp(isWhole ? `^(?:${source})$` : source, "u");
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** With an anchor at either end, `match` looked for a part of the text only. */
function hasAnchor(pattern: string): boolean {
  return pattern.startsWith("^") || pattern.endsWith("$");
}

/** Read differently by the two: escapes of code points, empty classes, categories without case. */
const READ_DIFFERENTLY = /\\u|\[\^?\]|^\(\?\w*i.*\\[pP]/s;
/** Classes that are ASCII in one engine and Unicode in the other. */
const CLASS = /\\[bdsw]/i;
const BEYOND_ASCII = /[\v\x80-\uffff]/;
/** JavaScript has more ends of lines than the line feed. */
const ABOUT_LINES = /[.^$]/;
const OTHER_LINE_END = /[\r\u2028\u2029]/;

/**
 * Whether a pattern that is valid for both engines may match a text in one and not in
 * the other. It errs towards true, and runs neither.
 */
export function mayMatchDifferently(
  kind: RegexKind,
  pattern: string,
  text: string,
): boolean {
  if (kind !== "contains") return kind === "match" && hasAnchor(pattern);
  return READ_DIFFERENTLY.test(pattern) ||
    CLASS.test(pattern) && BEYOND_ASCII.test(text) ||
    ABOUT_LINES.test(pattern) && OTHER_LINE_END.test(text);
}
