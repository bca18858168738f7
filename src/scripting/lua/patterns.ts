/** Runs the program of a Lua pattern (pattern_program.ts) on a text, with backtracking. */

import { type ByteSet, hasByte } from "./byte_sets.ts";
import { libraryError } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { isDue } from "./interrupt.ts";
import { spend } from "./meter.ts";
import {
  type Instruction,
  type Program,
  programOf,
} from "./pattern_program.ts";

/** Steps that one instruction counts for. */
const STEPS = 4;

/** Returned by {@linkcode Matcher.run} when it is time to ask whether the script may continue. */
export const PAUSED = -2;
const FAILED = -1;

/** The ends of a capture that has no text. */
const UNFINISHED = -1;
const POSITION = -2;

/** A repetition that can end at another place, if the rest of the pattern fails. */
interface Choice {
  /** The index of its instruction. */
  readonly index: number;
  /** The place where it ends now, and the last one to try. */
  place: number;
  readonly lastPlace: number;
  readonly previous: Choice | null;
}

/**
 * Matches a pattern at one place after another. It has a stack of its own, so
 * that it can pause: some patterns take exponential time.
 */
export class Matcher {
  /** The place that is being tried. */
  first = 0;
  readonly #program: Program;
  /** The start and end of each capture. Backtracking runs their instructions again, so it restores nothing. */
  readonly #bounds: number[] = [];
  #choice: Choice | null = null;
  /** The next instruction, and its place in the text. */
  #index = 0;
  #place = 0;

  /**
   * @param state gets the errors. It can change, because coroutines can share an iterator.
   * @param canAnchor a leading `^` is an anchor
   */
  constructor(
    public state: LuaState,
    readonly text: string,
    pattern: string,
    canAnchor = false,
  ) {
    this.#program = programOf(pattern, canAnchor);
  }

  get isAnchored(): boolean {
    return this.#program.isAnchored;
  }

  /** Prepares a match at `first`. Without an anchor, it skips places where none can start. */
  begin(first: number): void {
    const canSkip = !this.isAnchored && first < this.text.length;
    this.first = this.#place = canSkip ? this.#candidate(first) : first;
    this.#index = 0;
    this.#choice = null;
  }

  /** The next place with a byte that the first instruction accepts, once that is compiled. */
  #candidate(first: number): number {
    const { text } = this;
    const { instructions } = this.#program;
    if (instructions.length === 0) return first;
    const lead = instructions[0];
    let place = first;
    if (lead.operation === "literal") place = text.indexOf(lead.text[0], first);
    else if (lead.operation === "greedy" && lead.min > 0) {
      while (
        place < text.length && !hasByte(lead.set, text.charCodeAt(place))
      ) place++;
      spend(place - first);
    }
    return place < 0 ? text.length : place;
  }

  /** Returns the end of the match, -1 if there is none, or {@linkcode PAUSED} to be called again. */
  run(): number {
    const program = this.#program;
    const { instructions } = program;
    while (!isDue(STEPS)) {
      const instruction = this.#index < instructions.length
        ? instructions[this.#index]
        : program.extend(this.state);
      if (instruction.operation === "accept") return this.#place;
      let place = this.#execute(instruction, this.#place);
      if (place === FAILED) place = this.#backtrack();
      if (place === FAILED) return FAILED;
      this.#place = place;
      this.#index++;
    }
    return PAUSED;
  }

  /** The number of values that a match has. Without captures, the whole match may count as one. */
  captureCount(wholeCounts: boolean): number {
    return Math.max(this.#program.captureCount, wholeCounts ? 1 : 0);
  }

  /** A value of the match from `start` to `end`: a text, or a position. */
  capture(index: number, start: number, end: number): string | number {
    if (index < this.#program.captureCount) {
      start = this.#bounds[2 * index];
      end = this.#bounds[2 * index + 1];
    } else if (index > 0) libraryError(this.state, "invalid capture index");
    if (end === UNFINISHED) libraryError(this.state, "unfinished capture");
    return end === POSITION ? start + 1 : this.text.slice(start, end);
  }

  /** Returns the place after an instruction, or FAILED. */
  #execute(instruction: Instruction, place: number): number {
    const { text } = this;
    const { operation, set } = instruction;
    const bounds = this.#bounds;
    const slot = 2 * instruction.capture;
    switch (operation) {
      case "greedy": {
        const end = afterRun(text, place, set, instruction.max);
        const shortest = place + instruction.min;
        return end < shortest ? FAILED : this.#choose(end, shortest);
      }
      case "literal":
        return afterText(text, place, instruction.text);
      case "open":
      case "position":
        bounds[slot] = place;
        bounds[slot + 1] = operation === "open" ? UNFINISHED : POSITION;
        return place;
      case "close":
        return bounds[slot + 1] = place;
      case "lazy":
        return this.#choose(place, text.length);
      case "reference":
        return bounds[slot + 1] === POSITION
          ? FAILED
          : afterText(text, place, text.slice(bounds[slot], bounds[slot + 1]));
      case "balanced":
        return afterBalanced(text, place, instruction.text);
      case "frontier":
        return isFrontier(text, place, set) ? place : FAILED;
      default:
        return place === text.length ? place : FAILED;
    }
  }

  /** Ends the current repetition at `place`, and remembers its other ends. */
  #choose(place: number, lastPlace: number): number {
    if (place !== lastPlace) {
      const previous = this.#choice;
      this.#choice = { index: this.#index, place, lastPlace, previous };
    }
    return place;
  }

  /** Returns to the latest repetition that has another end, and returns that end or FAILED. */
  #backtrack(): number {
    for (let choice = this.#choice; choice !== null; choice = choice.previous) {
      const { index, place, lastPlace } = choice;
      if (place === lastPlace) continue;
      if (place < lastPlace) {
        const { set } = this.#program.instructions[index];
        if (!hasByte(set, this.text.charCodeAt(place))) continue;
      }
      this.#choice = choice;
      this.#index = index;
      return choice.place += place < lastPlace ? 1 : -1;
    }
    return FAILED;
  }
}

/** The place after up to `max` bytes of a set. */
function afterRun(
  text: string,
  place: number,
  set: ByteSet,
  max: number,
): number {
  const limit = Math.min(text.length, place + max);
  let end = place;
  while (end < limit && hasByte(set, text.charCodeAt(end))) end++;
  spend(end - place);
  return end;
}

function afterText(text: string, place: number, wanted: string): number {
  spend(wanted.length >> 4);
  return text.startsWith(wanted, place) ? place + wanted.length : FAILED;
}

/** The place after a text that starts and ends with a pair of characters, which nest in it. */
function afterBalanced(text: string, place: number, pair: string): number {
  const opening = pair.charCodeAt(0);
  const closing = pair.charCodeAt(1);
  if (byteAt(text, place) !== opening) return FAILED;
  let end = place + 1;
  let depth = 1;
  while (depth > 0 && end < text.length) {
    const byte = text.charCodeAt(end++);
    depth += byte === closing ? -1 : byte === opening ? 1 : 0;
  }
  spend(end - place);
  return depth === 0 ? end : FAILED;
}

function isFrontier(text: string, place: number, set: ByteSet): boolean {
  return hasByte(set, byteAt(text, place)) &&
    !hasByte(set, byteAt(text, place - 1));
}

/** A byte of a text, which has a NUL on both sides. */
function byteAt(text: string, place: number): number {
  return place >= 0 && place < text.length ? text.charCodeAt(place) : 0;
}
