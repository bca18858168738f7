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

/** The complements of those, for use within brackets. */
const COMPLEMENTS: Readonly<Record<string, string>> = {
  "\\D": "\\P{Nd}",
  "\\W": ["No", "Pd", "Ps", "Pe", "Pi", "Pf", "Po", "S", "Z", "C"]
    .map((category) => `\\p{${category}}`).join(""),
  "\\S":
    "0-8 e-1f 21-84 86-9f a1-167f 1681-1fff 200b-2027 202a-202e 2030-205e 2060-2fff 3001-10ffff"
      .replace(/(\w+) ?/g, "\\x{$1}"),
};

const ESCAPE_TOKEN =
  /\\(?:u[0-9A-Fa-f]{4}|U[0-9A-Fa-f]{8}|[xuUpP]\{[^}]*\}|Q[^]*?(?:\\E|$)|[^])/uy;
const FLAGS_TOKEN = /\(\?[a-zA-Z]*(?:-[a-zA-Z]+)?[:)]/y;
const CLASS_START = /\[\^?\]?/y;
const POSIX_CLASS = /\[:\^?\w+:\]/y;
/** What the flag `x` ignores. */
const BLANK = /\p{White_Space}|#[^\n]*/uy;
/** RE2 would take these for characters: the ends of words, and nested classes with their operations. */
const MISREAD = /\\[<>]|\\b\{[a-z]/y;
const MISREAD_IN_CLASS = /\[|&&|--|~~/y;

/**
 * The same pattern without the flags `x` and `u`, and with escapes that `fromRust` translates
 * exactly; undefined if it has a part that RE2 would read as something else.
 */
export function plainRust(pattern: string): string | undefined {
  let text = "";
  let isInClass = false;
  /** Whether `x` is on, for the pattern and for each open group. */
  const verbose = [false];
  for (
    let at = 0, token: string | undefined;
    at < pattern.length;
    at += token.length
  ) {
    const next = (part: RegExp) => matchAt(part, pattern, at);
    if (verbose.at(-1) && (token = next(BLANK))) continue;
    if (isInClass && (token = next(POSIX_CLASS))) text += token;
    else if (next(isInClass ? MISREAD_IN_CLASS : MISREAD)) return undefined;
    else if ((token = next(ESCAPE_TOKEN))) {
      text += plainEscape(token, isInClass);
    } else if (isInClass) {
      text += token = pattern[at];
      isInClass = token !== "]";
    } else if ((token = next(CLASS_START))) {
      text += token;
      isInClass = true;
    } else if ((token = next(FLAGS_TOKEN))) text += plainFlags(token, verbose);
    else {
      text += token = pattern[at];
      if (token === "(") verbose.push(verbose.at(-1)!);
      if (token === ")" && verbose.length > 1) verbose.pop();
    }
  }
  return text;
}

function plainEscape(escape: string, isInClass: boolean): string {
  if (/^\\[uU]\w/.test(escape)) return `\\x{${escape.slice(2)}}`;
  return isInClass && COMPLEMENTS[escape] || escape;
}

/** Notes what `(?flags)` or `(?flags:` says about `x`, and returns it with the flags that RE2 has. */
function plainFlags(token: string, verbose: boolean[]): string {
  const [on, off = ""] = token.slice(2, -1).split("-");
  const end = token.at(-1)!;
  const wasVerbose = end === ":" ? verbose.at(-1)! : verbose.pop()!;
  verbose.push(!off.includes("x") && (on.includes("x") || wasVerbose));
  const flags = `${on.replace(/[xu]/g, "")}-${off.replace("x", "")}`
    .replace(/-$/, "");
  return flags === "" && end === ")" ? "" : `(?${flags}${end}`;
}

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
