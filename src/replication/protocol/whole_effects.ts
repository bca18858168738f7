/** Recognizes the pieces of a master's stream that a replica may acknowledge unapplied. */

import { CANONICAL, CommandParser } from "../../base/resp/commands.ts";
import { isWordAt } from "../../framework/argument_bytes.ts";

const parser = new CommandParser(CANONICAL);

/**
 * Whether the first `count` bytes are complete commands and transactions. `REPLCONF` does not count,
 * because it may ask for an answer or wrap another command.
 */
export function isWholeEffects(
  bytes: Uint8Array,
  count: number = bytes.length,
): boolean {
  let isInTransaction = false;
  for (let start = 0; start < count; start = parser.end) {
    if (!parser.parse(bytes, start, count)) return false;
    const at = parser.spans[0];
    const length = parser.spans[1];
    if (isWordAt(bytes, at, length, "replconf")) return false;
    if (isWordAt(bytes, at, length, "multi")) isInTransaction = true;
    else if (isWordAt(bytes, at, length, "exec")) isInTransaction = false;
  }
  return !isInTransaction;
}
