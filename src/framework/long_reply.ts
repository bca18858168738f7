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

/** The bytes of an empty bulk string. */
const ELEMENT_BYTES_MIN = 6;

/** Writes a reply of `count` random elements. If so many cannot fit, it is cut off before the first is drawn. */
export function writeDraws(call: Call, count: number, write: () => void): void {
  writeLongReply(call, () => {
    call.x.outputExpect(count * ELEMENT_BYTES_MIN);
    if (!isReplyCut(call)) write();
  });
}

/** Whether anything more would be dropped: the reply was cut off, or nobody gets it. */
export function isReplyCut({ x }: Call): boolean {
  const output = x.outputSelected();
  return output === 0 || x.outputFlags(output) !== 0;
}
