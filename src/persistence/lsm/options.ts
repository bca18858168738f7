/** Options of a store, with their defaults. */

import type { TableOptions } from "./table_worker.ts";

export interface LsmOptions extends TableOptions {
  /** Limit of the block cache of reads. */
  readonly cacheBytes: number;
  /** The most of that for data blocks. The rest is for filters and indexes. */
  readonly dataCacheBytes: number;
  /** Limit of the secondary cache, and the unit in which it takes memory. */
  readonly secondaryCacheBytes: number;
  readonly secondarySegmentBytes: number;
  /** Tables' files that reads keep open. */
  readonly openFilesMax: number;
  /** Entries gathered in memory before they are written as a table of level 0. */
  readonly batchBytes: number;
  /** Further bits for the filters of level 0, which a lookup asks one by one. */
  readonly level0ExtraBits: number;
  /** Tables in level 0 that start a compaction. */
  readonly level0Compact: number;
  /** Tables in level 0 from which writers are asked to slow down. */
  readonly level0Slow: number;
  /** Tables in level 0 at which a batch waits before it is committed. */
  readonly level0Stop: number;
  /** The first level that is not empty is kept below this times `levelFactor`. */
  readonly baseBytes: number;
  /** How much larger a level may be than the one above. */
  readonly levelFactor: number;
}

const MIB = 1024 * 1024;

export const DEFAULT_OPTIONS: LsmOptions = {
  // With the cache's header it just fits a block of the allocator.
  blockBytes: 8 * 1024 - 32,
  tableBytes: 16 * MIB,
  bitsPerKey: 10,
  fingerprintSeed: 0n,
  compress: true,
  cacheBytes: 64 * MIB,
  dataCacheBytes: Infinity,
  secondaryCacheBytes: 0,
  secondarySegmentBytes: 16 * MIB,
  openFilesMax: 512,
  batchBytes: 32 * MIB,
  level0ExtraBits: 0,
  level0Compact: 4,
  level0Slow: 8,
  level0Stop: 16,
  baseBytes: 64 * MIB,
  levelFactor: 10,
};

/** From so many tables on, they grow with the store, up to so many times, so that their files can stay open. */
const TABLES_BEFORE_GROWTH = 512;
const TABLE_GROWTH_MAX = 4;

/** The options of a table that is written to a level of a store of so many bytes. */
export function tableOptionsOf(
  options: LsmOptions,
  level: number,
  storeBytes: number = 0,
): TableOptions {
  if (level > 0) {
    const least = options.tableBytes;
    const grown = Math.max(
      least,
      Math.floor(storeBytes / TABLES_BEFORE_GROWTH),
    );
    return {
      ...options,
      tableBytes: Math.min(grown, least * TABLE_GROWTH_MAX),
    };
  }
  // Each table in level 0 costs every lookup a filter check, so none is split.
  const bitsPerKey = options.bitsPerKey + options.level0ExtraBits;
  return { ...options, tableBytes: 0xffffffff, bitsPerKey };
}
