/** Filters of VSIM: which elements an expression wants, by their attributes. */

import { untilNul } from "../../../base/byte_string.ts";
import { Attributes, type Value } from "./_attributes.ts";
import { compileExpression, type Operator, type Step } from "./_expression.ts";

/** A list of the expression, in which `in` finds values without going through it. */
class LiteralList {
  readonly #texts = new Set<string>();
  /** Numbers among the items, which equal texts that read like them. */
  readonly #numbers = new Set<number>();
  /** All items as numbers, for values that are no texts. */
  readonly #allNumbers = new Set<number>();

  constructor(items: readonly (number | string)[]) {
    for (const item of items) {
      const number = numberOf(item);
      // A Set would find NaN, which equals nothing.
      if (!Number.isNaN(number)) this.#allNumbers.add(number);
      if (typeof item === "string") this.#texts.add(item);
      else this.#numbers.add(item);
    }
  }

  has(value: Operand): boolean {
    if (value === null) return false;
    if (typeof value !== "string") return this.#allNumbers.has(numberOf(value));
    if (this.#texts.has(value)) return true;
    return this.#numbers.size > 0 && this.#numbers.has(numberOf(value));
  }
}

type Operand = Value | LiteralList;

/** A step that needs no look-up. */
type Action =
  | { readonly kind: "push"; readonly value: Operand }
  | { readonly kind: "field"; readonly index: number }
  | { readonly kind: "not" }
  | {
    readonly kind: "operator";
    readonly run: (a: Operand, b: Operand) => number;
  };

/** Text that is longer is no number. */
const NUMBER_LENGTH_MAX = 255;

const DECIMAL = /^[+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?$/;
const HEXADECIMAL = /^([+-]?)0x([0-9a-f]*)\.?([0-9a-f]*)(?:p([+-]?[0-9]+))?$/i;
const INFINITE = /^[+-]?inf(?:inity)?$/i;
const NOT_A_NUMBER = /^[+-]?nan(?:\([0-9a-z_]*\))?$/i;

/** A value as a number: text as C's strtod reads it, 0 if that leaves some of it. */
function numberOf(value: Operand): number {
  if (typeof value === "number") return value;
  return typeof value === "string" && value.length <= NUMBER_LENGTH_MAX
    ? numberOfText(untilNul(value).replace(/^[ \t-\r]+/, ""))
    : 0;
}

function numberOfText(text: string): number {
  if (DECIMAL.test(text)) return Number(text);
  if (INFINITE.test(text)) return text[0] === "-" ? -Infinity : Infinity;
  if (NOT_A_NUMBER.test(text)) return NaN;
  const match = HEXADECIMAL.exec(text);
  if (match === null || match[2] + match[3] === "") return 0;
  const [, sign, whole, fraction, exponent = "0"] = match;
  const digits = parseInt(whole + fraction, 16);
  const value = digits * 2 ** (Number(exponent) - 4 * fraction.length);
  return sign === "-" ? -value : value;
}

function isTrue(value: Operand): boolean {
  return value !== 0 && value !== "" && value !== null;
}

function isEqual(a: Operand, b: Operand): boolean {
  if (typeof a === typeof b && typeof a !== "object") return a === b;
  if (a === null || b === null) return a === b;
  return numberOf(a) === numberOf(b);
}

function isIn(value: Operand, where: Operand): boolean {
  if (where instanceof LiteralList) return where.has(value);
  if (Array.isArray(where)) return where.some((item) => isEqual(value, item));
  return typeof value === "string" && typeof where === "string" &&
    where.includes(value);
}

/** C's pow, which knows some results of numbers that are none. */
function power(base: number, exponent: number): number {
  if (base === 1) return 1;
  return base === -1 && Math.abs(exponent) === Infinity ? 1 : base ** exponent;
}

const OPERATORS: Readonly<
  Record<Exclude<Operator, "!">, (a: Operand, b: Operand) => number>
> = {
  "**": (a, b) => power(numberOf(a), numberOf(b)),
  "*": (a, b) => numberOf(a) * numberOf(b),
  "/": (a, b) => numberOf(a) / numberOf(b),
  "%": (a, b) => numberOf(a) % numberOf(b),
  "+": (a, b) => numberOf(a) + numberOf(b),
  "-": (a, b) => numberOf(a) - numberOf(b),
  ">": (a, b) => numberOf(a) > numberOf(b) ? 1 : 0,
  ">=": (a, b) => numberOf(a) >= numberOf(b) ? 1 : 0,
  "<": (a, b) => numberOf(a) < numberOf(b) ? 1 : 0,
  "<=": (a, b) => numberOf(a) <= numberOf(b) ? 1 : 0,
  "==": (a, b) => isEqual(a, b) ? 1 : 0,
  "!=": (a, b) => isEqual(a, b) ? 0 : 1,
  "in": (a, b) => isIn(a, b) ? 1 : 0,
  "and": (a, b) => isTrue(a) && isTrue(b) ? 1 : 0,
  "or": (a, b) => isTrue(a) || isTrue(b) ? 1 : 0,
};

/** An expression that has been compiled, for one element after another. */
export class Filter {
  readonly #actions: readonly Action[];
  readonly #attributes: Attributes;
  readonly #stack: Operand[] = [];

  /** @throws {ExpressionError} if the byte string is no expression */
  constructor(expression: string) {
    const names: string[] = [];
    this.#actions = compileExpression(expression).map((step) =>
      actionOf(step, names)
    );
    this.#attributes = new Attributes(names);
  }

  /** Whether it wants an element that has the attributes at this place in `bytes`. */
  wants(bytes: Uint8Array, start: number, length: number): boolean {
    // A field that is missing decides, whatever is asked about it.
    if (!this.#attributes.read(bytes, start, length)) return false;
    const { values } = this.#attributes;
    const stack = this.#stack;
    let top = -1;
    for (const action of this.#actions) {
      if (action.kind === "push") stack[++top] = action.value;
      else if (action.kind === "field") stack[++top] = values[action.index]!;
      else if (action.kind === "not") stack[top] = isTrue(stack[top]) ? 0 : 1;
      else {
        top--;
        stack[top] = action.run(stack[top], stack[top + 1]);
      }
    }
    return isTrue(stack[0]);
  }
}

function actionOf(step: Step, names: string[]): Action {
  if (step.kind === "value") return { kind: "push", value: step.value };
  if (step.kind === "list") {
    return { kind: "push", value: new LiteralList(step.items) };
  }
  if (step.kind === "field") {
    const known = names.indexOf(step.name);
    const index = known < 0 ? names.push(step.name) - 1 : known;
    return { kind: "field", index };
  }
  return step.operator === "!"
    ? { kind: "not" }
    : { kind: "operator", run: OPERATORS[step.operator] };
}
