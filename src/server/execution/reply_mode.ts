/** CLIENT REPLY: which of a client's replies are discarded. */

import type { Client } from "../../framework/client.ts";
import type { Core } from "../../core/mod.ts";

/** Before a reply: deselects the output if the reply is to be discarded. */
export function applyReplyMode(core: Core, client: Client): void {
  const { replyMode } = client;
  if (replyMode !== "on" && replyMode !== "skip-next") core.x.outputSelect(0);
}

/** After a reply: SKIP silences exactly the command after the one that asked for it. */
export function advanceReplyMode(client: Client): void {
  if (client.replyMode === "on") return;
  if (client.replyMode === "skip-next") client.replyMode = "skip";
  else if (client.replyMode === "skip") {
    client.replyMode = "on";
    client.port.selectOutput();
  }
}
