/** The options of commands that write strings, and the times they give. */

import { bigNowMs } from "../../../framework/integers.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";

/** Options as bits. */
export const NX = 1;
export const XX = 2;
export const GET = 4;
export const KEEPTTL = 8;
export const PERSIST = 16;
export const EX = 32;
export const PX = 64;
export const EXAT = 128;
export const PXAT = 256;
export const IFEQ = 512;
export const IFNE = 1024;
export const IFDEQ = 2048;
export const IFDNE = 4096;
/** Those that compare the value the key has with an argument. */
export const COMPARISONS = IFEQ | IFNE | IFDEQ | IFDNE;

const TIMES = EX | PX | EXAT | PXAT;
const TTL_OPTIONS = TIMES | KEEPTTL | PERSIST;
const CONDITIONS = NX | XX | COMPARISONS;

const I64_MAX = 0x7fffffffffffffffn;

/** Meaning of an option word, and the words that exclude it. */
interface OptionWord {
  readonly word: string;
  readonly bit: number;
  readonly excludes: number;
}

/** A word may be repeated: the last argument counts. */
const TIME_WORDS: readonly OptionWord[] = [
  { word: "ex", bit: EX, excludes: TTL_OPTIONS & ~EX },
  { word: "px", bit: PX, excludes: TTL_OPTIONS & ~PX },
  { word: "exat", bit: EXAT, excludes: TTL_OPTIONS & ~EXAT },
  { word: "pxat", bit: PXAT, excludes: TTL_OPTIONS & ~PXAT },
];

const COMPARISON_OPTIONS: readonly OptionWord[] = [
  { word: "ifeq", bit: IFEQ, excludes: CONDITIONS & ~IFEQ },
  { word: "ifne", bit: IFNE, excludes: CONDITIONS & ~IFNE },
  { word: "ifdeq", bit: IFDEQ, excludes: CONDITIONS & ~IFDEQ },
  { word: "ifdne", bit: IFDNE, excludes: CONDITIONS & ~IFDNE },
];

/** The words of the options in COMPARISONS. */
export const COMPARISON_WORDS = COMPARISON_OPTIONS.map(({ word }) => word);

export const MSETEX_WORDS: readonly OptionWord[] = [
  { word: "nx", bit: NX, excludes: CONDITIONS & ~NX },
  { word: "xx", bit: XX, excludes: CONDITIONS & ~XX },
  { word: "keepttl", bit: KEEPTTL, excludes: TIMES },
  ...TIME_WORDS,
];

export const SET_WORDS: readonly OptionWord[] = [
  ...MSETEX_WORDS,
  { word: "get", bit: GET, excludes: 0 },
  ...COMPARISON_OPTIONS,
];

export const GETEX_WORDS: readonly OptionWord[] = [
  { word: "persist", bit: PERSIST, excludes: TIMES },
  ...TIME_WORDS,
];

/** Options as they were given. */
export interface StringOptions {
  readonly bits: number;
  /** The argument that holds the time; 0 if no time was given. */
  readonly timeIndex: number;
  /** The argument that the value is compared with; 0 if none was given. */
  readonly comparedIndex: number;
}

/** Reads the options from `start` on; replies a syntax error and returns undefined. */
export function readOptions(
  call: Call,
  start: number,
  words: readonly OptionWord[],
): StringOptions | undefined {
  let bits = 0;
  let timeIndex = 0;
  let comparedIndex = 0;
  for (let index = start; index < call.argc; index++) {
    const option = findWord(call, index, words);
    const hasArgument = option !== undefined &&
      (option.bit & (TIMES | COMPARISONS)) !== 0;
    if (
      option === undefined || (bits & option.excludes) !== 0 ||
      hasArgument && index + 1 === call.argc
    ) {
      return call.refuse(errors.SYNTAX);
    }
    bits |= option.bit;
    if (!hasArgument) continue;
    index++;
    if ((option.bit & TIMES) !== 0) timeIndex = index;
    else comparedIndex = index;
  }
  return { bits, timeIndex, comparedIndex };
}

/** The comparison an argument names, as a bit; 0 if it names none. */
export function comparisonAt(call: Call, index: number): number {
  return findWord(call, index, COMPARISON_OPTIONS)?.bit ?? 0;
}

function findWord(
  call: Call,
  index: number,
  words: readonly OptionWord[],
): OptionWord | undefined {
  for (const option of words) {
    if (call.argIs(index, option.word)) return option;
  }
  return undefined;
}

/**
 * The time in an argument as milliseconds of Unix time; replies an error and
 * returns undefined if it is none, not positive, or beyond 64 bits.
 */
export function readExpiry(
  call: Call,
  timeIndex: number,
  bits: number,
): bigint | undefined {
  const value = call.needInteger(timeIndex);
  if (value === undefined) return undefined;
  let whenMs = (bits & (EX | EXAT)) !== 0 ? value * 1000n : value;
  if ((bits & (EX | PX)) !== 0) whenMs += bigNowMs(call);
  if (value <= 0n || whenMs > I64_MAX) {
    return call.refuse(errors.invalidExpire(call.entry.fullName));
  }
  return whenMs;
}
