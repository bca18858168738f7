/** Pieces of generated JavaScript. Nothing of a script's text is in them but numbers and quoted strings. */

/** Types that are known of a value when code is generated. */
export type StaticType =
  | "nil"
  | "boolean"
  | "number"
  | "string"
  | "table"
  | "function"
  | "any";

/** An expression: text that can stand wherever one operand can. */
export interface Code {
  readonly text: string;
  readonly type: StaticType;
  /** It may be evaluated again, and changes nothing. */
  readonly isSimple: boolean;
}

export function code(text: string, type: StaticType, isSimple = false): Code {
  return { text, type, isSimple };
}

/** The text of an operand of arithmetic. */
export function asNumber({ text, type }: Code): string {
  return type === "number" ? text : `number(${text})`;
}

export function quoted(value: string): string {
  return JSON.stringify(value);
}

export function numeral(value: number): string {
  if (value === Infinity) return "(1/0)";
  if (value === -Infinity) return "(-1/0)";
  return value < 0 ? `(${value})` : `${value}`;
}

/** Thrown for scripts that are left to the interpreter. */
export class Unsupported extends Error {
  override readonly name = "Unsupported";
}

export function unsupported(reason: string): never {
  throw new Unsupported(reason);
}
