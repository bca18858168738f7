/** The end of a command that changes users or options. */

import type { Call } from "./call.ts";
import type { SettingsChange } from "./services/roles.ts";

/** Replies once the change holds on every node that it concerns. */
export function replyWhenShared(
  call: Call,
  change: SettingsChange,
  reply: (call: Call) => void = (later) => later.reply.ok(),
): void {
  const { cluster } = call.services;
  if (cluster === undefined) reply(call);
  else cluster.settings.share(call, change, reply);
}
