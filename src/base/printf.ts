/** C's `printf` for numbers, exact in every digit. */

import { isNegativeNan } from "./nan.ts";

/** The parts of a conversion such as `%-08.3f`. */
export interface Conversion {
  readonly isLeft: boolean;
  readonly hasPlus: boolean;
  readonly hasSpace: boolean;
  readonly isAlternate: boolean;
  readonly hasZeros: boolean;
  readonly width: number;
  /** -1: not given. */
  readonly precision: number;
}

const PLAIN: Conversion = {
  isLeft: false,
  hasPlus: false,
  hasSpace: false,
  isAlternate: false,
  hasZeros: false,
  width: 0,
  precision: -1,
};

/** `%.<precision>g`. */
export function formatG(value: number, precision: number): string {
  return formatDouble(value, "g", { ...PLAIN, precision });
}

/** `%e`, `%f`, `%g` and the capital ones. */
export function formatDouble(
  value: number,
  letter: string,
  conversion: Conversion,
): string {
  const isNegative = value < 0 || Object.is(value, -0) ||
    (value !== value && isNegativeNan(value));
  const sign = isNegative
    ? "-"
    : conversion.hasPlus
    ? "+"
    : conversion.hasSpace
    ? " "
    : "";
  const isUpper = letter < "a";
  if (!Number.isFinite(value)) {
    const text = value !== value ? "nan" : "inf";
    return padded(
      sign,
      isUpper ? text.toUpperCase() : text,
      { ...conversion, hasZeros: false },
    );
  }
  const precision = conversion.precision < 0 ? 6 : conversion.precision;
  const magnitude = Math.abs(value);
  const keep = conversion.isAlternate;
  let text: string;
  switch (letter.toLowerCase()) {
    case "e":
      text = exponential(magnitude, precision, keep);
      break;
    case "f":
      text = fixed(magnitude, precision, keep);
      break;
    default:
      text = general(magnitude, precision === 0 ? 1 : precision, keep);
  }
  return padded(sign, isUpper ? text.toUpperCase() : text, conversion);
}

function general(value: number, precision: number, keep: boolean): string {
  const { digits, exponent } = significant(value, precision);
  if (exponent < -4 || exponent >= precision) {
    return withExponent(keep ? digits : trimZeros(digits), exponent, keep);
  }
  if (exponent < 0) {
    const fraction = "0".repeat(-exponent - 1) + digits;
    return `0.${keep ? fraction : trimZeros(fraction)}`.replace(/\.$/, "");
  }
  const whole = digits.slice(0, exponent + 1);
  const fraction = digits.slice(exponent + 1);
  const kept = keep ? fraction : trimZeros(fraction);
  return kept === "" ? whole + (keep ? "." : "") : `${whole}.${kept}`;
}

function trimZeros(digits: string): string {
  return digits.replace(/0+$/, "");
}

function exponential(value: number, precision: number, keep: boolean): string {
  const { digits, exponent } = significant(value, precision + 1);
  return withExponent(digits, exponent, keep);
}

function withExponent(
  digits: string,
  exponent: number,
  keep: boolean,
): string {
  const first = digits.charAt(0) || "0";
  const rest = digits.slice(1);
  const point = rest === "" && !keep ? "" : ".";
  const power = String(Math.abs(exponent)).padStart(2, "0");
  return `${first}${point}${rest}e${exponent < 0 ? "-" : "+"}${power}`;
}

/** `count` significant digits of a value ≥ 0, rounded half to even, and the power of ten of the first. */
function significant(
  value: number,
  count: number,
): { digits: string; exponent: number } {
  if (value === 0) return { digits: "0".repeat(count), exponent: 0 };
  const longest = value.toExponential(Math.min(count + 2, 100));
  let text = value.toExponential(Math.min(count - 1, 100));
  // JavaScript rounds an exact half up.
  if (count <= 97 && /50+e/.test(longest) && isHalf(value, count)) {
    text = halfToEven(value, count);
  }
  const [mantissa, power] = text.split("e");
  return {
    digits: mantissa.replace(".", "").padEnd(count, "0"),
    exponent: Number(power),
  };
}

/** Whether what follows the first `count` digits is exactly half of the last of them. */
function isHalf(value: number, count: number): boolean {
  const [mantissa] = value.toExponential(100).split("e");
  return /^50*$/.test(mantissa.replace(".", "").slice(count));
}

function halfToEven(value: number, count: number): string {
  const [mantissa, power] = value.toExponential(100).split("e");
  const kept = mantissa.replace(".", "").slice(0, count);
  const isOdd = "13579".includes(kept.charAt(count - 1));
  if (isOdd) return value.toExponential(count - 1);
  return `${kept.charAt(0)}.${kept.slice(1)}e${power}`;
}

/** The value in decimal with `precision` digits after the point. */
function fixed(value: number, precision: number, keep: boolean): string {
  const point = precision > 0 || keep ? "." : "";
  // The fraction of so large a number is nothing.
  if (value >= 2 ** 53) {
    return BigInt(value).toString() + point + "0".repeat(precision);
  }
  const text = value.toFixed(precision);
  const exact = isTie(value, precision) ? tieToEven(value, precision) : text;
  return precision === 0 ? exact + point : exact;
}

/** Whether the value lies exactly between two numbers of so many decimals. */
function isTie(value: number, precision: number): boolean {
  if (precision > 99) return false;
  const longer = value.toFixed(Math.min(precision + 2, 100));
  if (!longer.endsWith(precision === 99 ? "5" : "50")) return false;
  return /^50*$/.test(
    value.toFixed(100).split(".")[1].slice(precision),
  );
}

function tieToEven(value: number, precision: number): string {
  const [whole, fraction] = value.toFixed(100).split(".");
  const digits = whole + fraction.slice(0, precision);
  const isOdd = "13579".includes(digits.charAt(digits.length - 1));
  if (isOdd) return value.toFixed(precision);
  return precision === 0 ? whole : `${whole}.${fraction.slice(0, precision)}`;
}

/** `%d`, `%i`, `%u`, `%o`, `%x`, `%X` of a 64-bit integer. */
export function formatInteger(
  value: bigint,
  letter: string,
  conversion: Conversion,
): string {
  const isSigned = letter === "d" || letter === "i";
  const magnitude = isSigned
    ? (value < 0n ? -value : value)
    : BigInt.asUintN(64, value);
  let digits = magnitude.toString(radixOf(letter));
  if (letter === "X") digits = digits.toUpperCase();
  if (conversion.precision === 0 && value === 0n) digits = "";
  digits = digits.padStart(conversion.precision, "0");
  let prefix = "";
  if (isSigned) {
    if (value < 0n) prefix = "-";
    else if (conversion.hasPlus) prefix = "+";
    else if (conversion.hasSpace) prefix = " ";
  } else if (conversion.isAlternate) {
    if (letter === "o" && !digits.startsWith("0")) digits = `0${digits}`;
    else if (letter !== "o" && letter !== "u" && value !== 0n) {
      prefix = `0${letter}`;
    }
  }
  const hasZeros = conversion.hasZeros && conversion.precision < 0;
  return padded(prefix, digits, { ...conversion, hasZeros });
}

function radixOf(letter: string): number {
  return letter === "o" ? 8 : letter === "x" || letter === "X" ? 16 : 10;
}

/** A string or character in its field. */
export function formatText(text: string, conversion: Conversion): string {
  const cut = conversion.precision < 0
    ? text
    : text.slice(0, conversion.precision);
  return padded("", cut, { ...conversion, hasZeros: false });
}

function padded(prefix: string, text: string, conversion: Conversion): string {
  const missing = conversion.width - prefix.length - text.length;
  if (missing <= 0) return prefix + text;
  if (conversion.isLeft) return prefix + text + " ".repeat(missing);
  return conversion.hasZeros
    ? prefix + "0".repeat(missing) + text
    : " ".repeat(missing) + prefix + text;
}
