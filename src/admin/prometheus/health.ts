/** Answers for those who watch whether a server is there, and of use. */

import type { Server } from "../../server/server.ts";

/** Why clients should be sent elsewhere; undefined: they need not be. */
export function unreadiness(server: Server): string | undefined {
  if (server.lifecycle.shutdownInMs !== undefined) return "shutting down";
  for (const subsystem of server.subsystems) {
    const reason = subsystem.unreadiness?.(server);
    if (reason !== undefined) return reason;
  }
  return undefined;
}
