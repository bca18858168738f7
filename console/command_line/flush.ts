/** The commands that need a confirmation, and the database that they would empty. */

import { SCOPE_WORDS } from "../keys/databases.ts";
import { type Argument, textOf } from "../resp.ts";
import type { KeyScope } from "../status/server_status.ts";
import { errorText, type TypedReply } from "./typed_reply.ts";

/** The warning to confirm before a command is sent; undefined if it needs none. */
export function flushWarning(
  args: readonly Argument[],
  /** Undefined if it is not known. */
  database: number | undefined,
  scope: KeyScope,
): string | undefined {
  const name = textOf(args[0] ?? "").toUpperCase();
  if (name !== "FLUSHDB" && name !== "FLUSHALL") return undefined;
  const target = name === "FLUSHALL"
    ? "all databases"
    : database === undefined
    ? "the selected database"
    : `database ${database}`;
  return `${name} deletes every key of ${target}${
    SCOPE_WORDS[scope]
  }. This cannot be undone.`;
}

/** The database of a connection after a reply; undefined once a transaction has queued SELECT. */
export function databaseAfter(
  database: number | undefined,
  args: readonly Argument[],
  reply: TypedReply,
): number | undefined {
  if (errorText(reply) !== undefined) return database;
  const name = textOf(args[0] ?? "").toUpperCase();
  if (name === "RESET") return 0;
  if (name !== "SELECT") return database;
  return reply.value === "OK" ? Number(textOf(args[1])) : undefined;
}
