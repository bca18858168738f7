/** Recognizes the pieces of a master's stream that a replica may acknowledge unapplied. */

import { CANONICAL, CommandParser } from "../../base/resp/commands.ts";

const LOWER_CASE_BIT = 0x20;

const parser = new CommandParser(CANONICAL);

/** Whether the parser's command has this name, which is in lower case. */
function isNamed(bytes: Uint8Array, name: string): boolean {
  if (parser.spans[1] !== name.length) return false;
  const start = parser.spans[0];
  for (let index = 0; index < name.length; index++) {
    const letter = bytes[start + index] | LOWER_CASE_BIT;
    if (letter !== name.charCodeAt(index)) return false;
  }
  return true;
}

/**
 * Whether the bytes are complete commands and transactions. `REPLCONF` does not count,
 * because it may ask for an answer or wrap another command.
 */
export function isWholeEffects(bytes: Uint8Array): boolean {
  let isInTransaction = false;
  for (let start = 0; start < bytes.length; start = parser.end) {
    if (!parser.parse(bytes, start, bytes.length)) return false;
    if (isNamed(bytes, "replconf")) return false;
    if (isNamed(bytes, "multi")) isInTransaction = true;
    else if (isNamed(bytes, "exec")) isInTransaction = false;
  }
  return !isInTransaction;
}
