/** Filter expressions (RFC 9535, 2.3.5), over values as they are kept. */

import { jsonpath } from "json-p3";
import { numberOf, toDouble } from "../number.ts";
import { isSame } from "../same.ts";
import {
  isNumber,
  type JsonNumber,
  JsonObject,
  type JsonValue,
} from "../value.ts";
import type { JsonWork } from "../work.ts";
import { countPlaces, onlyValue, staticKeysOf } from "./evaluate.ts";
import {
  type JsonSearch,
  type JsonSegment,
  type JsonTest,
  valueAlong,
} from "./nodes.ts";
import { isMatch } from "./regex.ts";
import type { RegexKind } from "./regex_syntax.ts";
import { REGEX_FUNCTION } from "./rewrite.ts";
import { CHARACTERS_A_STEP } from "../limits.ts";

const { expressions } = jsonpath;
type Expression = jsonpath.expressions.FilterExpression;
type FunctionCall = jsonpath.expressions.FunctionExtension;
type Query = jsonpath.JSONPathQuery;

/** Compiles the queries within filters. */
export type SegmentsOf = (query: Query) => readonly JsonSegment[];

/** Nothing: what a query gives that finds no value. */
type Comparable = JsonValue | undefined;
type ValueOf = (current: JsonValue, search: JsonSearch) => Comparable;

/** A filter as a test. @throws Error where an expression is of an unknown kind */
export function compileTest(
  expression: Expression,
  segmentsOf: SegmentsOf,
): JsonTest {
  const test = (each: Expression) => compileTest(each, segmentsOf);
  if (expression instanceof expressions.LogicalExpression) {
    return test(expression.expression);
  }
  if (expression instanceof expressions.PrefixExpression) {
    const right = test(expression.right);
    return (current, search) => !right(current, search);
  }
  if (expression instanceof expressions.InfixExpression) {
    const { left, operator, right } = expression;
    if (operator === "&&" || operator === "||") {
      return logical(operator, test(left), test(right));
    }
    return comparison(
      operator,
      compileValue(left, segmentsOf),
      compileValue(right, segmentsOf),
    );
  }
  if (expression instanceof expressions.FilterQuery) {
    const { startOf, segments } = compileQuery(expression, segmentsOf);
    return (current, search) =>
      countPlaces(segments, startOf(current, search), search, 1) > 0;
  }
  if (expression instanceof expressions.FunctionExtension) {
    return logicalFunction(expression, segmentsOf);
  }
  throw new Error("unknown kind of filter expression");
}

function logical(
  operator: "&&" | "||",
  left: JsonTest,
  right: JsonTest,
): JsonTest {
  return operator === "&&"
    ? (current, search) => left(current, search) && right(current, search)
    : (current, search) => left(current, search) || right(current, search);
}

/** A query within a filter: where it begins, and how it goes on. */
interface FilterQuery {
  readonly startOf: (current: JsonValue, search: JsonSearch) => JsonValue;
  readonly segments: readonly JsonSegment[];
}

function compileQuery(
  query: Expression,
  segmentsOf: SegmentsOf,
): FilterQuery {
  if (!(query instanceof expressions.FilterQuery)) {
    throw new Error("not a query");
  }
  const segments = segmentsOf(query.path);
  return query instanceof expressions.RootQuery
    ? { startOf: (_current, { root }) => root, segments }
    : { startOf: (current) => current, segments };
}

function compileValue(expression: Expression, segmentsOf: SegmentsOf): ValueOf {
  if (expression instanceof expressions.FilterQuery) {
    const { startOf, segments } = compileQuery(expression, segmentsOf);
    const keys = staticKeysOf(segments);
    if (keys === undefined) throw new Error("not a query for one value");
    return (current, search) => valueAlong(keys, startOf(current, search));
  }
  if (expression instanceof expressions.FunctionExtension) {
    return valueFunction(expression, segmentsOf);
  }
  const literal = literalOf(expression);
  return () => literal;
}

function literalOf(expression: Expression): JsonValue {
  if (expression instanceof expressions.NullLiteral) return null;
  if (
    expression instanceof expressions.BooleanLiteral ||
    expression instanceof expressions.StringLiteral
  ) return expression.value;
  if (expression instanceof expressions.NumberLiteral) {
    // From the text, which holds integers of 64 bits.
    return numberOf(expression.token.value) ?? expression.value;
  }
  throw new Error("unknown kind of literal");
}

// ---------------------------------------------------------------- functions

function valueFunction(
  { name, args }: FunctionCall,
  segmentsOf: SegmentsOf,
): ValueOf {
  if (name === "length") {
    const value = compileValue(args[0], segmentsOf);
    return (current, search) => lengthOf(value(current, search), search.work);
  }
  const { startOf, segments } = compileQuery(args[0], segmentsOf);
  if (name === "count") {
    return (current, search) =>
      countPlaces(segments, startOf(current, search), search, Infinity);
  }
  if (name === "value") {
    return (current, search) =>
      onlyValue(segments, startOf(current, search), search);
  }
  throw new Error(`unknown function ${name}`);
}

/** Characters, elements or keys. */
function lengthOf(value: Comparable, work: JsonWork): number | undefined {
  if (typeof value === "string") return characterCount(value, work);
  if (Array.isArray(value)) return value.length;
  return value instanceof JsonObject ? value.size : undefined;
}

/** Pairs of surrogates are one. */
function characterCount(text: string, work: JsonWork): number {
  work.step(text.length / CHARACTERS_A_STEP);
  let count = text.length;
  for (let i = 0; i < text.length; i++) {
    if ((text.charCodeAt(i) & 0xfc00) === 0xdc00) count--;
  }
  return count;
}

const REGEX_KINDS: Readonly<Record<string, RegexKind>> = {
  match: "match",
  search: "search",
  [REGEX_FUNCTION]: "contains",
};

function logicalFunction(
  { name, args }: FunctionCall,
  segmentsOf: SegmentsOf,
): JsonTest {
  const kind = Object.hasOwn(REGEX_KINDS, name) ? REGEX_KINDS[name] : undefined;
  if (kind === undefined) throw new Error(`unknown function ${name}`);
  const [text, pattern] = args.map((each) => compileValue(each, segmentsOf));
  return (current, search) => {
    const left = text(current, search);
    const right = pattern(current, search);
    return typeof left === "string" && typeof right === "string" &&
      isMatch(kind, left, right, search.work);
  };
}

// -------------------------------------------------------------- comparisons

type Comparison = (a: Comparable, b: Comparable, work: JsonWork) => boolean;

function comparison(operator: string, left: ValueOf, right: ValueOf): JsonTest {
  const compare = COMPARISONS[operator];
  if (compare === undefined) throw new Error(`unknown operator ${operator}`);
  return (current, search) =>
    compare(left(current, search), right(current, search), search.work);
}

const COMPARISONS: Readonly<Record<string, Comparison>> = {
  "==": isEqual,
  "!=": (a, b, work) => !isEqual(a, b, work),
  "<": isLess,
  ">": (a, b, work) => isLess(b, a, work),
  "<=": (a, b, work) => isLess(a, b, work) || isEqual(a, b, work),
  ">=": (a, b, work) => isLess(b, a, work) || isEqual(a, b, work),
};

/** Numbers are equal by value, whatever they are kept as. */
function isEqual(a: Comparable, b: Comparable, work: JsonWork): boolean {
  if (a === undefined || b === undefined) return a === b;
  return isSame(a, b, work, (x, y) => compareNumbers(x, y) === 0);
}

/** Numbers and strings have an order, nothing else. */
function isLess(a: Comparable, b: Comparable, work: JsonWork): boolean {
  if (typeof a === "string") {
    return typeof b === "string" && isBefore(a, b, work);
  }
  if (a === undefined || b === undefined) return false;
  return isNumber(a) && isNumber(b) && compareNumbers(a, b) < 0;
}

/** By code points: surrogates come behind the characters that need none. */
function isBefore(a: string, b: string, work: JsonWork): boolean {
  const length = Math.min(a.length, b.length);
  work.step(length / CHARACTERS_A_STEP);
  for (let i = 0; i < length; i++) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x === y) continue;
    const isPairX = (x & 0xf800) === 0xd800;
    const isPairY = (y & 0xf800) === 0xd800;
    return isPairX === isPairY ? x < y : isPairY;
  }
  return a.length < b.length;
}

/** JavaScript compares a bigint with a number exactly. */
function compareNumbers(a: JsonNumber, b: JsonNumber): number {
  const x = typeof a === "bigint" ? a : toDouble(a);
  const y = typeof b === "bigint" ? b : toDouble(b);
  return x < y ? -1 : x > y ? 1 : 0;
}
