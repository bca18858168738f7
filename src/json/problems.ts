/** Errors in a client's JSON, or in a request about it. */

import {
  ARRAY_LENGTH_MAX,
  OBJECT_SIZE_MAX,
  STRING_LENGTH_MAX,
  TEXT_BYTES_MAX,
} from "./limits.ts";

/** Text that is not JSON, or not valid UTF-8; the message is the error reply. */
export class JsonSyntaxError extends Error {}

/** A path that cannot be understood; the message is the error reply. */
export class JsonPathError extends Error {}

/** A command would take too long or too much memory; the message is the error reply. */
export class JsonLimitError extends Error {}

const LIMITS = {
  array: `${ARRAY_LENGTH_MAX} elements`,
  object: `${OBJECT_SIZE_MAX} keys`,
  string: `${STRING_LENGTH_MAX} bytes`,
  document: `${TEXT_BYTES_MAX} bytes`,
};

/** The parts of a document that have a fixed limit. */
export type Limit = keyof typeof LIMITS;

/** The error that names a limit. */
export function exceeded(limit: Limit): JsonLimitError {
  return new JsonLimitError(
    `ERR JSON ${limit} exceeds the limit of ${LIMITS[limit]}`,
  );
}

/** A text would take more memory than it may; replied as running out of memory. */
export class JsonTooLarge extends Error {
  constructor() {
    super("JSON document too large");
  }
}

/** Whether an error says that a text is no document. */
export function isRefusal(error: unknown): boolean {
  return error instanceof JsonSyntaxError || error instanceof JsonLimitError;
}

/** The error about a path that is not UTF-8. */
export function pathNotText(): JsonPathError {
  return new JsonPathError("ERR path is not valid UTF-8");
}
