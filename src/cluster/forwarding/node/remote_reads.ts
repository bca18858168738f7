/**
 * Client-side caching of keys that another node serves. They are either tracked at their
 * owners (decision 0040), or invalidated right behind the reply.
 */

import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import type { Core } from "../../../core/mod.ts";
import { FrameRequest } from "./frame_request.ts";
import type { Server } from "../../../server/server.ts";

/**
 * The function to call behind the reply to the command in the current frame; undefined for
 * a client without tracking. This must be called before the command leaves, and the command
 * must travel on the same link as the request to track its keys.
 */
export function trackerOf(
  { core, tracking }: Pick<Server, "core" | "tracking">,
  client: Client,
  entry: CommandEntry,
): (() => void) | undefined {
  if (client.tracking === undefined) return undefined;
  const read = keysOf(core, client, entry, isReader);
  return tracking.tracker(client, read, keysOf(core, client, entry, isWriter));
}

/** A script may read any key that it declares. */
function isReader({ flagBits, spec }: CommandEntry): boolean {
  return (flagBits & FLAG_BITS.readonly) !== 0 || spec.group === "scripting";
}

function isWriter({ flagBits }: CommandEntry): boolean {
  return (flagBits & FLAG_BITS.write) !== 0;
}

/** The distinct keys of the command in the current frame, or of those that EXEC runs. */
function keysOf(
  core: Core,
  { queue }: Client,
  entry: CommandEntry,
  isWanted: (entry: CommandEntry) => boolean,
): string[] {
  const frameKeys = (one: CommandEntry) => {
    const request = new FrameRequest(core, one);
    return request.keys().map((index) => request.text(index));
  };
  if (!entry.traits.runsQueue) {
    return isWanted(entry) ? [...new Set(frameKeys(entry))] : [];
  }
  // Without memory for a frame, the transaction is not sent either.
  if (core.x.framePush() === 0) return [];
  const keys = queue.flatMap(({ entry, frame }) =>
    isWanted(entry) && core.x.frameLoad(frame) !== 0 ? frameKeys(entry) : []
  );
  core.x.framePop();
  return [...new Set(keys)];
}
