/**
 * `[NX | XX | GT | LT] FIELDS numfields field [field ...]`, in either order, as HEXPIRE
 * has it, and SEXPIRE with MEMBERS.
 */

import { roundedInteger } from "../../../framework/integers.ts";
import type { Call } from "../../../framework/call.ts";
import type { FieldList } from "./_field_list.ts";
import type { ElementKind } from "./_kinds.ts";

/** Fields, and the condition on which each of them changes. */
export interface ConditionedFields {
  readonly fields: FieldList;
  /** The argument that is the condition, 0 for none. */
  readonly condition: number;
}

const CONDITIONS = ["nx", "xx", "gt", "lt"];
const COUNT_MAX = 2 ** 31 - 1;

/** Reads them from argument 3 on. Returns undefined after an error reply. */
export function readConditionedFields(
  call: Call,
  { word: elements }: ElementKind,
): ConditionedFields | undefined {
  const name = elements === "fields" ? "FIELDS" : "MEMBERS";
  let fields: FieldList | undefined;
  let condition = 0;
  let hasConflict = false;
  for (let index = 3; index < call.argc; index++) {
    const word = call.argIs(index, elements) ? elements : call.argWord(index);
    if (CONDITIONS.includes(word)) {
      hasConflict ||= condition !== 0 && call.argWord(condition) !== word;
      condition = index;
      continue;
    }
    if (word !== elements) {
      return call.refuse(`ERR unknown argument: ${call.argPrinted(index)}`);
    }
    if (fields !== undefined) {
      return call.refuse(`ERR ${name} keyword specified multiple times`);
    }
    const first = index + 2;
    if (first >= call.argc) {
      return call.refuse(
        `ERR ${name} requires at least num${elements} and one ${
          elements.slice(0, -1)
        } argument`,
      );
    }
    const count = roundedInteger(call, index + 1) ?? 0;
    if (count < 1 || count > COUNT_MAX) {
      const parameter = elements === "fields" ? "numFields" : "numMembers";
      return call.refuse(
        `ERR Parameter \`${parameter}\` should be greater than 0`,
      );
    }
    if (count > call.argc - first) {
      return call.refuse("ERR wrong number of arguments");
    }
    fields = { first, count, step: 1 };
    index = first + fields.count - 1;
  }
  if (fields === undefined) return call.refuse(`ERR missing ${name} argument`);
  if (hasConflict) return call.refuse("ERR Multiple condition flags specified");
  return { fields, condition };
}
