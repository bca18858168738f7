/** The two tiers of the memory engine: for INFO, MEMORY and the metrics. */

import type { InfoOutput } from "../../framework/info_text.ts";
import type { Services } from "../../framework/services.ts";

/** The number of keys in each tier; O(databases). */
export function tierKeys(
  { core: { x }, keyspace }: Services,
): { readonly first: number; readonly second: number } {
  const keys = { first: 0, second: 0 };
  for (const db of keyspace.databasesInUse()) {
    keys.first += x.databaseKeys(db) >>> 0;
    keys.second += x.tierKeys(db);
  }
  return keys;
}

/** The memory that compression saves in the second tier, less that of its dictionaries. */
export function compressionSavedBytes({ core: { x } }: Services): number {
  const bytes = x.tierPlainBytes() - x.tierPackedBytes();
  return Math.max(0, bytes - x.tierDictionaryBytes());
}

/** Both tiers, and the keys that have moved since the start or CONFIG RESETSTAT. */
export function writeTiers(out: InfoOutput, services: Services): void {
  const { core: { x }, stats: { tierMovesAtReset: atReset } } = services;
  const keys = tierKeys(services);
  const secondMax = x.tierSecondMax();
  // The size from which keys are demoted, if they can be.
  const firstMax = secondMax > 0 ? x.tierFirstMax() : x.memoryDataMax();
  out.field("aikv_first_tier_bytes", x.heapBytes());
  out.field("aikv_first_tier_max_bytes", firstMax);
  out.field("aikv_first_tier_keys", keys.first);
  out.field("aikv_first_tier_dirty_bytes", x.memoryDirty());
  out.field("aikv_second_tier_bytes", x.tieredBytes());
  out.field("aikv_second_tier_max_bytes", secondMax);
  out.field("aikv_second_tier_keys", keys.second);
  out.field("aikv_second_tier_dirty_bytes", x.tierDirtyBytes());
  out.field("aikv_tier_promotions", x.tierPromotions() - atReset.promotions);
  out.field("aikv_tier_demotions", x.tierDemotions() - atReset.demotions);
  out.field(
    "aikv_compression_enabled",
    services.config.values.maxmemoryCompression ? 1 : 0,
  );
  // Whether the latest sample has compressed well enough.
  out.field("aikv_compression_effective", x.tierCompressionPays() ? 1 : 0);
  out.field("aikv_compression_input_bytes", x.tierPlainBytes());
  out.field("aikv_compression_output_bytes", x.tierPackedBytes());
  out.field("aikv_compression_saved_bytes", compressionSavedBytes(services));
  out.field("aikv_compression_dictionaries", x.tierDictionaries());
}
