/** The two tiers of the memory engine: for INFO, MEMORY and the metrics. */

import type { InfoOutput } from "../../framework/info_text.ts";
import type { Services } from "../../framework/services.ts";

/** The contents and the size of one tier. */
export interface TierUse {
  readonly bytes: number;
  /** For the first tier, the size from which keys are demoted, if they can be. */
  readonly bytesMax: number;
  readonly keys: number;
  /** Bytes of free pages that have not been returned to the operating system. */
  readonly dirtyBytes: number;
}

/** Both tiers, and the keys that have moved since the start or CONFIG RESETSTAT. */
export interface MemoryTiers {
  readonly first: TierUse;
  readonly second: TierUse;
  readonly promotions: number;
  readonly demotions: number;
  readonly compression: Compression;
}

/** The values that the second tier holds compressed. */
export interface Compression {
  /** Whether the latest sample has compressed well enough. */
  readonly isEffective: boolean;
  readonly inputBytes: number;
  readonly outputBytes: number;
  readonly dictionaries: number;
  /** The difference, less the memory of the dictionaries. */
  readonly savedBytes: number;
}

/** Computes it; O(databases). */
export function memoryTiers({ core, keyspace, stats }: Services): MemoryTiers {
  const { x } = core;
  let firstKeys = 0;
  let secondKeys = 0;
  for (const db of keyspace.databasesInUse()) {
    firstKeys += x.databaseKeys(db) >>> 0;
    secondKeys += x.tierKeys(db);
  }
  const secondMax = x.tierSecondMax();
  const inputBytes = x.tierPlainBytes();
  const outputBytes = x.tierPackedBytes();
  return {
    first: {
      bytes: x.heapBytes(),
      bytesMax: secondMax > 0 ? x.tierFirstMax() : x.memoryDataMax(),
      keys: firstKeys,
      dirtyBytes: x.memoryDirty(),
    },
    second: {
      bytes: x.tieredBytes(),
      bytesMax: secondMax,
      keys: secondKeys,
      dirtyBytes: x.tierDirtyBytes(),
    },
    promotions: x.tierPromotions() - stats.tierMovesAtReset.promotions,
    demotions: x.tierDemotions() - stats.tierMovesAtReset.demotions,
    compression: {
      isEffective: x.tierCompressionPays() !== 0,
      inputBytes,
      outputBytes,
      dictionaries: x.tierDictionaries(),
      savedBytes: Math.max(
        0,
        inputBytes - outputBytes - x.tierDictionaryBytes(),
      ),
    },
  };
}

/** The same as fields of INFO. */
export function writeTiers(out: InfoOutput, services: Services): void {
  const { first, second, promotions, demotions, compression } = memoryTiers(
    services,
  );
  out.field("aikv_first_tier_bytes", first.bytes);
  out.field("aikv_first_tier_max_bytes", first.bytesMax);
  out.field("aikv_first_tier_keys", first.keys);
  out.field("aikv_first_tier_dirty_bytes", first.dirtyBytes);
  out.field("aikv_second_tier_bytes", second.bytes);
  out.field("aikv_second_tier_max_bytes", second.bytesMax);
  out.field("aikv_second_tier_keys", second.keys);
  out.field("aikv_second_tier_dirty_bytes", second.dirtyBytes);
  out.field("aikv_tier_promotions", promotions);
  out.field("aikv_tier_demotions", demotions);
  out.field("aikv_compression_effective", Number(compression.isEffective));
  out.field("aikv_compression_input_bytes", compression.inputBytes);
  out.field("aikv_compression_output_bytes", compression.outputBytes);
  out.field("aikv_compression_saved_bytes", compression.savedBytes);
  out.field("aikv_compression_dictionaries", compression.dictionaries);
}
