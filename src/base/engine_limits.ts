/** The errors by which JavaScript engines report their limits. No standard names them. */

/** Firefox has a class of its own. */
function isInternalError(error: unknown): error is Error {
  return error instanceof Error && error.name === "InternalError";
}

/** Whether the stack has overflowed, or a string or an array would be too long. */
export function isEngineLimit(error: unknown): error is Error {
  return error instanceof RangeError || isInternalError(error);
}

export function isStackOverflow(error: unknown): error is Error {
  return isEngineLimit(error) && /call stack|recursion/.test(error.message);
}
