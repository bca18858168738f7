/** A live stream of all commands. */

import type { Call } from "../../framework/call.ts";
import type { CommandSpec } from "../../framework/spec.ts";

/** `MONITOR` */
export const monitor: CommandSpec = {
  name: "monitor",
  summary: "Streams the commands that the server executes to this connection.",
  since: "1.0.0",
  group: "server",
  arity: 1,
  flags: ["admin", "noscript", "loading", "stale"],
  traits: { replies: "endless", scope: "node" },
  handler: monitorHandler,
};

function monitorHandler(call: Call): void {
  // Inside EXEC and scripts a reply a command is expected, and no more.
  if (call.x.frameDepth() > 0) {
    call.reply.error("ERR MONITOR isn't allowed for DENY BLOCKING client");
    return;
  }
  if (call.client.isMonitor || call.client.isReplica) return;
  call.services.monitors.add(call.client);
  call.reply.ok();
}
