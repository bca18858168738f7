/** JSON numbers: their text, as RedisJSON writes it, and arithmetic. */

import { INT64_MAX, INT64_MIN } from "../base/int64.ts";
import { type JsonNumber, type JsonValue, WholeDouble } from "./value.ts";

const UINT64_MAX = 2n ** 64n - 1n;

/** A double as it is kept. */
export function fromDouble(value: number): JsonNumber {
  return Number.isInteger(value) ? new WholeDouble(value) : value;
}

/** An integer as it is kept. */
export function fromInteger(value: bigint): JsonNumber {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

/** `fromInteger` if 64 bits hold the integer, signed or unsigned. */
export function toJsonInteger(value: bigint): JsonNumber | undefined {
  return value >= INT64_MIN && value <= UINT64_MAX
    ? fromInteger(value)
    : undefined;
}

export function isInteger(value: JsonValue): value is number | bigint {
  return typeof value === "bigint" || Number.isInteger(value);
}

/** Any number as a double. */
export function toDouble(value: JsonNumber): number {
  return value instanceof WholeDouble ? value.value : Number(value);
}

/** The integer, if it is one that 64 bits with a sign hold. */
export function toInt64(value: JsonNumber): bigint | undefined {
  if (typeof value === "number") {
    return Number.isInteger(value) ? BigInt(value) : undefined;
  }
  if (typeof value !== "bigint" || value > INT64_MAX) return undefined;
  return value;
}

/** Longest text of an integer that 64 bits hold. */
const INTEGER_LENGTH_MAX = 20;

/**
 * The value of a number's text, which must be one by JSON's grammar: an
 * integer if 64 bits hold it, else a double; undefined if that is infinite.
 * `-0` is a double, as an integer has no such value.
 */
export function numberOf(text: string): JsonNumber | undefined {
  const isShort = text.length <= INTEGER_LENGTH_MAX;
  if (isShort && /^-?\d+$/.test(text) && text !== "-0") {
    if (text.length <= 15) return Number(text);
    const integer = toJsonInteger(BigInt(text));
    if (integer !== undefined) return integer;
  }
  const value = Number(text);
  return Number.isFinite(value) ? fromDouble(value) : undefined;
}

/** The text of a number. */
export function formatNumber(value: JsonNumber): string {
  if (value instanceof WholeDouble) return formatDouble(value.value);
  if (typeof value === "bigint" || Number.isInteger(value)) return `${value}`;
  return formatDouble(value);
}

/** From here to below there, JavaScript writes doubles without an exponent, as we want it. */
const PLAIN_MIN = 1e-5;
const PLAIN_MAX = 1e16;

/** The shortest text that gives the double back, with a point or an exponent. */
export function formatDouble(value: number): string {
  if (value === 0) return Object.is(value, -0) ? "-0.0" : "0.0";
  const size = Math.abs(value);
  if (size >= PLAIN_MIN && size < PLAIN_MAX) {
    return Number.isInteger(value) ? `${value}.0` : `${value}`;
  }
  return value.toExponential().replace("e+", "e");
}

/** The operations of JSON.NUMINCRBY, NUMMULTBY and NUMPOWBY. */
export type NumberOperation = "add" | "multiply" | "power";

/**
 * Two integers of 64 bits give one that wraps round, as in RedisJSON 2; anything
 * else gives a double, undefined if that is no finite number.
 */
export function calculate(
  operation: NumberOperation,
  left: JsonNumber,
  right: JsonNumber,
): JsonNumber | undefined {
  const a = toInt64(left);
  const b = toInt64(right);
  if (a !== undefined && b !== undefined) {
    const result = integerResult(operation, a, b);
    if (result !== undefined) return fromInteger(BigInt.asIntN(64, result));
  }
  const x = toDouble(left);
  const y = toDouble(right);
  const result = operation === "add"
    ? x + y
    : operation === "multiply"
    ? x * y
    : x ** y;
  return Number.isFinite(result) ? fromDouble(result) : undefined;
}

/**
 * The result for two integers, signed or unsigned, if that is an integer. It is exact if 64
 * bits hold it, and otherwise some integer that they do not hold.
 */
export function exactResult(
  operation: NumberOperation,
  left: JsonNumber,
  right: JsonNumber,
): bigint | undefined {
  if (!isInteger(left) || !isInteger(right)) return undefined;
  const [a, b] = [BigInt(left), BigInt(right)];
  // A base that overflows at all does so by its 64th power; -1 needs the exponent's parity.
  return operation === "power" && b >= 0n
    ? a ** (b < 64n ? b : 64n + b % 2n)
    : integerResult(operation, a, b);
}

/** Undefined where only a double will do. */
function integerResult(
  operation: NumberOperation,
  a: bigint,
  b: bigint,
): bigint | undefined {
  if (operation === "add") return a + b;
  if (operation === "multiply") return a * b;
  return powerOf(a, b);
}

/** Modulo 2^64, so that the work does not grow with the exponent; none if that is negative. */
function powerOf(base: bigint, exponent: bigint): bigint | undefined {
  if (exponent < 0n) return undefined;
  let result = 1n;
  let square = base;
  for (let rest = exponent; rest > 0n; rest >>= 1n) {
    if ((rest & 1n) === 1n) result = BigInt.asIntN(64, result * square);
    square = BigInt.asIntN(64, square * square);
  }
  return result;
}
