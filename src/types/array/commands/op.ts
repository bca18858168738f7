/** `AROP`: one number of the values in a range of an array. */

import {
  ARRAY_AND,
  ARRAY_MAX,
  ARRAY_MIN,
  ARRAY_OP_ASK,
  ARRAY_OP_NOTHING,
  ARRAY_OR,
  ARRAY_SUM,
  ARRAY_XOR,
  TYPE_ARRAY,
} from "../../../core/mod.ts";
import {
  addLongDouble,
  formatLongDoubleAuto,
  isLessLongDouble,
  type LongDouble,
} from "../../../base/long_double.ts";
import { longDoubleAt } from "../../../framework/long_double.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  oneOf,
  string,
  token,
} from "../../../framework/spec.ts";
import { needIndexesAt } from "./_array.ts";

/** `AROP` */
export const arop: CommandSpec = {
  name: "arop",
  summary: "Reduces an index range to one result, such as a sum.",
  since: "8.8.0",
  group: "array",
  complexity: "O(log S + N) for S slices and N places visited",
  arity: -5,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    integer("start"),
    integer("end"),
    oneOf("operation", [
      token("sum", "SUM"),
      token("min", "MIN"),
      token("max", "MAX"),
      token("and", "AND"),
      token("or", "OR"),
      token("xor", "XOR"),
      block("match", [token("match", "MATCH"), string("value")]),
      token("used", "USED"),
    ]),
  ],
  handler: aropHandler,
};

/** Operations on numbers, as the core numbers them. */
const OPERATIONS: ReadonlyMap<string, number> = new Map([
  ["sum", ARRAY_SUM],
  ["min", ARRAY_MIN],
  ["max", ARRAY_MAX],
  ["and", ARRAY_AND],
  ["or", ARRAY_OR],
  ["xor", ARRAY_XOR],
]);

function aropHandler(call: Call): void {
  const { argc, reply, x } = call;
  if (!needIndexesAt(call, 2, 3)) return;
  const word = call.argWord(4);
  const operation = OPERATIONS.get(word);
  const isMatch = word === "match";
  if (operation === undefined && !isMatch && word !== "used") {
    return reply.error("ERR unknown operation");
  }
  if (isMatch) {
    if (argc !== 6) return reply.error("ERR MATCH requires a value argument");
  } else if (argc !== 5) return reply.error(errors.wrongArity("arop"));
  const entry = call.lookupReadOf(1, TYPE_ARRAY);
  if (entry === WRONG) return;
  if (operation !== undefined) {
    if (entry === 0) reply.null();
    else replyNumber(call, entry, operation);
  } else if (entry === 0) reply.integer(0);
  else {
    reply.integer(
      isMatch ? x.arrayCountEqual(entry, 5) : x.arrayCountValues(entry),
    );
  }
}

function replyNumber(call: Call, entry: number, operation: number): void {
  const { reply, x } = call;
  x.arrayOpBegin(entry, operation);
  let endless: LongDouble | undefined;
  let state: number;
  while ((state = x.arrayOpRun()) === ARRAY_OP_ASK) {
    const value = longDoubleAt(
      call,
      x.arrayOpTextPtr(),
      x.arrayOpTextLength() >>> 0,
    );
    if (value === null) continue;
    if (value.kind === "finite") {
      x.arrayOpTake(value.mantissa, value.exponent, value.negative ? 1 : 0);
    } else endless = endless ? combine(operation, endless, value) : value;
  }
  if (operation >= ARRAY_AND) {
    if (state === ARRAY_OP_NOTHING) reply.null();
    else reply.bigInteger(x.arrayOpBits());
    return;
  }
  const finite = state === ARRAY_OP_NOTHING ? undefined : finiteResult(call);
  if (finite === undefined && endless === undefined) return reply.null();
  const result = finite && endless
    ? combine(operation, finite, endless)
    : finite ?? endless!;
  reply.text(formatLongDoubleAuto(result));
}

/** The result of the numbers that end. */
function finiteResult({ x }: Call): LongDouble {
  return {
    kind: "finite",
    negative: x.arrayOpIsNegative() !== 0,
    mantissa: BigInt.asUintN(64, x.arrayOpMantissa()),
    exponent: x.arrayOpExponent(),
  };
}

function combine(
  operation: number,
  a: LongDouble,
  b: LongDouble,
): LongDouble {
  if (operation === ARRAY_SUM) return addLongDouble(a, b);
  return isLessLongDouble(a, b) === (operation === ARRAY_MIN) ? a : b;
}
