/** Replies that a short command can make as long as it likes. */

import type { Call } from "./call.ts";

/** Writes such a reply, which ends where the client's output limit does. */
export function writeLongReply(call: Call, write: () => void): void {
  const { port } = call.client;
  port.cutLongReply(true);
  try {
    write();
  } finally {
    port.cutLongReply(false);
  }
}

/** Whether anything more would be dropped: the reply was cut off, or nobody gets it. */
export function isReplyCut({ x }: Call): boolean {
  const output = x.outputSelected();
  return output === 0 || x.outputFlags(output) !== 0;
}
