/** The filter expressions that select series by their labels. */

import { ClientError } from "../../../base/client_error.ts";
import { FILTER_VALUES_MAX } from "./limits.ts";

/**
 * One condition on a label.
 *
 * | Expression     | `values`  | `isNegated` |
 * | -------------- | --------- | ----------- |
 * | `name=a`       | a         | false       |
 * | `name!=(a,b)`  | a, b      | true        |
 * | `name!=`       | undefined | false       |
 * | `name=`        | undefined | true        |
 */
export interface Matcher {
  readonly name: string;
  /** Undefined stands for any value. */
  readonly values: ReadonlySet<string> | undefined;
  /** The series must not have the label with one of the values. */
  readonly isNegated: boolean;
}

const MALFORMED = "ERR TSDB: failed parsing labels";
const UNBOUNDED = "ERR TSDB: please provide at least one matcher";
const TOO_LONG = `ERR TSDB: a filter is limited to ${FILTER_VALUES_MAX} values`;

/** Whether a matcher names the values that a series must have, so that an index can serve it. */
export function isSelective({ values, isNegated }: Matcher): boolean {
  return values !== undefined && !isNegated;
}

/** Parses a conjunction of expressions, of which one must be selective. Throws `ClientError`. */
export function parseFilter(expressions: readonly string[]): Matcher[] {
  let valueCount = 0;
  const matchers = expressions.map((expression) => {
    const matcher = parseMatcher(expression);
    valueCount += matcher.values?.size || 1;
    if (valueCount > FILTER_VALUES_MAX) throw new ClientError(TOO_LONG);
    return matcher;
  });
  if (!matchers.some(isSelective)) throw new ClientError(UNBOUNDED);
  return matchers;
}

/** As in Redis, any character of the operator ends a word, and words after the second are ignored. */
function parseMatcher(expression: string): Matcher {
  if (!expression.includes("=")) throw new ClientError(MALFORMED);
  const isUnequal = expression.includes("!=");
  const words = expression.matchAll(isUnequal ? /[^!=]+/g : /[^=]+/g);
  const name = words.next().value?.[0];
  const value = words.next().value?.[0];
  if (name === undefined) throw new ClientError(MALFORMED);
  return value === undefined
    ? { name, values: undefined, isNegated: !isUnequal }
    : { name, values: parseValues(value), isNegated: isUnequal };
}

function parseValues(text: string): Set<string> {
  if (!text.startsWith("(")) return new Set([text]);
  if (!text.endsWith(")")) throw new ClientError(MALFORMED);
  if (text === "()") return new Set();
  const values = text.slice(1, -1).split(",", FILTER_VALUES_MAX + 1);
  if (values.length > FILTER_VALUES_MAX) throw new ClientError(TOO_LONG);
  if (values.includes("")) throw new ClientError(MALFORMED);
  return new Set(values);
}
