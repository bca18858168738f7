/** Handlers of the commands that only read the key at argument 1. */

import type { Exports } from "../core/mod.ts";
import { type Call, WRONG } from "../framework/call.ts";
import type { Handler } from "../framework/spec.ts";

/** A handler that refuses other types. `reply` is given the entry, or 0 for a missing key. */
export function reading(
  type: number,
  reply: (call: Call, entry: number) => void,
): Handler {
  return (call) => {
    const entry = call.lookupReadOf(1, type);
    if (entry !== WRONG) reply(call, entry);
  };
}

/** A handler that replies with the size of a value, which is 0 for a missing key. */
export function counting(
  type: number,
  count: (x: Exports, entry: number) => number,
): Handler {
  return reading(
    type,
    ({ reply, x }, entry) => reply.integer(entry === 0 ? 0 : count(x, entry)),
  );
}
