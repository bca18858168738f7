/** Arithmetic on numbers in documents. */

import {
  calculate,
  exactResult,
  formatNumber,
  isInteger,
  isNumber,
  type JsonArray,
  type JsonEdit,
  type JsonLocation,
  type JsonNumber,
  type JsonPath,
  type JsonValue,
  type NumberOperation,
  QUOTE,
  toJsonInteger,
} from "../../../json/mod.ts";
import { INT64_MAX } from "../../../base/int64.ts";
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
import { propagateValues } from "./_effects.ts";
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
  complexity: "O(1) per match, plus the path search",
  arity: 4,
  flags: ["write"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), string("path"), double("value")],
} as const;

/** `JSON.NUMINCRBY` */
export const jsonNumincrby: CommandSpec = {
  name: "json.numincrby",
  summary: "Adds an amount to each matched number.",
  ...NUMBER,
  handler: calculating("add"),
};

/** `JSON.NUMMULTBY` */
export const jsonNummultby: CommandSpec = {
  name: "json.nummultby",
  summary: "Scales each matched number by a factor.",
  ...NUMBER,
  docFlags: ["deprecated"],
  deprecatedSince: "2.0",
  handler: calculating("multiply"),
};

/** `JSON.NUMPOWBY`, which RedisJSON has but does not document. */
export const jsonNumpowby: CommandSpec = {
  name: "json.numpowby",
  summary: "Raises each matched number to a power.",
  ...NUMBER,
  handler: calculating("power"),
};

/** The number at argument 3. */
function operandOf(call: Call): JsonNumber {
  const given = valueAt(call, 3);
  const value = given.firstByte === QUOTE ? null : given.toValue();
  if (!isNumber(value)) throw new JsonError("bad input number");
  return value;
}

/** The elements of an array. Redis has other rules for arrays of one kind of number. */
type ArrayKind = "integers" | "doubles" | "mixed";

/** Heap that it takes to remember the kind of an array, besides its location. */
const KIND_BYTES = 64;

function kindOf(array: JsonArray): ArrayKind {
  if (array.every(isInteger)) return "integers";
  const isDouble = (each: JsonValue) => isNumber(each) && !isInteger(each);
  return array.every(isDouble) ? "doubles" : "mixed";
}

/** The arithmetic of one command on the numbers of a document. */
class Calculation {
  readonly #call: Call;
  readonly #edit: JsonEdit;
  readonly #operation: NumberOperation;
  readonly #changed: JsonLocation[] = [];
  /** By the array's location. Only numbers at the edge of their range need it. */
  #kinds: Map<string, ArrayKind> | undefined = undefined;
  #operand: JsonNumber | undefined = undefined;
  /** Whether a replica would get another result from the same command. */
  #hasUsedUnsigned = false;

  constructor(call: Call, edit: JsonEdit, operation: NumberOperation) {
    this.#call = call;
    this.#edit = edit;
    this.#operation = operation;
  }

  /** Changes the numbers that a path names, and returns the result for each match. */
  run(path: JsonPath): (JsonNumber | null)[] {
    const edit = this.#edit;
    const results = changeEach(edit, path, isNumber, (value, location) => {
      const result = this.#resultAt(value, location);
      edit.replaceAt(location, result);
      this.#changed.push(location);
      return result;
    });
    if (this.#hasUsedUnsigned) propagateValues(this.#call, edit, this.#changed);
    return results;
  }

  #resultAt(value: JsonNumber, location: JsonLocation): JsonNumber {
    const operand = this.#operand ??= operandOf(this.#call);
    // A server that has propagated an overflow has wrapped round.
    const exact = this.#call.isPropagated
      ? undefined
      : exactResult(this.#operation, value, operand);
    if (exact !== undefined) {
      const result = toJsonInteger(exact);
      const areSigned = isSigned(value) && isSigned(operand);
      if (areSigned && result !== undefined && isSigned(result)) return result;
      if (this.#kindAround(location) === "integers") {
        if (result === undefined) throw new JsonError(OVERFLOW);
        this.#hasUsedUnsigned = true;
        return result;
      }
      if (areSigned) throw new JsonError(OVERFLOW);
    }
    const result = calculate(this.#operation, value, operand);
    if (result !== undefined) return result;
    const isOverflow = this.#kindAround(location) === "doubles";
    throw new JsonError(isOverflow ? OVERFLOW : NOT_FINITE);
  }

  /** The kind of the array that a location is an element of, if it is one. */
  #kindAround(location: JsonLocation): ArrayKind | undefined {
    if (typeof location.at(-1) !== "number") return undefined;
    const parent = location.slice(0, -1);
    const name = JSON.stringify(parent);
    let kind = (this.#kinds ??= new Map<string, ArrayKind>()).get(name);
    if (kind === undefined) {
      this.#edit.work.hold(KIND_BYTES + name.length);
      kind = kindOf(this.#edit.valueAt(parent) as JsonArray);
      this.#kinds.set(name, kind);
    }
    return kind;
  }
}

function isSigned(integer: JsonNumber): boolean {
  return typeof integer !== "bigint" || integer <= INT64_MAX;
}

function calculating(operation: NumberOperation): Handler {
  return replying((call) => {
    const { services: { json }, db } = call;
    const entry = needDocumentEntry(call, 1);
    const path = pathAt(call, 2);
    const results = json.edit(
      db,
      entry,
      (edit) => new Calculation(call, edit, operation).run(path),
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
