/** The timeouts of blocking commands, for a client whose command no shard has run yet. */

import { TIMEOUT_POSITIONS } from "../../../base/timeout_positions.ts";
import type { Statement } from "../messages.ts";

/** How long a command may block; 0 if it does not, or its timeout is invalid. */
export function timeoutMsOf({ name, args }: Statement): number {
  const position = TIMEOUT_POSITIONS.get(name);
  if (position !== undefined) return durationOf(args.at(position)) * 1000;
  // The names of a group and a consumer may be any word.
  for (let at = 1; at < args.length; at++) {
    const option = args[at].toLowerCase();
    if (option === "block") return durationOf(args[at + 1]);
    if (option === "streams") break;
    if (option === "group") at += 2;
  }
  return 0;
}

function durationOf(text: string | undefined): number {
  const value = text ? Number(text) : NaN;
  return value === 0 ? Infinity : value > 0 ? value : 0;
}
