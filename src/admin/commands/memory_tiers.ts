/** The two tiers of the memory engine: for INFO, MEMORY and the metrics. */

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
}

/** Computes it; O(databases). */
export function memoryTiers({ core, keyspace, stats }: Services): MemoryTiers {
  const { x } = core;
  let firstKeys = 0;
  let secondKeys = 0;
  for (let db = 0; db < keyspace.databases; db++) {
    firstKeys += x.databaseKeys(db) >>> 0;
    secondKeys += x.tierKeys(db);
  }
  const secondMax = x.tierSecondMax();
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
  };
}

/** The same as a list, each name as its words, such as `second tier keys`. */
export function tierFields(services: Services): [string, number][] {
  const { first, second, promotions, demotions } = memoryTiers(services);
  const of = (name: string, tier: TierUse): [string, number][] => [
    [`${name} tier bytes`, tier.bytes],
    [`${name} tier max bytes`, tier.bytesMax],
    [`${name} tier keys`, tier.keys],
    [`${name} tier dirty bytes`, tier.dirtyBytes],
  ];
  return [
    ...of("first", first),
    ...of("second", second),
    ["tier promotions", promotions],
    ["tier demotions", demotions],
  ];
}
