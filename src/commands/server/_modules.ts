/**
 * Modules of Redis that AiKv has built in. Clients and tools ask for
 * modules to find out whether they may use their commands.
 */

import type { Reply } from "../../core/mod.ts";
import { BUILT_IN_MODULES } from "../../types/derived.ts";

/** The list in MODULE LIST and HELLO. Without a file there is no path. */
export function replyModules(reply: Reply): void {
  reply.array(BUILT_IN_MODULES.length);
  for (const { name, version } of BUILT_IN_MODULES) {
    reply.map(4);
    reply.text("name");
    reply.text(name);
    reply.text("ver");
    reply.integer(version);
    reply.text("path");
    reply.text("");
    reply.text("args");
    reply.array(0);
  }
}
