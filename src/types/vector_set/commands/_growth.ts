/** Changes that make a vector set larger. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import { wholeValueBytesMax } from "../../../framework/whole_values.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";

/**
 * `allOrNone` of a change of the set at argument 1, whose entry is `found` or 0. If the
 * set grows beyond the engine's limit, the change is rolled back, an error is replied
 * and the result is undefined.
 */
export function grow(
  call: Call,
  found: number,
  change: () => number,
): number | undefined {
  const { db, x } = call;
  const limit = wholeValueBytesMax(call);
  if (limit === Infinity) return allOrNone(call, change);
  const before = found === 0 ? 0 : x.vectorSetDataBytes(found);
  let isTooLarge = false;
  try {
    return allOrNone(call, () => {
      const result = change();
      if (result < 0) return result;
      const entry = x.find(db, call.argPtr(1), call.argLength(1));
      isTooLarge = x.vectorSetDataBytes(entry) > Math.max(before, limit);
      return isTooLarge ? -1 : result;
    });
  } catch (error) {
    if (!(error instanceof OutOfMemory && isTooLarge)) throw error;
    call.reply.error(errors.WHOLE_VALUE_TOO_LARGE);
    return undefined;
  }
}
