/** The kinds of commands, for transports that pair each with one reply. */

import { lowerCase } from "../../base/byte_string.ts";
import { latin1FromBytes } from "../../base/latin1.ts";
import type { Part } from "../../base/resp/encoder.ts";
import {
  ACL_BITS,
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
} from "../../framework/entries.ts";

/**
 * - `plain`: it has one reply.
 * - `blocking`: that may wait for others to write a key.
 * - `stateful`: it may change the state of its connection.
 * - `transaction`: it begins, ends or guards one. These run at once within MULTI.
 * - `feed`: replies follow without end.
 * - `unpaired`: it may have no reply, or several.
 */
export type CallKind =
  | "plain"
  | "blocking"
  | "stateful"
  | "transaction"
  | "feed"
  | "unpaired";

/** No command has a longer name. */
const NAME_BYTES_MAX = 256;

function nameOf(part: Part = ""): string {
  if (part.length > NAME_BYTES_MAX) return "";
  return lowerCase(typeof part === "string" ? part : latin1FromBytes(part));
}

export function kindOfEntry(entry: CommandEntry): CallKind {
  const { traits, flagBits, aclBits, spec } = entry;
  if (traits.replies === "endless") return "feed";
  if (traits.replies === "irregular") return "unpaired";
  if (traits.isNeverQueued) return "transaction";
  // WAIT has no keys, and waits for the writes of its own connection.
  if ((flagBits & FLAG_BITS.blocking) !== 0 && spec.keys?.length) {
    return "blocking";
  }
  const isStateful = (aclBits & (ACL_BITS.connection | ACL_BITS.admin)) !== 0;
  return isStateful ? "stateful" : "plain";
}

/** The entry of a command or of its subcommand, if it is known. */
export function entryOf(
  table: CommandTable,
  command: readonly Part[],
): CommandEntry | undefined {
  const entry = table.byAnyName(nameOf(command[0]));
  if (!entry?.subcommands.length) return entry;
  const name = nameOf(command[1]);
  return entry.subcommands.find(({ spec }) => spec.name === name) ?? entry;
}

/** An unknown command is plain: the server answers it with an error. */
export function callKindOf(
  table: CommandTable,
  command: readonly Part[],
): CallKind {
  const entry = entryOf(table, command);
  return entry === undefined ? "plain" : kindOfEntry(entry);
}
