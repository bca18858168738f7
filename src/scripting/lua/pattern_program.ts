/**
 * Compiles a Lua 5.1 pattern into a list of instructions, which patterns.ts runs.
 *
 * An instruction is compiled when a match first reaches it, because Lua reports a
 * malformed item only then. Patterns have no alternatives and no repeated groups, so the
 * compiler knows which capture each parenthesis and back reference belongs to.
 */

import { untilNul } from "../../base/byte_string.ts";
import {
  addAll,
  addRange,
  ALL_BYTES,
  type ByteSet,
  complementOf,
  emptySet,
  ESCAPED,
  SINGLE,
} from "./byte_sets.ts";
import { libraryError } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { work } from "./interrupt.ts";
import { interned } from "./latin1.ts";
import { allocate } from "./meter.ts";

const CAPTURES_MAX = 32;
const INSTRUCTION_BYTES = 256;
const CACHED_LENGTH_MAX = 256;
const CACHED_MAX = 256;
/** Caching costs more than compiling, and scripts build patterns that they use once. So only one in so many misses is cached. */
const MISSES_PER_ENTRY = 31;
/** V8 makes a substring of this length refer to its parent, which a cache must not keep alive. */
const SLICE_LENGTH_MIN = 13;
/** More than the length of any string. */
const UNBOUNDED = 2 ** 30 - 1;

/** Characters that stand for themselves, of which the last has no quantifier. */
const LITERAL = /[^$()%.[*+?-]+(?![*+?-])/y;

type Operation =
  /** Matches `text`. */
  | "literal"
  /** Matches `min` to `max` bytes of `set`, the most first. */
  | "greedy"
  /** Matches any number of bytes of `set`, the fewest first. */
  | "lazy"
  /** `%f` with `set`, and `%b` with the two characters of `text`. */
  | ("frontier" | "balanced")
  /** These record or read `capture`. */
  | ("open" | "close" | "position" | "reference")
  /** Matches at the end of the text. */
  | "end"
  /** Completes the match. */
  | "accept";

/** All operations share one shape, which keeps the matcher's loop monomorphic. */
export class Instruction {
  text = "";
  set: ByteSet = ALL_BYTES;
  min = 1;
  max = 1;
  capture = 0;

  constructor(readonly operation: Operation) {}
}

export class Program {
  /** The instructions that are compiled so far, and the captures among them. */
  readonly instructions: Instruction[] = [];
  captureCount = 0;
  readonly isAnchored: boolean;
  readonly #source: string;
  #position: number;
  /** One bit for each capture that is open at the position. */
  #open = 0;

  /** A NUL ends the pattern. A leading `^` is an ordinary character unless `canAnchor`. */
  constructor(pattern: string, canAnchor: boolean) {
    this.#source = untilNul(pattern);
    this.isAnchored = canAnchor && pattern.startsWith("^");
    this.#position = this.isAnchored ? 1 : 0;
  }

  /** Compiles one more instruction. After an error, the program is unchanged. */
  extend(state: LuaState): Instruction {
    allocate(INSTRUCTION_BYTES);
    const source = this.#source;
    const at = this.#position;
    if (at === source.length) return this.#emit("accept", at);
    LITERAL.lastIndex = at;
    if (LITERAL.test(source)) {
      return this.#emitText("literal", at, LITERAL.lastIndex);
    }
    switch (source[at]) {
      case "(":
        return this.#opening(state, at + 1);
      case ")":
        return this.#closing(state, at + 1);
      case "%":
        return this.#escape(state, at + 2);
      case ".":
        return this.#repetition(ALL_BYTES, at + 1);
      case "[": {
        const end = bracketEnd(state, source, at);
        return this.#repetition(bracketSet(state, source, at, end), end + 1);
      }
    }
    return source[at] === "$" && at + 1 === source.length
      ? this.#emit("end", at + 1)
      : this.#repetition(SINGLE[source.charCodeAt(at)], at + 1);
  }

  /** Appends an instruction whose source ends before `next`. */
  #emit(operation: Operation, next: number, capture = 0): Instruction {
    const instruction = new Instruction(operation);
    instruction.capture = capture;
    this.instructions.push(instruction);
    this.#position = next;
    return instruction;
  }

  #emitText(operation: Operation, start: number, next: number): Instruction {
    const instruction = this.#emit(operation, next);
    instruction.text = this.#source.slice(start, next);
    return instruction;
  }

  /** Compiles a set with the quantifier at `next`, if there is one. */
  #repetition(set: ByteSet, next: number): Instruction {
    const mark = this.#source.charAt(next);
    const isUnbounded = mark === "*" || mark === "+" || mark === "-";
    const isQuantified = isUnbounded || mark === "?";
    const instruction = this.#emit(
      mark === "-" ? "lazy" : "greedy",
      isQuantified ? next + 1 : next,
    );
    instruction.set = set;
    if (isUnbounded) instruction.max = UNBOUNDED;
    if (isQuantified && mark !== "+") instruction.min = 0;
    return instruction;
  }

  #opening(state: LuaState, next: number): Instruction {
    const capture = this.captureCount;
    if (capture === CAPTURES_MAX) libraryError(state, "too many captures");
    this.captureCount++;
    if (this.#source[next] === ")") {
      return this.#emit("position", next + 1, capture);
    }
    this.#open |= 1 << capture;
    return this.#emit("open", next, capture);
  }

  #closing(state: LuaState, next: number): Instruction {
    if (this.#open === 0) libraryError(state, "invalid pattern capture");
    const innermost = 31 - Math.clz32(this.#open);
    this.#open ^= 1 << innermost;
    return this.#emit("close", next, innermost);
  }

  /** Compiles an item that starts with a `%` and the character before `next`. */
  #escape(state: LuaState, next: number): Instruction {
    const source = this.#source;
    const name = source[next - 1] ??
      libraryError(state, "malformed pattern (ends with '%')");
    if (name >= "0" && name <= "9") {
      const capture = Number(name) - 1;
      const isClosed = capture >= 0 && capture < this.captureCount &&
        (this.#open & 1 << capture) === 0;
      if (!isClosed) libraryError(state, "invalid capture index");
      return this.#emit("reference", next, capture);
    }
    if (name === "b") {
      if (next + 2 > source.length) libraryError(state, "unbalanced pattern");
      return this.#emitText("balanced", next, next + 2);
    }
    if (name !== "f") {
      return this.#repetition(ESCAPED[name.charCodeAt(0)], next);
    }
    if (source[next] !== "[") {
      libraryError(state, "missing '[' after '%f' in pattern");
    }
    const end = bracketEnd(state, source, next);
    const set = bracketSet(state, source, next, end);
    const instruction = this.#emit("frontier", end + 1);
    instruction.set = set;
    return instruction;
  }
}

/** Finds the `]` for the `[` at `start`: the first that follows a member and an even number of `%`. */
function bracketEnd(state: LuaState, source: string, start: number): number {
  let end = source[start + 1] === "^" ? start + 2 : start + 1;
  while ((end = source.indexOf("]", end + 1)) >= 0) {
    let escapes = 0;
    while (source[end - escapes - 1] === "%") escapes++;
    if (escapes % 2 === 0) return end;
  }
  return libraryError(state, "malformed pattern (missing ']')");
}

/** The set that is written between the brackets at `start` and `end`. */
function bracketSet(
  state: LuaState,
  source: string,
  start: number,
  end: number,
): ByteSet {
  const isComplement = source[start + 1] === "^";
  const set = emptySet();
  for (let at = start + (isComplement ? 2 : 1); at < end; at++) {
    work(state, 1);
    if (source[at] === "%") addAll(set, ESCAPED[source.charCodeAt(++at)]);
    else {
      const low = source.charCodeAt(at);
      if (at + 2 < end && source[at + 1] === "-") at += 2;
      addRange(set, low, source.charCodeAt(at));
    }
  }
  return isComplement ? complementOf(set) : set;
}

const programs = new Map<string, Program>();
let misses = 0;

/** The program of a pattern. Those of short patterns are shared. */
export function programOf(pattern: string, canAnchor: boolean): Program {
  if (pattern.length > CACHED_LENGTH_MAX || !canAnchor && pattern[0] === "^") {
    return new Program(pattern, canAnchor);
  }
  let program = programs.get(pattern);
  if (program === undefined) {
    misses = (misses + 1) % MISSES_PER_ENTRY;
    if (misses !== 0) return new Program(pattern, canAnchor);
    if (programs.size === CACHED_MAX) programs.clear();
    if (pattern.length >= SLICE_LENGTH_MIN) pattern = interned(pattern);
    programs.set(pattern, program = new Program(pattern, canAnchor));
  }
  return program;
}
