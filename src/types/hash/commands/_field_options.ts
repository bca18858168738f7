/**
 * Options of HGETEX, HSETEX and SADDEX: each stands anywhere among the others, also behind
 * the fields.
 */

import { roundedInteger } from "../../../framework/integers.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import type { FieldList } from "./_field_list.ts";
import type { ElementKind } from "./_kinds.ts";
import { readFieldTime } from "./_field_time.ts";

/** Words of which a command takes one at most. */
export interface Choice {
  readonly words: readonly string[];
  /** The reply to two of them. */
  readonly error: string;
}

/** Arguments that a command takes besides its key. */
export interface FieldOptionRules {
  readonly kind: ElementKind;
  readonly choices: readonly Choice[];
  /** Arguments that each field has: 2 with a value. */
  readonly step: number;
}

/** Options as they were given. */
export interface FieldOptions {
  readonly fields: FieldList;
  /** The words, without those that give a time. */
  readonly words: ReadonlySet<string>;
  /** When the fields are to expire, in milliseconds of Unix time; undefined if that was not given. */
  readonly whenMs: number | undefined;
}

/** Words that a time follows: how much it counts, and whether from now on. */
const TIMES: Readonly<
  Record<string, readonly [unitMs: number, isRelative: boolean]>
> = {
  ex: [1000, true],
  px: [1, true],
  exat: [1000, false],
  pxat: [1, false],
};

const COUNT_MAX = 2 ** 31 - 1;
const NO_WORDS: ReadonlySet<string> = new Set();

/** The choice of a time, or of another word in its place. */
export function expiryChoice(word: string): Choice {
  return {
    words: [...Object.keys(TIMES), word],
    error:
      `ERR Only one of EX, PX, EXAT, PXAT or ${word.toUpperCase()} arguments can be specified`,
  };
}

/** Reads the options from argument 2 on; replies with an error and returns undefined. */
export function readFieldOptions(
  call: Call,
  rules: FieldOptionRules,
): FieldOptions | undefined {
  const elements = rules.kind.word;
  let words: Set<string> | undefined;
  /** A bit for each choice that has been made. */
  let made = 0;
  let fields: FieldList | undefined;
  let whenMs: number | undefined;
  for (let index = 2; index < call.argc; index++) {
    const word = call.argWord(index);
    if (word === elements) {
      if (fields !== undefined) {
        const name = elements.toUpperCase();
        return call.refuse(`ERR ${name} keyword specified multiple times`);
      }
      fields = readCountedFields(call, index + 1, rules);
      if (fields === undefined) return undefined;
      index += 1 + fields.count * rules.step;
      continue;
    }
    const choice = rules.choices.findIndex((one) => one.words.includes(word));
    if (choice < 0) {
      return call.refuse(`ERR unknown argument: ${call.argPrinted(index)}`);
    }
    if ((made & 1 << choice) !== 0) {
      return call.refuse(rules.choices[choice].error);
    }
    made |= 1 << choice;
    const time = TIMES[word];
    if (time === undefined) {
      (words ??= new Set()).add(word);
      continue;
    }
    if (++index === call.argc) return call.refuse("ERR missing expire time");
    const [unitMs, isRelative] = time;
    const baseMs = isRelative ? call.nowMs : 0;
    whenMs = readFieldTime(call, index, baseMs, unitMs);
    if (whenMs === undefined) return undefined;
  }
  if (fields === undefined) {
    return call.refuse(`ERR missing ${elements.toUpperCase()} argument`);
  }
  return { fields, words: words ?? NO_WORDS, whenMs };
}

/** The fields whose number is at an argument; there may be more arguments behind them. */
function readCountedFields(
  call: Call,
  index: number,
  { kind, step }: FieldOptionRules,
): FieldList | undefined {
  if (index === call.argc) {
    return call.refuse(errors.wrongArity(call.entry.fullName));
  }
  const count = roundedInteger(call, index) ?? 0;
  if (count < 1 || count > COUNT_MAX) {
    return call.refuse(`ERR invalid number of ${kind.word}`);
  }
  const first = index + 1;
  if (count * step > call.argc - first) {
    return call.refuse("ERR wrong number of arguments");
  }
  return { first, count, step };
}
