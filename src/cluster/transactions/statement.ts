/** A command of a cross-shard transaction. */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";

/** A command's effects are not kept: it is only evaluated. */
export const DISCARD = 1;
/** It causes no keyspace notifications. */
export const QUIET = 2;
/** If it would block, the transaction's waiter is registered for its keys. */
export const MAY_BLOCK = 4;
/** A script has called it. */
export const SCRIPTED = 8;
/** It may run although memory is over `maxmemory`. */
export const ALLOWS_OOM = 16;
/** It does not change the keys' access times (`CLIENT NO-TOUCH`). */
export const NO_TOUCH = 32;

/** A command, with everything that its result depends on besides the data. */
export interface Statement {
  /** The full name, which `rename-command` does not change. */
  readonly name: string;
  readonly args: readonly string[];
  readonly db: number;
  readonly protocol: 2 | 3;
  /** {@linkcode DISCARD} and the flags after it. */
  readonly flags: number;
  /** Only at the coordinator: the slots of its keys, if routing has found them. */
  readonly slots?: readonly number[] | undefined;
}

export function statementOf(
  { isNoTouch, protocol }: Client,
  { fullName: name }: CommandEntry,
  args: readonly string[],
  db: number,
  slots?: readonly number[],
): Statement {
  const flags = isNoTouch ? NO_TOUCH : 0;
  return { name, args, db, protocol: protocol === 3 ? 3 : 2, flags, slots };
}

/** The bytes that are counted for each argument besides its own. */
const ARGUMENT_BYTES = 8;

/** The size of a statement, for limits and weights. */
export function bytesOf({ args }: Statement): number {
  return args.reduce((sum, { length }) => sum + length + ARGUMENT_BYTES, 0);
}
