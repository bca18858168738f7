/**
 * Regular expressions that take time linear in the text, whatever they are: RE2's
 * way (decision 0025). Whoever lets clients search brings their syntax into RE2's.
 */

import { RE2JS, RE2JSException } from "re2js";
import { loadChunksOf } from "./lazy_code.ts";

/** Most instructions times characters of one match. */
const WORK_MAX = 2 ** 23;

/** The cost of the engine's operations in steps, of which about 2^24 take a second. */
const STEPS = {
  parse: 256,
  parsedCharacter: 8,
  unicodeClass: 1024,
  /** Without case, every character of a range is visited. */
  foldedRange: 2 ** 16,
  compiledInstruction: 32,
  match: 2,
  literalCharacter: 1 / 16,
  automatonCharacter: 1 / 3,
  state: 64,
  stateInstruction: 4,
  stateTransition: 1 / 8,
  simulatedInstruction: 1 / 2,
};

const UNICODE_CLASS = /\\p/gi;
const IGNORES_CASE = /\(\?\w*i/;
const WIDE_RANGE = /-(?:\\x\{\w{3}|[\u0100-\uffff])/g;

/** The steps of reading an expression, whether or not it is valid. */
export function parsingSteps(source: string): number {
  const count = (part: RegExp): number => source.match(part)?.length ?? 0;
  return STEPS.parse + source.length * STEPS.parsedCharacter +
    count(UNICODE_CLASS) * STEPS.unicodeClass +
    (IGNORES_CASE.test(source) ? count(WIDE_RANGE) * STEPS.foldedRange : 0);
}

/** Whether an expression is refused for having more than 250 groups within each other. */
export function nestsTooDeeply(source: string): boolean {
  try {
    RE2JS.compile(source);
    return false;
  } catch (error) {
    return (error as Error).message.includes("nests too deeply");
  }
}

/** Throws `CodeUnavailable`. */
export function loadRegexCode(): void {
  loadChunksOf(RE2JS);
}

/** An expression in RE2's syntax, compiled. */
export class LinearRegex {
  /** The steps that the last `test` took. */
  lastSteps = 0;
  readonly #expression: RE2JS;
  #isMetered = false;

  private constructor(expression: RE2JS) {
    this.#expression = expression;
  }

  /** Compiles an expression; null if it is not valid, or too large. */
  static compile(source: string): LinearRegex | null {
    try {
      return new LinearRegex(RE2JS.compile(source));
    } catch (error) {
      if (error instanceof RE2JSException) return null;
      throw error;
    }
  }

  /** Instructions of the program; the time that compiling took grows with them. */
  get size(): number {
    return this.#expression.programSize();
  }

  /** The steps of building the program, and of classifying its characters for the first match. */
  get compilingSteps(): number {
    let steps = this.size * STEPS.compiledInstruction;
    for (const one of this.#expression.re2().prog.inst) {
      steps += one.runes?.length ?? 0;
    }
    return steps;
  }

  /** Whether a text of this length is short enough for `test`. */
  canTest(length: number, workMax = WORK_MAX): boolean {
    return this.size * length <= workMax;
  }

  /** Whether a part of the text matches; undefined if it would take too long to tell. */
  test(text: string, workMax = WORK_MAX): boolean | undefined {
    if (!this.canTest(text.length, workMax)) return undefined;
    const isOnePass = this.#expression.re2().onepass !== null;
    if (!isOnePass && !this.#isMetered) this.#meter();
    this.lastSteps = STEPS.match +
      text.length *
        (isOnePass ? STEPS.automatonCharacter : STEPS.literalCharacter);
    return this.#expression.test(text);
  }

  /**
   * Counts the work of the lazy automaton. Most expressions soon have all their states, and
   * some build one for each character, which their size does not show.
   */
  #meter(): void {
    this.#isMetered = true;
    const { dfa } = this.#expression.re2();
    const [closure, match] = [dfa.closure.bind(dfa), dfa.match.bind(dfa)];
    dfa.closure = (instructions, flag, sizeMax) => {
      const found = closure(instructions, flag, sizeMax);
      this.lastSteps += STEPS.state +
        (found?.pcs.length ?? this.size) * STEPS.stateInstruction +
        dfa.numClasses * STEPS.stateTransition;
      return found;
    };
    dfa.match = (input, start, anchor) => {
      const matches = match(input, start, anchor);
      // If the automaton gives up, the engine simulates the whole program.
      this.lastSteps += input.endPos() *
        (matches === null
          ? this.size * STEPS.simulatedInstruction
          : STEPS.automatonCharacter);
      return matches;
    };
  }
}
