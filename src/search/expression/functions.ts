/** The functions that expressions can call. */

import { trimAscii } from "../../base/byte_string.ts";
import { SearchError } from "../model/errors.ts";
import { dateOf, dayOfYear, formatTime, parseTime } from "./dates.ts";
import {
  changeCase,
  copyOf,
  countOccurrences,
  format,
  split,
} from "./strings.ts";
import { excerpt, isTrue, textOf, toNumber, type Value } from "./value.ts";

interface FunctionDefinition {
  /** The least and the greatest number of arguments, or their exact number. */
  readonly arity: readonly [min: number, max?: number];
  readonly call: (args: readonly Value[], name: string) => Value;
}

/** The radius that Redis's geo commands use. */
const EARTH_RADIUS_METERS = 6372797.560856;

/** A type has the number that RediSearch gives it. */
function invalidType(
  value: Value,
  index: number,
  name: string,
  wanted: string,
): SearchError {
  const type = typeof value === "number"
    ? 1
    : typeof value === "string"
    ? 2
    : value === null
    ? 3
    : 5;
  return new SearchError(
    `Invalid type (${type}) for argument ${index} in function '${name}'. Expected ${wanted}`,
    "EXPR",
  );
}

function stringAt(args: readonly Value[], index: number, name: string): string {
  const value = args[index];
  if (typeof value !== "string") {
    throw invalidType(value, index, name, "string");
  }
  return value;
}

function integerAt(args: readonly Value[], index: number, name: string) {
  const value = args[index];
  if (typeof value !== "number") {
    throw invalidType(value, index, name, "number");
  }
  return Math.trunc(value) || 0;
}

function unary(call: (value: Value) => Value): FunctionDefinition {
  return { arity: [1], call: ([value]) => call(value) };
}

function ofNumber(call: (value: number) => number): FunctionDefinition {
  return unary((value) => call(toNumber(value) ?? NaN));
}

function ofStrings(
  arity: FunctionDefinition["arity"],
  call: (...texts: string[]) => Value,
): FunctionDefinition {
  return {
    arity,
    call: (args, name) => call(...args.map((_, i) => stringAt(args, i, name))),
  };
}

/** A function of a Unix time in seconds; null for anything else, or before 1970. */
function ofDate(call: (date: Date) => number): FunctionDefinition {
  return unary((value) => {
    const seconds = toNumber(value) ?? NaN;
    const date = seconds >= 0 ? dateOf(seconds) : undefined;
    return date === undefined ? null : call(date);
  });
}

function roundedDown(date: Date, unitSeconds: number): number {
  return Math.floor(date.getTime() / 1000 / unitSeconds) * unitSeconds;
}

/**
 * A negative offset counts from the end, and a negative length leaves that much off. An
 * offset outside the string gives an empty one.
 */
function substring(args: readonly Value[], name: string): string {
  const text = stringAt(args, 0, name);
  const offset = integerAt(args, 1, name);
  const rest = offset < -text.length ? "" : text.slice(offset);
  return copyOf(rest, 0, integerAt(args, 2, name));
}

function needNumber(value: Value): number {
  const number = toNumber(value);
  if (number !== undefined) return number;
  throw new SearchError(
    `to_number: cannot convert string '${excerpt(textOf(value))}'`,
    "EXPR",
  );
}

function timeText(args: readonly Value[], name: string): Value {
  const pattern = args.length > 1 ? stringAt(args, 1, name) : "%FT%TZ";
  const date = dateOf(toNumber(args[0]) ?? NaN);
  return date === undefined ? null : formatTime(date, pattern);
}

/** The haversine distance in meters. Each point is two numbers, or one string. */
function geoDistance(args: readonly Value[]): number {
  const radians = args
    .flatMap((arg): Value[] =>
      typeof arg === "string" ? trimAscii(arg).split(/[ ,]+/, 3) : [arg]
    )
    .map((degrees) => (toNumber(degrees) ?? NaN) * Math.PI / 180);
  if (radians.length !== 4) return NaN;
  const [lon1, lat1, lon2, lat2] = radians;
  const haversine = Math.sin((lat2 - lat1) / 2) ** 2 +
    Math.cos(lat1) * Math.cos(lat2) * Math.sin((lon2 - lon1) / 2) ** 2;
  const meters = 2 * EARTH_RADIUS_METERS * Math.asin(Math.sqrt(haversine));
  return Math.round(meters * 100) / 100;
}

/** By their names in lower case. The compiler has lazy forms of `exists` and `case`. */
export const FUNCTIONS: ReadonlyMap<string, FunctionDefinition> = new Map(
  Object.entries<FunctionDefinition>({
    exists: unary(() => 1),
    case: { arity: [3], call: ([test, a, b]) => isTrue(test) ? a : b },
    // The compiler passes the terms before the function's own argument.
    matched_terms: {
      arity: [0, 1],
      call: ([terms, count]) =>
        Array.isArray(terms)
          ? terms.slice(0, Math.max(0, toNumber(count) ?? 0) || 100)
          : null,
    },
    to_number: unary(needNumber),
    to_str: unary(textOf),

    abs: ofNumber(Math.abs),
    ceil: ofNumber(Math.ceil),
    exp: ofNumber(Math.exp),
    floor: ofNumber(Math.floor),
    log: ofNumber(Math.log),
    log2: ofNumber(Math.log2),
    sqrt: ofNumber(Math.sqrt),

    lower: unary((v) => typeof v === "string" ? changeCase(v, "lower") : null),
    upper: unary((v) => typeof v === "string" ? changeCase(v, "upper") : null),
    strlen: ofStrings([1], (text) => text.length),
    startswith: ofStrings([2], (text, start) => Number(text.startsWith(start))),
    contains: ofStrings([2], countOccurrences),
    split: ofStrings([1, 3], split),
    substr: { arity: [3], call: substring },
    format: {
      arity: [1, Infinity],
      call: (args, name) => format(stringAt(args, 0, name), args.slice(1)),
    },

    timefmt: { arity: [1, 2], call: timeText },
    parsetime: ofStrings([2], parseTime),
    minute: ofDate((date) => roundedDown(date, 60)),
    hour: ofDate((date) => roundedDown(date, 3600)),
    day: ofDate((date) => roundedDown(date, 86400)),
    month: ofDate((d) => Date.UTC(d.getUTCFullYear(), d.getUTCMonth()) / 1000),
    year: ofDate((date) => date.getUTCFullYear()),
    monthofyear: ofDate((date) => date.getUTCMonth()),
    dayofmonth: ofDate((date) => date.getUTCDate()),
    dayofweek: ofDate((date) => date.getUTCDay()),
    dayofyear: ofDate(dayOfYear),

    geodistance: { arity: [2, 4], call: geoDistance },
  }),
);
