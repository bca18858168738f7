/** Arithmetic on numbers in documents. */

import {
  calculate,
  formatNumber,
  isNumber,
  type JsonNumber,
  type NumberOperation,
  overflows,
} from "../../../json/mod.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  double,
  type Handler,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import {
  changeEach,
  needDocumentEntry,
  pathAt,
  valueAt,
} from "./_documents.ts";
import {
  JsonError,
  noPathOr,
  NOT_FINITE,
  OVERFLOW,
  replying,
} from "./_errors.ts";
import { isResp3, replyEach, replyJson, replyNumber } from "./_replies.ts";

const NUMBER = {
  since: "1.0.0",
  group: "json",
  complexity:
    "O(1) when path is evaluated to a single value, O(N) when path is evaluated to multiple values, where N is the size of the key",
  arity: 4,
  flags: ["write"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), string("path"), double("value")],
} as const;

/** `JSON.NUMINCRBY` */
export const jsonNumincrby: CommandSpec = {
  name: "json.numincrby",
  summary: "Increments the numeric value at path by a value",
  ...NUMBER,
  handler: calculating("add"),
};

/** `JSON.NUMMULTBY` */
export const jsonNummultby: CommandSpec = {
  name: "json.nummultby",
  summary: "Multiplies the numeric value at path by a value",
  ...NUMBER,
  docFlags: ["deprecated"],
  deprecatedSince: "2.0",
  handler: calculating("multiply"),
};

/** `JSON.NUMPOWBY`, which RedisJSON has but does not document. */
export const jsonNumpowby: CommandSpec = {
  name: "json.numpowby",
  summary: "Raises the numeric value at path to the power of a value",
  ...NUMBER,
  handler: calculating("power"),
};

/** The number at argument 3. */
function operandOf(call: Call): JsonNumber {
  const value = valueAt(call, 3);
  if (!isNumber(value)) throw new JsonError("bad input number");
  return value;
}

function calculating(operation: NumberOperation): Handler {
  return replying((call) => {
    const { services: { json }, db } = call;
    const entry = needDocumentEntry(call, 1);
    const path = pathAt(call, 2);
    let operand: JsonNumber | undefined = undefined;
    const results = json.edit(
      db,
      entry,
      (edit) =>
        changeEach(edit, path, isNumber, (value, location) => {
          operand ??= operandOf(call);
          // A server that has propagated an overflow has wrapped round.
          if (
            overflows(operation, value, operand) && !call.isPropagated
          ) throw new JsonError(OVERFLOW);
          const result = calculate(operation, value, operand);
          if (result === undefined) throw new JsonError(NOT_FINITE);
          edit.replaceAt(location, result);
          return result;
        }),
    );
    const isLegacy = path.isLegacy && !isResp3(call);
    const last = results.findLast((result) => result !== null);
    if (isLegacy && last === undefined) {
      throw noPathOr("does not contains a number");
    }
    if (last !== undefined) call.notify("module", call.entry.fullName, 1);
    if (isResp3(call)) {
      replyEach(call, results, (result) => replyNumber(call, result));
    } else if (isLegacy) call.reply.text(formatNumber(last!));
    else replyJson(call, results);
  });
}
