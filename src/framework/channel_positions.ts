/** Where the channels are among the arguments of a call, for access control. */

import type { CommandEntry } from "./entries.ts";

/** A channel among the arguments. */
export interface ChannelReference {
  readonly index: number;
  readonly isPattern: boolean;
}

const NONE: readonly ChannelReference[] = [];

/** The channels of a call of `length` arguments, the name included. */
export function getChannels(
  entry: CommandEntry,
  length: number,
): readonly ChannelReference[] {
  const which = entry.traits.channels;
  if (which === undefined) return NONE;
  const isPattern = which === "patterns";
  const end = which === "first" ? Math.min(2, length) : length;
  const channels: ChannelReference[] = [];
  for (let index = 1; index < end; index++) channels.push({ index, isPattern });
  return channels;
}
