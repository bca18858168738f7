/** The channels, patterns and prefixes for which a node needs the events of others. */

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
export function interestMaps<T>(): Record<InterestKind, Map<string, T>> {
  return {
    channels: new Map(),
    patterns: new Map(),
    shardChannels: new Map(),
    prefixes: new Map(),
    countedChannels: new Map(),
    countedPatterns: new Map(),
  };
}
