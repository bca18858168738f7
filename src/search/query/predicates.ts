/** Parses the conditions on tag, numeric and geo fields. */

import { lowerCase, upperCase } from "../../base/byte_string.ts";
import { badArguments, MALFORMED } from "../model/arguments.ts";
import { SearchError } from "../model/errors.ts";
import { validShape } from "../geometry/shape.ts";
import { type GeoNode, RELATIONS, type TermPattern } from "../model/query.ts";
import type { GeoField, NumericField } from "../model/schema.ts";
import { parseNumber } from "../text/numbers.ts";
import { foldCase } from "../../base/words.ts";
import { errorAt, type Token, unescaped } from "./lexer.ts";
import { EMPTY_NOT_INDEXED, type Operands } from "./operands.ts";
import type { QueryOptions, Syntax } from "./syntax.ts";

const UNITS: readonly GeoNode["unit"][] = ["m", "km", "mi", "ft"];

type Bound = readonly [value: number, isExcluded: boolean];

/** `{a | b c | d*}`. The words of one tag are joined by single spaces. */
export function parseTags(operands: Operands, name: Token): Syntax {
  const { tokens } = operands;
  tokens.expect("{");
  const field = operands.field(name, "TAG");
  const fold = field?.isCaseSensitive ? (text: string) => text : foldCase;
  const patterns: TermPattern[] = [];
  const spellings: string[][] = [];
  do {
    const pattern = operands.pattern(fold);
    if (pattern) {
      patterns.push(pattern);
      continue;
    }
    const { isParameter } = tokens.next;
    const words: string[] = [];
    spellings[patterns.length] = [];
    do {
      const token = tokens.next;
      const word = fold(operands.word());
      words.push(unescaped(word));
      spellings[patterns.length].push(
        token.kind === "quoted" ? unescaped(word) : word,
      );
    } while (operands.isAtWord());
    const text = words.join(" ");
    if (text === "" && field?.indexesEmpty === false && !isParameter) {
      throw new SearchError(EMPTY_NOT_INDEXED, "SYNTAX");
    }
    patterns.push({ kind: "exact", text });
  } while (tokens.takeIf("|"));
  tokens.expect("}");
  return field ? { kind: "tag", field, patterns, spellings } : { kind: "none" };
}

function range(
  field: NumericField | undefined,
  [min, excludesMin]: Bound,
  [max, excludesMax]: Bound,
): Syntax {
  if (!field) return { kind: "none" };
  return { kind: "range", field, min, max, excludesMin, excludesMax };
}

function circle(
  field: GeoField | undefined,
  [longitude, latitude, radius]: readonly number[],
  unitName: string,
): Syntax {
  const unit = UNITS.find((unit) => unit === lowerCase(unitName));
  if (!unit) throw new SearchError("Invalid GeoFilter unit", "SYNTAX");
  if (Math.abs(longitude) > 180 || Math.abs(latitude) > 90) {
    throw new SearchError("Invalid GeoFilter lat/lon", "SYNTAX");
  }
  if (radius <= 0) throw new SearchError("Invalid GeoFilter radius", "SYNTAX");
  if (!field) return { kind: "none" };
  return { kind: "geo", field, longitude, latitude, radius, unit };
}

function parseBound(text: string, side: "lower" | "upper"): Bound {
  const isExcluded = text.startsWith("(");
  const value = parseNumber(isExcluded ? text.slice(1) : text);
  if (value !== undefined) return [value, isExcluded];
  throw new SearchError(`Bad ${side} range: ${text.slice(0, 256)}`);
}

function bound(
  operands: Operands,
  side: "lower" | "upper",
  isOfPoint: boolean,
): Bound {
  const { tokens } = operands;
  const isExcluded = tokens.takeIf("(") !== undefined;
  if (isOfPoint || !tokens.is("parameter")) {
    return [operands.number(), isExcluded];
  }
  const [value, hasMark] = parseBound(operands.valueOf(tokens.take()), side);
  return [value, isExcluded || hasMark];
}

/** `value]`, `min max]` or `longitude latitude radius unit]`. */
export function parseRange(operands: Operands, name: Token): Syntax {
  const { tokens, isLegacy } = operands;
  const isOfPoint = operands.options.schema.fields.some((one) =>
    one.type === "GEO" && one.name === name.text
  );
  const first = bound(operands, "lower", isOfPoint);
  const isSingle = tokens.is("]") && !first[1] && !isLegacy;
  const second = isSingle ? first : bound(operands, "upper", isOfPoint);
  if (tokens.takeIf("]")) {
    return range(operands.field(name, "NUMERIC"), first, second);
  }
  if (first[1] || second[1]) throw errorAt(tokens.next);
  const numbers = [first[0], second[0], operands.number()];
  const unit = operands.word();
  tokens.expect("]");
  return circle(operands.field(name, "GEO"), numbers, unit);
}

/** `WITHIN $shape]`, or the like with another relation; undefined if none is next. */
export function parseShape(
  operands: Operands,
  name: Token,
): Syntax | undefined {
  const { tokens } = operands;
  const relation = RELATIONS.find((one) => one === upperCase(tokens.next.text));
  if (relation === undefined) return undefined;
  tokens.take();
  const text = operands.valueOf(tokens.expect("parameter"));
  tokens.expect("]");
  const field = operands.field(name, "GEOSHAPE")!;
  validShape(text, field);
  return { kind: "shape", field, relation, text };
}

/** `>= 1` and the other comparisons with a number. */
export function parseComparison(operands: Operands, name: Token): Syntax {
  const operator = operands.tokens.expect("comparison").text;
  const limit: Bound = [operands.number(), operator.length === 1];
  const node = range(
    operands.field(name, "NUMERIC"),
    operator[0] === "<" ? [-Infinity, false] : limit,
    operator[0] === ">" ? [Infinity, false] : limit,
  );
  return operator === "!=" ? { kind: "not", children: [node] } : node;
}

/** `ismissing(@field)`. */
export function parseMissing(operands: Operands): Syntax {
  const { tokens } = operands;
  tokens.expect("word");
  tokens.expect("(");
  const field = operands.field(tokens.expect("field"))!;
  tokens.expect(")");
  if (field.indexesMissing) return { kind: "missing", field };
  throw new SearchError(
    `'ismissing' requires defining the field with 'INDEXMISSING': ${field.name}`,
    "FIELD_MISSING_REQ",
  );
}

/** A value of a `FILTER` or `GEOFILTER` option. Dialect 1 reads an empty one as 0. */
function filterValue(text: string, dialect: number): string {
  if (text !== "" || dialect < 2) return text || "0";
  throw new SearchError("Numeric/Geo filter value/s cannot be empty", "SYNTAX");
}

/** The condition of a `FILTER` option. */
export function numericFilter(
  { schema, dialect }: QueryOptions,
  [name, min, max]: readonly string[],
): Syntax {
  const field = schema.fields.find((each) => each.name === name);
  return range(
    field?.type === "NUMERIC" ? field : undefined,
    parseBound(filterValue(min, dialect), "lower"),
    parseBound(filterValue(max, dialect), "upper"),
  );
}

/** The condition of a `GEOFILTER` option. */
export function geoFilter(
  { schema, dialect }: QueryOptions,
  [name, ...rest]: readonly string[],
): Syntax {
  const field = schema.fields.find((each) => each.name === name);
  const numbers = ["lon", "lat", "radius"].map((part, index) => {
    const number = parseNumber(filterValue(rest[index], dialect));
    if (number !== undefined) return number;
    throw badArguments(`<${part}>`, MALFORMED);
  });
  if (!UNITS.some((unit) => unit === lowerCase(rest[3]))) {
    throw new SearchError(`Unknown distance unit ${rest[3].slice(0, 128)}`);
  }
  return circle(field?.type === "GEO" ? field : undefined, numbers, rest[3]);
}
