// The build fills these in: see build/command_types.ts.
// deno-lint-ignore-file no-empty-interface

import type { ObjectCommands } from "./objects.d.ts";

/** A method for each command that has one reply. */
export interface CommandMethods {
  /** Commands whose results are objects, JSON values and iterators. */
  readonly objects: ObjectCommands;
}

/** The methods for `WATCH`, `MULTI` and their kin, which need a connection of their own. */
export interface TransactionMethods {}
