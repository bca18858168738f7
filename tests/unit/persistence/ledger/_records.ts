/** Records for tests of the ledger. */

import { toBytes } from "../../../../src/base/byte_string.ts";
import type {
  DecidedRecord,
  PreparedRecord,
} from "../../../../src/persistence/mod.ts";

/** Commands as RESP, their words separated by blanks. */
export function resp(...commands: string[]): string {
  return commands.map((command) => {
    const words = command.split(" ");
    const bulks = words.map((word) => `$${word.length}\r\n${word}\r\n`);
    return `*${words.length}\r\n${bulks.join("")}`;
  }).join("");
}

export function prepared(id: string, value = "v"): PreparedRecord {
  const redo = toBytes(resp("SELECT 0", `SET ${id} ${value}`));
  return { id, anchor: 7, decider: 16383, slots: [7, 8], redo };
}

export function decided(id: string): DecidedRecord {
  return { id, anchor: 0, participants: [7, 9000] };
}
