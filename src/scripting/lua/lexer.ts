/** Tokens of Lua 5.1, with PUC Lua's error messages. */

import { untilNul } from "../../base/byte_string.ts";
import { interned } from "./latin1.ts";
import { textToNumber } from "./number_text.ts";
import { chunkId } from "./chunk_id.ts";

/**
 * A reserved word, a symbol, or any other single character, as it is spelled. The rest
 * are `<name>`, `<number>`, `<string>` and `<eof>`, as messages call them.
 */
export type Token = string;

/** Each word as V8's own copy, which the parser compares by address. */
const WORDS: ReadonlyMap<string, Token> = new Map(
  (
    "and break do else elseif end false for function if in local nil not or " +
    "repeat return then true until while"
  ).split(" ").map((word) => [word, interned(word)]),
);
const LONG_SYMBOLS: readonly Token[] = ["...", "..", "==", "<=", ">=", "~="];

/** As in PUC Lua's lexer, longer than in other messages. */
const SOURCE_NAME_BYTES_MAX = 80;
const NAME = /[A-Za-z_][A-Za-z_0-9]*/y;
const NUMERAL = /[0-9.]+(?:[Ee][+-]?)?[A-Za-z0-9_]*/y;
const ESCAPES: Readonly<Record<string, string>> = {
  ...{ a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" },
};

/** Thrown by the lexer, the parser and the code generator. */
export class SyntaxProblem {
  constructor(readonly message: string) {}
}

export class Lexer {
  /** The current token. */
  token: Token = "";
  /** The name or string, or the number, that it is. */
  text = "";
  number = 0;
  /** Where reading has come to; beyond the current token there may be a look-ahead. */
  line = 1;
  /** Of the token before the current one. */
  lastLine = 1;
  #position = 0;
  /** Text of the token read last, for messages. */
  #raw = "";
  #ahead: { token: Token; text: string; number: number } | null = null;

  constructor(readonly source: string, readonly chunkName: string) {}

  next(): void {
    this.lastLine = this.line;
    if (this.#ahead === null) {
      this.token = this.#read();
      return;
    }
    ({ token: this.token, text: this.text, number: this.number } = this.#ahead);
    this.#ahead = null;
  }

  /** The token after the current one. */
  peek(): Token {
    const { text, number } = this;
    const token = this.#read();
    this.#ahead = { token, text: this.text, number: this.number };
    this.text = text;
    this.number = number;
    return token;
  }

  /** Fails, naming the current token. */
  fail(message: string): never {
    return this.failNear(message, this.token);
  }

  /** Fails without naming a token. */
  failPlain(message: string): never {
    throw new SyntaxProblem(`${this.#where()} ${message}`);
  }

  failNear(message: string, token: Token): never {
    const isText = token === "<name>" || token === "<string>" ||
      token === "<number>";
    // A zero byte is no token to Lua 5.1: nothing is printed of it.
    if (token === "\0") return this.failPlain(message);
    const near = isText ? untilNul(this.#raw) : tokenText(token);
    throw new SyntaxProblem(`${this.#where()} ${message} near '${near}'`);
  }

  #where(): string {
    return `${chunkId(this.chunkName, SOURCE_NAME_BYTES_MAX)}:${this.line}:`;
  }

  #read(): Token {
    const { source } = this;
    for (;;) {
      const position = this.#position;
      if (position >= source.length) return "<eof>";
      const code = source.charCodeAt(position);
      if (code === 10 || code === 13) this.#newLine();
      else if (code === 32 || (code >= 9 && code <= 12)) this.#position++;
      else if (code === 45 && source.charCodeAt(position + 1) === 45) {
        this.#comment();
      } else return this.#readToken(code);
    }
  }

  #readToken(code: number): Token {
    const { source } = this;
    const next = source.charCodeAt(this.#position + 1);
    if (isNameStart(code)) return this.#readName();
    if (isDigit(code) || (code === 46 && isDigit(next))) {
      return this.#readNumber();
    }
    if (code === 34 || code === 39) return this.#readString(code);
    if (code === 91 && (next === 91 || next === 61)) return this.#readBracket();
    const position = this.#position;
    const long = next === 46 || next === 61
      ? LONG_SYMBOLS.find((each) => source.startsWith(each, position))
      : undefined;
    const symbol = long ?? source[position];
    this.#position += symbol.length;
    return symbol;
  }

  #readName(): Token {
    NAME.lastIndex = this.#position;
    const name = NAME.exec(this.source)![0];
    this.#position += name.length;
    this.#raw = name;
    const word = WORDS.get(name);
    if (word !== undefined) return word;
    this.text = name;
    return "<name>";
  }

  #readNumber(): Token {
    NUMERAL.lastIndex = this.#position;
    const numeral = NUMERAL.exec(this.source)![0];
    this.#position += numeral.length;
    this.#raw = numeral;
    const value = textToNumber(numeral);
    if (value === undefined) this.failNear("malformed number", "<number>");
    this.number = value;
    return "<number>";
  }

  /** Skips a line end: `\n`, `\r`, `\r\n` or `\n\r`. */
  #newLine(): void {
    const first = this.source.charCodeAt(this.#position++);
    const second = this.source.charCodeAt(this.#position);
    if ((second === 10 || second === 13) && second !== first) this.#position++;
    this.line++;
  }

  #comment(): void {
    const { source } = this;
    this.#position += 2;
    if (source.charCodeAt(this.#position) === 91) {
      const level = this.#bracketLevel(this.#position);
      if (level >= 0) {
        this.#readLong(level, "unfinished long comment");
        return;
      }
    }
    while (this.#position < source.length) {
      const code = source.charCodeAt(this.#position);
      if (code === 10 || code === 13) break;
      this.#position++;
    }
  }

  /** How many `=` stand between the two brackets that begin here, or -1. */
  #bracketLevel(position: number): number {
    const { source } = this;
    const bracket = source.charCodeAt(position);
    let end = position + 1;
    while (source.charCodeAt(end) === 61) end++;
    return source.charCodeAt(end) === bracket ? end - position - 1 : -1;
  }

  #readBracket(): Token {
    const level = this.#bracketLevel(this.#position);
    if (level < 0) {
      const end = /=*/y;
      end.lastIndex = this.#position + 1;
      this.#raw = `[${end.exec(this.source)![0]}`;
      this.failNear("invalid long string delimiter", "<string>");
    }
    this.text = this.#readLong(level, "unfinished long string");
    return "<string>";
  }

  /** Reads `[==[ … ]==]`; gives what is between. */
  #readLong(level: number, problem: string): string {
    const { source } = this;
    const opening = `[${"=".repeat(level)}[`;
    this.#position += opening.length;
    const first = source.charCodeAt(this.#position);
    if (first === 10 || first === 13) this.#newLine();
    let text = "";
    for (;;) {
      if (this.#position >= source.length) {
        this.failNear(problem, "<eof>");
      }
      const code = source.charCodeAt(this.#position);
      if (code === 10 || code === 13) {
        this.#newLine();
        text += "\n";
      } else if (code === 93 && this.#bracketLevel(this.#position) === level) {
        this.#position += level + 2;
        this.#raw = `${opening}${text}]${"=".repeat(level)}]`;
        return text;
      } else {
        text += source.charAt(this.#position++);
      }
    }
  }

  #readString(quote: number): Token {
    const { source } = this;
    const mark = String.fromCharCode(quote);
    let text = "";
    this.#position++;
    for (;;) {
      this.#raw = mark + text;
      if (this.#position >= source.length) {
        this.failNear("unfinished string", "<eof>");
      }
      const code = source.charCodeAt(this.#position);
      if (code === quote) break;
      if (code === 10 || code === 13) {
        this.failNear("unfinished string", "<string>");
      }
      if (code === 92) text += this.#readEscape(mark + text);
      else {
        // A whole run at once.
        const start = this.#position;
        while (isPlain(source.charCodeAt(++this.#position), quote)) { /* on */ }
        text += source.slice(start, this.#position);
      }
    }
    this.#position++;
    this.text = text;
    this.#raw = mark + text + mark;
    return "<string>";
  }

  #readEscape(before: string): string {
    const { source } = this;
    const code = source.charCodeAt(++this.#position);
    if (code !== code) return "";
    if (code === 10 || code === 13) {
      this.#newLine();
      return "\n";
    }
    if (!isDigit(code)) {
      const letter = source.charAt(this.#position++);
      return ESCAPES[letter] ?? letter;
    }
    const start = this.#position;
    while (
      this.#position < start + 3 && isDigit(source.charCodeAt(this.#position))
    ) {
      this.#position++;
    }
    const value = Number(source.slice(start, this.#position));
    if (value > 255) {
      this.#raw = before;
      this.failNear("escape sequence too large", "<string>");
    }
    return String.fromCharCode(value);
  }
}

function isPlain(code: number, quote: number): boolean {
  return code === code && code !== quote && code !== 92 && code !== 10 &&
    code !== 13;
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

function isNameStart(code: number): boolean {
  const letter = code | 32;
  return (letter >= 97 && letter <= 122) || code === 95;
}

/** How messages name a token. */
function tokenText(token: Token): string {
  const code = token.charCodeAt(0);
  return code < 32 || code === 127 ? `char(${code})` : token;
}
