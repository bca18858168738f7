/** The eviction policy of each database, and what the policies ask of the core. */

import {
  ACCESS_LFU,
  ACCESS_LRM,
  ACCESS_LRU,
  EVICT_LFU,
  EVICT_LRU,
  EVICT_NONE,
  EVICT_RANDOM,
  EVICT_TTL,
} from "../core/mod.ts";

/** The options that choose policies. */
export interface PolicySettings {
  readonly maxmemoryPolicy: string;
  readonly maxmemoryDbPolicy: ReadonlyMap<number, string>;
}

/** How the core chooses, by the last word of the policy; what counts as an access is another matter. */
const HOW = {
  lru: EVICT_LRU,
  lrm: EVICT_LRU,
  lfu: EVICT_LFU,
  ttl: EVICT_TTL,
  random: EVICT_RANDOM,
  noeviction: EVICT_NONE,
} as const;

/** How a policy chooses, EVICT_*. */
export function evictionKind(policy: string): number {
  return HOW[policy.slice(policy.indexOf("-") + 1) as keyof typeof HOW];
}

/** Whether a policy spares the keys that have no TTL. */
export function isVolatileOnly(policy: string): boolean {
  return policy.startsWith("volatile");
}

export function policyOf(settings: PolicySettings, db: number): string {
  return settings.maxmemoryDbPolicy.get(db) ?? settings.maxmemoryPolicy;
}

/** Whether some database may lose keys. */
export function hasEvictingPolicy(settings: PolicySettings): boolean {
  if (settings.maxmemoryPolicy !== "noeviction") return true;
  if (settings.maxmemoryDbPolicy.size === 0) return false;
  for (const policy of settings.maxmemoryDbPolicy.values()) {
    if (policy !== "noeviction") return true;
  }
  return false;
}

/** Whether some policy ends in this word. */
export function usesPolicy(
  { maxmemoryPolicy, maxmemoryDbPolicy }: PolicySettings,
  word: "lfu" | "lru" | "lrm",
): boolean {
  return [maxmemoryPolicy, ...maxmemoryDbPolicy.values()]
    .some((policy) => policy.endsWith(word));
}

/**
 * The meaning of the access bits of all entries, ACCESS_*. It is the same in every database,
 * so keys keep their history through SWAPDB and MOVE, and an access costs no look at a
 * policy. LFU takes precedence, because its bits also hold the minute of the last access.
 */
export function accessKind(settings: PolicySettings): number {
  if (usesPolicy(settings, "lfu")) return ACCESS_LFU;
  return usesPolicy(settings, "lrm") && !usesPolicy(settings, "lru")
    ? ACCESS_LRM
    : ACCESS_LRU;
}
