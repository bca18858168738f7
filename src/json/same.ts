/** Comparing values. */

import { CHARACTERS_A_STEP } from "./limits.ts";
import {
  isNumber,
  type JsonNumber,
  JsonObject,
  type JsonValue,
  WholeDouble,
} from "./value.ts";
import type { JsonWork } from "./work.ts";

/** Whether two numbers count as the same. */
type IsSameNumber = (a: JsonNumber, b: JsonNumber) => boolean;

/** An integer is never the same as a double. */
function isSameKind(a: JsonNumber, b: JsonNumber): boolean {
  return a === b ||
    a instanceof WholeDouble && b instanceof WholeDouble && a.value === b.value;
}

/** Whether two values are the same, the order of keys aside. @throws JsonLimitError */
export function isSame(
  a: JsonValue,
  b: JsonValue,
  work: JsonWork,
  isSameNumber: IsSameNumber = isSameKind,
): boolean {
  work.step();
  if (typeof a === "string") {
    if (typeof b !== "string" || a.length !== b.length) return false;
    if (a.length > CHARACTERS_A_STEP) work.step(a.length / CHARACTERS_A_STEP);
    return a === b;
  }
  if (a === b) return true;
  if (a === null || b === null) return false;
  if (isNumber(a)) return isNumber(b) && isSameNumber(a, b);
  work.enter();
  const isSameTree = Array.isArray(a)
    ? Array.isArray(b) && isSameArray(a, b, work, isSameNumber)
    : a instanceof JsonObject && b instanceof JsonObject &&
      isSameObject(a, b, work, isSameNumber);
  work.leave();
  return isSameTree;
}

function isSameArray(
  a: readonly JsonValue[],
  b: readonly JsonValue[],
  work: JsonWork,
  isSameNumber: IsSameNumber,
): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) {
    if (!isSame(a[i], b[i], work, isSameNumber)) return false;
  }
  return true;
}

function isSameObject(
  a: JsonObject,
  b: JsonObject,
  work: JsonWork,
  isSameNumber: IsSameNumber,
): boolean {
  if (a.size !== b.size) return false;
  for (let slot = 0; slot < a.size; slot++) {
    const other = b.get(a.keyAt(slot));
    if (other === undefined) return false;
    if (!isSame(a.valueAt(slot), other, work, isSameNumber)) return false;
  }
  return true;
}
