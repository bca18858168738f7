/**
 * Splits a line into arguments, and quotes one, in the syntax of redis.conf.
 * All texts are byte strings.
 */

import { untilNul } from "../base/byte_string.ts";
const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  b: "\b",
  a: "\x07",
};

/** Only these four spaces end a word, though \v and \f are skipped before one. */
const PLAIN = /[^ \t\n\r"']*/.source;
/** The closing quote follows an even number of backslashes. */
const DOUBLE_QUOTED = /"(.*?(?<!\\)(?:\\\\)*)"/.source;
/** The only escape is `\'`. */
const SINGLE_QUOTED = /'(.*?)(?<!\\)'/.source;
const ARGUMENT = new RegExp(
  `(?![ \t-\r]|$)(${PLAIN})(?:${DOUBLE_QUOTED}|${SINGLE_QUOTED})?(.?)`,
  "gs",
);

function unescaped(text: string): string {
  return text.replace(
    /\\(?:x([\da-fA-F]{2})|(.))/gs,
    (_, hex, char) =>
      hex ? String.fromCharCode(parseInt(hex, 16)) : ESCAPES[char] ?? char,
  );
}

/**
 * Splits `line` at white space, honouring quotes. `null` if quotes are
 * unbalanced, or a closing quote is followed by something other than a space.
 *
 * @example
 * ```ts
 * import { splitArguments } from "./split_arguments.ts";
 * import assert from "node:assert/strict";
 *
 * assert.deepEqual(splitArguments(`set "a b" '\\x00' "\\x41"`), ["set", "a b", "\\x00", "A"]);
 * assert.equal(splitArguments(`"unbalanced`), null);
 * ```
 */
export function splitArguments(line: string): string[] | null {
  const result: string[] = [];
  for (const match of untilNul(line).matchAll(ARGUMENT)) {
    const [, plain, double = "", single = "", next] = match;
    if (/[^ \t-\r]/.test(next)) return null;
    result.push(plain + unescaped(double) + single.replaceAll("\\'", "'"));
  }
  return result;
}

const QUOTED: Readonly<Record<string, string>> = {
  "\\": "\\\\",
  '"': '\\"',
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\x07": "\\a",
  "\b": "\\b",
};

/** All but printable ASCII, and of that the quote and the backslash. */
const UNQUOTED = /[^ !#-[\]-~]/g;

/** Quotes an argument so that {@linkcode splitArguments} gives it back. */
export function quoteArgument(argument: string): string {
  // MONITOR does so with every value, which may be long.
  const escaped = argument.replace(
    UNQUOTED,
    (char) =>
      QUOTED[char] ?? `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
  return `"${escaped}"`;
}
