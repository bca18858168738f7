/** Parses the format strings of `struct` into fields. A mistake is a field too, and is reported when it is reached. */

import { untilNul } from "../../base/byte_string.ts";

const INTEGER_BYTES_MAX = 32;
const NUMBER_MAX = 2 ** 31 - 1;
const CACHED_LENGTH_MAX = 64;
const CACHED_MAX = 256;

/** The heap bytes and the steps that a field costs, as a value or as a piece of a string. */
export const FIELD_BYTES = 64;
export const FIELD_STEPS = 8;

type Kind =
  | ("signed" | "unsigned" | "float")
  /** Strings: of a fixed size, as long as the previous value says, and up to a NUL. */
  | ("text" | "counted" | "terminated")
  /** Bytes without a value. An option that only changes a setting is a gap of none. */
  | "gap"
  | ("unknown" | "badSize" | "badAlignment");

export interface Field {
  readonly kind: Kind;
  /** The size in bytes, or 0 if it depends on the value. */
  readonly size: number;
  readonly alignment: number;
  readonly isLittle: boolean;
  /** The character of an unknown option, or the message for a bad number. */
  readonly problem: string;
}

/** A short format, parsed whole. */
export interface Format {
  readonly fields: readonly Field[];
  /** The fields with a value, if they have fixed sizes and nothing lies between them. */
  readonly packed: readonly Field[] | undefined;
  /** The sum of the fields' sizes. */
  readonly size: number;
}

/** The kind of each option, and the number that it has unless the format gives one. */
const OPTIONS: Readonly<Record<string, readonly [Kind, number]>> = {
  b: ["signed", 1],
  h: ["signed", 2],
  i: ["signed", 4],
  l: ["signed", 8],
  B: ["unsigned", 1],
  H: ["unsigned", 2],
  I: ["unsigned", 4],
  L: ["unsigned", 8],
  T: ["unsigned", 8],
  f: ["float", 4],
  d: ["float", 8],
  c: ["text", 1],
  s: ["terminated", 0],
  x: ["gap", 1],
  " ": ["gap", 0],
  "<": ["gap", 0],
  ">": ["gap", 0],
  "!": ["gap", 8],
};
const PACKED_KINDS: readonly Kind[] = ["signed", "unsigned", "float", "text"];
const DIGITS = /\d+/y;

/** The message for a number that an option cannot have, or the empty string. */
function numberProblem(option: string, number: number): string {
  if (number > NUMBER_MAX) return "integral size overflow";
  if (option === "!") {
    return number === 2 ** (31 - Math.clz32(number))
      ? ""
      : `alignment ${number} is not a power of 2`;
  }
  return option === "c" || number <= INTEGER_BYTES_MAX
    ? ""
    : `integral size ${number} is larger than limit of ${INTEGER_BYTES_MAX}`;
}

function* parse(format: string): Generator<Field> {
  const text = untilNul(format);
  let isLittle = true;
  let alignmentMax = 1;
  for (let at = 0; at < text.length;) {
    const option = text[at++];
    let [kind, size] = OPTIONS[option] ?? ["unknown", 0];
    let problem = kind === "unknown" ? option : "";
    DIGITS.lastIndex = at;
    if ("ciI!".includes(option) && DIGITS.test(text)) {
      size = Number(text.slice(at, DIGITS.lastIndex));
      at = DIGITS.lastIndex;
      problem = numberProblem(option, size);
      if (problem !== "") kind = option === "!" ? "badAlignment" : "badSize";
      else if (kind === "text" && size === 0) kind = "counted";
    }
    if (option === "!") [alignmentMax, size] = [size, 0];
    if (option === "<" || option === ">") isLittle = option === "<";
    const alignment = kind === "text" ? 1 : Math.min(size, alignmentMax) || 1;
    yield { kind, size, alignment, isLittle, problem };
  }
}

const formats = new Map<string, Format>();

/** The cached form of a format; `undefined` if the value is not a short string. */
export function shortFormat(text: unknown): Format | undefined {
  if (typeof text !== "string" || text.length > CACHED_LENGTH_MAX) {
    return undefined;
  }
  let format = formats.get(text);
  if (format === undefined) {
    if (formats.size === CACHED_MAX) formats.clear();
    formats.set(text, format = formatOf([...parse(text)]));
  }
  return format;
}

function formatOf(fields: readonly Field[]): Format {
  const stored = fields.filter(({ kind, size }) => kind !== "gap" || size > 0);
  const isPacked = stored.every(({ kind, alignment }) =>
    alignment === 1 && PACKED_KINDS.includes(kind)
  );
  const size = stored.reduce((sum, field) => sum + field.size, 0);
  return { fields, packed: isPacked ? stored : undefined, size };
}

/** The fields of a format of any length. */
export function fieldsOf(text: string): Iterable<Field> {
  return shortFormat(text)?.fields ?? parse(text);
}

/** The padding before a field at an offset. Redis uses a mask even for sizes such as 3. */
export function paddingOf({ alignment }: Field, offset: number): number {
  const mask = alignment - 1;
  return alignment - (offset & mask) & mask;
}
