/** Work on whole tables, which a `Worker` does so that the loop is not held up. */

import type { Drop, TableInfo } from "./table_info.ts";

export interface TableOptions {
  /** A data block is ended before it is larger. */
  readonly blockBytes: number;
  /** A table is ended when its file has reached this. */
  readonly tableBytes: number;
  /** Of the filter; 0 is none. */
  readonly bitsPerKey: number;
  /** A secret, so that no client can search for names that collide; 0 leaves fingerprints out. */
  readonly fingerprintSeed: bigint;
  readonly compress: boolean;
}

/** Writes entries in any order as tables. */
export interface BuildJob {
  /** As `asm/lsm/batch.ts` draws them; given away. */
  readonly chunks: readonly Uint8Array<ArrayBuffer>[];
  /** Numbers for new tables; the last table takes what is left when they run out. */
  readonly numbers: readonly number[];
  readonly epoch: number;
  readonly dropsApplied: number;
  readonly options: TableOptions;
  /** With it, the tables also delete stale entries of the expiry index. */
  readonly index?: IndexJob;
}

/** The store before a batch, in which the stale entries are sought (stale_times.ts). */
export interface IndexJob {
  readonly levels: readonly (readonly TableInfo[])[];
  readonly drops: readonly Drop[];
  readonly sweep: SweepStep | undefined;
}

/** Verifies entries of the expiry index from a key on. */
export interface SweepStep {
  readonly from: Uint8Array;
  /** The seed of the hash in keys. */
  readonly seed: bigint;
}

/** Merges tables into new ones. */
export interface CompactJob {
  /** Lists by level, level 0 the newest first. */
  readonly levels: readonly (readonly TableInfo[])[];
  /** The level whose tables stay as they are if the others have no key in their range. */
  readonly lowerLevel?: number;
  readonly drops: readonly Drop[];
  /** Nothing older lies below: tombstones are left out. */
  readonly isBottom: boolean;
  readonly numbers: readonly number[];
  readonly dropsApplied: number;
  readonly options: TableOptions;
}

export interface TablesWritten {
  readonly tables: readonly TableInfo[];
  /** The numbers of the tables of `lowerLevel` that were not merged. */
  readonly kept: readonly number[];
  /** Where the job's sweep continues, unless that has ended. */
  readonly sweptTo?: Uint8Array;
}

/** Reads a table from front to back. */
export interface VerifyJob {
  readonly table: TableInfo;
}

/** Measures the garbage that a table causes. */
export interface MeasureJob {
  readonly table: TableInfo;
  /** The older tables that overlap it, by level; level 0 the newest first. */
  readonly older: readonly (readonly TableInfo[])[];
}

/**
 * Every method rejects with `FileError` or `LsmCorruption`, and leaves no file
 * behind then. When it resolves, the tables' files are on the disk.
 */
export interface TableWorker {
  build(job: BuildJob): Promise<TablesWritten>;
  compact(job: CompactJob): Promise<TablesWritten>;
  verify(job: VerifyJob): Promise<void>;
  /** Resolves to the uncompressed bytes of its tombstones and of the entries it hides. */
  measure(job: MeasureJob): Promise<number>;
  /** Cuts the running job short. */
  close(): void;
}
