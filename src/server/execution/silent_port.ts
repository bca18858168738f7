import type { ClientPort } from "../../framework/client.ts";
import type { Core } from "../../core/mod.ts";

/** The port of a client without a socket, such as that of a script or a log. */
export const silentPort = (core: Core): ClientPort => ({
  closeAfterReply: () => {},
  hasUnsentReplies: false,
  direct: {
    send: (bytes) => Promise.resolve(bytes.length),
    trySend: (bytes) => bytes.length,
    whenSent: () => Promise.resolve(),
  },
  close: () => {},
  outputBytes: () => 0,
  replyBuffers: () => ({
    capacityBytes: 0,
    peakBytes: 0,
    bufferedBytes: 0,
    blocks: 0,
    blockBytes: 0,
  }),
  queryBytes: () => 0,
  queryRoomBytes: () => 0,
  inputBytes: () => 0,
  argumentBytes: () => 0,
  memoryBytes: () => 0,
  coreBytes: () => 0,
  holdReplies: () => {},
  delayOutput: () => {},
  flush: () => {},
  beginReply: () => {},
  endReply: () => {},
  push: () => {},
  cutLongReply() {},
  selectOutput: () => core.x.outputSelect(0),
  postpone: () => {},
  resume: () => {},
  resumeSoon: () => {},
  isLoopback: true,
  descriptor: -1,
});
