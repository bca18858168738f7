/** How the LSM engine divides `maxmemory` among everything that holds memory. */

const MIB = 1024 * 1024;
/** Memory that Deno takes with an empty data set, and garbage. */
const PROCESS_BYTES = 128 * MIB;
/** The most memory that the core can have, including its headroom. */
const CORE_BYTES_MAX = 4096 * MIB;
/** Of the memory that the core has, so much is in use where keys come and go. */
const ALLOCATED_SHARE = 0.9;
/** Data get this share of a small `maxmemory`, up to so many bytes, whatever else needs. */
const DATA_SHARE_MIN = 1 / 2;
const DATA_SHARE_BYTES_MAX = 192 * MIB;
/** Indexes and queries take from the memory for data, but leave this share of it. */
const DATA_KEPT_SHARE = 1 / 4;
/** Search indexes cache their pages in up to this share of it. */
const SEARCH_SHARE = 1 / 2;
/** Queries may hold so much whatever else needs memory. */
const QUERY_BYTES_MIN = 32 * MIB;
/** One gathers here, one is sorted in the worker, and becomes a table there. */
const BATCHES_ON_THE_WAY = 3;
/** Share of `maxmemory` that may gather in memory for a table, and its bounds. */
const BATCH_SHARE = 1 / 8;
const BATCH_BYTES_MIN = 8 * MIB;
const BATCH_BYTES_MAX = 32 * MIB;
/** The automatic block cache is the small share, or the large one up to so many bytes. */
const CACHE_SMALL_SHARE = 1 / 16;
const CACHE_LARGE_SHARE = 1 / 6;
const CACHE_LARGE_BYTES_MAX = 128 * MIB;
/** It grows beyond that, up to this share, for the filters and indexes of a large store: a lookup that lacks them reads twice. */
const CACHE_SHARE_MAX = 1 / 3;
/** In the cache, they take so many times their bytes in the files. */
const CACHED_INDEX_FACTOR = 1.25;
const CACHE_BYTES_MIN = 8 * MIB;
const CACHE_BYTES_MAX = 3072 * MIB;
/**
 * The automatic cache's data blocks. The key space keeps what is read, so these serve only
 * neighboring keys, and a block that reuses memory in the CPU's cache is loaded faster.
 */
const DATA_BLOCKS_BYTES = 256 * 1024;

/** The options that the budget follows. */
export interface BudgetSettings {
  readonly maxmemory: number;
  /** 0 makes it follow `maxmemory`. */
  readonly lsmBlockCacheSize: number;
  /** The filters and indexes of all SSTables. */
  readonly tableIndexBytes?: number;
}

/** Bytes that gather in memory before they are written as a table. */
export function batchBytes(maxmemory: number): number {
  return Math.min(
    BATCH_BYTES_MAX,
    Math.max(BATCH_BYTES_MIN, maxmemory * BATCH_SHARE),
  );
}

/** The limits of the block cache: of all blocks, and of the data blocks among them. */
export function cacheLimits(
  { maxmemory, lsmBlockCacheSize, tableIndexBytes = 0 }: BudgetSettings,
): { readonly cacheBytes: number; readonly dataCacheBytes: number } {
  if (lsmBlockCacheSize !== 0) {
    return { cacheBytes: lsmBlockCacheSize, dataCacheBytes: lsmBlockCacheSize };
  }
  const bytes = Math.max(
    CACHE_BYTES_MIN,
    maxmemory * CACHE_SMALL_SHARE,
    Math.min(CACHE_LARGE_BYTES_MAX, maxmemory * CACHE_LARGE_SHARE),
    Math.min(
      tableIndexBytes * CACHED_INDEX_FACTOR,
      maxmemory * CACHE_SHARE_MAX,
    ),
  );
  return {
    cacheBytes: Math.min(CACHE_BYTES_MAX, bytes),
    dataCacheBytes: DATA_BLOCKS_BYTES,
  };
}

/** The memory of the runtime, the block cache and batches. */
function overheadBytes(settings: BudgetSettings, storeBytes: number): number {
  // Evicting keys frees few whole pages, so the cache's share is set aside before it is in use.
  const reserved = cacheLimits(settings).cacheBytes;
  return PROCESS_BYTES + Math.max(storeBytes, reserved) +
    BATCHES_ON_THE_WAY * batchBytes(settings.maxmemory);
}

/**
 * The limit of the secondary cache: the part of `maxmemory` that nothing else can use.
 *
 * @param storeBytes memory that the store's reading instance uses
 */
export function secondaryCacheBytes(
  settings: BudgetSettings,
  storeBytes: number,
): number {
  const taken = overheadBytes(settings, storeBytes) + CORE_BYTES_MAX;
  return Math.max(0, Math.floor(settings.maxmemory - taken));
}

/** The bytes of the holders that take what they need. */
export interface Holders {
  /** They include the label indexes of time series. */
  readonly searchIndexes: number;
  readonly queries: number;
}

/** The shares of `maxmemory`. */
export interface Budget extends Holders {
  readonly runtime: number;
  readonly blockCache: number;
  readonly secondaryCache: number;
  readonly writeBuffers: number;
  /** The limit of the core's heap: keys, pages and the buffers of clients. */
  readonly data: number;
  /** The limit of `searchIndexes`. */
  readonly searchIndexesMax: number;
  /** The limit of `queries`. */
  readonly queriesMax: number;
}

/**
 * Divides `maxmemory`. Data get what the others leave.
 *
 * @param storeBytes memory that the store's reading instance uses
 * @param heapBytesMax the most that the core's heap can hold
 */
export function divide(
  settings: BudgetSettings,
  storeBytes: number,
  heapBytesMax: number,
  holders: Holders,
): Budget {
  const { maxmemory } = settings;
  const shared = Math.max(
    Math.min(maxmemory * DATA_SHARE_MIN, DATA_SHARE_BYTES_MAX),
    (maxmemory - overheadBytes(settings, storeBytes)) * ALLOCATED_SHARE,
  );
  const heapBytes = heapBytesMax * ALLOCATED_SHARE;
  const least = Math.min(shared * DATA_KEPT_SHARE, DATA_SHARE_BYTES_MAX);
  const lasting = holders.searchIndexes;
  const held = lasting + holders.queries;
  return {
    ...holders,
    runtime: PROCESS_BYTES,
    blockCache: Math.max(storeBytes, cacheLimits(settings).cacheBytes),
    secondaryCache: Math.max(
      0,
      secondaryCacheBytes(settings, storeBytes) - held,
    ),
    writeBuffers: BATCHES_ON_THE_WAY * batchBytes(maxmemory),
    data: Math.min(Math.max(least, shared - held), heapBytes),
    searchIndexesMax: shared * SEARCH_SHARE,
    queriesMax: Math.floor(Math.max(QUERY_BYTES_MIN, shared - least - lasting)),
  };
}
