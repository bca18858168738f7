/**
 * Commands as data: the type of the command table's entries, and the small helpers that
 * keep them short.
 *
 * One exported `CommandSpec` a command stands in the file that also holds its
 * handler. `COMMAND INFO`, `COMMAND DOCS`, ACL, key positions and dispatch are
 * all derived from it (see table.ts).
 */

import type { Call } from "./call.ts";
import type {
  ArgumentOptions,
  ArgumentSpec,
  CommandDefinition,
  KeyFlag,
  KeySpec,
} from "./metadata.ts";

export * from "./metadata.ts";

/** Runs one command: parse, check, act, reply. It returns when the reply has been written. */
export type Handler = (call: Call) => void;

/** One command or subcommand. */
export type CommandSpec = CommandDefinition<Call>;

/** The commonest option of an argument. */
export const OPTIONAL: ArgumentOptions = { optional: true };
/** An argument that may be repeated. */
export const MULTIPLE: ArgumentOptions = { multiple: true };

/** A key argument, found by key spec 0 unless the options say otherwise. */
export function key(name: string, options?: ArgumentOptions): ArgumentSpec {
  return { name, type: "key", keySpecIndex: 0, ...options };
}

/** A string argument. */
export function string(name: string, options?: ArgumentOptions): ArgumentSpec {
  return { name, type: "string", ...options };
}

/** An integer argument. */
export function integer(name: string, options?: ArgumentOptions): ArgumentSpec {
  return { name, type: "integer", ...options };
}

/** A floating-point argument. */
export function double(name: string, options?: ArgumentOptions): ArgumentSpec {
  return { name, type: "double", ...options };
}

/** A glob-style pattern argument. */
export function pattern(name: string, options?: ArgumentOptions): ArgumentSpec {
  return { name, type: "pattern", ...options };
}

/** A Unix timestamp argument. */
export function unixTime(
  name: string,
  options?: ArgumentOptions,
): ArgumentSpec {
  return { name, type: "unix-time", ...options };
}

/** A bare word, such as `NX`. */
export function token(
  name: string,
  text: string,
  options?: ArgumentOptions,
): ArgumentSpec {
  return { name, type: "pure-token", token: text, ...options };
}

/** Exactly one of several alternatives. */
export function oneOf(
  name: string,
  alternatives: readonly ArgumentSpec[],
  options?: ArgumentOptions,
): ArgumentSpec {
  return { name, type: "oneof", ...options, arguments: alternatives };
}

/** Several arguments that belong together. */
export function block(
  name: string,
  parts: readonly ArgumentSpec[],
  options?: ArgumentOptions,
): ArgumentSpec {
  return { name, type: "block", ...options, arguments: parts };
}

/** The key spec of a single key at a fixed position. */
export function keyAt(index: number, ...flags: KeyFlag[]): KeySpec {
  return keyRange(index, 0, 1, ...flags);
}

/**
 * The key spec of keys that start at a fixed position.
 *
 * @param lastKey relative to the first key, or negative: counted from the last argument (-1).
 */
export function keyRange(
  index: number,
  lastKey: number,
  keyStep: number,
  ...flags: KeyFlag[]
): KeySpec {
  return {
    flags,
    beginSearch: { type: "index", index },
    findKeys: { type: "range", lastKey, keyStep, limit: 0 },
  };
}
