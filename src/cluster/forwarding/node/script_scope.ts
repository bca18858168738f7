/**
 * Commands that reach keys which they do not name. To a client for which the cluster is one
 * server, one shard would silently answer them for a part of the key space.
 */

import { lowerCase } from "../../../base/byte_string.ts";
import type { ClusterView } from "../../topology/view.ts";
import type { CommandEntry } from "../../../framework/entries.ts";
import type { Core } from "../../../core/mod.ts";
import { sortPatternsOf } from "../../transactions/statements/gather.ts";
import { FrameRequest, frameTexts } from "./frame_request.ts";

/** Whether the command in the current frame is a SORT whose patterns may leave its key's slot. */
export function followsPatterns(core: Core, entry: CommandEntry): boolean {
  if (!entry.traits.followsPatterns) return false;
  const { x } = core;
  const slot = x.keySlot(x.argPtr(1), x.argLength(1));
  return sortPatternsOf(entry.traits, frameTexts(core)).some(([, pattern]) =>
    x.patternSlot(core.putText(pattern), pattern.length) !== slot
  );
}

/** Why a script may not call the keyless command in the current frame, as an error text. */
export function scriptScopeRefusal(
  core: Core,
  view: ClusterView,
  entry: CommandEntry,
): string | undefined {
  const { fullName, traits } = entry;
  if (!traits.usesAllKeys) return undefined;
  const { myShard, shards } = view;
  if (shards.every((shard) => shard === myShard || shard.slotCount === 0)) {
    return undefined;
  }
  const slot = slotOfPattern(core, entry);
  return slot >= 0 && view.ownerOf(slot) === myShard
    ? undefined
    : `ERR '${fullName}' runs on all shards and cannot be called from a script`;
}

/** The one slot that the pattern of KEYS or SCAN can match; negative if there is none. */
function slotOfPattern(core: Core, entry: CommandEntry): number {
  const request = new FrameRequest(core, entry);
  let pattern = entry.spec.arguments?.[0]?.type === "pattern" ? 1 : 0;
  const isScan = entry.traits.forwarding?.kind === "scan";
  // The options of SCAN are pairs, and the last MATCH counts.
  for (let i = 2; isScan && i + 1 < request.length; i += 2) {
    if (lowerCase(request.text(i)) === "match") pattern = i + 1;
  }
  const { x } = core;
  return pattern === 0
    ? -1
    : x.patternSlot(x.argPtr(pattern), x.argLength(pattern));
}
