/**
 * Regular expressions of `ARGREP`: POSIX extended ones with the escapes that
 * Redis's library knows, written as RE2's. They are about bytes; letters of either
 * case are those of ASCII.
 */

import { LinearRegex } from "../../../base/linear_regex.ts";

/** An expression that is none; the message is the error reply. */
export class RegexError extends Error {}

/** An expression that is not valid, in the words of Redis's library. */
export function invalid(reason: string): RegexError {
  return new RegexError(`ERR invalid regular expression: ${reason}`);
}

/** Times that a part may be repeated. */
const REPEATS_MAX = 255;

/** Escapes that stand for one character, or for a class. */
const ESCAPES: Readonly<Record<string, string>> = {
  t: "\\t",
  n: "\\n",
  r: "\\r",
  f: "\\f",
  a: "\\a",
  e: "\\x{1b}",
  w: "[0-9A-Za-z_]",
  W: "[^0-9A-Za-z_]",
  s: "[[:space:]]",
  S: "[^[:space:]]",
  d: "[0-9]",
  D: "[^0-9]",
  // The ends of a text are ends of a word, whatever stands there.
  b: "(?:\\b|^|$)",
  B: "\\B",
  // These see the frames of bytes.
  "<": "(?:(?m:^)\\b)",
  ">": "(?:\\b(?m:$))",
};
/** The escapes that match between bytes. */
const ASSERTIONS = "bB<>";

/**
 * RE2 does not tell the beginning of a word from its end, but it does so for lines. For `\<` and
 * `\>`, each byte of the text is therefore framed by two letters, or by line feeds if it is no
 * part of a word.
 */
function framed(text: string): string {
  return text.replace(
    /(\w)|[^]/g,
    (byte, word) => word ? `w${byte}w` : `\n${byte}\n`,
  );
}

/** A compiled expression, and how a text is given to it. */
export interface PosixRegex {
  readonly regex: LinearRegex;
  /** As `LinearRegex.test`. */
  test(text: string): boolean | undefined;
}

const CLASSES: ReadonlySet<string> = new Set([
  ...["alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower"],
  ...["print", "punct", "space", "upper", "xdigit"],
]);

/** Compiles an expression, a byte string. @throws RegexError */
export function compilePosix(
  pattern: string,
  ignoresCase: boolean,
): PosixRegex {
  if (pattern === "") {
    throw new RegexError("ERR regular expression is empty");
  }
  const plain = new Translation(pattern, ignoresCase, false);
  const source = plain.run();
  const regex = LinearRegex.compile(
    plain.needsFrames
      ? `(?s)^(?:...)*?(?:${new Translation(pattern, ignoresCase, true).run()})`
      : source,
  );
  if (regex === null) throw invalid("Out of memory");
  if (!plain.needsFrames) return { regex, test: (text) => regex.test(text) };
  return {
    regex,
    test: (text) =>
      regex.canTest(3 * text.length) ? regex.test(framed(text)) : undefined,
  };
}

/** A character as RE2 has it anywhere. */
function literal(character: string): string {
  return /[0-9A-Za-z]/.test(character)
    ? character
    : `\\x{${character.charCodeAt(0).toString(16)}}`;
}

function isLetter(character: string): boolean {
  return /[A-Za-z]/.test(character);
}

/** The same letter in the other case. */
function otherCase(letter: string): string {
  return String.fromCharCode(letter.charCodeAt(0) ^ 32);
}

/** The part of a range that letters have, in the other case. */
function otherCases(first: string, last: string): string {
  let text = "";
  for (const [from, to] of ["az", "AZ"]) {
    const start = first > from ? first : from;
    const end = last < to ? last : to;
    if (start <= end) {
      text += `${otherCase(start)}-${otherCase(end)}`;
    }
  }
  return text;
}

/** A pattern on its way to RE2's syntax. */
class Translation {
  /** Whether the pattern has `\<` or `\>`. */
  needsFrames = false;
  readonly #hasFrames: boolean;
  readonly #pattern: string;
  #at = 0;
  #ignoresCase: boolean;
  /** The part that is translated; its last atom may be repeated. */
  #text = "(?s)";
  #atomStart = -1;
  #groups = 0;
  /** The greatest number of a group that is referred to. */
  #reference = -1;
  /** Open groups: where each begins, and whether case counts around it. */
  readonly #open: { readonly start: number; readonly ignoresCase: boolean }[] =
    [];

  constructor(pattern: string, ignoresCase: boolean, hasFrames: boolean) {
    this.#hasFrames = hasFrames;
    this.#pattern = pattern;
    this.#ignoresCase = ignoresCase;
  }

  run(): string {
    while (this.#at < this.#pattern.length) this.#step();
    if (this.#open.length > 0) throw invalid("Missing ')'");
    if (this.#reference > this.#groups) {
      throw invalid("Invalid back reference");
    }
    if (this.#reference < 0) return this.#text;
    // No linear time would do for them.
    throw new RegexError(
      "ERR regular expression backreferences are not supported",
    );
  }

  #step(): void {
    const character = this.#pattern[this.#at++];
    switch (character) {
      case "|":
        this.#text += "|";
        this.#atomStart = -1;
        return;
      case "(":
        return this.#openGroup();
      case ")":
        return this.#open.length > 0 ? this.#closeGroup() : this.#letter(")");
      case "[":
        return this.#byte(this.#bracket());
      case ".":
        return this.#byte(character);
      case "^":
      case "$":
        return this.#atom(character);
      case "*":
      case "+":
      case "?":
        return this.#repeat(character);
      case "{":
        return this.#repeat(this.#bounds());
      case "\\":
        return this.#escape();
    }
    this.#letter(character);
  }

  #atom(text: string): void {
    this.#atomStart = this.#text.length;
    this.#text += text;
  }

  /** An atom that matches one byte. */
  #byte(text: string): void {
    this.#atom(this.#hasFrames ? `.${text}.` : text);
  }

  #letter(character: string): void {
    const isBoth = this.#ignoresCase && isLetter(character);
    this.#byte(
      isBoth ? `[${character}${otherCase(character)}]` : literal(character),
    );
  }

  // ------------------------------------------------------------ repetitions

  #repeat(operator: string): void {
    const next = this.#pattern[this.#at];
    if (next === "*" || next === "+") {
      throw invalid("Invalid use of repetition operators");
    }
    // Whether it is as short as can be does not matter to whether it matches.
    if (next === "?") this.#at++;
    const start = this.#atomStart < 0 ? this.#text.length : this.#atomStart;
    const atom = this.#text.slice(start);
    this.#text = this.#text.slice(0, start);
    this.#atom(`(?:${atom})${operator}`);
  }

  /** Numbers in braces, the first of which is behind us. */
  #bounds(): string {
    const match = /^(\d*)(,?)(\d*)(.?)/s.exec(this.#pattern.slice(this.#at))!;
    const [all, least, comma, most, end] = match;
    const [from, to] = [Number(least), Number(most)];
    if (comma !== "" && most !== "" && from > to) {
      throw invalid("Invalid contents of {}");
    }
    if (from > REPEATS_MAX || to > REPEATS_MAX) {
      throw invalid(
        `Maximum repetition in {} larger than ${REPEATS_MAX}`,
      );
    }
    if (end === "") throw invalid("Missing '}'");
    if (end !== "}" || all === "}") {
      throw invalid("Invalid contents of {}");
    }
    this.#at += all.length;
    return `{${from}${comma}${most === "" ? "" : to}}`;
  }

  // ----------------------------------------------------------------- groups

  #openGroup(): void {
    const start = this.#text.length;
    this.#open.push({ start, ignoresCase: this.#ignoresCase });
    this.#text += "(?:";
    this.#atomStart = -1;
    if (this.#pattern[this.#at] === "?") this.#options();
    else this.#groups++;
  }

  /** `(?:`, `(?i)` and their like; what they say holds up to the end of the group around. */
  #options(): void {
    const match = /^\?([irU]*)(?:-([irU]*))?([:)])/.exec(
      this.#pattern.slice(this.#at),
    );
    if (match === null) throw invalid("Invalid regexp");
    const [all, on, off = "", end] = match;
    this.#at += all.length;
    if (end === ")") {
      const { start } = this.#open.pop()!;
      this.#text = this.#text.slice(0, start);
    }
    if (on.includes("i")) this.#ignoresCase = true;
    if (off.includes("i")) this.#ignoresCase = false;
  }

  #closeGroup(): void {
    const { start, ignoresCase } = this.#open.pop()!;
    this.#text += ")";
    this.#atomStart = start;
    this.#ignoresCase = ignoresCase;
  }

  // ---------------------------------------------------------------- escapes

  #escape(): void {
    const character = this.#pattern[this.#at++];
    if (character === undefined) throw invalid("Trailing backslash");
    if (Object.hasOwn(ESCAPES, character)) {
      this.needsFrames ||= character === "<" || character === ">";
      return ASSERTIONS.includes(character)
        ? this.#atom(ESCAPES[character])
        : this.#byte(ESCAPES[character]);
    }
    if (character >= "0" && character <= "9") {
      this.#reference = Math.max(this.#reference, Number(character));
      return this.#atom("(?:)");
    }
    if (character === "x") return this.#byte(this.#hexadecimal());
    if (character === "Q") return this.#quoted();
    this.#byte(literal(character));
  }

  #hexadecimal(): string {
    const rest = this.#pattern.slice(this.#at);
    const match = /^(?:\{([0-9A-Fa-f]{0,8})\}|([0-9A-Fa-f]{0,2}))/.exec(rest)!;
    if (match[1] === undefined && rest[0] === "{") {
      throw invalid("Missing '}'");
    }
    this.#at += match[0].length;
    const code = parseInt(match[1] || match[2] || "0", 16);
    // There is no such byte.
    return code > 255
      ? "[^\\x{0}-\\x{10ffff}]"
      : literal(String.fromCharCode(code));
  }

  /** Everything up to `\E`, as it is. */
  #quoted(): void {
    const end = this.#pattern.indexOf("\\E", this.#at);
    const stop = end < 0 ? this.#pattern.length : end;
    for (const character of this.#pattern.slice(this.#at, stop)) {
      this.#letter(character);
    }
    this.#at = end < 0 ? stop : end + 2;
  }

  // ---------------------------------------------------------------- brackets

  /** The characters between brackets, the first of which is behind us. */
  #bracket(): string {
    const isNegated = this.#pattern[this.#at] === "^";
    if (isNegated) this.#at++;
    const start = this.#at;
    let text = "";
    for (;;) {
      const character = this.#pattern[this.#at];
      if (character === undefined) throw invalid("Missing ']'");
      if (character === "]" && this.#at > start) break;
      text += this.#bracketItem(character, start);
    }
    this.#at++;
    return `[${isNegated ? "^" : ""}${text}]`;
  }

  #bracketItem(first: string, start: number): string {
    const pattern = this.#pattern;
    const next = pattern[this.#at + 1];
    const last = pattern[this.#at + 2];
    if (next === "-" && last !== undefined && last !== "]") {
      if (first > last) throw invalid("Invalid character range");
      this.#at += 3;
      const others = this.#ignoresCase ? otherCases(first, last) : "";
      return `${literal(first)}-${literal(last)}${others}`;
    }
    if (first === "[" && (next === "." || next === "=")) {
      throw invalid("Unknown collating element");
    }
    if (first === "[" && next === ":") return this.#className();
    if (
      first === "-" && next !== undefined && next !== "]" && this.#at > start
    ) throw invalid("Invalid character range");
    this.#at++;
    const hasOther = this.#ignoresCase && isLetter(first);
    return literal(first) + (hasOther ? otherCase(first) : "");
  }

  #className(): string {
    const start = this.#at + 2;
    const end = this.#pattern.indexOf(":", start);
    const name = end < 0 ? "" : this.#pattern.slice(start, end);
    if (!CLASSES.has(name)) {
      throw invalid("Unknown character class name");
    }
    this.#at = end + 2;
    const isCase = name === "lower" || name === "upper";
    return `[:${isCase && this.#ignoresCase ? "alpha" : name}:]`;
  }
}
