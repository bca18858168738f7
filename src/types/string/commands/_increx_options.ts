/** The options of `INCREX`. */

import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { EX, EXAT, NX, PERSIST, PX, PXAT, XX } from "./_expiry_options.ts";

/** Subjects of options: there may be one for each. */
type Subject =
  | "condition"
  | "increment"
  | "lower"
  | "upper"
  | "expiry"
  | "saturates"
  | "onlyIfNone";

interface OptionWord {
  readonly subject: Subject;
  /** No argument follows. */
  readonly isAlone?: boolean;
  /** For an expiry: how it is given. */
  readonly expiry?: number;
  readonly condition?: number;
}

const WORDS: ReadonlyMap<string, OptionWord> = new Map<string, OptionWord>([
  // Valkey has these two, Redis has not.
  ["nx", { subject: "condition", condition: NX, isAlone: true }],
  ["xx", { subject: "condition", condition: XX, isAlone: true }],
  ["byint", { subject: "increment" }],
  ["byfloat", { subject: "increment" }],
  ["lbound", { subject: "lower" }],
  ["ubound", { subject: "upper" }],
  ["saturate", { subject: "saturates", isAlone: true }],
  ["ex", { subject: "expiry", expiry: EX }],
  ["px", { subject: "expiry", expiry: PX }],
  ["exat", { subject: "expiry", expiry: EXAT }],
  ["pxat", { subject: "expiry", expiry: PXAT }],
  ["persist", { subject: "expiry", expiry: PERSIST, isAlone: true }],
  ["enx", { subject: "onlyIfNone", isAlone: true }],
]);

/** Options as they were given: the places of their arguments, 0 for what is not there. */
export interface IncrexOptions extends Readonly<Record<Subject, number>> {
  readonly isFloat: boolean;
  /** One of the bits of expiry options, or 0. */
  readonly expiryBits: number;
  /** NX, XX or 0. */
  readonly conditionBits: number;
}

/** Reads the options; replies an error and returns undefined if they are wrong. */
export function readIncrexOptions(call: Call): IncrexOptions | undefined {
  const options = {
    condition: 0,
    increment: 0,
    lower: 0,
    upper: 0,
    expiry: 0,
    saturates: 0,
    onlyIfNone: 0,
    isFloat: false,
    expiryBits: 0,
    conditionBits: 0,
  };
  for (let index = 2; index < call.argc; index++) {
    const name = call.argWord(index);
    const word = WORDS.get(name);
    if (word !== undefined && !word.isAlone) index++;
    if (
      word === undefined || options[word.subject] !== 0 || index === call.argc
    ) {
      return call.refuse(errors.SYNTAX);
    }
    options[word.subject] = index;
    if (name === "byfloat") options.isFloat = true;
    options.expiryBits |= word.expiry ?? 0;
    options.conditionBits |= word.condition ?? 0;
  }
  if (options.onlyIfNone !== 0 && options.expiryBits === PERSIST) {
    return call.refuse(errors.SYNTAX);
  }
  return options;
}
