/** `string.format`, C's `sprintf` with all that follows from C's strings ending at a NUL. */

import {
  argumentCount,
  checkNumber,
  checkText,
  result,
  toInteger,
  toLong,
} from "./arguments.ts";
import { argumentError, libraryError } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { work } from "./interrupt.ts";
import { allocate } from "./meter.ts";
import {
  type Conversion,
  formatDouble,
  formatInteger,
  formatText,
} from "../../base/printf.ts";
import { untilNul } from "../../base/byte_string.ts";

const FLAGS = "-+ #0";
/** Bytes that joining one more piece to a string takes, about. */
const PIECE_BYTES = 128;
const PIECE_STEPS = 16;
/** From here on a string without precision is taken whole. */
const LONG_BYTES = 100;
const QUOTED_PIECE_BYTES = 64 * 1024;

/** The text between `%` and the letter, and where the letter is. */
function scan(
  state: LuaState,
  format: string,
  start: number,
): { conversion: Conversion; end: number; hasPoint: boolean } {
  let position = start;
  while (position < format.length && FLAGS.includes(format[position])) {
    position++;
  }
  if (position - start > FLAGS.length) {
    libraryError(state, "invalid format (repeated flags)");
  }
  const flags = format.slice(start, position);
  const twoDigits = () => {
    const from = position;
    while (position < from + 2 && isDigit(format[position])) position++;
    return Number(format.slice(from, position));
  };
  const width = twoDigits();
  const hasPoint = format[position] === ".";
  let precision = -1;
  if (hasPoint) {
    position++;
    precision = twoDigits();
  }
  if (isDigit(format[position])) {
    libraryError(state, "invalid format (width or precision too long)");
  }
  return {
    hasPoint,
    end: position,
    conversion: {
      isLeft: flags.includes("-"),
      hasPlus: flags.includes("+"),
      hasSpace: flags.includes(" "),
      isAlternate: flags.includes("#"),
      hasZeros: flags.includes("0") && !flags.includes("-"),
      width,
      precision,
    },
  };
}

function isDigit(text: string | undefined): boolean {
  return text !== undefined && text >= "0" && text <= "9";
}

export function format(state: LuaState): number {
  const text = checkText(state, 1);
  const count = argumentCount(state);
  let index = 1;
  let output = "";
  let position = 0;
  for (;;) {
    const mark = text.indexOf("%", position);
    if (mark < 0) break;
    output += text.slice(position, mark);
    allocate(PIECE_BYTES);
    work(state, PIECE_STEPS);
    if (text[mark + 1] === "%") {
      output += "%";
      position = mark + 2;
      continue;
    }
    if (++index > count) argumentError(state, index, "no value");
    const { conversion, end, hasPoint } = scan(state, text, mark + 1);
    output += convert(state, index, text[end] ?? "", conversion, hasPoint);
    position = end + 1;
  }
  return result(state, output + text.slice(position));
}

function convert(
  state: LuaState,
  index: number,
  letter: string,
  conversion: Conversion,
  hasPoint: boolean,
): string {
  switch (letter) {
    case "c": {
      const code = toInteger(checkNumber(state, index)) & 0xff;
      return untilNul(
        formatText(String.fromCharCode(code), { ...conversion, precision: -1 }),
      );
    }
    case "d":
    case "i": {
      const value = toInteger(checkNumber(state, index));
      // By far the most frequent.
      if (conversion.width === 0 && !hasPoint && Number.isSafeInteger(value)) {
        if (!conversion.hasPlus && !conversion.hasSpace) return String(value);
      }
      return formatInteger(BigInt(value), letter, conversion);
    }
    case "o":
    case "u":
    case "x":
    case "X":
      return formatInteger(
        toLong(checkNumber(state, index)),
        letter,
        conversion,
      );
    case "e":
    case "E":
    case "f":
    case "g":
    case "G":
      return formatDouble(checkNumber(state, index), letter, conversion);
    case "q":
      return quoted(checkText(state, index));
    case "s": {
      const text = checkText(state, index);
      if (!hasPoint && text.length >= LONG_BYTES) return text;
      return formatText(untilNul(text), conversion);
    }
  }
  return libraryError(
    state,
    `invalid option '%${untilNul(letter)}' to 'format'`,
  );
}

/** As a literal that Lua reads back. */
function quoted(text: string): string {
  let inside = "";
  for (let at = 0; at < text.length; at += QUOTED_PIECE_BYTES) {
    const piece = text.slice(at, at + QUOTED_PIECE_BYTES);
    // V8 notes where each match is.
    if (piece.length >= LONG_BYTES) allocate(piece.length * 32);
    inside += piece.replaceAll(/["\\\n\r\0]/g, (each) => {
      if (each === "\r") return "\\r";
      return each === "\0" ? "\\000" : `\\${each}`;
    });
  }
  return `"${inside}"`;
}
