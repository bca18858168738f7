/** The channels, patterns and prefixes for which a node needs the events of others. */

import { LinkedMap } from "../../base/linked_map.ts";

/**
 * The name spaces of interests. Prefixes are those of `CLIENT TRACKING BCAST`. The last two ask
 * for nothing, since `PUBLISH` reaches every node anyway; they let the others count subscribers.
 */
export const INTEREST_KINDS = [
  "channels",
  "patterns",
  "shardChannels",
  "prefixes",
  "countedChannels",
  "countedPatterns",
] as const;

/** One of {@linkcode INTEREST_KINDS}. */
export type InterestKind = typeof INTEREST_KINDS[number];

/** The interests that count the subscribers of each kind. */
export const COUNTED = {
  channels: "countedChannels",
  patterns: "countedPatterns",
  shardChannels: "shardChannels",
} as const;

/** The channels of all keyspace notifications begin with one of these. */
const NOTIFICATION_PREFIXES = ["__key", "__subkey"];

/** Whether a keyspace notification may be published to a channel, or match a pattern. */
export function mayHearNotifications(
  kind: "channels" | "patterns",
  name: string,
): boolean {
  const end = kind === "patterns" ? name.search(/[*?[\\]/) : -1;
  const literal = end < 0 ? name : name.slice(0, end);
  return NOTIFICATION_PREFIXES.some((prefix) =>
    literal.startsWith(prefix) || (end >= 0 && prefix.startsWith(literal))
  );
}

/** A map by name for each kind of interest. */
export type InterestMaps<T> = Record<InterestKind, LinkedMap<T>>;

/** Empty maps. */
export function interestMaps<T>(hashSeed: number): InterestMaps<T> {
  return {
    channels: new LinkedMap(hashSeed),
    patterns: new LinkedMap(hashSeed),
    shardChannels: new LinkedMap(hashSeed),
    prefixes: new LinkedMap(hashSeed),
    countedChannels: new LinkedMap(hashSeed),
    countedPatterns: new LinkedMap(hashSeed),
  };
}
