/** Errors of RedisJSON, in its words. */

import {
  JsonLimitError,
  JsonPathError,
  JsonSyntaxError,
  JsonTooLarge,
} from "../../../json/mod.ts";
import { fromText } from "../../../base/byte_string.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { ambiguityOf, semanticsOf } from "../../../framework/ambiguity.ts";
import type { Call } from "../../../framework/call.ts";
import { FLAG_BITS } from "../../../framework/entries.ts";
import * as errors from "../../../framework/errors.ts";
import type { Handler } from "../../../framework/spec.ts";

/** Thrown by a handler before it has changed anything; the message is the reply. */
export class JsonError extends Error {}

/** Without a code: so does RedisJSON. */
export const WRONG_KEY_TYPE = "Existing key has wrong Redis type";
export const NO_KEY =
  "ERR could not perform this operation on a key that doesn't exist";
export const NEW_AT_ROOT = "ERR new objects must be created at the root";
export const NOT_AN_INTEGER = "Couldn't parse as integer";
export const NO_PATH = "ERR Path does not exist";
export const NOT_FINITE = "ERR result is not a number";
export const OVERFLOW = "ERR numeric overflow";
export const WRONG_REPLY_FORMAT = "ERR wrong reply format";
export const RESP3_ONLY = "ERR FORMAT argument is not supported on RESP2";

/** No path, or no value of the right type there; `why` is such as "not an array". */
export function noPathOr(why: string): JsonError {
  return new JsonError(`${NO_PATH} or ${why}`);
}

export function wrongValueType(expected: string): JsonError {
  return new JsonError(
    `WRONGTYPE wrong type of path value - expected ${expected}`,
  );
}

/**
 * A handler whose errors are replied. A reply that was begun is taken back; what
 * was edited, the documents have taken back already.
 */
export function replying(handler: Handler): Handler {
  return (call) => {
    const { x, services: { json } } = call;
    json.begin(call.isReplay);
    if (call.isReplay) {
      json.work.semantics = semanticsOf(call);
      json.work.ambiguity = ambiguityOf(call, 1);
    } else json.work.restrict(call.services.transient.bytesMax);
    const output = x.outputSelected();
    const mark = output !== 0 ? x.outputLength(output) : 0;
    try {
      handler(call);
    } catch (error) {
      if (output !== 0) x.outputTruncate(output, mark);
      // A write may run again when memory has been freed.
      const isWrite = (call.entry.flagBits & FLAG_BITS.write) !== 0;
      if (isWrite && error instanceof OutOfMemory) throw error;
      // Paths and values in messages may be any text.
      call.reply.error(fromText(messageOf(error)));
    } finally {
      json.end();
    }
  };
}

function messageOf(error: unknown): string {
  if (
    error instanceof JsonError || error instanceof JsonPathError ||
    error instanceof JsonSyntaxError || error instanceof JsonLimitError
  ) return error.message;
  // Not thrown on: of a command that only reads, nobody expects it.
  if (error instanceof JsonTooLarge || error instanceof OutOfMemory) {
    return errors.OUT_OF_MEMORY;
  }
  throw error;
}

export function wrongArity(call: Call): JsonError {
  return new JsonError(errors.wrongArity(call.entry.fullName));
}
