/** Refusals that the server remembers, from ACL LOG. */

import { parseClients } from "../clients/clients.ts";
import { showInLine, toBytes, toText } from "../keys/bytes.ts";
import type { Caller, Reply } from "../session.ts";

export interface Refusal {
  readonly id: number;
  /** Milliseconds of Unix time, of the last one. */
  readonly timeMs: number;
  readonly count: number;
  readonly user: string;
  /** Such as `no permission to run config|get`. */
  readonly text: string;
  readonly client: string;
}

const REASONS: Readonly<Record<string, (object: string) => string>> = {
  auth: () => "wrong password or unknown user",
  command: (name) => `no permission to run ${name}`,
  key: (name) => `no permission to access the key ${name}`,
  channel: (name) => `no permission to access the channel ${name}`,
};
const CONTEXTS: Readonly<Record<string, string>> = {
  multi: ", in a transaction",
  lua: ", in a script",
  module: ", in a module",
};

/** The latest first. */
export async function readRefusals(
  session: Caller,
  count: number,
): Promise<Refusal[]> {
  const entries = await session.call("ACL", "LOG", count) as Map<
    Reply,
    Reply
  >[];
  return entries.map((entry) => {
    const text = (field: string) => toText(entry.get(field) ?? "");
    const [client] = parseClients(text("client-info"));
    const reason = text("reason");
    const object = showInLine(toBytes(entry.get("object") ?? ""));
    return {
      id: Number(entry.get("entry-id")),
      timeMs: Number(entry.get("timestamp-last-updated")),
      count: Number(entry.get("count")),
      user: showInLine(toBytes(entry.get("username") ?? "")),
      text: (REASONS[reason]?.(object) ?? `${reason} ${object}`) +
        (CONTEXTS[text("context")] ?? ""),
      client: client?.name || client?.address || "",
    };
  });
}
