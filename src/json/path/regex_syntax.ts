/** Regular expressions as paths have them, in the syntax of RE2. */

/**
 * `=~` looks for a part that matches, in Rust's syntax, as do the functions
 * `search`, and `match` for the whole text, in that of RFC 9485.
 */
export type RegexKind = "contains" | "match" | "search";

// ------------------------------------------------- Rust's library `regex`

/** A class in brackets, or an escape. */
const RUST_PART =
  /\[\^?\]?(?:\[:\^?\w+:\]|\\[^]|[^\]\\])*\]|\\(?:[uU](?:[0-9A-Fa-f]{4,8}|\{[0-9A-Fa-f]+\})|[^])/gu;
const RUST_ESCAPE = /\\(?:[uU](?:[0-9A-Fa-f]{4,8}|\{[0-9A-Fa-f]+\})|[^])/gu;

/** Classes that Rust means for all of Unicode, RE2 for ASCII only. */
const UNICODE_CLASSES: Readonly<Record<string, string>> = {
  d: "\\p{Nd}",
  w: "\\p{L}\\p{M}\\p{Nd}\\p{Nl}\\p{Pc}",
  s: "\\x{9}-\\x{d} \\x{85}\\p{Z}",
};

/** A pattern of Rust's library `regex`, as far as RE2 has the like. */
export function fromRust(pattern: string): string {
  return pattern.replace(
    RUST_PART,
    (part) =>
      part[0] === "["
        ? part.replace(RUST_ESCAPE, (escape) => fromRustEscape(escape, true))
        : fromRustEscape(part, false),
  );
}

function fromRustEscape(escape: string, isInClass: boolean): string {
  if (escape.length > 2) return `\\x{${escape.replace(/[^0-9A-Fa-f]/g, "")}}`;
  const letter = escape[1].toLowerCase();
  if (!Object.hasOwn(UNICODE_CLASSES, letter)) return escape;
  const isNegated = letter !== escape[1];
  if (!isInClass) {
    return `[${isNegated ? "^" : ""}${UNICODE_CLASSES[letter]}]`;
  }
  // A class within a class cannot be negated as a whole.
  return isNegated ? escape : UNICODE_CLASSES[letter];
}

// ------------------------------------------------------- I-Regexp, RFC 9485

const CATEGORY =
  "\\\\[pP]\\{(?:L[lmotu]?|M[cen]?|N[dlo]?|P[cdefios]?|Z[lps]?|S[ckmo]?|C[cfno]?)\\}";
const ESCAPE = "\\\\[()*+\\-.?[-^nrt{|}]";
const CLASS_CHARACTER = `(?:[^\\-[-\\]]|${ESCAPE})`;
const CLASS_PART = `(?:${CLASS_CHARACTER}(?:-${CLASS_CHARACTER})?|${CATEGORY})`;
const ATOM = new RegExp(
  `[^()*+.?[-\\]{|}]|\\.|${ESCAPE}|${CATEGORY}|\\[\\^?(?:-|${CLASS_PART})${CLASS_PART}*-?\\]`,
  "uy",
);
const QUANTIFIER = /(?:[*+?]|\{\d+(?:,\d*)?\})?/y;

/** An I-Regexp; undefined if it is none. */
export function fromIRegexp(pattern: string): string | undefined {
  let text = "";
  let depth = 0;
  for (let at = 0; at < pattern.length;) {
    const character = pattern[at];
    if (character === "(" || character === "|") {
      if (character === "(") depth++;
      text += character;
      at++;
      continue;
    }
    let piece: string | undefined = character;
    if (character === ")") depth--;
    else piece = matchAt(ATOM, pattern, at);
    if (piece === undefined || depth < 0) return undefined;
    const quantifier = matchAt(QUANTIFIER, pattern, at + piece.length)!;
    text += (piece === "." ? "[^\\n\\r]" : piece) + quantifier;
    at += piece.length + quantifier.length;
  }
  return depth === 0 ? text : undefined;
}

function matchAt(
  expression: RegExp,
  text: string,
  at: number,
): string | undefined {
  expression.lastIndex = at;
  return expression.exec(text)?.[0];
}
