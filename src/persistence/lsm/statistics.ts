/** Figures of a store, since it was opened unless they say otherwise. */

import type { SecondaryCacheFigures } from "./secondary_cache.ts";
import { sumBytes, type TableInfo } from "./table_info.ts";

export interface LevelFigures {
  readonly tables: number;
  readonly fileBytes: number;
  readonly entries: number;
  readonly tombstones: number;
}

export interface LsmStatistics extends Readonly<Counters> {
  readonly lookups: number;
  /** As of now. */
  readonly levels: readonly LevelFigures[];
  readonly fileBytes: number;
  /** Tables are being merged right now. */
  readonly isMerging: boolean;
  readonly drops: number;
  readonly versions: number;
  /** Of the module's memory, the cache's included. */
  readonly memoryBytes: number;

  readonly reads: number;
  readonly readBytes: number;

  readonly cacheBytes: number;
  readonly cacheBlocks: number;
  readonly cacheHits: number;
  readonly cacheMisses: number;
  readonly cacheEvicted: number;
  readonly secondaryCache: SecondaryCacheFigures;
  readonly filterChecks: number;
  /** Tables that a filter spared a look into. */
  readonly filterUseful: number;
  /** Tables that were looked into though the key is not there. */
  readonly filterWrong: number;

  /** Bytes written to tables for each byte of files that were ingested. */
  readonly writeAmplification: number;
  /** Bytes of all tables for each byte of the last level. */
  readonly spaceAmplification: number;

  /** Names of tables that could not be read. */
  readonly corruptTables: readonly string[];
}

/** Events, counted as they happen. */
export class Counters {
  found = 0;
  batches = 0;
  /** Keys and values as they were given. */
  userBytes = 0;
  ingestedBytes = 0;
  compactions = 0;
  compactedWrittenBytes = 0;
  stalls = 0;
  stallMs = 0;
  backgroundErrors = 0;
  lastBackgroundError = "";
  scrubbedTables = 0;
}

/** The figures that follow from the tables of each level. */
export function sizesOf(
  tablesByLevel: readonly (readonly TableInfo[])[],
): Pick<LsmStatistics, "levels" | "fileBytes" | "spaceAmplification"> {
  const levels = tablesByLevel.map((tables) => ({
    tables: tables.length,
    fileBytes: sumBytes(tables),
    entries: tables.reduce((sum, { entries }) => sum + entries, 0),
    tombstones: tables.reduce((sum, { tombstones }) => sum + tombstones, 0),
  }));
  const fileBytes = levels.reduce((sum, level) => sum + level.fileBytes, 0);
  const last = levels.findLast((level) => level.fileBytes > 0)?.fileBytes;
  return { levels, fileBytes, spaceAmplification: last ? fileBytes / last : 0 };
}
