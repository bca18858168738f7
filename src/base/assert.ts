/** Assertions for paths that run with each request. Deno's `node:assert` allocates for each call. */

import { strict } from "node:assert";

/** As in `node:assert`. */
interface Assert {
  (condition: unknown, message?: string): asserts condition;
  fail(message?: string): never;
}

/** Throws an `AssertionError` unless the condition holds. */
export const assert: Assert = Object.assign(
  (condition: unknown, message?: string): void => {
    if (!condition) strict.fail(message);
  },
  { fail: strict.fail },
);
