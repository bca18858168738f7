/** Rewriting the append-only file. */

import type { Call } from "../../framework/call.ts";
import type { CommandSpec } from "../../framework/spec.ts";
import { Storage } from "../node/storage.ts";

/** `BGREWRITEAOF` */
export const bgrewriteaof: CommandSpec = {
  name: "bgrewriteaof",
  summary: "Compacts the append-only file in the background.",
  since: "1.0.0",
  group: "server",
  complexity: "O(1)",
  arity: 1,
  flags: ["admin", "noscript", "no_async_loading"],
  traits: { scope: "node" },
  handler: bgrewriteaofHandler,
};

function bgrewriteaofHandler(call: Call): void {
  const { reply } = call;
  switch (call.services.get(Storage).appendOnly.rewrite()) {
    case "started":
      return reply.simple("Background append only file rewriting started");
    case "scheduled":
      return reply.simple("Background append only file rewriting scheduled");
    case "running":
      return reply.error(
        "ERR Background append only file rewriting already in progress",
      );
    case "failed":
      return reply.error(
        "ERR Can't execute an AOF background rewriting. Please check the server logs for more information.",
      );
  }
}
