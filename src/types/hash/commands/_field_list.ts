/** `FIELDS numfields field [field ...]`, as the commands on expiries of fields have it. */

import { roundedInteger } from "../../../framework/integers.ts";
import type { Call } from "../../../framework/call.ts";
import type { ElementKind } from "./_kinds.ts";

/** Fields that arguments name. */
export interface FieldList {
  /** The first of those arguments. */
  readonly first: number;
  readonly count: number;
  /** From each name to the next: 2 where a value stands between. */
  readonly step: number;
}

/** The field at argument 2, of commands that have one. */
export const ONE_FIELD: FieldList = { first: 2, count: 1, step: 1 };

/** The arguments that name fields. */
export function indexesOf({ first, count, step }: FieldList): number[] {
  const indexes = new Array<number>(count);
  for (let i = 0; i < count; i++) indexes[i] = first + i * step;
  return indexes;
}

/**
 * Reads the fields after the word FIELDS, or the members after MEMBERS, which must be
 * argument 2. Returns undefined after an error reply.
 */
export function readFieldList(
  call: Call,
  { word }: ElementKind,
): FieldList | undefined {
  if (!call.argIs(2, word)) {
    const name = word.toUpperCase();
    return call.refuse(
      `ERR Mandatory argument ${name} is missing or not at the right position`,
    );
  }
  const count = roundedInteger(call, 3);
  if (count === undefined || count < 1) {
    return call.refuse(`ERR Number of ${word} must be a positive integer`);
  }
  const first = 4;
  if (count !== call.argc - first) {
    return call.refuse(
      `ERR The \`num${word}\` parameter must match the number of arguments`,
    );
  }
  return { first, count: call.argc - first, step: 1 };
}

/** The reply where there is no hash: none of the fields is there. */
export function replyNoFields(call: Call, { count }: FieldList): void {
  call.reply.array(count);
  for (let i = 0; i < count; i++) call.reply.integer(-2);
}
