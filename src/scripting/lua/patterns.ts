/** Lua 5.1's pattern matching. A NUL ends a pattern; `%z` stands for it in one. */

import { untilNul } from "../../base/byte_string.ts";
import { libraryError } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { isDue } from "./interrupt.ts";
import { spend } from "./meter.ts";

const CAPTURES_MAX = 32;
const UNFINISHED = -1;
const POSITION = -2;
const ESCAPE = 37;
/** Characters that do not stand for themselves, and those that make the one before them optional. */
const SPECIAL = "^$*+?.([%-)";
const OPTIONAL = "*?-";
/** Steps that trying an item of a pattern counts for. */
const STEPS = 4;

/** Given by {@linkcode Matcher.run} when it is time to ask whether the script may go on. */
export const PAUSED = -2;

/** Results of an attempt besides the end of the match. */
const FAILED = -1;
const UNDECIDED = -3;

/** One capture: where it begins, and its length or one of the above. */
interface Capture {
  start: number;
  length: number;
}

/**
 * Alternatives to try when the rest of the pattern does not match: four numbers on a
 * stack, of which this is the last. There is at most one an item of the pattern.
 */
const enum Retry {
  /** `x*`: one repetition less. First place, repetitions, where the pattern goes on. */
  Shorter,
  /** `x-`: one repetition more. Place, item, end of the item. */
  Longer,
  /** `x?`: without it. Place, where the pattern goes on. */
  Without,
  /** The capture opened last is none. */
  Open,
  /** A capture, given by its index, is not finished. */
  Close,
}

/**
 * Matches a pattern at one place after another. It has a stack of its own, so
 * that it can pause: some patterns take exponential time.
 */
export class Matcher {
  level = 0;
  /** The place that is being tried. */
  first = 0;
  readonly isAnchored: boolean;
  readonly #captures: Capture[] = [];
  readonly #pattern: string;
  /** The character that each match begins with, if there is one. */
  #literal: string;
  readonly #retries: number[] = [];
  /** Numbers in use of the above. */
  #top = 0;
  /** Where it has come to in the text and in the pattern. */
  #start = 0;
  #position = 0;

  /** `state` is the one whose errors they are: an iterator may be called from several. */
  constructor(
    public state: LuaState,
    readonly text: string,
    pattern: string,
  ) {
    this.isAnchored = false;
    this.#pattern = untilNul(pattern);
    this.#literal = literalStart(this.#pattern);
  }

  /** The same with a leading `^` understood. */
  static anchored(state: LuaState, text: string, pattern: string): Matcher {
    if (!pattern.startsWith("^")) return new Matcher(state, text, pattern);
    const matcher = new Matcher(state, text, pattern.slice(1));
    (matcher as { isAnchored: boolean }).isAnchored = true;
    matcher.#literal = "";
    return matcher;
  }

  /**
   * Makes ready for a match that begins at `first`; if none can begin there,
   * and the pattern is not anchored, at the next place where one can.
   */
  begin(first: number): void {
    if (this.#literal !== "" && first < this.text.length) {
      const next = this.text.indexOf(this.#literal, first);
      first = next < 0 ? this.text.length : next;
    }
    this.first = first;
    this.level = 0;
    this.#top = 0;
    this.#start = first;
    this.#position = 0;
  }

  /** Where the match ends, -1 if there is none, or {@linkcode PAUSED}: then it is to be called again. */
  run(): number {
    for (;;) {
      if (isDue(STEPS)) return PAUSED;
      const end = this.#match(this.#start, this.#position);
      if (end >= 0) return end;
      if (end === FAILED && !this.#retry()) return -1;
    }
  }

  #later(a: number, b: number, c: number, retry: Retry): void {
    const retries = this.#retries;
    const top = this.#top;
    retries[top] = a;
    retries[top + 1] = b;
    retries[top + 2] = c;
    retries[top + 3] = retry;
    this.#top = top + 4;
  }

  #goOn(start: number, position: number): number {
    this.#start = start;
    this.#position = position;
    return UNDECIDED;
  }

  /** Goes back to the last place where something else can be tried, if there is one. */
  #retry(): boolean {
    const retries = this.#retries;
    for (let top = this.#top; top > 0; top = this.#top) {
      const a = retries[top - 4];
      const b = retries[top - 3];
      const c = retries[top - 2];
      switch (retries[top - 1]) {
        case Retry.Shorter:
          if (b === 0) break;
          retries[top - 3] = b - 1;
          this.#goOn(a + b - 1, c);
          return true;
        case Retry.Longer:
          if (!this.#matchesOne(a, b, c)) break;
          retries[top - 4] = a + 1;
          this.#goOn(a + 1, c + 1);
          return true;
        case Retry.Without:
          this.#top = top - 4;
          this.#goOn(a, b);
          return true;
        case Retry.Open:
          this.level--;
          break;
        case Retry.Close:
          this.#captures[a].length = UNFINISHED;
      }
      this.#top = top - 4;
    }
    return false;
  }

  /** How many values {@linkcode capture} has, the whole match counting when there is no capture. */
  captureCount(wholeCounts: boolean): number {
    return this.level === 0 && wholeCounts ? 1 : this.level;
  }

  /** A capture: text, or a position. */
  capture(index: number, start: number, end: number): string | number {
    if (index >= this.level) {
      if (index === 0) return this.text.slice(start, end);
      return libraryError(this.state, "invalid capture index");
    }
    const capture = this.#captures[index];
    if (capture.length === POSITION) return capture.start + 1;
    if (capture.length === UNFINISHED) {
      return libraryError(this.state, "unfinished capture");
    }
    return this.text.slice(capture.start, capture.start + capture.length);
  }

  /** A character of the pattern; 0 at its end. */
  #at(position: number): number {
    return position < this.#pattern.length
      ? this.#pattern.charCodeAt(position)
      : 0;
  }

  /** Up to the next choice. Gives where the match ends, FAILED, or UNDECIDED. */
  #match(start: number, position: number): number {
    for (;;) {
      switch (this.#at(position)) {
        case 0:
          return start;
        case 40:
          return this.#at(position + 1) === 41
            ? this.#openCapture(start, position + 2, POSITION)
            : this.#openCapture(start, position + 1, UNFINISHED);
        case 41:
          return this.#closeCapture(start, position + 1);
        case 36:
          if (this.#at(position + 1) === 0) {
            return start === this.text.length ? start : FAILED;
          }
          break;
        case ESCAPE: {
          const next = this.#at(position + 1);
          if (next === 98) {
            start = this.#balance(start, position + 2);
            if (start < 0) return FAILED;
            position += 4;
            continue;
          }
          if (next === 102) {
            const end = this.#frontier(start, position + 2);
            if (end < 0) return FAILED;
            position = end;
            continue;
          }
          if (next >= 48 && next <= 57) {
            start = this.#backReference(start, next);
            if (start < 0) return FAILED;
            position += 2;
            continue;
          }
        }
      }
      const end = this.#classEnd(position);
      const suffix = this.#at(end);
      if (suffix === 42) return this.#longest(start, position, end);
      if (suffix === 45) {
        this.#later(start, position, end, Retry.Longer);
        return this.#goOn(start, end + 1);
      }
      const matches = this.#matchesOne(start, position, end);
      if (suffix === 43) {
        return matches ? this.#longest(start + 1, position, end) : FAILED;
      }
      if (suffix === 63) {
        if (matches) {
          this.#later(start, end + 1, 0, Retry.Without);
          return this.#goOn(start + 1, end + 1);
        }
        position = end + 1;
        continue;
      }
      if (!matches) return FAILED;
      start++;
      position = end;
    }
  }

  /** Where the item that begins at `position` ends. */
  #classEnd(position: number): number {
    const code = this.#at(position++);
    if (code === ESCAPE) {
      if (this.#at(position) === 0) {
        libraryError(this.state, "malformed pattern (ends with '%')");
      }
      return position + 1;
    }
    if (code !== 91) return position;
    if (this.#at(position) === 94) position++;
    do {
      const each = this.#at(position);
      if (each === 0) {
        libraryError(this.state, "malformed pattern (missing ']')");
      }
      position++;
      if (each === ESCAPE && this.#at(position) !== 0) position++;
    } while (this.#at(position) !== 93);
    return position + 1;
  }

  #matchesOne(start: number, position: number, end: number): boolean {
    if (start >= this.text.length) return false;
    const code = this.text.charCodeAt(start);
    const kind = this.#pattern.charCodeAt(position);
    switch (kind) {
      case 46:
        return true;
      case ESCAPE:
        return isInClass(code, this.#at(position + 1));
      case 91:
        return this.#isInSet(code, position, end - 1);
    }
    return kind === code;
  }

  /** `end` is the closing bracket. */
  #isInSet(code: number, position: number, end: number): boolean {
    let isPositive = true;
    if (this.#at(position + 1) === 94) {
      isPositive = false;
      position++;
    }
    while (++position < end) {
      const each = this.#at(position);
      if (each === ESCAPE) {
        position++;
        if (isInClass(code, this.#at(position))) return isPositive;
      } else if (this.#at(position + 1) === 45 && position + 2 < end) {
        position += 2;
        if (each <= code && code <= this.#at(position)) return isPositive;
      } else if (each === code) return isPositive;
    }
    return !isPositive;
  }

  #longest(start: number, position: number, end: number): number {
    let count = 0;
    while (this.#matchesOne(start + count, position, end)) count++;
    spend(count);
    if (count > 0) this.#later(start, count, end + 1, Retry.Shorter);
    return this.#goOn(start + count, end + 1);
  }

  #openCapture(start: number, position: number, length: number): number {
    const { level } = this;
    if (level >= CAPTURES_MAX) libraryError(this.state, "too many captures");
    this.#captures[level] = { start, length };
    this.level = level + 1;
    this.#later(0, 0, 0, Retry.Open);
    return this.#goOn(start, position);
  }

  #closeCapture(start: number, position: number): number {
    let index = this.level - 1;
    while (index >= 0 && this.#captures[index].length !== UNFINISHED) index--;
    if (index < 0) libraryError(this.state, "invalid pattern capture");
    const capture = this.#captures[index];
    capture.length = start - capture.start;
    this.#later(index, 0, 0, Retry.Close);
    return this.#goOn(start, position);
  }

  #balance(start: number, position: number): number {
    const open = this.#at(position);
    const close = this.#at(position + 1);
    if (open === 0 || close === 0) {
      libraryError(this.state, "unbalanced pattern");
    }
    const { text } = this;
    if (start >= text.length || text.charCodeAt(start) !== open) return -1;
    let depth = 1;
    for (let index = start + 1; index < text.length; index++) {
      const code = text.charCodeAt(index);
      if (code === close) {
        if (--depth > 0) continue;
        spend(index - start);
        return index + 1;
      } else if (code === open) depth++;
    }
    spend(text.length - start);
    return -1;
  }

  /** Where the pattern goes on after a frontier that is at `start`, or -1. */
  #frontier(start: number, position: number): number {
    if (this.#at(position) !== 91) {
      libraryError(this.state, "missing '[' after '%f' in pattern");
    }
    const end = this.#classEnd(position);
    const before = start === 0 ? 0 : this.text.charCodeAt(start - 1);
    const after = start < this.text.length ? this.text.charCodeAt(start) : 0;
    return this.#isInSet(before, position, end - 1) ||
        !this.#isInSet(after, position, end - 1)
      ? -1
      : end;
  }

  #backReference(start: number, digit: number): number {
    const capture = this.#captures[digit - 49];
    const isKnown = digit >= 49 && digit - 49 < this.level &&
      capture.length !== UNFINISHED;
    if (!isKnown) libraryError(this.state, "invalid capture index");
    // As in C, the length of a position is no length.
    if (capture.length < 0) return -1;
    const text = this.text.slice(capture.start, capture.start + capture.length);
    spend(text.length >> 4);
    return this.text.startsWith(text, start) ? start + text.length : -1;
  }
}

/** The character that all matches of a pattern begin with, or nothing. */
function literalStart(pattern: string): string {
  const isLiteral = pattern.length > 0 &&
    !SPECIAL.includes(pattern.charAt(0)) &&
    (pattern.length === 1 || !OPTIONAL.includes(pattern.charAt(1)));
  return isLiteral ? pattern.charAt(0) : "";
}

/** Whether a character is in the class that a letter names; a capital one is its opposite. */
function isInClass(code: number, letter: number): boolean {
  const lower = letter | 32;
  let result: boolean;
  switch (lower) {
    case 97:
      result = isLetter(code);
      break;
    case 99:
      result = code < 32 || code === 127;
      break;
    case 100:
      result = isDigit(code);
      break;
    case 108:
      result = code >= 97 && code <= 122;
      break;
    case 112:
      result = code > 32 && code < 127 && !isLetter(code) && !isDigit(code);
      break;
    case 115:
      result = code === 32 || (code >= 9 && code <= 13);
      break;
    case 117:
      result = code >= 65 && code <= 90;
      break;
    case 119:
      result = isLetter(code) || isDigit(code);
      break;
    case 120:
      result = isDigit(code) || ((code | 32) >= 97 && (code | 32) <= 102);
      break;
    case 122:
      result = code === 0;
      break;
    default:
      return letter === code;
  }
  // `lower` is only right for letters.
  if (letter !== lower && letter + 32 !== lower) return letter === code;
  return letter === lower ? result : !result;
}

function isLetter(code: number): boolean {
  const lower = code | 32;
  return lower >= 97 && lower <= 122 && code < 128;
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}
