/** XINFO GROUPS for those who are no clients. */

import type { Services } from "../../../framework/services.ts";
import { TYPE_STREAM } from "../../../core/mod.ts";

/** The reply in RESP2; undefined if there is no such stream. Marks no access. */
export function groupsReply(
  { core }: Services,
  db: number,
  key: string,
): Uint8Array | undefined {
  const { x } = core;
  const entry = core.tryFind(db, key) ?? 0;
  if (entry === 0 || x.isExpired(entry) !== 0) return undefined;
  if (x.entryType(entry) !== TYPE_STREAM) return undefined;
  const output = x.outputNew();
  if (output === 0) return undefined;
  const selected = x.outputSelected();
  const protocol = x.replyProtocol();
  x.outputSelect(output);
  x.replySetProtocol(2);
  x.streamInfoGroups(x.streamOf(entry));
  const reply = core.bytes(x.outputStart(output), x.outputLength(output));
  x.replySetProtocol(protocol);
  x.outputSelect(selected);
  x.outputFree(output);
  return reply;
}
