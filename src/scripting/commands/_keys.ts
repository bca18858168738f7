/** Helpers that the commands share which run scripts and functions. */

import type { Call } from "../../framework/call.ts";
import {
  type ArgumentSpec,
  integer,
  key,
  type KeyFlag,
  type KeySpec,
  string,
} from "../../framework/spec.ts";
import type { KeyFinder } from "../../framework/spec.ts";

const ANY_NUMBER = { optional: true, multiple: true };

/** The arguments of EVAL and FCALL, of which the first is named differently. */
export function callArguments(first: string): readonly ArgumentSpec[] {
  return [
    string(first),
    integer("numkeys"),
    key("key", ANY_NUMBER),
    string("arg", ANY_NUMBER),
  ];
}

/** Keys that are counted by the argument before them. */
export function countedKeys(
  flags: readonly KeyFlag[],
  notes?: string,
): readonly KeySpec[] {
  return [{
    flags,
    beginSearch: { type: "index", index: 2 },
    findKeys: { type: "keynum", keyNumIndex: 0, firstKey: 1, keyStep: 1 },
    ...(notes === undefined ? {} : { notes }),
  }];
}

export const READ_WRITE: readonly KeyFlag[] = ["RW", "access", "update"];
export const READ_ONLY: readonly KeyFlag[] = ["RO", "access"];

/** A count of 0 fits no key spec. */
export const getCountedKeys: KeyFinder = () => [];

/** The number of keys of the call; undefined if it is wrong, and that has been replied. */
export function keyCountOrReply(
  call: Call,
  notANumber?: string,
): number | undefined {
  const count = call.argDigit(2) ?? call.needInteger(2, notANumber);
  if (count === undefined) return undefined;
  if (count > call.argc - 3) {
    call.reply.error("ERR Number of keys can't be greater than number of args");
    return undefined;
  }
  if (count < 0) {
    call.reply.error("ERR Number of keys can't be negative");
    return undefined;
  }
  return Number(count);
}
