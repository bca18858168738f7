/**
 * Client-side caching of keys that another node serves. This node does not learn when
 * they change, so it invalidates them right behind the reply, and no client caches them.
 */

import type { Client } from "../../../commands/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../commands/entries.ts";
import type { Core } from "../../../core/mod.ts";
import { FrameRequest } from "./frame_request.ts";

/** Parts of the server that remote reads use. */
export interface RemoteReadParts {
  readonly core: Core;
  readonly tracking: {
    /** Returns a function that invalidates those of the keys that the client may cache. */
    invalidator(client: Client, keys: readonly string[]): () => void;
  };
}

/**
 * The function to call behind the reply to the command in the current frame; undefined
 * for a client without tracking.
 */
export function invalidatorOf(
  { core, tracking }: RemoteReadParts,
  client: Client,
  entry: CommandEntry,
): (() => void) | undefined {
  if (client.tracking === undefined) return undefined;
  const keys = entry.fullName === "exec"
    ? queuedReadKeys(core, client)
    : readKeys(core, entry);
  return tracking.invalidator(client, [...new Set(keys)]);
}

/** Keys that the command in the current frame reads; a script may read any that it declares. */
function readKeys(core: Core, entry: CommandEntry): string[] {
  const isReader = (entry.flagBits & FLAG_BITS.readonly) !== 0 ||
    entry.spec.group === "scripting";
  if (!isReader) return [];
  const request = new FrameRequest(core, entry);
  return request.keys().map((index) => request.text(index));
}

function queuedReadKeys(core: Core, { queue }: Client): string[] {
  // Without memory for a frame, the transaction is not sent either.
  if (core.x.framePush() === 0) return [];
  const keys = queue.flatMap(({ entry, frame }) =>
    core.x.frameLoad(frame) === 0 ? [] : readKeys(core, entry)
  );
  core.x.framePop();
  return keys;
}
