/**
 * Values in RDB, passed over without being read. Each type has a pattern:
 *
 *   S string   L length   1 8 so many bytes   D score as text
 *   (…) as often as a length in front says
 *   # a length that says how often […]   O 0, or 1 and a length   E an array's element
 *   M parts that a module has written, with their kinds
 *
 * asm/rdb/measure.ts has the same for a server.
 */

import { unknownTypeText } from "../../../../base/rdb_names.ts";
import {
  RDB_ARRAY,
  RDB_DOCUMENT,
  RDB_TIMED_SET,
  VALKEY_TYPE_MIN,
} from "./payload.ts";
import { type RdbInput, RdbProblem } from "./rdb_input.ts";

const PATTERNS: Readonly<Record<number, string>> = {
  0: "S",
  1: "(S)",
  2: "(S)",
  3: "(SD)",
  4: "(SS)",
  5: "(S8)",
  // Its name and version come first.
  7: "LM",
  9: "S",
  10: "S",
  11: "S",
  12: "S",
  13: "S",
  14: "(S)",
  15: "(SS)LLL(SLL(888L)(S8(88)))",
  16: "S",
  17: "S",
  18: "(LS)",
  19: "(SS)LLLLLLLL(SLLL(888L)(S8(88)))",
  20: "S",
  21: "(SS)LLLLLLLL(SLLL(888L)(S88(88)))",
  22: "(LSS)",
  23: "S",
  24: "8(LSS)",
  25: "8S",
  26: "(SS)LLLLLLLL(SLLL(888L)(S88(88)))LL(S(SLL))LL",
  27: "(SS)LLLLLLLL(SLLL(888L)(S88(88))(88))LL(S(SLL))LL",
  [RDB_ARRAY]: "#O[LE]",
  // 29 to 32 are hashes with templates (hash_templates.ts).
  33: "LS",
  34: "8S",
  35: "8(LS)",
  [RDB_DOCUMENT]: "S",
  [RDB_TIMED_SET]: "8(LSS)",
};
const VALKEY_PATTERNS: Readonly<Record<number, string>> = { 22: "(SS8)" };
/** Lengths of scores as text from here on stand for a score themselves. */
const SCORE_NAN = 253;
/** Kinds of elements of arrays that are 8 bytes: integers and doubles. */
const NUMBERS = [1, 2];
const ZERO = 0x30;

/** Passes over a value of a type, in a snapshot of Redis or of Valkey. */
export function skipValue(
  input: RdbInput,
  type: number,
  isValkey: boolean,
): void {
  const isOwn = isValkey && type >= VALKEY_TYPE_MIN;
  const pattern = (isOwn ? VALKEY_PATTERNS : PATTERNS)[type];
  if (pattern === undefined) throw new RdbProblem(unknownTypeText(type, isOwn));
  skipPattern(input, pattern, 0);
}

/** Skips the parts that a module has written, up to their end. */
export function skipModuleParts(input: RdbInput): void {
  while (skipPart(input, input.length()));
}

/** Passes over what a pattern says from a place on, to its end or a closing bracket. */
function skipPattern(input: RdbInput, pattern: string, start: number): void {
  let repetitions = 0;
  for (let at = start; at < pattern.length; at++) {
    const symbol = pattern[at];
    switch (symbol) {
      case ")":
      case "]":
        return;
      case "(":
      case "[":
        if (symbol === "(") repetitions = input.length();
        for (let i = 0; i < repetitions; i++) {
          skipPattern(input, pattern, at + 1);
        }
        at = closeOf(pattern, at);
        break;
      case "#":
        repetitions = input.length();
        break;
      case "S":
        input.skipString();
        break;
      case "L":
        input.length();
        break;
      case "D":
        skipScore(input);
        break;
      case "O":
        if (input.length() !== 0) input.length();
        break;
      case "E":
        if (NUMBERS.includes(input.length())) input.skip(8);
        else input.skipString();
        break;
      case "M":
        skipModuleParts(input);
        break;
      default:
        input.skip(symbol.charCodeAt(0) - ZERO);
    }
  }
}

/** Passes over a part of a module's value, of a kind; false if that is the end. */
function skipPart(input: RdbInput, kind: number): boolean {
  const pattern = ["", "L", "L", "4", "8", "S"][kind];
  if (pattern === undefined) {
    throw new RdbProblem("unknown opcode in a module value");
  }
  skipPattern(input, pattern, 0);
  return pattern !== "";
}

function skipScore(input: RdbInput): void {
  const length = input.byte();
  if (length < SCORE_NAN) input.skip(length);
}

/** The place of the bracket that closes another one. */
function closeOf(pattern: string, open: number): number {
  let depth = 0;
  for (let at = open;; at++) {
    if ("([".includes(pattern[at])) depth++;
    else if (")]".includes(pattern[at]) && --depth === 0) return at;
  }
}
