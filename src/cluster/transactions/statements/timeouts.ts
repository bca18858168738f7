/** The timeouts of blocking commands, for a client whose command no shard has run yet. */

import type { Statement } from "../messages.ts";

/** The position of the timeout in seconds; a negative one counts from the end. */
const POSITIONS: ReadonlyMap<string, number> = new Map([
  ["blpop", -1],
  ["brpop", -1],
  ["blmove", -1],
  ["brpoplpush", -1],
  ["bzpopmin", -1],
  ["bzpopmax", -1],
  ["blmpop", 1],
  ["bzmpop", 1],
  ["blmovem", 5],
  ["bzmove", 4],
]);

/** How long a command may block; 0 if it does not, or its timeout is invalid. */
export function timeoutMsOf({ name, args }: Statement): number {
  const position = POSITIONS.get(name);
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
